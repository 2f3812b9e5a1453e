"""A page opens with its verdict: that of `ci` with a summary, and that of `infer` with the lemmas."""

import re
from dataclasses import replace
from pathlib import Path

import pytest
from quorate import loads
from quorate.cli import run
from quorate.report.html.page import html, page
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


def headline(text: str) -> tuple[str, str]:
    """Return the tone and the text of the first heading of a page, which is also its title."""
    tone, heading = re.search(r'class="what (\w+)".*?<h1>(.*?)</h1>', text, re.DOTALL).groups()
    assert f"<title>{re.sub('</?code>', '`', heading)}</title>" in text
    return tone, heading


WITNESSED = LAMP.format("lit or not lit").replace("instance", "reachable Lit\n    lit\n{}instance")
NEVER = "reachable Never\n    lit and not lit\n"


@pytest.mark.parametrize(
    ("words", "more", "tone", "start"),
    [
        ("check", "", "good", "holds"),
        ("check", NEVER, "bad", "violated: Never is unreachable"),
        ("check --depth 1", "state n: 0..9 = 0\naction up\n    n := (n + 1) % 9\n", "warn", "holds"),
        ("check --continue", "invariant Off\n    not lit\n", "bad", "Off is violated"),
        ("check wrong.spec", "", "bad", "unknown"),
        pytest.param(
            "hunt --time-limit 1s --jobs 1", NEVER, "warn", "unknown", marks=[pytest.mark.compiler, pytest.mark.slow]
        ),
        pytest.param("prove", "", "good", "proved", marks=pytest.mark.slow),
    ],
)
def test_a_page_begins_with_its_verdict_and_not_with_a_witness(words, more, tone, start) -> None:
    Path("lamp.spec").write_text(WITNESSED.format(more))
    Path("wrong.spec").write_text("spec Wrong\nstate\n")
    run([*words.split(), "lamp.spec", "--html", "page.html"])
    found_tone, heading = headline(Path("page.html").read_text())
    assert (found_tone, heading[: len(start)]) == (tone, start)


def test_the_page_of_several_verdicts_begins_with_the_worst() -> None:
    verdicts = [loads(WITNESSED.format(more)).check() for more in ("", NEVER)]
    assert headline(page(verdicts)) == headline(page(verdicts[1:]))


def test_an_expected_violation_is_the_headline_only_if_all_results_pass() -> None:
    expected = loads(LAMP.format("not lit") + "    expect violated Dark\n").check()
    failed = loads(WITNESSED.format(NEVER)).check()
    assert headline(page([expected])) == ("expected", "Dark is violated after 1 step, as expected")
    assert headline(page([expected, failed])) == headline(page([failed]))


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
