"""The jobs, fields and errors that all layers share. They need no connection. Start reading at `job`."""
