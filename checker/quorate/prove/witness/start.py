"""The witness of each proof: constants and an initial state that satisfy all assumptions of the spec."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.ranges import nonempty_type_conditions
from quorate.language.canonical import canonical_form
from quorate.language.traverse import walk_with_callees
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.cache import Hint, HintCache, seal
from quorate.prove.witness.existence import exists
from quorate.prove.witness.proposals import (
    UNCONFIRMED,
    Proposal,
    declared,
    from_scopes,
    from_text,
    proposal_of,
    small,
    to_text,
)
from quorate.support.work import PER_SECOND, Meter

_GUESSED, _LIKELY = PER_SECOND // 20, 2 * PER_SECOND  # the work to confirm a proposal
_WORLDS = 8  # of an instance; `initially` can exclude some


class Starts:
    """The search for initial states of a spec as it is `written`. The `plan` gives the formulas for the solver."""

    def __init__(self, written: ir.Spec, plan: ProofPlan, cache: HintCache) -> None:
        self.plan, self.cache, self.spec = plan, cache, _start_of(written)
        self.facts = (*plan.axioms, *plan.initial)
        self.found: list[Proposal] = []
        """The confirmed witnesses."""

    def exist(self, least: Mapping[str, int], *, briefly: bool = False) -> bool:
        """Whether there is a witness with at `least` so many elements of some sorts. `briefly`: without a solver."""
        if any(each.has_at_least(least) for each in self.found):
            return True
        if any(self.confirm(each, work) for each, work in self._guesses(least) if each.has_at_least(least)):
            return True
        return not briefly and (self._solved(least) or exists(self.plan, self.facts, least))

    def _guesses(self, least: Mapping[str, int]) -> Iterator[tuple[Proposal, int]]:
        yield from ((each, _GUESSED if least else _LIKELY) for each in declared(self.spec))
        yield from ((each, _GUESSED) for each in small(self.spec, least))

    def _solved(self, least: Mapping[str, int]) -> bool:
        """Whether a finite scope has a witness. The cache has the last one, which is confirmed like any other."""
        key = seal("witness", repr(canonical_form(self.spec)), repr(sorted(least.items())))
        if (text := (self.cache.get(key) or Hint()).witness) and self.confirm(from_text(self.spec, text)):
            return self.found[-1].has_at_least(least)
        chosen = {v.name: self.plan.start[v.name] for v in self.plan.spec.variables if v.initial is None}
        for each in from_scopes(self.plan, self.facts, chosen, least):
            if self.confirm(each):
                self.cache.put(key, Hint(witness=to_text(self.found[-1])))
                return True
        return False

    def confirm(self, proposal: Proposal, work: int = _LIKELY) -> bool:
        """Whether the interpreter finds an initial state in the proposed instance. Its own state is tried first."""
        with suppress(*UNCONFIRMED):
            interpreter, state = proposal.interpreter(self.spec, Meter(work), 1 if proposal.values else _WORLDS), None
            with suppress(ValueError):
                state = proposal.state(interpreter, initial=True)
            if state is None or not interpreter.is_initial(state):
                state = next(interpreter.initial(), None)
            if state is not None:
                self.found.append(proposal_of(interpreter.instance, state))
                return True
        return False


def _start_of(spec: ir.Spec) -> ir.Spec:
    """The part of the spec that can exclude an initial state. Other constants and variables may be huge.

    It is enough that their types have a value, which is one more assumption. Obligations cover their initial values.
    """
    chosen: list[ir.ConstantDecl | ir.VariableDecl] = [v for v in spec.variables if v.initial is None]
    chosen += spec.constants
    assumed = [p for p in spec.properties if p.kind == "assume"]
    if possible := tuple(
        formula for each in chosen for formula in nonempty_type_conditions(each.type, spec, each.span)
    ):
        assumed.append(ir.Property("assume", spec.span, "assume", possible))
    values = [(decl.constants, decl.quorums) for decl in spec.instances]
    roots: list[object] = [assumed, spec.initially, spec.records, spec.messages, values]
    unread: dict[str, object] = {each.name: each for each in (*spec.constants, *spec.variables)}
    while roots:
        names = {part.name for part in walk_with_callees(spec, roots.pop()) if isinstance(part, ir.Read)}
        roots += [unread.pop(name) for name in names & unread.keys()]
    return replace(
        spec,
        constants=tuple(c for c in spec.constants if c.name not in unread),
        variables=tuple(v for v in spec.variables if v.name not in unread),
        properties=tuple(assumed),
        actions=(), liveness=(), rankings=(), proofs=(), step_proofs=(), refinements=(),
    )  # fmt: skip
