"""The whole model as typed terms and statements."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field, replace

from quorate.source import Span
from quorate.support.frozen import frozen
from quorate.tla.errors import (
    BadConfiguration,
    BadModule,
    Refusal,
    TooLarge,
    Unsupported,
    UnsupportedProperty,
    nothing_to_leave_out_error,
)
from quorate.tla.read.configuration import Word
from quorate.tla.resolve.closures import Closure, is_liveness
from quorate.tla.resolve.expressions import Definition, Level, Op
from quorate.tla.resolve.left_out import require_exact_names
from quorate.tla.resolve.model import Model, conjuncts
from quorate.tla.resolve.omissions import Omission, find_omissions
from quorate.tla.translate.behaviour import properties
from quorate.tla.translate.behaviour.abstraction import AbstractedPlace, Abstraction
from quorate.tla.translate.behaviour.assumptions import translate_assumptions
from quorate.tla.translate.behaviour.cases import Case, split_cases
from quorate.tla.translate.behaviour.domains import find_domain_lemmas
from quorate.tla.translate.behaviour.fairness import Conjunct, Fairness, FairnessMatcher
from quorate.tla.translate.behaviour.initial import InitialStates, translate_init
from quorate.tla.translate.behaviour.members import find_membership_lemmas
from quorate.tla.translate.behaviour.properties import Goal, Kind, Property
from quorate.tla.translate.behaviour.provable import is_usable_fairness, require_provable
from quorate.tla.translate.behaviour.rankings import ranking_name, translate_ranking
from quorate.tla.translate.behaviour.schedule import schedule_statements
from quorate.tla.translate.behaviour.temporal import Literal, Mode
from quorate.tla.translate.expressions import identifiers
from quorate.tla.translate.expressions.context import errors_at
from quorate.tla.translate.expressions.formulas import Formulas
from quorate.tla.translate.expressions.parameters import Parameters, named_assumption
from quorate.tla.translate.operations.numbers import InfiniteSetChecker
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.statements import Statement, Verb, variables_written, walk_statements
from quorate.tla.translate.typed.terms import TRUE, Constant, Form, Term, subterms
from quorate.tla.translate.typed.types import INT, SetOf, Type, Types

_MAX_PASSES = 60


@frozen
class TranslationOptions:
    """What the translation needs to know beside the model.

    `without`: the properties and fairness conditions to leave out.
    `cautious`: evaluate no more than TLC does, although the spec is then harder to read.
    `for_proof`: add the `lemmas` to the invariants, and allow `Nat` to be listed. Of the liveness properties, keep only
    those with a ranking and the `unranked` ones.
    `has_identifiers`: a set of strings or numbers can become a sort.
    """

    without: Collection[str] = ()
    unbounded: bool = False
    cautious: bool = False
    max_action_depth: int = 4
    for_proof: bool = False
    lemmas: frozenset[str] = frozenset()
    has_identifiers: bool = False
    unranked: Collection[str] = ()


@dataclass
class Translation:
    """The typed terms and statements of a model, from which a spec is written."""

    model: Model
    ty: Types
    parameters: Parameters
    start: InitialStates = field(default_factory=InitialStates)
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
    numbers: InfiniteSetChecker = field(default_factory=InfiniteSetChecker)
    unproved: dict[str, Span | None] = field(default_factory=dict)
    """The properties whose liveness a translation for a proof lacks, because they have no ranking."""
    unused_fairness: list[Span | None] = field(default_factory=list)
    """The temporal conjuncts of the specification that a proof of liveness does not assume."""
    added_lemmas: list[str] = field(default_factory=list)
    """The lemmas that the translation adds for a proof. Like a property, each can be left out by its name."""
    unused_assumptions: list[Span | None] = field(default_factory=list)
    abstraction: Translation | None = None
    """The translation that a proof uses in place of this one, if this has terms that proofs do not support."""
    abstracted: list[AbstractedPlace] = field(default_factory=list)
    picked_types: list[Type] = field(default_factory=list)
    """The types of which an `abstraction` picks any value."""

    def find_omissions(self) -> list[Omission]:
        """Return the actions that may leave out a variable of a subscript."""
        return [*dict.fromkeys(find_omissions(self.translated_formulas()))]

    def translated_formulas(self) -> list[Closure]:
        """Return the formulas of the module that the translation covers."""
        model = self.model
        config = self.model.config
        behaviour = self.model.behaviour()
        words = (*config.checked, *config.constraints, *config.action_constraints)
        named = [model.formula_named(word) for word in words if word.text not in self.left_out]
        assumed = behaviour.others if self.fairness or self.has_temporal_assumptions else []
        return [*behaviour.inits, behaviour.next, *assumed, *named]


def translate(model: Model, choices: TranslationOptions) -> Translation:
    """Translate a model. Raises a Refusal for what has no translation.

    It starts again with fewer sets of strings or numbers as sorts if one of these is not used only as identifiers.
    """
    candidates = identifiers.find_candidates(model) if choices.has_identifiers else []
    while True:
        ty = Types(model.order, cautious=choices.cautious, for_proof=choices.for_proof)
        ty.asserts_keys = bool(model.free_settings) and not choices.cautious
        parameters = Parameters(model, ty, choices.for_proof, candidates)
        try:
            result = translate_until_stable(Translation(model, ty, parameters), choices)
        except Refusal:
            if not candidates:
                raise
            result = None
        valid = [
            x for x in candidates if x not in parameters.fixed and not identifiers.is_used_beyond_equality(ty, x.name)
        ]
        if result and valid == candidates:
            return result
        candidates = valid if valid != candidates else []


def translate_until_stable(earlier: Translation, choices: TranslationOptions) -> Translation:
    """Repeat passes, from the types of an earlier translation, until a pass changes no type."""
    model, ty, parameters = earlier.model, earlier.ty, earlier.parameters
    for _ in range(_MAX_PASSES):
        ty.begin_pass()
        current = _Pass(Translation(model, ty, parameters), choices)
        current.translate_behaviour()
        if not ty.changed:
            current.translate_claims()
        if not ty.changed:
            return current.finish()
    raise TooLarge(f"the types still change after {_MAX_PASSES} passes", None, "simplify the values of variables")


class _Pass:
    """One pass over the whole model, which fills a translation and can widen its types."""

    def __init__(self, result: Translation, choices: TranslationOptions) -> None:
        self._result = result
        self._choices = choices
        self._model = result.model
        self._variables = frozenset(self._model.variables)
        self._formulas = Formulas(result.ty, result.parameters, self._variables, choices.max_action_depth)
        self._init, self._next, _, self._temporal, self._temporal_names = self._model.behaviour()
        self._next_name = self._next.expr.data.name if self._next.op is Op.CALL else "Next"
        self._has_all_starts = True

    def translate_behaviour(self) -> None:
        with errors_at(self._next.expr.span):
            self._has_all_starts = self._formulas.actions.widen_by_init(self._init)
            for case in split_cases(self._formulas, self._next, self._next_name):
                self._add_action(case)

    def _add_action(self, case: Case) -> None:
        with errors_at(case.span):
            self._result.actions.append((case, self._formulas.actions.translate_step(case.conjuncts)))

    def _translate_init(self) -> InitialStates:
        """Translate `Init`, and record none of its comparisons as having incomparable operands.

        A spec tests `Init` on values that TLC never tries, so only the reference evaluator reports these there.
        """
        ty = self._result.ty
        saved = ty.incomparable_at.copy()
        start = translate_init(self._formulas, self._init, self._variables, unbounded=self._choices.unbounded)
        ty.incomparable_at = saved
        return start

    def translate_claims(self) -> None:
        """Translate all but the actions: `Init`, the properties, fairness, constraints, view and assumptions."""
        result, formulas, config, named = self._result, self._formulas, self._model.config, self._model.formula_named
        result.start = self._translate_init()
        for word in self._skip_left_out(config.invariants):
            with _suggest_leaving_out(word.text, word.span):
                kind = Kind.LEMMA if word.text in self._choices.lemmas else Kind.INVARIANT
                result.properties.append(properties.translate_invariant(formulas, word.text, named(word), kind))
        for word in self._skip_left_out(config.properties):
            with _suggest_leaving_out(word.text, word.span):
                result.properties += self._temporal_property(word.text, named(word))
        if self._choices.for_proof:  # only a search finds witnesses
            result.left_out.update(word.text for word in config.possible)
        for word in () if self._choices.for_proof else self._skip_left_out(config.possible):
            with _suggest_leaving_out(word.text, word.span):
                result.properties.append(properties.translate_possible(formulas, word.text, named(word)))
        for word in self._skip_left_out(config.postcondition):
            with _suggest_leaving_out(word.text, word.span):
                raise Unsupported("`POSTCONDITION` is not supported", word.span, "delete it")
        self._add_temporal_conjuncts(liveness := [claim for claim in result.properties if claim.kind is Kind.LIVENESS])
        for name in dict.fromkeys(claim.origin for claim in liveness if self._choices.for_proof):
            parts = [claim for claim in liveness if claim.origin == name]
            with _suggest_leaving_out(name, parts[0].span):
                self._add_rankings(name, parts)
        for words, level in ((config.constraints, Level.STATE), (config.action_constraints, Level.ACTION)):
            result.constraints += ((formulas.formula(self._formula_up_to_level(word, level)), level) for word in words)
        if config.view:
            result.view = [
                formulas.term(item) for item in self._formula_up_to_level(config.view, Level.STATE).tuple_items()
            ] or [TRUE]
        if self._choices.for_proof and (result.properties or result.unproved):
            statements = [statement for _, block in result.actions for statement in block]
            lemmas = find_domain_lemmas(result.ty, [*self._model.variables], result.start, statements)
            self._add_lemmas("keeps_its_domain", lemmas)
        self._add_assumptions()

    def _add_lemmas(self, suffix: str, by_variable: Mapping[str, Sequence[Term]]) -> None:
        result, spans = self._result, self._model.variables
        for name, clauses in by_variable.items():
            result.added_lemmas.append(word := f"{name}_{suffix}")
            if word not in self._choices.without:
                goals = [Goal(Literal(Mode.ALWAYS, clause), spans[name]) for clause in clauses]
                result.properties.append(Property(Kind.LEMMA, word, "", spans[name], goals))

    def _add_membership_lemmas(self) -> None:
        """Add those of the steps that the prover gets. An abstraction has the same lists of properties and lemmas."""
        proved, variables = self._result.abstraction or self._result, [*self._model.variables]
        assumptions = (term for term, _ in proved.assumptions)
        lemmas = find_membership_lemmas(proved.ty, variables, proved.start, proved.actions, assumptions)
        self._add_lemmas("stays_in_its_sets", lemmas if proved.properties or proved.unproved else {})
        described = _find_number_sets(term for term, span in proved.assumptions if span)
        proved.start.signed.update(name for name, clauses in lemmas.items() if _find_number_sets(clauses) - described)

    def _temporal_property(self, name: str, formula: Closure) -> list[Property]:
        """Translate a `PROPERTY`. Without a ranking, a proof gets only its safety, and the rest is `unproved`."""
        parts = [*conjuncts(formula)]
        changing = variables_written(statement for _, statements in self._result.actions for statement in statements)
        if not self._choices.for_proof:
            return properties.translate_temporal(self._formulas, name, formula, parts, self._init, changing)
        others = [part for part in parts if not self._is_liveness(part)]
        self._result.has_guarded_properties |= not all(map(properties.is_written_as_safety, others))
        if name in self._choices.unranked or self._model.has_definition(ranking_name(name)):
            return properties.translate_temporal(self._formulas, name, formula, parts, self._init, changing)
        translated = (
            properties.translate_temporal(self._formulas, name, formula, others, self._init, changing) if others else []
        )
        safety = [part for part in translated if part.kind is not Kind.LIVENESS]
        if len(others) < len(parts) or len(safety) < len(translated):
            self._result.unproved[name] = formula.expr.span
            for part in (part for part in safety if part.word == name):
                part.word += part.suffix
        return safety

    def _add_rankings(self, name: str, parts: Sequence[Property]) -> None:
        """Give each clause of a property its ranking, unless a search looks for these. Raises a Refusal."""
        for part in parts:
            require_provable(part)
        clauses = [(part, position) for part in parts for position in range(len(part.goals))]
        for number, (part, position) in enumerate(() if name in self._choices.unranked else clauses):
            goal = part.goals[position]
            if not isinstance(definition := self._model.root.find(word := ranking_name(name, number)), Definition):
                raise BadModule(f"this part of `{name}` has no ranking", goal.span, f"define `{word}`")
            part.goals[position] = replace(goal, ranking=translate_ranking(self._formulas, definition, goal.bounds))

    def _is_liveness(self, formula: Closure) -> bool:
        free = [
            setting for setting in formula.settings if self._choices.for_proof and self._result.parameters.term(setting)
        ]
        return is_liveness(formula, free)

    def _skip_left_out(self, words: Sequence[Word]) -> Iterator[Word]:
        self._result.left_out.update(word.text for word in words if word.text in self._choices.without)
        return (word for word in words if word.text not in self._choices.without)

    def _formula_up_to_level(self, word: Word, level: Level) -> Closure:
        """Return the formula with this name. Raises BadConfiguration if its level is higher."""
        if (formula := self._model.formula_named(word)).level > level:
            hint = "name a formula without temporal operators; only `ACTION_CONSTRAINT` allows primes"
            raise BadConfiguration(f"`{word.text}` does not fit this section", word.span, hint)
        return formula

    def _add_temporal_conjuncts(self, liveness: Sequence[Property]) -> None:
        """Translate the fairness and the other temporal conjuncts of the specification, as far as they are needed."""
        result, formulas = self._result, self._formulas
        matcher = FairnessMatcher(formulas, [case for case, _ in result.actions], self._next_name, self._variables)
        claimed = {word.text for word in self._model.config.checked}  # `without` means these, not the fairness
        whole = (Conjunct(each, (), names) for each, names in zip(self._temporal, self._temporal_names, strict=True))
        unwanted, kept = {*self._choices.without} - claimed, list[Closure]()
        for conjunct in (part for outer in whole for part in outer.split(formulas)):
            kept += [conjunct.formula] * unwanted.isdisjoint(conjunct.names)
            if names := unwanted.intersection(conjunct.names):
                result.left_out |= names
                result.has_all_fairness = False
            elif self._choices.for_proof and not liveness and self._is_liveness(conjunct.formula):
                result.has_all_fairness = result.is_machine_closed = False
            elif self._choices.for_proof and not conjunct.is_fairness and self._is_liveness(conjunct.formula):
                result.unused_fairness.append(conjunct.formula.expr.span)
                result.is_machine_closed = False
            elif liveness or any(claim.needs_behaviour for claim in result.properties):
                with _suggest_leaving_out(conjunct.names[-1], conjunct.formula.expr.span):
                    self._add_temporal_conjunct(conjunct, matcher, liveness)
            elif conjunct.is_fairness:
                with suppress(Refusal):  # no property depends on it
                    result.fairness += filter(None, [matcher.match_actions(conjunct)])
            elif not self._is_liveness(conjunct.formula):
                with _suggest_leaving_out(conjunct.names[-1], span := conjunct.formula.expr.span):
                    message = "this conjunct of the specification is not supported"
                    raise Unsupported(message, span, "move it into `Init` or `Next`")
        require_exact_names(self._model, unwanted & result.left_out, kept)

    def _add_temporal_conjunct(
        self, conjunct: Conjunct, matcher: FairnessMatcher, liveness: Sequence[Property]
    ) -> None:
        """Add a fairness condition, or make another conjunct an assumption of each liveness property."""
        if not conjunct.is_fairness:
            assumed = [*properties.translate_assumptions(self._formulas, conjunct.formula)]
            self._result.has_temporal_assumptions, self._result.is_machine_closed = True, False
            for claim in liveness:
                claim.assumptions += assumed
        elif (fairness := matcher.match_actions(conjunct)) is None:
            case, fairness = matcher.make_extra_action(conjunct, self._next, len(self._result.actions))
            self._add_action(case)
            self._result.is_machine_closed = False
        if conjunct.is_fairness and fairness and fairness.patterns:
            self._result.fairness.append(fairness)
            self._result.is_machine_closed &= fairness.is_exact

    def _add_assumptions(self) -> None:
        """Add the assumptions that a proof can use. To leave one out only makes a proof more general."""
        parameters = self._result.parameters
        for term, span in translate_assumptions(self._model, self._formulas, self._result.numbers):
            if term:
                self._result.assumptions.append((term, span))
            else:
                self._result.unused_assumptions.append(span)
        outside = self._model.unsubscripted_variables()
        self._result.assumptions += ((named_assumption(f"{name}_changes_only_in_steps"), None) for name in outside)
        if any(
            statement.verb is Verb.GUESS
            for _, statements in self._result.actions
            for statement in walk_statements(statements)
        ):
            # A failed proof can still prove some properties, but the missing steps could violate any of them.
            self._result.assumptions.append((named_assumption("translation_lacks_no_step"), None))
        self._result.fixed = parameters.fixed_formulas()
        self._result.fixed += [named_assumption("Init_gives_each_variable_a_value")] * (not self._has_all_starts)
        ends = (logic.comparison("<=", *interval.term.without_names.args) for interval in parameters.inhabited)
        self._result.fixed += (test for test in ends if any(part.literal is None for part in test.args))

    def finish(self) -> Translation:
        """Raise the refusals that only count in the last pass, schedule the statements, and return the result."""
        result = self._result
        if refusals := result.ty.refusals:
            raise next((refusal for refusal in refusals if refusal.span), refusals[0])
        for name, span in self._model.variables.items():
            if not result.ty.variable_type(name):
                raise Unsupported(f"the variable `{name}` never gets a value", span, f"add `{name} = …` to `Init`")
        if self._choices.for_proof:
            self._check_infinite_sets()
            usable = [each for each in result.fairness if is_usable_fairness(result.ty, each, result.actions)]
            result.unused_fairness += (each.span for each in result.fairness if each not in usable)
            result.fairness = usable
            result.abstraction = _abstract_unsupported_terms(result)
            self._add_membership_lemmas()
            if result.unproved and not result.properties:  # the prover needs a property
                result.added_lemmas.append(word := "steps_are_defined")
                result.properties.append(Property(Kind.LEMMA, word, "", self._next.expr.span))
        if unknown := sorted(set(self._choices.without) - result.left_out - {*result.added_lemmas}):
            raise nothing_to_leave_out_error(unknown[0])
        for each in filter(None, (result, result.abstraction)):
            each.actions = [(case, schedule_statements(result.ty, statements)) for case, statements in each.actions]
        return result

    def _check_infinite_sets(self) -> None:
        result, uses = self._result, self._result.numbers
        for name, value in result.start.values.items():
            uses.value(value, self._model.variables[name])
        for condition, span in result.start.conditions:
            uses.check_guard(condition, span)
        for case, statements in result.actions:
            for _, among in case.parameters:
                uses.check_choices(among, case.span)
            uses.check_statements(statements)
        for claim in result.properties:
            with _suggest_leaving_out(claim.origin, claim.span):
                for goal in claim.goals:
                    uses.check_claim(goal.literal.formula, goal.span)


def _find_number_sets(terms: Iterable[Term]) -> set[Constant]:
    """Return the free sets of numbers in some terms. Without an assumption, their elements can be negative."""
    parts = (part for term in terms for part in subterms(term))
    return {part.data for part in parts if part.form is Form.CONSTANT and part.type == (SetOf(INT),)}


def _abstract_unsupported_terms(exact: Translation) -> Translation | None:
    """Return an over-approximation of a translation that is not yet scheduled, or None if it needs none."""
    abstraction = Abstraction(exact.ty, has_cut_quantifier=exact.numbers.has_cut_quantifier)
    start = abstraction.abstract_start(exact.start)
    actions = [abstraction.abstract_action(*action) for action in exact.actions]
    if not (abstraction.places or abstraction.types):
        return None
    places = [*dict.fromkeys(abstraction.places)]
    return replace(exact, start=start, actions=actions, abstracted=places, picked_types=abstraction.types)


@contextmanager
def _suggest_leaving_out(name: str, span: Span | None) -> Iterator[None]:
    """Turn Unsupported in the block into an error which says that `--without` can leave out this name."""
    try:
        yield
    except Unsupported as error:
        hint = f"{error.hint}; or leave it out with `--without {name}`"
        raise UnsupportedProperty(f"`{name}` cannot be translated: {error.message}", error.span or span, hint) from None
