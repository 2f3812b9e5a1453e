"""Bugs for the corrected library. Each is an edit of one place in the syntax tree of `pysyncobj.syncobj`."""

import ast
import compileall
import shutil
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path

import pysyncobj

from case_studies.pysyncobj.library import read_library


@dataclass(frozen=True)
class FixedComparison:
    """The first `if` of a method with the `word` in its condition. Its last comparison always has this `outcome`."""

    method: str
    word: str
    outcome: bool

    def plant(self, method: ast.FunctionDef) -> None:
        found = [each for each in ast.walk(method) if isinstance(each, ast.If) and self.word in ast.unparse(each.test)]
        branch = min(found, key=lambda each: each.lineno)
        if isinstance(branch.test, ast.BoolOp):
            branch.test.values[-1] = ast.Constant(self.outcome)
        else:
            branch.test = ast.Constant(self.outcome)


@dataclass(frozen=True)
class DroppedStatement:
    """The one statement in the body of a method that has the `word` is left out."""

    method: str
    word: str

    def plant(self, method: ast.FunctionDef) -> None:
        [statement] = (each for each in method.body if self.word in ast.unparse(each))
        method.body.remove(statement)


type Bug = FixedComparison | DroppedStatement

_HANDLER = "__onMessageReceived"
BUGS: Mapping[str, Bug] = {
    "votes_twice": FixedComparison(_HANDLER, "votedForNodeId", False),
    "forgets_its_vote": DroppedStatement("__init__", "getVotedForNodeId"),
    "votes_for_an_older_log": FixedComparison(_HANDLER, "lastLogTerm", False),
    "votes_for_a_shorter_log": FixedComparison(_HANDLER, "lastLogIdx", False),
    "counts_an_old_vote": FixedComparison(_HANDLER, "response_vote", True),
    "follows_an_old_leader": FixedComparison(_HANDLER, "append_entries", True),
    "appends_after_a_conflict": FixedComparison(_HANDLER, "prevLogTerm", False),
    "commits_an_old_entry": FixedComparison("_onTick", "commitTerm", False),  # Figure 8 of the paper
    # These two undo corrections of the case study.
    "always_truncates": FixedComparison(_HANDLER, "theirs", True),
    "counts_an_old_reply": FixedComparison(_HANDLER, "next_node_idx", True),
}


def edit_library(bug: Bug | None) -> str:
    """Return the source of the corrected module, with a bug or without. Raises ValueError if its place is missing."""
    tree = ast.parse(read_library(corrected=True))
    if bug is not None:
        [server] = (each for each in tree.body if isinstance(each, ast.ClassDef) and each.name == "SyncObj")
        [method] = (each for each in server.body if isinstance(each, ast.FunctionDef) and each.name == bug.method)
        bug.plant(method)
    return ast.unparse(tree)


def install_library(bug: Bug | None, directory: Path) -> None:
    """Write the edited package to a directory, and compile it, so that each start of a node costs the same."""
    package = shutil.copytree(pysyncobj.__path__[0], directory / "pysyncobj")
    (package / "syncobj.py").write_text(edit_library(bug), encoding="utf-8")
    compileall.compile_dir(package, quiet=1, force=True)
