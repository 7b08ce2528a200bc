"""A run that is cancelled while its body reports progress."""

from typing import Any

from django_durable import control
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family

REPORTER = "reporter"


class Progress(Family):
    """The model checks that no report is stored after the cancel.

    A random program rarely tests this. Its run has to lose the claim just before a report, because any
    other write would stop the body first.
    """

    features = ("progress",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self.world.needs_side_queue = True
        self.commands.append(self.start_and_cancel)

    def start_and_cancel(self) -> None:
        world = self.world
        function = programs.workflow_for([], is_async=self.rng.random() < 0.2)
        program = world.generator.program_of(["progress"] * 10)
        world.enqueue(function.using(id=REPORTER, queue=programs.SIDE_QUEUE), program)
        world.command(control.cancel, ["PENDING"], REPORTER)
