"""The steps from an abstract state, in all cases of its numbers."""

from collections.abc import Hashable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from itertools import product
from operator import itemgetter
from typing import NamedTuple

from quorate.bounds import EndOf
from quorate.interpret.closures import Env, Eval
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import OLD
from quorate.interpret.evaluation_errors import CutOff
from quorate.interpret.execute import Executor, run_body
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State, cutoff_as_error, state_readers
from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.liveness import fairness_representatives
from quorate.language.analyses.unbounded_orders import node_orders
from quorate.search.liveness.proving.abstraction.evaluation import CaseEvaluator, SentMessages
from quorate.search.liveness.proving.abstraction.forgotten import UnboundedDomains, is_counter
from quorate.search.liveness.proving.abstraction.layouts import VARIABLES, Layout, Layouts, Region
from quorate.search.liveness.proving.abstraction.may_sets import MessageRange
from quorate.search.liveness.proving.abstraction.network import Link, Network
from quorate.search.liveness.proving.abstraction.shapes import Growth, Item, tuple_stripper
from quorate.search.liveness.proving.abstraction.zones import ZERO, Point, Unsupported, Zone, point_of


class Effect(NamedTuple):
    """The result of a step. `group` is its fairness group. It is `certain` if it changes the real state.

    Otherwise it may only send or receive again what the network has. The counterpart of a real run can then take it
    anyway, so it counts for fairness too.
    """

    variables: Item
    sent: tuple[Item, ...]
    emptied: frozenset[Link]
    group: Item | None
    changes: bool  # the variables
    certain: bool
    only_adds: bool  # messages to sets that lose none

    @property
    def is_idle(self) -> bool:
        return not (self.changes or self.sent or self.emptied)


class Steps(NamedTuple):
    """The steps of one action.

    The groups in `due` are enabled in each case. If it is `busy`, a fair step is certain.
    """

    action: int
    cases: list[tuple[Zone, Effect]]
    due: frozenset[Item]
    busy: bool


class Stepper:
    """Takes steps in one valuation.

    Its methods raise AbstractionChanged, Unsupported, TooCostly and EvaluationError.
    """

    def __init__(self, instance: Instance, world: int, layouts: Layouts, network: Network, growth: Growth) -> None:
        self._spec = spec = instance.spec
        self._valuation = world
        self._layouts = layouts
        self._cases = layouts.cases
        self._network = network
        self._domains = domains = UnboundedDomains.from_domains(instance.valuations[world].domains)
        self._evaluator = evaluator = CaseEvaluator(domains, state_readers(instance), layouts.cases)
        plain = tuple(replace(v, type=t.Bool()) if v.holds_messages else v for v in spec.variables)
        executor = Executor(evaluator, replace(spec, variables=plain))
        self._bodies = [*map(executor.compile_action, spec.actions)]
        self._stores = {i: self._empty_store(v.type) for i, v in enumerate(spec.variables) if v.holds_messages}
        # The work to copy and compare a state.
        self._weight = sum(map(self._entry_count, (v.type for v in plain))) // 10
        self._plain_values = itemgetter(*(i for i in range(len(plain)) if i not in self._stores), -1, -1)
        self._strip = tuple_stripper(domains, *(v.type for v in plain), growth=growth)
        self._messages = {
            message.name: tuple_stripper(domains, *(x for _, x in message.layout)) for message in spec.messages
        }
        self._addressed = {message.name for message in spec.messages if message.receiver}
        self._groups = [tuple_stripper(domains, *(b.type for b in action.fair_parameters)) for action in spec.actions]
        self._leaders = fairness_representatives(spec)
        self._real_ends = {*map(EndOf, node_orders(spec))}
        self._compiled: dict[int, Eval] = {}

    def _entry_count(self, type_: t.Type) -> int:
        return self._domains.size(type_.key) * self._entry_count(type_.value) if isinstance(type_, t.Map) else 1

    def _empty_store(self, type_: t.Type) -> Value:
        if isinstance(type_, t.Map):
            return tuple(self._empty_store(type_.value) for _ in range(self._domains.size(type_.key)))
        return SentMessages(self._cases)

    def variables(self, state: Sequence[Value]) -> Item:
        """Return the variables of a state, without its messages."""
        points: list[Point] = []
        value = self._strip(
            [None if i in self._stores else variable_value for i, variable_value in enumerate(state[:-1])], points
        )
        return Item(self._layouts.shape(VARIABLES, value), tuple(points))

    def state(self, layout: Layout, variables: Item) -> State:
        """Return the interpreter's state for these variables, without any message."""
        ((_, values),) = self._cases.run_all_cases(layout.zone, lambda: variables.value(self._cases))
        return (*(self._stores.get(i, variable_value) for i, variable_value in enumerate(values)), self._valuation)

    def truth_values(self, formula: ir.Expr, zone: Zone, state: State, names: Item | None) -> set[bool]:
        """Return the values that a formula of the property can have."""
        return {
            truth
            for _, truth in self._cases.run_all_cases(zone, lambda: self._evaluate(formula, state, self._env(names)))
        }

    def premise_cases(self, zone: Zone, state: State) -> Iterator[tuple[Zone, Item]]:
        """Yield the cases of the names of the clause in which its premise is true.

        A name for a counter gets any number.
        """
        (clause,) = self._spec.liveness[0].clauses
        counters = [b for b in clause.binders if b.domain is None and is_counter(self._spec, b.type)]
        others = [b for b in clause.binders if b not in counters]
        strip = tuple_stripper(self._domains, *(b.type if b in counters else t.Bool() for b in clause.binders))
        least = [point_of(self._domains.bounds(b.type)[0]) if isinstance(b.type, t.Range) else ZERO for b in counters]
        ((_, choices),) = self._cases.run_all_cases(zone, lambda: [*self._bindings(others, state, {})])
        for chosen in choices:
            shape = self._layouts.shape(None, strip([chosen.get(b.uid, 0) for b in clause.binders], []))
            extended_zone, names = MessageRange(shape, tuple(Region(point, None) for point in least)).representative(
                zone
            )
            cases = self._cases.run_all_cases(extended_zone, partial(self._premise_holds, clause.premise, state, names))
            yield from ((case, names) for case, begins in cases if begins)

    def _premise_holds(self, premise: ir.Expr | None, state: State, names: Item) -> bool:
        return premise is None or self._evaluate(premise, state, self._env(names))

    def _env(self, names: Item | None) -> Env:
        uids = (binder.uid for binder in self._spec.liveness[0].clauses[0].binders)
        return dict(zip(uids, names.value(self._cases), strict=True)) if names else {}

    def _evaluate(self, expr: ir.Expr, state: State, names: Env) -> Value:
        """Return the value of an expression in the current case."""
        if id(expr) not in self._compiled:
            self._compiled[id(expr)] = cutoff_as_error(self._evaluator.compile(expr))
        return self._compiled[id(expr)](state, names)

    def _bindings(self, binders: Sequence[ir.Binder], state: State, names: Env) -> Iterator[Env]:
        """Yield the names with each choice for some binders, in the current case."""
        if not binders:
            yield names
            return
        first = binders[0]
        if id(first) not in self._compiled:
            self._compiled[id(first)] = cutoff_as_error(self._evaluator.choices(first))
        for value in self._compiled[id(first)](state, {**names}):
            yield from self._bindings(binders[1:], state, {**names, first.uid: value})

    def steps(self, number: int, zone: Zone, variables: Item, state: State, message: Item | None = None) -> Steps:
        """Return the steps of an action in all cases. An action that receives must be given its `message`."""
        action, cases = self._spec.actions[number], self._cases

        def choices() -> list[Env]:
            if message is None:
                return [*self._bindings(action.parameters, state, {OLD: state})]
            *nodes, last = action.parameters
            bindings = self._bindings(nodes, state, {OLD: state, last.uid: message.value(cases)})
            is_addressed = nodes and action.message in self._addressed
            return [env for env in bindings if not is_addressed or env[nodes[0].uid] == message.shape.value[-1]]

        results = list[tuple[Zone, Effect]]()
        due = list[set[Item]]()
        busy = True
        is_excluded = action.qualified in self._spec.liveness[0].excluded
        for part, envs in cases.run_all_cases(zone, choices):
            due.append(set())
            is_busy = False
            for names in envs:
                runs = cases.run_all_cases(part, partial(self._effects, number, variables, state, names))
                results += ((case, effect) for case, effects in runs for effect in effects)
                fair = [[x for x in effects if x.group and (x.certain or not is_excluded)] for _, effects in runs]
                due[-1] |= set.intersection(*({x.group for x in fair_effects if x.group} for fair_effects in fair))
                is_busy |= all(any(x.certain for x in fair_effects) for fair_effects in fair)
            busy &= is_busy
        return Steps(number, results, frozenset(set.intersection(*due)), busy)

    def _effects(self, number: int, variables: Item, state: State, names: Env) -> list[Effect]:
        """Run an action with these parameters in the current case, and return the effect of each way it can end."""
        action, effects = self._spec.actions[number], []
        taken = {action.message} if action.takes_message else set[Hashable]()
        for end in run_body(self._bodies[number], list(state), {**names}):
            if isinstance(end, CutOff) and end.bound in self._real_ends:
                continue
            if isinstance(end, Exception):
                raise Unsupported(f"a possible error in `{action.qualified}`", action.span) from end
            self._cases.meter.spend(self._weight)
            after, sent, emptied = end[0], list[Item](), set[Link]()
            for link, store in self._updated_stores(after):
                sent += (self._message(kind, content) for kind, content in store.added)
                emptied.update([link] * store.emptied)
            if (changes := self._plain_values(after) != self._plain_values(state)) or sent or emptied or taken:
                kinds = {message.shape.name for message in sent}
                is_certain = changes or (not emptied and not self._network.consumed.isdisjoint(kinds ^ taken))
                only_adds = not (changes or emptied) and self._network.lasting.issuperset(kinds | taken)
                new = self.variables(after) if changes else variables
                group = self._group(number, state, names)
                effects.append(Effect(new, tuple(sent), frozenset(emptied), group, changes, is_certain, only_adds))
        return effects

    def _updated_stores(self, after: Sequence[Value]) -> Iterator[tuple[Link, SentMessages]]:
        for i, old in self._stores.items():
            if after[i] is not old:
                name, type_ = self._spec.variables[i].name, self._spec.variables[i].type
                if isinstance(type_, t.Map) and isinstance(type_.value, t.Map):
                    nodes = (self._domains.values(map_type.key, self._spec.span) for map_type in (type_, type_.value))
                    queues = (queue for row in after[i] for queue in row)
                    yield from zip(((name, *link_ends) for link_ends in product(*nodes)), queues, strict=True)
                else:
                    yield (name, None, None), after[i]

    def _message(self, kind: str, value: Value) -> Item:
        points: list[Point] = []
        return Item(self._layouts.shape(kind, self._messages[kind](value, points)), tuple(points))

    def _group(self, number: int, state: State, names: Env) -> Item | None:
        action = self._spec.actions[number]
        if action.fairness is None or (
            action.fairness.where and not self._evaluate(action.fairness.where, state, {**names})
        ):
            return None
        points: list[Point] = []
        value = self._groups[number]([names[parameter.uid] for parameter in action.fair_parameters], points)
        return Item(self._layouts.shape(self._leaders[number], value), tuple(points))
