"""The text of a whole spec."""

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import combinations
from typing import Any

from quorate.language.element_names import element_prefixes
from quorate.source import Span
from quorate.tla.resolve.expressions import Level
from quorate.tla.translate.behaviour.cases import Case
from quorate.tla.translate.behaviour.fairness import Bounds, Fairness, Pattern
from quorate.tla.translate.behaviour.properties import Goal, Kind, Property
from quorate.tla.translate.behaviour.rankings import RankedSet, Ranking
from quorate.tla.translate.behaviour.temporal import Literal, Mode
from quorate.tla.translate.expressions.parameters import CONFIGURED_ORDER, sort_elements
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.sharing import share_costly_terms
from quorate.tla.translate.typed.statements import Statement, Verb, variables_written
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import TRUE, Constant, Form, Local, Term, is_same_term, subterms
from quorate.tla.translate.typed.types import BOOL, INT, Map, Seq, SetOf, Sort, Type
from quorate.tla.values.forms import ModelValue, Value, entries
from quorate.tla.write.comments import Comments
from quorate.tla.write.declarations import Declarations
from quorate.tla.write.expressions import OLD, ExpressionWriter, Style
from quorate.tla.write.layout import INDENT, Doc, Group, Mark, break_lines, comma_list, has_piece
from quorate.tla.write.names import Names, to_identifier
from quorate.tla.write.ordering import is_order_written
from quorate.tla.write.ranges import Ranges
from quorate.tla.write.scope import Precedence

_GUESSES_COMMENT = (
    "# Ranges such as `0..3` are guesses from sampled states. If a step leaves one, that is an error: widen it."
)
_WEAKER_FAIRNESS_COMMENT = (
    "# This may be weaker than the module's fairness, which can also ask for steps that no action here takes."
)

_Line = tuple[str, Span | None]


@dataclass
class WrittenSpec:
    """A spec, with what its names and lines stand for. `settings` has those that differ from the configuration."""

    text: str
    origins: Sequence[Span | None]
    types: Declarations
    variables: Mapping[str, str]
    elements: Mapping[str, Value]
    actions: Mapping[str, Case]
    properties: Mapping[str, Property]
    constants: Mapping[str, Constant]
    sorts: Mapping[str, Constant]
    constant_types: Mapping[str, Type]
    settings: Mapping[Constant, Value] = field(default_factory=dict)


def write_spec(translation: Translation, ranges: Ranges, style: Style) -> WrittenSpec:
    return _Writer(translation, ranges, style).write()


class _Writer:
    def __init__(self, translation: Translation, ranges: Ranges, style: Style) -> None:
        self._translation = translation
        self._model = translation.model
        for constant, type_ in translation.parameters.used_constants().items():
            ranges.cover_constant(constant, constant.value, type_)
        texts = [
            *{
                module.text.code: module.text
                for module in self._model.modules.by_name.values()
                if not module.in_library
            }.values()
        ]
        self._names = Names({word for text in texts for word in re.findall(r"\w+", text.code)})
        self._expressions = ExpressionWriter(translation.ty, self._names, ranges, style)
        self._scope, self._types, self._comments = self._expressions.scope, self._expressions.types, Comments(texts)
        self._lines: list[_Line] = []

    def write(self) -> WrittenSpec:
        """Write all sections, and join them. Those that need declarations are written before the declarations."""
        translation, names, model = self._translation, self._names, self._model
        sorts = {
            names.declared_name(("setting", name), name): sort for name, sort in translation.parameters.sorts.items()
        }
        names.sorts = [*sorts]
        variables = {names.value(("variable", name), name): name for name in model.variables}
        properties = {self._property_name(claim): claim for claim in translation.properties}
        types = {name: self._types.text(translation.ty.variable_type(name), name, name) for name in model.variables}
        actions: dict[str, Case] = {}
        for case, _ in translation.actions:
            labels = self._types.atoms.keys() - actions.keys()
            actions[names.declared_name(id(case), case.word, may_share=labels)] = case
        ordered = {name: model.order.sorted(sort_elements(sort)) for name, sort in sorts.items()}
        self._elements = {
            item: f"{element_prefixes(sorts)[name]}{i}" for name in sorts for i, item in enumerate(ordered[name])
        }
        state = self._collect_lines(lambda: self._write_variables(types))
        body = self._collect_lines(lambda: self._write_behaviour([*actions], properties))
        assumptions = self._collect_lines(self._write_assumptions)
        self._expressions.constants |= translation.parameters.used_constants()
        for constant in self._expressions.constants:  # the instance needs the limits of their types
            self._constant_type_text(constant)
        instance = self._collect_lines(lambda: self._write_instance(sorts))
        assumptions += self._collect_lines(self._write_order_assumption)
        constants = self._collect_lines(lambda: self._write_constants(sorts))
        constants += self._collect_lines(self._write_distinctness)
        parts = [
            self._collect_lines(self._write_header),
            constants + assumptions,
            self._collect_lines(self._write_types),
            state,
        ]
        parts += [self._collect_lines(self._write_definitions), body, instance]
        all_lines = [line for part in parts if part for line in (*part, ("", None))][:-1]
        all_lines = [
            line for line, before in zip(all_lines, [("", None), *all_lines], strict=False) if line[0] or before[0]
        ]
        text = "".join(f"{line}\n" for line, _ in all_lines)
        by_name = {name: item for item, name in self._elements.items()}
        named = {self._names.value(constant, constant.word): constant for constant in self._expressions.constants}
        origins = [span for _, span in all_lines]
        typed = {name: self._expressions.constants[constant] for name, constant in named.items()}
        return WrittenSpec(text, origins, self._types, variables, by_name, actions, properties, named, sorts, typed)

    def _property_name(self, part: Property) -> str:
        """Return the name for a property. A part of a property does not take the name of another one."""
        return (
            self._names.declared_name(id(part), part.word)
            if part.word == part.origin
            else self._names.invent(part.word)
        )

    def _collect_lines(self, fill: Callable[[], None]) -> list[_Line]:
        self._lines = []
        fill()
        return self._lines

    def _add(self, doc: Doc, span: Span | None = None, depth: int = 0, *, whole: bool = False) -> None:
        """Add the lines of a document, after the author's comments for its place."""
        indent = INDENT * depth
        self._lines += ((indent + line, None) for line in self._comments.take(span, whole=whole))
        self._lines += ((line.rstrip(), span) for line in break_lines(doc, indent))

    # --- declarations -------------------------------------------------------------------------------

    def _write_header(self) -> None:
        root = self._model.modules.root
        first = next(
            (node for node in root.node.named_children if node.type not in ("header_line", "identifier")), root.node
        )
        self._lines += (
            (line, None) for line in self._comments.take(root.span(first) if first.type == "extends" else None)
        )
        self._add(f"spec {to_identifier(root.name)}", root.span(root.node.named_children[1]))
        for name in sorted(self._translation.left_out):
            self._add(f"# `{name}` of the module is left out.")

    def _write_constants(self, sorts: Mapping[str, Constant]) -> None:
        for name, sort in sorts.items():
            self._add(f"sort {name}", sort.span)
        for constant in self._expressions.constants:
            name = self._names.value(constant, constant.word)
            self._add(f"constant {name}: {self._constant_type_text(constant)}", constant.span)

    def _constant_type_text(self, constant: Constant) -> str:
        type_ = self._expressions.constants[constant]
        return self._types.text(type_, None if type_ == INT else constant)

    def _write_assumptions(self) -> None:
        for term, span in self._translation.assumptions:
            self._add(Group("assume ", self._expressions.formula(term)), span)
        if self._translation.fixed:
            self._add("# The translation depends on these settings of the configuration.")
        for term in self._translation.fixed:
            self._add(Group("assume ", self._expressions.formula(term)))

    def _write_order_assumption(self) -> None:
        """Assume the configured order if a formula has spelled it out. Any can, so this is written after all."""
        if is_order_written(self._translation.ty) and CONFIGURED_ORDER not in self._translation.fixed:
            self._add("# If several values fit a `CHOOSE`, another configuration can make it take another one.")
            self._add(Group("assume ", self._expressions.formula(CONFIGURED_ORDER)))

    def _write_distinctness(self) -> None:
        """Assume that the constants for model values differ, because the translation can depend on that."""
        constants = self._expressions.constants
        for a, b in combinations(
            (constant for constant in constants if constant.value == ModelValue(constant.word)), 2
        ):
            if constants[a] == constants[b]:
                self._add(f"assume {self._names.value(a, a.word)} != {self._names.value(b, b.word)}")

    def _write_types(self) -> None:
        if self._types.has_guesses:
            self._add(_GUESSES_COMMENT)
        for doc, span in self._types.docs:
            self._add(doc, span)

    def _write_variables(self, types: Mapping[str, str]) -> None:
        for name, span in self._model.variables.items():
            value = self._translation.start.values.get(name)
            type_ = self._translation.ty.variable_type(name)
            head = f"state {self._names.value(('variable', name), name)}: {types[name]} ="
            self._add(Group(head, Mark.GAP, self._expressions.code(value, type_).doc if value else "any"), span)

    def _write_definitions(self) -> None:
        for doc, span, measure in self._expressions.definitions.docs:
            start = len(self._lines)
            self._add(doc, span, whole=True)
            if measure:
                self._add(measure, span, 1)
            if len(self._lines) > start + 1:
                self._lines[start:] = [("", None), *self._lines[start:], ("", None)]

    def _write_instance(self, sorts: Mapping[str, Constant]) -> None:
        translation, expressions = self._translation, self._expressions
        rows: list[Doc] = [
            Group("constraint ", self._formula_text(term, is_step=level is Level.ACTION))
            for term, level in translation.constraints
        ]
        if translation.view:
            rows.append(Group("view ", comma_list(expressions.standalone_code(part).doc for part in translation.view)))
        sizes = [f"{name} = {len(sort_elements(sort))}" for name, sort in sorts.items()]
        values = [
            Group(f"{self._names.value(constant, constant.word)} = ", self._value_text(constant.value, type_))
            for constant, type_ in expressions.constants.items()
        ]
        limits = [f"{name} <= {limit}" for name, limit in self._types.limits.items()]
        self._add(f"instance {self._names.declared_name('instance', 'model')}")
        for row in (*sizes, *values, *limits, *rows, *["allow deadlock"] * (not self._model.config.check_deadlock)):
            self._add(row, None, 1)

    def _value_text(self, value: Any, type_: Type) -> Doc:
        ordered = self._model.order.sorted
        match type_[0]:
            case Sort():
                return self._elements[value]
            case SetOf(item):
                return comma_list((self._value_text(element, item) for element in ordered(value)), "{", "}")
            case Seq(item):
                return comma_list((self._value_text(element, item) for element in value), "[", "]")
            case Map(key, item) as member:
                table = {k: self._value_text(entries(value)[k], item) for k in ordered(entries(value))}
                if member.domain:
                    return comma_list((Group(self._value_text(k, key), " -> ", x) for k, x in table.items()), "[", "]")
                name = self._names.value("key of a constant", "key")
                cases = (Group(f"if {name} == {k} then ", x, " else ") for k, x in table.items())
                return Group(f"[{name} in {self._types.key_type_text(member)} -> ", *cases, "none]")
        return str(value).lower()

    # --- steps --------------------------------------------------------------------------------------

    def _write_behaviour(self, actions: Sequence[str], properties: Mapping[str, Property]) -> None:
        translation = self._translation
        if translation.start.conditions:
            self._add("initially")
            for term, span in translation.start.conditions:
                self._add(self._expressions.formula(term), span, 1, whole=True)
        for name, (case, statements) in zip(actions, translation.actions, strict=True):
            self._add("")
            with self._scope.block():
                parameters = [self._expressions.binding(*parameter) for parameter in case.parameters]
                self._add(comma_list(parameters, f"action {name}(", ")") if parameters else f"action {name}", case.span)
                self._write_block(statements, 1)
        self._add("")
        alone: set[int] = set()
        for fairness in translation.fairness:
            self._write_fairness(fairness, actions, alone)
        for name, property_ in properties.items():
            self._add("")
            self._write_property(name, property_)

    def _write_block(self, statements: Sequence[Statement], depth: int) -> None:
        with self._scope.block():
            for statement in statements:
                self._write_statement(statement, depth)
                self._scope.unbind_readers(variables_written([statement]))
        if not statements:
            self._add("skip", None, depth)

    def _write_statement(self, statement: Statement, depth: int) -> None:
        expressions, span = self._expressions, statement.span
        for named in self._pending_lets(statement.terms):
            value = expressions.standalone_code(self._share_costly(named.args[0])).doc
            self._add(
                Group(f"let {self._scope.bind(named, named.data.word)} =", Mark.GAP, value),
                named.data.span or span,
                depth,
            )
        terms = [*map(self._share_costly, statement.terms)]
        match statement.verb, statement.name:
            case Verb.LET, Local() as name:
                value = expressions.standalone_code(terms[0], name.type).doc
                self._add(Group(f"let {self._scope.bind(name)} =", Mark.GAP, value), span, depth)
            case Verb.PICK, Local() as name:
                self._add(Group("pick ", expressions.binding(name, terms[0])), span, depth)
            case Verb.ASSIGN, _:
                value = expressions.code(terms[1], terms[0].type).doc
                self._add(Group(expressions.place(terms[0]), " :=", Mark.GAP, value), span, depth, whole=True)
            case Verb.IF, _:
                self._write_if(statement, depth)
            case Verb.EITHER, _:
                choice = self._scope.bind(Local("choice", INT))
                last = len(statement.blocks)
                self._add(f"pick {choice} in 1..{last}", span, depth)
                for number, block in enumerate(statement.blocks, 1):
                    self._add(
                        "else" if number == last else f"{'el' * (number > 1)}if {choice} == {number}", None, depth
                    )
                    self._write_block(block, depth + 1)
            case _:
                word = "require " if statement.verb is Verb.REQUIRE else "assert "
                self._add(Group(word, expressions.formula(terms[0])), span, depth, whole=True)

    def _share_costly(self, term: Term) -> Term:
        """Return a term that evaluates its costly parts once. Definitions get those of `let` as arguments."""
        locals_ = {part: self._scope.as_local(part) for part in term.costly if part in self._scope.bound}
        return share_costly_terms(Substitution(terms=locals_)(term))

    def _pending_lets(self, terms: Iterable[Term]) -> Iterable[Term]:
        """Yield the unbound terms with names of `LET` that are evaluated anyway. Others become definitions."""
        parts = (part for term in terms for part in subterms(term, strict=True))
        return (part for part in parts if part.form is Form.NAMED and part.data.local and part not in self._scope.bound)

    def _write_if(self, statement: Statement, depth: int, word: str = "if") -> None:
        (test,), (yes, no) = statement.terms, statement.blocks
        if not yes and no:
            test, yes, no = logic.negation(test), no, yes
        self._add(
            Group(f"{word} ", self._expressions.formula(self._share_costly(test), Precedence.IMPLIES)),
            statement.span,
            depth,
        )
        self._write_block(yes, depth + 1)
        if len(no) == 1 and no[0].verb is Verb.IF and not any(self._pending_lets(no[0].terms)):
            self._write_if(no[0], depth, "elif")
        elif no:
            self._add("else", None, depth)
            self._write_block(no, depth + 1)

    # --- fairness and properties --------------------------------------------------------------------

    def _formula_text(self, term: Term, *, is_step: bool = False, precedence: Precedence = Precedence.BINDER) -> Doc:
        """Return the text of a formula about a state or a step.

        Only `old` shows that a formula is about steps, so each such formula gets it.
        """

        def render(formula: Term) -> Doc:
            with self._scope.block(is_step=is_step or bool(formula.next)):
                return self._expressions.formula(share_costly_terms(formula), precedence)

        if has_piece(doc := render(term), OLD) or term is TRUE or not (is_step or term.next):
            return doc
        name = min(term.next or self._model.variables)
        some = Term(Form.VARIABLE, self._translation.ty.variable_type(name), data=name)
        return render(Term(Form.AND, BOOL, (*logic.conjuncts(term), Term(Form.EQUAL, BOOL, (some, some), some.type))))

    def _forall_prefix(self, bounds: Bounds) -> Doc:
        return (
            Group("forall ", comma_list([self._expressions.binding(*bound) for bound in bounds]), ": ")
            if bounds
            else ""
        )

    def _write_fairness(self, fairness: Fairness, actions: Sequence[str], alone: set[int]) -> None:
        """Write a fairness condition. `alone` has the actions that already have a line such as `fair Send`."""
        word = "strongly fair" if fairness.is_strong else "fair"
        first = fairness.patterns[0]
        parameters = self._translation.actions[first.action][0].parameters
        bounds = dict(fairness.bounds)
        if not fairness.is_exact:
            self._add(_WEAKER_FAIRNESS_COMMENT)
        pairs = zip(first.arguments, parameters, strict=True)
        is_whole = all(name in bounds and is_same_term(bounds[name], among) for name, (_, among) in pairs)
        if len(fairness.patterns) == 1 and is_whole and first.condition is TRUE and first.action not in alone:
            alone.add(first.action)
            return self._add(f"{word} {actions[first.action]}", fairness.span)
        with self._scope.block():
            head = self._forall_prefix(fairness.bounds)
            steps = [
                part
                for pattern in fairness.patterns
                for part in (Mark.GAP, "or ", self._pattern_text(pattern, actions))
            ]
            return self._add(Group(head, f"{word} any ", *steps[2:]), fairness.span)

    def _pattern_text(self, pattern: Pattern, actions: Sequence[str]) -> Doc:
        with self._scope.block():
            bound, free = self._scope.bound, pattern.condition.free
            arguments = [
                bound.get(name) or (self._scope.bind(name) if name in free else "_") for name in pattern.arguments
            ]
            step = actions[pattern.action] + (f"({', '.join(arguments)})" if {*arguments} - {"_"} else "")
            return (
                step
                if pattern.condition is TRUE
                else Group(f"({step} where", Mark.GAP, self._formula_text(pattern.condition), ")")
            )

    def _write_property(self, name: str, property_: Property) -> None:
        self._add(f"{property_.kind.value} {name}", property_.span)
        for assumption in property_.assumptions:
            words = "always eventually " * (assumption.mode is Mode.RECURRING)
            self._add(Group(f"assuming {words}", self._formula_text(assumption.formula)), property_.span, 1)
        goals = [
            candidate
            for candidate in property_.goals
            if candidate.literal.formula is not TRUE or property_.kind is Kind.LIVENESS
        ]
        for goal in goals or [Goal(Literal(Mode.ALWAYS, TRUE), property_.span)]:
            if property_.kind is Kind.LIVENESS:
                self._add(self._goal_text(goal), goal.span, 1)
            else:
                self._add(
                    self._formula_text(goal.literal.formula, is_step=property_.kind is Kind.STEP),
                    goal.span,
                    1,
                    whole=True,
                )
        for goal in goals:
            if goal.ranking:
                self._write_ranking(name, goal.bounds, goal.ranking)

    def _write_ranking(self, name: str, bounds: Bounds, ranking: Ranking) -> None:
        self._add("")
        self._add(f"proof {name}", ranking.span)
        with self._scope.block():
            self._forall_prefix(bounds)  # it binds the names of the clause
            for number, each in enumerate(ranking.sets, 1):
                text = Group(
                    "decreases " * (number == 1), self._ranked_set_text(each), "," * (number < len(ranking.sets))
                )
                self._add(text, each.span, min(number, 2))
            if ranking.condition:
                self._add(Group("while ", self._formula_text(ranking.condition)), ranking.span, 1)
            for hint in ranking.least:
                with self._scope.block():
                    among, names = (
                        self._expressions.binder_set(hint.among),
                        ", ".join(map(self._scope.bind, hint.names)),
                    )
                    self._add(Group(f"least {names} in ", among, " by ", self._formula_text(hint.order)), hint.span, 1)

    def _ranked_set_text(self, ranked: RankedSet) -> Doc:
        with self._scope.block():
            names = [self._expressions.binding(*bound) for bound in ranked.bounds]
            names = names or [f"{self._scope.bind(Local('b', BOOL))} in Bool"]
            return Group("{", comma_list(names), " | ", self._formula_text(ranked.condition), "}")

    def _goal_text(self, goal: Goal) -> Doc:
        literal, operand = goal.literal, Precedence.IMPLIES
        with self._scope.block():
            head = self._forall_prefix(goal.bounds)
            if goal.initially is not None:
                head = Group(head, "initially ", self._formula_text(goal.initially, precedence=operand), ": ")
            if literal.premise is not None:
                head = Group(head, self._formula_text(literal.premise, precedence=operand), " ")
            return Group(head, f"{literal.mode.value} ", self._formula_text(literal.formula, precedence=operand))
