"""The text of a whole spec."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import combinations

from quorate.language.element_names import element_prefixes
from quorate.source import Span
from quorate.tla.resolve.expressions import Level
from quorate.tla.translate import logic
from quorate.tla.translate.cases import Case
from quorate.tla.translate.fairness import Bounds, Fairness, Pattern
from quorate.tla.translate.parameters import CONFIGURED_ORDER, elements
from quorate.tla.translate.properties import Goal, Kind, Property
from quorate.tla.translate.sharing import with_lets
from quorate.tla.translate.statements import Statement, Verb, writes
from quorate.tla.translate.substitution import Substitution
from quorate.tla.translate.temporal import Literal, Mode
from quorate.tla.translate.terms import TRUE, Constant, Form, Local, Term, same, subterms
from quorate.tla.translate.translation import Translation
from quorate.tla.translate.types import BOOL, INT
from quorate.tla.values import ModelValue, Value
from quorate.tla.write.comments import Comments
from quorate.tla.write.declarations import Declarations
from quorate.tla.write.expressions import OLD, Expressions, Style
from quorate.tla.write.layout import INDENT, Doc, Group, Mark, has_word, lines, listed
from quorate.tla.write.names import Names, identifier
from quorate.tla.write.ordering import is_order_written
from quorate.tla.write.ranges import Ranges
from quorate.tla.write.scope import Precedence

_GUESSES = "# Ranges such as `0..3` are guesses from sampled states. If a step leaves one, that is an error: widen it."
_WEAKER = "# This may be weaker than the module's fairness, which can also ask for steps that no action here takes."

_Line = tuple[str, Span | None]


@dataclass
class Written:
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
    settings: Mapping[Constant, Value] = field(default_factory=dict)


def write(translation: Translation, ranges: Ranges, style: Style) -> Written:
    return _Writer(translation, ranges, style).written()


class _Writer:
    def __init__(self, translation: Translation, ranges: Ranges, style: Style) -> None:
        self._translation, self._model = translation, translation.model
        texts = [
            *{
                each.text.code: each.text for each in self._model.modules.by_name.values() if not each.in_library
            }.values()
        ]
        self._names = Names({word for text in texts for word in re.findall(r"\w+", text.code)})
        self._expressions = Expressions(translation.ty, self._names, ranges, style)
        self._scope, self._types, self._comments = self._expressions.scope, self._expressions.types, Comments(texts)
        self._lines: list[_Line] = []

    def written(self) -> Written:
        translation, names, model = self._translation, self._names, self._model
        sorts = {names.own(("setting", name), name): sort for name, sort in translation.parameters.sorts.items()}
        names.sorts = [*sorts]
        variables = {names.value(("variable", name), name): name for name in model.variables}
        properties = {self._property_name(each): each for each in translation.properties}
        types = {name: self._types.text(translation.ty.variable(name), name, name) for name in model.variables}
        actions: dict[str, Case] = {}
        for case, _ in translation.actions:
            labels = self._types.atoms.keys() - actions.keys()
            actions[names.own(id(case), case.word, may_share=labels)] = case
        ordered = {name: model.order.sorted(elements(sort)) for name, sort in sorts.items()}
        self._elements = {
            item: f"{element_prefixes(sorts)[name]}{i}" for name in sorts for i, item in enumerate(ordered[name])
        }
        state = self._section(lambda: self._state(types))
        body = self._section(lambda: self._behaviour([*actions], properties))
        assumptions = self._section(self._assumptions)
        self._expressions.constants |= translation.parameters.used()
        instance = self._section(lambda: self._instance(sorts))
        assumptions += self._section(self._assumed_order)
        constants = self._section(lambda: self._constants(sorts)) + self._section(self._distinct_elements)
        parts = [self._section(self._head), constants + assumptions, self._section(self._declarations), state]
        parts += [self._section(self._definitions), body, instance]
        found = [line for part in parts if part for line in (*part, ("", None))][:-1]
        found = [line for line, before in zip(found, [("", None), *found], strict=False) if line[0] or before[0]]
        text = "".join(f"{line}\n" for line, _ in found)
        by_name = {name: item for item, name in self._elements.items()}
        named = {self._names.value(each, each.word): each for each in self._expressions.constants}
        origins = [span for _, span in found]
        return Written(text, origins, self._types, variables, by_name, actions, properties, named, sorts)

    def _property_name(self, part: Property) -> str:
        """A part of a property does not take the name of another one."""
        return self._names.own(id(part), part.word) if part.word == part.origin else self._names.invented(part.word)

    def _section(self, fill: Callable[[], None]) -> list[_Line]:
        self._lines = []
        fill()
        return self._lines

    def _add(self, doc: Doc, span: Span | None = None, depth: int = 0, *, whole: bool = False) -> None:
        indent = INDENT * depth
        self._lines += ((indent + line, None) for line in self._comments.take(span, whole=whole))
        self._lines += ((line.rstrip(), span) for line in lines(doc, indent))

    # --- declarations -------------------------------------------------------------------------------

    def _head(self) -> None:
        root = self._model.modules.root
        first = next(
            (each for each in root.node.named_children if each.type not in ("header_line", "identifier")), root.node
        )
        self._lines += (
            (line, None) for line in self._comments.take(root.span(first) if first.type == "extends" else None)
        )
        self._add(f"spec {identifier(root.name)}", root.span(root.node.named_children[1]))
        for name in sorted(self._translation.left_out):
            self._add(f"# `{name}` of the module is left out.")

    def _constants(self, sorts: Mapping[str, Constant]) -> None:
        for name, sort in sorts.items():
            self._add(f"sort {name}", sort.span)
        for constant, type_ in self._expressions.constants.items():
            self._add(
                f"constant {self._names.value(constant, constant.word)}: {self._types.text(type_)}", constant.span
            )

    def _assumptions(self) -> None:
        for term, span in self._translation.assumptions:
            self._add(Group("assume ", self._expressions.formula(term)), span)
        if self._translation.fixed:
            self._add("# The translation depends on these settings of the configuration.")
        for term in self._translation.fixed:
            self._add(Group("assume ", self._expressions.formula(term)))

    def _assumed_order(self) -> None:
        """Any formula can spell out the order, so this is written after all of them."""
        if is_order_written(self._translation.ty) and CONFIGURED_ORDER not in self._translation.fixed:
            self._add("# If several values fit a `CHOOSE`, another configuration can make it take another one.")
            self._add(Group("assume ", self._expressions.formula(CONFIGURED_ORDER)))

    def _distinct_elements(self) -> None:
        """Model values differ, and the translation can depend on that."""
        constants = self._expressions.constants
        for a, b in combinations((each for each in constants if each.value == ModelValue(each.word)), 2):
            if constants[a] == constants[b]:
                self._add(f"assume {self._names.value(a, a.word)} != {self._names.value(b, b.word)}")

    def _declarations(self) -> None:
        if self._types.has_guesses:
            self._add(_GUESSES)
        for doc, span in self._types.docs:
            self._add(doc, span)

    def _state(self, types: Mapping[str, str]) -> None:
        for name, span in self._model.variables.items():
            value, type_ = self._translation.start.values.get(name), self._translation.ty.variable(name)
            head = f"state {self._names.value(('variable', name), name)}: {types[name]} ="
            self._add(Group(head, Mark.GAP, self._expressions.code(value, type_).doc if value else "any"), span)

    def _definitions(self) -> None:
        for doc, span, measure in self._expressions.definitions.docs:
            start = len(self._lines)
            self._add(doc, span, whole=True)
            if measure:
                self._add(measure, span, 1)
            if len(self._lines) > start + 1:
                self._lines[start:] = [("", None), *self._lines[start:], ("", None)]

    def _instance(self, sorts: Mapping[str, Constant]) -> None:
        translation, expressions = self._translation, self._expressions
        rows: list[Doc] = [
            Group("constraint ", self._formula(term, is_step=level is Level.ACTION))
            for term, level in translation.constraints
        ]
        if translation.view:
            rows.append(Group("view ", listed(expressions.closed(each).doc for each in translation.view)))
        sizes = [f"{name} = {len(elements(sort))}" for name, sort in sorts.items()]
        values = [
            Group(f"{self._names.value(each, each.word)} = ", self._value(each.value)) for each in expressions.constants
        ]
        limits = [f"{name} <= {most}" for name, most in self._types.limits.items()]
        self._add(f"instance {self._names.own('instance', 'model')}")
        for row in (*sizes, *values, *limits, *rows, *["allow deadlock"] * (not self._model.config.check_deadlock)):
            self._add(row, None, 1)

    def _value(self, value: Value) -> Doc:
        if isinstance(value, frozenset):
            return listed(map(self._value, self._model.order.sorted(value)), "{", "}")
        return self._elements[value] if isinstance(value, ModelValue) else str(value).lower()

    # --- steps --------------------------------------------------------------------------------------

    def _behaviour(self, actions: Sequence[str], properties: Mapping[str, Property]) -> None:
        translation = self._translation
        if translation.start.conditions:
            self._add("initially")
            for term, span in translation.start.conditions:
                self._add(self._expressions.formula(term), span, 1, whole=True)
        for name, (case, statements) in zip(actions, translation.actions, strict=True):
            self._add("")
            with self._scope.block():
                parameters = [self._expressions.binding(*each) for each in case.parameters]
                self._add(listed(parameters, f"action {name}(", ")") if parameters else f"action {name}", case.span)
                self._block(statements, 1)
        self._add("")
        alone: set[int] = set()
        for fairness in translation.fairness:
            self._fairness(fairness, actions, alone)
        for name, property_ in properties.items():
            self._add("")
            self._property(name, property_)

    def _block(self, statements: Sequence[Statement], depth: int) -> None:
        with self._scope.block():
            for statement in statements:
                self._statement(statement, depth)
                self._scope.forget(writes([statement]))
        if not statements:
            self._add("skip", None, depth)

    def _statement(self, statement: Statement, depth: int) -> None:
        expressions, span = self._expressions, statement.span
        for named in self._unbound(statement.terms):
            value = expressions.closed(self._shared(named.args[0])).doc
            self._add(
                Group(f"let {self._scope.bind(named, named.data.word)} =", Mark.GAP, value),
                named.data.span or span,
                depth,
            )
        terms = [*map(self._shared, statement.terms)]
        match statement.verb, statement.name:
            case Verb.LET, Local() as name:
                value = expressions.closed(terms[0], name.type).doc
                self._add(Group(f"let {self._scope.bind(name)} =", Mark.GAP, value), span, depth)
            case Verb.PICK, Local() as name:
                self._add(Group("pick ", expressions.binding(name, terms[0])), span, depth)
            case Verb.ASSIGN, _:
                value = expressions.code(terms[1], terms[0].type).doc
                self._add(Group(expressions.place(terms[0]), " :=", Mark.GAP, value), span, depth, whole=True)
            case Verb.IF, _:
                self._if(statement, depth)
            case Verb.EITHER, _:
                choice, last = self._scope.bind(Local("choice", INT)), len(statement.blocks)
                self._add(f"pick {choice} in 1..{last}", span, depth)
                for number, block in enumerate(statement.blocks, 1):
                    self._add(
                        "else" if number == last else f"{'el' * (number > 1)}if {choice} == {number}", None, depth
                    )
                    self._block(block, depth + 1)
            case _:
                word = "require " if statement.verb is Verb.REQUIRE else "assert "
                self._add(Group(word, expressions.formula(terms[0])), span, depth, whole=True)

    def _shared(self, term: Term) -> Term:
        """Definitions get the costly values that `let` has named as arguments."""
        known = {each: self._scope.local(each) for each in term.costly if each in self._scope.bound}
        return with_lets(Substitution(terms=known)(term))

    def _unbound(self, terms: Iterable[Term]) -> Iterable[Term]:
        """The terms with names of `LET` that are evaluated anyway. Others become definitions."""
        parts = (each for term in terms for each in subterms(term, strict=True))
        return (each for each in parts if each.form is Form.NAMED and each.data.local and each not in self._scope.bound)

    def _if(self, statement: Statement, depth: int, word: str = "if") -> None:
        (test,), (yes, no) = statement.terms, statement.blocks
        if not yes and no:
            test, yes, no = logic.negation(test), no, yes
        self._add(
            Group(f"{word} ", self._expressions.formula(self._shared(test), Precedence.IMPLIES)), statement.span, depth
        )
        self._block(yes, depth + 1)
        if len(no) == 1 and no[0].verb is Verb.IF and not any(self._unbound(no[0].terms)):
            self._if(no[0], depth, "elif")
        elif no:
            self._add("else", None, depth)
            self._block(no, depth + 1)

    # --- fairness and properties --------------------------------------------------------------------

    def _formula(self, term: Term, *, is_step: bool = False, precedence: Precedence = Precedence.BINDER) -> Doc:
        """Only `old` shows that a formula is about steps, so each such formula gets it."""

        def written(formula: Term) -> Doc:
            with self._scope.block(is_step=is_step or bool(formula.next)):
                return self._expressions.formula(with_lets(formula), precedence)

        if has_word(found := written(term), OLD) or term is TRUE or not (is_step or term.next):
            return found
        name = min(term.next or self._model.variables)
        some = Term(Form.VARIABLE, self._translation.ty.variable(name), data=name)
        return written(Term(Form.AND, BOOL, (*logic.conjuncts(term), Term(Form.EQUAL, BOOL, (some, some), some.type))))

    def _for_each(self, bounds: Bounds) -> Doc:
        return Group("forall ", listed([self._expressions.binding(*each) for each in bounds]), ": ") if bounds else ""

    def _fairness(self, fairness: Fairness, actions: Sequence[str], alone: set[int]) -> None:
        word, first = "strongly fair" if fairness.is_strong else "fair", fairness.patterns[0]
        parameters, bounds = self._translation.actions[first.action][0].parameters, dict(fairness.bounds)
        if not fairness.is_exact:
            self._add(_WEAKER)
        pairs = zip(first.arguments, parameters, strict=True)
        is_whole = all(name in bounds and same(bounds[name], among) for name, (_, among) in pairs)
        if len(fairness.patterns) == 1 and is_whole and first.condition is TRUE and first.action not in alone:
            alone.add(first.action)
            return self._add(f"{word} {actions[first.action]}", fairness.span)
        with self._scope.block():
            head = self._for_each(fairness.bounds)
            steps = [part for each in fairness.patterns for part in (Mark.GAP, "or ", self._pattern(each, actions))]
            return self._add(Group(head, f"{word} any ", *steps[2:]), fairness.span)

    def _pattern(self, pattern: Pattern, actions: Sequence[str]) -> Doc:
        with self._scope.block():
            bound, free = self._scope.bound, pattern.condition.free
            arguments = [
                bound.get(each) or (self._scope.bind(each) if each in free else "_") for each in pattern.arguments
            ]
            step = actions[pattern.action] + (f"({', '.join(arguments)})" if {*arguments} - {"_"} else "")
            return (
                step
                if pattern.condition is TRUE
                else Group(f"({step} where", Mark.GAP, self._formula(pattern.condition), ")")
            )

    def _property(self, name: str, property_: Property) -> None:
        self._add(f"{property_.kind.value} {name}", property_.span)
        for each in property_.assumptions:
            words = "always eventually " * (each.mode is Mode.RECURRING)
            self._add(Group(f"assuming {words}", self._formula(each.formula)), property_.span, 1)
        goals = [
            each for each in property_.goals if each.literal.formula is not TRUE or property_.kind is Kind.LIVENESS
        ]
        for goal in goals or [Goal(Literal(Mode.ALWAYS, TRUE), property_.span)]:
            if property_.kind is Kind.LIVENESS:
                self._add(self._goal(goal), goal.span, 1)
            else:
                self._add(
                    self._formula(goal.literal.formula, is_step=property_.kind is Kind.STEP), goal.span, 1, whole=True
                )

    def _goal(self, goal: Goal) -> Doc:
        literal, operand = goal.literal, Precedence.IMPLIES
        with self._scope.block():
            head = self._for_each(goal.bounds)
            if goal.initially is not None:
                head = Group(head, "initially ", self._formula(goal.initially, precedence=operand), ": ")
            if literal.premise is not None:
                head = Group(head, self._formula(literal.premise, precedence=operand), " ")
            return Group(head, f"{literal.mode.value} ", self._formula(literal.formula, precedence=operand))
