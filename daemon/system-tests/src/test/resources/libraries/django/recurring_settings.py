import os

from settings import DATABASES as DATABASES
from settings import INSTALLED_APPS as INSTALLED_APPS
from settings import TASKS as SHARED

from quorumlog import RetryPolicy

TICK = {"task": "shop.unruly.save_due_time", "every": 1, "queue": os.environ["QUEUE"]}
TASKS = {
    "default": {
        "BACKEND": "quorumlog.django.backend.Backend",
        "QUEUES": [os.environ["QUEUE"], "default"],
        "OPTIONS": {
            **SHARED["default"]["OPTIONS"],  # Either test may create the queue "default".
            "tracked": True,
            "retry": RetryPolicy(attempts=1, delay=0),
            "on_dead": "shop.unruly.save_dead",
            "recurring": {name: TICK for name in os.environ["RECURRING"].split()},
        },
    }
}
