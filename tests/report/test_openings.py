"""The page of `ci` opens with a summary, and that of `infer` with the lemmas."""

from dataclasses import replace
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.report.html.page import html
from quorate.report.results import Report, verdict_result
from quorate.verdict.repair import ProofRepair

from tests.report.page_reading import Reading
from tests.report.report_examples import holding

LAMP = "spec Lamp\nstate lit: Bool = false\naction flip\n    lit := not lit\ninvariant Dark\n    {}\ninstance one\n"


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)
    Path("quorate.toml").write_text('baseline = ["known.spec:one:Dark"]\n')
    Path("fine.spec").write_text(LAMP.format("lit or not lit"))
    Path("known.spec").write_text(LAMP.format("not lit"))


def page_of(*words: str) -> tuple[int, Reading]:
    return run([*words, "--html", "page.html"]), Reading(Path("page.html").read_text())


def test_a_known_violation_is_not_an_alarm() -> None:
    code, page = page_of("ci")
    assert code == 0 and "Passed, with known violations" in page.text
    assert [each for each in page.values("class") if each.startswith("what")] == ["what good", "what expected"]
    assert not any("bad" in each for each in page.values("class"))


def test_failures_come_first_and_link_to_their_runs() -> None:
    Path("wrong.spec").write_text(LAMP.format("not lit"))
    code, page = page_of("ci")
    places = [page.text.index(text) for text in ("Failed", "wrong.spec one", "known.spec one", "fine.spec one")]
    assert code == 1 and places == sorted(places)
    assert [link for link in page.values("href") if len(link) == 3] == ["#s2", "#r1", "#s1", "#r2", "#s0"]


def test_an_unfinished_search_shows_its_candidates_as_not_proved() -> None:
    verdict = replace(holding(), cut="time")
    found = ProofRepair(verdict, "", candidates=("a <b> c",))
    text = Reading(html(Report((replace(verdict_result(verdict), repair=found),)))).text
    assert "the search ran out of time" in text and "NOT proved" in text and "a <b> c" in text


@pytest.mark.slow
def test_the_page_of_infer_has_the_lemmas_that_it_writes() -> None:
    spec = Path("relay.spec")
    spec.write_text(
        "spec Relay\nstate a: Bool = false\nstate b: Bool = false\naction swap\n    let c = a\n    a := b\n    b := c\n"
        "invariant Off\n    not a\n"
    )
    before, after = page_of("infer", spec.name)[1].text, page_of("infer", spec.name, "--write")[1].text
    [head] = [line for line in spec.read_text().splitlines() if line.startswith("lemma")]
    assert head in before and "is unchanged" in before
    assert head in after and "is unchanged" not in after
