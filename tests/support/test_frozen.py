"""`@frozen` generates the same methods as `@dataclass(frozen=True)`."""

from collections.abc import Callable
from dataclasses import FrozenInstanceError, dataclass, field, replace
from inspect import isfunction, signature
from typing import Any

import pytest
from quorate.support.frozen import frozen, frozen_by_identity


def observed(decorate: Callable[[type], Any]) -> list[object]:
    created = []

    @decorate
    class Base:
        number: int
        note: str = field(default="", kw_only=True, compare=False, repr=False)

        def __post_init__(self) -> None:
            created.append(self.number)

    @decorate
    class Derived(Base):
        parts: tuple[int, ...] = field(default_factory=tuple)

    @decorate
    class Parity(Base):
        def __hash__(self) -> int:
            return self.number % 2

    values = [Derived(3), Derived(3, (2,)), Base(3), Base(3, note="a"), Parity(3), replace(Derived(3), number=4)]
    return [
        [(repr(x), hash(x), vars(x), x.__match_args__, str(signature(type(x)))) for x in values],
        [x == y for x in values for y in values],
        created,
    ]


def test_the_methods_are_those_of_a_data_class() -> None:
    assert observed(frozen) == observed(dataclass(frozen=True))


@pytest.mark.parametrize("decorate", [frozen, frozen_by_identity])
def test_an_instance_cannot_be_changed(decorate) -> None:
    @decorate
    class Point:
        x: int

    point = Point(1)
    for change in (lambda: setattr(point, "x", 2), lambda: setattr(point, "y", 2), lambda: delattr(point, "x")):
        with pytest.raises(FrozenInstanceError):
            change()
    assert vars(point) == {"x": 1}


def test_only_used_methods_are_compiled() -> None:
    @frozen
    class Point:
        x: int

    assert Point(1).x == 1
    assert [name for name in ("__init__", "__eq__", "__repr__") if isfunction(vars(Point)[name])] == ["__init__"]
