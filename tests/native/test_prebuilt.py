"""Prebuilt files replace the compiler and the cache, but only for the sources from which they were built."""

from dataclasses import replace

import pytest
from quorate.language.syntax import parser
from quorate.native import build
from quorate.native.build import PROBE, BuildError, CompileJob
from quorate.native.kernels import private_library
from quorate.support import prebuilt
from quorate.support.budget import UNLIMITED

pytestmark = pytest.mark.compiler

COUNTER = CompileJob("static int calls;\nint count(void) { return calls += STEP; }\n", ("STEP=1",), "-O0", kernel=None)


@pytest.fixture(autouse=True)
def empty_installation(tmp_path, monkeypatch):
    monkeypatch.setenv("QUORATE_CACHE", str(tmp_path / "cache"))
    monkeypatch.setattr(prebuilt, "DIRECTORY", tmp_path / "prebuilt")
    prebuilt.DIRECTORY.mkdir()


def remove_compiler(monkeypatch):
    monkeypatch.setattr(build, "find_compiler", lambda: None)


def test_a_prebuilt_library_serves_each_level_without_a_compiler(monkeypatch):
    build.prebuild(COUNTER)
    remove_compiler(monkeypatch)
    assert build.build(replace(COUNTER, level="-O3")).count() == 1


def test_a_library_is_not_used_for_other_sources(tmp_path, monkeypatch):
    build.prebuild(COUNTER)
    remove_compiler(monkeypatch)
    for change in ({"source": COUNTER.source + "\n"}, {"defines": ("STEP=2",)}, {"kernel": build.WALKER}):
        with pytest.raises(BuildError, match="no C compiler"):
            build.build(replace(COUNTER, **change))
    (tmp_path / "model.h").write_text("/* edited */")
    monkeypatch.setattr(build, "SOURCES", tmp_path)
    with pytest.raises(BuildError, match="no C compiler"):
        build.build(COUNTER)


@pytest.mark.parametrize("is_prebuilt", [True, False])
def test_users_at_the_same_time_share_no_variables(is_prebuilt, monkeypatch):
    if is_prebuilt:
        build.prebuild(COUNTER)
        remove_compiler(monkeypatch)

    def use(level):
        return private_library(COUNTER.source, COUNTER.defines, level, None, UNLIMITED)

    with use("-O0") as first, use("-O1") as second, use("-O0") as third:
        assert [first.count(), second.count(), third.count()] == [1, 1, 1]


def test_libraries_for_another_system_are_ignored(monkeypatch):
    for work in (COUNTER, PROBE):
        build.prebuild(work)
    for file in prebuilt.DIRECTORY.iterdir():
        file.write_text("not for this system")
    assert build.build(COUNTER).count() == 1
    remove_compiler(monkeypatch)
    assert not build.can_run_evaluators() and "no C compiler" in build.find_compiler_fault()


@pytest.mark.slow
def test_prebuilt_tables_serve_only_their_version_of_lark(monkeypatch):
    parser.prebuild_tables()
    monkeypatch.setattr(parser, "_build_tables", lambda: b"built again")
    assert parser._grammar.__wrapped__().terminals == parser._grammar().terminals
    monkeypatch.setattr(parser.lark, "__version__", "0.0")
    assert parser._find_or_build_tables() == b"built again"
