"""The app with the tasks of the loads `native` and `native-2` in the Celery benchmark."""
