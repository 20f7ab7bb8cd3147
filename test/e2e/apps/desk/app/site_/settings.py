import os

e = os.environ
SECRET_KEY = e["SECRET_KEY"]
DEBUG = e.get("DEBUG") == "1"
ALLOWED_HOSTS = e.get("ALLOWED_HOSTS", "localhost").split(",") + ["localhost"]
INSTALLED_APPS = ["desk"]
ROOT_URLCONF = "desk.views"
DEFAULT_AUTO_FIELD = "django.db.models.AutoField"
DATABASES = {
    "default": {
        "ENGINE": "django.db.backends.postgresql",
        "HOST": "db",
        "NAME": "desk",
        "USER": "desk",
        "PASSWORD": e["POSTGRES_PASSWORD"],
        "OPTIONS": {"connect_timeout": 3},
    }
}
MEDIA_ROOT = "/uploads"
USE_TZ = True
SECURE_PROXY_SSL_HEADER = ("HTTP_X_FORWARDED_PROTO", "https")
CELERY_BROKER_URL = "redis://redis:6379/0"
CELERY_BEAT_SCHEDULE = {"tick": {"task": "desk.tasks.tick", "schedule": 30.0}}
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"c": {"class": "logging.StreamHandler"}},
    "root": {"handlers": ["c"], "level": "INFO"},
}
