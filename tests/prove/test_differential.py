"""Differential test: the prover and the interpreter agree on every clause, in arbitrary states and after steps.

The states come from the solver, not from runs, so they can be unreachable, like those of counterexamples to induction.
"""

import random
from collections.abc import Iterator, Sequence
from pathlib import Path

import pytest
from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.interpreter import EnabledStep, Interpreter
from quorate.language.ir import Expr
from quorate.language.load import load
from quorate.prove.logic.structure import Decoder, FiniteStructure
from quorate.prove.planning.assumptions import Assumption
from quorate.prove.planning.obligations import ProofPlan, invariants_and_lemmas, plan_obligations
from quorate.prove.prove import spec_with_proof_network
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, uniform_scope

from tests.catalogue import one_in

SPECS = Path(__file__).parent.parent.parent / "specs"
ROUNDS = str(Path(__file__).with_name("rounds.spec"))
FILES = ["paxos.spec", "two_phase_commit.spec", "lock_epochs.spec", "peterson.spec", ROUNDS]
MODELS = 4
PUSHES = 48
"""The total number of random choices in all structures of one test."""


def models(
    check: FiniteCheck, facts: tuple[Assumption, ...], seed: int, wanted: Sequence[int] = ()
) -> Iterator[FiniteModel]:
    """Structures that satisfy the facts, in which some random atoms have random values where possible.

    If literals are `wanted`, there is a structure for each one that can be true. Otherwise there are `MODELS`.
    """
    chance = random.Random(seed)
    assumptions = [check.grounder.ground_closed_formula(f.formula) for f in facts]
    starts = [[literal] for literal in wanted] or [[] for _ in range(MODELS)]
    for chosen in starts:
        answer = check.solve([*assumptions, *chosen])
        if answer["answer"] != "sat":
            continue
        atoms = list(check.grounder.truths.values())
        for atom in chance.sample(atoms, min(PUSHES // len(starts), len(atoms))):
            wish = atom if chance.random() < 0.5 else -atom
            pushed = check.solve([*assumptions, *chosen, wish])
            if pushed["answer"] == "sat":
                chosen.append(wish)
                answer = pushed
        yield FiniteModel(check.scope, frozenset(answer["model"]))


@pytest.fixture(scope="module", params=one_in(4, FILES))
def planned(request: pytest.FixtureRequest) -> ProofPlan:
    return plan_obligations(spec_with_proof_network(load(SPECS / request.param).spec))


def test_prover_and_interpreter_agree_in_arbitrary_states(planned: ProofPlan) -> None:
    check = FiniteCheck(uniform_scope(planned, 2), 10.0)
    compared = set()
    try:
        clauses = [check.grounder.ground_closed_formula(fact.formula) for fact in planned.invariants]
        both = [literal for clause in clauses for literal in (clause, -clause)]
        for model in models(check, (*planned.axioms, *planned.ranges), 1, both):
            structure = FiniteStructure(model, check.grounder)
            decoder = Decoder(planned.spec, planned.evaluator, structure)
            instance = decoder.decode_instance()
            interpreter, state = Interpreter(instance), decoder.decode_state(instance, planned.state)
            for fact, clause in zip(planned.invariants, _clauses(planned), strict=True):
                try:
                    expected = interpreter.holds([clause], state)
                except EvaluationError:
                    continue
                assert structure.truth(fact.formula, {}) == expected, fact.name
                compared.add((fact.name, expected))
    finally:
        check.close()
    assert compared == {(fact.name, truth) for fact in planned.invariants for truth in (True, False)}


@pytest.mark.costly(per_commit=1)
def test_prover_and_interpreter_agree_after_steps(planned: ProofPlan) -> None:
    check = FiniteCheck(uniform_scope(planned, 2), 10.0)
    compared = 0
    try:
        for transition in planned.transitions:
            goals = [o for o in planned.obligations if o.path is transition.path and o.kind == "kept"]
            conditions = tuple(Assumption("defined", c.formula) for c in transition.checks)
            facts = (*planned.axioms, *planned.ranges, *transition.guards, *conditions)
            for o in goals:
                check.grounder.ground_closed_formula(o.goal)
            for model in models(check, facts, 2):
                structure = FiniteStructure(model, check.grounder)
                decoder = Decoder(planned.spec, planned.evaluator, structure)
                instance = decoder.decode_instance()
                interpreter, state = Interpreter(instance), decoder.decode_state(instance, planned.state)
                name = transition.path.action
                taken = [
                    s
                    for s in interpreter.steps(state)
                    if isinstance(s, EnabledStep) and interpreter.spec.actions[s.action].qualified == name
                ]
                assert taken, f"{name} should be enabled"
                for o in goals:
                    if o.decided == "frame":
                        continue
                    clause = _clause(planned, o.about, o.clause)
                    outcomes = {interpreter.holds([clause], s.state) for s in taken}
                    assert structure.truth(o.goal, {}) in outcomes, o.name
                    compared += 1
    finally:
        check.close()
    assert compared > 20


def _clauses(planned: ProofPlan) -> list[Expr]:
    return [clause for p in invariants_and_lemmas(planned.spec) for clause in p.clauses]


def _clause(planned: ProofPlan, name: str, i: int) -> Expr:
    return next(p.clauses[i] for p in planned.spec.properties if p.name == name)
