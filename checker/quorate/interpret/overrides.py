"""Values from outside the file: `--set Name=value` pairs, checked against a spec and put into an instance.

`instance` checks later whether the changed instance can be explored.
"""

from collections.abc import Mapping
from dataclasses import dataclass, field, replace

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.element_names import element_position, element_prefixes
from quorate.source import Diagnostic, SpecError, did_you_mean


def with_overrides(spec: ir.Spec, decl: ir.InstanceDecl, overrides: Mapping[str, str]) -> ir.InstanceDecl:
    """The instance with sizes, quorum families, constants and limits replaced by those given as text.

    Any override removes `expect states`, since that number belongs to the instance as written. Raises SpecError with a
    diagnostic for each value that is not valid (Q0502, Q0503).
    """
    if not overrides:
        return decl
    reader = _OverrideParser(spec)
    for name, text in overrides.items():
        reader.read(name, text.strip())
    if reader.problems:
        raise SpecError(reader.problems)
    return replace(
        decl,
        sizes=_override_pairs(decl.sizes, reader.sizes),
        quorums=_override_pairs(decl.quorums, reader.quorums),
        constants=_override_pairs(decl.constants, reader.constants),
        limits=tuple(
            limit for limit in _override_pairs(decl.limits, reader.limits) if limit[0] not in reader.unlimited
        ),
        expected=tuple(e for e in decl.expected if not isinstance(e, ir.ExpectStates)),
    )


def _override_pairs[T](old: tuple[tuple[str, T], ...], new: Mapping[str, T]) -> tuple[tuple[str, T], ...]:
    return tuple({**dict(old), **new}.items())


@dataclass
class _OverrideParser:
    """Parses the values of one command line and collects problems."""

    spec: ir.Spec
    sizes: dict[str, int] = field(default_factory=dict)
    quorums: dict[str, ir.Majorities | ir.OfSize | ir.Listed] = field(default_factory=dict)
    constants: dict[str, ir.Expr | ir.Entries | ir.OfSize] = field(default_factory=dict)
    limits: dict[str, int] = field(default_factory=dict)
    unlimited: set[str] = field(default_factory=set)
    problems: list[Diagnostic] = field(default_factory=list)

    def read(self, name: str, text: str) -> None:
        from quorate.language.elaborate.instances import LIMITS  # an engine of the portfolio starts without the parser

        sorts = {d.name for d in (*self.spec.sorts, *self.spec.orders)}
        constants = {c.name: c for c in self.spec.constants}
        if name in sorts:
            self._read_number(self.sizes, name, text, "a number of elements", least=1)
        elif name in constants:
            self._read_constant(constants[name], text)
        elif name in {q.name for q in self.spec.quorums}:
            self._read_quorum(name, text)
        elif name in LIMITS and text == "none":
            self.unlimited.add(name)
        elif name in LIMITS:
            self._read_number(self.limits, name, text, "`none` or an upper limit", least=0)
        else:
            known = [*sorts, *constants, *(q.name for q in self.spec.quorums), *LIMITS]
            hint = did_you_mean(name, known) or "you can set sizes of sorts and orders, quorums, constants and limits"
            self.problems.append(Diagnostic("Q0502", f"`{self.spec.name}` has no `{name}` that can be set", hint=hint))

    def _reject(self, name: str, text: str, wanted: str) -> None:
        message = f"`{name}` cannot be set to `{text}`"
        self.problems.append(Diagnostic("Q0503", message, hint=f"give {wanted}"))

    def _read_number(self, numbers: dict[str, int], name: str, text: str, what: str, *, least: int) -> None:
        number = _parse_integer(text)
        if number is None or number < least:
            self._reject(name, text, f"{what}, {least} or more")
        else:
            numbers[name] = number

    def _read_quorum(self, name: str, text: str) -> None:
        size = _parse_integer(text)
        if text == "majority":
            self.quorums[name] = ir.Majorities()
        elif size is None:
            self._reject(name, text, "`majority`, or the size of each quorum")
        else:
            self.quorums[name] = ir.OfSize(ir.Const(type=ty.Int(), span=self.spec.span, value=size))

    def _read_constant(self, constant: ir.ConstantDecl, text: str) -> None:
        if any(isinstance(part, ty.Map | ty.Set | ty.Seq | ty.Record) for part in ty.types_in(constant.type)):
            self._read_compound(constant.name, text)
            return
        value = self._parse_value(constant, constant.type, text)
        if constant.origin is ir.Origin.BOUND and not (isinstance(value, ir.Const) and value.value >= 0):
            self._reject(constant.name, text, "an upper limit, 0 or more")
        elif value is None:
            self._reject(constant.name, text, self._describe_expected(constant.type))
        else:
            self.constants[constant.name] = value

    def _read_compound(self, name: str, text: str) -> None:
        from quorate.language.load import parse_constant_value

        try:
            self.constants[name] = parse_constant_value(self.spec, name, text)
        except SpecError as error:
            first = error.diagnostics[0]
            hint = first.hint or "write it as in an instance, such as `{a0, a1}` or `[a0 -> 1, a1 -> 2]`"
            self.problems.append(Diagnostic("Q0503", f"`{name}` cannot be set to `{text}`: {first.message}", hint=hint))

    def _parse_value(self, constant: ir.ConstantDecl, type_: ty.Type, text: str) -> ir.Expr | None:
        """The text as a constant expression of the type, or None if it is not a value of the type."""
        found: int | bool | None = None
        match type_:
            case ty.Bool():
                found = {"true": True, "false": False}.get(text)
            case ty.Int() | ty.Range() | ty.Order():
                found = _parse_integer(text)
            case ty.Sort(name) if text == name and name in self.spec.fixed_sizes:
                found = 0
            case ty.Sort(name):
                found = element_position(text, element_prefixes(s.name for s in self.spec.sorts)[name])
            case ty.Enum(name):
                values = next(e.values for e in self.spec.enums if e.name == name)
                found = values.index(text) if text in values else None
            case ty.Option(item):
                if text == "none":
                    return ir.NoneValue(type=type_, span=constant.span)
                inner = self._parse_value(constant, item, text)
                return inner and ir.Lift(type=type_, span=constant.span, operand=inner)
            case _:
                return None
        erased = ty.erase_ranges(type_)
        return None if found is None else ir.Const(type=erased, span=constant.span, value=found)

    def _describe_expected(self, type_: ty.Type) -> str:
        match type_:
            case ty.Bool():
                return "`true` or `false`"
            case ty.Int() | ty.Range():
                return "an integer"
            case ty.Order(name):
                return f"an element of `{name}` as a number, 0 or more"
            case ty.Sort(name):
                return f"an element, such as `{element_prefixes(s.name for s in self.spec.sorts)[name]}0`"
            case ty.Enum(name):
                values = next(e.values for e in self.spec.enums if e.name == name)
                return "one of " + ", ".join(f"`{value}`" for value in values)
            case ty.Option(item):
                return f"`none`, or {self._describe_expected(item)}"
            case _:
                return f"a value of type `{ty.show(type_)}` in the file instead"


def _parse_integer(text: str) -> int | None:
    digits = text.removeprefix("-")
    return int(text) if digits.isascii() and digits.isdigit() and len(digits) <= 18 else None
