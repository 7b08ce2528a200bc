"""Prepares the database for the demo."""

from django.conf import settings
from django.contrib.auth import get_user_model
from django.core.management import call_command

from django_durable.models import WorkflowStatus
from shop import imports
from shop.demo.options import Options
from shop.models import Product
from shop.progress import ENDED

ADMIN = "admin"


def migrate() -> None:
    call_command("migrate", verbosity=0, interactive=False)


def create_admin() -> str:
    """Create the admin user if necessary, and return a description of how to log in."""
    users = get_user_model()._default_manager
    if users.filter(username=ADMIN).exists():
        return f"user {ADMIN} (already exists)"
    if not settings.DEBUG:
        return "no user was created because DEBUG is off; run createsuperuser"
    users.create_superuser(ADMIN, "admin@example.com", ADMIN)
    return f"user {ADMIN}, password {ADMIN} (created for development only)"


def count_unfinished_runs() -> int:
    count: int = WorkflowStatus.objects.exclude(status__in=ENDED).count()
    return count


def stock_products(options: Options) -> list[Product]:
    """Return the featured products, with enough stock for all of the demo's orders."""
    return imports.stock_featured(minimum=2 * options.orders)
