"""Renames the labels, routines and local variables whose names are ambiguous, since a module has only one scope."""

from collections import Counter
from dataclasses import replace
from enum import IntEnum

from quorate.source import Span, did_you_mean
from quorate.support.frozen import frozen
from quorate.tla.errors import BadAlgorithm
from quorate.tla.pluscal import syntax as s
from quorate.tla.pluscal.expressions import Expression
from quorate.tla.pluscal.reading import Renaming
from quorate.tla.pluscal.tokens import Token


class _Kind(IntEnum):
    """Names are changed in this order. The value is a suffix of last resort."""

    GLOBAL = 0
    LABEL = 1
    PROCEDURE = 2
    PROCESS = 3
    PROCESS_VARIABLE = 4
    PROCEDURE_VARIABLE = 5
    PARAMETER = 6

    @property
    def noun(self) -> str:
        return "variable" if self is _Kind.GLOBAL else self.name.lower().replace("_", " ")


@frozen
class _Symbol:
    """A declared name. `owner` is the name of the routine that declares it, or is empty."""

    kind: _Kind
    name: Token
    owner: str


def make_names_unique(algorithm: s.Algorithm) -> tuple[s.Algorithm, list[Renaming]]:
    """Return the algorithm with unique names, and the changes. Raises BadAlgorithm."""
    symbols = _list_symbols(algorithm)
    _check_declarations(symbols, {*algorithm.control_variables, *(["self"] if algorithm.processes else [])})
    uses = Counter(symbol.name.text for symbol in symbols)
    new_names = dict[_Symbol, str]()
    for symbol in sorted(symbols, key=lambda symbol: symbol.kind):
        name, suffix = symbol.name.text, iter(f"_{symbol.owner}")
        uses[name] -= 1
        while uses[name] and symbol.kind is not _Kind.GLOBAL:
            name += next(suffix, str(symbol.kind.value))
        uses[name] += 1
        new_names[symbol] = name

    foreign_uses = dict[str, Span]()

    def rename_routine[AnyRoutine: s.Routine](routine: AnyRoutine) -> AnyRoutine:
        return _Renamer(algorithm, routine, new_names, foreign_uses).rename_routine(routine)

    renamed = replace(
        algorithm,
        main=algorithm.main and rename_routine(algorithm.main),
        procedures=tuple(map(rename_routine, algorithm.procedures)),
        processes=tuple(map(rename_routine, algorithm.processes)),
    )
    changed = ((symbol, name) for symbol, name in new_names.items() if name != symbol.name.text)
    return renamed, [_describe_renaming(symbol, name, foreign_uses) for symbol, name in changed]


def _describe_renaming(symbol: _Symbol, new: str, foreign_uses: dict[str, Span]) -> Renaming:
    old, is_variable = symbol.name.text, _is_variable(symbol)
    return Renaming(
        symbol.kind.noun, old, new, symbol.owner, is_variable, foreign_uses.get(old) if is_variable else None
    )


def _list_symbols(algorithm: s.Algorithm) -> list[_Symbol]:
    symbols = [_Symbol(_Kind.GLOBAL, binding.name, "") for binding in algorithm.variables]
    for routine in algorithm.routines:
        owner = "" if routine is algorithm.main else routine.name.text
        if isinstance(routine, s.Procedure):
            symbols.append(_Symbol(_Kind.PROCEDURE, routine.name, ""))
            symbols += (_Symbol(_Kind.PROCEDURE_VARIABLE, binding.name, owner) for binding in routine.variables)
            symbols += (_Symbol(_Kind.PARAMETER, binding.name, owner) for binding in routine.parameters)
        elif isinstance(routine, s.Process):
            symbols.append(_Symbol(_Kind.PROCESS, routine.name, ""))
            symbols += (_Symbol(_Kind.PROCESS_VARIABLE, binding.name, owner) for binding in routine.variables)
        symbols += (_Symbol(_Kind.LABEL, label.name, owner) for label in routine.labels)
    return symbols


def _is_variable(symbol: _Symbol) -> bool:
    return symbol.kind not in (_Kind.LABEL, _Kind.PROCEDURE, _Kind.PROCESS)


def _check_declarations(symbols: list[_Symbol], reserved_variables: set[str]) -> None:
    declared = set[tuple[str, str, _Kind]]()
    for symbol in symbols:
        name = symbol.name.text
        kind = _Kind.GLOBAL if _is_variable(symbol) else symbol.kind
        if (_is_variable(symbol) and name in reserved_variables) or (kind is _Kind.LABEL and name in (s.DONE, s.ERROR)):
            raise BadAlgorithm(f"the translation needs the name `{name}`", symbol.name.span, "rename this")
        if (name, symbol.owner, kind) in declared or (_is_variable(symbol) and (name, "", kind) in declared):
            raise BadAlgorithm(f"there is already a {kind.noun} `{name}`", symbol.name.span, "rename one of them")
        declared.add((name, symbol.owner, kind))


class _Renamer:
    """Applies the new names that one routine sees, and adds the names that it does not declare to `foreign_uses`."""

    def __init__(
        self, algorithm: s.Algorithm, routine: s.Routine, new_names: dict[_Symbol, str], foreign_uses: dict[str, Span]
    ) -> None:
        self._foreign_uses = foreign_uses
        self._declared = {symbol.name: name for symbol, name in new_names.items() if symbol.kind is not _Kind.LABEL}
        self._variables = {binding.name.text: self._declared[binding.name] for binding in routine.declarations}
        self._assignable = {name for symbol, name in new_names.items() if _is_variable(symbol)}
        self._assignable.update(["stack"] if algorithm.procedures else [])
        self._procedures = {procedure.name.text: self._declared[procedure.name] for procedure in algorithm.procedures}
        labels = {label.name for label in routine.labels}
        self._labels = {s.DONE: s.DONE, s.ERROR: s.ERROR}
        self._labels.update((symbol.name.text, name) for symbol, name in new_names.items() if symbol.name in labels)

    def rename_routine[AnyRoutine: s.Routine](self, routine: AnyRoutine) -> AnyRoutine:
        name = Token(self._declared.get(routine.name, routine.name.text), routine.name.span)
        routine = replace(
            routine, name=name, variables=self._rename_bindings(routine.variables), body=self._rename_body(routine.body)
        )
        if isinstance(routine, s.Procedure):
            return replace(routine, parameters=self._rename_bindings(routine.parameters))
        return routine

    def _rename_variable(self, name: Token) -> Token:
        if name.text in self._variables:
            return Token(self._variables[name.text], name.span)
        self._foreign_uses.setdefault(name.text, name.span)
        return name

    def _rename_expression(self, expression: Expression) -> Expression:
        return expression.substitute(self._rename_variable)

    def _rename_bindings(self, bindings: tuple[s.Binding, ...]) -> tuple[s.Binding, ...]:
        return tuple(
            replace(b, name=self._rename_variable(b.name)) for b in s.map_bindings(bindings, self._rename_expression)
        )

    def _rename_label(self, name: Token) -> Token:
        if name.text not in self._labels:
            hint = did_you_mean(name.text, self._labels) or "`goto` cannot leave its process or procedure"
            raise BadAlgorithm(f"there is no label `{name.text}` here", name.span, hint)
        return Token(self._labels[name.text], name.span)

    def _rename_assigned(self, name: Token) -> Token:
        if (variable := self._rename_variable(name)).text not in self._assignable:
            hint = did_you_mean(name.text, {*self._variables, *self._assignable}) or "declare it after `variables`"
            raise BadAlgorithm(f"`{name.text}` is not a variable of the algorithm", name.span, hint)
        return variable

    def _rename_body(self, body: s.Body) -> s.Body:
        return tuple(map(self._rename_statement, body))

    def _rename_statement(self, statement: s.Statement) -> s.Statement:
        label = statement.label and replace(statement.label, name=self._rename_label(statement.label.name))
        statement = replace(s.map_expressions(statement, self._rename_expression), label=label)
        match statement:
            case s.Compound(bodies=bodies):
                return replace(statement, bodies=tuple(map(self._rename_body, bodies)))
            case s.Assign(assignments=assignments):
                renamed = (
                    replace(assignment, variable=self._rename_assigned(assignment.variable))
                    for assignment in assignments
                )
                return replace(statement, assignments=tuple(renamed))
            case s.Goto(target=target):
                return replace(statement, target=self._rename_label(target))
            case s.Call(procedure=name, then=then):
                then = replace(then, target=self._rename_label(then.target)) if isinstance(then, s.Goto) else then
                return replace(statement, procedure=Token(self._procedures[name.text], name.span), then=then)
        return statement
