"""Compressed logs, standard input, and logs that are still being written."""

import bz2
import gzip
import lzma
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from quorate.conform.conformance import ConformanceOptions, conform
from quorate.source import SpecError
from quorate.verdict import Conformance, Conforms, Deviation

from tests.conform.checking import HEAD, JOURNAL, apart, check, journal, share, store, text, write

LINES = [HEAD, write(1), share(1), store(1)]


@pytest.mark.parametrize("method", [gzip, bz2, lzma], ids=lambda method: method.__name__)
def test_a_compressed_log_must_be_complete(method: Any, tmp_path: Path) -> None:
    path, data = tmp_path / "log", method.compress(text(LINES).encode())
    path.write_bytes(data)
    assert conform(journal(), [str(path)]).accepted == 3
    path.write_bytes(data[:-5])
    with pytest.raises(SpecError, match="damaged or incomplete"):
        conform(journal(), [str(path)])


@pytest.mark.slow
@pytest.mark.parametrize("options", [[], ["--follow"]], ids=str)
def test_standard_input_is_read_to_its_end(options: list[str], tmp_path: Path) -> None:
    (tmp_path / "journal.spec").write_text(JOURNAL)
    command = [sys.executable, "-m", "quorate", "conform", str(tmp_path / "journal.spec"), "--trace", "-", *options]
    done = subprocess.run(command, input=text([*LINES, store(1)]), capture_output=True, text=True, timeout=600)
    assert done.returncode == 1 and "line 5 of - is not" in done.stdout


def followed(
    paths: list[Path], program: Iterator[None], announced: list[Deviation], monkeypatch: pytest.MonkeyPatch
) -> Conformance:
    """Follow the logs. The program continues whenever the check waits, and its end interrupts the check."""

    def sleep(_: float) -> None:
        if next(program, "end"):
            raise KeyboardInterrupt

    monkeypatch.setattr("time.sleep", sleep)
    options = ConformanceOptions(follow=True, all_deviations=True)
    return conform(journal(), [str(path) for path in paths], None, options, None, announced.append)


def test_a_followed_log_can_grow_in_parts_and_be_rotated(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    path, announced = tmp_path / "log", list[Deviation]()
    path.write_text(text(LINES)[:-9])

    def program() -> Iterator[None]:
        path.write_text(text(LINES))
        yield
        assert not announced
        path.rename(tmp_path / "old")
        yield
        path.write_text(text([HEAD, share(2), write(2)]))
        yield
        assert [each.action for each in announced] == ["share"]

    answer = followed([path], program(), announced, monkeypatch)
    assert answer.answer is Conforms.NO and answer.reason == "interrupted, after 5 events"


def test_a_receipt_waits_for_the_log_of_the_sender(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    paths, (receiver, sender) = [tmp_path / "b", tmp_path / "a"], apart(LINES)
    paths[0].write_text(text(receiver))
    paths[1].write_text(text(sender[:2]))

    def program() -> Iterator[None]:
        yield
        paths[1].write_text(text(sender))
        yield

    answer = followed(paths, program(), [], monkeypatch)
    assert (answer.answer, answer.accepted, answer.deviations) == (Conforms.UNKNOWN, 3, ())


def test_a_followed_log_must_list_its_nodes(tmp_path: Path) -> None:
    with pytest.raises(SpecError, match="does not list the elements of Node"):
        check(tmp_path, journal(), [write(1)], follow=True, timeout=60)
