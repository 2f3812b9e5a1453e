"""Searches under a random view, compared with the same instance without it."""

import re
from collections.abc import Iterator
from dataclasses import replace
from random import Random

from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.search.check import check
from quorate.verdict import Status, Verdict

from tests.fuzz.accounts import Engine
from tests.fuzz.case import ALL_FINDINGS, INCOMPLETE, MANY_STATES, Case, Finding
from tests.fuzz.combined_specs import combined_text
from tests.fuzz.features import Feature
from tests.fuzz.generate import spec_text
from tests.fuzz.value_specs import values_text
from tests.search.exploring import engine_named

FOUND = (Status.VIOLATED, Status.REACHED)


def views_text(seed: int, number: int) -> str:
    """A spec without a view. The checks add one."""
    return (spec_text, values_text, combined_text)[number % 3](seed, number)


def _with_view(text: str, view: str) -> str:
    return re.sub(r"^instance .*\n", lambda head: f"{head[0]}    view {view}\n", text, flags=re.MULTILINE)


def _declared(case: Case) -> list[str]:
    written = re.findall(r"^ *(?:state|ghost|durable|volatile|buffered) (\w+):", case.text, re.MULTILINE)
    return [v.name for v in case.spec.variables if v.short_name in written]


def _checked(case: Case, by: Engine, symmetry: bool = False) -> Verdict:
    options = replace(ALL_FINDINGS, symmetry=symmetry, states=4 * MANY_STATES)
    return check(case.spec, case.decl, options, engine=engine_named(by.value))


def _results(verdict: Verdict) -> dict[str, tuple[Status, int]]:
    """The status of each property, and the steps of its run if that is a shortest one."""
    return {
        p.name: (p.status, len(p.trace.steps) if p.trace and p.kind != "liveness" else 0) for p in verdict.properties
    }


def _differences(whole: Verdict, viewed: Verdict) -> Iterator[str]:
    true, found = _results(whole), _results(viewed)
    if not viewed.assumes_view and true != found:
        yield f"`{viewed.view}` is not an assumption, but gives {found} instead of {true}"
    for name, (status, steps) in found.items():
        if status in FOUND and (name not in true or true[name][0] is not status or true[name][1] > steps):
            yield f"`{viewed.view}` gives {found[name]} for {name}, instead of {true.get(name)}"


def cleared_views_hide_nothing(case: Case) -> Finding | None:
    """Hide each variable in turn. A view that is not an assumption must keep each result, and each error."""
    if case.whole is None and not case.written.faults:
        return case.skip(INCOMPLETE)
    for name in _declared(case):
        viewed = _checked(case.variant(_with_view(case.text, f"without {name}")), Engine.INTERPRETER)
        if case.whole is None and not viewed.assumes_view and not any(p.is_error for p in viewed.properties):
            return Finding("cleared_views_hide_nothing", "error", f"`{viewed.view}` hides an error")
        for said in _differences(case.whole, viewed) if case.whole is not None else ():
            return Finding("cleared_views_hide_nothing", "results", said)
    return None


def compiled_views_agree(case: Case) -> Finding | None:
    """A view of computed copies of most variables. The sample of the search compares the views themselves."""
    if case.whole is None:
        return case.skip(INCOMPLETE)
    random = Random(case.text)
    names = [name.split(".") for name in _declared(case) if random.random() < 0.8]
    values = (
        f"[it in {n[0]} -> it.{n[1]}]" if n[1:] else f"(if {n[0]} == {n[0]} then {n[0]} else {n[0]})" for n in names
    )
    variant = case.variant(_with_view(case.text, ", ".join(values) or "true"))
    symmetry = random.random() < 0.5
    for by in (Engine.NATIVE, Engine.EVALUATOR):
        for said in _differences(case.whole, _checked(variant, by, symmetry)):
            return Finding("compiled_views_agree", "results", f"{by}: {said}")
    return None


def hidden_noise_changes_nothing(case: Case) -> Finding | None:
    """With one more variable that a view hides, the results and the number of states stay the same."""
    if case.whole is None:
        return case.skip(INCOMPLETE)
    noisy = re.sub(r"^(?=instance )", "state noise: Bool = any\n", case.text, flags=re.MULTILINE)
    variant = case.variant(_with_view(noisy, "without noise"))
    for by in (Engine.INTERPRETER, Engine.NATIVE, Engine.EVALUATOR):
        viewed = _checked(variant, by, symmetry=by is not Engine.INTERPRETER)
        has_taken = any(isinstance(part, ir.Or) and part.origin is ir.Origin.TAKEN for part in walk_parts(case.spec))
        if (is_doubted := viewed.assumes_view) and has_taken:
            case.excuse("`taken` compares all variables, so the view is an assumption")
            is_doubted = False
        if is_doubted or (not viewed.census.symmetry and viewed.census.states != case.whole.census.states):
            return Finding("hidden_noise_changes_nothing", "states", f"{by}: {viewed.census.states}, {viewed.notes}")
        for said in _differences(case.whole, viewed):
            return Finding("hidden_noise_changes_nothing", "results", said)
        decided = [p for p in viewed.properties if p.status is not Status.UNKNOWN]
        case.compared(by, decided, {Feature.VIEW, *[Feature.SYMMETRY] * bool(viewed.census.symmetry)})
    return None
