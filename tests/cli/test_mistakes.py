"""Common mistakes and unusual inputs: each gets a true message, and a hint that works."""

import json
import re
import sys
from pathlib import Path

import pytest
from quorate.ci.settings import find_settings
from quorate.source import SpecError

from tests.cli.test_first_steps import quorate as quorate
from tests.pages import ROOT, blocks

SPEC = """spec S
sort Node
enum Lease = vacant, held(until: 0..1)
message Ping from Node to Node
network reordering
state lease: Lease = held(1)
state offer: Lease? = none
state k: 0..3 = 1
state log: Seq[0..2, 0..3] = [1]
role Node
    durable n: 0..3 = 0
    durable seen: Set[Node] = {{}}
    durable count: Map[Node, 0..3] = [p in Node -> 0]
    action act
        {statement}
    on Ping(m)
        skip
invariant Safe
    {formula}
instance two
    Node = 2
    messages <= 1
"""


def save(statement="skip", formula="k == 1"):
    Path("s.spec").write_text(SPEC.format(statement=statement, formula=formula))


@pytest.mark.parametrize(
    ("before", "wrong", "right"),
    [
        ("", "n += 1", "n := n + 1"),
        ("", "n -= n + 1", "n := n - (n + 1)"),
        ("", "n++", "n := n + 1"),
        ("", "n--", "n := n - 1"),
        ("", "seen += {self}", "seen := seen union {self}"),
        ("forall p in Node: ", "count[p] *= 2", "count[p] := count[p] * 2"),
        ("send Ping ", "to Node", "to each x in Node"),
    ],
)
def test_a_hint_works_when_it_is_pasted(quorate, before, wrong, right):
    save(before + wrong)
    assert f"help: write `{right}`" in quorate("lint")[1]
    save(before + right)
    assert "error[" not in quorate("lint")[1]


def test_a_set_is_not_advised_where_one_value_is_needed(quorate):
    save("count[Node] := 1")
    assert "`pick x in Node`" in quorate("lint")[1]


@pytest.mark.parametrize(
    ("formula", "facts"),
    [
        ("lease is vacant", ["lease is not vacant: lease = held(1)"]),
        ("lease is not held", ["lease is held: lease = held(1)"]),
        ("offer is held", ["offer == none"]),
        ("k in 2..3", ["2 > k: k = 1"]),
        ("k not in log", ["k in log: k = 1, log = [1]"]),
        ("2 in log", ["2 not in log: log = [1]"]),
    ],
)
def test_a_violation_is_explained_with_true_facts(quorate, formula, facts):
    save(formula=formula)
    lines = quorate("check")[1].partition("fails:")[2].partition("\n\n")[0].splitlines()
    assert [line.strip() for line in lines if ": " in line or " == " in line] == facts


def test_a_misspelt_node_is_shown_with_its_line(quorate):
    save(formula="k == 1\nassume One\n    forall a, b in Node: a == b")
    Path("t.ndjson").write_text("".join(f'{{"node": "{n}", "action": "act"}}\n' for n in ("main", "main", "Main")))
    code, printed = quorate("conform", "s.spec", "t.ndjson")
    assert code == 2 and "quorum" not in printed
    assert re.findall(r"`(\w+)` first occurs here\n --> t.ndjson:(\d)", printed) == [("main", "1"), ("Main", "3")]


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("line", [" extends", "\nrefinement R of"])
def test_a_long_chain_of_files_has_a_stated_limit(quorate, line):
    sys.setrecursionlimit(1000)  # each earlier check of a module raises it, and the time is quadratic
    for i in range(sys.getrecursionlimit()):
        Path(f"s{i}.spec").write_text(f"spec S{i}{line} s{i + 1}\n")
    code, printed = quorate("lint", "s0.spec")
    assert code == 2 and f"too long: the limit is {sys.getrecursionlimit():,}" in printed


def test_a_size_has_a_stated_limit(quorate):
    save()
    assert "the limit is 10,000" in quorate("check", "--set", "Node=10001")[1]


def test_the_example_of_the_settings_works_in_both_files(tmp_path):
    example = next(block.text for block in blocks(ROOT / "docs" / "ci.md") if block.language == "toml")
    for name in ("pyproject.toml", "quorate.toml"):
        (file := tmp_path / name).write_text(example)
        settings = find_settings(tmp_path, file)
        assert (settings.limits.timeout, len(settings.overrides)) == (600, 2)
    file.write_text("time-limit = 5\n" + example)
    with pytest.raises(SpecError, match="`time-limit` both inside and outside"):
        find_settings(tmp_path, file)


def test_a_report_is_written_through_a_link(quorate):
    save()
    Path("link.json").symlink_to("real.json")
    code, _ = quorate("check", "--json=link.json")
    assert Path("link.json").is_symlink() and json.loads(Path("real.json").read_text())["exit_code"] == code


def test_a_report_is_appended_to_an_open_file(quorate):
    save()
    with open("log", "a") as log:
        print("before", file=log, flush=True)
        quorate("check", f"--json=/dev/fd/{log.fileno()}")
    assert Path("log").read_text().startswith("before\n{")


@pytest.mark.parametrize("target", ["config", "../outside.json"])
def test_a_link_of_a_checkout_does_not_overwrite_other_files(quorate, monkeypatch, target):
    Path("checkout").mkdir()
    monkeypatch.chdir("checkout")
    save()
    Path(target).write_text("mine")
    Path("link.json").symlink_to(target)
    code, printed = quorate("check", "--json=link.json")
    assert code == 2 and "symbolic link" in printed and Path(target).read_text() == "mine"
