from importlib import import_module

from django.dispatch import receiver

from django_durable.signals import process_started


@receiver(process_started)
def load_support_agent(**kwargs: object) -> None:
    """Load the agent when a worker starts. Importing pydantic-ai is slow, and only workers need it."""
    import_module("shop.support")
