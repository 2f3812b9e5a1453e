"""Makes a reference evaluator from texts."""

from pathlib import Path

from quorate.source import Source
from quorate.tla.read.configuration import parse_configuration
from quorate.tla.read.modules import Modules
from quorate.tla.read.word_order import tlc_order
from quorate.tla.reference import Evaluator


def write_module(directory: Path, name: str, body: str) -> Path:
    (path := directory / f"{name}.tla").write_text(f"---- MODULE {name} ----\n{body}\n====\n", encoding="utf-8")
    return path


def evaluator(directory: Path, body: str, settings: str = "") -> Evaluator:
    """The evaluator of the module `Main`, whose `body` begins in line 2."""
    modules = Modules(str(write_module(directory, "Main", body)))
    config = parse_configuration(Source("Main.cfg", settings), {})
    return Evaluator(modules, config, tlc_order(modules, config))
