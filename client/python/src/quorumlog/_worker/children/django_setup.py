"""Sets Django up in a child if its parent has done so, which `manage.py` does in code that an import does not run."""

import os
import sys
from importlib import import_module

from .copies import Copy

_VARIABLE = "DJANGO_SETTINGS_MODULE"


def django_settings() -> Copy | None:
    """Returns None if Django is not set up. It has only settings from `configure`, because a child imports a module."""
    registry = sys.modules.get("django.apps")
    if registry is None or not registry.apps.ready:
        return None
    settings = import_module("django.conf").settings
    names = [] if _VARIABLE in os.environ else [name for name in dir(settings) if name.isupper()]
    return Copy.of({name: getattr(settings, name) for name in names if settings.is_overridden(name)})


def set_up_before_import(parents_settings: Copy | None) -> None:
    """Without a module of settings, it waits, because an import may call `configure`, which works only once."""
    if _VARIABLE in os.environ:
        set_up(parents_settings)


def set_up(parents_settings: Copy | None) -> None:
    if parents_settings is None or import_module("django.apps").apps.ready:
        return
    settings = import_module("django.conf").settings
    if not settings.configured and _VARIABLE not in os.environ:
        settings.configure(**parents_settings.load())
    import_module("django").setup()


def close_connections() -> None:
    """Django connects again on the next query. A connection within a transaction stays open."""
    registry = sys.modules.get("django.apps")
    if registry is not None and registry.apps.ready:
        for connection in import_module("django.db").connections.all():
            if connection.autocommit:
                connection.close()
