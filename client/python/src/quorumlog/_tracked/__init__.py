"""Submits, finds, awaits and changes tracked jobs. Start reading at `job_handle`."""
