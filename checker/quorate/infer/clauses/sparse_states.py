"""Compiled code stores a map with compound keys as a set of entries, while proofs and tables have total maps."""

from dataclasses import replace
from functools import cache

from quorate.infer.clauses.tables import Tables, is_scalar
from quorate.interpret.domains import Value
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.instance import Instance
from quorate.language import types as ty
from quorate.language.analyses.defaults import default_value, has_default
from quorate.language.passes.sparse_maps.selection import with_sparse_maps
from quorate.language.traverse import walk_parts
from quorate.native.compiler.shapes import Collection, Mapping, Shape, Shapes, size
from quorate.native.compiler.state_packing import Field, Layout, decode, encode
from quorate.search.capabilities import Unavailable


def with_sparse_states(instance: Instance) -> Instance:
    """The instance as it can be compiled. All its valuations must have the same domains. Raises Unavailable."""
    spec = with_sparse_maps(instance.spec)
    if spec is instance.spec:
        return instance
    if any(isinstance(part, ty.Entry) and is_scalar(part.key) for part in walk_parts(spec)):  # it would have tables
        raise Unavailable("a map has too many numbers as keys")
    domains = replace(instance.valuations[0].domains, spec=spec, _listed={})
    return replace(
        instance, spec=spec, valuations=tuple(replace(world, domains=domains) for world in instance.valuations)
    )


class TotalMaps:
    """Appends the total form of each sparse map that has tables to packed states. `layout` is that of the results."""

    def __init__(self, tables: Tables, shapes: Shapes, sparse: Layout) -> None:
        self._domains, self._code = shapes.domains, cache(self._total_map_code)
        self._total_shape, self._absent = cache(shapes.shape_of), cache(self._absent_value)
        self._maps: list[tuple[ty.Map, Field, Field]] = []
        fields, end = dict(sparse.field_by_name), 64 * sparse.state_words
        for each in tables.variables:
            is_sparse = each.name in fields and _is_sparse(each.type, fields[each.name].shape)
            if each.name in tables.roots and isinstance(each.type, ty.Map) and is_sparse:
                fields[each.name] = total = Field(each.name, shapes.shape_of(each.type), end)
                self._maps.append((each.type, sparse.field_by_name[each.name], total))
                end += total.shape.bits
        self.layout = replace(sparse, fields=tuple(fields.values()))

    def append_total_maps(self, state: bytearray) -> bytes | bytearray:
        if not self._maps:
            return state
        number = int.from_bytes(state, "little")
        totals = sum(
            self._code(type_, sparse.shape, (number & sparse.mask) >> sparse.at) << total.at
            for type_, sparse, total in self._maps
        )
        return (number | totals).to_bytes(8 * self.layout.state_words, "little")

    def _total_map_code(self, type_: ty.Map, sparse: Shape, bits: int) -> int:
        """Return the code of the total form of a sparse map, or of a map of these."""
        total, spec = self._total_shape(type_), self._domains.spec
        if isinstance(sparse, Mapping):
            assert isinstance(total, Mapping) and isinstance(type_.value, ty.Map)
            entry, width = sparse.value, total.value.bits
            rows = (bits >> i * entry.bits & (1 << entry.bits) - 1 for i in range(size(sparse.key)))
            return sum(self._code(type_.value, entry, row) << i * width for i, row in enumerate(rows))
        entries, absent = dict(decode(sparse, bits)), self._absent(type_.value)
        return encode(total, (entries.get(key, absent) for key in self._domains.values(type_.key, spec.span)))

    def _absent_value(self, type_: ty.Type) -> Value:
        spec = self._domains.spec
        if not has_default(type_, spec.orders):
            return None
        return Evaluator(self._domains, {}).compile(default_value(type_, spec.span))((), {})


def _is_sparse(type_: ty.Type, shape: Shape) -> bool:
    """Whether a value is a map that is stored as a set of entries, or a map of these."""
    if not isinstance(type_, ty.Map):
        return False
    return _is_sparse(type_.value, shape.value) if isinstance(shape, Mapping) else isinstance(shape, Collection)
