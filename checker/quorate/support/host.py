"""What the system that runs Python provides. In a browser, there are no threads, processes or CPU clocks.

Z3's version comes from `importlib.metadata` only as a last resort, because that import would slow down cached checks.
The command that installs a package depends on the environment, because no fixed one works with pip, uv and pipx.
"""

import shlex
import shutil
import sys
import time
from importlib.util import find_spec
from pathlib import Path

IN_BROWSER = sys.platform == "emscripten"


def thread_time() -> float:
    """The CPU seconds of this thread, or elapsed seconds in a browser. Only differences have a meaning."""
    return time.perf_counter() if IN_BROWSER else time.thread_time()


def install_command(requirement: str) -> str:
    """The command that adds a package to the environment of this program. Those of uv and pipx have no `pip`."""
    prefix, pip = Path(sys.prefix), shutil.which("pip")
    settings = prefix / "pyvenv.cfg"
    if (prefix / "pipx_metadata.json").exists():
        words = ["pipx", "inject", "--force", prefix.name]
    elif settings.exists() and b"\nuv = " in settings.read_bytes():
        words = ["uv", "pip", "install", "--python", sys.executable]
    elif IN_BROWSER or (pip is not None and Path(pip).parent == prefix / "bin"):
        words = ["pip", "install"]
    else:
        words = [sys.executable, "-m", "pip", "install"]
    return shlex.join([*words, requirement])


def solver_version() -> str:
    """The version of Z3, or an empty text if it is not installed. Avoids slow imports if the layout is that of pip."""
    module = find_spec("z3")
    if module is None or module.origin is None:
        return ""
    match [*Path(module.origin).parent.parent.glob("z3_solver-*.dist-info")]:
        case [only]:
            return only.stem.partition("-")[2]
    from importlib.metadata import distributions

    return next((each.version for each in distributions(name="z3-solver")), "")
