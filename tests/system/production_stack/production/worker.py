"""`run_queues` with its metrics on loopback. The option `--metrics-port` would listen on all addresses."""

import sys

import django
from django.core.management import call_command
from prometheus_client import start_http_server

if __name__ == "__main__":
    django.setup()
    from django_durable import metrics

    port, *options = sys.argv[1:]
    metrics.connect()
    start_http_server(int(port), addr="127.0.0.1")
    call_command("run_queues", *options)
