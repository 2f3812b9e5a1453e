"""The facts in constants and initial states about elements of orders that no step has reached."""

from collections.abc import Collection

from quorate.language import ir
from quorate.language import types as ty
from quorate.language.analyses.unbounded_orders import enumerated_types
from quorate.language.traverse import children, free_uids
from quorate.support.frozen import frozen


@frozen
class InitialFacts:
    """The constants and initial states of a spec. `is_uniform`: they say the same about all but the stored elements."""

    spec: ir.Spec
    orders: Collection[str]

    @property
    def tables(self) -> tuple[str, ...]:
        """The constants with an entry for each element."""
        return tuple(c.name for c in self.spec.constants if self.is_table(c.type))

    @property
    def has_tables(self) -> bool:
        """Whether a constant, or a variable that starts with `any`, has an entry for each element."""
        chosen = (v.type for v in self.spec.variables if v.initial is None and not v.holds_messages)
        return bool(self.tables) or any(map(self.is_table, chosen))

    def is_table(self, type_: ty.Type) -> bool:
        """Return whether a constant of this type says something about each element of an order."""
        tables = (part for part in ty.types_in(type_, self.spec) if isinstance(part, ty.Map | ty.Set))
        return any(self.has_elements(part.key if isinstance(part, ty.Map) else part.item) for part in tables)

    @property
    def formulas(self) -> list[ir.Expr]:
        """The initial values and conditions that are not known to be uniform."""
        values = (variable.initial for variable in self.spec.variables if variable.initial is not None)
        return [expr for expr in (*values, *self.spec.initially) if not self._is_uniform(expr)]

    @property
    def is_uniform(self) -> bool:
        return not self.has_tables and not self.formulas

    def has_elements(self, type_: ty.Type) -> bool:
        return any(isinstance(part, ty.Order) and part.name in self.orders for part in ty.types_in(type_, self.spec))

    def is_about_all(self, root: object) -> bool:
        """Return whether a part of the spec counts or tries all elements of an order."""
        return any(map(self.has_elements, enumerated_types(self.spec, root)))

    def _is_uniform(self, expr: ir.Expr) -> bool:
        match expr:
            case ir.MapOf(binder, item) if self.has_elements(binder.type):
                return binder.uid not in free_uids(item) and self._is_uniform(item)
            case ir.MapOf(_, item):
                return self._is_uniform(item)
            case ir.Construct():
                return all(map(self._is_uniform, children(expr)))
            case _:
                return not self.is_about_all(expr)
