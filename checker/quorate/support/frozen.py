"""`@frozen`: like `@dataclass(frozen=True)`, for classes that must be quick to define.

A command imports about 300 such classes. To compile six methods for each would take half of its start-up time, so each
method is compiled when it is first used.
"""

from dataclasses import MISSING, Field, FrozenInstanceError, dataclass, field, fields
from typing import Any, dataclass_transform


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def frozen[T](cls: type[T]) -> type[T]:
    """Make a data class whose instances never change, and are compared and hashed by their fields."""
    return _with_methods(cls, *_SOURCES)


@dataclass_transform(frozen_default=True, eq_default=False, field_specifiers=(field,))
def frozen_by_identity[T](cls: type[T]) -> type[T]:
    """Like `frozen`, but an instance is equal only to itself."""
    return _with_methods(cls, "__init__", "__repr__")


def _with_methods[T](cls: type[T], *names: str) -> type[T]:
    cls.__doc__ = cls.__doc__ or cls.__name__  # or `dataclass` computes a signature
    dataclass(init=False, repr=False, eq=False)(cls)
    for name in ("__setattr__", "__delattr__"):
        setattr(cls, name, _refuse_change)
    for name in names:
        if vars(cls).get(name) is None:
            setattr(cls, name, _LazyMethod(cls, name))
    return cls


def _refuse_change(instance: object, name: str, value: object = None) -> None:
    raise FrozenInstanceError(f"cannot change `{name}` of a {type(instance).__name__}; use `dataclasses.replace`")


class _LazyMethod:
    """A descriptor that replaces itself by the method that `dataclass` would generate."""

    def __init__(self, cls: type, name: str) -> None:
        self.cls, self.name = cls, name
        _lazy_methods.append(self)

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        scope: dict[str, Any] = {"_fields": {f.name: f for f in fields(self.cls)}, "_NEW": _NEW}
        exec(_SOURCES[self.name](self.cls), scope)
        method = scope[self.name]
        if self.name == "__init__":
            method.__annotations__ = {**{f.name: f.type for f in fields(self.cls)}, "return": None}
        method.__qualname__ = f"{self.cls.__qualname__}.{self.name}"
        setattr(self.cls, self.name, method)
        return method.__get__(instance, owner)


_lazy_methods: list[_LazyMethod] = []


def compile_methods() -> None:
    """Compile all of them now, in a process that forks many times."""
    while _lazy_methods:
        method = _lazy_methods.pop()
        getattr(method.cls, method.name)


class _FactoryDefault:
    """The default of a parameter whose field has a `default_factory`."""

    def __repr__(self) -> str:
        return "<factory>"


_NEW = _FactoryDefault()


def _init_source(cls: type) -> str:
    positional = [_parameter_source(f) for f in fields(cls) if not f.kw_only]
    keywords = [_parameter_source(f) for f in fields(cls) if f.kw_only]
    parameters = ", ".join(["_self", *positional, *(["*", *keywords] if keywords else [])])
    body = ["_own = _self.__dict__", *(f"_own[{f.name!r}] = {_value_source(f)}" for f in fields(cls))]
    body.append("_self.__post_init__()" if hasattr(cls, "__post_init__") else "pass")
    return f"def __init__({parameters}): {'; '.join(body)}"


def _parameter_source(f: Field[Any]) -> str:
    assert f.init, "`init=False` is not supported"
    if f.default_factory is not MISSING:
        return f"{f.name}=_NEW"
    return f.name if f.default is MISSING else f"{f.name}=_fields[{f.name!r}].default"


def _value_source(f: Field[Any]) -> str:
    if f.default_factory is MISSING:
        return f.name
    return f"_fields[{f.name!r}].default_factory() if {f.name} is _NEW else {f.name}"


def _repr_source(cls: type) -> str:
    shown = ", ".join(f"{f.name}={{a.{f.name}!r}}" for f in fields(cls) if f.repr)
    return f"def __repr__(a): return type(a).__qualname__ + f'({shown})'"


def _eq_source(cls: type) -> str:
    equal = f"{_compared_fields(cls, 'a')} == {_compared_fields(cls, 'b')}"
    return f"def __eq__(a, b): return {equal} if type(a) is type(b) else NotImplemented"


def _hash_source(cls: type) -> str:
    return f"def __hash__(a): return hash({_compared_fields(cls, 'a')})"


def _compared_fields(cls: type, name: str) -> str:
    return "(" + "".join(f"{name}.{f.name}," for f in fields(cls) if f.compare) + ")"


_SOURCES = {"__init__": _init_source, "__repr__": _repr_source, "__eq__": _eq_source, "__hash__": _hash_source}
"""For each method, the function that writes its source for a class."""
