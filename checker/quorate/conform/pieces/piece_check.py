"""The check of one piece of a trace, or of a whole trace that is short.

The instance is as large as the events require. If the check fails and a larger instance could help, it is repeated.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence, Set
from contextlib import suppress
from dataclasses import field, replace

from quorate.conform.match.deviations import group_deviations
from quorate.conform.match.event_matching import EventMatcher
from quorate.conform.match.event_order import EventTape, events_in_causal_order, piece_in_causal_order, read_events
from quorate.conform.match.inputs import MAX_SILENT, InputSteps
from quorate.conform.match.last_steps import last_steps
from quorate.conform.match.messages import Hypothesis, MessageMatcher, RunPath, distinct
from quorate.conform.match.partial_order_reduction import Commutativity
from quorate.conform.match.rejection import rejected_event, summarize_obstacle
from quorate.conform.match.search import BehaviourSearch, HiddenSteps, Rejection
from quorate.conform.match.successors import SearchAbandoned, Successors
from quorate.conform.match.trace_instance import (
    NO_BOUND,
    EarlierPieces,
    Survey,
    Surveyor,
    initial_choice_types,
    instance_for_trace,
    received_kinds,
)
from quorate.conform.pieces.caveats import (
    CUT_OFF,
    HIDDEN,
    UNCHECKED,
    UNDECIDED,
    RejectionCaveats,
    bound_caveat,
    division_caveat,
    size_caveat,
)
from quorate.conform.pieces.checkpoint import Checkpoint, PieceStart, make_checkpoint, piece_start
from quorate.conform.pieces.portable_values import ValueExporter, ValueImporter
from quorate.conform.read.events import Event, TraceFiles
from quorate.conform.resolve.actions import is_free_step
from quorate.conform.resolve.calls import hidden_thread_steps, is_call_named
from quorate.conform.resolve.events import EventResolver
from quorate.conform.resolve.map_file import NameMap
from quorate.conform.resolve.node_names import declared_node_sorts, node_ambiguity, spelling_warnings
from quorate.conform.stepping.action_bodies import sent_kinds
from quorate.conform.stepping.foldable import FoldingAnalysis
from quorate.conform.stepping.folding import FoldedOrder, UndecidedStep, surely_equal
from quorate.conform.stepping.single_step import Driver
from quorate.conform.stepping.sizeless_cells import SizelessCells, sorts_in_bounds
from quorate.conform.stepping.trace_values import ElementNames, ValueReader, sorts_in
from quorate.conform.stepping.undecided_guards import UndecidedGuards
from quorate.interpret.instance import MAX_ELEMENTS
from quorate.language import ir
from quorate.language.analyses.unbounded_types import unbounded_types, unbounded_types_in
from quorate.language.traverse import walk_with_callees
from quorate.search.problem import first_state
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.support.budget import STOPS, Budget, cause_of
from quorate.support.frozen import frozen
from quorate.verdict import CheckNotDone, Cut, Deviation, EventAtFault, Trace, cut_text

_MAX_SLACK = 1 << 12
"""The maximal number of elements added to an order because a step needed an element past its end."""

MAX_UNNAMED = 8
"""A sort or order gets at most this many extra elements for choices that the trace does not name."""

_MAX_KEPT_MARGIN = 512  # a piece passes at most this margin of a folded order to the next one


@frozen
class PieceJob:
    """The settings for all pieces of a trace. `progress` gets the number of checked events, and that of all or 0."""

    spec: ir.Spec
    trace: TraceFiles
    renaming: NameMap
    guards: UndecidedGuards
    foldable: FoldingAnalysis
    overrides: Mapping[str, str]
    max_states: int
    budget: Budget
    window: int
    all_deviations: bool
    progress: Callable[[int, int], None] | None
    side_by_side: bool = True
    keeps_run: bool = False  # of a whole trace, for a replay
    unasserted: ir.Spec | None = None  # if `spec` asserts invariants, the spec that has the same steps without them
    min_margin: int = MAX_UNNAMED  # of a folded order; a trace that needs a smaller one is divided

    @property
    def piece_size(self) -> int:
        return max(1, self.window // 20)


@frozen
class ShownRejection:
    """The rejected event that a report shows in full, with the number of events and steps before it."""

    event: EventAtFault
    accepted: int
    steps: int
    trace: Trace | None


@frozen
class FittingRun:
    """A run that has all events, and its instance. `forgotten` has the sets of messages that no step needs whole."""

    path: RunPath
    spec: ir.Spec
    survey: Survey
    slack: Mapping[str, int]
    forgotten: frozenset[str]


@frozen
class Findings:
    """The results of all pieces so far.

    Of the `events` that were read, `checked` were accepted or rejected. `stopped` is the reason why the check cannot
    continue, and `cut` the limit behind it.
    `notes` has the scope of rejections. The other counts are as in `Hypothesis` and `Conformance`.
    """

    events: int = 0
    checked: int = 0
    steps: Counter[int] = field(default_factory=Counter)
    unseen: int = 0
    lost: int = 0
    assumed: int = 0
    started: bool = False
    deviations: tuple[Deviation, ...] = ()
    shown: ShownRejection | None = None
    stopped: str = ""
    cut: Cut = ""
    notes: frozenset[str] = frozenset()
    sizes: tuple[tuple[str, str], ...] = ()
    margins: Mapping[str, int] = field(default_factory=dict)
    overrun: Set[str] = frozenset()  # as in `MonitoringEvaluator`
    end: Checkpoint | None = None
    ambiguity: str = ""  # these two are as in `node_names`
    spellings: Mapping[str, str] = field(default_factory=dict)
    not_done: tuple[CheckNotDone, ...] = ()
    run: FittingRun | None = None
    has_undefined_step: bool = False  # as in `Successors`

    @property
    def deviates(self) -> bool:
        return any(not each.doubt for each in self.deviations)

    def with_stop_reason(self, reason: BaseException) -> Findings:
        if isinstance(reason, STOPS):
            return replace(self, stopped=cut_text(cause_of(reason)), cut=cause_of(reason))
        return replace(self, stopped=str(reason), cut="")


class TooManyElements(Exception):
    """The events need more elements of a sort or order than an instance can have. The message is its name."""


def check_piece(job: PieceJob, before: Findings, events: Sequence[Event] | None = None, last: bool = True) -> Findings:
    """The findings after these events; None means the whole trace. Raises SpecError and TooLarge."""
    earlier = None if events is None else before.end.earlier if before.end else EarlierPieces()
    surveyor = Surveyor(job.spec, job.trace, job.renaming, job.foldable, earlier)
    survey = surveyor.survey(read_events(job.trace, job.renaming) if events is None else events)
    if late := survey.earlier.before_start & survey.sent.keys():
        return replace(
            before, stopped=f"the message {min(late)} is sent long after an event that depends on it", end=None
        )
    arriving = None if before.end is None else piece_start(job.spec, before.end, survey, job.piece_size)
    folded = _orders_to_fold(job, survey)
    growing = job.foldable.growing - declared_node_sorts(job.spec, job.renaming) - job.overrides.keys()
    # With two more elements of each sort, the search notices if a piece leaves such a choice open.
    slack = dict.fromkeys(sorted(growing), 2 * survey.is_piece)
    slack |= {order: before.margins.get(order, MAX_UNNAMED) for order in folded}
    smaller: dict[str, int] | None = None
    refused: Set[str] = frozenset()
    while True:
        first = _fold_orders(job, survey.names, {order: slack[order] for order in folded}, arriving)
        try:
            task = _PieceSearch(job, before, survey, events, slack, refused)
            found = task.run(first, last)
        except SpecError:  # an assumption excludes the larger instance, or it is too large
            if smaller is None:
                raise
            refused, slack, smaller = {name for name in slack if slack[name] != smaller[name]}, smaller, None
            continue
        if found is not None:
            coverage = task.steps.coverage
            not_done = dict.fromkeys(
                (*found.not_done, *coverage.checks_not_done(task.search.commuting, task.hidden, last))
            )
            return replace(found, not_done=tuple(not_done), ambiguity=found.ambiguity or coverage.ambiguity)
        smaller, slack = slack, slack | task.larger_slack()  # the missing step may exist in a larger instance


def _orders_to_fold(job: PieceJob, survey: Survey) -> Set[str]:
    """The orders to fold. In a short trace, these are only the ones with large numbers."""
    if survey.is_piece:
        return job.foldable.orders
    large = MAX_ELEMENTS // 10 if survey.started else MAX_ELEMENTS
    return {order for order, last in survey.names.greatest.items() if last >= large and order in job.foldable.orders}


def _fold_orders(
    job: PieceJob, names: ElementNames, margins: Mapping[str, int], arriving: PieceStart | None
) -> PieceStart | None:
    """Set the axes in `names`, and convert the values from earlier pieces for them. Raises TooLarge.

    An entry that is no longer folded can contain further numbers, so this is repeated until none is missing.
    """

    def convert() -> tuple[PieceStart | None, ValueImporter]:
        importer = ValueImporter(job.spec, job.foldable.growing, names)
        return arriving and arriving.import_values(job.spec, importer), importer

    names.axes = {}
    first, found = convert()
    numbers = {order: {*names.numbers.get(order, ()), *found.missing.get(order, ())} for order in margins}
    greatest = {order: max([found.greatest[order], *names.numbers.get(order, ())]) for order in margins}
    single: dict[str, set[int]] = {}
    while margins and (found.missing or not names.axes):
        single = {order: {*single.get(order, ()), *found.missing.get(order, ())} for order in margins}
        axes = (_fit_axis(order, numbers[order], margins[order], single[order], job.min_margin) for order in margins)
        names.axes = {axis.order: replace(axis, greatest=greatest[axis.order]) for axis in axes}
        first, found = convert()
    for sort, elements in names.elements.items():
        if len(elements) + MAX_UNNAMED > MAX_ELEMENTS and sort not in names.closed:
            raise TooManyElements(sort)
    return first


def _fit_axis(order: str, numbers: Set[int], margin: int, single: Set[int], least: int) -> FoldedOrder:
    while (axis := FoldedOrder.from_numbers(order, numbers, margin, single)) is None:
        if margin <= least:
            raise TooManyElements(order)
        margin //= 2
    return axis


def _are_only_in_inputs(spec: ir.Spec, survey: Survey, hidden: Sequence[int]) -> bool:
    """Whether the hidden actions need not be tried between the events: they are silent, and no other node sees them."""
    if not hidden or not all(is_free_step(spec.actions[i]) and not sent_kinds(spec, spec.actions[i]) for i in hidden):
        return False
    return Commutativity(spec, survey, hidden=False).are_roles_isolated()


class _PieceSearch:
    """The search for the events in one instance. `refused`: it could not be repeated with more of these elements."""

    def __init__(
        self,
        job: PieceJob,
        before: Findings,
        survey: Survey,
        events: Sequence[Event] | None,
        slack: Mapping[str, int],
        refused: Set[str] = frozenset(),
    ) -> None:
        self.refused = refused
        self.job, self.before, self.survey, self.slack, spec = job, before, survey, slack, job.spec
        made, axes = instance_for_trace(spec, job.trace.header, survey, slack, job.overrides), survey.names.axes
        named = {name: max(1, made.valuations[0].domains.sizes[name] - more) for name, more in slack.items()}
        self.driver = Driver(made, axes if axes or survey.started else None, branches=False, named=named)
        self.driver.monitor.overrun.update(before.overrun)
        listed = tuple(number for name in job.renaming.hidden for number in self._hidden_action_numbers(name))
        has_inputs = job.trace.header.inputs
        counted = () if has_inputs and _are_only_in_inputs(job.unasserted or spec, survey, listed) else listed
        of_threads = hidden_thread_steps(spec)
        self.hidden = (*counted, *of_threads)
        self.given = {*job.trace.header.constants, *job.overrides}
        reader = ValueReader(spec, survey.names, made.valuations[0].domains, self.given)
        resolver = EventResolver(spec, job.trace, reader, survey.earlier.down, survey.earlier.running)
        self.states = list(self.driver.initial())
        self.matcher = EventMatcher(self.driver, resolver, first_state(self.driver))
        commuting = Commutativity(spec, survey, bool(self.hidden), has_inputs)
        unseen = received_kinds(spec.actions if survey.gaps else [spec.actions[i] for i in self.hidden])
        self.messages = MessageMatcher(self.matcher, survey, self._fully_logged_kinds(), unseen)
        most = job.renaming.most_hidden
        hidden = HiddenSteps(
            counted, 1 if most is None else most, most is not None and (bool(listed) or has_inputs), of_threads
        )
        self.steps = Successors(self.messages, job.guards, slack, job.max_states, job.budget)
        inputs = None
        if has_inputs:
            max_silent = hidden.max_steps if hidden.is_stated else MAX_SILENT
            unasked = [i for i, action in enumerate(spec.actions) if action.qualified not in job.renaming.requested]
            inputs = InputSteps(self.steps, listed or unasked, max_silent, hidden.is_stated, self._may_defer(commuting))
        tape = self._make_tape(events)
        self.search = BehaviourSearch(self.steps, tape, commuting, hidden, self._report_progress, inputs)
        self.unfoldable = {order for order in axes if 4 * slack[order] <= _MAX_SLACK}
        doubt = division_caveat(survey, before.end, commuting, unseen) if survey.is_piece else ""
        unclear = before.ambiguity or node_ambiguity(survey.names, job.renaming)
        self.caveats = RejectionCaveats(
            self.steps, job.side_by_side, doubt or ("" if survey.names.of_nodes else unclear)
        )
        self.bounded = self.given.intersection(unbounded_types(spec))
        self.events, self.has_rejected = events, False
        self.found = replace(
            before,
            events=before.events + survey.events,
            started=survey.started,
            end=None,
            ambiguity=unclear,
            spellings={**dict(spelling_warnings(survey.names, survey.lanes)), **before.spellings},
        )

    def _hidden_action_numbers(self, name: str) -> list[int]:
        actions = self.driver.spec.actions
        if endings := [i for i, action in enumerate(actions) if is_call_named(action, name) and not action.interrupts]:
            return endings
        names = [action.qualified for action in actions]
        if name not in names:
            hint = did_you_mean(name, names) or f"the actions are {', '.join(names)}"
            raise SpecError(
                [Diagnostic("Q1004", f"`hidden` names `{name}`, which is not an action of the spec", hint=hint)]
            )
        return [names.index(name)]

    def _may_defer(self, commuting: Commutativity) -> bool:
        """Whether a silent step can move to its node's next input, because no event or other node depends on it.

        A stated number of silent steps holds for each input, so those of several inputs must not share it.
        """
        survey = self.survey
        has_fields = self.job.trace.header.complete or any(own or others for _, own, others in survey.kinds)
        is_counted = bool(self.job.renaming.most_hidden)
        return commuting.are_roles_isolated() and not (has_fields or is_counted or survey.is_piece or survey.gaps)

    def _fully_logged_kinds(self) -> frozenset[str]:
        """The kinds of messages that can be received only with an id that the trace has sent."""
        kinds = frozenset(m.name for m in self.job.spec.messages)
        if self.survey.is_piece:
            return kinds  # another id can belong to a message of another piece
        if not self.job.trace.header.messages or self.survey.gaps:
            return frozenset()
        return kinds - self.survey.anonymous - {kind for number in self.hidden for kind in self.matcher.sends[number]}

    def _make_tape(self, events: Sequence[Event] | None) -> EventTape:
        survey, before = self.survey, self.survey.sent_before | self.survey.before_start
        sent = survey.sent.keys() - before
        if events is None:
            ordered = events_in_causal_order(self.job.trace, self.job.renaming, sent, survey.after, survey.side_by_side)
        else:
            ordered = piece_in_causal_order(events, sent, survey.ordered)
        every = len(self.messages.all_sent) == len(self.job.spec.messages)

        def is_sent(name: str) -> bool:
            return name in sent or (every and name not in before)

        return EventTape(ordered, self.steps.coverage.resolve, survey.lanes, survey.after, is_sent, survey.open_order)

    def _report_progress(self, accepted: int) -> None:
        if self.job.progress is not None and accepted % 100 == 0:
            self.job.progress(self.before.events + accepted, 0 if self.survey.is_piece else self.survey.events)

    @property
    def _chosen_sorts(self) -> Set[str]:
        """The sorts and orders whose unnamed elements a step, constant or quantifier may use."""
        spec = self.job.spec
        types = [part.type for part in walk_with_callees(spec, spec.initially) if isinstance(part, ir.Binder)]
        types += initial_choice_types(spec, self.given).values()
        at_first = {name for type_ in types for name in sorts_in(type_, spec)}
        return (self.steps.free | self.driver.monitor.quantified_over | at_first) & self.slack.keys()

    @property
    def _sorts_in_assumptions(self) -> Set[str]:
        """The sorts and orders whose size can decide which values of the constants satisfy the assumptions."""
        spec, found = self.job.spec, set[str]()
        open_ = {c.name for c in spec.constants} - self.given
        for clause in (clause for p in spec.properties if p.kind == "assume" for clause in p.clauses):
            parts = list(walk_with_callees(spec, clause))
            if any(isinstance(part, ir.Read) and part.name in open_ for part in parts):
                found.update(*(self.driver.monitor.ranges_over(part) for part in parts if isinstance(part, ir.Node)))
        return found

    @property
    def _exhausted_orders(self) -> Set[str]:
        """The orders whose end has disabled a step, or has left no element for a choice."""
        monitor = self.driver.monitor
        return (self.steps.short | (monitor.filled & (self.steps.free | monitor.ranged))) & self.slack.keys()

    def larger_slack(self) -> dict[str, int]:
        """The new number of additional elements for each sort and order that may have been too small."""
        if self.refused:
            return {}
        grown = {}
        # A search of inputs is costly, and the further elements of an order add little to it.
        at_once = {order.name for order in self.job.spec.orders if self.job.trace.header.inputs}
        for name in self._exhausted_orders | self._chosen_sorts:
            more = max(MAX_UNNAMED if name in at_once else 1, 2 * self.slack[name])
            if more <= (_MAX_SLACK if name in self._exhausted_orders else MAX_UNNAMED):
                grown[name] = more
        return grown | {order: 4 * self.slack[order] for order in self.unfoldable if order in self.steps.undecided}

    # --- the search -----------------------------------------------------------------------------------

    def run(self, first: PieceStart | None, last: bool) -> Findings | None:
        """The findings after the events; None if the search must be repeated in a larger instance."""
        try:
            ends = self.search.find_behaviours(self.search.first_points(self._first_runs(first)), self.unfoldable)
            while (run := next(ends, None)) is None:
                rejection = self.search.blame_event()
                is_sure = bool(rejection.ordered.resolved.outside)
                if not is_sure and self.larger_slack():
                    return None
                if not (is_sure or self.found.deviates or self.caveats.earlier):
                    self.caveats.earlier = self._limit_caveat(first, rejection)
                excuse = self.job.guards.first_reason(result for _, result in rejection.tried)
                if not (is_sure or excuse or self.found.deviates or self.caveats.earlier):
                    self.caveats.earlier = self._guard_caveat(first, rejection)
                self.has_rejected = True
                self._record_rejection(rejection, excuse)
                if not self.job.all_deviations:
                    return self._findings_with_run(rejection.point.run, rejection.accepted_count + 1)
                if (
                    len(rejection.runs) > 1
                    or rejection.is_refuted
                    or is_sure
                    or self.steps.undecided_since < rejection.accepted_count
                ):
                    self.caveats.earlier = self.caveats.earlier or UNCHECKED
                ends = self.search.find_behaviours(self.search.skip_rejected_event(), self.unfoldable)
            end = None if last else self._make_checkpoint(run, ends)
            forgotten = frozenset(self.job.spec.variables[i].name for i in self.messages.forgettable.values())
            fitting = run.path and FittingRun(run.path, self.job.spec, self.survey, self.slack, forgotten)
            return replace(self._findings_with_run(run, self.survey.events), end=end, run=fitting)
        except (SearchAbandoned, UndecidedStep, *STOPS) as reason:
            return self._findings_so_far().with_stop_reason(reason)

    def _limit_caveat(self, first: PieceStart | None, rejection: Rejection) -> str:
        """A rejection counts if no limit has affected the search, or if a slice confirms it without any limit."""
        sizes = self._sizes_that_matter(first)
        doubt = HIDDEN if self.search.lacks_hidden_steps else size_caveat(min(sizes)) if sizes else self._bound_caveat()
        if doubt and not self.has_rejected:
            other = _PieceSearch(self.job, self.before, self.survey, self.events, self.slack)
            cells = SizelessCells(other.driver, other.matcher.domains, self.slack.keys() | self.bounded, self.given)
            if (
                other.search.confirms_rejection(rejection, other._first_runs(first), cells)
                and not other.caveats.unwritable_key_sorts()
            ):
                return ""
        return doubt

    def _guard_caveat(self, first: PieceStart | None, rejection: Rejection) -> str:
        """A rejection counts if no undecided guard has ended a run, or if a slice confirms it without such guards."""
        doubt = self.steps.excuse or (UNDECIDED if rejection.is_refuted and self.job.guards.reasons else "")
        if doubt:
            other = _PieceSearch(self.job, self.before, self.survey, self.events, self.slack)
            if other.search.confirms_rejection(rejection, other._first_runs(first), other.steps.cells):
                return ""
        return doubt

    def _bound_caveat(self) -> str:
        """The user's bound of an unbounded type limits the search, but not the spec."""
        spec = self.job.spec
        at_first = {
            name
            for type_ in initial_choice_types(spec, self.given).values()
            for name in unbounded_types_in(type_, spec)
        }
        names = (self.steps.at_bound | at_first) & self.bounded
        return bound_caveat(min(names)) if names else ""

    def _sizes_that_matter(self, first: PieceStart | None) -> Set[str]:
        """The sorts and orders whose size may have affected the search. `RejectionCaveats` handles the folded ones."""
        spec, monitor, unfolded = self.job.spec, self.driver.monitor, self.slack.keys() - self.survey.names.axes.keys()
        for name, type_ in initial_choice_types(spec, self.given).items():
            self.steps.unnamed.note_initial_choice(name, type_)
        bounds = sorts_in_bounds(spec, (spec.variables, spec.constants, spec.records, spec.messages, spec.actions))
        found = (
            self.caveats.size_dependent_sorts()
            | self.steps.unnamed.scarce_sorts()
            | self._exhausted_orders
            | bounds
            | self._sorts_in_assumptions
        ) & unfolded
        found |= self.refused
        # Only an instance with unnamed elements shows that they make no difference.
        few = {name: MAX_UNNAMED for name in monitor.ranged & unfolded if self.slack[name] < MAX_UNNAMED}
        if few and not found and not self.has_rejected:
            with suppress(
                SpecError, SearchAbandoned, UndecidedStep
            ):  # an assumption excludes the size, or it is too large
                other = _PieceSearch(self.job, self.before, self.survey, self.events, {**self.slack, **few})
                if (
                    next(other.search.find_behaviours(other.search.first_points(other._first_runs(first)), set()), None)
                    is None
                ):
                    return other._sizes_that_matter(first)
        return found or few.keys()

    def _first_runs(self, first: PieceStart | None) -> list[Hypothesis]:
        if first is not None:
            return [first.first_run(self.messages)]
        trace, states = self.job.trace, self.states
        starts = trace.header.start
        if all(any(start.sent is not None for start in header.start) for header in trace.headers.values()):
            states = list(map(self.messages.transit.clear_messages, states))
        if any(start.sent is not None for start in starts) and any(map(self.messages.transit.has_messages, states)):
            left = CheckNotDone("whether the messages of `initially` are still in transit")
            self.matcher.resolver.not_done[left] = None
        is_exact = not (self.survey.is_piece or self.survey.started or self.survey.names.axes)
        runs = [
            Hypothesis(state, path=RunPath(None, state) if self.job.keeps_run and is_exact else None)
            for state in states
        ]
        for start in map(self.matcher.resolver.resolve_start, starts):
            runs = [self.steps.coverage.apply_start(run, start) for run in runs]
        return distinct(runs)

    def _findings_so_far(self) -> Findings:
        rejection = self.search.rejection
        if rejection is None or rejection.accepted_count < self.search.accepted_count:
            return self._findings_with_run(self.search.longest or Hypothesis(()), self.search.accepted_count)
        shown = self.found.shown or self._shown_rejection(rejection, rejected_event(self.steps, rejection))
        return replace(self._findings_with_run(rejection.point.run, rejection.accepted_count), shown=shown)

    def _findings_with_run(self, run: Hypothesis, checked: int) -> Findings:
        """The findings, with the counts of this run."""
        found, axes = self.found, self.survey.names.axes
        varying = self.job.foldable.growing if self.survey.is_piece else axes
        return replace(
            found,
            checked=found.checked + checked,
            steps=found.steps + Counter(run.steps),
            unseen=found.unseen + run.unseen,
            lost=found.lost + run.lost,
            not_done=(*found.not_done, *map(CheckNotDone, sorted(run.not_done))),
            assumed=found.assumed + len(self.steps.assumed),
            sizes=tuple(
                each for each in self.driver.instance.sizes if each[0] not in varying and each[1] != str(NO_BOUND)
            ),
            has_undefined_step=self.steps.has_undefined_step,
            overrun=frozenset(self.driver.monitor.overrun),
            margins={order: min(self.slack[order], _MAX_KEPT_MARGIN) for order in axes},
        )

    def _make_checkpoint(self, run: Hypothesis, others: Iterator[Hypothesis]) -> Checkpoint:
        job, elements, names = self.job, self.survey.names.elements, self.matcher.domains.names
        sorts = {s: elements.get(s, {}) for s in job.foldable.growing - job.foldable.orders}
        portable = {sort: [*named, *names[sort][len(named) :]] for sort, named in sorts.items()}
        exporter = ValueExporter(job.spec, portable, self.survey.names.axes, job.window)
        end = make_checkpoint(self.before.end, run, self.messages, exporter, job.window, job.piece_size)
        unnamed = any(last >= len(sorts[sort]) for sort, last in exporter.greatest.items())
        doubt = self.caveats.lasting_caveat() or (
            "" if not unnamed and self._is_only_end_state(run, others) else CUT_OFF
        )
        limit = HIDDEN if self.search.lacks_hidden_steps else self._bound_caveat()
        return replace(end, doubt=doubt or self.caveats.lasting_caveat() or limit or self.steps.excuse)

    def _is_only_end_state(self, run: Hypothesis, others: Iterable[Hypothesis]) -> bool:
        """Whether the rest of the search finds no other state after the last event."""
        try:
            return (
                all(surely_equal(run, other) for other in others) and not self.steps.undecided and not self.messages.cut
            )
        except SearchAbandoned, UndecidedStep:
            return False

    # --- rejected events ------------------------------------------------------------------------------

    def _record_rejection(self, rejection: Rejection, excuse: str) -> None:
        event, found = rejected_event(self.steps, rejection), self.found
        closest, code = event.obstacles[0], () if event.code is None else (event.code,)
        action = event.action or ("event without a name" if rejection.ordered.resolved.core is None else "input")
        doubt = excuse or self.caveats.why_uncertain(rejection, found.deviates)
        new = Deviation(action, summarize_obstacle(closest), event, 1, ((event.file, event.line),), code, doubt)
        if found.shown is None or not (new.doubt or found.deviates):
            found = replace(found, shown=self._shown_rejection(rejection, event))
        if rejection.ordered.resolved.killed and self.survey.killed:
            note = "before a restart without a crash, the search tried only steps that write what the restart reads"
            near = ", with unread messages from around the node's last event" if self.survey.is_piece else ""
            found = replace(found, notes=found.notes | {note + near})
        self.found = replace(found, deviations=group_deviations((*found.deviations, new)))

    def _shown_rejection(self, rejection: Rejection, event: EventAtFault) -> ShownRejection:
        run, trace = rejection.point.run, None
        with suppress(UndecidedStep):
            trace = last_steps(self.driver, run.past)
        return ShownRejection(
            event,
            self.before.events + rejection.accepted_count,
            self.before.steps.total() + sum(run.steps.values()),
            trace,
        )
