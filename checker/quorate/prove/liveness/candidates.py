"""Candidates for the sets of a ranking, as text: from variables, messages that are not sent yet, and guards."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator, Sequence

from quorate.interpret.spans import span_text
from quorate.language import ir
from quorate.language import types as ty

Candidate = tuple[str, str]
"""The binders of a set, and its condition."""

_Bound = Sequence[tuple[str, ty.Type]]


class CandidateGenerator:
    """The candidates for one clause. The front end must check them, because some are not valid."""

    def __init__(self, spec: ir.Spec, clause: ir.LeadsTo) -> None:
        self.spec = spec
        self.named = [*((b.name, b.type) for b in clause.binders), *((c.name, c.type) for c in spec.constants)]
        self.variables = [v for v in spec.variables if v.kind != "ghost" and " " not in v.name]
        taken = {*dict(self.named), *(v.name for v in spec.variables), *(d.name for d in spec.definitions)}
        self.fresh = [name for name in (*"xyz", *(f"x{n}" for n in range(len(taken) + 9))) if name not in taken]

    def generate_all(self) -> Iterator[Candidate]:
        """All candidates, the simple ones first."""
        for variable in self.variables:
            yield from self.candidates_from_value(variable.name, variable.type, ())
        for message in self.spec.messages:
            yield from self.candidates_from_unsent(message)
        for action in self.spec.actions:
            if action.fairness is not None and action.role is None:
                yield from self.candidates_from_guards(action)

    def combine_with_domains(self, bound: _Bound, *conditions: str) -> Iterator[Candidate]:
        """The conditions with each choice of finite domains. Without a name, the set has at most one element."""
        for binders in itertools.product(
            *([f"{name} in {d}" for d in self.finite_domains(type_)] for name, type_ in bound)
        ):
            yield from ((", ".join(binders) or f"{self.fresh[0]} in {{true}}", each) for each in conditions)

    def finite_domains(self, type_: ty.Type) -> Iterator[str]:
        subsets = [ty.Set(type_), *(ty.Quorum(q.name) for q in self.spec.quorums if q.of == type_)]
        yield from (f"{{{name}}}" for name, other in self.named if other == type_)
        yield from (name for name, other in self.named if other in subsets)
        if isinstance(type_, ty.Sort | ty.Enum) or any(ty.show(type_) == a.role for a in self.spec.actions):
            yield ty.show(type_)

    def terms_of_type(self, type_: ty.Type) -> Iterator[str]:
        """The values of a type that need no bound name."""
        yield from (name for name, other in self.named if other == type_)
        for variable in self.variables:
            match variable.type:
                case ty.Map(key, value) if value in (type_, ty.Option(type_)):
                    yield from (_entry_text(variable.name, name) for name, other in self.named if other == key)
                case other if other == type_:
                    yield variable.name

    def candidates_from_value(self, value: str, type_: ty.Type, bound: _Bound) -> Iterator[Candidate]:
        new = self.fresh[len(bound)]
        match type_:
            case ty.Map(key, item) if len(bound) < 2:
                yield from self.candidates_from_value(
                    f"{value}[{new}]" if bound else _entry_text(value, new), item, (*bound, (new, key))
                )
            case ty.Bool():
                yield from self.combine_with_domains(bound, value, f"not {value}")
            case ty.Option():
                yield from self.combine_with_domains(bound, f"{value} == none", f"{value} != none")
            case ty.Enum(name):
                for member in next(enum.values for enum in self.spec.enums if enum.name == name):
                    yield from self.combine_with_domains(bound, f"{value} == {member}", f"{value} != {member}")
            case ty.Set(item):
                yield from self.combine_with_domains(
                    (*bound, (new, item)), f"{new} in {value}", f"{new} not in {value}"
                )
            case ty.Order(name):
                for binders, between in self.combine_with_domains(
                    bound, *(f"{value} <= {new} <= {end}" for end in self.terms_of_type(type_))
                ):
                    yield (f"{binders}, " if bound else "") + f"{new} in {name}", between

    def candidates_from_unsent(self, message: ir.MessageDecl) -> Iterator[Candidate]:
        ends = [*zip(self.fresh, message.layout[len(message.fields) :], strict=False)]
        route = "".join(f" {word} {name}" for name, (word, _) in ends)
        for fields in itertools.product(*([*self.terms_of_type(type_), "_"] for _, type_ in message.fields)):
            pattern = f"({', '.join(fields)})" if fields else ""
            yield from self.combine_with_domains(
                [(name, type_) for name, (_, type_) in ends], f"not sent {message.name}{pattern}{route}"
            )

    def candidates_from_guards(self, action: ir.ActionDecl) -> Iterator[Candidate]:
        """The parameters for which the first guard is true, the first two, and so on."""
        names = dict(zip((binder.name for binder in action.parameters), self.fresh, strict=False))
        bound = [*zip(self.fresh, (binder.type for binder in action.parameters), strict=False)]
        guards = []
        for statement in action.body:
            if isinstance(statement, ir.Require):
                guard = re.sub(
                    r"(?<![.\w])\w+", lambda word: names.get(word[0], word[0]), source_on_one_line(statement.condition)
                )
                guards.append(f"({guard})" if re.search(r":|=>|\bor\b", guard) else guard)
                yield from self.combine_with_domains(bound, " and ".join(guards))


def _entry_text(variable: str, key: str) -> str:
    """An entry of a map, or the field of a node."""
    return f"{key}.{variable.partition('.')[2]}" if "." in variable else f"{variable}[{key}]"


def source_on_one_line(part: ir.Expr | ir.RankingSet) -> str:
    """The source text without comments and line breaks."""
    return " ".join(re.sub("#.*", "", span_text(part.span)).split())
