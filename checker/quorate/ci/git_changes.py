"""Files that differ from a git revision: committed since, changed in the work tree, or new.

The paths can be directories: submodules, nested repositories, and symbolic links to directories.
"""

import os
from contextlib import suppress
from pathlib import Path

from quorate.source import SUFFIXES, Diagnostic, SpecError
from quorate.support.cache_directory import is_tracked, work_tree
from quorate.support.processes import run


def files_changed_since(revision: str, directory: Path) -> frozenset[Path]:
    """Return absolute paths of all files that differ from the merge base of a revision and HEAD.

    Raises SpecError (Q0732) if git, the repository or the revision is missing.
    """
    if revision.startswith("-"):
        raise _git_error(f"`{revision}` is not a revision")
    root = Path(_run_git(directory, "rev-parse", "--show-toplevel").strip())
    _run_git(
        root,
        "rev-parse",
        "--verify",
        "--quiet",
        f"{revision}^{{commit}}",
        what=f"`{revision}` is not a revision of this repository",
    )
    try:
        start = _run_git(root, "merge-base", revision, "HEAD").strip()
    except SpecError:  # no merge base, as in a shallow clone
        start = revision
    # Renamed files must be listed under both names, and `.gitmodules` can hide changes of submodules.
    names = _run_git(root, "diff", "--name-only", "--no-renames", "--ignore-submodules=none", "-z", start, "--")
    names += _run_git(root, "ls-files", "--others", "--exclude-standard", "-z")
    specs = [f":(icase)*{suffix}" for suffix in (*SUFFIXES, ".tla", ".cfg")]
    names += _run_git(root, "ls-files", "--others", "-z", "--", *specs)  # a spec can extend one that git ignores
    return frozenset((root / name).resolve() for name in names.split("\0") if name)


def main_branch(root: Path) -> str:
    """Return the default branch of `origin`, or else a local `main` or `master`, or else the current branch."""
    with suppress(SpecError):
        return _run_git(root, "symbolic-ref", "refs/remotes/origin/HEAD").strip().removeprefix("refs/remotes/origin/")
    with suppress(SpecError):
        current = _run_git(root, "branch", "--show-current").strip()
        usual = _run_git(root, "branch", "--list", "--format=%(refname:lstrip=2)", "main", "master").split()
        return current if current in usual else next(iter(usual), current or "main")
    return "main"


def is_ignored(directory: Path) -> bool:
    """Return whether git ignores a directory or its content, and tracks nothing in it. Its path must be absolute."""
    return _matches_ignore_rule(directory) and not is_tracked(directory)


def find_ignored_directories(directory: Path) -> set[Path]:
    """Return the directories and links below a directory that git ignores, and in which it tracks nothing.

    There are none if git ignores the directory itself, so that a search can start there.
    """
    real = directory.resolve()
    if (root := work_tree(real)) is None or (real != root and is_ignored(real)):
        return set()
    try:
        names = _run_git(real, "ls-files", "--others", "--ignored", "--exclude-standard", "--directory", "-z")
    except SpecError:
        return set()
    paths = (directory / name for name in names.split("\0") if name and os.path.isdir(directory / name))
    # Git also lists a directory in which it happens to ignore each file.
    return {path for path in paths if path.is_symlink() or _matches_ignore_rule(path)}


def _matches_ignore_rule(directory: Path) -> bool:
    try:
        _run_git(directory.parent, "check-ignore", "--quiet", "--", f"./{directory.name}/")
    except SpecError:
        return False
    return True


def is_affected(path: str | Path, changed: frozenset[Path]) -> bool:
    """Return whether a file, or a directory that contains it, has changed."""
    full = Path(path).resolve()
    return not changed.isdisjoint((full, *full.parents))


def _run_git(directory: Path, *arguments: str, what: str = "") -> str:
    """Run git, and return its output. Raises SpecError (Q0732), with `what` as the reason if it is given."""
    # A checkout can contain a bare repository whose configuration runs commands.
    try:
        process = run(["git", "-c", "safe.bareRepository=explicit", *arguments], directory=directory)
    except OSError as error:
        raise _git_error(f"git cannot be run: {error.strerror}") from None
    if process.returncode != 0:
        errors = process.stderr.strip().splitlines()
        raise _git_error(what or (errors[0] if errors else f"git {arguments[0]} failed"))
    return process.stdout


def _git_error(why: str) -> SpecError:
    hint = "in a shallow clone, fetch the revision first, for example with `fetch-depth: 0`"
    return SpecError([Diagnostic("Q0732", f"changed files cannot be determined: {why}", hint=hint)])
