"""The classes with which an application reaches all other parts. Start reading at `jobs`."""
