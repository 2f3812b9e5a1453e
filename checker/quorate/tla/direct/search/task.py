"""What a search for safety must find out, and who needs which of its states."""

from collections.abc import Callable, Sequence
from enum import Flag, auto
from functools import reduce
from operator import or_

from quorate.native.library import Search
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.support.frozen import frozen
from quorate.tla.direct.evaluator.interface import FlaggedPlaces, Runtime
from quorate.tla.direct.model.system import System
from quorate.tla.direct.results.fair_verdicts import LivenessCheck
from quorate.tla.direct.results.postconditions import Postconditions
from quorate.tla.direct.results.unfinished import UnfinishedTests
from quorate.tla.direct.search.safety import NO_BREAKS, Breaks, Goal
from quorate.tla.direct.search.stored_states import StoredStates
from quorate.tla.effects.host import Host
from quorate.tla.loading import LoadedModule
from quorate.verdict import Assurance, Verdict

NO_PROPERTIES = Verdict("", "", "", Assurance.INCONCLUSIVE, ())


class Needs(Flag):
    """What a search must keep, whichever reductions it has."""

    ALL_LEVELS = auto()  # it goes on when each property of safety is violated
    ONLY_REACHABLE = auto()  # a tie adds no steps, which may lead to unreachable states
    NO_ORBITS = auto()  # it uses no symmetry that the configuration does not declare
    NO_IMAGES = auto()  # a tie under a declared symmetry evaluates no other states
    EACH_STATE = ONLY_REACHABLE | NO_ORBITS


@frozen
class SearchTask:
    """The input of a search for safety, which stays the same when that search starts again."""

    system: System
    module: LoadedModule
    flagged: FlaggedPlaces  # gets the flags of the evaluator
    hunt_command: str  # is recommended if the search is too long
    replaces_tlc: bool  # then a declared symmetry is trusted, as TLC does
    verdict: Verdict = NO_PROPERTIES  # has the undecided properties
    options: Options = Options()
    progress: OnProgress = None
    extra_goals: Sequence[Goal] = ()
    on_end: Callable[[Runtime, Search], None] | None = None  # can read a search that has ended in memory
    keep: Callable[[StoredStates], None] | None = None  # takes over the states of such a search
    postconditions: Postconditions | None = None
    liveness: LivenessCheck | None = None  # uses the stored states, if they are all states
    tests: UnfinishedTests | None = None  # run in the breaks of the search

    @property
    def host(self) -> Host:
        assert self.module.host is not None
        return self.module.host

    def next_breaks(self) -> Breaks:
        return self.tests.breaks if self.tests else NO_BREAKS

    @property
    def needs(self) -> Needs:
        """All that the users of the states need. Whatever reads more than the confirmed findings needs a row here."""
        system, options = self.system, self.options
        users = [
            (self.keep, Needs.EACH_STATE | Needs.ALL_LEVELS),
            (options.coverage, Needs.EACH_STATE | Needs.ALL_LEVELS | Needs.NO_IMAGES),
            (self.postconditions or system.effects.exits, Needs.EACH_STATE),
            (system.liveness_claims, Needs.ONLY_REACHABLE | Needs.ALL_LEVELS),
            (self.extra_goals, Needs.ONLY_REACHABLE),  # no run to them is replayed
            (options.denies_warnings, Needs.ONLY_REACHABLE),  # an added step could hide that an action is never taken
            (system.has_view, Needs.ONLY_REACHABLE),  # an unreachable state could hide a reachable one
            (system.possible or not options.ends_early, Needs.ALL_LEVELS),
            (self.replaces_tlc, Needs.NO_IMAGES),
        ]
        return reduce(or_, (needs for user, needs in users if user), Needs(0))
