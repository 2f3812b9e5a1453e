"""The states that a check has kept, as lines of JSON."""

import json
from collections.abc import Callable, Iterator, Sequence
from functools import cache, lru_cache
from operator import call
from typing import TYPE_CHECKING

from quorate.interpret.display import to_value
from quorate.interpret.domains import Domains, Value
from quorate.language import ir
from quorate.language import types as ty
from quorate.search.answer import Answer
from quorate.search.visited import VisitedStates
from quorate.support.frozen import frozen
from quorate.verdict import Variable, value_to_json

if TYPE_CHECKING:
    from quorate.tla.direct.search.stored_states import StoredStates

_CACHED_TEXTS = 1 << 12  # texts of the values of one variable


@frozen
class Dump:
    """The answer of a search, a line for each of its states, and the variables that these lack."""

    answer: Answer
    lines: Iterator[str]
    omitted: Sequence[str] = ()


def spec_dump(spec: ir.Spec, visited: VisitedStates) -> Dump:
    stored = {v.name for v in visited.interpreter.spec.variables}
    omitted = [f"`{v.name}`" for v in spec.variables if v.name not in stored and v.kind in ("ghost", "sent")]
    return Dump(visited.answer, _state_lines(visited), omitted)


def module_dump(stored: StoredStates) -> Dump:
    names = stored.model.variables
    states = (dict(zip(names, map(value_to_json, state), strict=True)) for state in stored.states())
    return Dump(stored.answer, (json.dumps(state, separators=(",", ":")) for state in states))


def _state_lines(visited: VisitedStates) -> Iterator[str]:
    """An object for each state. It also has the open constants and the counters of limits, so no two are equal."""
    instance = visited.interpreter.instance
    types = {each.name: each.type for each in instance.spec.constants}

    @cache
    def writers(domains: Domains) -> list[Callable[[Value], str]]:
        return [_member_writer(domains, Variable(v.name, v.role).full_name, v.type) for v in instance.spec.variables]

    @cache
    def constants(world: int) -> list[str]:
        domains = instance.valuations[world].domains
        return [_member_writer(domains, name, types[name])(value) for name, value in instance.open_constants(world)]

    for state in visited:
        members = map(call, writers(instance.valuations[state[-1]].domains), state)
        yield "{" + ",".join([*constants(state[-1]), *members]) + "}"


def _member_writer(domains: Domains, name: str, type_: ty.Type) -> Callable[[Value], str]:
    @lru_cache(_CACHED_TEXTS)
    def text(value: Value) -> str:
        return json.dumps({name: value_to_json(to_value(domains, type_, value))}, separators=(",", ":"))[1:-1]

    return text
