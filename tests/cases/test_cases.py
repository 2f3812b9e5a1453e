"""Each file `FEATURE/NAME.spec` goes to each engine that accepts it. `headers.py` describes its expected answers.

The interpreter must give the answer of `check`, and the prover that of `prove`. No other engine may contradict them.
"""

import re
from collections.abc import Callable, Iterable, Iterator
from dataclasses import replace
from functools import partial

import pytest
from quorate.check.engines import REDUCED
from quorate.language.load import load_source
from quorate.native.build import BuildError
from quorate.search.capabilities import Unavailable
from quorate.search.check import check
from quorate.search.options import Options
from quorate.source import Source, SpecError
from quorate.verdict import Assurance, Status, Verdict
from quorate.verdict.check import ERROR_NAMES

from tests.cases.headers import CASES, OF_PROPERTY, OF_VERDICT, SEARCHES, Expected, Line, read_header
from tests.search.exploring import engine_named, first

FILES = {path.relative_to(CASES).with_suffix("").as_posix(): path for path in sorted(CASES.rglob("*.spec"))}

MOST_STATES = 2_000
"""The limit of a search that only tests a proof, whose instance may be large."""

LEAST_DEPTH = 4
"""The steps of bounded model checking, unless the case expects a longer run."""

UNSUPPORTED = {"Q0417", "Q0901", "Q0902"}
"""The errors with which the prover and bounded model checking refuse a spec."""


def searched(source: Source, name: str, expected: Expected | None) -> Verdict:
    spec, chosen = load_source(source).spec, engine_named(name)
    options = Options(threads=1, stop_at_first=False, deadlock=False, states=MOST_STATES)
    if expected is not None:
        options = Options(
            threads=1,
            stop_at_first="--keep-going" not in expected.words,
            deadlock="--no-deadlock" not in expected.words,
            symmetry=False if expected.values("states") else None,
        )
    if name == "bmc":
        steps = expected.values("steps").values() if expected else ()
        options = replace(options, depth=max([LEAST_DEPTH, *(int(each) + 1 for each in steps)]))
    if name == "reduced":
        chosen = REDUCED
    return check(spec, first(spec), options, engine=chosen)


def proved(source: Source, timeout: float) -> Verdict:
    """The prover does not explore the instances, so only its obligations can stop a false proof."""
    from quorate.prove.options import ProofOptions
    from quorate.prove.prove import prove  # the quick tier does not load Z3 for this module

    options = ProofOptions(timeout=timeout, explore=0.0, cache=False, jobs=1)
    return prove(load_source(source).spec, options)


def unless_refused(run: Callable[[], Verdict]) -> Verdict | None:
    try:
        return run()
    except Unavailable as reason:
        if isinstance(reason.__context__, BuildError):
            raise
    except SpecError as error:
        if not {each.code for each in error.diagnostics} <= UNSUPPORTED:
            raise
    return None


def observed(line: Line, verdict: Verdict, source: Source) -> str:
    """The value for a line. A line of the spec is quoted, because its number changes with the header."""
    if line.name:
        results = {result.name: result for result in verdict.properties}
        assert line.name in results, f"no result for {line.name}"
        value = OF_PROPERTY[line.key](results[line.name])
    else:
        value = OF_VERDICT["failed" if line.key == "fails" else line.key](verdict)
    return re.sub(r"\bline (\d+)", lambda match: f"`{source.line(int(match[1])).strip()}`", str(value))


def assert_lines(lines: Iterable[Line], verdict: Verdict, source: Source) -> None:
    for line in lines:
        found = observed(line, verdict, source)
        assert line.accepts(found), f"{line.key} {line.name}: expected `{line.value}`, found `{found}`"


def assert_answer(source: Source, run: Callable[[], Verdict], expected: Expected, *, any_run: bool = False) -> None:
    """With `any_run`, the engine may show another counterexample, and for liveness one of another length."""
    if codes := expected.values("error"):
        assert len(expected.lines) == 1, "an error has no verdict"
        with pytest.raises(SpecError) as error:
            run()
        assert ", ".join(each.code for each in error.value.diagnostics) == codes[""]
        return
    verdict, lines = run(), expected.lines
    if any_run:
        lines = [line for line in lines if line.key not in ("run", "loop", "message", "says")]
        lines = [line for line in lines if line.key != "steps" or line.name not in liveness(source.text)]
    else:
        assert all(each.met for each in verdict.expectations)
    assert_lines(lines, verdict, source)
    assert {result.name for result in verdict.violations} <= expected.values("status").keys()


def assert_safety_agrees(source: Source, verdict: Verdict, expected: Expected) -> None:
    """For `reduced` and `bmc`. They find no deadlocks, and may meet another violation first and stop there."""
    wanted = expected.values("status")
    found = {result.name: result for result in verdict.properties}
    has_stopped = any(p.is_error or "--keep-going" not in expected.words for p in verdict.failures)
    left_open = {"Deadlock", *having("unknown", expected)}
    if verdict.engine == "bmc":
        left_open |= having("unreached", expected)
    if liveness(source.text) and verdict.error_free is None:  # the error may be in a formula of liveness
        left_open |= set(ERROR_NAMES.values())
    for name in wanted.keys() - liveness(source.text):
        if name not in found or found[name].status is Status.UNKNOWN:
            assert has_stopped or name in left_open, f"{name} is not decided"
        elif wanted[name] != "unknown":
            assert_lines([Line("status", name, wanted[name])], verdict, source)
            if verdict.engine == "bmc":
                assert_lines(
                    (each for each in expected.lines if (each.key, each.name) == ("steps", name)), verdict, source
                )
    assert "violated" in wanted.values() or {result.name for result in verdict.violations} <= wanted.keys()


def liveness(text: str) -> set[str]:
    return set(re.findall(r"^liveness (\w+)", text, re.MULTILINE))


def having(status: str, expected: Expected | None) -> set[str]:
    return {name for name, value in expected.values("status").items() if value == status} if expected else set()


def run_case(source: Source, name: str) -> None:
    answers = read_header(source.text)
    search, proof = answers.get("check"), answers.get("prove")
    if name == "prover" and proof is not None:
        timeout = float(proof.words[2]) if proof.words[1:] else 10.0
        assert_answer(source, partial(proved, source, timeout), proof)
    elif name == "prover":
        if (verdict := unless_refused(partial(proved, source, 0.5))) is not None:
            false = having("violated", search) - {"Deadlock"}
            assert verdict.assurance is not Assurance.PROVED
            assert not false & {result.name for result in verdict.properties if result.status is Status.HOLDS}
    elif name in ("interpreter", "native", "evaluator") and search is not None:
        any_run = name not in ("interpreter", *search.engines)
        assert_answer(source, partial(searched, source, name, search), search, any_run=any_run)
    elif (verdict := unless_refused(partial(searched, source, name, search))) is None:
        assert name in ("reduced", "bmc") and not (search and name in search.engines), "the engine refuses the case"
    elif search is not None:
        assert_safety_agrees(source, verdict, search)
    else:
        assert not having("holds", proof) & {result.name for result in verdict.violations}
        assert proof.values("assurance") != {"": "proved"} or not any(each.is_error for each in verdict.violations)


def engines_of(text: str, answers: dict[str, Expected]) -> Iterator[str]:
    """The engines that could contradict an answer. Only the interpreter and native code check liveness."""
    search, proof = answers.get("check"), answers.get("prove")
    if proof or having("violated", search) - {"Deadlock"}:
        yield "prover"
    if search is not None:
        decided = search.values("status").keys() - having("unknown", search)
    elif not (re.search(r"^instance ", text, re.MULTILINE) and (decided := having("holds", proof))):
        return
    safety = decided - liveness(text)
    useful = {"interpreter": True, "native": True, "evaluator": True, "reduced": safety, "bmc": safety - {"Deadlock"}}
    yield from (name for name in SEARCHES if useful[name] or (search and name in search.engines))


def runs() -> Iterator[object]:
    for case, path in FILES.items():
        text = path.read_text(encoding="utf-8")
        try:
            answers = read_header(text)
        except ValueError:
            yield pytest.param(case, "interpreter", id=case)  # this test fails, and the other cases still run
            continue
        for name in engines_of(text, answers):
            marks = [pytest.mark.slow] * (name != "interpreter")
            if name in ("native", "evaluator", "reduced"):
                marks.append(pytest.mark.compiler)
                if not any(name in each.engines for each in answers.values()):
                    marks.append(pytest.mark.costly(per_commit=50))
            yield pytest.param(case, name, id=f"{case}-{name}", marks=marks)


@pytest.mark.parametrize(("case", "name"), list(runs()))
def test_case(case: str, name: str) -> None:
    run_case(Source(str(FILES[case]), FILES[case].read_text(encoding="utf-8")), name)


# --- the runner -------------------------------------------------------------------------------------

COUNTER = "spec T\nstate x: 0..3 = 0\naction up\n    x := (x + 1) % 4\ninvariant Low\n    x < 2\ninstance i\n"


def counter(lines: str) -> Source:
    return Source("t.spec", "".join(f"# {line}".strip() + "\n" for line in lines.split("; ")) + COUNTER)


@pytest.mark.parametrize(
    ("lines", "error"),
    [
        ("command: check; status Low: violated", "must start with a reason"),
        ("Why.", "needs a command"),
        ("Why.; ; command: check", "needs an expectation"),
        ("Why.; ; command: check; state: 4", "unknown key `state`"),
        ("Why.; ; command: check; status: holds", "unknown key `status`"),
        ("Why.; ; command: check; status Low violated", "not of the form"),
        ("Why.; ; command: check; status Low: not hold", "unknown status"),
        ("Why.; ; command: check --fast; states: 4", "unknown or repeated command"),
        ("Why.; ; command: check; engines: fast; states: 4", "not engines"),
        ("Why.; ; states: 4", "must follow a command"),
    ],
)
def test_a_wrong_header_fails(lines: str, error: str) -> None:
    with pytest.raises(ValueError, match=error):
        run_case(counter(lines), "interpreter")


@pytest.mark.parametrize(
    ("lines", "name"),
    [
        ("check; status Low: holds", "interpreter"),
        ("check; status Low: violated; steps Low: 3", "interpreter"),
        ("check; status Low: violated; status High: not holds", "interpreter"),
        ("check; assurance: violated", "interpreter"),
        ("prove; status Low: holds", "interpreter"),
        pytest.param("check; status Low: holds", "native", marks=[pytest.mark.slow, pytest.mark.compiler]),
        pytest.param("check; status Low: holds", "reduced", marks=[pytest.mark.slow, pytest.mark.compiler]),
        pytest.param("check; status Low: holds", "bmc", marks=pytest.mark.slow),
        pytest.param("prove; status Low: holds", "prover", marks=pytest.mark.slow),
    ],
)
def test_a_wrong_or_incomplete_answer_fails(lines: str, name: str) -> None:
    with pytest.raises(AssertionError):
        run_case(counter(f"Why.; ; command: {lines}"), name)
