"""Writes the archives of Python code, with bytecode and the tables of the grammar, so that the page starts quickly.

This runs in Pyodide, because both depend on the version of Python. It fails if the solver does not fit the runtime.
"""

import importlib
import importlib.util
import marshal
import os
import sys
from pathlib import Path
from zipfile import ZipFile, ZipInfo

BUILD = Path("/build")
USED = (
    "quorate.playground.answers",
    "quorate.check.instance",
    "quorate.check.beyond.search",
    "quorate.proof_driver.specs",
    "quorate.prove.solver.process.worker",
    "jinja2",
)


def files(directory: Path) -> dict[str, bytes]:
    return {str(p.relative_to(directory)): p.read_bytes() for p in sorted(directory.rglob("*")) if p.is_file()}


def bytecode(name: str, source: bytes) -> bytes:
    """The content of a `.pyc` file that is used without its source."""
    return importlib.util.MAGIC_NUMBER + bytes(12) + marshal.dumps(compile(source, name, "exec"))


def pack(archive: str, origin: object, content: dict[str, bytes]) -> None:
    """Write an archive. Modules that were imported from `origin` become bytecode; the others are smaller as text."""
    imported = {getattr(module, "__file__", None) for module in list(sys.modules.values())}
    with ZipFile(BUILD / archive, "w") as target:
        for name, data in content.items():
            if f"{origin}/{name}" in imported:
                target.writestr(ZipInfo(f"{name}c"), bytecode(name, data))
            else:
                target.writestr(ZipInfo(name), data)


def main() -> None:
    sys.path += [str(BUILD / "checker"), str(BUILD / "solver")]
    for name in USED:
        importlib.import_module(name)
    sys.modules["quorate.language.syntax.parser"].all_keywords()  # builds the tables
    (tables,) = Path(os.environ["QUORATE_CACHE"]).glob("grammar-*")
    pack("checker.zip", BUILD / "checker", files(BUILD / "checker") | {f"cache/{tables.name}": tables.read_bytes()})
    pack("solver.zip", BUILD / "solver", files(BUILD / "solver"))
    with ZipFile(next(path for path in sys.path if path.endswith(".zip"))) as library:
        pack("python_stdlib.zip", library.filename, {name: library.read(name) for name in library.namelist()})


if __name__ == "__main__":
    main()
