"""A background job that needs no steps, written with Django's Tasks API."""

from django_durable import workflow_id
from django_durable.tasks import task
from shop import emails
from shop.models import Order


# Stored runs refer to a task by name, so the name stays the same when its function is renamed.
@task(name="shop.tasks.send_letter_again", max_attempts=5, unique="{order_id}")
def resend_confirmation(order_id: int) -> None:
    order = Order.objects.get(pk=order_id)
    emails.send_confirmation(order, f"{order.number}-again-{workflow_id()}")
