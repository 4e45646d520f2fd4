"""Receives, runs and reports jobs. Start reading at `ledger`."""
