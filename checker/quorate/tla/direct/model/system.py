"""The specification and the properties of a configuration, as nodes."""

from collections.abc import Callable, Collection, Iterable, Iterator, Sequence
from copy import copy
from enum import Enum
from typing import NamedTuple

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.direct.model.actions import Actions
from quorate.tla.direct.model.assignments import count_assignments, find_busiest
from quorate.tla.direct.model.effects import EffectLowering, EffectUse, refuse_uses
from quorate.tla.direct.model.fairness import TemporalConjuncts
from quorate.tla.direct.model.graph import PRIMES, Code, Data, Node, flatten_tuples, walk_nodes
from quorate.tla.direct.model.level_bounds import LevelBounds
from quorate.tla.direct.model.lowering import Lowering
from quorate.tla.direct.model.possible import PossibleCondition
from quorate.tla.direct.model.registers import RegisterRules, RegisterUpdates
from quorate.tla.direct.model.statements import Mode
from quorate.tla.direct.model.temporal import constant_set, stuttering_value
from quorate.tla.effects.operators import RANDOM
from quorate.tla.errors import BadConfiguration, BadModule, TooLarge, Unsupported
from quorate.tla.read.configuration import Word
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Expr, Level
from quorate.tla.resolve.initial_claims import INITIAL_KIND
from quorate.tla.resolve.model import Model
from quorate.tla.values.forms import LEVEL, State, Value

_MAX_CONSTRAINTS = 64  # as in model.h


class ClaimLevel(Enum):
    """When a claim is checked. Each value has the kind of its result, and its suffix if a property has several."""

    INITIALLY = INITIAL_KIND, "_initially"
    IN_STATES = "invariant", "_invariant"
    IN_STEPS = "step", "_step"
    IN_RUNS = "liveness", ""

    @property
    def kind(self) -> str:
        return self.value[0]


@frozen
class Claim:
    """An invariant, or the part of the property `origin` that has one level. Only `IN_RUNS` is temporal."""

    name: str
    origin: str
    level: ClaimLevel
    formula: Node
    span: Span | None


class Constraint(NamedTuple):
    name: str
    formula: Node
    is_of_steps: bool


class Premise(NamedTuple):
    """An implication in an invariant, and a test for a state in which its premise is true."""

    span: Span
    occurs: Node


class Roots(NamedTuple):
    """The parts of a model, as `roots` in states.h. Each goal is a `LIST` with its finding."""

    initial: Node
    next: Node
    step_class: Node
    constraints: Sequence[Node]
    step_constraints: Sequence[Node]
    initial_goals: Sequence[Node] = ()
    state_goals: Sequence[Node] = ()
    step_goals: Sequence[Node] = ()
    view: Sequence[Node] = ()
    fairness: Sequence[Node] = ()
    actions: Sequence[Node] = ()
    tied_actions: Sequence[Node] = ()


class System:
    """The variables, steps, claims and constraints of a model, as nodes. Raises a Refusal.

    `names` are those of the `variables`, and end with `TLCGet("level")` if the module reads it. `assumed` has the
    temporal conjuncts of the specification. Properties that are `left_out` have no claims, and such fairness is not
    assumed. `ordered` has the calls because of which only the reference evaluator can take the steps. `draws` has the
    other random values of the steps, which a search can repeat, but a walk must not.
    """

    def __init__(
        self, model: Model, left_out: Collection[str], effects: EffectLowering, traced_keys: Sequence[Span | None] = ()
    ) -> None:
        self.model, config, behaviour = model, model.config, model.behaviour()
        self._left_out, self.effects = left_out, effects
        model.check_constants()
        self.lowering = lowering = Lowering(config.model_values(model.order), effects, traced_keys)
        self.graph = g = lowering.graph
        self.variables = [*map(g.variable, model.variables)]
        self._initial = [*map(self._lower_initial, behaviour.inits)]
        self.actions = Actions(lowering, behaviour.next)
        self._assignments = count_assignments(self.actions.statement)
        self.claims = [self._invariant_claim(each) for each in config.invariants if each.text not in left_out]
        self.claims += (
            claim for each in config.properties if each.text not in left_out for claim in self._property_claims(each)
        )
        self.possible = [self._possible_condition(each) for each in config.possible if each.text not in left_out]
        self.constraints = [
            Constraint(each.text, self._lower_named(each, Level.STATE), False) for each in config.constraints
        ]
        self.constraints += (
            Constraint(each.text, self._lower_named(each, Level.ACTION), True) for each in config.action_constraints
        )
        if len(self.constraints) > _MAX_CONSTRAINTS:
            raise TooLarge(f"there are more than {_MAX_CONSTRAINTS} constraints", None, "join some of them")
        self.view = (
            flatten_tuples(self._lower_named(config.view, Level.STATE)) or [g.true]
            if config.view
            else [*self.variables]
        )
        self.symmetry = self._lower_named(config.symmetry, Level.CONSTANT) if config.symmetry else None
        temporal = TemporalConjuncts(model, left_out)
        self.left_out_fairness = temporal.left_out
        self.assumed = temporal.lower(lowering) if self.liveness_claims else []
        is_of_whole_runs = self.liveness_claims and not (self.safety_claims or self.possible or config.check_deadlock)
        if not is_of_whole_runs:
            temporal.require_liveness()
        calls = self._find_unrepeatable_calls([*self.assumed, *self._tests_of_search()], with_steps=True)
        self.ordered = [use for node, use in calls.items() if node.code is not Code.DRAW]
        self.draws = [use for node, use in calls.items() if node.code is Code.DRAW]
        self.register_updates = RegisterUpdates()
        if effects.register_calls or effects.exits:
            self._check_registers()
        self.has_level = lowering.uses_level
        self.level_limits: tuple[Node, ...] = ()
        self.names = [*model.variables, *[LEVEL] * self.has_level]
        if self.has_level and lowering.uses_composition:
            message = '`TLCGet("level")` is not supported together with `\\cdot`'
            raise Unsupported(message, behaviour.next.expr.span, "count the steps in a variable")
        if self.has_level:
            self.variables.append(lowering.level_variable())
        if self.liveness_claims:
            self._refuse_obstacles_to_liveness()

    def _lower_initial(self, predicate: Closure) -> Node:
        formula = self.lowering.lower_closure(predicate)
        if self.lowering.uses_level:  # TLC reads it as 0, but as 1 within `ENABLED` and some standard operators
            message = '`TLCGet("level")` is not supported in the initial predicate'
            raise Unsupported(message, predicate.expr.span, "write 0 in its place")
        return self.lowering.statements.to_statement(formula, Mode.INITIAL)

    def _refuse_obstacles_to_liveness(self) -> None:
        """Raise Unsupported unless a run can repeat a loop. Its steps may draw random values."""
        effects, formulas = self.effects, [each.formula for each in self.liveness_claims]
        in_claims = {*walk_nodes(formulas)} if effects.unrepeatable else set()
        uses = [use for node, use in effects.unrepeatable.items() if use.effect not in RANDOM or node in in_claims]
        hint = "check the liveness property in a configuration without it"
        refuse_uses([*effects.registers.values(), *uses, *effects.exits], "together with liveness", hint)
        if self.draws:  # a copy of a call draws another value, so no step would be fair
            in_steps = {*self._find_unrepeatable_calls([], with_steps=True).values()}
            in_fairness = self._find_unrepeatable_calls(self.assumed, with_steps=False).values()
            copies = [use for use in in_fairness if use not in in_steps]
            refuse_uses(copies, "together with liveness", "name the action, and use it in `Next` and in the fairness")
        if not self.has_level:
            return
        bounds = LevelBounds(self.graph, self.variables[-1])
        constraints = [bounds.split_limits(each.formula)[1] for each in self.constraints]
        if any(
            map(bounds.reads_level, [*self._initial, self.actions.statement, *constraints, *self.assumed, *formulas])
        ):
            message = 'with liveness, only a property of safety or a limit on the depth can read `TLCGet("level")`'
            hint = 'add a `CONSTRAINT` such as `TLCGet("level") < 50`, or count the steps in a variable'
            raise Unsupported(message, self.model.behaviour().next.expr.span, hint)

    def without_level(self) -> System:
        """Return the system for fair runs. It shares its nodes with this one.

        The bounds on the level leave its constraints, and become its `level_limits`, which are about steps.
        """
        if not self.has_level:
            return self
        system = copy(self)
        system.has_level, system.claims = False, self.liveness_claims
        system.variables, system.names = self.variables[:-1], self.names[:-1]
        system.constraints, bounds = [], LevelBounds(self.graph, self.variables[-1])
        for each in self.constraints:
            limits, rest = bounds.split_limits(each.formula)
            system.constraints.append(each._replace(formula=rest))
            system.level_limits += tuple(limits if each.is_of_steps else map(self.graph.primed, limits))
        return system

    def find_max_depth(self, value_of: Callable[[Node], Value]) -> int | None:
        """Return the depth from which the `level_limits` allow no step, if any. `value_of` evaluates a constant."""
        if not self.level_limits:
            return None
        bounds = LevelBounds(self.graph, self.lowering.level_variable())
        return bounds.find_max_depth(self.graph.conjunction(self.level_limits), value_of)

    def _tests_of_search(self) -> list[Node]:
        return [*self._observers(), *(each.formula for each in self.constraints)]

    def _observers(self) -> list[Node]:
        """Return the formulas that a search evaluates, and that cut no step."""
        return [*self.view, *(each.formula for each in self.claims), *(each.formula for each in self.possible)]

    def _find_unrepeatable_calls(self, formulas: Sequence[Node], *, with_steps: bool) -> dict[Node, EffectUse]:
        """Return the random values and writes in some formulas."""
        if not (calls := self.effects.unrepeatable):
            return {}
        steps = [self.lowering.lower_closure(self.model.behaviour().next)] if with_steps else []
        evaluated = {*walk_nodes([*steps, *formulas])}
        return {node: use for node, use in calls.items() if node in evaluated}

    def _check_registers(self) -> None:
        model, config, behaviour = self.model, self.model.config, self.model.behaviour()
        steps = [*map(self.lowering.lower_closure, (*behaviour.inits, behaviour.next))]
        names = {word.text for word in model.config.properties}
        properties = [each.formula for each in self.claims if each.origin in names]
        properties += (each.formula for each in self.possible)
        for n in walk_nodes(map(self.lowering.lower_closure, behaviour.inits)):
            if n.code is Code.EXIT:
                raise Unsupported("an exit is not supported in the initial predicate", n.span, "move it to `Next`")
        rules = RegisterRules(self.effects.register_calls, self.lowering.values)
        self.register_updates = rules.check([*steps, *self._tests_of_search()], properties)
        self.register_updates.refuse_reads(self._postconditions)
        words = [config.specification, config.init, config.next, config.view]
        words += (*config.invariants, *config.possible, *config.constraints, *config.action_constraints)
        written = [model.formula_named(word).expr for word in words if word and word.text not in self._left_out]
        if not self.register_updates.can_be_recorded(written, self.effects.register_calls):
            self.ordered += self.effects.registers.values()
        elif self.register_updates.are_all_counts and (
            not self.register_updates.reads_counter(self._postconditions) or self.find_obstacle_to_counts()
        ):
            self.effects.treat_registers_as_inputs()

    @property
    def _postconditions(self) -> list[Expr]:
        words = self.model.config.postcondition
        return [self.model.formula_named(word).expr for word in words if word.text not in self._left_out]

    def find_obstacle_to_counts(self) -> str:
        """Return why the postconditions may see other counts in TLC, or an empty text."""
        if not self.register_updates.reads_counter(self._postconditions):
            return ""
        if self.register_updates.needs_exact_count(self._postconditions, self.effects.registers_before_search):
            return "TLC's count depends on how often it evaluates a formula; only compare the count with 0"
        if self.model.config.symmetry:
            return "TLC counts other states with a `SYMMETRY`; remove it"
        if self.has_hidden_variable:
            return "TLC counts other states with a `VIEW`; remove it"
        return ""

    @property
    def has_view(self) -> bool:
        """Whether a search merges states by a `VIEW`, or those that differ only in their level."""
        return self.model.config.view is not None or self.has_level

    @property
    def has_hidden_variable(self) -> bool:
        """Whether the view is not a tuple with all variables."""
        return not {*map(self.graph.variable, self.model.variables)} <= {*self.view}

    def set_initial_states(self, states: Sequence[State]) -> None:
        """Replace the initial predicate by a list of its states."""
        g = self.graph
        rows = g.node(Code.DATA, detail=Data(tuple((*state.values(),) for state in states)))
        (position,) = g.fresh_names(1, 0)
        row = g.node(Code.APPLY, rows, position)
        assignments = (
            g.node(Code.ASSIGN, g.variable(name), g.node(Code.APPLY, row, g.literal(number)))
            for number, name in enumerate(self.model.variables, 1)
        )
        positions = g.node(Code.RANGE, g.literal(1), g.literal(len(states)))
        self._initial = [g.node(Code.PICK, position, positions, self.lowering.statements.sequence(assignments))]

    @property
    def safety_claims(self) -> list[Claim]:
        return [each for each in self.claims if each.level is not ClaimLevel.IN_RUNS]

    @property
    def liveness_claims(self) -> list[Claim]:
        return [each for each in self.claims if each.level is ClaimLevel.IN_RUNS]

    def exits_in_deepest_state(self) -> bool:
        """Whether an exit can only be caused by a successor that is deeper than all states of the earlier levels.

        A constraint also sees successors that are known. Only a view or the level can make it exit for one of them.
        """
        of_steps = [self.actions.statement, *(each.formula for each in self.constraints if each.is_of_steps)]
        if (
            self.model.config.symmetry
            or self.effects.volatile
            or any(n.code is Code.EXIT for n in walk_nodes(of_steps))
        ):
            return False
        if self.has_level:
            return any(n.code is Code.OPAQUE and n.parts[0] is self.variables[-1] for n in self.view)
        return not self.model.config.view

    def depth_limit(self, *, has_deadlock: bool) -> str | None:
        """Return the formula that bounds the level, if the module reads the level only in upper bounds.

        A bound within `Next` causes deadlocks at higher levels, which a search does not reach.
        """
        if not self.has_level:
            return None
        bounds = LevelBounds(self.graph, self.variables[-1])
        config = self.model.config
        observers = self._observers()
        limits = [(each.name, each.formula) for each in self.constraints]
        if has_deadlock:
            observers.append(self.actions.statement)
        elif word := config.next or config.specification:
            limits.append((word.text, self.actions.statement))
        if any(map(bounds.reads_level, observers)) or not all(bounds.is_upper_bound(n) for _, n in limits):
            return None
        return next((name for name, formula in limits if bounds.reads_level(formula)), None)

    def roots(self) -> Roots:
        """Return the parts of the model, without goals, view and fairness."""
        g, initial = self.graph, [*self._initial]
        if self.has_level:  # first, because disjuncts are skipped only when all variables have a value
            initial.insert(0, g.node(Code.ASSIGN, self.variables[-1], g.literal(1)))
        of_states = [each.formula for each in self.constraints if not each.is_of_steps]
        of_steps = [each.formula if each.is_of_steps else g.primed(each.formula) for each in self.constraints]
        step = self._with_level_increment(self.actions.statement)
        return Roots(self.lowering.statements.sequence(initial), step, g.literal(0), of_states, of_steps)

    def witness_test(self, condition: PossibleCondition) -> Node:
        """Return the test for a state or a step that satisfies a condition, within the constraints."""
        roots = self.roots()
        within = roots.step_constraints if condition.is_of_steps else roots.constraints
        return self.graph.conjunction([*within, condition.formula])

    def steps_by_label(self, *, is_simulation: bool) -> list[Node]:
        steps = self.actions.statements_by_label()
        return [
            *map(self._with_level_increment, map(self.actions.pick_arguments_once, steps) if is_simulation else steps)
        ]

    def _with_level_increment(self, step: Node) -> Node:
        if not self.has_level:
            return step
        g, level = self.graph, self.variables[-1]
        counted = g.node(Code.ASSIGN, g.primed(level), g.node(Code.PLUS, level, g.literal(1)))
        return self.lowering.statements.sequence([counted, step])

    def root_node(self, roots: Roots) -> Node:
        """Return a list of the roots. Its `detail`, and that of the view, is the position of the busiest part.

        The position is the same for all roots, so a search can read the states of an earlier one.
        """
        g = self.graph
        view = g.node(Code.LIST, *roots.view, detail=find_busiest(roots.view, self._assignments))
        named = {**roots._asdict(), "view": view}
        parts = (each if isinstance(each, Node) else g.node(Code.LIST, *each) for each in named.values())
        return g.node(Code.LIST, *parts, detail=find_busiest(self.variables, self._assignments))

    def premises(self, claims: Iterable[Claim]) -> Iterator[Premise]:
        """Yield the premises of the implications in the invariants.

        Each is tested only where its invariant holds, because it may be undefined elsewhere.
        """
        for formula in (each.formula for each in claims if each.level is ClaimLevel.IN_STATES):
            for span, occurs in self._premises_in(formula):
                yield Premise(span, self.graph.node(Code.AND, formula, occurs))

    def _premises_in(self, formula: Node) -> Iterator[Premise]:
        """Yield the premises that an invariant evaluates in each state in which it holds."""
        match formula.code:
            case Code.AND:
                yield from (premise for each in dict.fromkeys(formula.parts) for premise in self._premises_in(each))
            case Code.FORALL:
                for span, occurs in self._premises_in(formula.parts[2]):
                    yield Premise(span, self.graph.node(Code.EXISTS, *formula.parts[:2], occurs))
            case Code.CASE if place := self.lowering.implications.get(formula):
                yield Premise(place, formula.parts[0])

    # --- the configuration --------------------------------------------------------------------------

    def state_formula(self, word: Word) -> Node:
        """Return the node for a state formula that the configuration does not name.

        A copy of the system tries it first, since a refusal spoils a lowering.
        """
        trial = System(self.model, self._left_out, self.effects.fresh_copy())
        parts, effects = {*walk_nodes([trial._lower_named(word, Level.STATE)])}, trial.effects
        uses = [use for node, use in (effects.registers | effects.unrepeatable).items() if node in parts]
        refuse_uses(uses, "in a condition", "remove it")
        if trial.lowering.uses_level and not self.has_level:
            message = '`TLCGet("level")` is not supported here, because the model does not read it'
            raise Unsupported(message, word.span, "remove it from the condition")
        return self._lower_named(word, Level.STATE)

    def _lower_named(self, word: Word, level: Level) -> Node:
        """Return the node for a formula of the configuration, which may have at most this level."""
        node = self.lowering.lower_closure(self.model.formula_named(word))
        if _level_of(node, self.model.formula_named(word)) > level:
            hint = "name a formula without temporal operators; only `ACTION_CONSTRAINT` allows primes"
            raise BadConfiguration(f"`{word.text}` does not fit this section", word.span, hint)
        return node

    def _invariant_claim(self, word: Word) -> Claim:
        formula = self.model.formula_named(word)
        if _level_of(node := self.lowering.lower_closure(formula), formula) > Level.STATE:
            message = f"`{word.text}` is not about one state"
            raise BadConfiguration(message, formula.expr.span, "list it under `PROPERTY`")
        return Claim(word.text, word.text, ClaimLevel.IN_STATES, node, formula.expr.span)

    def _possible_condition(self, word: Word) -> PossibleCondition:
        formula = self.model.formula_named(word)
        if (level := _level_of(node := self.lowering.lower_closure(formula), formula)) > Level.ACTION:
            message = f"`{word.text}` is a temporal formula, but `_POSSIBLE` needs a state formula or an action"
            raise BadConfiguration(message, word.span, "remove its temporal operators, or list it under `PROPERTY`")
        return PossibleCondition(word.text, node, level is Level.ACTION, formula.expr.span)

    def _property_claims(self, word: Word) -> Iterator[Claim]:
        formula = self.model.formula_named(word)
        parts = dict[ClaimLevel, list[Node]]()
        for level, part in self._conjuncts_by_level(self.lowering.lower_closure(formula)):
            parts.setdefault(level, []).append(part)
        is_shared = len(parts) > 1 or any(each.text == word.text for each in self.model.config.invariants)
        for level, conjuncts in parts.items():
            name = word.text + level.value[1] * is_shared
            yield Claim(name, word.text, level, self.graph.conjunction(conjuncts), formula.expr.span)

    def _conjuncts_by_level(self, n: Node) -> Iterator[tuple[ClaimLevel, Node]]:
        """Yield the conjuncts of a property, each with its level.

        As in TLC, a conjunct `P`, `[]P` or `[][A]_v` is checked on finite runs, and without the fairness.
        """
        body = n.parts[0] if n.code is Code.ALWAYS else n
        if not body.is_temporal and not body.reads & PRIMES and stuttering_value(body) is None:
            yield ClaimLevel.INITIALLY if body is n else ClaimLevel.IN_STATES, body
        elif not body.is_temporal:
            if body is n or not stuttering_value(body):
                raise BadModule("an action needs a subscript here", n.span, "write `[][A]_vars` or `<><<A>>_vars`")
            yield ClaimLevel.IN_STEPS, body
        elif n.code is Code.AND:
            yield from (conjunct for each in n.parts for conjunct in self._conjuncts_by_level(each))
        elif n.code is Code.FORALL:
            for level, part in self._conjuncts_by_level(n.parts[2]):
                yield level, self.graph.node(Code.FORALL, n.parts[0], constant_set(n), part)
        else:
            yield ClaimLevel.IN_RUNS, n


def _level_of(n: Node, formula: Closure) -> Level:
    """Return the lower of the levels of a node and of its formula.

    Both overestimate it: a formula for arguments that are not used, and a node for recursions.
    """
    node_level = Level.TEMPORAL if n.is_temporal else Level.ACTION if n.reads & PRIMES else Level(bool(n.reads))
    return min(node_level, formula.level)
