"""`CSVWrite`, `IOSerialize` and `IODeserialize`."""

import gzip
import os
from pathlib import Path

import pytest
from quorate.cli import run
from quorate.tla.errors import Forbidden, Undefined, Unsupported
from quorate.tla.loading import LoadedModule
from quorate.tla.request import Request

from tests.tla.importing import written

WRITTEN_BY_TLC = bytes.fromhex(
    "07000c000101fffffffb03000002c1ffffffff00000003782279170000000200000004050000000005000000020300000170ffffffff0000"
    "000161030000020affffffff000000017a0400000002030000016cffffffff0000000162030000016cffffffff00000001620300000170ff"
    "ffffff00000001610700001a000609000200000000030000000401000000030100000004090002010500000000030000016cffffffff0000"
    "000162050000000101000000011a000e05000000020500000000050000000101000000010900010103000002c2ffffffff00000003612062"
    "0100000001"
)
HEAD = r"""EXTENDS Integers, Sequences, TLC, IOUtils, CSV
VARIABLE x
Init == x = 0
r == [b |-> "b", a |-> <<>>]
V == <<TRUE, -5, "x\"y", 2..4, {}, {"z", "a"}, r, r, [i \in 3..4 |-> i], [s \in {{1}, {}} |-> "b"], {{}, {1}},
       [s \in {"a b"} |-> 1]>>
"""


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    (tmp_path / "project").mkdir()
    monkeypatch.chdir(tmp_path / "project")
    monkeypatch.delenv("QUORATE_ALLOW", raising=False)


def value_of(expression, *, replaces_tlc=True):
    path = written(Path(), f"{HEAD}CONSTANT m\nNext == x' = x\nValue == {expression}\n-- CONSTANT m = m")
    return LoadedModule(Request(path, replaces_tlc=replaces_tlc), is_exact=True).reference.value("Value", {})


@pytest.mark.compiler
def test_a_search_reads_the_value_that_tlc_has_written():
    Path("v.bin").write_bytes(WRITTEN_BY_TLC)
    for relation, code in (("=", 0), ("#", 1)):
        claim = f'Inv == x = 0 => IODeserialize("v.bin", FALSE) {relation} V\n-- INVARIANT Inv'
        assert run(["check", written(Path(), f"{HEAD}Next == x' = x\n{claim}"), "--jobs", "1"]) == code


@pytest.mark.parametrize(("value", "flag"), [("V", "FALSE"), (r"<<V, [i \in 1..33000 |-> i]>>", "TRUE")])
def test_a_written_value_is_read_again(value, flag):
    assert value_of(f'IOSerialize({value}, "v.bin", {flag}) /\\ IODeserialize("v.bin", {flag}) = {value}')
    assert Path("v.bin").read_bytes().startswith(b"\x1f\x8b") == (flag == "TRUE")


@pytest.mark.parametrize(
    ("content", "reason"),
    [
        (b"hunter2", "is not a whole file"),
        (WRITTEN_BY_TLC[:-1], "is not a whole file"),
        (WRITTEN_BY_TLC + b"\0", "is not a whole file"),
        (gzip.compress(WRITTEN_BY_TLC)[:-9], "is not a whole file"),
        (bytes.fromhex("0700011a0000"), "is not a whole file"),  # it contains itself
        (bytes.fromhex("17000000007fffffff"), "more than 10,000,000 parts"),
        (bytes.fromhex("050000000200010100000001"), "different kinds"),
        (b"\x07\0\x01" * 100_000, "nested too deeply"),
    ],
    ids=range(8),
)
def test_a_damaged_file_is_an_error_without_its_content(content, reason):
    Path("v.bin").write_bytes(content)
    with pytest.raises(Undefined, match=reason) as raised:
        value_of('IODeserialize("v.bin", FALSE)')
    assert "hunter2" not in str(raised.value)


@pytest.mark.parametrize(
    ("call", "error"),
    [
        ('IOSerialize({m}, "v.bin", FALSE)', Unsupported),
        ('IOSerialize("é", "v.bin", FALSE)', Unsupported),
        ('IOSerialize(1, "v.bin", 0)', Undefined),
        ('CSVWrite("%5s", <<1>>, "t.csv")', Unsupported),
        ('CSVWrite("%s,%s", <<1>>, "t.csv")', Undefined),
        ('CSVWrite("%s", {1}, "t.csv")', Undefined),
    ],
)
def test_a_call_that_fails_writes_nothing(call, error):
    with pytest.raises(error):
        value_of(call)
    assert sorted(os.listdir()) == ["Main.cfg", "Main.tla"]


@pytest.mark.parametrize(
    ("call", "suffix"), [('CSVWrite("a", <<>>, "{}")', "csv"), ('IOSerialize(1, "{}", TRUE)', "bin")]
)
def test_only_the_stand_in_for_tlc_writes_and_only_such_files_in_the_project(call, suffix):
    with pytest.raises(Unsupported):
        value_of(call.format(f"out.{suffix}"), replaces_tlc=False)
    for name in ("run.sh", "out.json", f"../out.{suffix}", f".git/out.{suffix}"):
        with pytest.raises(Forbidden):
            value_of(call.format(name))
    assert sorted(os.listdir()) == ["Main.cfg", "Main.tla"] and os.listdir("..") == ["project"]


@pytest.mark.compiler
def test_a_search_adds_the_lines_that_tlc_adds():
    Path("t.csv").write_text("old\n")
    text = r"""ASSUME CSVWrite("head", <<>>, "t.csv")
Next == x' = 1 - x /\ CSVWrite("%s,%s,%1$s%%", <<x, <<"q\"", {7, x}>>>>, "t.csv")
Inv == CSVWrite("inv %1$s", <<x>>, "t.csv")
-- INVARIANT Inv"""
    assert run(["tlc", written(Path(), HEAD + text)]) == 0
    lines = ["old", "head", "inv 0", r'0,<<"q\"", {0, 7}>>,0%', "inv 1", r'1,<<"q\"", {1, 7}>>,1%']
    assert Path("t.csv").read_text().splitlines() == lines
