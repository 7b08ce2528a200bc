"""The Celery adapter on real servers, beside a prefork worker with Redis."""
