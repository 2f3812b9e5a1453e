"""What a programmer writes first gets one error, whose hint makes the spec valid."""

import pytest
from quorate.language.load import load_source
from quorate.source import Diagnostic, Source, SpecError, edited

HEAD = """\
spec Habits
sort Node
message Ask from Node to Node
network reordering
role Node
    durable seen: Set[Node] = {}
    durable log: Seq[0..3, Node] = []
    durable cache: Map[Node, Node?] = []
    on Ask(request)
        skip
"""
STATEMENTS = [
    "require self in cache",
    "require forall k in cache: k in seen",
    "require cache == {}",
    "cache := {}",
    "log := {}",
    "seen := []",
    "delete cache[request.from]",
    "remove self from seen",
    "reply Ask",
    "reply Ask to self",
    "seen.add(self)",
    "seen.remove(self)",
    "seen.clear()",
    "log.append(self)",
    "log.popleft()",
    "cache.put(self, self)",
]
DECLARATIONS = [
    "state table: Map[Node, Node?] = {}",
    "order Token from first",
    "order Token from 0",
    "fair Node on Ask",
    "strongly fair Node on Ask",
    "liveness L\n    eventually taken Node on Ask",
]


def source(text: str) -> Source:
    return Source("habits.spec", f"{HEAD}{text}\n")


def the_error(text: str) -> Diagnostic:
    with pytest.raises(SpecError) as raised:
        load_source(source(text))
    (error,) = raised.value.diagnostics
    return error


@pytest.mark.parametrize("text", [*(" " * 8 + each for each in STATEMENTS), *DECLARATIONS])
def test_the_fix_in_the_hint_is_valid(text: str) -> None:
    error = the_error(text)
    (edit,) = error.fixes[0].edits
    assert f"`{edit.text}`" in (error.hint or "")
    assert load_source(edited(source(text), [edit])).spec.name == "Habits"


@pytest.mark.parametrize(
    ("text", "advice", "repaired"),
    [
        ("constant N: Nat", "assume N >= 0", "constant N: Int\n{}"),
        ("state n: Nat = 0", "0..3", "state n: {} = 0"),
        ("        seen := seen + {self}", "union", "        seen := seen {} {{self}}"),
        ("        seen := seen - {self}", "minus", "        seen := seen {} {{self}}"),
        ("define most(S in Set[0..3]) = max(S)", "max x in S", "define most(S in Set[0..3]) = {}"),
        (
            "    on disconnect\n        skip",
            "require not sender.reaches(receiver)",
            "    fault link\naction notice(sender, receiver in Node)\n    {}\n    receiver.seen := {{}}",
        ),
        (
            "liveness L\n    exists n in Node: eventually always n in n.seen",
            "eventually always exists x in D: P",
            "define D = Node\ndefine P = exists n in Node: n in n.seen\nliveness L\n    {} and old(P)",
        ),
        ("        cache.remove(self)", "cache[self] := none", "        {}"),
    ],
)
def test_the_advice_is_valid(text: str, advice: str, repaired: str) -> None:
    assert f"`{advice}`" in (the_error(text).hint or "")
    assert load_source(source(repaired.format(advice))).spec.name == "Habits"


def test_a_reply_does_not_use_the_message_of_another_step() -> None:
    assert not the_error("    action answer\n        reply Ask").fixes
