"""The Celery tasks that are in the dumps from 0.4.0 on. Leave them as they are."""

from datetime import timedelta

from celery import Celery

app = Celery("stored")
app.conf.update(
    broker_transport="django_durable.contrib.celery.transport:Transport",
    result_backend="django_durable.contrib.celery.results:Backend",
    result_expires=timedelta(days=36_000),
    worker_pool="threads",
)
calls: list[str] = []  # the tasks that this process has called


@app.task(name="stored.append")
def append(before, name):
    calls.append(name)
    return [*before, name]


@app.task(name="stored.append_on_retry", bind=True)
def append_on_retry(self, before, name):
    calls.append(f"{name}, retry {self.request.retries}")
    if not self.request.retries:
        raise self.retry(exc=ConnectionError(name), countdown=3600)
    return [*before, name]


@app.task(name="stored.decline")
def decline(name):
    calls.append(name)
    raise ValueError(name)
