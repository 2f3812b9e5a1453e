"""Comparisons for liveness properties: between engines, between bounds, and between proofs and instances."""

import re
from collections.abc import Iterator
from dataclasses import replace
from random import Random
from unittest.mock import patch

from quorate.language import ir
from quorate.language.analyses.unbounded_orders import node_types
from quorate.language.passes.pipelines import prepare_for_liveness
from quorate.search.check import check
from quorate.search.interpreted.reference import interpreter_up_to
from quorate.search.liveness.disproving.unbounded import find
from quorate.search.liveness.proving.abstraction.check import try_abstractions
from quorate.support.budget import UNLIMITED
from quorate.verdict import PropertyResult, Status, Verdict

from tests.fuzz.accounts import Engine
from tests.fuzz.case import ALL_FINDINGS, INCOMPLETE, MANY_STATES, NO_RANKING, Case, Explored, Finding, check_few, items
from tests.fuzz.liveness_specs import JUMP, TICK
from tests.search.exploring import engine_named

NO_ENDLESS = "no finite spec has the runs without bounds"


def fair_runs_agree(case: Case, by: Engine = Engine.NATIVE) -> Finding | None:
    """Native code and the interpreter give the same answer for each property, also with symmetry."""
    if not case.spec.liveness:
        return case.skip("no liveness property")
    if case.whole is None:
        return case.skip(INCOMPLETE)
    symmetry = Random(case.text).random() < 0.5
    native = check(
        case.spec, case.decl, replace(ALL_FINDINGS, symmetry=symmetry, threads=1), engine=engine_named(by.value)
    )
    expected, found = (
        {p.name: (p.status.value, p.only_within_bounds) for p in verdict.properties} for verdict in (case.whole, native)
    )
    if expected != found:
        return Finding("fair runs", "", f"interpreter: {expected}\n{by}, symmetry {symmetry}: {found}")
    return case.decided(by, native)


def abstraction_loses_no_run(case: Case) -> Finding | None:
    """No property that the abstraction of counters and messages satisfies is violated."""
    if case.whole is None:
        return case.skip(INCOMPLETE)
    for name in (name for name in _liveness(case.whole) if _has(case.whole, name, Status.VIOLATED)):
        decl = replace(case.decl, only=(name,), limits=())
        if not try_abstractions(prepare_for_liveness(case.spec, decl), decl, UNLIMITED, work=200_000):
            return Finding("abstraction", "", f"`{name}` is violated, but holds in an abstraction")
    return None


def losses_agree(case: Case) -> Finding | None:
    """The specs of `links_text` have the same results if their messages are ordinary state, which actions lose."""
    fields, steps, claims = re.search(r"(role Node\n(?:.*durable.*\n)*)((?: .*\n)*)((?s:.*))", case.text).groups()
    steps = re.sub(r"^    ", "", re.sub(r"\b[xy]\b", r"n.\g<0>", steps), flags=re.MULTILINE)
    for pattern, text in _WRITTEN_OUT.items():
        steps = re.sub(pattern, text, steps)
    plain = Case(f"spec Random\nsort Node\n{_SETS}{fields}{steps}{claims}")
    verdicts = [
        check(each.spec, each.decl, ALL_FINDINGS, engine=interpreter_up_to(MANY_STATES)) for each in (plain, case)
    ]
    expected, found = ({name: p.status.value for name, p in _liveness(verdict).items()} for verdict in verdicts)
    if expected != found:
        return Finding("losses", "", f"written out: {expected}\nfair lossy: {found}")
    return case.decided(Engine.INTERPRETER, verdicts[1])


_SETS = """state Ask: Map[Node, Set[Node]] = [n in Node -> {}]
state Answer: Map[Node, Set[Node]] = [n in Node -> {}]
state allAsk: Map[Node, Set[Node]] = [n in Node -> {}]
state allAnswer: Map[Node, Set[Node]] = [n in Node -> {}]
state arrivals: Bool = false
action lose_Ask(n in Node, m in Ask[n])
    Ask[n] := Ask[n] minus {m}
action lose_Answer(n in Node, m in Answer[n])
    Answer[n] := Answer[n] minus {m}
"""

_WRITTEN_OUT = {
    r"action (\w)": r"action \1(n in Node)",
    r"on (\w+)\(m\)\n    fair (where .*)\n": (
        r"action on_\1(n in Node, m in all\1[n])\n    strongly fair \2 and m in \1[n]\n"
    ),
    r"on (\w+)\(m\)\n(?:    fair\n)?": r"action on_\1(n in Node, m in \1[n])\n    strongly fair\n",
    r"action on_(Ask|Answer).*\n.*\n(?:    require.*\n)*": (
        r"\g<0>    pick again in Bool\n    if again\n        arrivals := not arrivals\n"
        r"    else\n        \1[n] := \1[n] minus {m}\n"
    ),
    r"send Ask": "Ask := [r in Node -> Ask[r] union {n}]\n    allAsk := [r in Node -> allAsk[r] union {n}]",
    r"send Answer to self": "Answer[n] := {n}\n    allAnswer[n] := {n}",
    r"send Answer to m.from": "Answer[m] := {m}\n    allAnswer[m] := {m}",
}


def rankings_hold(case: Case) -> Finding | None:
    """A proved liveness property is violated in no instance, with or without bounds."""
    if not case.has_proofs:
        return case.skip(NO_RANKING)
    proved = {name for name, p in _liveness(case.proof.verdict).items() if p.status is Status.HOLDS}
    case.proved |= proved
    for name in sorted(proved):
        for explored in _all_sizes(case):
            if _has(explored.verdict, name, Status.VIOLATED):
                return Finding("prove", "", f"prove: `{name}` holds\ninterpreter: it is violated {explored.changed}")
            if not explored.complete:
                case.skip(f"in some size, {INCOMPLETE}")
    compared = tuple(
        p for p in case.proof.verdict.properties if p.kind == "liveness" and p.status is not Status.VIOLATED
    )
    return case.proved_by(replace(case.proof.verdict, properties=compared))


def _all_sizes(case: Case) -> Iterator[Explored]:
    yield from case.sizes
    if (endless := _without_bounds(case)) is not None:
        yield from (replace(each, changed=f"without bounds {each.changed}") for each in endless.sizes)


def larger_bounds_agree(case: Case) -> Finding | None:
    """A violation remains if a bound grows. So does "holds on all fair runs", however the bounds grow."""
    written = case.written.verdict
    if not case.written.complete:
        return case.skip(INCOMPLETE)
    unqualified = [name for name in _liveness(written) if _holds_on_all_runs(written, name)]
    if any(p.status is Status.HOLDS and p.only_within_bounds for p in _liveness(written).values()):
        case.excuse("a property holds only within the bounds, so larger ones may violate it")
    if unqualified and (unbounded := _unbounded(case)) != case.decl:
        larger = check_few(case.spec, unbounded)
        if larger.cut:
            case.skip(f"with larger bounds, {INCOMPLETE}")
        for name in (name for name in unqualified if _has(larger, name, Status.VIOLATED)):
            return Finding("bounds", "holds", f"`{name}` holds on all fair runs, but is violated with larger bounds")
    decl = _grown(case, 1)
    if decl == case.decl or not any(_has(written, name, Status.VIOLATED) for name in _liveness(written)):
        return case.skip("no violation to look for with larger bounds")
    larger = check_few(case.spec, decl)
    for name in _liveness(written):
        if _has(written, name, Status.VIOLATED) and _has(larger, name, Status.HOLDS):
            return Finding("bounds", "violated", f"`{name}` is violated, but holds if each bound grows by 1")
    return None


def bounds_hide_nothing(case: Case) -> Finding | None:
    """A property that is violated without bounds does not hold if the bounds leave room for that run once.

    A property that holds without bounds is not violated with them.
    """
    endless = _without_bounds(case)
    if endless is None or not endless.written.complete:
        return case.skip(NO_ENDLESS if endless is None else INCOMPLETE)
    truth = _liveness(endless.written.verdict)
    false = {name: len(p.trace.steps) for name, p in truth.items() if p.status is Status.VIOLATED}
    room = max(false.values(), default=0)
    verdicts = [case.written.verdict]
    if any(_has(verdicts[0], name, Status.HOLDS) for name in false):
        verdicts.append(check(case.spec, _grown(case, room), ALL_FINDINGS, engine=interpreter_up_to(MANY_STATES)))
    for name, p in truth.items():
        if name in false and _holds_on_all_runs(verdicts[0], name):
            return Finding("bounds", "holds", f"`{name}` holds on all fair runs, but not without bounds")
        if name in false and _has(verdicts[-1], name, Status.HOLDS):
            return Finding("bounds", "holds", f"`{name}` holds if each bound grows by {room}, but not without bounds")
        if p.status is Status.HOLDS and any(_has(verdict, name, Status.VIOLATED) for verdict in verdicts):
            return Finding("bounds", "violated", f"`{name}` is violated, but holds without bounds")
    return None


def leads_show_nothing_false(case: Case) -> Finding | None:
    """No lead is continued to a run, not even a doubtful one, for a property that holds without bounds.

    The search from the initial states is left out, since it finds the runs of such small specs first.
    """
    endless = _without_bounds(case)
    if endless is None or not endless.written.complete or not case.written.complete:
        return case.skip(NO_ENDLESS if endless is None else INCOMPLETE)
    with patch.object(find, "search_near_start", return_value=[]):
        found = check(case.spec, case.decl, ALL_FINDINGS, engine=engine_named("evaluator"))
    for name, p in _liveness(found).items():
        if p.trace is not None and _has(endless.written.verdict, name, Status.HOLDS):
            return Finding("leads", "", f"`{name}` has a run, but holds without bounds")
    return None


def _without_bounds(case: Case) -> Case | None:
    """A spec with the runs that this one has if `Time` and timeouts never end; None if there is no such finite spec.

    If nothing reads the clock, it only matters that it changes, and a truth value can do that forever.
    """
    text = "".join(item for item in items(case.text) if not item.startswith("proof "))
    text = text.replace("order Time from zero\nstate clock: Time = zero", "state toggle: Bool = false")
    text = text.replace(TICK, "toggle := not toggle").replace(JUMP, "toggle := not toggle")
    text, removed = re.subn(r"^ +(Time =|timeouts <=) \d+\n", "", text, flags=re.MULTILINE)
    if not removed or re.search(r"\b(order|clock|Time|crashes|partitions|messages)\b", text):
        return None
    return case.variant(text)


def _grown(case: Case, by: int) -> ir.InstanceDecl:
    """The instance with larger limits, and with larger orders unless the spec can see their ends."""
    text = "".join(item for item in items(case.text.replace(JUMP, TICK)) if not item.startswith("proof "))
    free = case.spec.constants or re.search(r"\bany\b", text)
    orders = {o.name for o in case.spec.orders if not re.search(rf"\bin {o.name}\b|\[{o.name},", text)}
    orders = {name for name in orders if name == "Time" or not free}
    sizes = tuple((name, size + by * (name in orders)) for name, size in case.decl.sizes)
    return replace(case.decl, sizes=sizes, limits=tuple((name, most + by) for name, most in case.decl.limits))


def _unbounded(case: Case) -> ir.InstanceDecl:
    """The instance without limits and constraints, and with one more element in each order that is not one of nodes."""
    orders = {o.name for o in case.spec.orders if ir.Order(o.name) not in node_types(case.spec)}
    sizes = tuple((name, size + (name in orders)) for name, size in case.decl.sizes)
    return replace(case.decl, sizes=sizes, limits=(), constraints=())


def _holds_on_all_runs(verdict: Verdict, name: str) -> bool:
    return _has(verdict, name, Status.HOLDS) and not _liveness(verdict)[name].only_within_bounds


def _liveness(verdict: Verdict) -> dict[str, PropertyResult]:
    return {p.name: p for p in verdict.properties if p.kind == "liveness"}


def _has(verdict: Verdict, name: str, status: Status) -> bool:
    return _liveness(verdict)[name].status is status
