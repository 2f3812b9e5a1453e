"""The cores and the memory that this process may use. Containers and batch systems limit them by control groups.

On Linux, `/proc` is read without psutil, whose import would slow down each small check.
"""

import math
import os
import re
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from functools import cache
from importlib import import_module
from pathlib import Path
from types import ModuleType
from typing import Literal

PROCESS = Path("/proc/self")

_inherited_bytes = 0


def cores() -> int:
    """The number of cores that the affinity and the CPU quotas of this process allow; at least 1."""
    allowed = os.process_cpu_count() or 1
    quotas = [*_cgroup_limits("cpu", "cpu.max"), *_cgroup_limits("cpu", "cpu.cfs_quota_us", "cpu.cfs_period_us")]
    return min([allowed, *(math.ceil(numbers[0] / numbers[-1]) for numbers in quotas)])


def memory() -> int:
    """The bytes of memory of the machine, or the lowest limit of this process or of its control groups."""
    physical = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    files = ("memory.max", "memory.high", "memory.limit_in_bytes")  # above `high`, Linux almost stops a process
    limits = [numbers for file in files for numbers in _cgroup_limits("memory", file)]
    return min([physical if physical > 0 else 1 << 30, *(numbers[0] for numbers in limits), *address_limits().values()])


def address_limits() -> dict[str, int]:
    """The limits on the bytes of addresses that are set, by their commands; as in model_thread.h."""
    try:
        import resource
    except ImportError:  # in a browser
        return {}
    kinds = {"ulimit -v": resource.RLIMIT_AS, "ulimit -d": resource.RLIMIT_DATA}
    limits = {command: resource.getrlimit(kind)[0] for command, kind in kinds.items()}
    return {command: limit for command, limit in limits.items() if limit != resource.RLIM_INFINITY}


def free_addresses() -> int:
    """The bytes of addresses that the process may still reserve, such as for the stacks of threads."""
    reserved = 0
    with suppress(OSError, ValueError, IndexError):
        reserved = int((PROCESS / "statm").read_bytes().split()[0]) * os.sysconf("SC_PAGE_SIZE")
    return min((limit - reserved for limit in address_limits().values()), default=sys.maxsize)


def memory_used() -> int:
    """The memory that the process uses, in bytes, or its peak if the system does not provide the current value."""
    return max(0, (resident_memory("self") or _peak_memory()) - _inherited_bytes)


def exclude_inherited_memory() -> None:
    """Call this after a fork. The pages that the process shares with its parent then do not count as used."""
    global _inherited_bytes
    _inherited_bytes = resident_memory("self")


def resident_memory(process: int | Literal["self"]) -> int:
    """The bytes that a process uses now; 0 if it has ended, or if the system does not say."""
    if (psutil := _psutil()) is not None:
        with suppress(psutil.Error):
            return int(psutil.Process(None if process == "self" else process).memory_info().rss)
        return 0
    try:
        with open(f"/proc/{process}/statm", "rb") as file:  # a signal handler calls this, so it must not import a codec
            return int(file.read().split()[1]) * os.sysconf("SC_PAGE_SIZE")
    except OSError, ValueError, IndexError:
        return 0


def descendants(process: int) -> list[int]:
    """The processes that a process has started, also indirectly, as far as the system says."""
    found: list[int] = []
    if (psutil := _psutil()) is not None:
        with suppress(psutil.Error):
            found = [child.pid for child in psutil.Process(process).children(recursive=True)]
        return found
    with suppress(OSError):
        for thread in Path(f"/proc/{process}/task").iterdir():
            with suppress(OSError):
                found += map(int, (thread / "children").read_bytes().split())
    return [each for child in dict.fromkeys(found) for each in (child, *descendants(child))]


@cache
def _psutil() -> ModuleType | None:
    """The library that measures processes on systems without Linux's /proc."""
    try:
        return None if sys.platform == "linux" else import_module("psutil")
    except ImportError:  # in a browser
        return None


def _peak_memory() -> int:
    try:
        import resource
    except ImportError:  # not available on Windows, where memory is not limited
        return 0
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return peak if sys.platform == "darwin" else peak * 1024


@contextmanager
def allocation_limit(size: int) -> Iterator[None]:
    """Makes allocations beyond `size` bytes raise MemoryError. Otherwise Linux grants them, and kills the process."""
    import resource  # a browser does not have it

    soft, hard = resource.getrlimit(resource.RLIMIT_DATA)
    with suppress(OSError, ValueError):  # macOS refuses some values
        resource.setrlimit(resource.RLIMIT_DATA, (size if soft == resource.RLIM_INFINITY else min(size, soft), hard))
    try:
        yield
    finally:
        resource.setrlimit(resource.RLIMIT_DATA, (soft, hard))


def _cgroup_limits(controller: str, *files: str) -> Iterator[list[int]]:
    """The numbers in these files, for each group that has a limit. Without a limit, a file has `max` or -1."""
    for group in _cgroup_directories(controller):
        with suppress(OSError, ValueError):
            numbers = [int(word) for file in files for word in (group / file).read_bytes().split()]
            if min(numbers) > 0:
                yield numbers


def _cgroup_directories(controller: str) -> Iterator[Path]:
    """The directories of the groups of this process and of all visible groups above them, in versions 1 and 2."""
    with suppress(OSError, ValueError, IndexError):
        lines = (line.split(":", 2) for line in _proc_lines("cgroup"))
        own = {name: Path(path) for _, names, path in lines for name in names.split(",")}  # version 2 has no name
        for fields in (line.split(" ") for line in _proc_lines("mountinfo")):
            kind, options = fields[-3], fields[-1].split(",")
            if kind == "cgroup2" or (kind == "cgroup" and controller in options):
                root, mount = (Path(re.sub(r"\\([0-7]{3})", lambda m: chr(int(m[1], 8)), f)) for f in fields[3:5])
                path = own.get("" if kind == "cgroup2" else controller, root)
                below = path.relative_to(root) if path.is_relative_to(root) else Path()
                yield from (mount / each for each in (below, *below.parents))


def _proc_lines(name: str) -> list[str]:
    return os.fsdecode((PROCESS / name).read_bytes()).splitlines()
