"""A transport with which Celery uses quorumlog as its broker.

    app.conf.broker_transport = "quorumlog.celery:Transport"
    app.conf.broker_transport_options = {"servers": "10.0.0.1:6500,10.0.0.2:6500,10.0.0.3:6500"}

The options are the arguments of `Jobs`. The option "queues" maps a queue's name to the arguments of `Jobs.declare`, and
"prefix" keeps applications apart.
"""

from . import _bootstep
from ._channel import Channel as Channel
from ._transport import Transport

__all__ = ["Transport"]

_bootstep.install()
