"""Compiled code stores a map with compound keys as a set of entries, while proofs and tables have total maps."""

from dataclasses import replace
from functools import cache

from quorate.infer.clauses.tables import Tables, is_scalar
from quorate.interpret.evaluate import Evaluator
from quorate.interpret.instance import Instance
from quorate.language import types as ty
from quorate.language.analyses.defaults import default_value, has_default
from quorate.language.passes.sparse_maps.selection import with_sparse_maps
from quorate.language.traverse import walk_parts
from quorate.native.compiler.shapes import Collection, Shapes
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
        self._maps: list[tuple[ty.Map, Field, Field]] = []
        fields, end = dict(sparse.field_by_name), 64 * sparse.state_words
        for each in tables.variables:
            is_sparse = each.name in fields and isinstance(fields[each.name].shape, Collection)
            if each.name in tables.roots and isinstance(each.type, ty.Map) and is_sparse:
                fields[each.name] = total = Field(each.name, shapes.shape_of(each.type), end)
                self._maps.append((each.type, sparse.field_by_name[each.name], total))
                end += total.shape.bits
        self.layout = replace(sparse, fields=tuple(fields.values()))

    def append_total_maps(self, state: bytearray) -> bytes | bytearray:
        if not self._maps:
            return state
        number = int.from_bytes(state, "little")
        totals = sum(self._code(i, number & sparse.mask) for i, (_, sparse, _) in enumerate(self._maps))
        return (number | totals).to_bytes(8 * self.layout.state_words, "little")

    def _total_map_code(self, position: int, bits: int) -> int:
        (type_, sparse, total), spec = self._maps[position], self._domains.spec
        entries, absent = dict(decode(sparse.shape, bits >> sparse.at)), None
        if has_default(type_.value, spec.orders):
            absent = Evaluator(self._domains, {}).compile(default_value(type_.value, spec.span))((), {})
        values = (entries.get(key, absent) for key in self._domains.values(type_.key, spec.span))
        return encode(total.shape, values) << total.at
