"""The whole model as typed terms and statements."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from functools import partial

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.configuration import Word
from quorate.tla.errors import BadConfiguration, Refusal, TooLarge, Unsupported, UnsupportedProperty
from quorate.tla.resolve.closures import Closure, is_liveness
from quorate.tla.resolve.expressions import Level, Op
from quorate.tla.resolve.model import Model, conjuncts
from quorate.tla.resolve.omissions import Omission, find_omissions
from quorate.tla.translate import identifiers, logic, properties
from quorate.tla.translate.cases import Case, cases
from quorate.tla.translate.context import placed
from quorate.tla.translate.domains import find_domain_lemmas
from quorate.tla.translate.fairness import Conjunct, Fairness, Matcher
from quorate.tla.translate.formulas import Formulas
from quorate.tla.translate.initial import Start, initial
from quorate.tla.translate.numbers import NumberUses
from quorate.tla.translate.parameters import Parameters, stated
from quorate.tla.translate.properties import Goal, Kind, Property
from quorate.tla.translate.schedule import scheduled
from quorate.tla.translate.statements import Statement, Verb, nested, writes
from quorate.tla.translate.temporal import Literal, Mode
from quorate.tla.translate.terms import TRUE, Term
from quorate.tla.translate.types import Types
from quorate.tla.values import Value

_MOST_PASSES = 60


@frozen
class Choices:
    """What the translation needs to know beside the model.

    It leaves out the properties and fairness conditions `without`. A spec that one keeps `is_kept`: it gets the
    assumptions, and fairness without liveness. A `cautious` one evaluates no more than TLC does, and is harder to read.
    Values of different kinds are unequal in one that is kept, and in the comparisons that are `relaxed`.
    One `for_proof` has the `lemmas` among its invariants, but no liveness or fairness, and can list `Nat`.
    If it `has_identifiers`, a set of strings or numbers can become a sort.
    """

    without: Collection[str] = ()
    is_kept: bool = False
    unbounded: bool = False
    cautious: bool = False
    deepest_action: int = 4
    symmetric: frozenset[Value] | None = None
    relaxed: frozenset[Span | None] = frozenset()
    for_proof: bool = False
    lemmas: frozenset[str] = frozenset()
    has_identifiers: bool = False

    def is_strict(self, comparison: Span | None) -> bool:
        return not (self.is_kept or comparison in self.relaxed)


@dataclass
class Translation:
    model: Model
    ty: Types
    parameters: Parameters
    start: Start = field(default_factory=Start)
    actions: list[tuple[Case, list[Statement]]] = field(default_factory=list)
    fairness: list[Fairness] = field(default_factory=list)
    properties: list[Property] = field(default_factory=list)
    constraints: list[tuple[Term, Level]] = field(default_factory=list)
    view: list[Term] = field(default_factory=list)
    assumptions: list[tuple[Term, Span | None]] = field(default_factory=list)
    fixed: list[Term] = field(default_factory=list)
    left_out: set[str] = field(default_factory=set)
    has_all_fairness: bool = True
    has_guarded_properties: bool = False
    """Whether a proof takes as safety what TLC checks with the fairness, such as `P => []Q`."""
    has_temporal_assumptions: bool = False
    is_machine_closed: bool = True
    numbers: NumberUses = field(default_factory=NumberUses)
    unproved: dict[str, Span | None] = field(default_factory=dict)
    """The properties whose liveness a translation for a proof lacks."""
    domain_lemmas: list[str] = field(default_factory=list)

    def find_omissions(self) -> list[Omission]:
        """Return the actions that may leave out a variable of a subscript."""
        return [*dict.fromkeys(find_omissions(self.translated_formulas()))]

    def translated_formulas(self) -> list[Closure]:
        model, config, behaviour = self.model, self.model.config, self.model.behaviour()
        words = (*config.invariants, *config.properties, *config.constraints, *config.action_constraints)
        named = [model.named(word) for word in words if word.text not in self.left_out]
        assumed = behaviour.others if self.fairness or self.has_temporal_assumptions else []
        return [*behaviour.inits, behaviour.next, *assumed, *named]


def translate(model: Model, choices: Choices) -> Translation:
    """Raises a Refusal for what has no translation."""
    candidates = identifiers.find_candidates(model) if choices.has_identifiers else []
    while True:
        ty = Types(model.order, cautious=choices.cautious, for_proof=choices.for_proof)
        parameters = Parameters(model, ty, choices.symmetric, choices.for_proof, candidates)
        try:
            result = settled(Translation(model, ty, parameters), choices)
        except Refusal:
            if not candidates:
                raise
            result = None
        valid = [x for x in candidates if x not in parameters.fixed and not identifiers.is_distinguished(ty, x.name)]
        if result and valid == candidates:
            return result
        candidates = valid if valid != candidates else []


def settled(earlier: Translation, choices: Choices) -> Translation:
    """A translation that starts with the types of an earlier one, and does not change them in its last pass."""
    model, ty, parameters = earlier.model, earlier.ty, earlier.parameters
    for _ in range(_MOST_PASSES):
        ty.refresh()
        current = _Pass(Translation(model, ty, parameters), choices)
        current.behaviour()
        if not ty.changed:
            current.claims()
        if not ty.changed:
            return current.finished()
    raise TooLarge(f"the types still change after {_MOST_PASSES} passes", None, "simplify the values of variables")


class _Pass:
    def __init__(self, result: Translation, choices: Choices) -> None:
        self._result, self._choices, self._model = result, choices, result.model
        self._variables = frozenset(self._model.variables)
        self._new_formulas = partial(Formulas, result.ty, result.parameters, self._variables, choices.deepest_action)
        self._formulas = self._new_formulas(is_strict=choices.is_strict)
        self._init, self._next, _, self._temporal = self._model.behaviour()
        self._whole = self._next.expr.data.name if self._next.op is Op.CALL else "Next"
        self._has_all_starts = True

    def behaviour(self) -> None:
        with placed(self._next.expr.span):
            self._has_all_starts = self._formulas.actions.start(self._init)
            for case in cases(self._formulas, self._next, self._whole):
                self._add(case)

    def _add(self, case: Case) -> None:
        with placed(case.span):
            self._result.actions.append((case, self._formulas.actions.step(case.conjuncts)))

    def _start(self) -> Start:
        """A spec tests `Init` on values that TLC never tries, so only the reference evaluator reports a clash there."""
        ty, unbounded = self._result.ty, self._choices.unbounded
        clashes = ty.clashes.copy()
        start = initial(self._formulas, self._init, self._variables, unbounded=unbounded)
        if ty.clashes and start.conditions and not self._choices.is_kept:
            relaxed = self._new_formulas(is_strict=lambda _: False)
            start = initial(relaxed, self._init, self._variables, unbounded=unbounded)
        ty.clashes = clashes
        return start

    def claims(self) -> None:
        result, formulas, config, named = self._result, self._formulas, self._model.config, self._model.named
        result.start = self._start()
        for word in self._wanted(config.invariants):
            with _optional(word.text, word.span):
                kind = Kind.LEMMA if word.text in self._choices.lemmas else Kind.INVARIANT
                result.properties.append(properties.invariant(formulas, word.text, named(word), kind))
        for word in self._wanted(config.properties):
            with _optional(word.text, word.span):
                result.properties += self._temporal_property(word.text, named(word))
        for word in self._wanted(config.postcondition):
            with _optional(word.text, word.span):
                raise Unsupported("`POSTCONDITION` is not supported", word.span, "delete it")
        self._fairness([each for each in result.properties if each.kind is Kind.LIVENESS])
        for words, level in ((config.constraints, Level.STATE), (config.action_constraints, Level.ACTION)):
            result.constraints += ((formulas.formula(self._at_most(word, level)), level) for word in words)
        if config.view:
            result.view = [formulas.term(each) for each in self._at_most(config.view, Level.STATE).items()] or [TRUE]
        if self._choices.for_proof and result.properties:
            self._add_domain_lemmas()
        if self._choices.is_kept:
            self._assumptions()

    def _add_domain_lemmas(self) -> None:
        result, spans = self._result, self._model.variables
        statements = [statement for _, block in result.actions for statement in block]
        for name, clauses in find_domain_lemmas(result.ty, [*spans], result.start, statements).items():
            goals = [Goal(Literal(Mode.ALWAYS, each), spans[name]) for each in clauses]
            result.domain_lemmas.append(word := f"{name}_keeps_its_domain")
            result.properties.append(Property(Kind.LEMMA, word, "", spans[name], goals))

    def _temporal_property(self, name: str, formula: Closure) -> list[Property]:
        parts = [*conjuncts(formula)]
        changing = writes(each for _, statements in self._result.actions for each in statements)
        if not self._choices.for_proof:
            return properties.temporal(self._formulas, name, formula, parts, self._init, changing)
        others = [each for each in parts if not self._is_liveness(each)]
        self._result.has_guarded_properties |= not all(map(properties.is_written_as_safety, others))
        found = properties.temporal(self._formulas, name, formula, others, self._init, changing) if others else []
        safety = [each for each in found if each.kind is not Kind.LIVENESS]
        if len(others) < len(parts) or len(safety) < len(found):
            self._result.unproved[name] = formula.expr.span
            for each in (each for each in safety if each.word == name):
                each.word += each.suffix
        return safety

    def _is_liveness(self, formula: Closure) -> bool:
        free = [each for each in formula.settings if self._choices.for_proof and self._result.parameters.term(each)]
        return is_liveness(formula, free)

    def _wanted(self, words: Sequence[Word]) -> Iterator[Word]:
        self._result.left_out.update(each.text for each in words if each.text in self._choices.without)
        return (each for each in words if each.text not in self._choices.without)

    def _at_most(self, word: Word, level: Level) -> Closure:
        if (formula := self._model.named(word)).level > level:
            hint = "name a formula without temporal operators; only `ACTION_CONSTRAINT` allows primes"
            raise BadConfiguration(f"`{word.text}` does not fit this section", word.span, hint)
        return formula

    def _fairness(self, liveness: Sequence[Property]) -> None:
        result, formulas, spec = self._result, self._formulas, self._model.config.specification
        matcher = Matcher(formulas, [case for case, _ in result.actions], self._whole, self._variables)
        claimed = {each.text for each in self._model.config.properties}  # `without` means these, not the fairness
        whole = (Conjunct(each, (), (spec.text,)) for each in self._temporal if spec)
        for conjunct in (part for each in whole for part in each.parts(formulas)):
            if names := {*conjunct.names}.intersection(self._choices.without) - claimed:
                result.left_out |= names
                result.has_all_fairness = False
            elif self._choices.for_proof and self._is_liveness(conjunct.formula):
                result.has_all_fairness = result.is_machine_closed = False
            elif liveness or any(each.needs_behaviour for each in result.properties):
                with _optional(conjunct.names[-1], conjunct.formula.expr.span):
                    self._condition(conjunct, matcher, liveness)
            elif self._choices.is_kept and conjunct.is_fairness:
                with suppress(Refusal):  # no property depends on it
                    result.fairness += filter(None, [matcher.matched(conjunct)])
            elif not self._is_liveness(conjunct.formula):
                with _optional(conjunct.names[-1], span := conjunct.formula.expr.span):
                    message = "this conjunct of the specification is not supported"
                    raise Unsupported(message, span, "move it into `Init` or `Next`")

    def _condition(self, conjunct: Conjunct, matcher: Matcher, liveness: Sequence[Property]) -> None:
        if not conjunct.is_fairness:
            assumed = [*properties.assumed(self._formulas, conjunct.formula)]
            self._result.has_temporal_assumptions, self._result.is_machine_closed = True, False
            for each in liveness:
                each.assumptions += assumed
        elif (found := matcher.matched(conjunct)) is None:
            case, found = matcher.added(conjunct, self._next, len(self._result.actions))
            self._add(case)
            self._result.is_machine_closed = False
        if conjunct.is_fairness and found and found.patterns:
            self._result.fairness.append(found)
            self._result.is_machine_closed &= found.is_exact

    def _assumptions(self) -> None:
        """Those that a proof can use. To leave one out only makes a proof more general."""
        parameters = self._result.parameters
        for body in (each.body for each in self._model.assumptions):
            for part in (Closure(each, {}) for each in (body.args if body.op is Op.AND else [body])):
                fixed, helpers = parameters.fixed.copy(), self._result.ty.helpers.copy()
                with suppress(Refusal):
                    if any(parameters.term(each) for each in part.settings) and not part.expr.facts.recursions:
                        term = self._formulas.formula(part)
                        self._result.numbers.value(term, part.expr.span)
                        is_useful = term is not TRUE and term.type and parameters.fixed.keys() == fixed.keys()
                        self._result.assumptions += [(term, part.expr.span)] if is_useful else []
                if parameters.fixed.keys() != fixed.keys():  # a cached term would hide that it fixes them
                    parameters.fixed, self._result.ty.helpers = fixed, helpers
                    self._formulas.calls.forget()
        outside = self._model.outside_subscript()
        self._result.assumptions += ((stated(f"{name}_changes_only_in_steps"), None) for name in outside)
        if any(each.verb is Verb.GUESS for _, statements in self._result.actions for each in nested(statements)):
            # A failed proof can still prove some properties, but the missing steps could violate any of them.
            self._result.assumptions.append((stated("translation_lacks_no_step"), None))
        self._result.fixed = parameters.fixed_formulas()
        self._result.fixed += [stated("Init_gives_each_variable_a_value")] * (not self._has_all_starts)
        ends = (logic.comparison("<=", *each.term.unnamed.args) for each in parameters.inhabited)
        self._result.fixed += (each for each in ends if any(part.literal is None for part in each.args))

    def finished(self) -> Translation:
        result = self._result
        if refusals := result.ty.refusals:
            raise next((each for each in refusals if each.span), refusals[0])
        for name, span in self._model.variables.items():
            if not result.ty.variable(name):
                raise Unsupported(f"the variable `{name}` never gets a value", span, f"add `{name} = …` to `Init`")
        if unknown := sorted(set(self._choices.without) - result.left_out):
            message = f"`--without {unknown[0]}` names no property and no fairness condition of this model"
            raise BadConfiguration(message, None, "name one that the configuration or its specification has")
        if self._choices.for_proof:
            self._check_numbers()
        result.actions = [(case, scheduled(result.ty, statements)) for case, statements in result.actions]
        return result

    def _check_numbers(self) -> None:
        result, uses = self._result, self._result.numbers
        for name, value in result.start.values.items():
            uses.value(value, self._model.variables[name])
        for condition, span in result.start.conditions:
            uses.guard(condition, span)
        for case, statements in result.actions:
            for _, among in case.parameters:
                uses.choices(among, case.span)
            uses.statements(statements)
        for each in result.properties:
            with _optional(each.origin, each.span):
                for goal in each.goals:
                    uses.claim(goal.literal.formula, goal.span)


@contextmanager
def _optional(name: str, span: Span | None) -> Iterator[None]:
    try:
        yield
    except Unsupported as error:
        hint = f"{error.hint}; or leave it out with `--without {name}`"
        raise UnsupportedProperty(f"`{name}` cannot be translated: {error.message}", error.span or span, hint) from None
