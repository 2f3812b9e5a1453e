"""Shards as actors of Ray. No other module uses Ray."""

import importlib
import io
import logging
import os
import re
import secrets
import signal
import socket
import tempfile
from collections import Counter
from collections.abc import Callable, Iterator, Mapping
from contextlib import ExitStack, chdir, contextmanager, redirect_stdout
from dataclasses import replace
from functools import partial
from pathlib import Path
from typing import Any, cast

from quorate.native.disk.errors import ShardLost, cluster_error
from quorate.native.disk.local.shard import Shard, ShardSettings
from quorate.support.host import install_command
from quorate.support.processes import environment

OLDEST_RAY = (2, 61)
"""Earlier versions accept connections without a token by default."""

_INSTALL = f"run `{install_command('ray>={}.{}'.format(*OLDEST_RAY))}`"
_START = "start one as `quorate explain scaling` shows, and check it with `ray status`"
_TOKEN = "run `ray get-auth-token` on the cluster's first machine, and put the token into `~/.ray/auth_token` here"

_LONGEST_TEMPORARY = 16  # bytes; the path of a Unix socket can have about 105, and Ray needs the rest


class _Remote:
    """A shard in an actor, with the methods of `Shard`."""

    def __init__(self, ray: Any, actor: Any) -> None:
        self._ray, self._actor = ray, actor

    def __getattr__(self, name: str) -> Callable[..., Any]:
        return partial(self._call, name)

    def read(self, *arguments: object) -> Any:
        """A reference to the bytes. Ray resolves it for `write`, so they do not pass through this machine."""
        return self._actor.read.remote(*arguments)

    def _call(self, name: str, *arguments: object) -> Any:
        errors = self._ray.exceptions
        try:
            return self._ray.get(getattr(self._actor, name).remote(*arguments))
        except errors.RayError as error:
            cause = error
            while isinstance(cause, errors.RayTaskError):
                cause = cause.cause
            raise (ShardLost(_last_line(cause)) if isinstance(cause, errors.RayError) else cause) from None


@contextmanager
def cluster_connection(address: str) -> Iterator[None]:
    """Connect this process to a cluster, unless it is connected already."""
    with ExitStack() as stack:
        own = stack.enter_context(private_cluster()) if address == "local" else {}
        ray = _import_ray()
        if not ray.is_initialized():
            stack.enter_context(redirect_stdout(io.StringIO()))  # Ray would print a lost machine into `--json`
            stack.callback(ray.shutdown, wait_for_processes=True)
            _connect(ray, address, own)
        yield


@contextmanager
def private_cluster() -> Iterator[dict[str, Any]]:
    """The environment and the arguments for a Ray that uses only loopback, and leaves no files behind.

    Enter it before Ray is imported, which reads some of the variables.
    """
    variables = {
        "RAY_ENABLE_WINDOWS_OR_OSX_CLUSTER": "0",  # selects loopback, also on Linux
        "RAY_AUTH_MODE": "token",
        "RAY_AUTH_TOKEN": secrets.token_hex(32),  # or Ray writes a token into the home directory
        "RAY_USAGE_STATS_ENABLED": "0",
        # Ray requests the metadata addresses of three clouds, and has no option against it. With a proxy that has no
        # host, each HTTP request fails before it looks up a name or opens a socket.
        **dict.fromkeys(("http_proxy", "https_proxy"), "http://"),
        **dict.fromkeys(("no_proxy", "NO_PROXY"), ""),
    }
    parent = None if len(os.fsencode(tempfile.gettempdir())) <= _LONGEST_TEMPORARY else "/tmp"
    with environment(variables), tempfile.TemporaryDirectory("", "ray", parent, ignore_cleanup_errors=True) as files:
        yield {"include_dashboard": False, "_temp_dir": files}


def start_shards(
    settings: ShardSettings, count: int | None, threads: int | None, stack: ExitStack
) -> list[tuple[Shard, ShardSettings]]:
    """Start shards on the nodes that are alive, by default one on each with all its cores. `stack` ends them."""
    ray = _import_ray()
    nodes = [node for node in ray.nodes() if node["Alive"] and node["Resources"].get("CPU", 0) >= 1]
    if not nodes:
        raise cluster_error("no machine of the cluster has a CPU", "add one with `ray start --address HOST:PORT`")
    nodes.sort(key=_machine_address)
    places = [nodes[i % len(nodes)] for i in range(count or len(nodes))]
    sharing, shards = Counter(map(_machine_address, places)), []
    for i, node in enumerate(places):
        rank = [_machine_address(other) for other in places[:i]].count(_machine_address(node))
        own = replace(
            settings,
            path=settings.path.absolute() / (f"shard-{rank}" if rank else ""),
            threads=threads or max(1, int(node["Resources"]["CPU"]) // places.count(node)),
            sharing=sharing[_machine_address(node)],
        )
        shards.append((_start_actor(ray, node, own.threads, stack), own))
    return shards


def _machine_address(node: dict[str, Any]) -> str:
    return str(node["NodeManagerAddress"])


def _start_actor(ray: Any, node: dict[str, Any], threads: int, stack: ExitStack) -> Shard:
    """Besides its tasks, an actor must be able to receive files and to report its progress."""
    place = ray.util.scheduling_strategies.NodeAffinitySchedulingStrategy(node["NodeID"], soft=False)
    actor = ray.remote(num_cpus=0, max_concurrency=2 * threads + 4, scheduling_strategy=place)(Shard).remote()
    stack.callback(ray.kill, actor)
    return cast(Shard, _Remote(ray, actor))


def _import_ray() -> Any:
    os.environ.setdefault("RAY_USAGE_STATS_ENABLED", "0")
    try:
        ray = importlib.import_module("ray")
    except ImportError:
        raise cluster_error("Ray is not installed", _INSTALL) from None
    version = getattr(ray, "__version__", "without a version")
    if tuple(map(int, re.findall(r"\d+", version)[:2])) < OLDEST_RAY:
        raise cluster_error(f"Ray {version} is too old: it accepts connections without a token", _INSTALL)
    return ray


def _connect(ray: Any, address: str, own: Mapping[str, Any]) -> None:
    if address not in ("auto", "local"):
        _require_listener(address)
    handler = signal.getsignal(signal.SIGTERM)
    try:
        with chdir(Path(__file__).parents[3]):  # Ray adds the working directory to the module path of its workers
            ray.init(address, logging_level=logging.ERROR, log_to_driver=False, **own)
    except ray.exceptions.AuthenticationError:
        raise cluster_error(f"Ray's token for `{address}` is missing or wrong", _TOKEN) from None
    except Exception as error:  # Ray has no common class for these errors
        if address == "local":
            raise cluster_error(
                f"Ray does not start: {_last_line(error)}", "remove `--cluster` and `--shards`"
            ) from None
        raise cluster_error(f"cannot connect to `{address}`: {_last_line(error)}", _START) from None
    finally:
        if signal.getsignal(signal.SIGTERM) is not handler:  # Ray's handler exits without a checkpoint
            signal.signal(signal.SIGTERM, handler)


def _require_listener(address: str) -> None:
    """Fail at once if nothing listens at an address. Ray would try for many minutes."""
    host, _, port = address.rpartition(":")
    try:
        socket.create_connection((host.strip("[]"), int(port)), timeout=20).close()
    except ValueError, OverflowError:
        raise cluster_error(f"`{address}` is not an address", "use `auto`, `local` or HOST:PORT") from None
    except OSError:
        raise cluster_error(f"there is no cluster at `{address}`", _START) from None


def _last_line(error: BaseException) -> str:
    return (str(error).strip().splitlines() or [type(error).__name__])[-1]
