"""Elaboration of `instance` blocks: sizes, quorum families, constants, limits and expectations."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field, replace
from typing import NoReturn, assert_never, get_args

from quorate.language import ir
from quorate.language import types as t
from quorate.language.analyses.unbounded_types import unbounded_types_in
from quorate.language.elaborate.context import BrokenName, ElaborationFailed, EnumValue, Scope, TypeName
from quorate.language.elaborate.formulas import members, unions
from quorate.language.elaborate.formulas.arguments import Arguments
from quorate.language.elaborate.formulas.coercions import short_text
from quorate.language.elaborate.formulas.expressions import Expressions
from quorate.language.elaborate.formulas.name_resolution import fields_of
from quorate.language.elaborate.properties import DEADLOCK
from quorate.language.elaborate.scenarios import check_scenarios
from quorate.language.elaborate.type_trees import constant_integer
from quorate.language.elaborate.views import elaborate_view
from quorate.language.element_names import element_position, element_prefixes
from quorate.language.name_uses import Alternatives
from quorate.language.syntax import tree as s
from quorate.language.traverse import subterms
from quorate.source import Risky, Span

type Claims = Sequence[ir.Property | ir.Liveness]
LIMITS = ("crashes", "timeouts", "partitions", "messages")


def elaborate_instances(
    items: tuple[s.Declaration, ...], expressions: Expressions, properties: Claims, of_step: Callable[[], Scope]
) -> tuple[ir.InstanceDecl, ...]:
    """All instances of the file, in order. Reports errors."""
    found: dict[str, ir.InstanceDecl] = {}
    for item in items:
        if not isinstance(item, s.InstanceItem):
            continue
        if item.name.text in found:
            expressions.symbols.report_duplicate(item.name, found[item.name.text].span)
            continue
        found[item.name.text] = _InstanceElaborator(item, expressions, properties, of_step).run()
    return tuple(found.values())


@dataclass
class _InstanceSettings:
    """The settings of one instance so far, and the position of the first line for each name."""

    sizes: dict[str, int] = field(default_factory=dict)
    quorums: dict[str, ir.Majorities | ir.OfSize | ir.Listed] = field(default_factory=dict)
    constants: dict[str, ir.Expr | ir.Entries | ir.OfSize] = field(default_factory=dict)
    limits: dict[str, int] = field(default_factory=dict)
    expected: list[ir.Expected] = field(default_factory=list)
    only: list[str] | None = None
    unnamed: int = 0  # the lines `check without lemmas`
    allow_deadlock: bool = False
    allow_unchecked_errors: bool = False
    engine: ir.EngineName | None = None
    constraints: list[ir.Expr] = field(default_factory=list)
    view: ir.View | None = None
    scenarios: list[s.ScenarioBlock] = field(default_factory=list)
    places: dict[str, Span] = field(default_factory=dict)


class _InstanceElaborator:
    def __init__(
        self, item: s.InstanceItem, expressions: Expressions, properties: Claims, of_step: Callable[[], Scope]
    ) -> None:
        self.item, self.symbols, self.expressions, self.properties = item, expressions.symbols, expressions, properties
        self.report, self.of_step = expressions.report, of_step
        self.lines = _InstanceSettings()
        self.prefixes = element_prefixes(self.symbols.sort_names())

    def run(self) -> ir.InstanceDecl:
        for line in self.item.lines:
            with self.report.continue_after_failure():
                self._enter_line(line)
        self._check_expectations()
        lines = self.lines
        check_scenarios(lines.scenarios, self.symbols, lines.sizes, self.properties)
        return ir.InstanceDecl(
            self.item.name.text,
            self.item.name.span,
            sizes=tuple(lines.sizes.items()),
            quorums=tuple(lines.quorums.items()),
            constants=tuple(lines.constants.items()),
            limits=tuple(lines.limits.items()),
            expected=tuple(lines.expected),
            only=tuple(lines.only) if lines.only is not None else None,
            allow_deadlock=lines.allow_deadlock,
            engine=lines.engine,
            constraints=tuple(lines.constraints),
            implied_deadlock=lines.unnamed > 0 and (lines.only or []).count(DEADLOCK) == lines.unnamed,
            view=lines.view,
            allow_unchecked_errors=lines.allow_unchecked_errors,
        )

    def _enter_line(self, line: s.InstanceLine) -> None:
        lines = self.lines
        match line:
            case s.Setting():
                self._enter_setting(line)
            case s.QuorumOfSize(span, name):
                match self.symbols.lookup(name):
                    case ir.ConstantDecl(type=t.Set(item)):
                        self._check_once(name)
                        lines.constants[name.text] = self._elaborate_of_size(line, item)
                    case ir.ConstantDecl(type=other):
                        self._fail_not_constant(span, other)
                    case _:
                        lines.quorums[name.text] = self._elaborate_of_size(line, self._resolve_quorum_once(name).of)
            case s.QuorumListed():
                self._enter_listed_sets(line)
            case s.Limit(span, name, value) if name.text not in LIMITS and self._is_unbounded_type(name):
                self._check_once(name)
                lines.constants[name.text] = ir.Const(value, type=t.Int(), span=span)
            case s.Limit(_, name, value):
                if name.text not in LIMITS:
                    hint = "use `crashes`, `timeouts`, `partitions`, `messages` or the name of an unbounded type"
                    if isinstance(self.symbols.names.get(name.text), ir.VariableDecl):
                        hint = f"write `constraint {line.span.text}`"
                    self.symbols.fail_with_suggestion(
                        name, Alternatives(LIMITS), "Q0210", f"`{name.text}` is not a limit of an instance", hint
                    )
                self._check_once(name)
                lines.limits[name.text] = value
            case s.ExpectLine():
                lines.expected.append(self._elaborate_expectation(line))
            case s.CheckLine(_, names):
                lines.only = lines.only or []
                if not names:
                    others = (p.name for p in self.properties if p.kind not in ("assume", "terminal", "lemma"))
                    lines.only += [*others, DEADLOCK]
                    lines.unnamed += 1
                for word in names:
                    with self.report.continue_after_failure():
                        lines.only.append(self._resolve_checkable_property(word))
            case s.AllowDeadlock():
                lines.allow_deadlock = True
            case s.AllowUncheckedErrors():
                lines.allow_unchecked_errors = True
            case s.EngineLine(span, name):
                self._check_once(s.Word(span, "engine"))
                lines.engine = self._engine_name(name)
            case s.ConstraintLine(_, condition):
                lines.constraints.append(self._elaborate_constraint(condition))
            case s.ViewLine() | s.ViewWithoutLine():
                self._check_once(s.Word(line.span, "view"), "is written")
                lines.view = elaborate_view(line, self.expressions)
            case s.ScenarioBlock():
                lines.scenarios.append(line)
            case _:
                assert_never(line)

    def _engine_name(self, word: s.Word) -> ir.EngineName:
        if word.text == "native":  # stored specs have this name for it
            return "plain"
        names: tuple[ir.EngineName, ...] = get_args(ir.EngineName)
        for name in names:
            if name == word.text:
                return name
        hint = "use one of " + ", ".join(f"`{name}`" for name in names)
        self.symbols.fail_with_suggestion(word, Alternatives(names), "Q0210", f"`{word.text}` is not an engine", hint)

    def _is_unbounded_type(self, name: s.Word) -> bool:
        symbol = self.symbols.resolve(name)
        return isinstance(symbol, TypeName) and name.text in unbounded_types_in(symbol.type)

    def _elaborate_constraint(self, tree: s.ExprTree) -> ir.Expr:
        scope = self.of_step()
        found = self.expressions.check_boolean(tree, scope)
        if (ghost := scope.reads.ghost) is not None:
            hint = "use a `state` variable, or a field of a role"
            self.report.error("Q0404", "a constraint cannot depend on ghost state", ghost.at, hint, *ghost.notes)
        return replace(found, span=tree.span)

    def _check_once(self, word: s.Word, said: str = "is set") -> None:
        """Report a second line for the same name. `said` describes the line in the message."""
        if (first := self.lines.places.get(word.text + said)) is not None:
            note = ("the first one is here", first)
            self.report.error("Q0202", f"`{word.text}` {said} twice", word.span, Risky("delete one of them"), note)
        self.lines.places[word.text + said] = word.span

    # --- sizes, quorums and constants ---------------------------------------------------------------

    def _enter_setting(self, line: s.Setting) -> None:
        name, value = line.name, line.value
        symbol = self.symbols.resolve(name)
        match symbol:
            case TypeName(t.Sort() | t.Order(), alias=False):
                self._check_once(name)
                if not isinstance(value, s.Number) or value.value == 0:
                    message = f"the size of `{name.text}` must be a number greater than 0"
                    self.report.error("Q0212", message, value.span, f"write, for example, `{name.text} = 3`")
                if symbol.single and value.value != 1:
                    message = f"`{name.text}` is a single role, so it cannot have {value.value} nodes"
                    self.report.error("Q0440", message, value.span, Risky("delete this line"))
                self.lines.sizes[name.text] = value.value
            case TypeName(t.Quorum(family), alias=False):
                self._resolve_quorum_once(name)
                if not isinstance(value, s.Name) or value.text != "majority":
                    of = t.show(self.symbols.quorums[family].of)
                    hint = f"write `majority`, `2 of {of}`, or sets such as `{{{self._example_elements(of)}}}`"
                    self.report.error("Q0212", f"`{value.span.text}` is not a family of quorums", value.span, hint)
                self.lines.quorums[name.text] = ir.Majorities()
            case ir.ConstantDecl():
                self._check_once(name)
                self.lines.constants[name.text] = self._constant_value(value, symbol.type)
            case TypeName(type_) if name.text in unbounded_types_in(type_):
                hint = f"write `{name.text} <= {value.span.text}`"
                self.report.error("Q0210", f"`{name.text}` is an unbounded type, which needs `<=`", name.span, hint)
            case None if name.text in LIMITS:
                self.report.error(
                    "Q0210", f"`{name.text}` is a limit, which needs `<=`", name.span, f"write `{name.text} <= 1`"
                )
            case None:
                names = self.symbols.names.items()
                near = [n for n, known in names if isinstance(known, TypeName | ir.ConstantDecl)]
                self.symbols.fail_unknown_name(name, "sort, order, quorum or constant", near, "Q0210")
            case _:
                note = ("it is declared here", symbol.span)
                hint = "an instance sets sizes of sorts and orders, quorums and constants"
                self.report.error("Q0210", f"`{name.text}` cannot be set in an instance", name.span, hint, note)

    def _resolve_quorum_once(self, word: s.Word) -> ir.QuorumDecl:
        if isinstance(self.symbols.names.get(word.text), BrokenName):
            raise ElaborationFailed
        if word.text not in self.symbols.quorums:
            self.symbols.fail_unknown_name(word, "quorum", list(self.symbols.quorums), "Q0210")
        self._check_once(word)
        return self.symbols.quorums[word.text]

    def _elaborate_of_size(self, line: s.QuorumOfSize, item: t.Type) -> ir.OfSize:
        if line.of.text != t.show(item):
            message = f"`{line.name.text}` contains elements of `{t.show(item)}`, not of `{line.of.text}`"
            self.report.error("Q0212", message, line.of.span, f"write `{line.name.text} = … of {t.show(item)}`")
        self.symbols.lookup(line.of)
        return ir.OfSize(constant_integer(self.expressions, line.size, Scope(), f"the size of `{line.name.text}`"))

    def _enter_listed_sets(self, line: s.QuorumListed) -> None:
        """Sets of elements: the quorums of a family, or the value of a constant."""
        name = line.name
        symbol = self.symbols.lookup(name)
        family = isinstance(symbol, TypeName) and isinstance(symbol.type, t.Quorum)
        if symbol is not None and not family and len(line.members) == 1:
            items = tuple(_element_as_tree(word) for word in line.members[0])
            braces = items[0].span.to(items[-1].span)
            self._enter_setting(s.Setting(line.span, name, s.SetDisplay(braces, items)))
            return
        decl = self._resolve_quorum_once(name)
        sets: list[tuple[int, ...]] = []
        for words in line.members:
            sets.append(tuple(dict.fromkeys(self._element_position(word.text, decl.of, word.span) for word in words)))
        self.lines.quorums[name.text] = ir.Listed(tuple(dict.fromkeys(sets)))

    def _element_position(self, text: str, of: t.Type, span: Span) -> int:
        """The position of the element with this name in its sort or order."""
        prefix = self.prefixes[of.name] if isinstance(of, t.Sort) else ""
        place = element_position(text, prefix)
        if place is None:
            hint = f"the elements are {self._example_elements(t.show(of))}, …"
            self.report.error("Q0212", f"`{text}` is not an element of `{t.show(of)}`", span, hint)
        if isinstance(of, t.Sort):
            self.symbols.uses.record(s.Word(span, text), "element", of.name, of)
        return place

    def _example_elements(self, sort: str) -> str:
        prefix = self.prefixes.get(sort, "")
        return f"{prefix}0, {prefix}1"

    def _constant_value(self, tree: s.ExprTree, type_: t.Type) -> ir.Expr | ir.Entries:
        """The value of a constant, which may be a map with a value for each key."""
        match tree, type_:
            case s.MapDisplay(span, entries), t.Map(key, value):
                return ir.Entries(
                    tuple((self._literal_value(e.key, key), self._constant_value(e.value, value)) for e in entries),
                    span,
                )
            case s.MapDisplay(span), _:
                self._fail_not_constant(span, type_)
            case _:
                return self._literal_value(tree, type_)

    def _literal_value(self, tree: s.ExprTree, type_: t.Type) -> ir.Expr:
        """A literal, an enumerator, `none`, an element, or a record, set or sequence of these."""
        span = tree.span
        match tree, type_:
            case s.Name(text="none"), t.Option():
                return ir.NoneValue(type=type_, span=span)
            case _, t.Option(item):
                return ir.Lift(type=type_, span=span, operand=self._literal_value(tree, item))
            case _, t.Record() if (member := self._union_member_type(tree, type_)) != type_:
                return self.expressions.convert_to_type(self._literal_value(tree, member), type_)
            case s.Name(_, text), t.Sort() if text not in self.symbols.names:
                return ir.Const(type=type_, span=span, value=self._element_position(text, type_, span))
            case s.Number(_, value), t.Order():
                return ir.Const(type=type_, span=span, value=value)
            case s.SetDisplay(_, items), t.Set(item):
                values = tuple(self._literal_value(i, item) for i in items)
                return ir.SetLiteral(type=type_, span=span, items=values)
            case s.SeqDisplay(_, items), t.Seq(_, item):
                return ir.SeqLiteral(tuple(self._literal_value(i, item) for i in items), type=type_, span=span)
            case s.Apply(_, word, arguments), t.Record() if case := self.symbols.lookup_case(word, type_):
                given = unions.case_arguments(self.expressions, case, word, arguments, span)
                return unions.construct_case(
                    self.expressions, case, [self._literal_value(*each) for each in given], span
                )
            case s.Apply(_, word, arguments), t.Record(name) if word.text == name and not unions.union_declaration(
                self.expressions, type_
            ):
                self.symbols.uses.record(word)
                fields = fields_of(self.expressions, type_)
                arguments = Arguments(self.expressions, name, arguments, span).match_to_fields(fields)
                parts = tuple(self._literal_value(a, wanted) for a, (_, wanted) in zip(arguments, fields, strict=True))
                return ir.Construct(type=type_, span=span, fields=parts)
            case s.Name(_, text), t.Sort(sort) if text == sort:  # the node of a single role
                pass
            case s.MapImage(), t.Map():
                pass
            case _, t.Map() | t.Seq() | t.Quorum() | t.Sort() | t.Order():
                self._fail_not_constant(span, type_)
            case s.Name(_, text), _ if text not in self.symbols.names and text not in ("true", "false", "zero"):
                self._fail_not_constant(span, type_)
        scope = Scope()
        found = self.expressions.check(tree, type_, scope)
        if any(isinstance(e, ir.Read | ir.Call) for e in subterms(found)):
            self._fail_not_constant(span, type_)
        return found

    def _union_member_type(self, tree: s.ExprTree, type_: t.Type) -> t.Type:
        """The member of a union of types that a value is written for, or else the type itself."""
        for member in members.union_members(self.symbols, type_).values():
            match tree, member:
                case s.Name(_, text), t.Sort(sort) if text not in self.symbols.names:
                    if element_position(text, self.prefixes[sort]) is not None:
                        return member
                case s.Apply(_, word), _ if isinstance(named := self.symbols.lookup(word), TypeName | EnumValue):
                    if named.type == member or self.symbols.lookup_case(word, member):
                        return member
        return members.wanted_member_type(self.symbols, tree, type_) or type_

    def _fail_not_constant(self, span: Span, type_: t.Type) -> NoReturn:
        match type_:
            case t.Sort(name):
                hint = f"use an element of `{name}`: {self._example_elements(name)}, …"
            case t.Order(name):
                hint = f"use an element of `{name}`: 0, 1, …"
            case t.Int() | t.Range():
                hint = "write a number"
            case t.Bool():
                hint = "write `true` or `false`"
            case t.Enum(name):
                hint = "use one of " + ", ".join(f"`{value}`" for value in self.symbols.enums[name].values)
            case t.Map(key, _):
                hint = f"list a value for each `{t.show(key)}`: `[… -> …, … -> …]`"
            case t.Seq():
                hint = "list its items: `[…, …]`"
            case t.Quorum():
                hint = "delete the line: then all values that satisfy the assumptions are explored"
            case _:
                hint = "write a literal, an element, or a record or set of these"
        self.report.error(
            "Q0212", f"`{short_text(span)}` is not a constant value of type `{t.show(type_)}`", span, hint
        )

    # --- properties and expectations ----------------------------------------------------------------

    def _resolve_checkable_property(self, word: s.Word) -> str:
        names = [p.name for p in self.properties if p.kind not in ("assume", "terminal")]
        if word.text in [*names, DEADLOCK]:
            self.symbols.uses.record(word, "property")
            return word.text
        other = next((p for p in self.properties if p.name == word.text), None)
        if other is not None:
            note = ("it is declared here", other.span)
            message = f"`{word.text}` is {'an' if other.kind == 'assume' else 'a'} `{other.kind}`, which is not checked"
            self.report.error("Q0207", message, word.span, "delete it from this line: it always applies", note)
        self.symbols.fail_unknown_name(word, "property", [*names, DEADLOCK], "Q0207")

    def _elaborate_expectation(self, line: s.ExpectLine) -> ir.Expected:
        match line.kind, line.name, line.number:
            case "states" | "states up to symmetry", None, int(number):
                self._check_once(s.Word(line.span, "expect states"), "is written")
                return ir.ExpectStates(number, line.span, up_to_symmetry=line.kind != "states")
            case "violated" | "hunted", s.Word(text=text) as word, steps:
                self._resolve_checkable_property(word)
                if any(p.name == text and p.kind == "reachable" for p in self.properties):
                    message = f"`{text}` is a `reachable`, which cannot be violated"
                    self.report.error("Q0207", message, word.span, f"write `expect unreachable {text}`")
                self._check_once(word, "is expected to fail")
                return ir.ExpectViolated(text, steps, line.span, by_hunt=line.kind == "hunted")
            case "unreachable", s.Word(text=text) as word, None:
                names = [p.name for p in self.properties if p.kind == "reachable"]
                if text not in names:
                    self.symbols.fail_unknown_name(word, "`reachable` property", names, "Q0207")
                self.symbols.uses.record(word, "property")
                self._check_once(word, "is expected to be unreachable")
                return ir.ExpectUnreachable(text, line.span)
            case _:
                raise AssertionError(line)

    def _check_expectations(self) -> None:
        """Report expectations about properties that this instance does not check or decide."""
        hunted = any(isinstance(e, ir.ExpectViolated) and e.by_hunt for e in self.lines.expected)
        for expected in self.lines.expected:
            if hunted and not (isinstance(expected, ir.ExpectViolated) and expected.by_hunt):
                message = "this instance is for a hunt, so each of its expectations must end with `by hunt`"
                self.report.add("Q0213", message, expected.span, "move it to another instance")
            if isinstance(expected, ir.ExpectStates):
                continue
            name, only = expected.name, self.lines.only
            if only is not None and name not in only:
                hint = f"add `{name}` to the `check` line"
                self.report.add("Q0213", f"this instance does not check `{name}`", expected.span, hint)
            elif name == DEADLOCK and self.lines.allow_deadlock:
                message = "this instance expects a deadlock, but does not check for deadlocks"
                self.report.add("Q0213", message, expected.span, Risky("delete `allow deadlock`"))


def _element_as_tree(word: s.Word) -> s.Name | s.Number:
    """The name of an element as an expression. Elements of an order are numbers."""
    return s.Number(word.span, int(word.text)) if word.text.isdecimal() else s.Name(word.span, word.text)
