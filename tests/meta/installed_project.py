"""A project in one file, which `.ci/run package` copies out of the checkout to try the installed wheel.

It creates the tables, enqueues a workflow, and has a worker process execute it.
`test_distributions.py` checks which files the distributions contain.
"""

import os
import subprocess
import sys
from pathlib import Path

import django
from django.conf import settings
from django.core.management import call_command, execute_from_command_line


def main() -> None:
    settings.configure(
        BASE_DIR=Path(__file__).resolve().parent,
        DATABASES={"default": {"ENGINE": "django_durable.contrib.embedded", "NAME": "shop"}},
        INSTALLED_APPS=["django_durable"],
        SECRET_KEY="for tests only",
    )
    django.setup()
    import django_durable

    assert Path(django_durable.__file__).is_relative_to(sys.prefix), "The package isn't the installed one."

    @django_durable.step(name="double")
    def double(number):
        return 2 * number, os.getpid()

    @django_durable.workflow(name="calculate")
    def calculate(number):
        return double(number)

    if sys.argv[1:]:
        execute_from_command_line()
        return
    call_command("migrate", verbosity=0)
    run = calculate.enqueue(21)
    subprocess.run([sys.executable, __file__, "run_queues", "--burst"], check=True, timeout=120)
    result, worker_pid = run.result(timeout=10)
    assert result == 42
    assert worker_pid != os.getpid()
    print(f"A worker of the installed django_durable {django_durable.__version__} has executed a workflow.")


if __name__ == "__main__":
    main()
