"""`cache_by_identity`."""

from quorate.support import identity_cache
from quorate.support.identity_cache import cache_by_identity


def spell(value, spell_part):
    return f"({' '.join(map(spell_part, value))})" if isinstance(value, tuple) else repr(value)


def test_a_shared_part_is_converted_once():
    converted = []
    convert = cache_by_identity(lambda value, convert_part: converted.append(value) or spell(value, convert_part))
    part = ("a",)
    assert [convert((part, part)), convert((part,))] == ["(('a') ('a'))", "(('a'))"]
    assert converted == [(part, part), part, "a", (part,)]


def test_equal_values_of_different_types_are_not_confused():
    assert [*map(cache_by_identity(spell), [(1,), (True,)])] == ["(1)", "(True)"]


def test_a_new_object_does_not_get_the_result_of_a_freed_one(monkeypatch):
    monkeypatch.setattr(identity_cache, "_MAX_ENTRIES", 5)
    convert = cache_by_identity(spell)
    assert [convert((n, (n + 1,))) for n in range(1000, 1100)] == [f"({n} ({n + 1}))" for n in range(1000, 1100)]
