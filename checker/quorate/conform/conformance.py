"""Trace validation: checks whether a recorded run is a behaviour of a spec.

A short trace is checked as a whole. A long one is read once and checked piece by piece, in constant memory.
"""

from collections import Counter, deque
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import field, replace

from quorate.conform.invariants import judge_invariants
from quorate.conform.match.coverage import FIRST_RESTART, LINES_WHILE_DOWN
from quorate.conform.match.successors import SearchAbandoned
from quorate.conform.pieces.caveats import CUT_OFF
from quorate.conform.pieces.piece_check import Findings, PieceJob, TooManyElements, check_piece
from quorate.conform.pieces.splitting import Pieces
from quorate.conform.read.events import Event, Header, TraceFiles, open_trace
from quorate.conform.read.formats import adapter_for
from quorate.conform.read.log_files import LogFile
from quorate.conform.read.text_logs import open_text
from quorate.conform.reading import with_reading_warnings
from quorate.conform.replay import LONG, ReplayResult, TraceSpec
from quorate.conform.resolve.calls import report_name
from quorate.conform.resolve.events import crashes_at_restart
from quorate.conform.resolve.first_state import unclear_starts
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.stepping.action_bodies import later_assertions
from quorate.conform.stepping.foldable import FoldingAnalysis
from quorate.conform.stepping.undecided_guards import undecided_guards
from quorate.interpret.instance import MAX_ELEMENTS
from quorate.language import ir
from quorate.language.analyses.first_elements import sorts_ordered_by_choose
from quorate.language.passes.transit_reads import transit_variables_read
from quorate.source import Diagnostic, SpecError
from quorate.support.budget import STOPS, Budget, Stopwatch
from quorate.support.frozen import frozen
from quorate.verdict import Conformance, Conforms, Deviation

_ONE_START_HINT = "give the whole first state in the first line of the first file"
_UNCERTAIN_REJECTIONS = {
    LINES_WHILE_DOWN: "a node has lines between its `crash` and its `restart`; remove them, or their `node`",
    FIRST_RESTART: "a first `restart` with `base` may not give the right state; use `start`",
}
"""If one of these checks was not done, a rejection is not certain."""

ProgressCallback = Callable[[int, int], None]
"""Called with the number of checked events, and the number of all events or 0 if it is unknown."""


@frozen
class ConformanceOptions:
    """The limits of the search, and `overrides` for sizes and constants.

    The search may keep one state for each event, plus `most_states` more; `timeout` is in seconds of the `clock`.
    A trace of more than `window` lines is checked in pieces. `follow`: the logs are still being written.
    `all_deviations`: continue after a rejected event. `ignored`: further members of events that have no meaning.
    `invariants`: test the invariants on the run.
    """

    most_states: int = 10_000
    timeout: float | None = None
    overrides: Mapping[str, str] = field(default_factory=dict)
    window: int = 20_000
    follow: bool = False
    all_deviations: bool = False
    format: str = "quorate"
    ignored: frozenset[str] = frozenset()
    invariants: bool = True
    clock: type[Stopwatch] = Stopwatch


def conform(
    spec: ir.Spec,
    files: Sequence[str],
    renaming: NameMap | None = None,
    options: ConformanceOptions | None = None,
    progress: ProgressCallback | None = None,
    announce: Callable[[Deviation], None] | None = None,
) -> Conformance:
    """Check whether the events of these files are a behaviour of the spec. Raises SpecError if a file is invalid.

    In a long or followed trace, `announce` is called with the first deviation of each kind as soon as it is found.
    """
    options = options or ConformanceOptions()
    return check_logs(TraceSpec(spec, options.invariants), files, renaming, options, progress, announce)[0]


def check_logs(
    prepared: TraceSpec,
    files: Sequence[str | LogFile],
    renaming: NameMap | None,
    options: ConformanceOptions,
    progress: ProgressCallback | None = None,
    announce: Callable[[Deviation], None] | None = None,
) -> tuple[Conformance, ReplayResult]:
    """Like `conform`, and also returns the results of the replay."""
    budget, spec = Budget(options.timeout, clock=options.clock()), prepared.written
    renaming = replace(renaming or NameMap(), used=set())
    opened = _open_logs(spec, files, renaming, options)
    trace = renaming.rename_trace(opened)
    if trace.header.spec is not None and trace.header.spec != spec.name:
        message = f"the trace belongs to the spec `{trace.header.spec}`, not to `{spec.name}`"
        hint = f"pass the file of the spec `{trace.header.spec}`"
        raise SpecError([Diagnostic("Q1005", message, hint=hint)])
    guards = undecided_guards(spec, renaming.undecided)
    written, spec = spec, prepared.searched
    _check_ordered(spec, trace.header)
    if trace.header.inputs and any(network.synchronous for network in spec.networks):
        message = "a trace of `inputs` cannot be checked against a spec with a synchronous network"
        raise trace.header.where.error("Q1001", message, "remove `inputs`, and log one event for each step")
    if trace.header.inputs and spec.processes:
        message = "a trace of `inputs` cannot be checked against a spec with a process"
        raise trace.header.where.error("Q1001", message, "remove `inputs`, and log the end of each call")
    job = PieceJob(
        spec,
        trace,
        renaming,
        guards,
        FoldingAnalysis(spec, trace.header.nodes, trace.header.constants, options.overrides),
        options.overrides,
        options.most_states,
        budget,
        options.window,
        options.all_deviations,
        progress,
    )
    answer, replayed = _check_whole_trace(job, prepared) or (
        _check_in_pieces(job, announce),
        prepared.result_without_replay(LONG),
    )
    doubts = []
    for each in unclear_starts(trace, renaming):
        file, line = each.where.file, each.where.line
        trace.unchecked.add("whether a `start` fits the other headers and events", file, line)
        if not each.is_later:
            doubts.append(f"the `start` in line {line} of {file} may not fit the others; {_ONE_START_HINT}")
    if any(len(new.set) < len(old.set) for old, new in zip(opened.header.start, trace.header.start, strict=True)):
        doubts.append("the map file removes a field from `start`; take it out of `unlogged`")
    doubts += [why for check, why in _UNCERTAIN_REJECTIONS.items() if check in answer.not_done]
    if answer.answer is Conforms.NO and doubts:
        answer = make_inconclusive(answer, doubts[0])
    if answer.answer is Conforms.YES:
        limits = () if trace.translation is None else (trace.translation.limits,)
        not_done = (*answer.not_done, *trace.unchecked.checks_not_done())
        answer = replace(answer, notes=(*answer.notes, *limits, *prepared.notes(replayed)), not_done=not_done)
    notes = (*answer.notes, *_unchecked_assertion_notes(written, spec))
    return replace(answer, notes=notes, seconds=budget.clock.seconds), replayed


def make_inconclusive(answer: Conformance, why: str) -> Conformance:
    """The answer for a rejection that may rest on a wrong reading of the trace."""
    reason = f"an event is rejected, but {why}"
    deviations = tuple(replace(each, doubt=each.doubt or reason) for each in answer.deviations)
    return replace(answer, answer=Conforms.UNKNOWN, reason=reason, deviations=deviations)


def _open_logs(
    spec: ir.Spec, files: Sequence[str | LogFile], renaming: NameMap, options: ConformanceOptions
) -> TraceFiles:
    if renaming.text is None:
        return open_trace(files, options.follow, adapter_for(options.format, spec, options.follow), options.ignored)
    if options.format != "quorate":
        message = f"`--format {options.format}` cannot be combined with `lines` in a map file"
        raise SpecError([Diagnostic("Q1032", message, hint="remove `--format`")])
    return open_text([each if isinstance(each, str) else each.name for each in files], renaming.text, options.follow)


def _unchecked_assertion_notes(written: ir.Spec, spec: ir.Spec) -> Iterator[str]:
    """A note for each assertion that was removed with the ghost state."""
    before, kept = (
        [(a.qualified, s.span) for a in each.actions for s in later_assertions(a)] for each in (written, spec)
    )
    for span in dict.fromkeys(span for action, span in before if (action, span) not in kept):
        yield f"the assertion at {span.source.name}:{span.line} was not checked: it needs ghost state or `sent`"


def _check_ordered(spec: ir.Spec, header: Header) -> None:
    """Raise SpecError (Q0616) if `choose` needs the order of a sort, and the header does not give it."""
    for name, span in sorts_ordered_by_choose(spec).items():
        if name not in header.nodes:
            message = f"`choose` needs the order of the elements of `{name}`, but the trace does not list them"
            hint = f'list them in the header, the preferred one first: `"nodes": {{"{name}": […]}}`; or write `pick`'
            raise SpecError([Diagnostic("Q0616", message, span, hint)])


def _check_whole_trace(job: PieceJob, prepared: TraceSpec) -> tuple[Conformance, ReplayResult] | None:
    """The answer for a trace that is short, or that cannot be divided; None for others. Raises SpecError (Q1021)."""
    long = job.trace.follow or job.trace.is_longer(job.window)
    if long and not _why_indivisible(job):
        return None
    if job.trace.follow:
        raise _indivisible_error(job, "`--follow` checks a trace in pieces")
    try:
        whole = replace(job, min_margin=0) if _why_indivisible(job) else job
        whole = replace(whole, keeps_run=prepared.needs_replay and not long)
        found, replayed = judge_invariants(whole, prepared, check_piece(whole, Findings()))
        answer = _build_result(job, found, finished=True)
    except TooManyElements as name:
        if _why_indivisible(job):
            why = f"the trace needs more than {MAX_ELEMENTS:,} elements of {name}, too many for one piece"
            raise _indivisible_error(job, why) from None
        return None
    job.trace.check_unchanged()
    if long:
        note = f"the trace was not checked in pieces: {_why_indivisible(job)}"
        return replace(answer, notes=(*answer.notes, note)), prepared.result_without_replay(LONG)
    return answer, replayed


def _why_indivisible(job: PieceJob) -> str:
    """The reason why the trace cannot be checked in pieces; empty if it can."""
    if any(transit_variables_read(job.spec, action) for action in job.spec.actions):
        return "a step reads the messages in transit"
    if any(network.breaking for network in job.spec.networks):
        return "in a `breaking` network, the position of a restart depends on all later events"
    if crashes_at_restart(job.spec):
        return "nodes send messages on restart, so the effect of a `crash` event depends on later events"
    for name, reason in job.foldable.unfoldable_reasons.items():
        return f"the header does not list the elements of {name}, and {reason}"
    return ""


def _indivisible_error(job: PieceJob, why: str) -> SpecError:
    hint = "check a short and complete log"
    if job.foldable.unfoldable_reasons:
        hint = f"list all elements in `nodes` of the header, or {hint}"
    return SpecError([Diagnostic("Q1021", f"{why}, but {_why_indivisible(job)}", hint=hint)])


# --- pieces -----------------------------------------------------------------------------------------


def _check_in_pieces(job: PieceJob, announce: Callable[[Deviation], None] | None) -> Conformance:
    pieces = Pieces(job.trace, job.renaming, job.piece_size, job.window, job.budget)
    job = replace(job, side_by_side=pieces.side_by_side)
    found, events, last = Findings(), 0, False
    recent: deque[tuple[Findings, Sequence[Event]]] = deque()
    try:
        for piece, last in pieces:
            events += len(piece)
            before, found = found, _check_with_recent(job, recent, found, piece, last)
            for deviation in found.deviations[len(before.deviations) :]:
                if announce is not None:
                    announce(deviation)
            if found.end is None:
                break
    except (SearchAbandoned, *STOPS) as reason:
        found = found.with_stop_reason(reason)
    return _build_result(job, replace(found, events=events), finished=last)


def _check_with_recent(
    job: PieceJob, recent: deque[tuple[Findings, Sequence[Event]]], before: Findings, piece: Sequence[Event], last: bool
) -> Findings:
    """Check a piece. If a choice in the `recent` pieces can have caused a rejection, check them again together."""
    found = _check_or_halve(job, before, piece, last)
    doubted = any(each.doubt == CUT_OFF and each not in before.deviations for each in found.deviations)
    if recent and doubted and not found.stopped:
        before, piece = recent[0][0], [*(event for _, events in recent for event in events), *piece]
        found = _check_or_halve(job, before, piece, last)
        recent.clear()
    recent.append((before, piece))
    if found.deviations != before.deviations or len(piece) > job.window:
        recent.clear()
    while len(recent) > 1 and found.events - recent[1][0].events >= job.piece_size:
        recent.popleft()
    return found


def _check_or_halve(job: PieceJob, before: Findings, piece: Sequence[Event], last: bool) -> Findings:
    """Check a piece, in halves if it needs too many elements."""
    try:
        return check_piece(job, before, piece, last)
    except TooManyElements as name:
        if len(piece) < 2:
            reason = f"the state and the next event have more than {MAX_ELEMENTS:,} elements of {name}"
            return replace(before, stopped=reason, end=None)
    middle = _check_or_halve(job, before, piece[: len(piece) // 2], False)
    return middle if middle.end is None else _check_or_halve(job, middle, piece[len(piece) // 2 :], last)


# --- the answer -------------------------------------------------------------------------------------


def _build_result(job: PieceJob, found: Findings, finished: bool) -> Conformance:
    shown, reason = found.shown, _why_incomplete(found, finished)
    answer = Conformance(
        spec=job.spec.name,
        files=job.trace.files,
        answer=Conforms.NO if found.deviates else Conforms.UNKNOWN if reason else Conforms.YES,
        events=found.events,
        accepted=shown.accepted if shown else found.checked,
        steps=found.steps.total(),
        sizes=found.sizes,
        actions=_count_steps_by_name(job.spec, found.steps),
        fault=shown.event if shown else None,
        trace=shown.trace if shown else None,
        earlier=shown.steps - len(shown.trace.steps) if shown and shown.trace else 0,
        notes=tuple(_result_notes(job, found)),
        reason=reason,
        cut=found.cut,
        deviations=found.deviations,
        started=found.started,
        assumed=found.assumed,
        finished=finished,
        warnings=(*found.spellings.values(),),
        not_done=(*found.not_done,),
    )
    return with_reading_warnings(answer, job.trace, job.renaming, found.ambiguity)


def _count_steps_by_name(spec: ir.Spec, steps: Mapping[int, int]) -> tuple[tuple[str, int], ...]:
    counts = Counter[str]()
    for number, count in sorted(steps.items()):
        counts[report_name(spec.actions[number])] += count
    return tuple(counts.items())


def _why_incomplete(found: Findings, finished: bool) -> str:
    """Why the check is incomplete; empty if it is complete."""
    total = f" of {found.events:,}" if finished else ""
    if found.stopped:
        return f"{found.stopped}, after {found.checked:,}{total} events"
    if found.shown is not None and not found.deviates:
        return f"{found.deviations[0].doubt}, after {found.shown.accepted:,}{total} events"
    return "all events depend on messages from before the start" if found.assumed == found.events > 0 else ""


def _result_notes(job: PieceJob, found: Findings) -> Iterator[str]:
    if found.unseen:
        yield f"the search added {found.unseen} step{'s' * (found.unseen > 1)} that the trace does not have"
    if found.lost:
        yield f"the search added {found.lost} step{'s' * (found.lost > 1)} that a killed node wrote only to its disk"
    if found.assumed and (found.deviations or found.stopped):
        yield f"events that were not checked, because the content of their message is unknown: {found.assumed:,}"
    if not found.deviates:
        return
    yield from sorted(found.notes)
    for name in sorts_ordered_by_choose(job.spec):
        yield f"`choose` took the elements of {name} in the order of the header; the trace may fit another order"
    if job.renaming.hidden and job.renaming.most_hidden is not None:
        names, most = ", ".join(job.renaming.hidden), job.renaming.most_hidden
        yield f"`most_hidden` assumes at most {most} hidden step{'s' * (most != 1)} ({names}) before each event"
