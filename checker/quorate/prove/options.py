"""The options of a proof: its limits, the variant of the spec that it is about, and how hard it works."""

from collections.abc import Callable
from dataclasses import field, replace
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.prove.solver.budget import Budget
from quorate.prove.solver.profile import Profile
from quorate.search.engine import Engine
from quorate.search.interpreted.reference import INTERPRETER
from quorate.support import budget as limits
from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.prove.failures.recall import FailureStore
    from quorate.prove.planning.prepared import PreparedSpec
    from quorate.prove.solver.queries import FailedQueries


@frozen
class Effort:
    """How hard the solver works. Less effort can leave obligations undecided, but it never proves more."""

    portfolio: bool = True
    """Whether hard obligations get all strategies. Otherwise the properties of an incomplete proof are not tested, so
    its verdict only tells a search which obligations are open."""
    uses_scopes: bool = True
    """Whether finite scopes are tried. Otherwise there are only a few short queries, and no counterexamples."""
    fail_fast: bool = False
    """Whether hard obligations stay undecided once one of a safety property fails, because another proof will follow.
    Such a proof does not search for steps that are never enabled."""
    finds_inductive_part: bool = False
    """Whether a proof that rests on a failed property is tried again without it."""
    ends_at_failure: bool = False
    """Whether a property gets no more queries after one of its obligations stays open. It is for short queries."""
    searches_instances: bool = False
    """Whether the short queries of `ends_at_failure` are followed by one search for instances."""


FULL = Effort()
TRIAL = Effort(fail_fast=True)
"""For a proof that only counts if it succeeds."""
PARTIAL = Effort(fail_fast=True, finds_inductive_part=True)
"""For a proof that is known to fail, and should quickly show which properties it still proves."""
EXPLAINING = Effort(finds_inductive_part=True)
"""For the report of a failed search for lemmas, with all counterexamples."""
SHORT_QUERIES = Effort(portfolio=False, uses_scopes=False)
"""For finding out which obligations are easy."""
FIRST_FAILURE = replace(SHORT_QUERIES, ends_at_failure=True)
"""For finding out which properties have only easy obligations."""
DERIVING = replace(FIRST_FAILURE, searches_instances=True)
"""For finding out which properties follow from others, if finite scopes are expensive."""


@frozen
class Variant:
    """How the system of a proof differs from the one that its spec gets by default."""

    left_out: tuple[str, ...] = ()
    """The liveness properties that the proof is not about. No other proof may use them."""
    in_transit: bool = False
    """Whether it has the declared network, although the spec does not read the messages in transit."""
    has_unbounded_orders: bool = False
    """Whether an order may lack a last element, as in the abstract spec of a proof of liveness."""
    is_abstract: bool = False
    """Whether the proof is only for a refinement. That inherits nothing if a step can fail, so the proof ends there."""


@frozen
class Audit:
    """The ways in which others can check a proof."""

    smt2: Path | None = None
    """A directory for the text of the proved obligations."""
    recheck: bool = False
    """Whether an obligation is proved only if cvc5 confirms it."""


@frozen
class Recall:
    """The stores from which a proof takes earlier work, and to which it adds its own."""

    failures: FailureStore | None = None
    """The obligations that have failed, with their counterexamples."""
    failed_queries: FailedQueries | None = None
    """The single queries that have failed, in a series of proofs."""
    prepared: PreparedSpec | None = None
    """The steps that an earlier plan has translated. The proof of any other spec ignores them."""


@frozen
class ProofOptions:
    timeout: float = 20.0
    """The seconds of work for each obligation. They are counted in steps of the solver, so load does not matter."""
    explore: float = 1.5
    """The seconds for which the `engine` searches the instances, once an obligation may be false."""
    total: limits.Budget = limits.UNLIMITED
    seed: int = 0
    jobs: int = 2
    cache: bool = True
    only: tuple[str, ...] = ()
    """Patterns for the obligations to try. With any, no property is proved."""
    shown_name: Callable[[str], str] = field(default=str, repr=False, compare=False)
    """The name under which the user knows a label, if the spec is a translation."""
    budget: Budget = field(default_factory=Budget)
    """The work for explaining each counterexample."""
    effort: Effort = FULL
    variant: Variant = field(default_factory=Variant)
    audit: Audit = field(default_factory=Audit)
    recall: Recall = field(default_factory=Recall, repr=False, compare=False)
    engine: Engine = field(default=INTERPRETER, repr=False, compare=False)
    profile: Profile = field(default_factory=Profile, repr=False, compare=False)
    """Gets the time of each phase."""

    def without_stored_failures(self) -> ProofOptions:
        return replace(self, recall=replace(self.recall, failures=None))

    def without_explanations(self) -> ProofOptions:
        """Return the options for a proof whose counterexamples are not shown, so they need not be small or real."""
        return replace(self, budget=Budget(shrink=0.0, explore=0.0))

    def with_network(self, *, in_transit: bool) -> ProofOptions:
        return replace(self, variant=replace(self.variant, in_transit=in_transit))
