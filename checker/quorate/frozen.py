"""`@frozen`: like `@dataclass(frozen=True)`, for classes that must be quick to define.

A command imports about 300 such classes. To compile six methods for each would take half of its start-up time, so each
method is compiled when it is first used. The type checker rejects assignments to fields; Python does not.
"""

from __future__ import annotations

from copy import copy
from dataclasses import dataclass, field, fields, make_dataclass
from typing import Any, TypeVar, dataclass_transform

T = TypeVar("T")

_OPTIONS = {"__init__": "init", "__repr__": "repr", "__eq__": "eq", "__hash__": "unsafe_hash"}
"""For each method, the option with which `dataclass` generates it."""


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def frozen(cls: type[T]) -> type[T]:
    """Make a data class whose instances never change, and are compared and hashed by their fields."""
    return _with_methods(cls, *_OPTIONS)


@dataclass_transform(frozen_default=True, eq_default=False, field_specifiers=(field,))
def frozen_by_identity(cls: type[T]) -> type[T]:
    """Like `frozen`, but an instance is equal only to itself."""
    return _with_methods(cls, "__init__", "__repr__")


def _with_methods(cls: type[T], *names: str) -> type[T]:
    cls.__doc__ = cls.__doc__ or cls.__name__  # or `dataclass` computes a signature
    dataclass(init=False, repr=False, eq=False)(cls)
    for name in names:
        if vars(cls).get(name) is None:
            setattr(cls, name, _LazyMethod(cls, name))
    return cls


class _LazyMethod:
    """A descriptor that replaces itself by the method of a data class with the same fields."""

    def __init__(self, cls: type, name: str) -> None:
        self.cls, self.name = cls, name

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        cls = self.cls
        options: dict[str, Any] = {option: name == self.name for name, option in _OPTIONS.items()}
        namespace = {name: getattr(cls, name) for name in ("__doc__", "__post_init__") if hasattr(cls, name)}
        same = [(each.name, each.type, copy(each)) for each in fields(cls)]
        method = getattr(make_dataclass(cls.__name__, same, namespace=namespace, **options), self.name)
        setattr(cls, self.name, method)
        return method.__get__(instance, owner)
