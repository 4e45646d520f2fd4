import os

SECRET_KEY = "test"
ALLOWED_HOSTS = ["127.0.0.1"]
ROOT_URLCONF = "urls"
INSTALLED_APPS = ["quorumlog.django", "shop"]
DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "HOST": "127.0.0.1",
        "PORT": os.environ["PGPORT"],
        "NAME": "postgres",
        "USER": "postgres",
        "CONN_MAX_AGE": None,
    }
}
TASKS = {
    "default": {
        "BACKEND": "quorumlog.django.backend.Backend",
        "OPTIONS": {"queues": {"default": {"timeout": 1, "attempts": 3}}},
    }
}
