"""The pages of runs with queues, sets of messages, components and many rounds, in Chromium and Firefox."""

from itertools import pairwise

import pytest
from quorate.cli import run
from selenium.webdriver.common.keys import Keys

from tests.browsers import DESK, PHONE, Window
from tests.edits import replaced

pytestmark = pytest.mark.slow


@pytest.fixture
def open_page(browser, tmp_path, monkeypatch):
    """Write the files, give the first to a command, and open its page."""
    monkeypatch.chdir(tmp_path)

    def open_page(files, command="check", size=DESK, fragment=""):
        for name, text in files.items():
            (tmp_path / name).write_text(text)
        run([command, "-q", *([] if command == "ci" else [next(iter(files))]), "--html", "page.html"])
        return Window(browser, (tmp_path / "page.html").as_uri() + fragment, size)

    return open_page


def texts(page, selector):
    return page.ask(f"[...document.querySelectorAll('{selector}')].map(each => each.textContent)")


def arrows(page):
    return [title.rpartition(": ")[2] for title in texts(page, "#r1 .steps .way[marker-end] title")]


def module(body):
    text = f"---- MODULE M ----\nEXTENDS Naturals, Sequences, FiniteSets\n{body}\n===="
    return {"M.tla": text, "M.cfg": "INIT Init\nNEXT Next\nINVARIANT Inv\nCHECK_DEADLOCK FALSE\n"}


RELAY = r"""VARIABLES inbox, hops
Init == inbox = [n \in 1..2 |-> IF n = 1 THEN <<FIRST>> ELSE <<>>] /\ hops = [n \in 1..2 |-> 0]
Hand(n) == /\ inbox[n] # <<>>
           /\ inbox' = [inbox EXCEPT ![n] = Tail(@), ![3 - n] = Append(@, Head(inbox[n]))]
           /\ hops' = [hops EXCEPT ![n] = @ + 1]
Next == \E n \in 1..2 : Hand(n)
Inv == hops[1] < 2"""


@pytest.mark.costly
@pytest.mark.parametrize("first", ['[type |-> "baton"]', '[type |-> "baton", seen |-> {}]', "7"])
def test_a_queue_that_begins_with_a_message_has_arrows(open_page, first):
    found = arrows(open_page(module(RELAY.replace("FIRST", first))))
    assert {"sent in step 1, received by 2 in step 2", "sent in step 2, received by 1 in step 3"} <= {*found}


TALLY = r"""VARIABLES msgs, mode
Init == msgs = {} /\ mode = [n \in {"a", "b", "c"} |-> "new"]
Vote(n) == /\ mode[n] = "new" /\ mode' = [mode EXCEPT ![n] = "voted"]
           /\ msgs' = msgs \cup {[type |-> "yes", from |-> n, to |-> "c"]}
Tally(n) == Cardinality(msgs) = 2 /\ mode' = [mode EXCEPT ![n] = "done"] /\ msgs' = {}
Next == Tally("c") \/ \E n \in {"a", "b"} : Vote(n)
Inv == mode["c"] = "new"
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("action", "count"), [("Tally", 2), ("Restart", 0)])
def test_a_step_that_takes_several_messages_has_an_arrow_for_each(open_page, action, count):
    found = arrows(open_page(module(TALLY.replace("Tally", action))))
    assert sum(each.endswith('received by "c" in step 3') for each in found) == count


def test_only_the_new_message_of_a_set_is_marked(open_page):
    page = open_page(module(TALLY), fragment="#r1-2")
    (new,) = texts(page, "td.changed mark")
    assert '"b"' in new and '"a"' not in new and texts(page, "td.grown")[0].count("yes") == 2
    assert all(each.count(" |-> ") == each.count("|->") == 1 for each in texts(page, "td.grown .whole"))
    assert len(texts(page, "td.grown .whole")) == 6 and page.complaints() == []


def test_a_message_for_several_receivers_names_them(open_page):
    page = open_page(module(replaced(TALLY, ('to |-> "c"', 'to |-> {"b", "c"}'))))
    assert any('to: {"b", "c"}' in title for title in texts(page, ".way title"))


LEAK = """spec Leak
state leaked: 0..3000 = 0
timeout dial
    leaked := leaked + 1
invariant HasPorts
    leaked < 3000
instance one
"""


@pytest.mark.costly
def test_the_rounds_of_a_long_run_are_one_row(open_page):
    page = open_page({"leak.spec": LEAK})
    assert texts(page, ".steps .number") == ["0", "1", "2999", "3000"] and page.text("#count") == "3000 / 3000"
    page.press(Keys.ARROW_LEFT)
    assert page.text(".here .words").split("\n\n") == ["2,998 more steps like step 1", "leaked: 1 → 2999"]
    assert (page.text(".at"), texts(page, "td.cell")) == ("2999", ["2999"])
    page.ask("location.hash = '#r1-1'")
    page.press("/", "more", Keys.ENTER)
    assert page.text("#count") == "2999 / 3000" and page.complaints() == []
    assert open_page({"leak.spec": LEAK}, fragment="#r1-1500").text("#count") == "2999 / 3000"


DUEL = """spec Duel
order Term from zero
message Claim(term: Term) from Left to Right
message Refusal(term: Term) from Right to Left
network reordering
single role Left
    durable term: Term = zero
    durable has_begun: Bool = false
    action begin
        fair
        require not has_begun
        has_begun := true
        send Claim(term) to Right
    on Refusal(m)
        term := m.term.next
        send Claim(term) to Right
single role Right
    on Claim(m)
        send Refusal(m.term) to Left
fair handlers
liveness Rests
    eventually false
instance one
    Term = 4
"""


def test_a_message_for_the_next_round_is_received_when_the_steps_repeat(open_page):
    page = open_page({"duel.spec": DUEL})
    assert "each time with" in page.text("h1") and arrows(page)[-1].endswith("received when the steps repeat")


STORE = """spec KeyStore
single role PrimaryServer
    durable is_full: Bool = false
    action fill
        is_full := true
"""
USER = """spec User
component orders of key_store
component old_stock of key_store
invariant OneIsEmpty
    not (orders::PrimaryServer.is_full and old_stock::PrimaryServer.is_full)
instance one
"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("size", [DESK, PHONE], ids=["desk", "phone"])
def test_the_lane_of_a_component_has_its_name_once(open_page, size):
    page = open_page({"user.spec": USER, "key_store.spec": STORE}, size=size, fragment="#r1-1")
    assert "".join(texts(page, ".heads span")) == "orders::PrimaryServerold_stock::PrimaryServer"
    words = "[...document.querySelectorAll('.name')].flatMap(name => [...name.childNodes]).filter(each => each.data)"
    lines = "word => { const range = new Range(); range.selectNode(word); return range.getClientRects().length; }"
    assert set(page.ask(f"{words}.map({lines})")) == {1}
    boxes = page.ask("[...document.querySelectorAll('.name, .here')].map(each => each.getBoundingClientRect())")
    assert all(left["right"] <= right["left"] for left, right in pairwise(boxes[:-1]))
    assert boxes[0]["bottom"] <= boxes[-1]["top"]


@pytest.mark.costly(per_commit=1)
def test_down_scrolls_after_a_click_on_a_result(open_page):
    files = {"leak.spec": LEAK.replace("3000", "3"), "store.spec": f"{STORE}invariant True\n    true\ninstance one\n"}
    page = open_page(files, "ci")
    page.click(".results a[href^='#s']")
    page.press(Keys.ARROW_UP, Keys.ARROW_DOWN, Keys.ARROW_UP)
    assert page.ask("location.hash").startswith("#s") and texts(page, ".here .number") == ["3"]


@pytest.mark.costly(per_commit=1)
def test_the_impossible_step_of_a_scenario_follows_its_run(open_page):
    text = replaced(STORE, ("        is_full :=", "        require not is_full\n        is_full :="))
    page = open_page(
        {"store.spec": f"{text}instance one\n    allow deadlock\n    scenario Twice\n" + "        fill\n" * 2}
    )
    assert "`fill` is not possible" in page.text(".rejected")


def test_the_page_of_a_spec_with_an_error_names_no_instance(open_page):
    assert texts(open_page({"broken.spec": "spec Broken\nnonsense\n"}), ".summaries h2") == ["broken.spec"]
