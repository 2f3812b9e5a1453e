"""Collects the runtime, the checker, the solver, the examples and the scripts in one directory of static files."""

import gzip
import hashlib
import json
import shutil
import subprocess
import sys
import zipfile
from dataclasses import asdict
from importlib.metadata import distribution
from pathlib import Path
from tempfile import TemporaryDirectory

from quorate.bundle.gallery import examples
from quorate.bundle.manual import ManualPage
from quorate.highlighting.rules import rules

HERE = Path(__file__).parent
ROOT = HERE.parent

_LIBRARIES = ("lark", "jinja2", "markupsafe")  # from this environment; they work without compiled code
_RUNTIME = ("pyodide.mjs", "pyodide.asm.mjs", "pyodide.asm.wasm", "pyodide-lock.json")
_SOLVER = json.loads((HERE / "package.json").read_text(encoding="utf-8"))["solver"]


def build(target: Path) -> None:
    """Write the playground to a directory. Raises SubprocessError if a tool fails."""
    with TemporaryDirectory() as directory:
        work = Path(directory)
        shutil.copytree(HERE, work, ignore=shutil.ignore_patterns("node_modules"), dirs_exist_ok=True)
        _run(work, "npm", "ci", "--ignore-scripts", "--prefer-offline", "--no-audit", "--no-fund")
        _collect_checker(work / "checker")
        _collect_solver(work)
        _run(work, "node", "pack.js")
        target.mkdir(parents=True, exist_ok=True)
        _write_page(work, target)
        (target / "licences.txt").write_text(_licences(work), encoding="utf-8")


def _run(work: Path, *command: str | Path) -> bytes:
    return subprocess.run(command, cwd=work, check=True, stdout=subprocess.PIPE, timeout=900).stdout


def _collect_checker(target: Path) -> None:
    ignored = shutil.ignore_patterns("__pycache__", "*.so", "*.c", "*.md", "bundle", "cli")
    shutil.copytree(ROOT / "checker" / "quorate", target / "quorate", ignore=ignored)
    for name in _LIBRARIES:
        shutil.copytree(str(distribution(name).locate_file(name)), target / name, ignore=ignored)


def _collect_solver(work: Path) -> None:
    """Unpack the wheel of Z3 without its C headers and its second copy of the library."""
    (work / "solver.txt").write_text("{requirement} --hash=sha256:{sha256}".format(**_SOLVER), encoding="utf-8")
    options = ("--quiet", "--disable-pip-version-check", "--no-deps", "--only-binary=:all:", "-r", "solver.txt")
    _run(work, sys.executable, "-P", "-m", "pip", "download", *options, "--platform", _SOLVER["platform"])
    with zipfile.ZipFile(next(work.glob("z3_solver-*.whl"))) as wheel:
        wheel.extractall(work / "solver", [n for n in wheel.namelist() if n.endswith((".py", ".so", "METADATA"))])


def _write_page(work: Path, target: Path) -> None:
    checker = [work / "node_modules" / "pyodide" / name for name in _RUNTIME]
    checker += [work / "python_stdlib.zip", work / "checker.zip", work / "src" / "worker.js"]
    data = {
        "parts": {
            "checker": [_compressed(path, target) for path in checker],
            "solver": [_compressed(work / "solver.zip", target)],
        },
        **_examples(),
        "rules": [asdict(rule) for rule in rules()],
    }
    (work / "src" / "generated.json").write_text(json.dumps(data), encoding="utf-8")
    page = (work / "src" / "index.html").read_text(encoding="utf-8")
    for name in ("page.js", "page.css"):
        bundle = _run(work, work / "node_modules" / ".bin" / "esbuild", f"src/{name}", "--bundle", "--minify")
        page = page.replace(f'"{name}"', f'"{_publish(name, bundle, target)}"')
    (target / "index.html").write_text(page, encoding="utf-8")
    shutil.copy(work / "src" / "offline.js", target)


def _examples() -> dict[str, object]:
    """The texts of the examples by file name, and their menu. The page opens with the first, the lock of the README."""
    lock = {"name": "lock.spec", "group": "Start here", "summary": "A lock service with a bug. Press Check to find it."}
    return {
        "gallery": {lock["name"]: ManualPage("README.md").file_listing("lock.spec")}
        | {e.file: e.text for e in examples()},
        "menu": [lock, *({"name": e.file, "group": e.group, "summary": e.summary} for e in examples())],
    }


def _compressed(path: Path, target: Path) -> dict[str, object]:
    """Publish a file with gzip, since not all hosts compress. With the suffix `.gz`, some would add an encoding."""
    content = gzip.compress(path.read_bytes(), 6, mtime=0)
    return {"name": path.name, "url": _publish(f"{path.name}.bin", content, target), "size": len(content)}


def _publish(name: str, content: bytes, target: Path) -> str:
    """Write a file with a digest in its name, so that caches cannot mix versions. Returns that name."""
    for old in target.glob(f"{'[0-9a-f]' * 12}-{name}"):
        old.unlink()
    published = f"{hashlib.sha256(content).hexdigest()[:12]}-{name}"
    (target / published).write_bytes(content)
    return published


def _licences(work: Path) -> str:
    """The licences of the software that the page distributes."""
    texts = {
        "Quorate": (ROOT / "LICENSE").read_text("utf-8"),
        "Pyodide": "Mozilla Public License 2.0. Licence and source: https://github.com/pyodide/pyodide",
        "Python": "Python Software Foundation License: https://docs.python.org/3/license.html",
        "Z3": "Copyright (c) Microsoft Corporation. MIT licence: https://github.com/Z3Prover/z3",
    }
    for name in _LIBRARIES:
        texts[name] = "\n".join(file.read_text() for file in distribution(name).files or () if file.stem == "LICENSE")
    modules = work / "node_modules"
    texts |= {p.parent.relative_to(modules).as_posix(): p.read_text("utf-8") for p in sorted(modules.rglob("LICENSE"))}
    return "\n".join(f"--- {name} ---\n\n{text.strip()}\n" for name, text in texts.items())
