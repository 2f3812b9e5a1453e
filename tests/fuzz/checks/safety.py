"""Comparison of all engines on the properties of states and steps: their results must not contradict each other.

Each check compares two ways to compute a result, and returns a finding if they disagree.
"""

import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import fields, replace
from random import Random
from unittest.mock import patch

from quorate.interpret.evaluation_errors import EvaluationError
from quorate.interpret.instance import instantiate
from quorate.interpret.interpreter import EnabledStep, Interpreter, State
from quorate.language import ir
from quorate.language.canonical import canonical_form
from quorate.language.load import load_source
from quorate.language.passes.claims import without_liveness
from quorate.language.passes.pipelines import prepare_for_instance
from quorate.language.passes.transit_reads import transit_variables_read
from quorate.language.traverse import walk_parts
from quorate.native.engine import explore as compiled
from quorate.prove.instance.bounded_check import ENGINE as BOUNDED
from quorate.prove.instance.induction import prove_instance
from quorate.prove.instance.unrolling import ConstantFixer, Unrolling
from quorate.prove.logic.structure import Decoder, FiniteStructure
from quorate.prove.logic.symbols import SpecVariable, Uninterpreted
from quorate.prove.options import Effort
from quorate.prove.planning.obligations import invariants_and_lemmas, plan_obligations
from quorate.prove.planning.transitions import locate_errors_at
from quorate.prove.prove import spec_with_proof_network
from quorate.prove.solver.finite_scope import FiniteCheck, FiniteModel, uniform_scope
from quorate.search.answer import ERROR, End
from quorate.search.check import check
from quorate.search.interpreted.reference import explore as interpreted
from quorate.search.options import Options
from quorate.search.problem import problem
from quorate.source import Source
from quorate.verdict import Assurance, Status, Verdict

from tests.fuzz.accounts import Engine
from tests.fuzz.case import (
    ALL_FINDINGS,
    CLAIMS,
    INCOMPLETE,
    STATES,
    UNDEFINED,
    Case,
    Explored,
    Finding,
    check_few,
    items,
)
from tests.native.agreeing import summarise, verdict

STEPS = 3
"""The number of steps for bounded model checking."""

WORLDS = 4
"""The maximum number of interpretations of the constants for which solvers are used. Each needs a new solver."""

ROUNDS = 3
"""The number of attempts to prove a spec, each without the properties that failed before."""

MANY_WORLDS = f"the constants have more than {WORLDS} interpretations"


def constants_exist(case: Case) -> Finding | None:
    """The constants of an instance are values of their types."""
    for each in case.sizes:
        world = instantiate(case.spec, each.decl).valuations[0]
        for c in case.spec.constants:
            if world.constants[c.name] not in world.domains.values(c.type, c.span):
                return Finding(
                    "constants", "", f"`{c.name}` is not a `{c.type}` with {each.changed or 'the sizes written'}"
                )
    return None


def files_are_one(case: Case) -> Finding | None:
    """A spec in two files means the same as in one file, even if the second replaces declarations of the first."""
    parts = items(case.text)
    middle = len(parts) // 2 + 1
    first, second = parts[:middle], parts[middle:]
    for i, part in enumerate(first):
        if part.startswith(("invariant ", "lemma ", "step ")):
            first[i] = re.sub(r"\n(.*\n)*", "\n    true\n", part, count=1)
            second.append(f"replace {part}")
    base = Source("base.spec", "".join(first).replace("spec Random", "spec Base", 1))
    whole = load_source(Source("random.spec", "spec Random extends base\n" + "".join(second)), read=lambda _: base).spec
    pairs = {f.name: (getattr(whole, f.name), getattr(case.spec, f.name)) for f in fields(whole) if f.compare}
    if apart := [name for name, (two, one) in pairs.items() if canonical_form(two) != canonical_form(one)]:
        return Finding("files", ", ".join(apart), f"in two files, other than in one: {', '.join(apart)}")
    return None


def history_changes_nothing(case: Case) -> Finding | None:
    """The result for a property does not depend on ghost state that only other properties read."""
    ghosts = {v.name for v in case.spec.variables if v.kind == "ghost"}
    names = {p.name for p in case.spec.properties if not any(re.search(rf"\b{g}\b", _text(p)) for g in ghosts)}
    names &= {p.name for p in case.spec.properties if p.kind in CLAIMS}
    if not ghosts or not names:
        return case.skip("no ghost state, or each property reads it")
    for each in case.sizes:
        alone = replace(each, verdict=check_few(case.spec, replace(each.decl, only=tuple(names))))
        ends = {name for name, _ in each.verdict.census.bounds} - {name for name, _ in alone.verdict.census.bounds}
        if ends and alone.complete:
            return Finding("history", "ends", f"history cuts off steps at the {', '.join(sorted(ends))} {each.changed}")
        if not (each.complete and alone.complete):
            case.skip(INCOMPLETE)
            continue
        for name in sorted(names):
            statuses = [_status(explored.verdict, name) for explored in (each, alone)]
            if statuses[0] is not statuses[1]:
                said = " with history, ".join(status.value for status in statuses)
                return Finding("history", "", f"`{name}`: {said} without {each.changed}")
    return None


def compiled_code_agrees(case: Case) -> Finding | None:
    """Native code and the interpreter find the same states, steps and faults; with symmetry, the same verdicts."""
    decl = case.decl
    options = Options(depth=case.depth, stop_at_first=False, symmetry=False, threads=1)
    question = problem(Interpreter(instantiate(prepare_for_instance(without_liveness(case.spec), decl), decl)), options)
    answer = interpreted(question, options)
    reference = summarise(question, answer)
    for threads in (1, 3):
        if (native := summarise(question, compiled(question, replace(options, threads=threads)))) != reference:
            return Finding("native", f"{threads}", f"interpreter: {reference}\nnative, {threads} threads: {native}")
    symmetric = compiled(question, replace(options, symmetry=True))
    if (reduced := verdict(question, symmetric)) != (whole := verdict(question, answer)):
        return Finding("symmetry", "", f"interpreter: {whole}\nnative with symmetry: {reduced}")
    return case.answered(Engine.NATIVE, question, symmetric.symmetry)


def bounded_runs_agree(case: Case) -> Finding | None:
    """Bounded model checking and the interpreter find the same violations in runs of the same length."""
    if case.worlds > WORLDS:
        return case.skip(MANY_WORLDS)
    depth = STEPS if case.depth is None else min(STEPS, case.depth)
    options = Options(depth=depth, stop_at_first=False, deadlock=False)
    reference = check(without_liveness(case.spec), case.decl, options)
    with patch("quorate.prove.instance.bounded_check.validate_run"):  # the comparison alone must find a fault
        bounded = check(case.spec, case.decl, options, engine=BOUNDED)
    expected, found = _lengths(reference), _lengths(bounded)
    if expected != found:
        kinds = {p.name: p.kind for p in (*reference.properties, *bounded.properties)}
        apart = {name for name in {**expected, **found} if expected.get(name) != found.get(name)}
        what = ", ".join(sorted({kinds[name] for name in apart}))
        return Finding("bmc", what, f"interpreter: {expected}\nbmc: {found}")
    return case.decided(Engine.BOUNDED, bounded)


def induction_agrees(case: Case) -> Finding | None:
    """Properties that are inductive on an instance hold there, and reported violations are real."""
    if case.worlds > WORLDS:
        return case.skip(MANY_WORLDS)
    for left, found in _claims(
        case, lambda left: prove_instance(spec_with_proof_network(left.spec), left.decl, 1, 1.0)
    ):
        explored = left.written
        if not explored.complete:
            case.skip(f"violations are not compared: {INCOMPLETE}")
        for p in found.properties if explored.complete else ():
            if p.is_error and {"Undefined", "Range"}.intersection(explored.false):  # a search names only one error
                continue
            if p.status is Status.VIOLATED and p.name not in explored.false:
                detail = f"prove --finite: `{p.name}` is violated\ninterpreter: it holds"
                return Finding("prove --finite", "violated", detail)
        finding = _contradiction("prove --finite", found, [explored], left.spec)
        if finding is not None:
            return finding
        left.proved_by(found)
    return None


def steps_agree(case: Case) -> Finding | None:
    """Every step of a random run of the interpreter satisfies the formulas of the prover."""
    if case.worlds > WORLDS:
        return case.skip(MANY_WORLDS)
    if any(isinstance(part, ir.InTransit) for part in walk_parts((case.spec.properties, case.decl.constraints))):
        return case.skip("a formula reads the messages in a bag or a queue, which proofs do not have")
    spec = prepare_for_instance(spec_with_proof_network(case.spec), case.decl)
    if any(transit_variables_read(spec, action) for action in spec.actions):
        return case.skip("a step reads the messages in a bag or a queue, which proofs do not have")
    interpreter, random = Interpreter(instantiate(spec, case.decl)), Random(case.text)
    state = random.choice(list(interpreter.initial()))
    for _ in range(STEPS):
        steps = [taken for taken in interpreter.steps(state) if isinstance(taken, EnabledStep) and taken.state != state]
        if not steps:
            return case.skip(f"the run has fewer than {STEPS} steps")
        taken = random.choice(steps)
        if not _is_step(interpreter, state, taken.state):
            name = spec.actions[taken.action].qualified
            return Finding(
                "steps", "", f"interpreter: `{name}` leads from {state} to {taken.state}\nformulas: no step does"
            )
        state = taken.state
    return None


def _is_step(interpreter: Interpreter, *states: State) -> bool:
    """Whether a step between two states satisfies the formulas. Raises SpecError for unsupported constructs."""
    with locate_errors_at(interpreter.spec.span):
        unrolling = Unrolling(interpreter, states[0][-1], 1.0)
        for number, state in enumerate(states):
            unrolling.add_state()
            seeding = ConstantFixer(unrolling.e, unrolling.domains, unrolling.check.grounder)
            for v, value in zip(interpreter.spec.variables, state[:-1], strict=True):
                seeding.fix_symbols(v.type, Uninterpreted(SpecVariable(v.name, number)), (), value)
        return unrolling.check.find_model([unrolling.ground_formula(unrolling.step_formula(1))]) is not None


def meanings_agree(case: Case) -> Finding | None:
    """A clause has the same value for the prover and the interpreter, even in unreachable states."""
    planned = plan_obligations(spec_with_proof_network(case.spec))
    solver = FiniteCheck(replace(uniform_scope(planned, 2), integers=range(-8, 9)), 1.0)
    literals = [solver.grounder.ground_closed_formula(fact.formula) for fact in planned.invariants]
    given = [solver.grounder.ground_closed_formula(fact.formula) for fact in (*planned.axioms, *planned.ranges)]
    for wanted in (literal for each in literals for literal in (each, -each)):
        answer = solver.solve([*given, wanted])
        if answer["answer"] != "sat":
            case.skip("no small state gives a clause one of its values")
            continue
        structure = FiniteStructure(FiniteModel(solver.scope, frozenset(answer["model"])), solver.grounder)
        decoder = Decoder(planned.spec, planned.evaluator, structure)
        instance = decoder.decode_instance()
        interpreter, state = Interpreter(instance), decoder.decode_state(instance, planned.state)
        clauses = [clause for p in invariants_and_lemmas(planned.spec) for clause in p.clauses]
        for fact, clause in zip(planned.invariants, clauses, strict=True):
            try:
                expected, found = interpreter.holds([clause], state), structure.truth(fact.formula, {})
            except EvaluationError:
                case.skip(UNDEFINED)
                continue
            if expected != found:
                return Finding("meaning", "", f"`{fact.name}` is {found} for the prover, {expected} in {state}")
    return None


def proofs_hold(case: Case) -> Finding | None:
    """Proved properties hold in instances of all explored sizes."""
    for left, found in _claims(case, lambda left: left.proof.verdict):
        finding = _contradiction("prove", found, left.sizes, left.spec) or _false_alarm(left, found)
        if finding is not None:
            return finding
        left.proved_by(found)
        case.proved |= {p.name for p in found.properties if p.status is Status.HOLDS}
    return None


def easy_proofs_hold(case: Case) -> Finding | None:
    """The same without the search for hard proofs, which takes most of the time if obligations stay undecided."""
    found = case.prove(effort=Effort(portfolio=False))
    case.proved |= {p.name for p in found.properties if p.status is Status.HOLDS}
    finding = _contradiction("prove", found, case.sizes, case.spec) or _false_alarm(case, found)
    return finding or case.proved_by(found)


def _claims(case: Case, prover: Callable[[Case], Verdict]) -> Iterator[tuple[Case, Verdict]]:
    """The verdict for a spec, and then for the spec without the properties whose own obligations failed."""
    for _ in range(ROUNDS):
        found = prover(case)
        yield case, found
        stated = {p.name for p in found.properties if p.kind in CLAIMS}
        failed = stated & {o.property for o in found.obligations if o.status is not Status.HOLDS}
        rest = without(case.text, failed)
        if failed == stated or items(rest) == items(case.text):  # a refinement stays, even if it fails
            return
        case = case.variant(rest)


def _contradiction(engine: str, claimed: Verdict, explored: Iterable[Explored], spec: ir.Spec) -> Finding | None:
    """A property that is reported to hold for all these instances, but is violated in one of them.

    No claim covers a `reachable` or a `terminal`, or a definition that only these use.
    """
    covered = replace(spec, properties=tuple(p for p in spec.properties if p.kind in (*CLAIMS, "assume")))
    is_defined = claimed.assurance in (Assurance.PROVED, Assurance.INDUCTIVE)
    for each in explored:
        for p in claimed.properties:
            if p.status is Status.HOLDS and p.name in each.false:
                said = f"{engine}: `{p.name}` holds\ninterpreter: it is violated {each.changed}"
                return Finding(engine, f"{p.kind} holds", said)
        if is_defined and each.faults and (faults := replace(each, verdict=check_few(covered, each.decl)).faults):
            fault = faults[0]
            said = f"{engine}: everything is defined\ninterpreter: {fault.message} {each.changed}"
            return Finding(engine, fault.kind, said)
    return None


def _false_alarm(case: Case, claimed: Verdict) -> Finding | None:
    """A property that is reported as violated, but holds in all instances of these sizes."""
    for o in claimed.obligations:
        if o.failure is not None and o.failure.run is not None:
            if case.spec.quorums:
                return case.skip("violations are not compared: the spec has quorums")
            sizes = tuple((name, int(size)) for name, size in o.failure.larger or o.failure.sizes)
            decl = replace(case.decl, sizes=sizes, constants=(), limits=())
            false = _false_anywhere(case.spec, decl, len(o.failure.run.steps))
            if false is None:
                case.skip(f"violations are not compared: {INCOMPLETE}")
            elif o.property not in false:
                return Finding("prove", "violated", f"prove: `{o.property}` is violated\ninterpreter: it holds {sizes}")
    return None


def _false_anywhere(spec: ir.Spec, decl: ir.InstanceDecl, depth: int) -> set[str] | None:
    """The properties that are violated within `depth` steps, for some constants that satisfy the assumptions.

    None if the exploration was not complete. An undefined assumption is not satisfied.
    """
    assumed = [clause for p in spec.properties if p.kind == "assume" for clause in p.clauses]
    free = replace(spec, properties=tuple(p for p in spec.properties if p.kind != "assume"))
    instance = instantiate(prepare_for_instance(free, decl), decl)
    interpreter = Interpreter(instance)
    kept = {state[-1]: _is_true(interpreter, assumed, state) for state in interpreter.initial()}
    worlds = tuple(world for i, world in enumerate(instance.valuations) if kept.get(i))
    options = replace(ALL_FINDINGS, depth=depth)
    question = problem(Interpreter(replace(instance, valuations=worlds)), options)
    answer = interpreted(question, options, states=STATES)
    if answer.end not in (End.COMPLETE, End.DEPTH) or any(found.subject == ERROR for found in answer.found):
        return None
    goals = [question.goals[found.subject] for found in answer.found if found.subject >= 0]
    return {goal.name for goal in goals if goal.is_violation}


def _is_true(interpreter: Interpreter, clauses: Sequence[ir.Expr], state: State) -> bool:
    try:
        return interpreter.holds(clauses, state)
    except EvaluationError:
        return False


def _text(p: ir.Property) -> str:
    return " ".join(clause.span.text for clause in p.clauses)


def _status(verdict: Verdict, name: str) -> Status:
    return next(p.status for p in verdict.properties if p.name == name)


def _lengths(found: Verdict) -> dict[str, int]:
    """The length of the shortest run to each violation or witness."""
    return {p.name: len(p.trace.steps) for p in found.properties if p.trace is not None}


def without(text: str, names: set[str]) -> str:
    """The spec without the properties of these names."""
    heads = re.compile(r"(?:invariant|lemma|step|proof) (\w+)(?: from (\w+))?")
    kept = []
    for item in items(text):
        named = heads.match(item)
        if named is None or names.isdisjoint(named.groups()):
            kept.append(item)
    return "".join(kept)
