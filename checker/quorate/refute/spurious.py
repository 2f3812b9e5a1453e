"""The search for spurious runs, which violate a property on the set of all sent messages but not on the declared one.

After such a run, only a lemma about the messages in transit can complete the proof, unless the declared network also
has a violation, with more messages in transit than the instance allows.
"""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from functools import cached_property

from quorate.language import ir
from quorate.prove.planning.known_start import counts_copies, is_start_known
from quorate.prove.prove import spec_for_every_size
from quorate.refute.growing import ShortSearches
from quorate.refute.impossible_step import impossible_step
from quorate.support.budget import Budget
from quorate.support.frozen import frozen
from quorate.verdict import Clause, ObligationResult, PropertyResult, Verdict
from quorate.verdict.proof import SpuriousRun


@frozen
class AbstractViolation:
    """A violation on the set of all sent messages, with its `spurious` runs by the names of obligations.

    `larger` is the instance `declared` with the sizes of that violation, and with capacity for its messages in transit.
    """

    spurious: Mapping[str, SpuriousRun]
    declared: ir.InstanceDecl
    larger: ir.InstanceDecl


class SpuriousSearch:
    """Repeats the short searches of the `declared` spec with the abstract network."""

    def __init__(self, declared: ShortSearches) -> None:
        self.declared = declared

    def find_violation(
        self, among: Iterable[ObligationResult], budget: Budget, rounds: int
    ) -> AbstractViolation | None:
        """Search the abstract network for a violation of the obligations that have a counterexample.

        Raises KeyboardInterrupt.
        """
        liveness = {p.name for p in self.declared.spec.liveness}
        broken = [o for o in among if o.failure is not None and o.property not in liveness]
        if not broken or (searches := self._abstract_searches) is None:
            return None
        names = [p.name for p in searches.spec.provable_claims if any(o.property == p.name for o in broken)]
        if not (usable := searches.usable_instances(names)):
            return None
        verdict = searches.find_violation(decl := usable[0], budget, 0)
        if verdict is None and rounds:
            verdict = searches.find_violation(decl := searches.grow_instance(decl), budget, rounds)
        if verdict is None:
            return None
        runs: dict[str, SpuriousRun] = {}
        for p in verdict.violations:
            related = [o for o in broken if _is_about(o, p)]
            if related and (
                run := self._as_spurious_run(p, verdict, fails=p.is_error and related[0].property not in names)
            ):
                runs |= {o.name: run for o in related}
        declared = next((instance for instance in self.declared.spec.instances if instance.name == decl.name), decl)
        sent = max(sum(len(step.sent) for step in p.trace.steps) if p.trace else 0 for p in verdict.violations)
        message_limits = tuple(
            (name, max(sent, 4 * (limit + 1))) for name, limit in declared.limits if name == "messages"
        )
        return AbstractViolation(runs, declared, replace(decl, limits=(*decl.limits, *message_limits)))

    def _as_spurious_run(self, result: PropertyResult, verdict: Verdict, *, fails: bool) -> SpuriousRun | None:
        if result.trace is None or (step := impossible_step(self.declared.spec, result.trace, fails=fails)) is None:
            return None
        clause = result.clauses[0] if result.clauses else Clause(result.message, (), result.place)
        return SpuriousRun(result.trace, verdict.sizes, clause, step)

    @cached_property
    def _abstract_searches(self) -> ShortSearches | None:
        """The searches without all that reads the messages in transit, if the networks differ."""
        declared = self.declared
        if not declared.spec.has_transit:
            return None
        spec = spec_for_every_size(declared.spec)[0]
        if not spec.has_abstract_network or not is_start_known(spec) or counts_copies(spec, spec.actions):
            return None
        properties = tuple(p for p in spec.properties if not counts_copies(spec, p))
        spec = replace(spec, properties=properties, instances=tuple(_without_transit(spec, d) for d in spec.instances))
        return ShortSearches(spec, declared.seed, declared.threads, declared.progress, declared.listing_work)


def _without_transit(spec: ir.Spec, decl: ir.InstanceDecl) -> ir.InstanceDecl:
    constraints = tuple(formula for formula in decl.constraints if not counts_copies(spec, formula))
    limits = tuple((name, limit) for name, limit in decl.limits if name != "messages")
    return replace(decl, constraints=constraints, limits=limits, view=None)


def _is_about(o: ObligationResult, result: PropertyResult) -> bool:
    """Return whether a violation is one of this obligation: of its property, or an error on its line."""
    if not result.is_error:
        return o.property == result.name
    is_here = o.place and result.place and (o.place.file, o.place.line) == (result.place.file, result.place.line)
    return bool(is_here) and o.kind == ("range" if result.kind == "range" else "defined")


def with_spurious_runs(proof: Verdict, runs: Mapping[str, SpuriousRun]) -> Verdict:
    """Return the verdict with these runs beside its counterexamples to induction. No status changes."""
    obligations = (
        replace(o, failure=replace(o.failure, spurious=runs.get(o.name))) if o.failure else o for o in proof.obligations
    )
    return replace(proof, obligations=tuple(obligations))
