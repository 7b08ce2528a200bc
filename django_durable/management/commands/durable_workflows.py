"""Pause and resume workflows and tasks by name."""

from __future__ import annotations

from typing import Any

from django.core.management.base import CommandParser

from django_durable import control
from django_durable.core.formats import PAUSES_FORMAT
from django_durable.database import routing
from django_durable.management.base import DurableCommand, add_database_option
from django_durable.management.output import printable
from django_durable.models.pause import check_names, read_pauses
from django_durable.runs.reasons.causes import AbleWorkers
from django_durable.runs.reasons.waiting import describe_still_running
from django_durable.runs.stats import count_unfinished

OLD_WORKER = "Worker {} runs a release before 0.6.0, so it ignores this pause. Stop it, or pause its queues."
STILL_HELD = "{0} is still on hold. To end that, run `manage.py durable_limits lift {0}`."


class Command(DurableCommand):
    help = "Pause and resume workflows and tasks by name. durable_status lists those that are paused."

    def add_arguments(self, parser: CommandParser) -> None:
        verbs = parser.add_subparsers(dest="verb", required=True, metavar="pause | resume")
        pause = verbs.add_parser(
            "pause", help="start and wake no runs; running ones stop before their next step"
        )
        resume = verbs.add_parser("resume", aliases=["unpause"], help="let the runs continue")
        for verb in (pause, resume):
            verb.add_argument("names", nargs="+", metavar="NAME", help="the name of a workflow or task")
        add_database_option(pause, resume, default="all that hold queues")

    def work(self, using: str, options: dict[str, Any]) -> None:
        check_names(options["names"])  # A typo in any name must change nothing.
        if options["verb"] == "pause":
            self._pause(options["names"])
        else:
            self._resume(options["names"])

    def _pause(self, names: list[str]) -> None:
        for name in names:
            count = control.pause_workflows(name)
            self.stdout.write(f"{printable(name)}: {'paused' if count else 'already paused'}")
            if running := sum(count_unfinished(name, using)[1] for using in routing.visible()):
                self.stdout.write(describe_still_running(running))
        for using in routing.visible():
            for worker in AbleWorkers(using).alive:
                if worker.format < PAUSES_FORMAT:
                    self.stderr.write(OLD_WORKER.format(worker), self.style.WARNING)

    def _resume(self, names: list[str]) -> None:
        for name in names:
            count = control.unpause_workflows(name)
            self.stdout.write(f"{printable(name)}: {'resumed' if count else 'was not paused'}")
        for using in routing.visible():
            for pause in read_pauses(using):
                if pause.limit_key and pause.name in names:
                    self.stderr.write(STILL_HELD.format(pause.limit_key), self.style.WARNING)
