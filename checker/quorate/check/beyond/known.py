"""How a look says that it has a run for a known violation, which it does not show."""

from __future__ import annotations

from quorate.verdict import Verdict


def may_have_known_run(verdict: Verdict) -> bool:
    """Whether the look has found a run for a known violation, or has ended before it could."""
    look = verdict.look
    return look is not None and bool(look.run or look.cut)
