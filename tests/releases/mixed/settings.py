import environ

DATABASES = {"default": environ.Env().db("DATABASE_URL")}
DURABLE = {"POLL_INTERVAL": 0.1}
INSTALLED_APPS = ["django_durable", "tests.releases.mixed"]
SECRET_KEY = "for tests only"
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
USE_TZ = True
