"""The files of specs in directories."""

import glob
import os
import re
from collections import deque
from collections.abc import Callable, Iterable, Iterator
from functools import partial
from pathlib import Path

from quorate.ci.digests import read_text_prefix
from quorate.ci.git_changes import find_ignored_directories, is_ignored
from quorate.ci.settings import ProjectSettings, find_settings
from quorate.files import UnreadableFile, may_be_file, means_absent, unreadable_error
from quorate.source import Diagnostic, Source, SpecError, has_spec_suffix, is_configuration, is_module
from quorate.support.cache_directory import is_tracked
from quorate.support.checkout import is_in_project

_HEAD = re.compile(r"\s*+(?:#[^\n]*+\s*+)*+spec[^\S\n]+[^\W\d]")
_DECLARATION = re.compile(
    r"^(?:(?i:spec)|role|action|invariant|instance)[^\S\n]+\w+(?:[^\S\n]+extends .*|[^\S\n]*)$", re.M
)
_RPM = re.compile(r"^%(?:description|package)\b", re.M)
_SKIPPED = ("node_modules", "__pycache__", "venv")


def is_tla_file(path: str | Path) -> bool:
    return (is_module(path) or is_configuration(path)) and not os.path.isdir(path)


def specs_at(paths: Iterable[Path], settings: ProjectSettings | None = None) -> tuple[str, ...]:
    """Return the specs at these paths and in these directories, as paths relative to the working directory.

    A file that is named directly is always included, so that its errors are reported. A file in a directory must look
    like a spec, because other tools use the suffix too. Raises SpecError (Q0701) for a missing path.
    """
    specs: dict[str, None] = {}
    for path in paths:
        if path.is_dir():
            candidates = filter(has_spec_suffix, files_in(path, settings))
            specs |= dict.fromkeys(map(shown_path, filter(looks_like_spec, candidates)))
        elif path.exists() or may_be_file(path):
            specs[shown_path(path)] = None
        else:
            raise SpecError([Diagnostic("Q0701", f"there is no file `{shown_path(path)}`", hint="check the path")])
    return tuple(specs)


def configurations_in(directories: Iterable[Path], settings: ProjectSettings | None = None) -> list[str]:
    files = {shown_path(file): file for directory in directories for file in files_in(directory, settings)}
    return [name for name, file in files.items() if is_configuration(file) and looks_like_configuration(file)]


def modules_with_configuration(directories: Iterable[Path], settings: ProjectSettings | None = None) -> list[str]:
    """Return the modules whose file also has a configuration, which TLC reads with `-config M.tla`."""
    files = {shown_path(file) for each in directories for file in files_in(each, settings) if is_module(file)}
    return [file for file in sorted(files) if may_be_file(file) and _may_have_configuration(file)]


def is_derived(file: str | Path) -> bool:
    """Return whether a module or a configuration only repeats another file, which is the one that the user edits."""
    from quorate.export.marks import is_unedited_export
    from quorate.tla.read.toolbox import is_left_by_launch

    return is_left_by_launch(file) or is_unedited_export(Path(file))


def _may_have_configuration(module: str) -> bool:
    from quorate.tla.read.embedded import has_configuration

    try:
        return has_configuration(Source(module, read_text_prefix(module)))
    except SpecError as error:
        return (
            isinstance(error, UnreadableFile) and not Path(module).with_suffix(".cfg").exists()
        )  # so that it is reported


def looks_like_configuration(path: Path) -> bool:
    """Return whether a file is meant for TLC, since other tools use the suffix too.

    An unreadable one counts, so that it is reported.
    """
    if not may_be_file(path):
        return False
    if may_be_file(path.with_suffix(".tla")):
        return True
    from quorate.tla.read.configuration import is_meant_for_tlc

    try:
        return is_meant_for_tlc(Source(str(path), read_text_prefix(path)))
    except SpecError:
        return True


def files_in(directory: Path, settings: ProjectSettings | None = None) -> Iterator[Path]:
    """Raises SpecError (Q0705) for a directory that cannot be listed; see `_refuse_unreadable`."""
    return _walk(directory, partial(_refuse_unreadable, settings=settings))


def list_unreadable_directories(directory: Path) -> list[Path]:
    """Return the directories that `files_in` cannot list."""
    errors = list[OSError]()
    deque(_walk(directory, errors.append), maxlen=0)
    return [Path(error.filename) for error in errors if not means_absent(error)]


def list_outward_links(directory: Path) -> list[Path]:
    """Return the links that `files_in` does not follow: those to a hidden directory, or out of the project."""
    links = list[Path]()
    deque(_walk(directory, lambda _: None, links.append), maxlen=0)
    return links


def _walk(
    directory: Path, on_error: Callable[[OSError], None], on_outward_link: Callable[[Path], None] = lambda _: None
) -> Iterator[Path]:
    """Yield the files below a directory. It enters each directory once, and by a link only if there is no other way."""
    tops, entered, ignored = deque([directory]), set[str](), set[Path]()
    while tops:
        top = tops.popleft()
        for here, names, files in os.walk(top, onerror=on_error):
            place = Path(here)
            if (real := os.path.realpath(here)) in entered:
                names.clear()
                continue
            entered.add(real)
            inner = [place / name for name in sorted(names) if not name.startswith(".") and name not in _SKIPPED]
            if inner and (place == top or ".git" in (*names, *files)):
                ignored |= find_ignored_directories(place)
            inner = [path for path in inner if path not in ignored and not _is_virtualenv(path)]
            names[:] = (path.name for path in inner)  # `os.walk` enters no link
            for link in filter(Path.is_symlink, inner):
                if is_in_project(link, directory):
                    tops.append(link)
                else:
                    on_outward_link(link)
            yield from (place / name for name in sorted(files))


def _refuse_unreadable(error: OSError, settings: ProjectSettings | None) -> None:
    """A directory can hide a spec, unless git ignores it, or these settings or the nearest ones skip it."""
    directory = Path(os.path.abspath(error.filename))
    if means_absent(error) or is_ignored(directory) or (settings and settings.skips_directory(directory)):
        return
    if not find_settings(directory.parent).skips_directory(directory):
        hint = "it can hide a spec, so make it readable, or put it into `.gitignore` or into `skip` of the settings"
        raise unreadable_error(shown_path(directory), error, hint)


def matching_paths(pattern: str, settings: ProjectSettings) -> list[str]:
    """Like `glob` in the root, but without what launches of the Toolbox have left.

    Raises SpecError (Q0705) for a directory on the way that cannot be listed.
    """
    from quorate.tla.read.toolbox import is_left_by_launch

    root = settings.root
    parts = Path(pattern).parts
    for depth in range(1, len(parts)):
        for directory in glob.glob(os.path.join(*parts[:depth], ""), root_dir=root, recursive=True):
            try:
                os.scandir(os.path.join(root, directory, os.curdir)).close()
            except OSError as error:
                _refuse_unreadable(error, settings)
    names = glob.glob(pattern, root_dir=root, recursive=True)
    return sorted(name for name in names if not is_left_by_launch(root / name))


def _is_virtualenv(directory: Path) -> bool:
    """Return whether a directory is a virtual environment.

    False if git tracks it: otherwise a pull request could hide specs by adding `pyvenv.cfg`.
    """
    return (directory / "pyvenv.cfg").exists() and not is_tracked(directory.absolute())


def looks_like_spec(path: Path) -> bool:
    """Return whether a file is meant as a spec. RPM packages, for example, use the same suffix.

    A spec with a wrong first line, a file that cannot be read and a broken link count too, so that their errors are
    reported. No other tool uses the suffix `.quorate`.
    """
    if not may_be_file(path):
        return os.path.islink(path) and not os.path.exists(path) and not path.name.startswith(".#")  # a lock of Emacs
    if path.suffix.lower() == ".quorate":
        return True
    try:
        text = read_text_prefix(path)
    except SpecError:
        return True
    return bool(_HEAD.match(text) or (_DECLARATION.search(text) and not _RPM.search(text)))


def without_non_specs(names: Iterable[str]) -> tuple[str, ...]:
    """Return the names without those of files that do not look like specs, as a search in a directory would."""
    return tuple(name for name in names if not os.path.isfile(name) or looks_like_spec(Path(name)))


def shown_path(path: Path) -> str:
    """Return the path relative to the working directory if it is in there, otherwise unchanged."""
    absolute = Path(os.path.abspath(path))
    here = Path.cwd()
    return absolute.relative_to(here).as_posix() if absolute.is_relative_to(here) else path.as_posix()
