"""The trace page and the state graph in a browser: keys, clicks, search, sizes and themes.

Each test runs in Chromium and in Firefox, and is skipped for a browser that is missing or has no driver. The tests
in `test_html.py` need no browser and always run.
"""

import re
from itertools import pairwise
from pathlib import Path

import pytest
from quorate.cli import run

from tests.browsers import DESK, PHONE, Browser, Window
from tests.edits import replaced
from tests.report.test_long_runs import WORK

ROOT = Path(__file__).parent.parent.parent

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def raft(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The page of the naive Raft, in which both instances are violated."""
    target = tmp_path_factory.mktemp("pages") / "raft.html"
    assert run(["check", "-q", str(ROOT / "specs/naive/raft_same_term.spec"), "--html", str(target)]) == 0
    return target


class Reader(Window):
    """A window with a trace page or a state graph."""

    @property
    def step(self) -> str:
        return self.text("#count")

    def wait_for_address(self, fragment: str) -> None:
        from selenium.webdriver.support.wait import WebDriverWait

        WebDriverWait(self.driver, 60, 0.05).until(lambda _: self.ask("location.hash") == fragment, fragment)

    def box(self, selector: str) -> dict[str, float]:
        return dict(self.ask(f"document.querySelector('{selector}').getBoundingClientRect()"))

    def search(self, text: str) -> int | None:
        """Return the number of states that a search of the graph finds, or None if it is not understood."""
        self.driver.execute_script("search.value = arguments[0]; search.dispatchEvent(new Event('input'))", text)
        answer, shown = self.text("#hits"), self.count(".node:not(.miss)")
        if answer.startswith("not understood: "):
            assert shown == self.count(".node") and not re.search(r"undefined|null|TypeError", answer), answer
            return None
        assert answer.startswith(f"{shown} of "), answer
        return shown


def changed_cells(reader: Reader) -> list[str]:
    cells: list[str] = reader.ask("[...document.querySelectorAll('#r1 td.changed:not(.off)')].map(c => c.textContent)")
    return cells


@pytest.mark.costly
@pytest.mark.parametrize(("policy", "complaint"), [("'unsafe-inline'", "missing is not defined"), ("'none'", "Policy")])
def test_the_tests_notice_a_failed_or_blocked_script(
    browser: Browser, tmp_path: Path, policy: str, complaint: str
) -> None:
    meta = f'<meta http-equiv="Content-Security-Policy" content="script-src {policy}">'
    page = tmp_path / "broken.html"
    page.write_text(f"<!doctype html><meta charset=utf-8>{meta}<script>missing()</script>")
    reader = Reader(browser, page)
    assert any(complaint in message for message in reader.complaints())
    assert reader.complaints() == []


@pytest.mark.costly
def test_keys_select_steps(browser: Browser, raft: Path) -> None:
    from selenium.webdriver.common.keys import Keys

    reader = Reader(browser, raft)
    assert reader.step == "6 / 6"
    assert changed_cells(reader) == ["{s0, s1}", "true"]
    reader.press(Keys.ARROW_LEFT)
    assert reader.step == "5 / 6"
    assert reader.text("#r1 .happened") == "s0 on Vote(term: 1) from s1"
    reader.press(Keys.HOME)
    assert reader.step == "0 / 6"
    assert changed_cells(reader) == []
    reader.press(Keys.ARROW_LEFT)
    assert reader.step == "0 / 6"
    reader.press(Keys.ARROW_DOWN)
    assert changed_cells(reader) == ["1", "{s0}"]
    assert reader.text("#r1 [aria-current=step]") == "1"
    assert "s0 timeout begin_term" in reader.ask("document.querySelector('#spoken').textContent")
    reader.press(Keys.END)
    assert reader.step == "6 / 6"
    assert reader.complaints() == []


@pytest.mark.costly
def test_clicks_and_links_select_a_step(browser: Browser, raft: Path) -> None:
    reader = Reader(browser, raft)
    reader.click("#r1-3 .event")
    assert reader.step == "3 / 6"
    assert reader.count("#r1 .way.now") == 2  # the two parts of the message that step 3 receives
    reader.click("#next")
    reader.click("#next")
    assert reader.step == "5 / 6"
    reader.click(".facts a")
    assert reader.step == "1 / 6"
    reader.click("#end")
    assert reader.step == "6 / 6"
    assert reader.ask("document.querySelector('#next').disabled") is True
    reader.wait_for_address("#r1-6")
    reader.click(".facts a")
    assert reader.step == "1 / 6"
    assert "raft_same_term.spec:" in reader.text("#r1 .place")


def test_the_first_screen_of_a_long_run_has_its_story_and_30_steps(browser: Browser, tmp_path: Path) -> None:
    (spec := tmp_path / "work.spec").write_text(WORK.replace("6", "12"))
    assert run(["check", "-q", str(spec), "--html", str(tmp_path / "work.html")]) == 1
    reader = Reader(browser, tmp_path / "work.html")
    assert reader.count(".overview a") == 31
    bottom, bar = (f"document.querySelector('{each}').getBoundingClientRect()" for each in (".long", ".bar"))
    assert reader.ask(f"{bottom}.bottom + {bar}.height") <= 800
    reader.click(".overview a:nth-of-type(20)")
    assert reader.step == "20 / 31"
    assert reader.complaints() == []


@pytest.mark.costly(per_commit=1)
def test_another_run_can_be_selected(browser: Browser, raft: Path) -> None:
    from selenium.webdriver.support.ui import Select

    reader = Reader(browser, raft)
    Select(reader.driver.find_element("css selector", "#pick")).select_by_value("r2")
    assert reader.step == "8 / 8"
    assert "StateMachineSafety" in reader.text("#r2 h1")
    assert reader.ask("document.querySelector('#r1').hidden") is True
    reader.wait_for_address("#r2-8")


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("fragment", "missing"), [("#r9-1", "no run 9"), ("#r1-7", "no step 7")])
def test_an_address_of_another_page_is_reported(browser: Browser, raft: Path, fragment: str, missing: str) -> None:
    reader = Reader(browser, raft.as_uri() + fragment)
    assert missing in reader.text("#missing") and reader.box("#missing")["height"]
    reader.click("#back")
    assert not reader.box("#missing")["height"]


FIVE = """spec Five
sort Server
enum Mode = follower, candidate_for_office
role Server
    durable term: 0..4 = 0
    durable mode: Mode = follower
    action stand
        require term < 4
        term := term + 1
        mode := candidate_for_office
invariant Early
    exists s in Server: s.term < 4
instance five
    Server = 5
"""


@pytest.mark.costly
def test_the_names_of_lanes_and_the_state_stay_in_view(browser: Browser, tmp_path: Path) -> None:
    (spec := tmp_path / "five.spec").write_text(FIVE)
    page = tmp_path / "five.html"
    assert run(["check", "-q", str(spec), "--html", str(page)]) == 1
    reader = Reader(browser, page.as_uri() + "#r1-20", (1300, 400))
    assert reader.box("#r1-0")["bottom"] < 0 and reader.box(".heads")["top"] == 0
    assert reader.box("td.changed")["right"] <= reader.box(".panel")["right"]
    reader = Reader(browser, page, PHONE)
    reader.click("#tostate")
    reader.ask("first.click()")
    assert reader.step == "0 / 20" and 0 <= reader.box(".panel")["top"] < PHONE[1] / 2


@pytest.mark.costly(per_commit=1)
def test_variables_can_be_hidden_and_searched(browser: Browser, raft: Path) -> None:
    from selenium.webdriver.common.keys import Keys

    reader = Reader(browser, raft)
    state = "#r1 .panel"
    assert "term" in reader.text(state) and "RequestVote(term: 1) from s0" not in reader.text(state)
    reader.click("#r1 [data-shows='0']")
    assert "Server.term" in reader.text(state) and "\nterm" not in reader.text(state)
    assert "term: 0 → 1" not in reader.text("#r1 .steps")
    reader.click("#r1 [data-shows='4']")
    assert "RequestVote(term: 1) from s0" in reader.text(state)
    reader.press("/")
    reader.press("leading")
    assert reader.text("#hits") == "2 steps"
    assert reader.ask("[...document.querySelectorAll('#r1 .step.hit')].map(s => s.id)") == ["r1-5", "r1-6"]
    assert "votes" not in reader.text("#r1 table.state") and "leading" in reader.text("#r1 table.state")
    reader.press(Keys.ESCAPE)
    assert reader.text("#hits") == ""
    assert "votes" in reader.text("#r1 table.state")


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("theme", ["light", "dark"])
@pytest.mark.parametrize("size", [DESK, PHONE], ids=["desk", "phone"])
def test_the_page_is_not_wider_than_the_window(browser: Browser, raft: Path, size: tuple[int, int], theme: str) -> None:
    reader = Reader(browser, raft, size, theme)
    assert reader.ask("[innerWidth, innerHeight]") == list(size)
    assert reader.ask("document.documentElement.scrollWidth") <= reader.ask("document.documentElement.clientWidth")
    assert reader.ask("document.querySelector('#r1 .words').getBoundingClientRect().width") > 150
    assert reader.complaints() == []


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("size", [DESK, PHONE], ids=["desk", "phone"])
def test_the_headings_of_lanes_do_not_overlap(browser: Browser, tmp_path: Path, size: tuple[int, int]) -> None:
    spec, page = tmp_path / "long.spec", tmp_path / "long.html"
    sizes = {"TransactionManager": 1, "Coordinatorsubstitute": 1, "ResourceManager": 3}
    roles = "".join(f"sort {role}\nrole {role}\n    durable up: Bool = false\n" for role in sizes)
    instance = "".join(f"    {role} = {nodes}\n" for role, nodes in sizes.items())
    spec.write_text(f"spec Long\n{roles}invariant Never\n    false\ninstance one\n{instance}")
    assert run(["check", "-q", str(spec), "--html", str(page)]) == 1
    reader = Reader(browser, page, size)
    assert reader.ask("[...document.querySelectorAll('.role')].map(h => h.textContent)") == list(sizes)
    for heading in ("role", "name"):
        boxes = reader.ask(f"[...document.querySelectorAll('.{heading}')].map(h => h.getBoundingClientRect())")
        assert all(left["right"] <= right["left"] for left, right in pairwise(boxes))
    inside = "h.scrollWidth <= h.clientWidth"
    assert reader.ask(f"[...document.querySelectorAll('.heads span')].every(h => {inside})")


LOGS = """spec Logs
sort Replica
order Index from zero
record Entry(term: 0..9, size: 0..9)
message Copy(first_entry: Entry, last_entry: Entry, leader_commit: 0..9) from Coordinator to Replica
network fifo
single role Coordinator
    durable term: 0..3 = 0
    action replicate_to_everyone
        require term < 3
        term := term + 1
        send Copy(Entry(term, 1), Entry(term, 2), term) to each r in Replica
role Replica
    durable log: Seq[Index, Entry] = []
    durable is_rested: Bool = true
    on Copy(m)
        require is_rested
        log := append(append(log, m.first_entry), m.last_entry)
        is_rested := false
    action rest
        is_rested := true
invariant Short
    exists r in Replica: length(r.log) <= zero.next.next.next.next
instance three
    Replica = 3
    Index = 7
    allow deadlock
"""

# The texts `Entry(1, 2)` whose ends are on different lines.
BROKEN_ENTRIES = """(() => {
  const broken = [], texts = document.createTreeWalker(document.querySelector('#r1'), NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) for (const match of texts.currentNode.data.matchAll(/Entry\\(.*?\\)/g)) {
    const range = new Range();
    range.setStart(texts.currentNode, match.index);
    range.setEnd(texts.currentNode, match.index + match[0].length);
    if (range.getClientRects().length > 1) broken.push(match.input);
  }
  return broken;
})()"""


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("size", [DESK, PHONE], ids=["desk", "phone"])
def test_no_text_is_cut_off_and_logs_wrap_between_entries(
    browser: Browser, tmp_path: Path, size: tuple[int, int]
) -> None:
    (spec := tmp_path / "logs.spec").write_text(LOGS)
    assert run(["check", "-q", str(spec), "--html", str(tmp_path / "logs.html")]) == 1
    reader = Reader(browser, tmp_path / "logs.html", size)
    assert reader.count(".overview a") >= 16 and reader.text(".stacked td").count("Entry") == 6
    parts = "[...document.querySelectorAll('#r1 :is(.scroll, .overview code, .names span, .key-steps code)')]"
    assert reader.ask(f"{parts}.filter(e => e.scrollWidth > e.clientWidth).map(e => e.textContent)") == []
    assert reader.ask(BROKEN_ENTRIES) == []
    assert reader.complaints() == []


@pytest.mark.costly
def test_light_and_dark(browser: Browser, raft: Path) -> None:
    paper = "getComputedStyle(document.body).backgroundColor"
    light, dark = Reader(browser, raft).ask(paper), Reader(browser, raft, theme="dark").ask(paper)
    assert light != dark
    reader = Reader(browser, raft)
    reader.click("#theme")
    assert reader.ask(paper) == dark
    assert reader.text("#theme") == "Light"
    reader.click("#theme")
    assert reader.ask(paper) == light


def test_arrows_are_straight(browser: Browser, raft: Path) -> None:
    """The parts of a message's arrow are on one line, even if rows have different heights."""
    reader = Reader(browser, raft)
    slopes = reader.ask("""[...document.querySelectorAll('#r1 [data-way="0"]')].map(part => {
        const box = part.getBoundingClientRect(); return box.width / box.height; })""")
    assert len(slopes) == 2
    assert slopes[0] == pytest.approx(slopes[1], rel=0.02)


@pytest.fixture(scope="module")
def starvation(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The page of a run in which twelve steps repeat forever."""
    target = tmp_path_factory.mktemp("pages") / "starvation.html"
    spec = ROOT / "specs/dining_philosophers_starvation.spec"
    assert run(["check", "-q", str(spec), "--html", str(target)]) == 0
    return target


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("size", [DESK, PHONE], ids=["desk", "phone"])
def test_an_arrow_leads_from_the_end_of_a_loop_to_its_beginning(
    browser: Browser, starvation: Path, size: tuple[int, int]
) -> None:
    from selenium.webdriver.common.keys import Keys

    reader = Reader(browser, starvation, size)
    assert reader.step == "12 / 12"
    reader.click("#next")
    assert reader.step == "1 / 12"
    reader.press(Keys.ARROW_LEFT)
    assert reader.step == "0 / 12"
    widths = reader.ask("""['#r1-0', '#r1-1', '#r1-12'].map(id => [...document.querySelectorAll(id)].map(
        row => ['::before', '::after'].map(part => getComputedStyle(row, part).borderLeftWidth))[0])""")
    assert widths == [["0px", "0px"], ["2px", "9px"], ["2px", "0px"]]
    assert reader.ask("document.documentElement.scrollWidth") <= size[0]


@pytest.mark.costly(per_commit=1)
def test_the_printed_page_has_the_run_and_no_buttons(browser: Browser, raft: Path, tmp_path: Path) -> None:
    import base64

    reader = Reader(browser, raft)
    printed = base64.b64decode(reader.driver.print_page())
    assert printed.startswith(b"%PDF")
    browser.emulate(DESK, "light", "print")
    assert reader.ask("getComputedStyle(document.querySelector('.bar')).display") == "none"
    assert reader.ask("document.querySelector('#r1 .steps').offsetHeight") > 200


@pytest.fixture(scope="module")
def graph(tmp_path_factory: pytest.TempPathFactory) -> Path:
    """The state graph of Peterson's algorithm for two processes."""
    target = tmp_path_factory.mktemp("graphs") / "two.html"
    assert run(["check", "-q", str(ROOT / "specs/peterson.spec"), "-i", "two", "--graph", str(target)]) == 0
    return target


@pytest.mark.costly(per_commit=1)
def test_the_state_graph_can_be_walked(browser: Browser, graph: Path) -> None:
    reader = Reader(browser, graph)
    assert reader.text("#which") == "State 0"
    reader.click("[data-node='2'] circle")
    assert reader.text("#which") == "State 2"
    assert "[1 -> announcing, 2 -> climbing]" in reader.text("#values")
    reader.click("#from button")
    assert reader.text("#which") != "State 2"
    assert "2" in reader.text("#to")
    assert reader.count(".arc.now") > 1
    assert reader.complaints() == []


@pytest.mark.costly
def test_the_graph_can_be_searched_moved_and_filtered(browser: Browser, graph: Path) -> None:
    from selenium.webdriver.common.keys import Keys

    reader = Reader(browser, graph)
    reader.press("/")
    reader.press("phase[1] = critical")
    assert reader.text("#hits") == "3 of 42"
    assert reader.count(".node:not(.miss)") == 3
    assert [*map(reader.search, ("phase==critical", "hase = critical", "phase = [1 -> critical"))] == [6, None, None]
    size = "document.querySelector('#sheet').viewBox.baseVal"
    whole = reader.ask(f"{size}.width")
    reader.click("#in")
    assert reader.ask(f"{size}.width") < whole
    reader.click("#fit")
    reader.ask("document.querySelector('#sheet').focus()")
    reader.press(Keys.ARROW_RIGHT, "-")
    assert reader.ask(f"{size}.width") > whole
    reader.click("[data-action='2'][type=checkbox]")
    assert reader.count(".arc.off") == reader.count(".arc[data-action='2']") > 0


@pytest.mark.costly(per_commit=1)
def test_the_graph_finds_the_fields_of_nodes(browser: Browser, tmp_path: Path) -> None:
    (spec := tmp_path / "two.spec").write_text(
        replaced(FIVE, ("Server = 5", "Server = 2"), ("0..4", "0..10"), ("require term < 4", "require term < 10"))
    )
    assert run(["check", "-q", str(spec), "--graph", str(tmp_path / "two.html")]) == 1
    reader = Reader(browser, tmp_path / "two.html")
    assert [*map(reader.search, ("term = 1", "Server.term = 1", "s0.term = 1", "s2.term = 1", "("))] == [
        21,
        21,
        11,
        None,
        None,
    ]


MODES = """spec Modes
sort Node
enum Mode = idle, idle_wait, lead, leader
record Entry(term: 0..2, ok: Bool)
role Node
    durable mode: Mode = idle
    durable last: Entry = Entry(0, false)
    durable seen: Set[Node] = {}
    action go
        require mode == idle
        mode := idle_wait
        last := Entry(1, false)
    action up
        require mode == idle_wait
        mode := lead
        last := Entry(2, true)
        seen := {self}
    action win
        require mode == lead
        mode := leader
        seen := Node
instance two
    Node = 2
"""
SERVICE = """spec Grants
sort Client
message Grant(token: 1..2) from Service to Client
network lossy, duplicating, reordering
state uses: Map[Set[Client], 0..2] = []
single role Service
    durable holder: Client? = none
    durable log: Seq[0..1, Client] = []
    action grant(c in Client)
        require holder == none
        holder := c
        log := [c]
        send Grant(1) to c
role Client
    on Grant(m)
        require false
action use
    require Service.holder != none and uses == []
    uses[{the Service.holder}] := 1
instance two
    Client = 2
"""
DESK_MODULE = r"""---- MODULE Desk ----
EXTENDS Integers, Sequences
CONSTANT Clerk
VARIABLES pc, form, queue
Init == pc \in [Clerk -> {"in", "in and out"}] /\ form \in [n : {-1, 1}, ok : {TRUE}] /\ queue \in {<<>>, <<{1, 2}>>}
Next == UNCHANGED <<pc, form, queue>>
====
"""
SEARCHES = {
    "modes.spec": (MODES, {
        "n0.mode = lead": 4, "n0.mode==idle": 4, "lead = n0.mode": 4, 'n0.mode = "lead"': 4, "n0.mode != lead": 12,
        "mode[n1] = lead": 4, "mode = lead": 7, "n0.mode = n1.mode": 4, "n0.mode = lead and n1.mode != idle": 3,
        "n0.mode = lead and n0.mode = idle": 0, "mode = [n1 -> idle, n0 -> lead]": 1, "Node.mode = [_ -> idle]": 1,
        "n0.last.term = 2": 8, "n0.last.term = 20": 0, "last.term = 2": 12, "n0.last = Entry(2, true)": 8,
        "n0.last == Entry(ok: false, term: 1)": 4, "n0.seen = {}": 8, "n0.seen = {n0}": 4, "n0.seen = {n1,n0}": 4,
        "n0 in n0.seen": 8, "n0.seen != {n1}": 16, "violates": 1, "violates Deadlock and n0.last.ok = true": 1, "3": 1,
        **dict.fromkeys([
            "n0.mod = lead", "n2.mode = lead", "n0.mode = led", "n0.mode != led", "n0.mode = 1", "n0.last.trm = 2",
            "n0.last.term > 1", "n0.last.term <= 1", "n0.last.term = 1 + 1", "n0.mode = lead or n1.mode = lead",
            "not n0.mode = lead", "n0.mode", "n0.mode =", "n0.mode = lead and", "mode != idle", "lead", "1 = 1",
            "mode = lead and last.term = 1", "n0.last = Entry(2)", "n0.seen = n0", "mode = [n0 -> lead]",
            "violates Safe", "n0.seen = n1.seen", "n0 not in n0.seen", "constructor = 1", 'n0.mode = "lead',
        ]),
    }),
    "service.spec": (SERVICE, {
        "holder != none": 4, "holder = none": 1, "Service.holder == c0": 2, "holder = [Service -> c0]": 2,
        "holder != none and holder != c0": 2, "log = []": 1, "log = [c1]": 2, "c1 in Service.log": 2, "log[1] = c1": 2,
        "Grant(token: 1) in sent Grant": 4, "Grant(to: c0) in sent Grant": 2, "sent Grant = {}": 1,
        "uses = []": 3, "uses[{c0}] = 1": 1, "uses[{c0}] != 1": 4, "uses = [{c1} -> 1]": 1,
        **dict.fromkeys(["uses[{c0}] = 0", "uses = [{c0} -> 0]", "holder = c7", "Grant(1) in sent Grant"]),
        "log[5] = c0": None,
    }),
    "Desk.tla": (DESK_MODULE, {
        'pc[a] = "in"': 8, 'pc[a] = "in and out"': 8, 'pc[a] # "in"': 8, 'pc[a] /= "IN"': 16, 'pc[a] = "out"': 0,
        r'/\ pc[a] = "in" /\ form.n = -1': 4, 'pc = (b :> "in" @@ a :> "in")': 4, 'pc = "in"': 12, "pc[a] = pc[b]": 8,
        "form = [ok |-> TRUE, n |-> 1]": 8, 'form["n"] = 1': 8, "form.ok = FALSE": 0, "queue = <<>>": 8,
        "queue # << {2, 1} >>": 8, r"2 \in queue[1]": 8,
        **dict.fromkeys([
            'pc[c] = "in"', r'pc[a] = "in" \/ form.n = 1', "Len(queue) = 1", "form.n = N", "form.n' = 1", 'pc # "in"',
            r"form.n \in {1}", 'form.n = "1"', "form = [n |-> 1]", "~form.ok", r"2 \notin queue[1]",
        ]),
    }),
}  # fmt: skip


@pytest.mark.costly
@pytest.mark.parametrize("name", ["modes.spec", "service.spec", pytest.param("Desk.tla", marks=pytest.mark.compiler)])
def test_a_search_of_the_graph_has_the_right_count_or_is_not_understood(
    browser: Browser, tmp_path: Path, name: str
) -> None:
    text, counts = SEARCHES[name]
    (tmp_path / name).write_text(text)
    (tmp_path / "Desk.cfg").write_text("INIT Init NEXT Next CONSTANT Clerk = {a, b}")
    assert run(["check", "-q", str(tmp_path / name), "--graph", str(tmp_path / "graph.html")]) in (0, 1)
    reader = Reader(browser, tmp_path / "graph.html")
    assert {question: reader.search(question) for question in counts} == counts
    assert reader.complaints() == []


def test_an_arrow_within_a_row_passes_no_other_state(browser: Browser, graph: Path) -> None:
    distances = Reader(browser, graph).ask("""[...document.querySelectorAll('.arc')].flatMap(arc => {
        const along = [...Array(41).keys()].map(i => arc.getPointAtLength(arc.getTotalLength() * i / 40));
        const [from, to] = [along[0], along[40]];
        return [...document.querySelectorAll('.node')].map(node => node.transform.baseVal[0].matrix)
            .filter(({e, f}) => Math.abs(f - from.y) + Math.abs(f - to.y) < 1 && (e - from.x) * (to.x - e) > 99)
            .map(({e, f}) => Math.min(...along.map(({x, y}) => Math.hypot(x - e, y - f)))); })""")
    assert min(distances) > 14


@pytest.mark.parametrize("theme", ["light", "dark"])
def test_the_graph_fits_a_phone(browser: Browser, graph: Path, theme: str) -> None:
    reader = Reader(browser, graph, PHONE, theme)
    assert reader.ask("document.documentElement.scrollWidth") <= PHONE[0]
    assert reader.complaints() == []
