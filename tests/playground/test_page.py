"""The playground in Chromium. Its web server ends after the page has loaded, so the tests run without a network."""

import fcntl
import re
import shutil
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

import pytest
import quorate
from quorate.highlighting.rules import tokens
from quorate.playground.links import link_fragment
from selenium.webdriver.common.keys import Keys

from playground.build import ROOT, build
from tests.browsers import DESK, PHONE, Window, needs_chromium, start_chromium
from tests.edits import replaced
from tests.playground.test_answers import CHARGE

pytestmark = [
    pytest.mark.slow,
    pytest.mark.costly,  # the page takes a minute to build and load
    needs_chromium,
    pytest.mark.skipif(not shutil.which("npm"), reason="no npm"),
]

PAXOS = (ROOT / "specs" / "paxos.spec").read_text(encoding="utf-8")
WITHOUT_GUARD = re.sub(r" *require promised < m.ballot.*\n", "", PAXOS)
COUNTER = """spec Counter
state n: 0..3 = 0
action count
    require n < 3
    n := n + 1
invariant Small
    n < 2
instance only
    allow deadlock
"""


def without_lemmas(text: str) -> str:
    return text[: text.index("# --- proof")] + text[text.index("# --- instances") :]


class Visitor(Window):
    """A window with the playground."""

    def wait(self, condition: str | Callable[[], object]) -> None:
        from selenium.webdriver.support.wait import WebDriverWait

        met = partial(self.ask, condition) if isinstance(condition, str) else condition
        WebDriverWait(self.driver, 400).until(lambda _: met(), str(condition))

    def follow(self, link: str) -> None:
        """Open a link in the loaded page."""
        self.ask("history.replaceState(null, '', '#'), document.title = ''")
        self.driver.execute_script("location.hash = arguments[0]", link)
        self.wait("document.title")

    def open(self, text: str) -> None:
        self.follow(link_fragment("mine.spec", text))

    def loaded(self) -> None:
        self.wait(lambda: self.ask("instance.length && !progress.textContent") or self.count("#status.bad"))
        assert not self.count("#status.bad"), self.text("#status")

    def result(self, button: str = "") -> str:
        if button:
            self.click(button)
        self.wait("check.ariaDisabled === 'false'")
        return self.text("#status")

    def control(self, key: str) -> None:
        self.driver.switch_to.active_element.send_keys(Keys.CONTROL, key)

    @contextmanager
    def in_trace(self) -> Iterator[None]:
        self.driver.switch_to.frame(0)
        try:
            self.wait("document.querySelector('html.alive') !== null")
            yield
        finally:
            self.driver.switch_to.default_content()


@contextmanager
def served(directory: Path) -> Iterator[tuple[str, list[str]]]:
    """The address of a directory on a plain web server, and the requested paths. HTTP caches get nothing."""
    requested: list[str] = []

    class Handler(SimpleHTTPRequestHandler):
        def log_message(self, *_: object) -> None:
            pass

        def end_headers(self) -> None:
            requested.append(self.path)
            self.send_header("Cache-Control", "no-store")
            super().end_headers()

    with ThreadingHTTPServer(("127.0.0.1", 0), partial(Handler, directory=directory.parent)) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/{directory.name}/", requested
        finally:
            server.shutdown()


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory, worker_id: str) -> Path:
    """The playground, built once for all workers of pytest."""
    base = tmp_path_factory.getbasetemp()
    target = (base if worker_id == "master" else base.parent) / "playground"
    with target.with_suffix(".lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        if not (target / "index.html").exists():
            build(target)
    return target


@pytest.fixture(scope="module")
def offline(site: Path, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Visitor]:
    with start_chromium(tmp_path_factory.mktemp("profile")) as browser:
        with served(site) as (address, requested):
            page = Visitor(browser, address)
            page.loaded()
            assert not [path for path in requested if "solver" in path], "the first example does not need the solver"
            page.follow("#example=paxos")
            page.loaded()
            page.wait("navigator.serviceWorker.getRegistration().then(found => found?.active?.state === 'activated')")
            assert page.ask("performance.getEntriesByType('resource').every(r => r.name.includes(location.origin))")
        yield page


@pytest.fixture
def page(offline: Visitor) -> Visitor:
    offline.browser.emulate(DESK, "light")
    return offline


def test_paxos_without_a_guard_violates_a_lemma(page: Visitor) -> None:
    page.open(WITHOUT_GUARD)
    assert page.result("#check").startswith("violated: PromiseMeansPromised after 4 steps")


def test_paxos_without_a_guard_and_lemmas_violates_agreement(page: Visitor) -> None:
    page.open(without_lemmas(WITHOUT_GUARD))
    assert page.result("#check") == "violated: Agreement after 12 steps"
    with page.in_trace():
        assert page.text("#count") == "12 / 12"


def test_the_look_finds_a_bug_just_beyond_the_instance(page: Visitor) -> None:
    page.open(CHARGE)
    assert page.result("#check").startswith("violated: AtMostTwoCharges after 5 steps (beyond this instance")


def test_the_page_opens_with_the_lock_and_a_laptop_shows_its_whole_run(page: Visitor) -> None:
    page.browser.emulate((1366, 768), "light")
    page.follow("#nothing")
    assert page.text(".cm-line") == "spec Lock" and "bug" in page.text("#advice")
    assert page.count("#example optgroup") > 5
    assert page.text("[value='paxos.spec']").startswith("paxos – Single-decree Paxos")  # noqa: RUF001
    assert page.result("#check") == "violated: OneHolder after 5 steps"
    with page.in_trace():
        last, bar = (page.ask(f"document.querySelector('{s}').getBoundingClientRect()") for s in ("#r1-5", ".bar"))
        assert last["bottom"] <= bar["top"] and page.ask("slider.offsetWidth") > 120
        assert not page.count("[x1^=NaN]")
        page.ask("back.click()")
        page.wait("location.hash === '#r1-4'")


def test_paxos_is_proved(page: Visitor) -> None:
    page.follow("#example=paxos")
    assert page.result("#prove") == "proved for every size"
    assert "invariants  Agreement" in page.text("#text")


def test_a_false_property_is_not_proved(page: Visitor) -> None:
    page.open(COUNTER)
    assert page.result("#prove").startswith(("violated", "unknown: not proved"))  # its hunt has a time limit
    with page.in_trace():
        assert "Small" in page.text("h1")


def test_a_missing_lemma_names_the_command_that_suggests_one(page: Visitor) -> None:
    page.open(replaced(COUNTER, ("require n < 3", "require n == 2"), ("n < 2", "n < 3")))
    assert page.result("#prove").startswith("unknown: not proved")
    assert "suggests lemmas" in page.text("#advice") and page.text("#command") == "quorate prove mine.spec"


def test_the_editor_has_the_highlighting_of_other_editors(page: Visitor) -> None:
    page.follow("#example=paxos")
    shown = page.ask("[...document.querySelectorAll('.cm-line span')].map(s => [s.className, s.textContent])")
    expected = [[f"token-{kind}", text] for _, kind, text in tokens(PAXOS) if kind != "blank"]
    assert [token for token in shown if token[0] != "token-blank"][:100] == expected[:100]


def test_errors_are_marked_and_shown_as_text(page: Visitor) -> None:
    page.open(replaced(COUNTER, ("n < 2", "wrong < 2  # <img src=x>")))
    page.wait(lambda: page.count(".cm-lintRange-error"))
    assert page.text(".cm-lintRange-error") == "wrong"
    assert page.result("#check") == "unknown: the spec has 1 error"
    assert "<img src=x>" in page.text("#text")


def test_an_edit_changes_the_link_and_outdates_the_result(page: Visitor) -> None:
    page.open(COUNTER)
    page.result("#check")
    before = page.ask("location.hash")
    assert page.ask("outdated.hidden")
    page.click(".cm-line")
    page.press("s")
    page.wait(lambda: page.ask("location.hash") != before)
    assert not page.ask("outdated.hidden")
    link = page.ask("location.hash")
    page.follow("#example=spin_lock")
    page.follow(link)
    assert page.text(".cm-line") == "spec Counters"


def test_a_damaged_or_hostile_link_is_refused(page: Visitor) -> None:
    shortened, large = link_fragment("a.spec", PAXOS)[:200], link_fragment("a.spec", " " * (5 << 20))
    for link in (shortened, large, link_fragment("a; reboot; a.spec", COUNTER), "#spec=!", "#example=unknown"):
        page.follow(link)
        assert page.text("#status").startswith("error[Q0736]")


def test_a_keyboard_reaches_all_controls_and_the_trace(page: Visitor) -> None:
    page.open(COUNTER)
    page.ask("share.focus()")
    page.control(Keys.ENTER)
    assert page.result() == "violated: Small after 2 steps"
    with page.in_trace():
        assert page.text("#count") == "2 / 2"
    for expected in ("save", "example", "instance", "check", "prove", "stop", "editor", "show-report", "show-trace"):
        page.press(Keys.TAB)
        assert page.ask("document.activeElement.closest('[id]').id") == expected
    page.press(Keys.TAB)
    with page.in_trace():
        page.wait("document.activeElement.matches('.skip')")
        page.press(Keys.ENTER)
        page.wait("location.hash === '#story'")
        page.press(Keys.ARROW_LEFT)
        page.wait("count.textContent === '1 / 2'")


def test_a_dark_phone_shows_one_view_at_a_time_in_its_whole_width(page: Visitor) -> None:
    def style(selector: str, name: str) -> Any:
        return page.ask(f"getComputedStyle(document.querySelector('{selector}')).{name}")

    page.browser.emulate(PHONE, "dark")
    page.open(COUNTER)
    page.result("#check")
    views = ("#editor", "#report", "#trace")
    for button, view in zip(("#show-spec", "#show-report", "#show-trace"), views, strict=True):
        page.click(button)
        assert [each for each in views if style(each, "visibility") == "visible"] == [view]
        assert style(view, "width") == f"{PHONE[0]}px"
        assert page.ask("document.documentElement.scrollWidth") == PHONE[0]
    assert style(".cm-editor", "backgroundColor") == "rgb(29, 32, 37)"


def test_a_large_instance_names_its_command_and_can_be_stopped(page: Visitor) -> None:
    large = replaced(PAXOS, ("Ballot = 2", "Ballot = 3"), ("Acceptor = 3", "Acceptor = 4"))
    page.open(replaced(large, ("states 3921", "states 2135473")))
    page.click("#check")
    page.wait("progress.textContent.includes('depth')")
    assert "too large" in page.text("#advice")
    assert page.text("#command") == "quorate check mine.spec --instance small"
    assert page.result("#stop") == "unknown: stopped before the result"
    page.open(COUNTER)
    assert page.result("#check") == "violated: Small after 2 steps"


def test_the_page_loads_again_without_the_network_and_keeps_to_the_memory_of_a_small_device(page: Visitor) -> None:
    small = {"source": "Object.defineProperty(navigator, 'deviceMemory', {value: 0.5})"}
    script = page.driver.execute_cdp_cmd("Page.addScriptToEvaluateOnNewDocument", small)
    try:
        page.open(COUNTER)
        page.ask("void (setTimeout = () => 0)")  # the pause after the last key does not end before the reload
        page.click(".cm-line")
        page.press("s")
        page.driver.refresh()
        page.wait("document.title.includes('.spec')")
        assert page.text(".cm-line") == "spec Counters"
        page.open(
            "spec Wide\nsort Key\nstate seen: Map[Key, Bool] = [k in Key -> false]\n"
            "action see(k in Key)\n    seen[k] := true\n"
            "invariant Fine\n    true\ninstance many\n    Key = 1000\n"
        )
        assert page.result("#check") == "unknown: out of memory: the limit of 128 MiB is reached"
        assert page.text("#command") == "quorate check mine.spec --instance many"
    finally:
        page.driver.execute_cdp_cmd("Page.removeScriptToEvaluateOnNewDocument", script)
        page.driver.refresh()
        page.wait("document.title.includes('.spec')")


def test_the_downloaded_files_of_a_design_with_components_load(page: Visitor, tmp_path: Path) -> None:
    page.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": str(tmp_path)})
    page.open("spec Mine\ncomponent leases of components/lease_service\n")
    page.click("#save")  # before the checker has named the other file
    page.wait(lambda: {path.name for path in tmp_path.iterdir()} == {"mine.spec", "lease_service.spec"})
    assert quorate.load(tmp_path / "mine.spec").name == "Mine"
