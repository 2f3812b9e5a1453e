"""Names of elements are short and unique."""

import pytest
from hypothesis import given
from hypothesis import strategies as st
from quorate.language.element_names import element_position, element_prefixes, is_element_name

WORDS = st.lists(st.from_regex(r"[A-Za-b][a-bA-B12_]{0,3}", fullmatch=True), min_size=1, max_size=6, unique=True)


@pytest.mark.parametrize(
    ("sorts", "expected"),
    [
        (["Acceptor", "Ballot"], ["a", "b"]),
        (["Acceptor", "Account", "Node"], ["acce", "acco", "n"]),
        (["Node", "NodeGroup"], ["node", "nodeg"]),
        (["N", "N1"], ["n", "n1_"]),
        (["Node", "node", "Nodes"], ["Node", "node", "nodes"]),
        (["Queue2"], ["q"]),
        (["A1", "A1_"], ["a1_", "a1__"]),
    ],
)
def test_prefixes(sorts: list[str], expected: list[str]) -> None:
    assert [element_prefixes(sorts)[name] for name in sorts] == expected


@pytest.mark.costly
@given(WORDS)
def test_names_of_elements_are_unique(sorts: list[str]) -> None:
    names = [
        f"{prefix}{number}" for prefix in element_prefixes(sorts).values() for number in (0, 1, 2, 10, 11, 21, 110)
    ]
    assert len(names) == len(set(names))


@given(WORDS, st.integers(0, 999))
def test_a_name_identifies_its_element(sorts: list[str], number: int) -> None:
    for name, prefix in element_prefixes(sorts).items():
        element = f"{prefix}{number}"
        assert element_position(element, prefix) == number
        assert [s for s, p in element_prefixes(sorts).items() if element_position(element, p) is not None] == [name]


def test_invalid_names_are_refused() -> None:
    assert not is_element_name("a", ["Acceptor"])
    assert not is_element_name("b0", ["Acceptor"])
    assert not is_element_name("a0x", ["Acceptor"])
    assert not is_element_name("a01", ["Acceptor"])
    assert not is_element_name("a" + "9" * 30, ["Acceptor"])
    assert is_element_name("a12", ["Acceptor"])
