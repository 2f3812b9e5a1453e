"""The pytest plugin, which collects `*.spec` and `*.quorate` files, and the modules of TLA+ that `quorate ci` checks.

There is a test for each property of each instance, and of each proof. An instance is explored once for all its tests,
also with several xdist workers. A violation is a failure, with the counterexample as its message. If a result is
unknown, the test has an error.
"""

import os
import tempfile
from collections.abc import Callable, Generator, Iterator
from contextlib import chdir, contextmanager
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from quorate.ci.settings import FILES, has_settings
from quorate.ci.spec_files import is_tla_file, looks_like_spec
from quorate.pytest_paths import argument_paths, spec_paths, whole_paths
from quorate.source import has_spec_suffix, is_module
from quorate.support.checkout import Checkout, distrust, find_checkout
from quorate.support.units import seconds_of

if TYPE_CHECKING:
    from quorate.api import Spec

_HAS_PROJECT = pytest.StashKey[bool]()
"""Whether pytest has come across settings, a spec or a module. Only then is the tree walked again."""

_CHECKOUT = pytest.StashKey[Checkout]()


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

    try:
        return seconds_of(text)
    except ValueError as error:
        raise ArgumentTypeError(str(error)) from None


def pytest_configure(config: pytest.Config) -> None:
    config.addinivalue_line("markers", "xdist_group(name): tests that one worker runs, with --dist loadgroup")


@pytest.hookimpl(tryfirst=True)
def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> None:
    """Ignore nothing. This hook gets each entry of the folders that pytest visits, even one that it leaves out."""
    if _HAS_PROJECT not in config.stash and _indicates_project(collection_path):
        config.stash[_HAS_PROJECT] = True


def _indicates_project(path: Path) -> bool:
    if path.name in FILES:
        return has_settings(path.parent)
    return is_module(path) or (has_spec_suffix(path) and looks_like_spec(path))


def pytest_collect_file(file_path: Path, parent: pytest.Collector) -> pytest.File | None:
    if is_tla_file(file_path) and parent.session.isinitpath(file_path):
        from quorate.pytest_items import TlaFile

        return TlaFile.from_parent(parent, path=file_path, nodeid=_node_id(file_path, parent.config))
    if not has_spec_suffix(file_path):
        return None
    places = spec_paths(parent.config)
    wanted = any(file_path.is_relative_to(place) for place in places) if places else looks_like_spec(file_path)
    if wanted or parent.session.isinitpath(file_path):
        from quorate.pytest_items import SpecFile

        return SpecFile.from_parent(parent, path=file_path, nodeid=_node_id(file_path, parent.config))
    return None


def _node_id(file: Path, config: pytest.Config) -> str:
    """Outside of the root, pytest's own ids can be equal for two files, and xdist would then run only one."""
    return os.path.relpath(file, config.rootpath)


@pytest.hookimpl(wrapper=True)  # before any other plugin selects or marks tests
def pytest_collection_modifyitems(session: pytest.Session, items: list[pytest.Item]) -> Generator[None, Any, Any]:
    """Add the tests for what `quorate ci` checks in the same paths."""
    here = session.config.invocation_params.dir
    paths = whole_paths(session)
    folders = [path.resolve() for path in paths if path.is_dir()]
    around = {outer for folder in folders for outer in (folder, *folder.parents, here, *here.parents)}
    # pytest drops an argument that is below another one, even if it does not enter that folder.
    is_named = any(is_tla_file(path) or not session.isinitpath(path) for path in paths)
    is_expected = _HAS_PROJECT in session.config.stash or spec_paths(session.config)
    if is_named or is_expected or any(map(has_settings, around)):
        from quorate.pytest_items import ProjectTests

        present = {(item.path, item.nodeid) for item in items}
        added = session.genitems(ProjectTests.from_parent(session, name="quorate"))
        items += (item for item in added if (item.path, item.nodeid) not in present)
    return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_make_collect_report(collector: pytest.Collector) -> Generator[None, Any, Any]:
    with _enter_checkout(collector):
        return (yield)


@pytest.hookimpl(wrapper=True)
def pytest_runtest_protocol(item: pytest.Item) -> Generator[None, Any, Any]:
    with _enter_checkout(item):
        return (yield)


@contextmanager
def _enter_checkout(node: pytest.Collector | pytest.Item) -> Iterator[None]:
    """A block for the work of one node, in the first working directory. Tests in Python keep the rules of the API."""
    if type(node).__module__ != "quorate.pytest_items":
        yield
        return
    config = node.config
    with chdir(here := config.invocation_params.dir):
        if _CHECKOUT not in config.stash:
            config.stash[_CHECKOUT] = find_checkout([here, *argument_paths(config, config.args)])
        with distrust(config.stash[_CHECKOUT]):
            yield


@pytest.fixture(scope="session")
def load_spec(pytestconfig: pytest.Config) -> Callable[[str | os.PathLike[str]], "Spec"]:  # noqa: UP037, as pytest reads it
    """Loads a spec by its path relative to the root of the project: `load_spec("specs/paxos.spec").check("small")`."""
    from quorate.api import load

    return lambda path: load(pytestconfig.rootpath / path)


_SHARED = pytest.StashKey["tempfile.TemporaryDirectory[str]"]()


@pytest.hookimpl(optionalhook=True)
def pytest_xdist_setupnodes(config: pytest.Config) -> None:
    """Start the workers where pytest has started, also if a `conftest.py` has changed the directory."""
    os.chdir(config.invocation_params.dir)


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
