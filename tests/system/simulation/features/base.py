"""The base class for the features that a simulation can include."""

from collections.abc import Callable, Iterable
from typing import TYPE_CHECKING, Any

from tests.system.simulation.model import Attempt, Run, State

if TYPE_CHECKING:
    from tests.system.simulation.world import World


class Family:
    """Exists only in seeds that have drawn one of its `features`. Each check yields the faults it finds."""

    features: tuple[str, ...]
    memory: Any = None  # what it has learned from commits; a failover sets this back

    def __init__(self, world: World, drawn: set[str]) -> None:
        self.world, self.drawn = world, drawn
        self.rng, self.scheduler, self.model = world.rng, world.scheduler, world.model
        self.kinds: list[str] = []  # of operation; the first run performs each of them
        self.commands: list[Callable[[], object]] = []  # each is called once, at a random moment

    def set_up(self) -> None:
        """Prepare the database before the first run is enqueued."""

    def choose_options(self) -> dict[str, Any]:
        """Return options for one of the first runs."""
        return {}

    def get_expected_errors(self, run: Run) -> Iterable[str]:
        """Return the names of further errors with which this run may fail."""
        return ()

    def fail_over(self, memory: Any) -> None:
        """Return to the memory that matches the promoted replica."""
        self.memory = memory

    def check_commit(self, before: State, after: State) -> Iterable[str]:
        return ()

    def check_attempt(self, attempt: Attempt) -> Iterable[str]:
        return ()

    def check_end(self) -> Iterable[str]:
        return ()
