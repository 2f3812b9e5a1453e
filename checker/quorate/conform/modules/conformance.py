"""The answer for a trace of a module of TLA+."""

import os
from collections.abc import Iterator, Sequence
from dataclasses import replace

from quorate.conform.conformance import ConformanceOptions, ProgressCallback
from quorate.conform.match.rejection import summarize_obstacle
from quorate.conform.modules.events import ModuleEvents, check_map
from quorate.conform.modules.rejection import Rejection
from quorate.conform.modules.search import Pass, SearchSetup
from quorate.conform.read.events import TraceFiles, open_trace
from quorate.conform.read.text_logs import open_text
from quorate.conform.reading import with_reading_warnings
from quorate.conform.resolve.map_file import NameMap
from quorate.source import Diagnostic, Span, SpecError
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.tla.direct.assumptions import BRIEF_WORK
from quorate.tla.errors import Undefined
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Op
from quorate.tla.resolve.model import Model
from quorate.verdict import Conformance, Conforms, Deviation, cut_text

_NARROW_WIDTHS = 8, 128
"""The widths of the first passes. If very many states fit the events, any few of them often fit the later ones."""


def conform_module(
    module: LoadedModule,
    files: Sequence[str],
    renaming: NameMap | None = None,
    options: ConformanceOptions | None = None,
    progress: ProgressCallback | None = None,
) -> Conformance:
    """Check whether the events of a file are a behaviour of the module, up to the first that is not.

    If an algorithm differs from its translation, they must be a behaviour of both.
    Raises SpecError if the file is invalid, or has something that has no meaning for a module.
    """
    options, renaming = options or ConformanceOptions(), replace(renaming or NameMap(), used=set())
    with allow_deep_calls(module.sources[0].name):
        answer = _conform(module, files, renaming, options, progress or (lambda done, total: None))
        if not module.stale_translations:
            return answer
        facts = ", and ".join(each.sentence for each in module.stale_translations)
        if answer.answer is not Conforms.YES:
            return replace(answer, warnings=(*answer.warnings, f"{facts}: this result is about the translation"))
        if (request := module.algorithm_request) is None or options.follow or not all(map(os.path.isfile, files)):
            return replace(answer, answer=Conforms.UNKNOWN, reason=f"the algorithm is not checked, and {facts}")
        algorithm = LoadedModule(request, work=BRIEF_WORK)
        algorithm.model.check_constants()
        rest = replace(options, timeout=options.timeout and max(options.timeout - answer.seconds, 0.001))
        answer = conform_module(algorithm, files, renaming, rest, progress)
    warning = f"{facts}: this result is about the algorithm, and the translation passes"
    return replace(answer, warnings=(*answer.warnings, warning))


def _conform(
    module: LoadedModule,
    files: Sequence[str],
    renaming: NameMap,
    options: ConformanceOptions,
    progress: ProgressCallback,
) -> Conformance:
    model, reference, budget = module.model, module.reference, Budget(options.timeout)
    _require_initial_state(module)
    trace, steps = _open_module_trace(files, renaming, options, model.modules.root.name), reference.named_steps()
    events = ModuleEvents(trace, renaming, steps, reference.variables)
    hidden = renaming.hidden, renaming.most_hidden
    search = SearchSetup(steps, reference.variables, reference.initial_states, *hidden, options.most_states, budget)
    passes = list[Pass]()
    try:
        total = 0 if options.follow else events.count(budget)
        for skips_guards in (False,) if options.follow else (True, False):
            steps.skips_guards = skips_guards
            for each in _widening_passes(search, follow=options.follow):
                passes.append(each)
                each.follow(events.read(), lambda done: progress(done, total))
                if each.is_finished or not each.is_narrowed:
                    break
            if each.is_finished or not steps.has_skipped_guards:  # an error in a guard makes a rejection uncertain
                break
        answer = _build_result(module, trace, passes, total)
    except STOPS as stop:
        accepted, cut = max((each.accepted for each in passes), default=0), cause_of(stop)
        answer = replace(
            _unknown_result(module, trace, accepted), reason=f"{cut_text(cut)}, after {accepted:,} events", cut=cut
        )
    trace.check_unchanged()
    answer = with_reading_warnings(answer, trace, renaming)
    if answer.answer is Conforms.YES:
        answer = replace(answer, not_done=(*answer.not_done, *trace.unchecked.checks_not_done()))
    return replace(answer, seconds=budget.clock.seconds)


def _require_initial_state(module: LoadedModule) -> None:
    span = module.model.behaviour().inits[0].expr.span
    if next(module.reference.initial_states(), None) is None:
        raise Undefined("the model has no initial state", span, "check `Init` and the constants")


def _open_module_trace(files: Sequence[str], renaming: NameMap, options: ConformanceOptions, name: str) -> TraceFiles:
    check_map(renaming)
    if len(files) > 1:
        hint = "join the lines in the order of their steps"
        raise SpecError([Diagnostic("Q1033", "the trace of a module of TLA+ must be one file", hint=hint)])
    if renaming.text is None:
        trace = open_trace(files, options.follow, None, options.ignored)
    else:
        trace = open_text(files, renaming.text, options.follow)
    if trace.header.spec not in (None, name):
        message = f"the trace belongs to the spec `{trace.header.spec}`, not to `{name}`"
        raise trace.header.where.error("Q1005", message, f"pass the file of `{trace.header.spec}`")
    return renaming.rename_trace(trace)


def _widening_passes(search: SearchSetup, *, follow: bool) -> Iterator[Pass]:
    """A followed log is read only once."""
    yield from (Pass(search, width) for width in _NARROW_WIDTHS if width < search.most_states and not follow)
    yield Pass(search, search.most_states, needs_all=True)


# --- the answer -------------------------------------------------------------------------------------


def _unknown_result(module: LoadedModule, trace: TraceFiles, accepted: int) -> Conformance:
    """Return the answer for a check that has ended early."""
    model, config = module.model, module.model.config
    sizes = tuple(pair for pair in model.sizes() if pair[0] != "constraint")
    names = ", ".join(each.text for each in (*config.constraints, *config.action_constraints))
    notes = (f"constraints only limit a search, so they do not apply: {names}",) * bool(names)
    return Conformance(
        model.modules.root.name,
        trace.files,
        Conforms.UNKNOWN,
        accepted,
        accepted,
        0,
        sizes,
        notes=notes,
        finished=False,
    )


def _build_result(module: LoadedModule, trace: TraceFiles, passes: Sequence[Pass], total: int) -> Conformance:
    last, model = passes[-1], module.model
    shown = max(reversed(passes), key=lambda each: (each.accepted, each.rejected is not None))
    is_read = last.is_finished or not trace.follow
    events = max(total, shown.accepted + (shown.rejected is not None))
    answer = replace(_unknown_result(module, trace, shown.accepted), events=events, finished=is_read)
    if last.is_finished:
        return _accepted_result(answer, last, model)
    why_incomplete = _why_incomplete(last, module)
    after = f"after {shown.accepted:,}{f' of {events:,}' * is_read} events"
    answer = (
        replace(answer, reason=f"{why_incomplete}, {after}") if why_incomplete else replace(answer, answer=Conforms.NO)
    )
    if shown.rejected is None:
        return answer
    rejection = Rejection(shown, shown.rejected, model)
    fault, run = rejection.fault, rejection.run
    places = ((fault.file, fault.line),), (*filter(None, [fault.code]),)
    deviation = Deviation(
        fault.action or "an event", summarize_obstacle(fault.obstacles[0]), fault, 1, *places, why_incomplete
    )
    return replace(
        answer,
        steps=run.steps,
        fault=fault,
        trace=rejection.trace,
        earlier=run.steps - len(run.last_steps),
        deviations=(deviation,),
        notes=(*answer.notes, *_hidden_step_notes(last.search)),
    )


def _accepted_result(answer: Conformance, last: Pass, model: Model) -> Conformance:
    run = min(last.runs, key=lambda each: each.hidden) if last.runs else None
    hidden = run.hidden if run else 0
    notes = (f"the search added {hidden:,} step{'s' * (hidden > 1)} that the trace does not have",) * bool(hidden)
    answer = replace(
        answer, steps=run.steps if run else 0, actions=(*last.actions.items(),), notes=answer.notes + notes
    )
    if run and (span := _restricting_conjunct(model)):
        reason = f"each event is a step of the next-state relation, but the formula at {span.place} may forbid the run"
        return replace(answer, reason=reason)
    return replace(answer, answer=Conforms.YES)


def _why_incomplete(last: Pass, module: LoadedModule) -> str:
    """Return why a pass can have missed a run, or nothing."""
    if last.is_narrowed:
        bound = "set `most_hidden`, " * bool(last.search.hidden and last.search.most_hidden is None)
        return f"more than {last.width:,} states fit the events; log more, {bound}or raise `--max-states`"
    if last.error is not None and (error := last.error.error):
        return f"a step cannot be evaluated at {(error.span or last.error.term.span).place}: {error.message}"
    if last.doubt:
        return last.doubt
    for name in module.model.unsubscripted_variables():
        return f"an event is rejected, but the subscript of `[][Next]_vars` seems to lack `{name}`, which is then free"
    for span in module.reference.ties:
        return f"an event is rejected, but it may fit another result of the choice at {span.place}"
    return ""


def _hidden_step_notes(search: SearchSetup) -> Iterator[str]:
    if search.hidden and (most := search.most_hidden) is not None:
        names = ", ".join(search.hidden)
        yield f"`most_hidden` assumes at most {most} hidden step{'s' * (most != 1)} ({names}) before each event"


def _restricting_conjunct(model: Model) -> Span | None:
    """Return the place of a conjunct of the specification that is not `Init`, `[][Next]_vars` or fairness."""
    return next((each.expr.span for each in model.behaviour().others if not _is_fairness(each)), None)


def _is_fairness(formula: Closure) -> bool:
    whole = formula.unfold()
    if whole.op is Op.FORALL:
        return _is_fairness(whole.bind(*(None for _ in whole.expr.binds)))
    return whole.op in (Op.WEAK_FAIRNESS, Op.STRONG_FAIRNESS) or (
        whole.op is Op.AND and all(map(_is_fairness, whole.parts))
    )
