"""Adds jobs, directly or through the outbox. Start reading at `producer`."""
