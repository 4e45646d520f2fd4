"""Finds the leader, and sends commands to it. Start reading at `link`."""
