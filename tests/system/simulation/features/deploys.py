"""A deploy of code that doesn't fit a run in progress, and its rollback."""

from collections.abc import Iterator
from typing import Any

from django_durable import step
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.system.simulation import programs
from tests.system.simulation.features.base import Family
from tests.system.simulation.features.follow_ups import UNDO
from tests.system.simulation.model import Attempt, Run, State
from tests.system.simulation.scheduler import Scheduler

RUN = "deployed"
RENAMED, BROKEN, MISSING = "a step is renamed", "a name is undefined", "the workflows are missing"
ERRORS = ("UnexpectedStep", "ReplayFailed", "NameError", "UnknownWorkflow")


@step
def renamed(label, *_):
    return programs.plain.__wrapped__(f"renamed {label}")


class DeployedWorkflows(dict):
    """The registry's workflows, as far as the current process has them."""

    def __contains__(self, name: str) -> bool:
        is_missing = name.startswith("simulation.") and Scheduler.active.current.process.change == MISSING
        return not is_missing and super().__contains__(name)


class Deploys(Family):
    """The bad code fails no run. After the rollback, the model's other checks see that all runs finish."""

    features = ("deploy",)

    def __init__(self, *args: Any) -> None:
        super().__init__(*args)
        self._change = self.rng.choice([RENAMED, RENAMED, BROKEN, MISSING])
        self._label = ""  # of the step that the bad code changes
        self.world.has_faults = True
        self.commands.append(self.deploy_and_roll_back)

    def set_up(self) -> None:
        rng, generator = self.rng, self.world.generator
        program = generator.program_of(
            [rng.choice(["reserve", "charge", "book", "atomic"]), "sleep", "sleep"]
        )
        self._label = program[0][1]
        program[:0] = generator.simple_program(rng.choice([0, 0, 1]))
        program += generator.simple_program(rng.choice([0, 1]))
        function = programs.workflow_for(program, is_async=rng.random() < 0.3, has_handler=rng.random() < 0.2)
        self.world.enqueue(function.using(id=RUN, max_attempts=rng.choice([1, 2])), program)
        self.world.span += 4

    def deploy_and_roll_back(self) -> None:
        self.world.deploy(self._change)
        self.scheduler.wait(lambda: self._is_hit(self.model.state.runs.get(RUN)), self.rng.choice([0.5, 2.0]))
        self.world.deploy(None)

    def get_step(self, label: str, usual: Any) -> Any:
        """Change only a step that is recorded. Otherwise, the usual code wouldn't fit after the rollback."""
        history = enclosing_workflow().history.values()
        if label != self._label or not any(f'"{label}"' in (row.output or "") for row in history):
            return usual
        if self._change == BROKEN:
            raise NameError(label)
        return renamed

    def check_attempt(self, attempt: Attempt) -> Iterator[str]:
        if attempt.label.startswith("renamed"):
            yield f"{attempt.run} executes {attempt.label} in place of a recorded step"

    def check_commit(self, before: State, after: State) -> Iterator[str]:
        for run in after.runs.values():
            if run.name == UNDO and run.id not in before.runs and run.forked_from is None:
                subject = after.runs.get(run.subject)
                if self._is_hit(subject) and subject.status == "ERROR":
                    yield f"{subject.id} is undone because of a deploy ({subject.error})"

    def _is_hit(self, run: Run | None) -> bool:
        return run is not None and (run.error or "").endswith(ERRORS)
