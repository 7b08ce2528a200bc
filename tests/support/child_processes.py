"""An isolated step, a worker for it, and checks of whether a process has ended."""

import os
from datetime import date

import psutil
from django.core.management import call_command

from django_durable import (
    step,
)


def burst():
    """Execute the ready runs in a worker, which gives isolated code its process."""
    call_command("run_queues", "--burst", "--no-scheduler", "--slots=2", verbosity=0)


def is_gone(pid):
    try:
        return psutil.Process(pid).status() == psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return True


@step(isolated=True)
def day_after(day):
    return [os.getpid(), date.fromordinal(day.toordinal() + 1)]


def is_running(pid):
    """A process that has ended may not be collected yet."""
    try:
        with open(f"/proc/{pid}/stat") as file:
            return file.read().rpartition(")")[2].split()[0] != "Z"
    except FileNotFoundError, ProcessLookupError:
        return False
