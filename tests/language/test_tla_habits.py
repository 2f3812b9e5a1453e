"""What a user of TLA+ writes first is valid, or gets an error whose fix is valid."""

import pytest
from quorate.language.load import load_source
from quorate.language.syntax.parser import parse
from quorate.source import Diagnostic, Source, edited

HEAD = """\
spec Habits
sort Node
state x: 0..3 = 0
state s: Seq[0..3, 0..3] = []
state t: Set[Node] = {}
state m: Map[Node, Set[0..1]] = [n in Node -> {}]
action a
    x := 1
action b
    x := 2
"""
ABSTRACT = "spec Abstract\nstate x: 0..3 = 0\naction set(i in 0..3)\n    x := i\n"


def source(text: str) -> Source:
    return Source("habits.spec", f"{HEAD}{text}\n")


def loads(spec: Source) -> bool:
    return load_source(spec, read=lambda name: Source(name, ABSTRACT)).spec.name == "Habits"


def the_error(text: str) -> Diagnostic:
    (error,) = parse(source(text))[1]
    return error


FIXED = {
    "action h\n    x := x div 2": "/",
    "action h\n    x := x mod 2": "%",
    "state e: Map[Node, Map[Node, Bool]] = [p, q in Node -> false]": "[p in Node -> [q in Node -> false]]",
    "define e = [p in Node, i in 0..1 -> m[p] == {i}]": "[p in Node -> [i in 0..1 -> m[p] == {i}]]",
    "invariant I\n    union {m[n] for n in Node} == {}": "{y for n in Node, y in m[n]}",
    "invariant I\n    {} == UNION {t, t}": "{y for z in {t, t}, y in z}",
    "action h\n    pick u subset t where u != {}\n    t := u": "in subsets(t)",
    "action h(u subset t)\n    t := u": "in subsets(t)",
    "action h\n    m[n] := {} for each n in t": "forall n in t: m[n] := {}",
    "refines abstract\n    x = x": "refinement RefinesAbstract of abstract",
    "strongly fair a or b": "fair any a or b",
}


@pytest.mark.parametrize("text", FIXED)
def test_the_fix_is_the_hint_and_gives_a_valid_spec(text: str) -> None:
    error = the_error(text)
    assert error.hint == f"write `{FIXED[text]}`"
    assert error.span is not None
    assert loads(edited(error.span.source, error.fixes[0].edits))


HINTS = {
    "invariant I\n    enabled a or x == 3": "give the guards of `a` a name with `define can_a = …`",
    "constraint C\n    x <= 2": "write `constraint` and the formula on one line, indented below an `instance`",
    "action h\n    forall n in Node: n in t": "put `require` before it",
    "forall n in Node: n in t": "declarations start with a keyword",
    "define d = sum n in Node x": "the syntax is `sum x in S: value`",
    "instance i\n    state": "the syntax is",
    "define d = sum + ,": "the syntax is `define",
}


@pytest.mark.parametrize("text", HINTS)
def test_the_hint_says_what_to_write(text: str) -> None:
    assert (the_error(text).hint or "").startswith(HINTS[text])


@pytest.mark.parametrize(
    "text",
    [
        "invariant I\n    x in 0..2",
        "action h\n    forall n in Node: m[n] := {1}",
        "action h\n    s := s[2..]",
        "define places = 2 * size(Node)\ninvariant I\n    forall i in 1..places: i > 0",
        "invariant I\n    forall i in 1..length(s): s[i] > 0",
        "state y: Map[Node, Bool] = [n in Node -> any]",
        "order Place from zero\nrole Place\n    durable on: Bool = false\naction start\n    zero.on := true",
        "message Work to Node\nnetwork reordering\nrole Node\n    on Work\n        skip\nterminal\n    flying Work",
    ],
)
def test_the_natural_text_is_valid(text: str) -> None:
    assert loads(source(text))
