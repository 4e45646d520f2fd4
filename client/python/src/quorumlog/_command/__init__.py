"""The command `python -m quorumlog`, and what Django's worker command shares with it."""
