"""Calls of operators. Each becomes a named term, a routine for the types of its arguments, or its body."""

from collections.abc import Callable, Hashable, Sequence
from dataclasses import dataclass, replace

from quorate.tla.errors import Unsupported
from quorate.tla.resolve.closures import Closure
from quorate.tla.resolve.expressions import Binder, Definition, Expr, Level, Op
from quorate.tla.translate.expressions.parameters import Parameters
from quorate.tla.translate.expressions.recursions import as_fold
from quorate.tla.translate.operations import functions, sets
from quorate.tla.translate.operations.numbers import is_unbounded
from quorate.tla.translate.typed import logic
from quorate.tla.translate.typed.terms import UNDEFINED, Form, Local, Name, Routine, Term, subterms
from quorate.tla.translate.typed.types import EMPTY, INT, Type, Types, is_inhabited

_MAX_WIDENINGS = 20
_MAX_NESTED_RECURSIONS = 8
_MAX_LITERAL_SIZE = 2000


@dataclass
class _Recursion:
    """A recursive routine whose body is being translated, with the types that its own calls need."""

    definition: Definition
    routine: Routine
    types: list[Type]
    result: Type


class CallTranslator:
    """Translates the calls of one pass. `term` translates any expression.

    If it `keeps_settings_free`, a constant recursion is evaluated only if its settings are already fixed.
    """

    def __init__(self, ty: Types, parameters: Parameters, term: Callable[[Closure], Term]) -> None:
        self._ty, self._parameters, self._term = ty, parameters, term
        self.keeps_settings_free = False
        self._arguments: dict[Closure, Term] = {}
        self._named: dict[Hashable, tuple[Term, object]] = {}
        self._routines: dict[Hashable, tuple[Routine, object]] = {}
        self._entries: dict[Definition, Definition] = {}
        self._active: dict[Hashable, _Recursion] = {}

    def clear_caches(self) -> None:
        """Empty the caches, so that a refused part is refused again at its next use."""
        self._arguments, self._named, self._routines = {}, {}, {}

    def inlined_argument(self, word: str, closure: Closure) -> Term:
        """Return the term that a parameter stands for in an inlined body. A large one gets a name."""
        if closure not in self._arguments:
            term = self._term(closure)
            self._arguments[closure] = (
                with_name(Name(word, None, local=True), term) if term.size > logic.MAX_REPEATED_SIZE else term
            )
        return self._arguments[closure]

    def term(self, call: Closure) -> Term:
        """Translate a call as a parameter, a constant value, a named term, a routine or its inlined body."""
        definition, _ = call.operator()
        if parameter := self._parameters.term(definition):
            return parameter
        body = call.call_body()
        is_costly = not definition.parameters and not call.is_lazy_set() and self._parameters.values.is_costly(call)
        if (definition.is_recursive or is_costly) and (folded := self.fold_constant(call)):
            if not definition.parameters and not definition.facts.free:
                return self._named.setdefault(
                    definition, (with_name(Name(definition.name, definition.span, False), folded), None)
                )[0]
            return folded
        if definition.is_recursive and self._calls_itself(definition):
            return self._recursive_call(definition, body)
        if not definition.parameters:
            return self._named_body(definition, body)
        if definition.is_entry and _may_prime_parameter(definition, body):
            key = Local(definition.parameters[0].name, (value := self._term(call.parts[0])).type)
            return logic.let(key, value, self._term(call.apply_to(key.term))) if key.type else UNDEFINED
        return self._routine_call(definition, call, body) or self._term(body)

    def recursive_entry(self, application: Closure) -> Term | None:
        """Translate `f[k]` for a function that a recursion computes, or return None for any other.

        Like TLC, it does not compute the other entries.
        """
        call, key = application.expr.args
        definition = call.data if call.op is Op.CALL else None
        if not isinstance(definition, Definition) or not definition.is_recursive:
            return None
        if (whole := definition.body.args[1] if definition.is_entry else definition.body).op is not Op.FUNCTION:
            return None
        if application.is_constant or not self._calls_itself(definition):
            return None
        if definition not in self._entries:
            body = whole.derive(Op.APPLY, whole, Expr(Op.BOUND, (), whole.span, at := Binder("key")))
            if definition.is_entry:
                body = whole.derive(Op.IF, definition.body.args[0], body, whole.derive(Op.UNDEFINED))
            parameters = (*definition.parameters, at)
            self._entries[definition] = replace(definition, parameters=parameters, read=lambda: body, cached_facts=None)
        pointwise = Closure(Expr(Op.CALL, (*call.args, key), call.span, self._entries[definition]), application.env)
        return self._recursive_call(self._entries[definition], pointwise.call_body())

    def fold_constant(self, closure: Closure) -> Term | None:
        """Return the literal for a constant expression if its value is small, or else None."""
        is_free = self.keeps_settings_free and not closure.settings <= self._parameters.fixed.keys()
        if is_free and closure.expr.facts.recursions:
            return None
        value = self._parameters.values.value(closure)
        if value is None or len(repr(value)) > 20 * _MAX_LITERAL_SIZE:
            return None
        self._parameters.fix_evaluated(closure.settings)
        return self._parameters.literal(value)

    def _named_body(self, definition: Definition, body: Closure) -> Term:
        """Return the named term for a definition without parameters."""
        key = _cache_key(definition, body, ())
        if key not in self._named:  # the environment is stored, because the key has the addresses of its parts
            self._named[key] = (
                with_name(Name(definition.name, definition.span, definition.local), self._term(body)),
                body,
            )
        return self._named[key][0]

    def _routine_call(self, definition: Definition, call: Closure, body: Closure) -> Term | None:
        """Return the call of a routine, or None if the body needs an argument as it is written."""
        used = [name for name in definition.parameters if name in definition.body.facts.free]
        given = [body.env[name] for name in used]
        reads_both = call.level >= Level.ACTION and definition.facts.level > Level.CONSTANT
        if definition.name == "LAMBDA" or definition.setting or _may_prime_parameter(definition, body) or reads_both:
            return None
        if definition.body.op in (Op.LITERAL, Op.BOUND, Op.VARIABLE) or any(map(_is_operator_or_lazy_set, given)):
            return None
        arguments = [self._argument_term(meaning) for meaning in given]
        if not all(is_inhabited(argument.type) and not is_unbounded(argument) for argument in arguments):
            return None
        key = (_cache_key(definition, body, definition.parameters), *(argument.type for argument in arguments))
        if key not in self._routines:
            parameters = tuple(Local(name.name, argument.type) for name, argument in zip(used, arguments, strict=True))
            inside = {**body.env, **{name: parameter.term for name, parameter in zip(used, parameters, strict=True)}}
            result = self._term(Closure(body.expr, inside))
            self._routines[key] = Routine(definition.name, definition.span, parameters, result), body
        routine = self._routines[key][0]
        assert routine.body is not None
        if routine.body.open or routine.body.next or not is_inhabited(routine.body.type) or is_unbounded(routine.body):
            return None
        if self._ty.cautious:
            strict = {part.data for part in subterms(routine.body, strict=True) if part.form is Form.LOCAL}
            pairs = zip(routine.parameters, arguments, strict=True)
            if any(argument.args and name not in strict for name, argument in pairs):
                return None
        return logic.call(routine, arguments)

    def _argument_term(self, meaning: Closure | Term) -> Term:
        if isinstance(meaning, Term):
            return meaning
        if meaning not in self._arguments:
            self._arguments[meaning] = self._term(meaning)
        return self._arguments[meaning]

    # --- recursion ----------------------------------------------------------------------------------

    def _calls_itself(self, definition: Definition) -> bool:
        """Whether it calls itself without passing another recursion that is being translated. If not, it is inlined."""
        seen = {recursion.definition for recursion in self._active.values()}
        todo: list[Expr] = [definition.body]
        while todo:
            if (expr := todo.pop()).data is definition:
                return True
            if isinstance(expr.data, Definition) and expr.data not in seen and definition in expr.facts.recursions:
                seen.add(expr.data)
                todo.append(expr.data.body)
            todo += expr.args
        return False

    def _recursive_call(self, definition: Definition, body: Closure) -> Term:
        """Translate a call of a recursive definition, from outside or from within its own body."""
        used = [name for name in definition.parameters if not _is_operator(body.env[name])]
        undefined = {
            name: UNDEFINED for name in used if not self._argument_term(body.env[name]).type
        }  # TLC may not need these
        body = Closure(body.expr, {**body.env, **undefined})
        used = [name for name in used if name not in undefined]
        arguments = [self._argument_term(body.env[name]) for name in used]
        key = _cache_key(definition, body, used)
        operators = filter(_is_operator, body.env.values())
        captures = definition.facts.primes_names or any(operator.primes_names for operator in operators)
        captures &= any(argument.may_read_state for argument in arguments)
        if captures or len(self._active) > _MAX_NESTED_RECURSIONS:
            message = f"the recursion of `{definition.name}` is not supported here"
            raise Unsupported(message, definition.span, "pass primed values and no new operators as its arguments")
        if active := self._active.get(key):
            active.types = [
                self._ty.join(old, argument.type) for old, argument in zip(active.types, arguments, strict=True)
            ]
            return Term(Form.RECUR, active.result, tuple(arguments), active.routine) if active.result else UNDEFINED
        typed = (key, *(argument.type for argument in arguments))
        if typed not in self._routines:
            types = [argument.type for argument in arguments]
            self._routines[typed] = self._fixed_point(definition, body, used, types, key), body
        return logic.call(self._routines[typed][0], arguments)

    def _fixed_point(
        self, definition: Definition, body: Closure, used: Sequence[Binder], types: list[Type], key: Hashable
    ) -> Routine:
        """Translate the body of a recursion repeatedly, until the types of its parameters and result are stable."""
        result = EMPTY
        for _ in range(_MAX_WIDENINGS):
            parameters = tuple(Local(name.name, type_) for name, type_ in zip(used, types, strict=True))
            routine = Routine(definition.name, definition.span, parameters, None, is_recursive=True)
            self._active[key] = active = _Recursion(definition, routine, types, result)
            caches = self._named.copy(), self._routines.copy()
            try:
                inside = {
                    **body.env,
                    **{name: parameter.term for name, parameter in zip(used, parameters, strict=True)},
                }
                term = self._term(Closure(body.expr, inside))
            finally:
                del self._active[key]
                self._named, self._routines = caches  # new entries can depend on the types of this round
            if term.open - {routine}:
                message = f"`{definition.name}` is in a recursion within a recursion"
                self._ty.refusals.append(Unsupported(message, definition.span, "merge the operators into one"))
                return replace(routine, body=UNDEFINED, is_recursive=False)
            if active.types == types and self._ty.join(result, term.type) == result:
                term = as_fold(self._ty, routine, term) or term
                routine.body, routine.is_recursive = logic.as_type(term, result), bool(term.open)
                routine.measure = (
                    _guess_measure(self._ty, routine, term) if term.open and not self._ty.cautious else None
                )
                return routine
            types, result = active.types, self._ty.join(result, term.type)
        message = f"the values of `{definition.name}` are nested ever more deeply"
        raise Unsupported(message, definition.span, "types cannot be recursive")


def with_name(name: Name, term: Term) -> Term:
    """Return the term with a name, unless it is as short as that. A number keeps the name of its definition."""
    is_plain = not term.args and (term.type != INT or term.form is not Form.LITERAL)
    if is_plain or term.form is Form.NEXT or not is_inhabited(term.type):
        return term
    return Term(Form.NAMED, term.type, (term,), name)


def _cache_key(definition: Definition, body: Closure, without: Sequence[object]) -> Hashable:
    """Return a key for all that the body depends on, except for these parameters."""
    return definition, frozenset((name, id(meaning)) for name, meaning in body.env.items() if name not in without)


def _may_prime_parameter(definition: Definition, body: Closure) -> bool:
    """Whether the body can prime a parameter, itself or by an operator that it gets or captures."""
    return definition.facts.primes or any(meaning.primes for meaning in body.env.values() if _is_operator(meaning))


def _is_operator(meaning: Closure | Term) -> bool:
    return isinstance(meaning, Closure) and meaning.op is Op.LAMBDA


def _is_operator_or_lazy_set(meaning: Closure | Term) -> bool:
    return _is_operator(meaning) or (isinstance(meaning, Closure) and meaning.is_lazy_set())


def _guess_measure(ty: Types, routine: Routine, body: Term) -> Term | None:
    """Guess a number that each recursive call makes smaller. A call that does not is undefined, and so is noticed."""
    calls = [part for part in subterms(body) if part.data is routine]
    for position, parameter in enumerate(routine.parameters):
        passed = [call.args[position].without_names for call in calls]
        passed = [argument.args[0] if argument.form is Form.AS else argument for argument in passed]
        if all(argument.args and argument.args[0].data is parameter for argument in passed):
            forms = {
                (argument.form, argument.data if argument.form is Form.ARITHMETIC else None) for argument in passed
            }
            if forms == {(Form.MINUS, None)}:
                return sets.size(parameter.term)
            if forms == {(Form.TAIL, None)}:
                return functions.length(ty, parameter.term)
            if forms == {(Form.ARITHMETIC, "-")} and parameter.type == INT:
                return parameter.term
    return None
