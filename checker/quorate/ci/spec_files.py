"""The files of specs in directories."""

from __future__ import annotations

import os
import re
from collections.abc import Iterable, Iterator
from pathlib import Path

from quorate.ci.digests import start_of
from quorate.source import SUFFIXES, Diagnostic, SpecError
from quorate.support.cache_directory import is_tracked

_HEAD = re.compile(rb"\s*+(?:#[^\n]*+\s*+)*+spec[ \t]+[A-Za-z]")
_SKIPPED = ("node_modules", "__pycache__", "venv")


def specs_at(paths: Iterable[Path]) -> tuple[str, ...]:
    """The specs at these paths and in these directories, as paths relative to the working directory.

    A file that is named directly is always included, so that its errors are reported. A file in a directory must start
    like a spec, because other tools use the suffix too. Raises SpecError (Q0701) for a missing path.
    """
    found: dict[str, None] = {}
    for path in paths:
        if path.is_dir():
            found |= dict.fromkeys(map(_shown, _specs_in(path)))
        elif path.exists():
            found[_shown(path)] = None
        else:
            raise SpecError([Diagnostic("Q0701", f"there is no file `{_shown(path)}`", hint="check the path")])
    return tuple(found)


def _specs_in(directory: Path) -> Iterator[Path]:
    for here, directories, files in os.walk(directory):
        place = Path(here)
        directories[:] = sorted(
            d for d in directories if not d.startswith(".") and d not in _SKIPPED and not _is_environment(place / d)
        )
        yield from (place / name for name in sorted(files) if name.endswith(SUFFIXES) and looks_like_spec(place / name))


def _is_environment(directory: Path) -> bool:
    """Whether a directory is a virtual environment.

    False if git tracks it: otherwise a pull request could hide specs by adding `pyvenv.cfg`.
    """
    return (directory / "pyvenv.cfg").exists() and not is_tracked(directory.absolute())


def looks_like_spec(path: Path) -> bool:
    """Whether a file starts with `spec NAME`, after comments. RPM packages, for example, use the same suffix."""
    try:
        return path.is_file() and _HEAD.match(start_of(path).removeprefix(b"\xef\xbb\xbf")) is not None
    except OSError:
        return False


def _shown(path: Path) -> str:
    """The path relative to the working directory if it is in there, otherwise unchanged."""
    absolute = Path(os.path.abspath(path))
    here = Path.cwd()
    return absolute.relative_to(here).as_posix() if absolute.is_relative_to(here) else path.as_posix()
