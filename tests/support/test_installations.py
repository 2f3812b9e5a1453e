"""Other installers, compilers, home directories and systems."""

import mmap
import os
import subprocess
import sys
from types import SimpleNamespace

import pytest
from quorate.native import build
from quorate.support import cache_directory, machine, processes
from quorate.support.host import install_command


@pytest.mark.parametrize(
    ("file", "start"),
    [
        ("pipx_metadata.json", "pipx inject --force tool"),
        ("pyvenv.cfg", "uv pip install --python '/my tool/python'"),
        ("bin/pip", "pip install"),
        ("other", "'/my tool/python' -m pip install"),
    ],
)
def test_a_hint_names_the_installer_of_the_environment(file, start, tmp_path, monkeypatch):
    (tmp_path / "tool/bin").mkdir(parents=True)
    (tmp_path / "tool" / file).write_text("home = /usr/bin\nuv = 0.9\n")
    (tmp_path / "tool" / file).chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path / "tool/bin"))
    monkeypatch.setattr(sys, "prefix", str(tmp_path / "tool"))
    monkeypatch.setattr(sys, "executable", "/my tool/python")
    assert install_command("ray>=2") == f"{start} 'ray>=2'"


@pytest.mark.parametrize("flags", [(), ("-nostdinc",)])
def test_ziglang_replaces_only_a_compiler_without_headers(flags, tmp_path, monkeypatch):
    cc = build.Compiler((*build.find_compiler().command, *flags), "cc")
    (tmp_path / "ziglang").mkdir()
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.delenv("CC", raising=False)
    monkeypatch.setattr("importlib.metadata.version", lambda _: "1")
    monkeypatch.setattr(build, "_working_compiler", lambda *words: cc if words else None)
    assert build.find_compiler.__wrapped__().identity == ("ziglang 1" if flags else "cc")


def test_zig_gets_a_cache_if_the_home_directory_cannot_have_one(tmp_path, monkeypatch):
    script = 'mkdir -p "${ZIG_GLOBAL_CACHE_DIR:-$HOME/.cache/zig}" && exec "$@"'
    monkeypatch.setenv("HOME", str(tmp_path))
    zig = build._working_compiler("sh", "-c", script, "zig", "cc")
    monkeypatch.setattr(build, "find_compiler", lambda: zig)
    monkeypatch.setenv("HOME", os.devnull)
    for name in ("QUORATE_CACHE", "XDG_CACHE_HOME", "ZIG_GLOBAL_CACHE_DIR"):
        monkeypatch.delenv(name, raising=False)
    assert build.build(build.CompileJob("int answer(void) { return 42; }\n", (), "-O0", kernel=None)).answer() == 42


def test_a_home_that_is_a_repository_has_its_cache_outside_of_the_work_tree(tmp_path, monkeypatch):
    subprocess.run(["git", "init", "-q", tmp_path], check=True)
    (tmp_path / "specs").mkdir()
    monkeypatch.chdir(tmp_path / "specs")
    monkeypatch.setenv("HOME", str(tmp_path))
    for name in ("QUORATE_CACHE", "XDG_CACHE_HOME"):
        monkeypatch.delenv(name, raising=False)
    assert cache_directory.directory("native") == tmp_path / ".git/quorate/native"
    monkeypatch.setenv("QUORATE_CACHE", str(tmp_path / ".cache/quorate"))
    assert cache_directory.directory("native") is None


@pytest.fixture(params=[sys.platform, "darwin"])
def system(request, monkeypatch):
    monkeypatch.setattr(machine, "sys", SimpleNamespace(platform=request.param))
    monkeypatch.setattr(machine, "_psutil", machine._psutil.__wrapped__)
    if request.param != "linux":
        monkeypatch.setattr(machine, "open", lambda *_, **__: os.stat(""), raising=False)  # there is no /proc


def test_memory_that_was_freed_does_not_count(system):
    with mmap.mmap(-1, 64 << 20) as block:
        for _ in range(64):
            block.write(bytes(1 << 20))
        full = machine.memory_used()
    assert machine.memory_used() < full - (32 << 20)


def test_the_processes_below_a_process_are_measured(system):
    with processes.start(["sh", "-c", "sleep 600 & echo $!; wait"], stdout=processes.PIPE) as child:
        try:
            assert {child.pid, int(child.stdout.readline())} <= {*machine.descendants(os.getpid())}
            assert machine.resident_memory(child.pid) > 0
        finally:
            processes.end(child)
    assert (machine.resident_memory(child.pid), machine.descendants(child.pid)) == (0, [])
