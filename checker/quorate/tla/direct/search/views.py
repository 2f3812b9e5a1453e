"""Tests a view with short searches without it, as `search/reporting/views.py` does for a spec.

The work is counted, so the result is repeatable.
"""

from collections.abc import Callable
from contextlib import suppress
from dataclasses import replace
from itertools import islice

from quorate.search.options import Options
from quorate.search.reporting.view_claims import MAX_DEPTH, MAX_STARTS, with_refuted_view, without_claims
from quorate.support.budget import STOPS, cause_of
from quorate.support.plurals import count
from quorate.tla.direct.evaluator.interface import NoValue
from quorate.tla.direct.model.system import ClaimLevel, System
from quorate.tla.direct.results.verdicts import EXIT, results_with_runs, with_results, with_violations_of
from quorate.tla.effects.printing import format_line, on_print
from quorate.tla.errors import Refusal
from quorate.tla.reference import Evaluator
from quorate.tla.values.forms import State
from quorate.verdict import Assurance, PropertyResult, Status, Verdict, cut_text

_MAX_STATES = 100_000
_MAX_ORDERED_STATES = 2_000
_MAX_REFERENCE_WORK = 50_000
_STEP_WORK = 20
_MERGED_LEVELS = 'states that differ only in `TLCGet("level")` were merged, as in TLC'
_LEVEL_ADVICE = "count the steps in a variable, bound the level in a `CONSTRAINT`, or declare the `VIEW`"


def with_tested_view(
    verdict: Verdict, system: System, reference: Evaluator, options: Options, search: Callable[[Options], Verdict]
) -> Verdict:
    """Return the verdict with what a short `search` for safety, which merges no states, shows about its view.

    Only a view that the configuration declares can stay an assumption.
    """
    has_claims = verdict.error_free or any(each.status is Status.HOLDS for each in verdict.properties)
    if verdict.assumes_view and has_claims and not verdict.cut:
        verdict = _test_view(verdict, system, reference, options, search)
    if not (verdict.assumes_view and system.has_level) or system.model.config.view:
        return verdict
    verdict = replace(verdict, assumes_view=False, notes=(*verdict.notes, f"{_MERGED_LEVELS}; {_LEVEL_ADVICE}"))
    return with_results(without_claims(verdict, verdict.reason or _MERGED_LEVELS), _results_of_runs(verdict))


def _results_of_runs(verdict: Verdict) -> list[PropertyResult]:
    """Return the results for liveness, whose search uses no view."""
    return [each for each in verdict.properties if each.kind == ClaimLevel.IN_RUNS.kind]


def _test_view(
    verdict: Verdict, system: System, reference: Evaluator, options: Options, search: Callable[[Options], Verdict]
) -> Verdict:
    is_declared = system.model.config.view is not None
    depth, states = MAX_DEPTH, _MAX_ORDERED_STATES if system.effects.volatile else _MAX_STATES
    if not is_declared:  # without a loop, this search decides the results, however large the first one was
        depth, states = depth + verdict.census.depth, states + 2 * verdict.census.states
    depth = depth if options.depth is None else options.depth
    printer = on_print.set(None)
    try:
        further = search(replace(options, depth=depth, states=states, threads=1, symmetry=False, coverage=False))
        differing = None if system.effects.volatile else _find_differing_action(system, reference, depth)
    except Refusal, NoValue:  # the hidden states exceed a limit of the evaluator
        return verdict
    except STOPS as stop:
        further, differing = replace(verdict, cut=cause_of(stop)), None
    finally:
        on_print.reset(printer)
    is_bounded = options.depth is not None or (not is_declared and further.depth_limit == EXIT)
    is_whole = further.error_free is Assurance.EXHAUSTIVE or (further.error_free and is_bounded)
    found = results_with_runs(verdict)
    if any(each.trace and (each.name, each.kind) not in found for each in further.properties):
        merging = f"`{verdict.view}`" if is_declared else 'the merging of states that differ in `TLCGet("level")`'
        note = f"{merging} hides behaviour: a search without it has found this run"
        further = replace(further, notes=(*further.notes, note), cut="" if further.cut == "states" else further.cut)
        further = further if is_whole else without_claims(further, f"{merging} hides behaviour")
        return with_violations_of(with_results(further, _results_of_runs(verdict)), verdict)
    if further.cut not in ("", "states"):
        return without_claims(replace(verdict, cut=further.cut), f"{cut_text(further.cut)} in the test of the view")
    if is_whole and not (system.effects.volatile and is_declared):
        note = "the results do not assume the view: a search without it has decided them"
        return replace(verdict, assumes_view=False, notes=(*verdict.notes, note))
    if differing is not None:
        note = (
            f"the view merges states that behave differently: `{differing}` takes them to different views; "
            "add the variables that it reads to the view, or remove the `VIEW`"
        )
        return with_refuted_view(replace(verdict, notes=(*verdict.notes, note)))
    note = f"a search without the view found no error in {count(further.census.states, 'state')}"
    return replace(verdict, notes=(*verdict.notes, note))


def _find_differing_action(system: System, reference: Evaluator, depth: int) -> str | None:
    """Return an action that leads from some state to a view to which the first state with its view has no step."""
    config, order = system.model.config, system.model.order
    if (view := config.view) is None or system.has_level:
        return None

    def view_of(state: State) -> str:
        return format_line([reference.value(view.text, state)], order)

    def is_allowed(state: State, before: State | None = None) -> bool:
        return all(reference.holds(word.text, state) for word in config.constraints) and (
            before is None or all(reference.holds(word.text, before, state) for word in config.action_constraints)
        )

    reached, next_views = set[str](), dict[str, set[str]]()
    with suppress(Refusal), reference.work_limit(_MAX_REFERENCE_WORK):
        queue = [(state, 0) for state in islice(reference.initial_states(), MAX_STARTS) if is_allowed(state)]
        for state, distance in queue:  # the list grows
            if distance == depth or (text := format_line(state.values(), order)) in reached:
                continue
            reached.add(text)
            steps = [(choice, after) for choice, after in reference.named_successors(state) if is_allowed(after, state)]
            reference.work += (1 + len(steps)) * (_STEP_WORK + len(text) // _STEP_WORK)
            if reference.work > reference.max_work:
                break
            views = {view_of(after): choice.action for choice, after in steps}
            usual = next_views.setdefault(current := view_of(state), {current, *views})
            if action := next((action for view_after, action in views.items() if view_after not in usual), None):
                return action
            queue += ((after, distance + 1) for _, after in steps)
    return None
