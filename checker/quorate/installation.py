"""Detects the former distribution `quorate` beside this one. Both have the command and the pytest plugin `quorate`.

pytest then loads only the former plugin. So this module is a plugin of its own, under another name.
"""

from __future__ import annotations

import sys
from contextlib import suppress
from pathlib import Path
from typing import Any

_ENTRY_POINTS = "quorate-0.1.0.dist-info/entry_points.txt"
"""The former distribution has only this version. `importlib.metadata` would slow down each start."""


def mixed_installation() -> str | None:
    """The text of a warning, if the former distribution is installed."""
    place = next(filter(_has_former_distribution, sys.path), None)
    if place is None:
        return None
    from quorate.source import Diagnostic, Severity

    message = (
        f"an old Quorate is also installed in `{place}`, as the distribution `quorate`; "
        "pytest and `import checker` may use it, and it gives some wrong verdicts"
    )
    hint = "run `pip uninstall quorate`, then `pip install --force-reinstall --no-deps .` in a checkout of Quorate"
    return Diagnostic("Q0765", message, hint=hint, severity=Severity.WARNING).render()


def _has_former_distribution(directory: str) -> bool:
    """Another program on PyPI is also called `quorate`."""
    with suppress(OSError):
        return b"checker.cli:main" in Path(directory, _ENTRY_POINTS).read_bytes()
    return False


def pytest_configure(config: Any) -> None:
    if (warning := mixed_installation()) is not None:
        config.issue_config_time_warning(UserWarning(warning), stacklevel=2)
