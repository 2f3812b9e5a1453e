"""The Python closures that expressions compile to, and their arguments."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from itertools import count
from typing import Any, TypeAlias

from quorate.interpret.domains import Value

StateValues: TypeAlias = Sequence[Value]
"""The values of all state variables: a state, or the copy that a step is changing."""

Env: TypeAlias = dict[int, Any]
"""The values of bound names, by uid."""

OTHER_KEYS = count(-1, -1)
"""Keys of `Env` for what else an evaluation keeps. No uid is negative."""

Eval: TypeAlias = Callable[[StateValues, Env], Any]
