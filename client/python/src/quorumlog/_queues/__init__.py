"""Creates queues, and implements their calls. Start reading at `queue`."""
