"""Names in choices, views, single roles, networks for some messages, sparse maps and patterns of steps."""

import re

import pytest
from quorate.lsp.completion import completions
from quorate.lsp.rename import apply_edits, rename
from quorate.lsp.workspace import Workspace

SPEC = """spec Shop
sort Client
enum Note = blank, about(subject: Client)
message Order from Client to Store
message Receipt from Store to Client
network lossy, duplicating, reordering
network lossy, duplicating, reordering for Receipt
state notes: Map[Note, 0..2] = []
ghost highest: 0..2 = 0
single role Store
    durable stock: 0..2 = 2
    on Order(request)
        require stock > 0
        stock := stock - 1
        assert Bounded: stock < 2
        send Receipt to request.from
role Client
    action buy
        send Order to Store
    on Receipt
        skip
action record_note(amount in 1..2)
    let best = choose candidate in Client where about(candidate) not in keys(notes) or amount > 0
    notes := merge(updated(notes, about(best), amount), notes)
after any
    highest := max(highest, Store.stock)
fair any (record_note(part) where part > old(Store.stock))
step Falls
    forall buyer in Client: taken (Store.on Order(_, got) where got.from == buyer) => Store.stock < 2
liveness Sells
    assuming forall eager in Client: always eventually taken Client.buy(eager)
    eventually Store.stock == 0
instance small
    Client = 2
    constraint not taken (record_note(large) where large == 2)
    view Store.stock, keys(notes)
instance other
    Client = 2
    view without highest, Store.stock
"""
FILE = "/specs/shop.spec"


@pytest.mark.parametrize("word", ["Store", "stock", "Receipt", "record_note", "candidate", "got", "eager", "highest"])
def test_each_use_is_found_despite_an_error_and_is_renamed(word: str) -> None:
    workspace, broken = Workspace({FILE: SPEC}), Workspace({FILE: f"{SPEC}define d = missing\n"}).index(FILE)
    renamed, count = re.subn(rf"\b{word}\b", "renamed", SPEC)
    uses = [span for span, entity in broken.occurrences.items() if span.text == word and broken.definition(entity)]
    assert (len(uses), len(broken.diagnostics)) == (count, 1)
    assert apply_edits(workspace, rename(workspace, uses[-1], "renamed")).texts == {FILE: renamed}


@pytest.mark.parametrize(
    ("text", "offered"),
    [
        ("single role Bank\n    ", "durable"),
        ("define d = ", "Store keys choose"),
        ("step S\n    ", "taken"),
        ("step S\n    taken (", "record_note"),
        ("fair any (Client.", "buy"),
        ("instance i\n    view without Store.", "stock"),
    ],
)
def test_completion(text: str, offered: str) -> None:
    workspace = Workspace({FILE: SPEC + text})
    source = workspace.read(FILE)
    found = completions(workspace, source, len(source.lines), len(source.lines[-1]) + 1)
    assert {completion.text for completion in found} >= set(offered.split())
