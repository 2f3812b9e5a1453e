"""The witness of each proof: constants and an initial state that satisfy all assumptions of the spec."""

from collections.abc import Iterator, Mapping
from contextlib import suppress
from dataclasses import replace

from quorate.language import ir
from quorate.language.analyses.ranges import nonempty_type_conditions
from quorate.language.canonical import canonical_form
from quorate.language.traverse import walk_with_callees
from quorate.prove.planning.obligations import ProofPlan
from quorate.prove.solver.cache import Hint, HintCache, proof_digest
from quorate.prove.witness.existence import solver_finds_witness
from quorate.prove.witness.proposals import (
    CONFIRMATION_ERRORS,
    Proposal,
    declared_proposals,
    proposal_from_json,
    proposal_of,
    proposal_to_json,
    proposals_from_scopes,
    small_proposals,
)
from quorate.support.work import PER_SECOND, Meter

_WORK_FOR_GUESS, _WORK_FOR_LIKELY_PROPOSAL = PER_SECOND // 20, 2 * PER_SECOND  # the work to confirm a proposal
_MAX_VALUATIONS = 8  # of an instance; `initially` can exclude some


class InitialStateSearch:
    """The search for initial states of a spec as it is `written`. The `plan` gives the formulas for the solver."""

    def __init__(self, written: ir.Spec, plan: ProofPlan, cache: HintCache) -> None:
        self.plan, self.cache, self.spec = plan, cache, _slice_for_initial_states(written)
        self.facts = (*plan.axioms, *plan.initial)
        self.witnesses: list[Proposal] = []
        """The confirmed witnesses."""

    def has_witness(self, min_sizes: Mapping[str, int], *, briefly: bool = False) -> bool:
        """Whether there is a witness with at least the `min_sizes` of some sorts. `briefly`: without a solver."""
        if any(each.has_min_sizes(min_sizes) for each in self.witnesses):
            return True
        if any(
            self.confirm_proposal(each, work)
            for each, work in self._proposals_without_solver(min_sizes)
            if each.has_min_sizes(min_sizes)
        ):
            return True
        return not briefly and (
            self._search_finite_scopes(min_sizes) or solver_finds_witness(self.plan, self.facts, min_sizes)
        )

    def _proposals_without_solver(self, min_sizes: Mapping[str, int]) -> Iterator[tuple[Proposal, int]]:
        yield from (
            (each, _WORK_FOR_GUESS if min_sizes else _WORK_FOR_LIKELY_PROPOSAL)
            for each in declared_proposals(self.spec)
        )
        yield from ((each, _WORK_FOR_GUESS) for each in small_proposals(self.spec, min_sizes))

    def _search_finite_scopes(self, min_sizes: Mapping[str, int]) -> bool:
        """Whether a finite scope has a witness. The cache has the last one, which is confirmed like any other."""
        key = proof_digest("witness", repr(canonical_form(self.spec)), repr(sorted(min_sizes.items())))
        if (text := (self.cache.get(key) or Hint()).witness) and self.confirm_proposal(
            proposal_from_json(self.spec, text)
        ):
            return self.witnesses[-1].has_min_sizes(min_sizes)
        chosen = {v.name: self.plan.start[v.name] for v in self.plan.spec.variables if v.initial is None}
        for each in proposals_from_scopes(self.plan, self.facts, chosen, min_sizes):
            if self.confirm_proposal(each):
                self.cache.put(key, Hint(witness=proposal_to_json(self.witnesses[-1])))
                return True
        return False

    def confirm_proposal(self, proposal: Proposal, work: int = _WORK_FOR_LIKELY_PROPOSAL) -> bool:
        """Whether the interpreter finds an initial state in the proposed instance. Its own state is tried first."""
        with suppress(*CONFIRMATION_ERRORS):
            interpreter, state = (
                proposal.make_interpreter(self.spec, Meter(work), 1 if proposal.values else _MAX_VALUATIONS),
                None,
            )
            with suppress(ValueError):
                state = proposal.proposed_state(interpreter, initial=True)
            if state is None or not interpreter.is_initial(state):
                state = interpreter.find_first_initial()
            if state is not None:
                self.witnesses.append(proposal_of(interpreter.instance, state))
                return True
        return False


def _slice_for_initial_states(spec: ir.Spec) -> ir.Spec:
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
