"""Map files with `[[lines]]` read ordinary logs."""

import gzip
import json
import re
import zlib
from pathlib import Path
from typing import Any

import pytest
from quorate.cli import run
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.conform.read.line_patterns import LinePattern, parse_line_pattern
from quorate.conform.resolve.map_file import read_map
from quorate.report.text.conform import answer_sentence, to_json
from quorate.source import SpecError
from quorate.verdict import Conformance, Conforms

from tests.conform.checking import spec_of
from tests.edits import replaced

SPEC = """spec Terms
sort Node
order Term from zero
role Node
    durable term: Term = zero
    action vote(t in Term)
        require term < t
        term := t
"""
MAP = r"""
[[lines]]
pattern = 'voted in (?P<t>\d+)$'
action = "vote"
"""
TWICE = b"start\nvoted in 12\njava.lang.Error\n\tat Main.run\nvoted in 12\n"


@pytest.fixture(autouse=True)
def here(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(tmp_path)


def check(logs: dict[str, bytes], map_text: str = MAP, **options: Any) -> Conformance:
    for name, content in {**logs, "map.toml": map_text.encode()}.items():
        Path(name).parent.mkdir(exist_ok=True)
        Path(name).write_bytes(content)
    return conform(spec_of(SPEC), list(logs), read_map("map.toml"), ConformanceOptions(**options))


FORMS = {
    "plain": TWICE,
    "crlf": TWICE.replace(b"\n", b"\r\n"),
    "cr": TWICE.replace(b"\n", b"\r"),
    "no last line end": TWICE.rstrip(),
    "mark": TWICE.decode().encode("utf-8-sig"),
    "gzip": gzip.compress(TWICE),
    "colours": TWICE.replace(b"12", b"\x1b[1;31m12\x1b[0m "),
    "tput": TWICE.replace(b"12", b"12\x1b(B\x1b[m"),
    "broken bytes": TWICE.replace(b"\n", b"\xff\n\0\0").replace(b"voted", b"vo\xc3ted"),
    "long lines": TWICE.replace(b"voted", b"x" * 1000 + b"voted"),
}


@pytest.mark.parametrize("form", FORMS)
def test_a_double_vote_is_found_at_its_line(form: str) -> None:
    found = check({"a.log": FORMS[form]})
    assert found.answer is Conforms.NO and found.fault is not None
    assert (found.fault.node, found.fault.line, found.fault.obstacles[0].earlier[0].line) == ("a", 5, 2)


VOTE, AGAIN = "voted in 1\n", "voted in 1"
HIDDEN = {
    "utf-16 without a line end": VOTE.encode() + AGAIN.encode("utf-16"),
    "utf-16 with cr": VOTE.encode() + f"{AGAIN}\r".encode("utf-16-be"),
    "utf-32": VOTE.encode() + AGAIN.encode("utf-32"),
    "a hole": VOTE.encode() + b"vo" + bytes(99) + b"n 1\n",
    "an unknown escape": VOTE.encode() + b"voted in 1\x1b=\n",
    "zlib": VOTE.encode() + zlib.compress(VOTE.encode()),
    "ebcdic": VOTE.encode() + VOTE.encode("cp037"),
}


@pytest.mark.parametrize("form", HIDDEN)
def test_a_line_that_is_not_text_is_named_as_not_checked(form: str) -> None:
    found = check({"a.log": HIDDEN[form]})
    assert answer_sentence(found).startswith("conforms in part")
    assert [each.text for each in found.not_done] == ["data that is not text (line 2 of a.log)"]


@pytest.mark.parametrize("line", ["état".encode("latin-1"), "1 已连接".encode(), "═══".encode(), b"\x1b[2K\tup", b""])
def test_an_ordinary_line_is_text(line: bytes) -> None:
    assert check({"a.log": VOTE.encode() + line + b"\n"}).not_done == ()


def test_a_broken_byte_in_a_value_is_an_error() -> None:
    with pytest.raises(SpecError, match="not UTF-8"):
        check({"a.log": b"voted in 1\xff2\n"}, replaced(MAP, ("$", "")))


@pytest.mark.parametrize(
    ("old", "new", "line"), [("voted", "voté", "voté in 1\n"), (r"\d+)$", r"\w+)", "voted in 1é\n")]
)
def test_an_event_in_latin_1_is_neither_missed_nor_misread(old: str, new: str, line: str) -> None:
    with pytest.raises(SpecError, match="not UTF-8"):
        check({"a.log": line.encode("latin-1")}, replaced(MAP, (old, new)))


def test_a_last_line_can_be_cut_within_a_character() -> None:
    found = check({"a.log": "voté in 1\nvoté".encode()[:-1]}, replaced(MAP, ("voted", "voté")))
    assert found.answer is Conforms.YES


def test_matches_are_counted_and_a_pattern_without_any_is_a_warning() -> None:
    found = check({"a.log": b"voted in 1\rvoted in 2\nend\n"}, MAP + replaced(MAP, ("voted", "chose")))
    assert found.answer is Conforms.YES and [lines for _, lines in found.logs[0].matches] == [2, 0]
    assert found.warnings == (r"no line matches the pattern `chose in (?P<t>\d+)$`",)


@pytest.mark.parametrize("logs", [{"b.log": b""}, {"b.log": b"text\n"}, {"a.log": b"voted in 1\n", "b.log": b"text\n"}])
def test_a_log_without_events_is_not_a_success(logs: dict[str, bytes]) -> None:
    found = check(logs)
    assert (found.answer, found.reason) == (Conforms.UNKNOWN, "no pattern matches a line of b.log")


def test_the_path_gives_the_node() -> None:
    found = check({"10.0.0.1.log.1": b"voted in 1", "10.0.0.2.txt": b"voted in 1"})
    assert [log.nodes for log in found.logs] == [("10.0.0.1",), ("10.0.0.2",)]
    logs = {"a/x.log": b"voted in 1", "b/x.log": b"voted in 1"}
    with pytest.raises(SpecError, match="the node `x` also has events") as error:
        check(logs)
    assert check(logs, str(error.value.diagnostics[0].hint).split("`")[1] + MAP).answer is Conforms.YES


@pytest.mark.parametrize("names", ["s1.2026-01-01 s1", "a-20260101 a-20260102", "s1.1 s1.2", "a a_old", "a-1 a"])
def test_rotated_logs_are_not_two_nodes(names: str) -> None:
    logs = {f"{name}.log": b"voted in 1" for name in names.split()}
    with pytest.raises(SpecError, match="rotated") as error:
        check(logs)
    with pytest.raises(SpecError, match="also has events"):
        check(logs, str(error.value.diagnostics[0].hint).split("`")[1] + MAP)


@pytest.mark.parametrize("gap", [b"; ", b"\0\0009 ", b" \xff ", b" " * 600], ids=["plain", "hole", "broken", "long"])
def test_each_match_in_a_line_is_an_event_in_its_order(gap: bytes) -> None:
    patterns = replaced(MAP + replaced(MAP, ("voted", "chose")), ("$", ""))
    found = check({"a.log": gap.join([b"chose in 1", b"voted in 2", b"voted in 3"])}, patterns)
    assert (found.answer, found.events) == (Conforms.UNKNOWN if b"\0" in gap else Conforms.YES, 3)


def test_groups_become_values() -> None:
    entry = {
        "pattern": r"(?P<node>\w+) (?P<i>\d+) (?P<z>\w+) (?P<ok>\w+)(?P<to> \w+)?",
        "set": {"log[{i:d}]": ["{z:x}", "{z:s}", "{i}"]},
        "sent": [{"id": "{z}", "type": "Ack", "fields": {"id": "{z}"}}],
    }
    pattern = parse_line_pattern(entry)
    assert pattern.fill_event(next(pattern.matches("a 007 10 true")).groupdict()) == {
        "node": "a",
        "args": {"ok": True, "to": None},
        "set": {"log[7]": [16, "10", "007"]},
        "sent": [{"id": "10", "type": "Ack", "fields": {"id": 10}}],
    }


def test_a_group_can_be_a_list() -> None:
    pattern = parse_line_pattern({"pattern": r"(?P<s>[\d ,]*);", "node": "a", "set": {"ids": "{s:*h}", "all": "{s:*}"}})
    assert pattern.fill_event({"s": "161, 16 7"})["set"] == {"ids": ["a1", 10, 7], "all": [161, 16, 7]}
    assert pattern.fill_event({"s": ""})["set"] == {"ids": [], "all": []}


@pytest.mark.parametrize("number", ["1f", "100000000"], ids=["small", "folded"])
def test_a_report_shows_a_hexadecimal_number_as_the_log_does(number: str, capsys: pytest.CaptureFixture[str]) -> None:
    found = check({"a.log": f"voted in {number}\n".encode() * 2}, replaced(MAP, (r"\d", r"\w")) + 'args.t = "{t:x}"')
    assert json.loads(json.dumps(to_json(found)))["fault"]["obstacles"][0]["arguments"] == [["t", int(number, 16)]]
    Path("t.spec").write_text(SPEC)
    assert run(["conform", "t.spec", "a.log", "--map", "map.toml"]) == 1
    output = capsys.readouterr().out
    assert f"vote(t: 0x{number})" in output and f"term = 0x{number}" in output and f"{int(number, 16)}" not in output


RESTARTS = MAP + '[[lines]]\npattern = "started"\naction = "restart"\n'


@pytest.mark.parametrize(
    ("checks", "answer", "name"),
    [("", "conforms in part", "the guards and values of `restart`"), ("checks.x = ['restart']", "unknown", "x")],
)
def test_the_answer_names_a_check_without_lines(checks: str, answer: str, name: str) -> None:
    found = check({"a.log": b"voted in 1"}, checks + RESTARTS)
    assert re.fullmatch(rf"{answer}: .*not checked: {name} \(no line for `restart`\)", answer_sentence(found))
    assert to_json(found)["not_done"] == [{"check": name, "missing": ["restart"]}]


def test_a_pattern_that_no_check_needs_is_optional() -> None:
    found = check({"a.log": b"voted in 1"}, "checks.x = ['vote']" + RESTARTS)
    assert (answer_sentence(found), found.warnings) == ("conforms: the only event is a step of the spec", ())


@pytest.mark.parametrize("line", [" in term 2", " in 2,000", " in 2e3", " in 2; voted in", "\xa0in 2"])
@pytest.mark.parametrize(("like", "answer"), [("", Conforms.YES), ("like = 'voted'", Conforms.UNKNOWN)])
def test_a_line_that_is_partly_understood_is_reported(line: str, like: str, answer: Conforms) -> None:
    found = check({"a.log": f"voted in 1\nvoted{line}".encode()}, replaced(MAP, ("$", "")) + like)
    assert found.answer is answer and "line 2 of a.log was not understood" in (found.reason or found.warnings[0])


@pytest.mark.parametrize("prefix", ["{}   | ", "[pod/{}/app] ", "{}.log:"])
def test_nodes_that_share_a_file_are_not_one_node(prefix: str) -> None:
    log = {"all.log": "".join(f"{prefix.format(node)}voted in 1\n" for node in ("s1", "s2")).encode()}
    with pytest.raises(SpecError, match="line 1 of the same file is from `s1") as error:
        check(log)
    _, apart, _, together, _ = str(error.value.diagnostics[0].hint).split("`")
    assert check(log, apart + replaced(MAP, ("voted", "^voted"))).answer is Conforms.YES
    assert check(log, together + MAP).answer is Conforms.NO
    with pytest.raises(SpecError, match="matches line 1, but not 3"):
        check({"all.log": log["all.log"] + b"voted in 1"}, apart + MAP)


def test_a_level_is_not_a_node() -> None:
    assert check({"a.log": b"INFO  | voted in 1\nWARN  | voted in 1"}).answer is Conforms.NO


@pytest.mark.parametrize("window", [200, 1000])
def test_each_line_is_searched_once(window: int, monkeypatch: pytest.MonkeyPatch) -> None:
    calls, matches = list[object](), LinePattern.matches
    monkeypatch.setattr(LinePattern, "matches", lambda *given: calls.append(given) or matches(*given))
    log = b"".join(b"text\nvoted in %d\n" % t for t in range(1, 301))
    found = check({"a.log": log}, f'header.nodes.Node = ["a"]{MAP}', window=window)
    assert (found.answer, found.events, len(calls)) == (Conforms.YES, 300, 600)


@pytest.mark.parametrize(
    ("text", "message"),
    [
        (replaced(MAP, ("?P", "?")), "write a group as"),
        (replaced(MAP, (r"\d", "[[:digit:]]")), "not a regular expression"),
        (replaced(MAP, ('action = "vote"', "")), "needs an `action`"),
        (replaced(MAP, ('"vote"', '"restart"')), "has no arguments"),
        (replaced(MAP, ("voted in", "voted\xa0in")), "U+00A0"),
        ('[[lines]]\npattern = "\\bvoted"', "use single quotes"),
        (MAP + "hidden = []", "unknown key `hidden`"),
        (MAP + "args.t = 3", "the group `t` is not used"),
        (MAP + 'args.t = "{u}"', "has no group"),
        (MAP + 'args.t = "{t:y}"', "unknown format"),
        ("file = 'a'" + MAP, "exactly one named group"),
        ("file = '(?P<node>a)'" + MAP, "finds no node"),
        ("header.ordered = true" + MAP, "needs a single log"),
        ("header.ordered = true", "there are no patterns"),
        ("node_sorts = ['Nod']" + MAP, "not a sort"),
        ("prefix = 'a'" + MAP, "in `prefix`, the pattern needs"),
        ("checks.x = ['vot']" + MAP, "no entry of `lines` has this action"),
        ("checks.x = 'vote'" + MAP, "must be a list of actions"),
        ("undecided.x = 'why'" + MAP, "not a definition"),
        ("undecided.x = 1" + MAP, "must be a reason"),
        (MAP + "like = 1", "must be a string"),
        (MAP + 'args.t = "a{t:*}"', "is a list"),
    ],
)
def test_a_mistake_in_the_map_file_is_an_error(text: str, message: str) -> None:
    with pytest.raises(SpecError, match=re.escape(message)):
        check({"a.log": TWICE, "b.log": TWICE}, text)


@pytest.mark.slow
@pytest.mark.parametrize(("pattern", "length"), [("(a+)+b", 100), (r"\w+b", 10**6)])
def test_the_time_limit_ends_a_slow_pattern(pattern: str, length: int, capsys: pytest.CaptureFixture[str]) -> None:
    for name, text in {"t.spec": SPEC, "a.log": "a" * length, "m.toml": replaced(MAP, ("voted", pattern))}.items():
        Path(name).write_text(text)
    assert run(["conform", "t.spec", "a.log", "--map", "m.toml", "--time-limit", "0.5"]) == 4
    output = "".join(capsys.readouterr())
    assert "out of time" in output and "warning" not in output


@pytest.mark.parametrize("names", ["app.log.s1 app.log.s2", "s1.log s1.log.1", "s.log.71 s.log.72", "app.log app1.log"])
def test_names_that_hide_the_node_or_the_order_are_refused(names: str) -> None:
    with pytest.raises(SpecError) as error:
        check(dict.fromkeys(names.split(), b"voted in 1"))
    assert error.value.diagnostics[0].code == "Q1004"


NAMED = replaced(MAP, ("voted", r"(?:(?P<node>\w+) )?voted"))


@pytest.mark.parametrize("window", [1, 100])
@pytest.mark.parametrize(("new", "old"), [("1 ", "1 "), ("", ""), ("1 ", "")])
def test_a_node_has_one_log_under_all_of_its_names(new: str, old: str, window: int) -> None:
    logs = {"new.log": f"{new}voted in 3".encode(), "old.log": f"{old}voted in 5".encode()}
    with pytest.raises(SpecError, match="the node `1` also has events in"):
        check(logs, f"header.nodes.Node = [1]\nnodes = {{new = 1, old = '1'}}{NAMED}", window=window)


def test_the_name_of_a_log_is_checked_if_a_line_needs_it() -> None:
    assert check({"a.log": b"a voted in 5", "a.2026.log": b"b voted in 5"}, NAMED).answer is Conforms.YES
    with pytest.raises(SpecError, match="rotated"):
        check({"a.log": b"voted in 5", "a.2026.log": b"voted in 5"}, NAMED)


@pytest.mark.parametrize(("term", "answer"), [(6, Conforms.YES), (5, Conforms.NO)])
def test_the_header_of_a_map_file_can_give_the_first_state(term: int, answer: Conforms) -> None:
    header = '[header]\nnodes.Node = ["a"]\nstart.a.term = 5\n'
    assert check({"a.log": b"voted in %d\n" % term}, header + MAP).answer is answer
