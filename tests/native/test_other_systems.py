"""The code in C with the compiler and the small stacks of macOS and Alpine."""

import resource
import shutil
import subprocess
import sys

import pytest
from quorate.native import build
from quorate.native.compiler.program import generate
from quorate.reduction.native import engine, library
from quorate.reduction.split import split
from quorate.search.options import Options
from quorate.support.nesting import large_stack

from tests.reduction.native.test_reduced_search import ELECTION, problem_of

pytestmark = pytest.mark.slow

PACKAGE = build.SOURCES.parents[1]
MODELS = {
    "breadth_first.c": {"symmetric": True},
    "fair_runs.c": {"symmetric": True, "fairness": True},
    "walker.c": {"symmetric": False, "fairness": True, "walks": True},
}


class Generated(Exception):
    """Ends a search with the text of its model."""


def program_with(file, monkeypatch):
    question = problem_of(ELECTION)
    if file.name == "adaptor.c":

        def stop(_, work):
            raise Generated(work.source)

        monkeypatch.setattr(library, "build_with_runtime", stop)
        with pytest.raises(Generated) as found:
            engine.search(question, split(question), Options())
        return str(found.value)
    model = generate(question, 16, **MODELS[file.name]).text if file.name in MODELS else ""
    return f'{model}\n#include "{file}"\n'


@pytest.mark.costly(per_commit=3)
@pytest.mark.skipif(shutil.which("clang") is None, reason="clang is not installed")
@pytest.mark.parametrize("file", sorted(PACKAGE.rglob("*.c")), ids=lambda file: file.name)
def test_clang_compiles_each_kernel_without_warnings(file, tmp_path, monkeypatch):
    (tmp_path / "program.c").write_text(program_with(file, monkeypatch))
    flags = [*(flag for flag in build.FLAGS if flag != "-w"), "-Wall", "-Wextra", "-Werror"]
    flags += ["-Wno-ignored-optimization-argument"]  # one of the flags is for gcc
    flags += ["-Wno-unused-function"]  # kernels share headers
    if file.name in (*MODELS, "adaptor.c"):
        flags += ["-Wno-unused", "-Wno-unused-parameter", "-Wno-parentheses-equality"]  # as in every model
    subprocess.run(["clang", *flags, f"-I{build.SOURCES}", "-c", "program.c"], cwd=tmp_path, check=True)


WITH_SMALL_STACKS = """
import ctypes, sys
if sys.platform == "linux":
    libc, attributes = ctypes.CDLL(None), ctypes.create_string_buffer(128)
    libc.pthread_attr_init(attributes)
    libc.pthread_attr_setstacksize(attributes, ctypes.c_size_t(128 << 10))
    assert libc.pthread_setattr_default_np(attributes) == 0
from quorate.cli import main
main()
"""

LARGE_STATES = """
spec Disk
state block: Map[0..20000, 0..999999999999999999] = []
action write(b in 0..6)
    block[b] := 1
invariant NotFull
    exists b in 0..6: block[b] == 0
instance one
"""


@pytest.mark.costly
@pytest.mark.parametrize("command", ["check --engine plain", "check --disk states", "hunt"])
def test_a_state_can_be_larger_than_the_default_stack_of_a_thread(command, tmp_path):
    (tmp_path / "disk.spec").write_text(LARGE_STATES)
    words = [sys.executable, "-c", WITH_SMALL_STACKS, *command.split(), "-q", "--jobs", "2", "disk.spec"]
    ran = subprocess.run(words, cwd=tmp_path, capture_output=True, text=True)
    assert (ran.returncode, "NotFull" in ran.stdout) == (1, True), ran.stderr


RELEASES_A_PAGE = """
#include "model_thread.h"
#include <unistd.h>
int main(void)
{
    size_t page = (size_t)getpagesize();
    char *pages = mmap(NULL, 3 * page, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    memset(pages, 1, 3 * page);
    release_pages(pages + page, page);
    return !(pages[page - 1] == 1 && pages[page]++ == 0 && pages[2 * page] == 1);
}
"""


@pytest.mark.compiler
def test_a_page_that_is_released_as_on_macos_is_empty_and_usable(tmp_path):
    (tmp_path / "main.c").write_text(RELEASES_A_PAGE)
    subprocess.run(["cc", "-DREMAPS_PAGES", f"-I{build.SOURCES}", "main.c", "-o", "main"], cwd=tmp_path, check=True)
    assert subprocess.run([tmp_path / "main"]).returncode == 0


@pytest.mark.parametrize("is_refused", [False, True])
def test_macos_allows_as_many_nested_calls_as_linux(is_refused, monkeypatch):
    def refuse(*_):
        raise ValueError("not allowed to raise maximum limit")

    with large_stack():
        on_linux = sys.getrecursionlimit()
    monkeypatch.setattr(sys, "platform", "darwin")
    if is_refused:
        monkeypatch.setattr(resource, "getrlimit", lambda _: (8 << 20, 64 << 20))
        monkeypatch.setattr(resource, "setrlimit", refuse)
    with large_stack():
        assert sys.getrecursionlimit() == on_linux
