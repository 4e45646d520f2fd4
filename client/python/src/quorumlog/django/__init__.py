"""Integrates Django. The middleware needs Django 3.2 or later, and the module `backend` needs Django 6."""

from ._connections import DatabaseConnections
from ._task_options import task_options

__all__ = ["DatabaseConnections", "task_options"]
