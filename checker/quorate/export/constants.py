"""The values of constants. A configuration of TLC can contain only simple ones, so the module defines the others."""

from collections.abc import Iterator, Sequence
from typing import assert_never

from quorate.export.names import Names
from quorate.export.unsupported import export_error
from quorate.interpret.closures import Eval
from quorate.interpret.display import element_name
from quorate.interpret.domains import Domains, Value
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.instance import Instance
from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.expressions import Analysis
from quorate.language.traverse import free_uids, walk_parts
from quorate.source import Span

GREATEST_INTEGER = 2**31 - 1


class ConstantValues:
    """The constants of the instances that share a module.

    `elements` has the module's names of the model values that its `definitions` mention.
    """

    def __init__(self, instances: Sequence[Instance], names: Names) -> None:
        self.names = names
        self.elements: dict[str, str] = {}
        self.definitions: dict[str, str] = {}
        self._assigned = {each.decl.name: [*self._assignments(each)] for each in instances}

    def assignments(self, instance: Instance) -> list[str]:
        """The lines of a configuration."""
        return [*self._assigned[instance.decl.name], *(f"{name} = {value}" for value, name in self.elements.items())]

    def lines(self) -> Iterator[str]:
        """The lines of the module. They must be its last ones, because no bound name can be one of them."""
        if self.elements:
            yield from ("", f"CONSTANTS {', '.join(self.elements.values())}")
        for name, value in self.definitions.items():
            yield from ("", f"{name} == {value}")

    def _assignments(self, instance: Instance) -> Iterator[str]:
        spec, valuation, names = instance.spec, instance.valuations[0], self.names
        simple = _Literals(valuation.domains, names, None)
        for sort in spec.sorts:
            every = frozenset(range(valuation.domains.sizes[sort.name]))
            yield f"{names['type', sort.name]} = {simple.to_text(ty.Set(ty.Sort(sort.name)), every, sort.span)}"
        for order in spec.orders:
            yield f"{names['last', order.name]} = {valuation.domains.sizes[order.name] - 1}"
        for quorum in spec.quorums:
            members = (
                simple.to_text(ty.Set(quorum.of), each, quorum.span) for each in valuation.domains.families[quorum.name]
            )
            yield f"{names['type', quorum.name]} = {{{', '.join(members)}}}"
        yield from self._order_assignments(instance)
        for constant in (each for each in spec.constants if each.name not in instance.open):
            name, value = names["value", constant.name], valuation.constants[constant.name]
            text = simple.to_text(constant.type, value, constant.span)
            if not any(symbol in text for symbol in "[<(-"):
                yield f"{name} = {text}"
                continue
            defined = self._fresh_name(f"{name}_of_{instance.decl.name}")
            self.definitions[defined] = _Literals(valuation.domains, names, self).to_text(
                constant.type, value, constant.span
            )
            yield f"{name} <- {defined}"

    def _order_assignments(self, instance: Instance) -> Iterator[str]:
        """The assignments of the sequences that give `choose` the order of sorts and quorums."""
        domains, span = instance.valuations[0].domains, instance.spec.span
        literals = _Literals(domains, self.names, self)
        for (kind, of), name in self.names.given.items():
            if kind == "listing":
                type_ = ty.Quorum(of) if of in domains.families else ty.Sort(of)
                defined = self._fresh_name(f"{name}_of_{instance.decl.name}")
                self.definitions[defined] = literals.to_text(ty.Seq(ty.Int(), type_), domains.values(type_, span), span)
                yield f"{name} <- {defined}"

    def declare_element(self, model_value: str) -> str:
        """The name of a model value in the module."""
        if model_value not in self.elements:
            self.elements[model_value] = self._fresh_name(model_value)
        return self.elements[model_value]

    def _fresh_name(self, name_hint: str) -> str:
        return self.names.fresh_name(name_hint, (*self.elements.values(), *self.definitions))


class _Literals:
    """Values as text, for the module that declares their `elements`, or else for a configuration."""

    def __init__(self, domains: Domains, names: Names, elements: ConstantValues | None) -> None:
        self.domains, self.names, self.elements = domains, names, elements

    def to_text(self, type_: ty.Type, value: Value, span: Span) -> str:
        domains = self.domains
        match type_:
            case ty.Bool():
                return "TRUE" if value else "FALSE"
            case ty.Int() | ty.Range() | ty.Order():
                _check_integer(value, span)
                return str(value)
            case ty.Sort():
                name = element_name(domains.spec, type_, value)
                if "::" in name:  # of a component
                    name = self.names.fresh_name(f"{self.names['type', type_.name]}_{value}", ())
                return name if self.elements is None else self.elements.declare_element(name)
            case ty.Enum(name):
                return f'"{domains.enumerators(name)[value]}"'
            case ty.Quorum(name):
                of = next(quorum.of for quorum in domains.spec.quorums if quorum.name == name)
                return self.to_text(ty.Set(of), domains.families[name][value], span)
            case ty.Option(item):
                none = "-1" if isinstance(item, ty.Order) else "None"
                return none if value is None else self.to_text(item, value, span)
            case ty.Set(item):
                members = sorted(value, key=domains.optional_sort_key(item))
                return f"{{{', '.join(self.to_text(item, member, span) for member in members)}}}"
            case ty.Seq(_, item):
                return f"<<{', '.join(self.to_text(item, each, span) for each in value)}>>"
            case ty.Map(key, item):
                pairs = zip(domains.values(key, span), value, strict=True)
                entries = " @@ ".join(
                    f"{self.to_text(key, k, span)} :> {self.to_text(item, v, span)}" for k, v in pairs
                )
                return f"({entries})" if entries else "<<>>"
            case ty.Record(name) | ty.Message(name):
                parts = zip(domains.fields(type_), value, strict=True)
                fields = [f"{self.names[f'field {name}', f]} |-> {self.to_text(of, v, span)}" for (f, of), v in parts]
                return f"[{', '.join(fields)}]" if fields else f'[kind |-> "{name}"]'
            case ty.Bag() | ty.Queue():
                raise ValueError("a constant does not hold messages in transit")
            case _:
                assert_never(type_)


def check_integers(instance: Instance) -> None:
    """Raise SpecError (Q0751) for an integer that is too large for TLC and does not depend on the state."""
    spec, valuation = instance.spec, instance.valuations[0]
    analysis = Analysis(spec)
    evaluator = Evaluator(
        valuation.domains, {name: _constant_reader(value) for name, value in valuation.constants.items()}
    )
    steps = (spec.actions, spec.procedures, spec.initially)
    for part in walk_parts((spec.records, spec.messages, spec.variables, spec.definitions, steps, spec.claims)):
        match part:
            case ir.Const(type=ty.Int() | ty.Range()) | ir.Binary("+" | "-" | "*"):
                if not free_uids(part) and not analysis.variables_read(part) and analysis.is_total(part):
                    _check_integer(evaluator.compile(part)((), {}), part.span)


def _constant_reader(value: Value) -> Eval:
    return lambda state, names: value


def _check_integer(value: int, span: Span) -> None:
    if abs(value) > GREATEST_INTEGER:
        hint = f"the integers of TLC end at {GREATEST_INTEGER}; use smaller numbers in the instance"
        raise export_error(f"the integer {value}", span, hint)
