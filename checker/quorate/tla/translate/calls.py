"""Calls of operators. Each becomes a named term, a routine for the types of its arguments, or its body."""

from __future__ import annotations

from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, replace

from quorate.tla.errors import Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Level, Op
from quorate.tla.translate import functions, logic, sets
from quorate.tla.translate.numbers import is_endless
from quorate.tla.translate.parameters import Parameters
from quorate.tla.translate.recursions import as_fold
from quorate.tla.translate.terms import UNDEFINED, Form, Local, Name, Routine, Term, subterms
from quorate.tla.translate.types import EMPTY, INT, Type, Types, is_inhabited

_MOST_WIDENINGS = 20
_MOST_NESTED = 8
_LARGEST_LITERAL = 2000


@dataclass
class _Recursion:
    """A recursive routine whose body is being translated, with the types that its own calls need."""

    definition: Definition
    routine: Routine
    types: list[Type]
    result: Type


class Calls:
    """Translates the calls of one pass. `term` translates any expression."""

    def __init__(self, ty: Types, parameters: Parameters, term: Callable[[Closure], Term]) -> None:
        self._ty, self._parameters, self._term = ty, parameters, term
        self._arguments: dict[Closure, Term] = {}
        self._named: dict[Hashable, tuple[Term, object]] = {}
        self._routines: dict[Hashable, tuple[Routine, object]] = {}
        self._entries: dict[Definition, Definition] = {}
        self._active: dict[Hashable, _Recursion] = {}

    def forget(self) -> None:
        """Empties the caches, so that a refused part is refused again at its next use."""
        self._arguments, self._named, self._routines = {}, {}, {}

    def argument(self, word: str, closure: Closure) -> Term:
        """What a parameter stands for in a body that is inlined."""
        if closure not in self._arguments:
            term = self._term(closure)
            self._arguments[closure] = named(Name(word, None, local=True), term) if term.size > logic.SMALL else term
        return self._arguments[closure]

    def term(self, call: Closure) -> Term:
        definition, _ = call.operator()
        if parameter := self._parameters.term(definition):
            return parameter
        body = call.entered()
        is_costly = not definition.parameters and not call.is_unlisted() and self._parameters.values.is_costly(call)
        if (definition.is_recursive or is_costly) and (folded := self.folded(call)):
            if not definition.parameters and not definition.facts.free:
                return self._named.setdefault(
                    definition, (named(Name(definition.name, definition.span, False), folded), None)
                )[0]
            return folded
        if definition.is_recursive and self._calls_itself(definition):
            return self._recursive(definition, body)
        if not definition.parameters:
            return self._constant(definition, body)
        if definition.is_entry and _primes(definition, body):
            key = Local(definition.parameters[0].name, (value := self._term(call.parts[0])).type)
            return logic.let(key, value, self._term(call.applied(key.term))) if key.type else UNDEFINED
        return self._by_routine(definition, call, body) or self._term(body)

    def entry(self, application: Closure) -> Term | None:
        """One entry of a function that a recursion computes. Like TLC, it does not compute the others."""
        call, key = application.expr.args
        definition = call.data if call.op is Op.CALL else None
        if not isinstance(definition, Definition) or not definition.is_recursive:
            return None
        if (whole := definition.body.args[1] if definition.is_entry else definition.body).op is not Op.FUNCTION:
            return None
        if application.is_constant or not self._calls_itself(definition):
            return None
        if definition not in self._entries:
            body = whole.derived(Op.APPLY, whole, Expr(Op.BOUND, (), whole.span, at := Binder("key")))
            if definition.is_entry:
                body = whole.derived(Op.IF, definition.body.args[0], body, whole.derived(Op.UNDEFINED))
            parameters = (*definition.parameters, at)
            self._entries[definition] = replace(definition, parameters=parameters, read=lambda: body, known_facts=None)
        pointwise = Closure(Expr(Op.CALL, (*call.args, key), call.span, self._entries[definition]), application.env)
        return self._recursive(self._entries[definition], pointwise.entered())

    def folded(self, closure: Closure) -> Term | None:
        """A constant expression as its value, if that is small."""
        value = self._parameters.values.value(closure)
        if value is None or len(repr(value)) > 20 * _LARGEST_LITERAL:
            return None
        self._parameters.fix(closure.settings)
        return self._parameters.literal(value)

    def _constant(self, definition: Definition, body: Closure) -> Term:
        key = _identity(definition, body, ())
        if key not in self._named:  # the environment is kept, because the key has the addresses of its parts
            self._named[key] = named(Name(definition.name, definition.span, definition.local), self._term(body)), body
        return self._named[key][0]

    def _by_routine(self, definition: Definition, call: Closure, body: Closure) -> Term | None:
        """The call of a routine, unless the body needs an argument as it is written."""
        used = [name for name in definition.parameters if name in definition.body.facts.free]
        given = [body.env[name] for name in used]
        reads_both = call.level >= Level.ACTION and definition.facts.level > Level.CONSTANT
        if definition.name == "LAMBDA" or definition.setting or _primes(definition, body) or reads_both:
            return None
        if definition.body.op in (Op.LITERAL, Op.BOUND, Op.VARIABLE) or any(map(_is_static, given)):
            return None
        arguments = [self._given(each) for each in given]
        if not all(is_inhabited(each.type) and not is_endless(each) for each in arguments):
            return None
        key = (_identity(definition, body, definition.parameters), *(each.type for each in arguments))
        if key not in self._routines:
            parameters = tuple(Local(name.name, each.type) for name, each in zip(used, arguments, strict=True))
            inside = {**body.env, **{name: each.term for name, each in zip(used, parameters, strict=True)}}
            result = self._term(Closure(body.expr, inside))
            self._routines[key] = Routine(definition.name, definition.span, parameters, result), body
        routine = self._routines[key][0]
        assert routine.body is not None
        if routine.body.open or routine.body.next or not is_inhabited(routine.body.type) or is_endless(routine.body):
            return None
        if self._ty.cautious:
            strict = {each.data for each in subterms(routine.body, strict=True) if each.form is Form.LOCAL}
            pairs = zip(routine.parameters, arguments, strict=True)
            if any(each.args and name not in strict for name, each in pairs):
                return None
        return logic.call(routine, arguments)

    def _given(self, meaning: Closure | Term) -> Term:
        if isinstance(meaning, Term):
            return meaning
        if meaning not in self._arguments:
            self._arguments[meaning] = self._term(meaning)
        return self._arguments[meaning]

    # --- recursion ----------------------------------------------------------------------------------

    def _calls_itself(self, definition: Definition) -> bool:
        """Whether it does so without passing another recursion that is being translated. If not, it is inlined."""
        seen = {each.definition for each in self._active.values()}
        todo: list[Expr] = [definition.body]
        while todo:
            if (expr := todo.pop()).data is definition:
                return True
            if isinstance(expr.data, Definition) and expr.data not in seen and definition in expr.facts.recursions:
                seen.add(expr.data)
                todo.append(expr.data.body)
            todo += expr.args
        return False

    def _recursive(self, definition: Definition, body: Closure) -> Term:
        used = [name for name in definition.parameters if not _is_operator(body.env[name])]
        undefined = {name: UNDEFINED for name in used if not self._given(body.env[name]).type}  # TLC may not need these
        body, used = Closure(body.expr, {**body.env, **undefined}), [name for name in used if name not in undefined]
        arguments = [self._given(body.env[name]) for name in used]
        key = _identity(definition, body, used)
        operators = filter(_is_operator, body.env.values())
        captures = definition.facts.primes_names or any(each.primes_names for each in operators)
        captures &= any(each.may_read_state for each in arguments)
        if captures or len(self._active) > _MOST_NESTED:
            message = f"the recursion of `{definition.name}` is not supported here"
            raise Unsupported(message, definition.span, "pass primed values and no new operators as its arguments")
        if active := self._active.get(key):
            active.types = [self._ty.join(old, each.type) for old, each in zip(active.types, arguments, strict=True)]
            return Term(Form.RECUR, active.result, tuple(arguments), active.routine) if active.result else UNDEFINED
        typed = (key, *(each.type for each in arguments))
        if typed not in self._routines:
            types = [each.type for each in arguments]
            self._routines[typed] = self._fixed_point(definition, body, used, types, key), body
        return logic.call(self._routines[typed][0], arguments)

    def _fixed_point(
        self, definition: Definition, body: Closure, used: Sequence[Binder], types: list[Type], key: Hashable
    ) -> Routine:
        result = EMPTY
        for _ in range(_MOST_WIDENINGS):
            parameters = tuple(Local(name.name, type_) for name, type_ in zip(used, types, strict=True))
            routine = Routine(definition.name, definition.span, parameters, None, is_recursive=True)
            self._active[key] = active = _Recursion(definition, routine, types, result)
            known = self._named.copy(), self._routines.copy()
            try:
                inside = {**body.env, **{name: each.term for name, each in zip(used, parameters, strict=True)}}
                term = self._term(Closure(body.expr, inside))
            finally:
                del self._active[key]
                self._named, self._routines = known  # new entries can depend on the types of this round
            if term.open - {routine}:
                message = f"`{definition.name}` is in a recursion within a recursion"
                self._ty.refusals.append(Unsupported(message, definition.span, "merge the operators into one"))
                return replace(routine, body=UNDEFINED, is_recursive=False)
            if active.types == types and self._ty.join(result, term.type) == result:
                term = as_fold(self._ty, routine, term) or term
                routine.body, routine.is_recursive = logic.as_type(term, result), bool(term.open)
                routine.measure = _measure(self._ty, routine, term) if term.open and not self._ty.cautious else None
                return routine
            types, result = active.types, self._ty.join(result, term.type)
        message = f"the values of `{definition.name}` are nested ever more deeply"
        raise Unsupported(message, definition.span, "types cannot be recursive")


def named(name: Name, term: Term) -> Term:
    """The term with a name, unless it is as short as that. A number keeps the name of its definition."""
    is_plain = not term.args and (term.type != INT or term.form is not Form.LITERAL)
    if is_plain or term.form is Form.NEXT or not is_inhabited(term.type):
        return term
    return Term(Form.NAMED, term.type, (term,), name)


def _identity(definition: Definition, body: Closure, without: Sequence[object]) -> Hashable:
    """What the body depends on, except for these parameters."""
    return definition, frozenset((name, id(meaning)) for name, meaning in body.env.items() if name not in without)


def _primes(definition: Definition, body: Closure) -> bool:
    """Whether the body can prime a parameter, itself or by an operator that it gets or captures."""
    return definition.facts.primes or any(each.primes for each in body.env.values() if _is_operator(each))


def _is_operator(meaning: Closure | Term) -> bool:
    return isinstance(meaning, Closure) and meaning.op is Op.LAMBDA


def _is_static(meaning: Closure | Term) -> bool:
    return _is_operator(meaning) or (isinstance(meaning, Closure) and meaning.is_unlisted())


def _measure(ty: Types, routine: Routine, body: Term) -> Term | None:
    """A guess at what each call makes smaller. A call that does not is undefined, and so is noticed."""
    calls = [each for each in subterms(body) if each.data is routine]
    for position, parameter in enumerate(routine.parameters):
        passed = [each.args[position].unnamed for each in calls]
        passed = [each.args[0] if each.form is Form.AS else each for each in passed]
        if all(each.args and each.args[0].data is parameter for each in passed):
            forms = {(each.form, each.data if each.form is Form.ARITHMETIC else None) for each in passed}
            if forms == {(Form.MINUS, None)}:
                return sets.size(parameter.term)
            if forms == {(Form.TAIL, None)}:
                return functions.length(ty, parameter.term)
            if forms == {(Form.ARITHMETIC, "-")} and parameter.type == INT:
                return parameter.term
    return None
