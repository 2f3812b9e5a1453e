"""Named arguments mean the same as those in order, and wrong names are errors."""

import pytest
from quorate.formatting.formatter import format_source
from quorate.language.canonical import canonical_form
from quorate.language.load import load_source
from quorate.lsp.references import references
from quorate.lsp.workspace import Workspace
from quorate.source import Source, SpecError

from tests.edits import replaced

SPEC = """spec Named

record Window(low: 0..3, high: 0..3)
enum Job = idle, move(start: 0..3, end: 0..3)
sort Node
constant first: Window
state open: Window = Window(1, any)
state job: Job = move(any, 2)

message Offer(low: 0..3, high: 0..3) from Node to Node
network lossy, duplicating, reordering

define gap(least, most in 0..3) = most - least

role Node
    durable w: Window = Window(0, 1)

    define inside(a, b in 0..3) = w.low <= a and b <= w.high

    procedure keep(x, y in 0..3)
        w := Window(x, y)

    action offer(n in Node, top in 0..3)
        send Offer(0, top) to n

    on Offer(m)
        keep(m.low, m.high)

action work
    job := move(0, 3)

invariant Safe
    forall n in Node: n.inside(1, 2) or gap(0, 3) > 0 or sent Offer(_, 2) from n to _
    not sent Offer(1, _)

step Offers
    taken Node.offer(_, _, 3) => job == old(job)

instance one
    Node = 1
    first = Window(2, 3)
"""

NAMED = (
    ("Window(1, any)", "Window(high: any, low: 1)"),
    ("move(any, 2)", "move(end: 2, start: any)"),
    ("Window(x, y)", "Window(x, high: y)"),
    ("Offer(0, top) to n", "Offer(high: top, low: 0, to: n)"),
    ("keep(m.low, m.high)", "keep(y: m.high, x: m.low)"),
    ("move(0, 3)", "move(end: 3, start: 0)"),
    ("inside(1, 2)", "inside(b: 2, a: 1)"),
    ("gap(0, 3)", "gap(most: 3, least: 0)"),
    ("Offer(_, 2) from n to _", "Offer(high: 2, low: _, from: n, to: _)"),
    ("Offer(1, _)", "Offer(high: _, low: 1)"),
    ("offer(_, _, 3)", "offer(_, top: 3, n: _)"),
    ("Window(2, 3)", "Window(high: 3, low: 2)"),
)


def test_named_arguments_mean_the_same_as_those_in_order() -> None:
    plain, named = (load_source(Source("named.spec", text)).spec for text in (SPEC, replaced(SPEC, *NAMED)))
    assert canonical_form(named) == canonical_form(plain)


def test_the_formatter_keeps_named_arguments() -> None:
    named = replaced(SPEC, *NAMED)
    assert format_source(Source("named.spec", named.replace("high: ", "high :"))) == format_source(
        Source("named.spec", named)
    )


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("Window(x, y)", "Window(low: x, hihg: y)", "`Window` has no field `hihg`"),
        ("Window(x, y)", "Window(low: x, low: y)", "`Window` gets its field `low` twice"),
        ("Window(x, y)", "Window(high: x, y)", "`Window` gets its field `high` twice"),
        ("Window(x, y)", "Window(high: y)", "`Window` needs a value for `low`"),
        ("Window(x, y)", "Window(low: x, high: y, 1)", "`Window` takes 2 arguments (`low`, `high`), got 3"),
        ("gap(0, 3)", "gap(0, low: 3)", "`gap` has no parameter `low`"),
        ("Offer(0, top)", "Offer(low: 1)", "`Offer` needs a value for `high`"),
        ("Offer(0, top) to n", "Offer(0, top, to: n) to n", "`Offer` gets `to` twice"),
        ("gap(0, 3)", "max(b: 0, a: 3)", "this argument cannot have a name"),
    ],
)
def test_a_wrong_name_is_an_error(old: str, new: str, message: str) -> None:
    with pytest.raises(SpecError) as raised:
        load_source(Source("named.spec", replaced(SPEC, (old, new))))
    assert {each.message for each in raised.value.diagnostics} == {message}


@pytest.mark.parametrize(("label", "count"), [("most: 3", 3), ("end: 3", 3), ("y: m.high", 3), ("top: 3", 3)])
def test_an_editor_finds_the_name_of_an_argument(label: str, count: int) -> None:
    text = replaced(SPEC, *NAMED)
    workspace = Workspace({"untitled:named": text})
    line, column = next((i, row.index(label) + 1) for i, row in enumerate(text.splitlines(), 1) if label in row)
    found = workspace.index("untitled:named").name_at(line, column)
    assert found is not None and len(references(workspace, found[0]).spans) == count
