"""Runs a worker's handlers in child processes. Start reading at `pool` for the parent, and at `main` for a child."""
