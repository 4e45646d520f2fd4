"""Creates queues, and remembers their settings. Start reading at `setup`."""
