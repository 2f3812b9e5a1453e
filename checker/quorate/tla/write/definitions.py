"""The `define` lines of the spec: routines, named terms, and helpers. A name that one captures becomes a parameter."""

from collections.abc import Callable, Hashable, Sequence
from typing import Protocol

from quorate.source import Span
from quorate.tla.errors import Unsupported
from quorate.tla.translate.operations import sets
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.definedness import after_evaluating
from quorate.tla.translate.typed.sharing import share_costly_terms
from quorate.tla.translate.typed.substitution import Substitution
from quorate.tla.translate.typed.terms import TRUE, Form, Local, Routine, Term, subterms
from quorate.tla.translate.typed.types import BOOL, INT, Interval, SetOf, Type, Types
from quorate.tla.write.declarations import Declarations
from quorate.tla.write.layout import Doc, Group, Mark, comma_list, flat_text
from quorate.tla.write.names import Names
from quorate.tla.write.ranges import without_sentinel
from quorate.tla.write.scope import Code, Precedence, Scope

_MAX_RECURSION_DEPTH = 200
"""The depth of a recursion for which no measure is known."""


class Printer(Protocol):
    """What writes the expressions of definitions."""

    ty: Types
    names: Names
    scope: Scope
    types: Declarations

    def code(self, term: Term, wanted: Type) -> Code: ...

    def standalone_code(self, term: Term, wanted: Type) -> Code: ...

    def binder_set(self, among: Term) -> Doc: ...


class Definitions:
    """Writes definitions and their uses. `docs` has each after those that it uses, with its place and measure."""

    def __init__(self, expressions: Printer) -> None:
        self._expressions = expressions
        self._scope = expressions.scope
        self._types = expressions.types
        self.docs: list[tuple[Doc, Span | None, Doc | None]] = []
        self._names: dict[Hashable, str] = {}
        self._routines: dict[Hashable, Routine] = {}
        self._fuel: dict[Routine, Local] = {}

    def write_named(self, term: Term, wanted: Type) -> Code | None:
        """Write the use of a named term, or its body if it cannot be defined. None if it first needs a conversion."""
        if term.next or term.open:
            return self._expressions.code(term.args[0], wanted)
        if term.type != wanted:
            return None
        if term in self._scope.bound:
            return Code(self._scope.bound[term])
        if not term.data.local and term.args[0].form is Form.RANGE and isinstance(sets.static_domain(term), Interval):
            return Code(self._cached_name(term, lambda: self._declare_range(term)))
        routine = self._routines.setdefault(term, Routine(term.data.word, term.data.span, (), term.args[0]))
        return self.write_call(Term(Form.CALL, term.type, (), routine))

    def _declare_range(self, term: Term) -> str:
        with self._scope.block(is_new=True):
            key = term.data.word, flat_text(self._expressions.binder_set(term.args[0]))
        if key not in self._names:
            self._names[key] = name = self._expressions.names.value(key, key[0])
            self._types.docs.append((f"type {name} = {key[1]}", term.data.span))
        return self._names[key]

    def write_let(self, term: Term, wanted: Type) -> Code:
        """Write a LET term. A value that is used several times becomes the argument of a definition."""
        (value, body), (name,), expressions = term.args, term.binds, self._expressions
        uses = sum(1 + (part.form is not Form.LOCAL) for part in subterms(body) if _is_use_of(part, name))
        if any(part.form is Form.PRIMED and name in part.free for part in subterms(body)):
            return self._let_as_binder(term, wanted)
        if not name.type or (
            value not in value.costly and not value.open and (uses < 2 or value.size <= logic.MAX_REPEATED_SIZE)
        ):
            return expressions.code(Substitution({name: value})(body), wanted)
        if body.open or body.next or (self._scope.is_step and body.reads and value.next):
            return self._let_as_binder(term, wanted)
        key = Term(Form.AS, wanted, (body,))
        if (term, wanted) not in self._routines:
            self._routines[term, wanted] = Routine(f"with_{name.word}", None, (name,), key)
        return self.write_call(Term(Form.CALL, wanted, (value,), self._routines[term, wanted]))

    def _let_as_binder(self, term: Term, wanted: Type) -> Code:
        """Write a LET term without a definition, as a name that ranges over the set of its one value."""
        (value, body), expressions = term.args, self._expressions
        only = Term(Form.SET, (SetOf(value.type),), (value,))
        if wanted == BOOL:
            return expressions.code(Term(Form.EXISTS, BOOL, (only, body), binds=term.binds), BOOL)
        results = expressions.standalone_code(
            sets.image([(term.binds[0], only)], logic.as_type(body, wanted)), (SetOf(wanted),)
        )
        with self._scope.block():
            name = self._scope.bind(Local("only", wanted))
        return Code(Group(f"max {name} in ", results.doc, " by 0"), Precedence.BINDER)

    def write_call(self, term: Term) -> Code:
        """Write the call of a routine, and define the routine at its first use."""
        routine, expressions = term.data, self._expressions
        assert routine.body is not None
        if routine.body.next or (self._scope.is_step and routine.body.reads):
            return expressions.code(self._call_without_primes(term), term.type)
        captured = sorted(routine.body.free.difference(routine.parameters), key=lambda local: local.serial)
        if routine not in self._names:
            self._define(routine, captured)
        pairs = zip(term.args, routine.parameters, strict=True)
        arguments = [expressions.code(argument, name.type).doc for argument, name in pairs]
        arguments += (self._scope.bound[local] for local in captured)
        if fuel := self._fuel.get(routine):
            arguments.append(
                f"{self._scope.bound[fuel]} - 1" if fuel in self._scope.bound else str(_MAX_RECURSION_DEPTH)
            )
        return Code(comma_list(arguments, f"{self._names[routine]}(", ")") if arguments else self._names[routine])

    def _call_without_primes(self, term: Term) -> Term:
        """Return a term for a call in a formula about a step, because a definition cannot read two states."""
        routine = term.data
        if not routine.is_recursive:
            inlined = Substitution(dict(zip(routine.parameters, term.args, strict=True)))(routine.body)
            return after_evaluating(self._expressions.ty, term.args, inlined)
        if routine.body.next:
            message = f"the recursion of `{routine.word}` reads primed variables"
            raise Unsupported(message, routine.span, "pass the primed values as arguments")
        names = [Local(name.word, argument.type) for name, argument in zip(routine.parameters, term.args, strict=True)]
        bounds = [
            (name, Term(Form.SET, (SetOf(name.type),), (argument,)))
            for name, argument in zip(names, term.args, strict=True)
        ]
        results = sets.image(bounds, Term(Form.CALL, term.type, tuple(local.term for local in names), routine))
        return sets.choose_any(Local("only", term.type), results, TRUE)

    def _define(self, routine: Routine, captured: Sequence[Local]) -> None:
        """Write the definition of a routine. Copies of a routine share it if their text is the same."""
        expressions, scope, body = self._expressions, self._scope, routine.body
        assert body is not None
        if routine.is_recursive:
            self._names[routine] = self._choose_name(routine)
            self._fuel |= {} if routine.measure else {routine: Local("fuel", INT)}
        with scope.block(is_new=True):
            parameters = [*routine.parameters, *captured, *filter(None, [self._fuel.get(routine)])]
            heads = [
                f"{scope.bind(parameter)} in {self._parameter_type(parameter.type, parameter.word)}"
                for parameter in parameters
            ]
            code = expressions.code(share_costly_terms(body), body.type)
            result = (
                f": {self._types.text(body.type, None, routine.word)}"
                if code.needs_type or routine.is_recursive
                else ""
            )
            measure = (
                expressions.code(routine.measure or parameters[-1].term, INT).doc if routine.is_recursive else None
            )
        if (key := (routine.word, *heads, result, flat_text(code.doc))) not in self._names:
            self._names[key] = name = self._names.get(routine) or self._choose_name(routine)
            head = comma_list(heads, f"define {name}(", ")") if heads else f"define {name}"
            decreases = measure and Group("decreases ", measure)
            self.docs.append((Group(Group(head, f"{result} ="), Mark.BREAK, code.doc), routine.span, decreases))
        self._names[routine] = self._names[key]

    def _choose_name(self, routine: Routine) -> str:
        names = self._expressions.names
        word = routine.word.removeprefix("\\")
        return names.value(routine, word) if routine.span else names.invent(word)

    def _parameter_type(self, type_: Type, hint: str) -> str:
        text = self._types.text(type_, None, hint if len(hint) > 2 else "")
        return self._types.name(type_) if text.endswith("]?") else text

    def force_type(self, code: Code, type_: Type) -> Code:
        """Wrap an expression in a call or a constructor that gives it the type that it needs."""
        if len(type_) > 1 and without_sentinel(self._expressions.ty, type_) == type_:
            return Code(Group(f"{self._types.text(type_)}(", code.doc, ")"))

        def make() -> str:
            name = self._expressions.names.invent(f"as{self._types.label(type_)}")
            with self._scope.block(is_new=True):
                value = self._scope.bind(Local("x", type_))
            self.docs.append((f"define {name}({value} in {self._parameter_type(type_, '')}) = {value}", None, None))
            return name

        return Code(Group(f"{self._cached_name(('as', self._types.text(type_)), make)}(", code.doc, ")"))

    def write_undefined(self, type_: Type) -> Code:
        """Write an expression of this type whose evaluation fails."""
        plain = without_sentinel(self._expressions.ty, type_)

        def make() -> str:
            name = self._expressions.names.invent(f"no{self._types.label(plain)}")
            self.docs.append((f"define {name}: {self._types.text(plain)}? = none", None, None))
            return name

        return Code(
            f"the {self._cached_name(('no', self._types.text(plain)), make)}", Precedence.PREFIX, plain != type_
        )

    def _cached_name(self, key: Hashable, make: Callable[[], str]) -> str:
        if key not in self._names:
            self._names[key] = make()
        return self._names[key]


def _is_use_of(term: Term, name: Local) -> bool:
    """Whether the term is the name, or a definition that captures it."""
    if term.form in (Form.CALL, Form.RECUR):
        return name in term.data.body.free
    return term.form in (Form.LOCAL, Form.NAMED) and name in term.free
