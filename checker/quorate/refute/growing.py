"""Short searches for a violation in growing instances, because a proof is about every size.

The work is counted in states and steps, so that the result does not depend on the machine.
"""

from collections.abc import Collection, Iterator
from dataclasses import dataclass, field, replace

from quorate.hunt.growing import LISTING_WORK, AllowedSizes
from quorate.hunt.hunt import hunt
from quorate.hunt.rounds import Hunt
from quorate.interpret.instance import default_instance
from quorate.interpret.overrides import with_overrides
from quorate.language import ir
from quorate.language.analyses.sizes import all_sizes
from quorate.language.analyses.unbounded_types import bound_offsets
from quorate.search.check import check
from quorate.search.options import Options
from quorate.search.progress import OnProgress
from quorate.search.short_checks import try_search
from quorate.support.budget import Budget
from quorate.support.work import PER_SECOND
from quorate.verdict import Verdict

ROUNDS, _STEPS = 5, 50_000
"""The rounds of the shortest hunt that is worth compiling, and the steps of its first round."""

BRIEF_LISTING = 3 * PER_SECOND
"""The `listing_work` for a search beside other work."""

_MAX_ROUNDS = 30
_OBLIGATIONS_PER_ROUND = 20

_FEW_STATES = 200
"""The states that the interpreter explores first. If they are all, or have a violation, nothing is compiled."""

_FEW_NODES = 3
"""Each further node makes a long run much harder to find. So orders grow first once a sort has this size."""


@dataclass
class ShortSearches:
    """The searches in the instances of a spec. One that has ended without a violation is not repeated."""

    spec: ir.Spec
    seed: int
    threads: int | None = None
    progress: OnProgress = None
    listing_work: int = LISTING_WORK
    """As in `AllowedSizes`."""
    _fruitless_searches: list[tuple[ir.InstanceDecl, int]] = field(default_factory=list)

    def __post_init__(self) -> None:
        self._sizes = AllowedSizes(self.spec, self.listing_work)
        self.grow_instance = self._sizes.grow_instance

    def usable_instances(self, names: Collection[str]) -> list[ir.InstanceDecl]:
        """Return the usable instances of the spec, changed to check only these properties."""
        decls = self.spec.instances or [_small_default_instance(self.spec)]
        plain = (replace(decl, only=tuple(names), expected=(), engine=None) for decl in decls)
        return list(filter(self._sizes.is_allowed, plain))

    def larger_instances(self, decl: ir.InstanceDecl, *, at_least_one: bool) -> Iterator[tuple[ir.InstanceDecl, int]]:
        """Yield instances with headroom for longer runs, each with the rounds of its hunt.

        The work is in proportion to that of a proof.
        """
        obligations = len(self.spec.actions) * sum(len(p.clauses) for p in self.spec.properties)
        rounds = min(_MAX_ROUNDS, max(obligations // _OBLIGATIONS_PER_ROUND, ROUNDS * at_least_one))
        loose = replace(decl, limits=tuple((name, 4 * (limit + 1)) for name, limit in decl.limits))
        offsets = bound_offsets(self.spec)
        counts = ((n, x.value - offsets[n] + 1) for n, x in decl.constants if isinstance(x, ir.Const) and n in offsets)
        loose = with_overrides(self.spec, loose, {name: str(offsets[name] + 4 * count) for name, count in counts})
        few = {name: int(size < _FEW_NODES) for name, size in all_sizes(self.spec, decl).items()}
        for sorts, orders in ((few, 2), (few, 4), (dict.fromkeys(few, 2), 2)):
            if rounds >= ROUNDS:
                yield self.grow_instance(loose, sorts | {order.name: orders for order in self.spec.orders}), rounds
            rounds //= 2

    def find_violation(self, decl: ir.InstanceDecl, budget: Budget, rounds: int = ROUNDS) -> Verdict | None:
        """Search an instance, and return the verdict if it has a violation or an error. Otherwise return None.

        Without rounds, only the interpreter searches. Raises KeyboardInterrupt.
        """
        if budget.is_late or any(decl == other and rounds <= done for other, done in self._fruitless_searches):
            return None
        options = Options(budget=budget, deadlock=False, threads=self.threads)
        verdict = try_search(lambda: check(self.spec, decl, replace(options, states=_FEW_STATES), self.progress))
        if rounds and verdict is not None and verdict.cut == "states" and not verdict.violations:
            verdict = try_search(lambda: hunt(self.spec, decl, Hunt(self.seed, rounds, _STEPS), options, self.progress))
        if verdict is None:
            return None
        if verdict.violations:
            return verdict
        if verdict.cut != "time":
            self._fruitless_searches.append((decl, rounds))
        return None


def _small_default_instance(spec: ir.Spec) -> ir.InstanceDecl:
    """Return a small instance for a spec that declares none."""
    sizes = (*((sort.name, 2) for sort in spec.sorts if not sort.single), *((order.name, 3) for order in spec.orders))
    bounds = tuple((name, ir.Const(n + 3, type=ir.Int(), span=spec.span)) for name, n in bound_offsets(spec).items())
    return replace(default_instance(spec), sizes=sizes, constants=bounds)
