"""The pytest plugin, which collects `*.spec` and `*.quorate` files, and the modules of TLA+ that `quorate ci` checks.

There is a test for each property of each instance, and of each proof. An instance is explored once for all its tests,
also with several xdist workers. A violation is a failure, with the counterexample as its message. If a result is
unknown, the test has an error.
"""

from __future__ import annotations

import os
import tempfile
from collections.abc import Callable, Generator
from contextlib import AbstractContextManager, nullcontext
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

if TYPE_CHECKING:
    from quorate.api import Spec

_SETTINGS = ("quorate.toml", "pyproject.toml")
"""The same as `ci.settings.FILES`, which a project without specs should not have to import."""


def pytest_addoption(parser: pytest.Parser) -> None:
    group = parser.getgroup("quorate", "specs of protocols (Quorate)")
    group.addoption(
        "--spec-timeout", metavar="TIME", type=_seconds, help="time for each instance and each proof: 90, 5m"
    )
    group.addoption("--no-spec-cache", action="store_true", help="check all specs, including those that did not change")
    parser.addini("spec_paths", "directories in which specs are collected; default: those of the tests", type="paths")
    parser.addini("spec_cache", "reuse verdicts of specs that did not change", type="bool", default=True)


def _seconds(text: str) -> float:
    from argparse import ArgumentTypeError

    from quorate.support.units import seconds_of

    try:
        return seconds_of(text)
    except ValueError as error:
        raise ArgumentTypeError(str(error)) from None


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "xdist_group(name): tests that one worker runs, with --dist loadgroup")


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.File | None:
    from quorate.source import has_spec_suffix, is_configuration, is_module

    if _is_settings(file_path):
        from quorate.pytest_items import SettingsFile

        return SettingsFile.from_parent(parent, path=file_path)
    if is_module(file_path):
        from quorate.pytest_items import ModuleFile

        return ModuleFile.from_parent(parent, path=file_path)
    if is_configuration(file_path):
        from quorate.ci.spec_files import looks_like_configuration

        if not looks_like_configuration(file_path):
            return None
        from quorate.pytest_items import ConfigurationFile

        return ConfigurationFile.from_parent(parent, path=file_path)
    if not has_spec_suffix(file_path):
        return None
    from quorate.ci.spec_files import looks_like_spec

    places = parent.config.getini("spec_paths")
    wanted = any(file_path.is_relative_to(place) for place in places) if places else looks_like_spec(file_path)
    if wanted or parent.session.isinitpath(file_path):
        from quorate.pytest_items import SpecFile

        return SpecFile.from_parent(parent, path=file_path)
    return None


@pytest.hookimpl(tryfirst=True)  # before `-k` selects
def pytest_collection_modifyitems(session: pytest.Session, items: list[pytest.Item]) -> None:
    """Collect the settings above the folders, which pytest does not visit."""
    paths = (session.config.invocation_params.dir / argument for argument in session.config.args)
    above = (folder for path in paths if os.path.isdir(path) for folder in path.resolve().parents)
    if settings := next(filter(_is_settings, (folder / name for folder in above for name in _SETTINGS)), None):
        from quorate.pytest_items import SettingsFile

        items += session.genitems(SettingsFile.from_parent(session, path=settings))


def _is_settings(path: Path) -> bool:
    if path.name not in _SETTINGS or not os.access(path, os.R_OK):
        return False
    return path.name == "quorate.toml" or b"tool.quorate" in path.read_bytes()


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, Any, Any]:
    with _distrust_checkout(collector):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, Any, Any]:
    with _distrust_checkout(item):
        return (yield)


def _distrust_checkout(node: pytest.Collector | pytest.Item) -> AbstractContextManager[None]:
    """A block for the work of one node. Tests in Python keep the rules of the API."""
    if type(node).__module__ != "quorate.pytest_items":
        return nullcontext()
    from quorate.support.checkout import distrust

    here = node.config.invocation_params.dir
    return distrust([here, *(here / argument.partition("::")[0] for argument in node.config.args)])


@pytest.fixture(scope="session")
def load_spec(pytestconfig: pytest.Config) -> Callable[[str | os.PathLike[str]], Spec]:
    """Loads a spec by its path relative to the root of the project: `load_spec("specs/paxos.spec").check("small")`."""
    from quorate.api import load

    return lambda path: load(pytestconfig.rootpath / path)


_SHARED = pytest.StashKey["tempfile.TemporaryDirectory[str]"]()


@pytest.hookimpl(optionalhook=True)
def pytest_configure_node(node: Any) -> None:
    """Create a temporary directory that all xdist workers of a run share."""
    stash = node.config.stash
    if _SHARED not in stash:
        stash[_SHARED] = tempfile.TemporaryDirectory(prefix="quorate-", ignore_cleanup_errors=True)
    node.workerinput["quorate"] = stash[_SHARED].name


def pytest_unconfigure(config: pytest.Config) -> None:
    if _SHARED in config.stash:
        config.stash[_SHARED].cleanup()
