"""The interface through which the commands, the API, `ci` and pytest check one instance of a spec or of a module."""

from collections.abc import Collection, Sequence
from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING, Protocol

from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.check.dumps import Dump
    from quorate.hunt.rounds import Hunt
    from quorate.language.ir import EngineChoice
    from quorate.native.disk.storage import Storage
    from quorate.search.options import Options
    from quorate.search.progress import OnProgress
    from quorate.search.walks import Walks
    from quorate.source import Diagnostic
    from quorate.verdict import PropertyResult, StateGraph, Verdict
    from quorate.verdict.agenda import Item


@frozen
class Method:
    """How a check searches its instance. The limits of each search are in its `Options`."""

    engine: EngineChoice = "auto"
    liveness: bool = True
    storage: Storage | None = None
    may_hunt: bool = True
    """Whether a hunt and the other engines may take the place of the plain search."""
    keeps_states: bool = False
    """Whether `Check.open_dump` follows."""
    looks: bool = False
    """Whether `Check.look_beyond` follows for a short look."""
    grow_seconds: float | None = None
    """The time for `Check.look_beyond` to search larger instances, in place of a short look."""
    only_scenarios: bool = False
    """Whether the scenarios of a spec run without a search."""


DEFAULT_METHOD = Method()


@frozen
class Check:
    """A finished check: its verdict, and the steps that its `Method` lets follow. The base class has none."""

    verdict: Verdict

    def look_beyond(self, progress: OnProgress = None) -> Verdict:
        """Return the verdict with the result of the search beyond the instance."""
        return self.verdict

    def open_dump(self) -> AbstractContextManager[Dump | None]:
        """Provide the states that the check has kept, if there are any, and then release them."""
        return nullcontext()


class Checker(Protocol):
    """One instance, with all ways to search it. Its methods raise SpecError."""

    @property
    def path(self) -> str:
        """The file, as the user has named it."""

    @property
    def name(self) -> str:
        """The name of the spec or module."""

    @property
    def instance_name(self) -> str: ...

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """The warnings that depend on this instance. A search can add some."""

    @property
    def property_names(self) -> Collection[str]:
        """The names that a baseline can list."""

    def agenda(self) -> tuple[Item, ...]:
        """Return the items that a check with the default options must decide."""

    def undecided_results(self, options: Options, *, liveness: bool = True) -> Sequence[PropertyResult]:
        """Return the properties on the agenda, all undecided."""

    def can_use_disk(self) -> bool:
        """Return whether a check uses `Method.storage`. Otherwise it ignores that, with a note."""

    def check(self, options: Options, progress: OnProgress = None, method: Method = DEFAULT_METHOD) -> Check:
        """Search all states, and compare the verdict with the expectations of the instance."""

    def hunt(self, plan: Hunt, options: Options, progress: OnProgress = None) -> Verdict:
        """Hunt for a violation. Without one, the verdict is inconclusive."""

    def sample(self, rounds: int, options: Options, progress: OnProgress = None) -> Verdict:
        """Run a hunt of a fixed length, which passes as a sample if it finds nothing new."""

    def simulate(self, walks: Walks, options: Options, progress: OnProgress = None) -> Verdict:
        """Check the properties on random walks."""

    def state_graph(self, purpose: str, max_states: int, options: Options, progress: OnProgress) -> StateGraph:
        """Return the graph of all states, for the option `purpose`. Raises TooManyStates beyond `max_states`."""
