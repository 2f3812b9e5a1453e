"""The former name of the package `quorate`. `import checker` and `python -m checker` work, with a warning.

If the user has a module or package of this name, it takes the place of this one.
"""

from __future__ import annotations

import runpy
import sys
import warnings
from importlib import import_module
from importlib.machinery import ModuleSpec, PathFinder
from importlib.util import module_from_spec
from pathlib import Path
from types import ModuleType
from typing import Any

_NAME = "checker"
_MODULES = ("api", "cli", "pytest_plugin", "source", "verdict")


def _users_own() -> ModuleSpec | None:
    """What Python would import without this module."""
    here = Path(__file__).resolve().parent
    entries = [Path(entry).resolve() for entry in sys.path]
    last = max((i for i, entry in enumerate(entries) if entry == here), default=-1)
    # An earlier `checker.py` is another copy of this module, or Python would not have come here.
    rest = [str(entry) for i, entry in enumerate(entries) if i > last or not (entry / f"{_NAME}.py").exists()]
    for finder in sys.meta_path:
        spec = finder.find_spec(_NAME, rest if finder is PathFinder else None)
        if spec is not None and (spec.origin or any(map(_has_users_code, spec.submodule_search_locations or ()))):
            return spec
    return None


def _has_users_code(directory: str) -> bool:
    """Python takes each directory of this name for a namespace package, also the one in a checkout of Quorate."""
    return not Path(directory, "quorate").is_dir() and any(Path(directory).rglob("*.py"))


def _give_way(spec: ModuleSpec) -> None:
    if __name__ == "__main__" and spec.origin and spec.submodule_search_locations is None:
        runpy.run_path(spec.origin, run_name="__main__")
        return
    sys.modules[_NAME] = module = module_from_spec(spec)
    if spec.loader is not None:
        spec.loader.exec_module(module)
    if __name__ == "__main__":
        runpy.run_module(_NAME, run_name="__main__", alter_sys=True)


class _Submodules:
    """Imports `checker.verdict` as `quorate.verdict`, so that each class exists once."""

    def find_spec(self, name: str, *_: object) -> ModuleSpec | None:
        package, _dot, module = name.partition(".")
        loader: Any = self
        return ModuleSpec(name, loader) if package == _NAME and module in _MODULES else None

    def create_module(self, _: ModuleSpec) -> None:
        return None

    def exec_module(self, module: ModuleType) -> None:
        sys.modules[module.__name__] = import_module(module.__name__.replace(_NAME, "quorate", 1))


def __getattr__(name: str) -> Any:
    if name in _MODULES:
        return import_module(f"{_NAME}.{name}")
    return getattr(import_module("quorate"), name)


def __dir__() -> list[str]:
    return dir(import_module("quorate"))


if (_own := _users_own()) is not None:
    _give_way(_own)
elif __name__ == "__main__":
    warnings.warn("`python -m checker` is deprecated: run `quorate`", DeprecationWarning, stacklevel=1)
    import_module("quorate.cli").main()
else:
    warnings.warn("the package `checker` is deprecated: use `import quorate`", DeprecationWarning, stacklevel=2)
    __path__: list[str] = []
    sys.meta_path.append(_Submodules())
