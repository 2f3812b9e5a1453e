"""Sparse maps: a map with a large key type is stored as the set of its entries whose value is not the default.

This is one rewriting of the typed form, after a spec is loaded. So the engines that explore need only sets and records.
Proofs use the spec without it, in which every map is a total function.

`selection` chooses the types, `operations` defines lookups and updates, and `rewriting` replaces the expressions.
"""
