"""Expands the macros of an algorithm."""

from collections.abc import Iterable, Mapping
from dataclasses import replace

from quorate.source import Span, did_you_mean
from quorate.tla.errors import BadAlgorithm, TooLarge
from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.cursor import Cursor
from quorate.tla.pluscal.expressions import Expression, Group
from quorate.tla.pluscal.parser import MAX_DEPTH
from quorate.tla.pluscal.tokens import Token

MAX_TOKENS = 500_000


def expand_macros(algorithm: s.Algorithm) -> s.Algorithm:
    """Replace each call of a macro by its body. Raises a Refusal."""
    expander = _Expander(algorithm)
    expander.check_least_size(statement for routine in algorithm.routines for statement in s.walk(routine.body))
    return algorithm.with_bodies(lambda routine: expander.expand(routine.body, {}, (), 0))


def check_argument_count(name: Token, expected: int, given: int) -> None:
    if given != expected:
        message = f"`{name.text}` takes {expected} argument{'s' * (expected != 1)}, but gets {given}"
        raise BadAlgorithm(message, name.span, "give one for each parameter")


class _Expander:
    def __init__(self, algorithm: s.Algorithm) -> None:
        self._procedures = {procedure.name.text for procedure in algorithm.procedures}
        self._macros: dict[str, s.Macro] = {}
        self._token_count = 0
        self._least_sizes: dict[str, int] = {}
        for macro in algorithm.macros:
            if self._macros.setdefault(macro.name.text, macro) is not macro:
                raise BadAlgorithm(f"there are two macros `{macro.name.text}`", macro.name.span, "rename one of them")
            for statement in s.walk(macro.body):
                if statement.label or isinstance(statement, s.While):
                    what, span = (
                        ("a label", statement.label.name.span) if statement.label else ("`while`", statement.span)
                    )
                    raise BadAlgorithm(f"a macro cannot contain {what}", span, "use a procedure")

    def check_least_size(self, statements: Iterable[s.Statement]) -> None:
        """Raise TooLarge if the statements are too long even with short arguments. This expands no macro."""
        total = 0
        for statement in statements:
            _check_limits(total := total + self._least_size(statement, 0), 0, statement.span)

    def _least_size(self, statement: s.Statement, depth: int) -> int:
        """Return the tokens that a statement has at least, with the macro that it calls, but without its bodies."""
        size = 1

        def count(expression: Expression) -> Expression:
            nonlocal size
            size += expression.size
            return expression

        s.map_expressions(statement, count)
        if not isinstance(statement, s.MacroCall) or (name := statement.macro.text) not in self._macros:
            return size
        if name not in self._least_sizes and depth < MAX_DEPTH:
            self._least_sizes[name] = 0  # the expansion refuses a macro that calls itself
            self._least_sizes[name] = sum(self._least_size(each, depth + 1) for each in s.walk(self._macros[name].body))
        return size + self._least_sizes.get(name, 0)

    def expand(
        self, body: s.Body, arguments: Mapping[str, Expression], calls: tuple[s.MacroCall, ...], depth: int
    ) -> s.Body:
        """Expand a body that is inside the `calls`, of which the last has these arguments."""
        statements = list[s.Statement]()
        for original in body:
            self._count_tokens(1, depth, original.span)
            statement = s.map_expressions(original, lambda expression: self._substitute(expression, arguments))
            match statement:
                case s.MacroCall():
                    statements += self._expand_call(statement, calls, depth)
                    continue
                case s.Compound(bodies=bodies):
                    expanded = (self.expand(inner, arguments, calls, depth + 1) for inner in bodies)
                    statement = replace(statement, bodies=tuple(expanded))
                case s.Assign(assignments=assignments):
                    statement = replace(statement, assignments=tuple(_retarget(a, arguments) for a in assignments))
                case s.Assert() if calls:
                    statement = replace(statement, called_at=calls[0].span)
            statements.append(statement)
        return tuple(statements)

    def _expand_call(self, call: s.MacroCall, calls: tuple[s.MacroCall, ...], depth: int) -> s.Body:
        name = call.macro.text
        if (macro := self._macros.get(name)) is None:
            hint = f"write `call {name}(…)`" if name in self._procedures else did_you_mean(name, self._macros)
            raise BadAlgorithm(f"there is no macro `{name}`", call.span, hint or "define it before the procedures")
        if any(outer.macro.text == name for outer in calls):
            raise BadAlgorithm(f"the macro `{name}` calls itself", call.span, "use a procedure")
        check_argument_count(call.macro, len(macro.parameters), len(call.arguments))
        arguments = dict(zip((parameter.text for parameter in macro.parameters), call.arguments, strict=True))
        first, *rest = self.expand(macro.body, arguments, (*calls, call), depth + 1)
        return replace(first, label=call.label), *rest

    def _substitute(self, expression: Expression, arguments: Mapping[str, Expression]) -> Expression:
        def replace_parameter(name: Token) -> Token | Group:
            if (argument := arguments.get(name.text)) is None:
                return name
            return Token(argument.only_token.text, name.span) if argument.only_token else Group(argument, name.span)

        result = expression.substitute(replace_parameter) if arguments else expression
        self._count_tokens(result.size, 0, expression.span)
        return result

    def _count_tokens(self, tokens: int, depth: int, span: Span) -> None:
        self._token_count += tokens
        _check_limits(self._token_count, depth, span)


def _check_limits(tokens: int, depth: int, span: Span) -> None:
    """Raise TooLarge if an expansion is too long or too deep."""
    if tokens > MAX_TOKENS or depth > MAX_DEPTH:
        limit = f"{MAX_DEPTH} levels" if depth > MAX_DEPTH else f"{MAX_TOKENS:,} tokens"
        raise TooLarge(f"with its macros expanded, the algorithm has more than {limit}", span, "use procedures")


def _retarget(assignment: s.Assignment, arguments: Mapping[str, Expression]) -> s.Assignment:
    """Replace an assigned parameter by its argument."""
    parameter = assignment.variable
    if (argument := arguments.get(parameter.text)) is None:
        return assignment
    if (target := _split_target(argument)) is None:
        message = f"the macro assigns to `{parameter.text}`, but this argument is not a variable"
        raise BadAlgorithm(message, argument.span, "give a variable, or a part of one such as `x[i]`")
    name, selectors = target
    return s.Assignment(Token(name, parameter.span), selectors + assignment.selectors, assignment.value)


def _split_target(argument: Expression) -> tuple[str, tuple[Expression, ...]] | None:
    """Return the variable and the selectors of an expression such as `x[i].f`."""
    first, *rest = argument.items
    target = _split_target(first.inner) if isinstance(first, Group) else (first.text, ()) if first.is_name else None
    tokens = [item if isinstance(item, Token) else Token("0", item.span) for item in rest]
    cursor = Cursor([*tokens, Token("", argument.span)])
    selectors = list[Expression]()
    while cursor.is_at(".", "["):
        length = len(cursor.read_selector().items)
        selectors.append(Expression(tuple(rest[:length])))
        rest = rest[length:]
    return None if target is None or rest else (target[0], (*target[1], *selectors))
