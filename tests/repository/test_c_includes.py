"""The C files of the package include each other in one direction."""

import re
from collections import defaultdict
from graphlib import TopologicalSorter
from pathlib import Path

from quorate.native.build import SOURCES

FILES = sorted(SOURCES.parents[1].rglob("*.[ch]"))


def code_of(file: Path) -> str:
    return re.sub(r"(?s)/\*.*?\*/", "", file.read_text(encoding="utf-8"))


def included_files(file: Path) -> list[Path]:
    """Find each included file as the compiler does: beside this file, or else in the shared runtime."""
    places = [(file.parent / name, SOURCES / name) for name in re.findall(r'#include "(.*)"', code_of(file))]
    return [(near if near.exists() else shared).resolve(strict=True) for near, shared in places]


def test_includes_have_no_cycle() -> None:
    includes = {file.resolve(): included_files(file) for file in FILES}
    assert sorted(TopologicalSorter(includes).static_order()) == sorted(includes)


def test_includes_come_before_the_code() -> None:
    assert [file for file in FILES if re.search(r"(?m)^[^#\s]", code_of(file).rpartition("#include")[0])] == []


def test_only_interfaces_declare_a_static_function_that_another_file_defines() -> None:
    """Such a declaration lets a header call a file that includes it, which is a cycle without an `#include`."""
    interfaces = {SOURCES / name for name in ("model.h", "liveness/fair_graph.h", "liveness/fair_paths.h")}
    interfaces.add(SOURCES.parents[1] / "reduction/native/runtime/note.h")
    borrowed = {}
    for file in set(FILES) - interfaces:
        names = defaultdict(set)
        for name, end in re.findall(r"(?m)^(?:static|HOT) [^;{=]*?(\w+)\([^;{()]*\)\s*([;{])", code_of(file)):
            names[end].add(name)
        if missing := names[";"] - names["{"]:
            borrowed[file] = missing
    assert borrowed == {}
