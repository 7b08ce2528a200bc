"""Settings of the example shop. Everything a deployment would change is read from the environment."""

from pathlib import Path

import environ

from example_project.database import database

env = environ.Env()
BASE_DIR = Path(__file__).resolve().parent.parent

DEBUG = env.bool("DEBUG", True)
DEV_KEY = "windsock-development-only-not-a-secret-set-SECRET_KEY-when-DEBUG-is-off"
SECRET_KEY = env.str("SECRET_KEY", DEV_KEY) if DEBUG else env.str("SECRET_KEY")
ALLOWED_HOSTS = env.list("ALLOWED_HOSTS", default=["localhost", "127.0.0.1", "[::1]"])

INSTALLED_APPS = [
    "django.contrib.admin",
    "django.contrib.auth",
    "django.contrib.contenttypes",
    "django.contrib.sessions",
    "django.contrib.messages",
    "django.contrib.staticfiles",
    "django.contrib.humanize",
    "django_durable",
    "shop",
]

MIDDLEWARE = [
    "django.middleware.security.SecurityMiddleware",
    "shop.middleware.content_security_policy",
    "django.contrib.sessions.middleware.SessionMiddleware",
    "django.middleware.common.CommonMiddleware",
    "django.middleware.csrf.CsrfViewMiddleware",
    "django.contrib.auth.middleware.AuthenticationMiddleware",
    "django.contrib.messages.middleware.MessageMiddleware",
    "django.middleware.clickjacking.XFrameOptionsMiddleware",
]

ROOT_URLCONF = "example_project.urls"
WSGI_APPLICATION = "example_project.wsgi.application"
ASGI_APPLICATION = "example_project.asgi.application"

TEMPLATES = [
    {
        "BACKEND": "django.template.backends.django.DjangoTemplates",
        "APP_DIRS": True,
        "OPTIONS": {
            "context_processors": [
                "django.template.context_processors.request",
                "django.contrib.auth.context_processors.auth",
                "django.contrib.messages.context_processors.messages",
            ],
        },
    },
]

# The database is the one in DATABASE_URL, or else an embedded server that starts when it is first needed.
DEVDB_ROOT = BASE_DIR / ".devdb"
DATABASE_URL = env.str("DATABASE_URL", "")
EMBEDDED = {
    "ENGINE": "django_durable.contrib.embedded",
    "NAME": "example",
    "OPTIONS": {"data_dir": DEVDB_ROOT},
}
SERVER = {
    **(database(DATABASE_URL) if DATABASE_URL else EMBEDDED),
    "CONN_MAX_AGE": 60,
    "CONN_HEALTH_CHECKS": True,
}
DATABASES = {
    "default": SERVER,
    # A second connection to the same database. It stands in for other services, such as the payment provider,
    # whose writes aren't rolled back with the shop's transactions.
    "outside": {**SERVER, "TEST": {"MIRROR": "default"}},
}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"

DURABLE = {
    "QUEUES": {"orders": {}, "imports": {"concurrency": 2}},
    # The payment provider accepts this many requests, from all workers together.
    "LIMITS": {"payments": {"rate_limit": 100, "rate_period": 1}},
    "LEASE": env.float("DURABLE_LEASE", 30),
}

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

# The admin shows what the shop has logged during a run on that run's page.
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"runs": {"class": "django_durable.run_logs.RunLogHandler"}},
    "loggers": {"shop": {"handlers": ["runs"], "level": "INFO"}},
}

# The folders for the shop's emails and the demo's logs.
FILES = Path(env.str("SHOP_FILES", str(BASE_DIR)))
SHOP_LETTERS = FILES / ".mail"
SHOP_LOGS = FILES / ".demo"
# The support agent's model, such as "openai:gpt-5". Without one, the agent follows a script.
SHOP_MODEL = env.str("SHOP_MODEL", "")
# How long the fake payment provider takes to answer.
SHOP_GATEWAY_SECONDS = env.float("SHOP_GATEWAY_SECONDS", 0.8)

MAILERS = {
    "default": {
        "BACKEND": "django.core.mail.backends.filebased.EmailBackend",
        "OPTIONS": {"file_path": SHOP_LETTERS},
    }
}
DEFAULT_FROM_EMAIL = "Windsock <orders@windsock.example>"

LANGUAGE_CODE = "en"
TIME_ZONE = "UTC"
USE_TZ = True
STATIC_URL = "static/"
STATIC_ROOT = BASE_DIR / ".static"
