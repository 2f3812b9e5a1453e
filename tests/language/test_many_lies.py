"""The warning about a message that has very many possible lies."""

import pytest

from tests.language.typed import loaded


def warnings(field: str, fault: str = "fault byzantine where true") -> list[str]:
    text = f"""spec Forged
sort Node
enum Body = ask(a: 1..200), tell(b: 1..200)
message Claim(yes: Bool, evidence: {field}) from Node to Node
network lossy, duplicating, reordering
role Node
    {fault}
    on Claim(m)
        skip
instance one
    Node = 1
instance four
    Node = 4
"""
    return [f"{each.message}: {each.hint}" for each in loaded(text).warnings if each.code == "Q0822"]


@pytest.mark.parametrize(
    ("field", "count"),
    [
        ("Map[Node, Set[Node]]", 8 * 16**4),
        ("Set[Set[Node]]?", 8 * (2**16 + 1)),
        ("Seq[0..6, Node]", 8 * 4**6),
        ("Map[Set[Node], Bool]", 8 * 2**16),
        ("Set[Set[Set[Node]]]", 10**18),
    ],
)
def test_the_warning_names_the_count_the_instance_and_the_largest_field(field: str, count: int) -> None:
    (text,) = warnings(field)
    assert f"at least {count:,} different `Claim` messages in `four`" in text and "`evidence` has the most" in text


def test_few_lies_and_the_messages_of_correct_nodes_get_no_warning() -> None:
    assert warnings("Set[Node]") == warnings("Body") == warnings("Set[Set[Node]]", fault="") == []
