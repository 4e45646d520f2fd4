"""A transport with which Celery uses quorumlog as its broker.

    app.conf.broker_url = "quorumlog.celery.Transport+redis://10.0.0.1:6500?servers=10.0.0.2:6500,10.0.0.3:6500"

The URL or `broker_transport_options` has the arguments of `Jobs`, and a "prefix" that keeps applications apart. The
transport option "queues" maps a queue's name to the arguments of `Jobs.declare`. With "priorities" set to
"lower-first" or "higher-first", workers honor a task's priority.
"""

from ._versions import explaining_failed_imports

__all__ = ["Transport"]

with explaining_failed_imports():
    from . import _backports, _beat, _bootstep, _passwords
    from ._channel import Channel as Channel
    from ._transport import Transport

    _backports.install()
    _beat.install()
    _bootstep.install()
    _passwords.install()
