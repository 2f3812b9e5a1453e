"""`-metadir`, `-checkpoint` and `-recover` of `quorate tlc`."""

import resource
import shlex
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest
from quorate.check.modules import ModuleInstance
from quorate.cli import run
from quorate.native.disk.local.directory import SearchDirectory
from quorate.tla.direct.disk import checkpoints, search
from quorate.tla.direct.search import safety

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

SUCCESS = "Model checking completed. No error has been found."
GRID = r"""---- MODULE Grid ----
EXTENDS Naturals, TLC
CONSTANT Top
VARIABLE at
Init == at = <<0, 0, 0, 0>>
Next == \E i \in 1..4 : at' = [at EXCEPT ![i] = (@ + 1) % Top]
Inside == at[1] < Top
NotLast == \E i \in 1..4 : at[i] < Top - 1
Positive == Top > 0
====
"""


@pytest.fixture
def tlc(tmp_path, monkeypatch, capsys):
    """The size of states is that of the other tests on disk, since each size is compiled."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(checkpoints.Checkpoints, "_estimate_capacity", lambda _: 128)
    monkeypatch.setattr(search, "MIN_CAPACITY", 128)
    for name in ("CLASSPATH", "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"):
        monkeypatch.delenv(name, raising=False)
    Path("Grid.tla").write_text(GRID)

    def call(words="", checks="INVARIANT Inside", top=4, module="Grid"):
        Path("Grid.cfg").write_text(f"CONSTANT Top = {top} INIT Init NEXT Next {checks}")
        return run(["tlc", "-workers", "1", *shlex.split(words), module]), "".join(capsys.readouterr())

    return call


@pytest.fixture
def little_memory(monkeypatch):
    settings = safety.settings_from_options
    monkeypatch.setattr(safety, "settings_from_options", lambda *given: replace(settings(*given), memory=600_000))


@pytest.fixture
def interrupt(tlc, monkeypatch):
    """Runs a search that writes a checkpoint at each level, and is interrupted after the one at depth 5."""
    check, save = ModuleInstance.check, checkpoints.Checkpoints.save

    def check_with_checkpoints(model, options, progress, method):
        return check(model, options, progress, replace(method, storage=replace(method.storage, interval=0.0)))

    def save_and_stop(self):
        save(self)
        if self.saved and self.saved.depth == 5:
            raise checkpoints.SearchSuspended(checkpoints.End.INTERRUPTED)

    def call(words="", **more):
        with monkeypatch.context() as patch:
            patch.setattr(ModuleInstance, "check", check_with_checkpoints)
            patch.setattr(checkpoints.Checkpoints, "save", save_and_stop)
            code, output = tlc(f"-checkpoint 1 {words}", **more)
        assert code != 0 and SUCCESS not in output
        return Path(output.partition("Checkpointing of run ")[2].splitlines()[0])

    return call


def files(directory="."):
    return {str(path): path.read_bytes() for path in Path(directory).rglob("*") if path.is_file()}


@pytest.mark.parametrize("words", ["", "-metadir meta", "-checkpoint 0 -cleanup"])
@pytest.mark.parametrize(("invariant", "code"), [("Inside", 0), ("NotLast", 12)])
def test_a_small_model_writes_nothing(words, invariant, code, tlc):
    assert tlc(words, f"INVARIANT {invariant}")[0] == code
    assert sorted(path.name for path in Path().iterdir()) == ["Grid.cfg", "Grid.tla"]


@pytest.mark.parametrize(("invariant", "code"), [("Inside", 0), ("NotLast", 12)])
def test_a_search_that_ends_before_its_first_checkpoint_leaves_no_files(invariant, code, tlc):
    assert tlc("-checkpoint 1", f"INVARIANT {invariant}")[0] == code
    assert not [*Path("states").iterdir()]


def test_a_search_with_full_memory_uses_the_metadir(tlc, little_memory):
    Path("meta").mkdir()
    Path("meta/notes").write_text("mine")
    code, output = tlc("-metadir meta -cleanup", top=15)
    assert code == 0 and f"{15**4} distinct states found, 0 states left" in output and "are in `meta/" in output
    assert [path.name for path in Path("meta").iterdir()] == ["notes"]


@pytest.mark.costly
@pytest.mark.skipif(sys.platform != "linux", reason="needs Linux")
def test_a_search_with_few_addresses_continues_on_disk(tmp_path):
    """The values need more than the quarter of the addresses that a heap gets."""
    step = r"\E m \in {2 * n, 2 * n + 1} : m < 2^17 /\ n' = m /\ wide' = [wide EXCEPT ![1] = m]"
    lines = "EXTENDS Naturals", "VARIABLES n, wide", r"Init == n = 1 /\ wide = [i \in 1..400 |-> 0]", f"Next == {step}"
    (tmp_path / "Wide.tla").write_text("\n".join(["---- MODULE Wide ----", *lines, "===="]))
    (tmp_path / "Wide.cfg").write_text("INIT Init NEXT Next")
    done = subprocess.run(
        [sys.executable, "-m", "quorate", "tlc", "-workers", "1", "-deadlock", "Wide"],
        preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_AS, (700 << 20, 700 << 20)),
        cwd=tmp_path,
        capture_output=True,
        text=True,
        check=False,
    )
    output = done.stdout + done.stderr
    assert done.returncode == 0 and "starts again with the disk" in output, output
    assert f"{2**17 - 1} distinct states found, 0 states left" in output


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(("words", "lines"), [("-checkpoint 1", 1), ("-checkpoint 0", 0)])
def test_a_checkpoint_is_named_while_the_search_runs(words, lines, tlc, little_memory, monkeypatch, capsys):
    search_on_disk, earlier = search.DiskSearch._search_on_disk, []

    def read_output_and_search(*given):
        earlier.append(capsys.readouterr().out)
        return search_on_disk(*given)

    monkeypatch.setattr(search.DiskSearch, "_search_on_disk", read_output_and_search)
    code, later = tlc(words, top=15)
    assert code == 0 and earlier[0].count("Checkpointing of run states/") == lines and "Checkpointing" not in later


@pytest.mark.parametrize(
    ("words", "checks", "obstacle"),
    [("-dump all", "", "`-dump`"), ("", "POSTCONDITION Positive", "a `POSTCONDITION`")],
)
def test_a_search_that_cannot_use_the_disk_fails_when_memory_is_full(words, checks, obstacle, tlc, little_memory):
    code, output = tlc(words, checks, top=15)
    assert code == 255 and f"cannot move to disk with {obstacle}" in output and not Path("states").exists()


def test_a_recovered_search_has_all_states_and_deletes_only_its_own_files(tlc, interrupt):
    directory = interrupt()
    assert directory.parent == Path("states")
    (directory / "notes").write_text("mine")
    code, output = tlc(f"-recover {directory}")
    assert code == 0 and f"Starting recovery from checkpoint {directory}/" in output
    assert "256 distinct states found, 0 states left" in output
    assert files("states") == {str(directory / "notes"): b"mine"}


def test_a_recovered_search_has_the_whole_run_to_a_violation(tlc, interrupt):
    directory = interrupt(checks="INVARIANT NotLast")
    for _ in range(2):
        code, output = tlc(f"-recover {directory}", "INVARIANT NotLast")
        assert code == 12 and "State 13:" in output and "State 14:" not in output and "--resume" not in output


def test_another_search_is_not_recovered(tlc, interrupt):
    directory = interrupt()
    saved = files(directory)

    def refusal(words="", **more):
        code, output = tlc(f"-recover {directory} {words}", **more)
        assert code == 255 and "--resume" not in output and files(directory) == saved
        return output

    for words in ("-deadlock", "-continue", "-inv FALSE", "-dump all"):
        assert "Q0762" in refusal(words)
    assert "Q0762" in refusal(top=3) and "Q0762" in refusal(checks="INVARIANT NotLast")
    running = SearchDirectory(directory)
    assert "in use by another search" in refusal()
    running.close()
    Path("Grid.tla").write_text(GRID.replace("@ + 1", "@ + 2"))
    assert "Q0762" in refusal()


def test_a_check_without_a_search_on_disk_keeps_the_checkpoint(tlc, interrupt, monkeypatch):
    directory = interrupt()
    saved = files(directory)
    Path("Facts.tla").write_text("---- MODULE Facts ----\nASSUME TRUE\n====\n")
    Path("Facts.cfg").write_text("")
    code, output = tlc(f"-recover {directory}", module="Facts")
    assert code == 255 and "only assumptions" in output and files(directory) == saved
    check = ModuleInstance.check
    monkeypatch.setattr(ModuleInstance, "check", lambda *given: check(*given[:-1]))  # as after a change of evaluator
    assert tlc(f"-recover {directory}")[0] == 0 and files(directory) == saved


@pytest.mark.parametrize("directory", ["absent", "of_tlc", "Grid.tla"])
def test_recover_needs_a_checkpoint_of_quorate(directory, tlc):
    Path("of_tlc").mkdir()
    Path("of_tlc/vars.chkpt").write_text("theirs")
    code, output = tlc(f"-recover {directory}")
    assert code == 255 and f"`{directory}` has no checkpoint" in output
    assert files().keys() == {"Grid.tla", "Grid.cfg", "of_tlc/vars.chkpt"}


def test_the_default_place_is_beside_a_module_with_an_absolute_path(interrupt, tmp_path):
    assert interrupt(module=str(tmp_path / "Grid.tla")).parent == tmp_path / "states"


def test_a_metadir_that_is_a_file_is_refused(tlc):
    code, output = tlc("-checkpoint 1 -metadir Grid.tla")
    assert code == 255 and "Q0761" in output and Path("Grid.tla").read_text() == GRID
