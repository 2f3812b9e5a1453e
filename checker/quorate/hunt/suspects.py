"""A short hunt for a violation of the properties that a proof has left open. No lemma helps against one.

A proof is about every size, so the hunt also covers an instance with one more element of each sort and order. Its work
is counted in states and steps, so that the result does not depend on the machine.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from dataclasses import replace

from quorate.explore.check import check
from quorate.explore.engine import Engine
from quorate.explore.interpreted.reference import INTERPRETER
from quorate.explore.problem import Options
from quorate.explore.progress import OnProgress
from quorate.explore.reporting.forecast import command_line
from quorate.hunt.hunt import hunt
from quorate.hunt.rounds import Hunt
from quorate.hunt.unproved_liveness import liveness_refutation
from quorate.interpret.instance import default_instance, instantiate
from quorate.interpret.replay import place
from quorate.language import ir
from quorate.source import SpecError
from quorate.support.budget import STOPS, Budget, cause_of, stop_for
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, ObligationResult, ProofGraph, PropertyResult, Status, Verdict

PLAN = Hunt(rounds=5, steps=50_000)

FEW_STATES = 200
"""The states that the interpreter explores first. If they are all, or have a violation, nothing is compiled."""

PATIENCE = 60.0
"""The seconds after which the hunt is given up, for a spec whose single steps are very slow."""

_SAFETY = ("invariant", "lemma", "step")


def with_hunt(
    spec: ir.Spec,
    proof: Verdict,
    budget: Budget,
    threads: int | None = None,
    progress: OnProgress = None,
    *,
    engine: Engine = INTERPRETER,
) -> Verdict:
    """The verdict of a proof for every size, or else one with a run that violates a property that it has left open."""
    if proof.assurance is not Assurance.INCONCLUSIVE or proof.cut:
        return proof
    try:
        found = refutation(spec, suspects(spec, proof.obligations), proof.seed or 0, budget, threads, progress)
        found = found or liveness_refutation(spec, proof, engine, budget, progress)
    except STOPS as stop:
        return replace(proof, cut=cause_of(stop))
    return proof if found is None else replace(found, seconds=proof.seconds + found.seconds)


def suspects(spec: ir.Spec, obligations: Iterable[ObligationResult]) -> tuple[str, ...]:
    """The safety properties with an open obligation. Only one of these can be the first to become false in a run."""
    open_ = {o.property for o in obligations if o.status is not Status.HOLDS and o.kind != "refused"}
    return tuple(p.name for p in spec.properties if p.kind in _SAFETY and p.name in open_)


def refutation(
    spec: ir.Spec,
    names: Collection[str],
    seed: int,
    budget: Budget,
    threads: int | None = None,
    progress: OnProgress = None,
) -> Verdict | None:
    """A verdict of the prover with a run that violates one of these properties, if the hunt finds one.

    Raises KeyboardInterrupt, and Stopped if the time of the `budget` is up.
    """
    if not names:
        return None
    search = _Search(spec, tuple(names), seed, budget.turn(PATIENCE), threads, progress)
    found = search.finding()
    if found is None:
        budget.check_time()
    return found


@frozen
class _Search:
    spec: ir.Spec
    names: tuple[str, ...]
    seed: int
    budget: Budget
    threads: int | None
    progress: OnProgress

    def finding(self) -> Verdict | None:
        """Hunts in the largest instance, and in the first one with more elements."""
        declared = [self._for_suspects(decl) for decl in self.spec.instances or [_made_up(self.spec)]]
        if not (usable := list(filter(self._is_allowed, declared))):
            return None
        largest, first = max(usable, key=lambda decl: sum(size for _, size in decl.sizes)), usable[0]
        if found := self._violation(largest, ()):
            return found
        grown: tuple[str, ...] = ()
        for name, _ in sorted(first.sizes, key=lambda each: each[1]):
            grown += (name,) * self._is_allowed(_larger(first, (*grown, name)))
        if not grown or not (found := self._violation(first, grown)):
            return None
        fewer = [()] * (first is not largest) + [(name,) for name in grown if len(grown) > 1]
        return next(filter(None, (self._violation(first, each) for each in fewer)), found)

    def _for_suspects(self, decl: ir.InstanceDecl) -> ir.InstanceDecl:
        return replace(decl, only=self.names, expected=(), engine=None)

    def _is_allowed(self, decl: ir.InstanceDecl) -> bool:
        """Whether the instance has no error. In particular, it satisfies the assumptions."""
        with suppress(SpecError):
            return bool(instantiate(self.spec, decl))
        return False

    def _violation(self, decl: ir.InstanceDecl, grown: tuple[str, ...]) -> Verdict | None:
        """The verdict about a violation in the instance with one more element of the `grown` sorts and orders."""
        if self.budget.is_late:
            return None
        larger, options = _larger(decl, grown), Options(budget=self.budget, deadlock=False, threads=self.threads)
        try:
            found = check(self.spec, larger, replace(options, states=FEW_STATES), self.progress)
            if found.cut == "states" and not found.violations:
                found = hunt(self.spec, larger, replace(PLAN, seed=self.seed), options, self.progress)
        except SpecError:  # also without a compiler. `check` reports errors of instances; proofs do not depend on them
            return None
        if found.cut == "interrupted":
            raise stop_for(found.cut)
        false = {p.name: p for p in found.violations if p.name in self.names and p.trace is not None}
        if not false:
            return None
        properties = tuple(
            false.get(p.name) or PropertyResult(p.name, p.kind, Status.UNKNOWN, place(p.span), message="not proved")
            for p in self.spec.provable
        )
        return Verdict(
            self.spec.name,
            decl.name,
            "prover",
            Assurance.VIOLATED,
            properties,
            sizes=found.sizes,
            seconds=found.seconds,
            seed=self.seed,
            graph=ProofGraph(),
            notes=tuple(self._notes(larger, grown)),
        )

    def _notes(self, decl: ir.InstanceDecl, grown: tuple[str, ...]) -> Iterator[str]:
        sizes = {name: size for name, size in decl.sizes if name in grown or not self.spec.instances}
        command = command_line("hunt", self.spec, decl.name, [f"--set={name}={size}" for name, size in sizes.items()])
        yield f"a proof failed, and a short hunt found this run; to hunt in the same instance: {command}"
        if len(grown) == 1 and sizes[name := grown[0]] == 2 and any(sort.name == name for sort in self.spec.sorts):
            assumption = f"assume forall a in {name}, b in {name}: a == b"
            if any(role.name == name for role in self.spec.roles):
                assumption = f"single role {name}"
            yield f"this run has a second {name}. If there is only one, say so: `{assumption}`"


def _larger(decl: ir.InstanceDecl, grown: Collection[str]) -> ir.InstanceDecl:
    return replace(decl, sizes=tuple((name, size + (name in grown)) for name, size in decl.sizes))


def _made_up(spec: ir.Spec) -> ir.InstanceDecl:
    """An instance for a spec that declares none."""
    sizes = (*((sort.name, 2) for sort in spec.sorts if not sort.single), *((order.name, 3) for order in spec.orders))
    return replace(default_instance(spec), sizes=sizes)
