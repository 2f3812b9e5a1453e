"""Random states, which need not be reachable. A clause that is false in one of them is no tautology."""

from __future__ import annotations

import random
from typing import assert_never

from quorate.interpret.domains import Domains, Value
from quorate.interpret.instance import Instance
from quorate.interpret.interpreter import State
from quorate.language import types as ty


def random_state(instance: Instance, chance: random.Random) -> State:
    world = chance.randrange(len(instance.worlds))
    domains = instance.worlds[world].domains
    return (*(_value(domains, variable.type, chance) for variable in instance.spec.variables), world)


def _value(domains: Domains, type_: ty.Type, chance: random.Random) -> Value:
    def part(of: ty.Type) -> Value:
        return _value(domains, of, chance)

    match type_:
        case ty.Bool():
            return chance.random() < 0.5
        case ty.Range():
            return chance.randint(*domains.bounds(type_))
        case ty.Sort() | ty.Order() | ty.Quorum() | ty.Enum():
            return chance.randrange(domains.size(type_))
        case ty.Option(item):
            return None if chance.random() < 0.4 else part(item)
        case ty.Record() if union := ty.union(domains.spec, type_):
            case, layout = chance.choice(list(enumerate(ty.case_layouts(union))))
            return (case, *(None if item is None else part(item) for item in layout))
        case ty.Record() | ty.Message():
            return tuple(part(item) for _, item in domains.fields(type_))
        case ty.Map(key, value):
            return tuple(part(value) for _ in range(domains.size(key)))
        case ty.Set(item):
            return frozenset(part(item) for _ in range(chance.randrange(4) if domains.size(item) else 0))
        case ty.Seq(_, item):
            return tuple(part(item) for _ in range(chance.randint(0, domains.longest(type_))))
        case ty.Bag() | ty.Queue():
            return ()
        case ty.Int():
            return 0
        case _:
            assert_never(type_)
