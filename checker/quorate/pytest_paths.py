"""The paths that the arguments and the settings of pytest name."""

import importlib.util
import os
from collections.abc import Iterable
from contextlib import suppress
from pathlib import Path

import pytest


def argument_paths(config: pytest.Config, arguments: Iterable[str]) -> list[Path]:
    """Return the absolute paths of some arguments. With `--pyargs`, an argument can be a package."""
    names = (text.partition("::")[0] for text in arguments)
    places = (place for name in names for place in (config.option.pyargs and _package_folders(name)) or [name])
    return [Path(os.path.abspath(config.invocation_params.dir / place)) for place in places]


def whole_paths(session: pytest.Session) -> list[Path]:
    """Return the existing paths that are checked as a whole. One with `::` counts if pytest has dropped it."""
    config = session.config
    paths = ((text, path) for text in config.args for path in argument_paths(config, [text]) if path.exists())
    return [path for text, path in paths if "::" not in text or not session.isinitpath(path)]


def spec_paths(config: pytest.Config) -> list[Path]:
    """Return the folders of the setting `spec_paths`, without `..`."""
    return [Path(os.path.abspath(path)) for path in config.getini("spec_paths")]


def _package_folders(name: str) -> list[str]:
    with suppress(ImportError, ValueError):
        if package := importlib.util.find_spec(name):
            return [*(package.submodule_search_locations or ())]
    return []
