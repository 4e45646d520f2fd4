"""Integrates Django. The middleware needs Django 3.2 or later, and the module `backend` needs Django 6."""

from ._connections import DatabaseConnections

__all__ = ["DatabaseConnections"]
