"""The checkout whose files `quorate ci` and pytest read. It is not trusted, because a pull request can add any file.

Errors quote their files, so a link or a setting must not make a secret an input. SECURITY.md states these rules.
"""

import os
from collections.abc import Iterable, Iterator
from contextlib import contextmanager
from pathlib import Path

from quorate.support.cache_directory import work_tree
from quorate.support.frozen import frozen

ALLOW_VARIABLE = "QUORATE_ALLOW"
"""The variable that lists further variables and directories. Unlike the settings, it is not part of a repository."""

_SETTINGS = ("quorate.toml", "pyproject.toml")
_INPUT_SUFFIXES = (".spec", ".quorate", ".tla", ".cfg", ".toml")


@frozen
class Checkout:
    """The roots of some projects, and the paths that the user has named."""

    roots: frozenset[Path] = frozenset()
    named: frozenset[str] = frozenset()


_distrusted: list[Checkout] = []
"""One for each open block of `distrust`."""


def find_checkout(paths: Iterable[str | os.PathLike[str]]) -> Checkout:
    named = frozenset(map(os.path.abspath, paths))
    return Checkout(frozenset(_project_root(Path(path)) for path in named), named)


@contextmanager
def distrust(checkout: Checkout | None = None) -> Iterator[None]:
    """A block in which a checkout is not trusted. Without one, it only restricts variables."""
    _distrusted.append(checkout or Checkout())
    try:
        yield
    finally:
        _distrusted.pop()


def is_distrusted() -> bool:
    return bool(_distrusted)


def allowed_variables() -> set[str]:
    return {entry for entry in _allowed_entries() if "/" not in entry}


def allowed_directories() -> list[Path]:
    return [Path(entry) for entry in _allowed_entries() if "/" in entry]


def is_in_directories(path: str | Path, directories: Iterable[Path]) -> bool:
    """Whether a path leads into one of the directories, and to nothing hidden there, such as `.git`."""
    if "\0" in str(path):
        return False
    target = Path(os.path.realpath(path))
    return any(
        target.is_relative_to(top) and not any(part.startswith(".") for part in target.relative_to(top).parts)
        for top in map(os.path.realpath, directories)
    )


def is_in_project(path: Path, place: Path) -> bool:
    """Whether a path leads into the project of a place or into an allowed directory, and to nothing hidden there."""
    roots = _distrusted[-1].roots if _distrusted else ()
    return is_in_directories(path, [_project_root(place), *roots, *allowed_directories()])


def why_forbidden(name: str) -> str:
    """The reason why a file must not be read, or an empty text."""
    checkout = _distrusted[-1] if _distrusted else Checkout()
    roots, named = checkout.roots, checkout.named
    if not roots or "\0" in name or is_in_directories(name, allowed_directories()):
        return ""
    for link in _links_on_path(Path(name).absolute()):
        around = [root for root in roots if link.is_relative_to(root)]
        if around and not is_in_directories(name, [max(around), link.parent]):
            return f"the symbolic link `{os.path.relpath(link)}` leads to a hidden file, or out of the project"
    is_input = os.path.realpath(name).endswith(_INPUT_SUFFIXES) or os.path.abspath(name) in named
    return "" if is_input or is_in_directories(name, roots) else "it is hidden or outside of the project"


def _allowed_entries() -> list[str]:
    return [entry.strip() for entry in os.environ.get(ALLOW_VARIABLE, "").split(",")]


def _project_root(path: Path) -> Path:
    """The git work tree of a path, or else the nearest directory with settings, or the working directory around it."""
    place = Path(os.path.realpath(path if os.path.isdir(path) else path.parent))
    with_settings = (each for each in (place, *place.parents) if any(os.path.lexists(each / n) for n in _SETTINGS))
    return work_tree(place) or next(with_settings, Path.cwd() if place.is_relative_to(Path.cwd()) else place)


def _links_on_path(path: Path) -> Iterator[Path]:
    """The real places of the file and of those of its directories that are symbolic links."""
    return (Path(os.path.realpath(each.parent), each.name) for each in (path, *path.parents) if os.path.islink(each))
