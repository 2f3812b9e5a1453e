"""Damaged, contradictory and invalid traces: the answer is a diagnostic with its place, never a wrong verdict."""

import copy
import json
import random
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.read.events import TraceFiles
from quorate.conform.resolve.map_file import read_map
from quorate.source import SpecError
from quorate.verdict import Conformance, Conforms

from tests.catalogue import loaded
from tests.conform.walks import walk, writer_for

ROOT = Path(__file__).parent.parent.parent
RAFT, PAXOS = (loaded(ROOT / "specs" / f"{name}.spec").spec for name in ("raft", "paxos"))
SPECS = sorted((ROOT / "specs").glob("*.spec"))

HEAD = '{"trace": 1, "nodes": {"Server": ["s0", "s1"]}}\n'
START = '{"node": "s0", "action": "start_election"}\n'


def check(path: Path, text: str | bytes, *others: str) -> Conformance:
    """Check whether the text of a file, together with other files, is a trace of Raft."""
    names = [str(path / f"{i}.ndjson") for i in range(1 + len(others))]
    for name, each in zip(names, (text, *others), strict=True):
        Path(name).write_bytes(each.encode() if isinstance(each, str) else each)
    return conform(RAFT, names)


def setting(place: str, value: str) -> str:
    return HEAD + START.replace("}", f', "set": {{"{place}": {value}}}}}')


@pytest.mark.parametrize(
    ("text", "code", "line", "message"),
    [
        (b"\x00" * 99, "Q1001", 1, "not valid JSON"),
        (HEAD.encode() + b'{"node": "s\xe9"}\n', "Q1001", 2, "not UTF-8"),
        (HEAD + '{"node": "s0", "action" "x"}\n', "Q1001", 2, "':' delimiter"),
        (HEAD + "[]\n", "Q1001", 2, "not a JSON object"),
        (HEAD + START[:-6], "Q1001", 2, "not valid JSON"),
        (HEAD + '{"node": "s0", "time": NaN}\n', "Q1001", 2, "NaN is not valid JSON"),
        (HEAD + '{"node": "s0", "time": []}\n', "Q1001", 2, "must be a number"),
        (HEAD + '{"node": "s0", "action": "\\ud800"}\n', "Q1001", 2, "a surrogate without its pair"),
        (HEAD + '{"note": ' + "[" * 100_000 + "]" * 100_000 + "}\n", "Q1001", 2, "nested too deeply"),
        (setting("term", "9" * 5000), "Q1001", 2, "cannot be read"),
        (setting("term", str(2**64)), "Q1003", 2, "too large for Term"),
        (setting("log[99999999999999999999999]", "null"), "Q1003", 2, "not a valid key of type Index"),
        (setting("log[--5]", "null"), "Q1003", 2, "not a valid key of type Index"),
        (setting("matched[--5]", "1"), "Q1003", 2, "not an element of Server"),
        (setting("s1.", "1"), "Q1003", 2, "not a valid field path"),
        (START + HEAD, "Q1001", 2, "differs from the first line"),
        (HEAD + START + '{"trace": 1, "ordered": true}\n', "Q1001", 3, "differs from the first line"),
        ('{"trace": true}\n', "Q1001", 1, "version"),
        ('{"trace": 1, "nodes": {"Term": ["x"]}}\n', "Q1003", 1, "not an element of Term"),
        ('{"trace": 1, "nodes": {"Term": [99999999]}}\n', "Q1003", 1, "too large for Term"),
        (HEAD + '{"node": "s0", "seq": 0}\n', "Q1001", 2, "`seq` is 0"),
        (HEAD + '{"node": "s0", "seq": 1}\n' * 2, "Q1001", 3, "`seq` is 1, but must be greater than 1"),
        (HEAD + START.replace("}", ', "received": "x"}'), "Q1002", 2, "does not receive a message"),
        (HEAD + '{"action": "start_election"}\n', "Q1002", 2, "outside of roles"),
        (HEAD + "".join(f'{{"node": "{n}", "sent": [{{"id": "a", "type": "Vote"}}]}}\n' for n in ("s0", "s1")),
         "Q1001", 3, "another message already has the id"),
    ],
)  # fmt: skip
def test_errors_are_reported_with_their_place(
    text: str | bytes, code: str, line: int, message: str, tmp_path: Path
) -> None:
    with pytest.raises(SpecError) as error:
        check(tmp_path, text)
    (found,) = error.value.diagnostics
    assert found.code == code and message in found.message
    assert found.span is not None and found.span.line == line
    assert found.render()


def test_a_truncated_line_has_its_own_message(tmp_path: Path) -> None:
    with pytest.raises(SpecError) as error:
        check(tmp_path, HEAD + START + '{"node": "s0", "act')
    hint = "this is the last line and has no line break; if it was not written completely, remove it"
    assert error.value.diagnostics[0].hint == hint


@pytest.mark.parametrize(
    "text",
    [
        b"\xef\xbb\xbf" + (HEAD + START).encode(),
        (HEAD + START).replace("\n", "\r\n"),
        "\n\n" + HEAD + "\n" + START,
        HEAD + START.rstrip(),
        HEAD + HEAD + START,
        HEAD + START.replace("}", ', "note": "\\ud83d\\ude00\u2028"}'),
    ],
)  # fmt: skip
def test_differences_between_editors_and_systems_are_ignored(text: str | bytes, tmp_path: Path) -> None:
    answer = check(tmp_path, text)
    assert answer.answer is Conforms.YES and answer.events == 1


@pytest.mark.parametrize(
    ("first", "second", "message"),
    [
        ('{"trace": 1, "spec": "Raft"}\n', '{"trace": 1, "spec": "Paxos"}\n', "a trace of `Paxos`"),
        ('{"trace": 1, "constants": {"a": 1}}\n', '{"trace": 1, "constants": {"a": 2}}\n', "another value"),
    ],
)
def test_contradictory_files_are_refused(first: str, second: str, message: str, tmp_path: Path) -> None:
    with pytest.raises(SpecError, match=message):
        check(tmp_path, first, second)


def test_a_directory_is_refused(tmp_path: Path) -> None:
    with pytest.raises(SpecError) as error:
        conform(RAFT, [str(tmp_path)])
    assert error.value.diagnostics[0].code == "Q0702"


def test_a_file_that_is_still_being_written_is_refused(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    events, path = TraceFiles.events, tmp_path / "0.ndjson"

    def growing(self: TraceFiles, file: str) -> Iterator[Any]:
        yield from events(self, file)
        with path.open("a") as stream:
            stream.write(START)

    monkeypatch.setattr(TraceFiles, "events", growing)
    with pytest.raises(SpecError, match="it changed during the check"):
        check(tmp_path, HEAD + START)


@pytest.mark.parametrize(
    "text",
    ["ignore = [3]", "most_hidden = true", "most_hidden = -1", "nodes = {a = true}", "none = {term = 2020-01-01}",
     "values = {term = {a = nan}}", "constants = {a = 10:00:00}"],
)  # fmt: skip
def test_values_that_a_trace_cannot_contain_are_refused_in_maps(text: str, tmp_path: Path) -> None:
    (tmp_path / "map.toml").write_text(text)
    with pytest.raises(SpecError) as error:
        read_map(str(tmp_path / "map.toml"))
    assert error.value.diagnostics[0].code == "Q1004"


# --- messages and orders --------------------------------------------------------------------------


def sending(node: str, id_: str, *, heard: str = "") -> str:
    sent = [{"id": id_, "type": "RequestVote"}]
    return json.dumps({"node": node, "action": "start_election", "heard": [heard] * bool(heard), "sent": sent}) + "\n"


@pytest.mark.parametrize(
    ("text", "reason"),
    [
        (HEAD.replace("{", '{"messages": true, ', 1) + '{"node": "s0", "action": "on Vote", "received": "x"}\n',
         "no event sends the message x"),
        (HEAD + sending("s0", "a", heard="b") + sending("s1", "b", heard="a"), "depends on the sending of b"),
        (HEAD + sending("s0", "a", heard="a"), "depends on the sending of a"),
    ],
)  # fmt: skip
def test_missing_causes_are_reported(text: str, reason: str, tmp_path: Path) -> None:
    answer = check(tmp_path, text)
    assert answer.answer is Conforms.NO and answer.fault is not None
    assert reason in answer.fault.obstacles[0].differences[0]


def test_a_receipt_without_a_recorded_sender_may_be_early(tmp_path: Path) -> None:
    """The sender does not record messages, so the order of the two events is unknown."""
    receipt = '{"node": "s0", "action": "on RequestVote", "received": "x"}\n'
    answer = check(tmp_path, HEAD + receipt + '{"node": "s1", "action": "start_election"}\n')
    assert answer.answer is Conforms.YES
    answer = check(tmp_path, HEAD + receipt)
    assert answer.answer is Conforms.NO


def test_too_large_a_gap_is_inconclusive(tmp_path: Path) -> None:
    """Steps may fit into the gap, but the search did not try all of them."""
    gap = '{"node": "s0", "action": "become_leader", "seq": 1000000000}\n'
    (tmp_path / "0.ndjson").write_text(HEAD + gap + '{"node": "s1", "set": {"term": 99}}\n')
    answer = conform(RAFT, [str(tmp_path / "0.ndjson")], None, ConformanceOptions(most_states=30))
    assert answer.answer is Conforms.UNKNOWN and "30 alternative states" in answer.reason


def test_an_empty_trace_is_not_a_success(tmp_path: Path) -> None:
    from quorate.report.text.conform import answer_sentence

    assert answer_sentence(check(tmp_path, HEAD)) == "unknown: nothing to check, because the trace has no events"


# --- random damage --------------------------------------------------------------------------------

JUNK = [None, True, -1, 3, 10**30, 1.5, "", "s0", "log[1]", [], [[1]], {}, {"": {}}, {"type": "Vote"}, ".", "["]


def places(value: Any, path: tuple[Any, ...] = ()) -> Iterator[tuple[Any, ...]]:
    yield path
    for key in value if isinstance(value, dict) else range(len(value)) if isinstance(value, list) else ():
        yield from places(value[key], (*path, key))


def put(value: Any, path: tuple[Any, ...], new: Any) -> None:
    for key in path[:-1]:
        value = value[key]
    value[path[-1]] = new


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("batch", range(4))
def test_invalid_input_gives_a_verdict_or_diagnostics(batch: int, tmp_path: Path) -> None:
    verdicts = 0
    for seed in range(100 * batch, 100 * batch + 100):
        rng = random.Random(seed)
        writer = writer_for(rng.choice(SPECS))
        events = copy.deepcopy(walk(writer, rng, 6).events())
        for _ in range(rng.choice((1, 1, 3))):
            found = [p for p in places(events) if len(p) > 1 and (p[0] or rng.random() < 0.2)]
            put(events, rng.choice(found), copy.deepcopy(rng.choice(JUNK)))
        path = tmp_path / "junk.ndjson"
        path.write_text("".join(json.dumps(e) + "\n" for e in events))
        try:
            conform(writer.full_spec, [str(path)], None, ConformanceOptions(overrides=writer.overrides(), timeout=10))
        except SpecError as error:
            assert all(d.render() for d in error.diagnostics)
        else:
            verdicts += 1
    assert verdicts
