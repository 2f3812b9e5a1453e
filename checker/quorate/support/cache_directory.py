"""The user's cache directory, and whether its content can be trusted.

Caches contain verdicts, proofs and compiled code, so anyone who can write to them controls what this program reports
and runs. A directory is not used if others can write to it, or if it is in a checkout, where a pull request can add
files.

platformdirs is not used, because it would replace only four lines, and the manual fixes the place on each system.
"""

import os
import sys
from functools import cache
from pathlib import Path

from quorate.support.processes import run


def location() -> Path:
    """The path of the user's cache directory: `QUORATE_CACHE`, or the usual one of the operating system.

    Raises RuntimeError if the user has no home directory.
    """
    if named := os.environ.get("QUORATE_CACHE"):
        return Path(named)
    if home := os.environ.get("XDG_CACHE_HOME"):
        return Path(home) / "quorate"
    if sys.platform == "darwin":
        return Path.home() / "Library" / "Caches" / "quorate"
    return Path.home() / ".cache" / "quorate"


class UntrustedCache(Exception):
    """Others may have written to the cache directory. The message names the directory and the reason."""


def directory(name: str = "") -> Path | None:
    """The user's cache directory, or its subdirectory `name`, or None if it cannot be used."""
    try:
        return require_trusted(name)
    except UntrustedCache, OSError, RuntimeError:
        return None


def require_trusted(name: str = "") -> Path:
    """Like `directory`, but raises UntrustedCache, OSError or RuntimeError if it cannot be used."""
    found = _avoid_home_checkout(Path(os.path.abspath(location())))  # git refuses a path with `..`
    for place in dict.fromkeys((found, found / name)):
        place.mkdir(mode=0o700, parents=True, exist_ok=True)
        if why := _why_untrusted(place):
            raise UntrustedCache(f"the cache `{place}` is not used: {why}")
    return found / name


def _avoid_home_checkout(place: Path) -> Path:
    """If the checkout is the home directory, the usual cache is in it. No commit can add a file to `.git`."""
    if os.environ.get("QUORATE_CACHE") or not _is_checked_out(place.resolve()):
        return place
    home = Path.home().resolve()
    is_home = work_tree(Path.cwd().resolve()) == home and (home / ".git").is_dir()
    return home / ".git" / "quorate" if is_home else place


def _why_untrusted(place: Path) -> str:
    """The reason why the content of a directory cannot be trusted, or an empty text."""
    if hasattr(os, "getuid"):
        status = place.stat()
        if status.st_uid not in (0, os.getuid()):
            return "it belongs to another user"
        if status.st_mode & 0o022:
            return "others can write to it"
    if _is_checked_out(place.resolve()) or any(map(is_tracked, {place, place.resolve()})):
        return "it is in a checkout, where a pull request can add files"
    return ""


def work_tree(place: Path) -> Path | None:
    """The root of the git work tree that contains a directory."""
    return next((around for around in (place, *place.parents) if (around / ".git").exists()), None)


def _is_checked_out(place: Path) -> bool:
    """Whether a directory is in the git work tree that contains the working directory.

    Git may not track files in it, because CI systems can restore files of an earlier commit.
    """
    root = work_tree(Path.cwd().resolve())
    return root is not None and place.is_relative_to(root) and not place.is_relative_to(root / ".git")


@cache
def is_tracked(place: Path) -> bool:
    """Whether git tracks files in a directory, given by its absolute path. True if git fails."""
    for root in (place, *place.parents):
        inside = place.relative_to(root)
        if inside.parts[:1] == (".git",) or not (root / ".git").exists():
            continue  # git does not track files in its own directory
        # Some file systems ignore case.
        command = ["git", "-C", str(root), "ls-files", "-z", "--", f":(literal,icase){inside.as_posix()}"]
        try:
            ran = run(command)
        except OSError:
            return True
        if ran.returncode != 0 or ran.stdout:
            return True
    return False
