"""Each ASGI server also runs a worker."""

from django.core.asgi import get_asgi_application

application = get_asgi_application()

from django_durable.worker.in_web_server import with_worker  # noqa: E402 (needs the models)

application = with_worker(application, slots=2, exclude=["ledger"])
