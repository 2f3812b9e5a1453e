"""Specs that tell many elements of an order apart. Each property is true with a long order, so no run violates it."""

from __future__ import annotations

import pytest
from quorate.verdict import Status

from tests.search.exploring import result, verdict_of

HEAD = """
order Level from zero
state now: Level = zero
state done: Bool = false
define far = {b in Level | size({x in Level | x < b}) == 50}
instance short
    Level = 3
    allow deadlock
"""
CLIMB = "action climb\n    fair\n    now := now.next\n"
FINISH = "action finish(b in marked)\n    fair\n    done := true\nliveness L\n    eventually done\n"
JUMP = "action jump(b in Level)\n    fair\n    require b > now\n    now := b\n    done := not done\n"
LAST = "liveness L\n    eventually forall b in Level: b <= now\n"
AFTER = "state after_: Map[Level, Level?] = [b in Level -> if (exists c in Level: c > b) then b.next else none]\n"
AGAIN = "liveness L\n    always eventually done\n"
STEPPED = "action back\n    require false\n    now := now.next\n"
CHAIN = "".join(f"exists x{n + 1} in Level: x{n + 1} > x{n} and " for n in range(8))
UP = "".join(f"define up{2 * n}(b in Level) = up{n}(up{n}(b))\n" for n in (1, 2, 4, 8, 16))

TRUE = {
    "an initial value in a goal": f"state marked: Set[Level] = far\n{CLIMB}liveness L\n    eventually now in marked\n",
    "an initial value in a fair step": f"state marked: Set[Level] = far\n{STEPPED}{FINISH}",
    "a set that another step computes": f"""state marked: Set[Level] = {{zero}}
action mark
    require marked == {{zero}}
    marked := far
{STEPPED}{FINISH}""",
    "a set that each step moves further": """state marked: Set[Level] = {zero}
state moves: 0..40 = 0
action spread
    fair
    require moves < 40
    moves := moves + 1
    marked := {b in Level | b == zero or b.prev in marked}
action finish
    fair
    require exists b in Level: not b in marked
    done := true
liveness L
    eventually done
""",
    "a fold along a table": f"""{AFTER}state first: Level? = zero
action finish
    fair
    require (fold k in 1..150 from a = first: if a == none then a else after_[the a]) != none
    done := true
liveness L
    eventually done
""",
    "a closure along a table": f"""{AFTER}state free: Set[Level] = {{}}
action scan
    free := reach x in {{now}} by after_[x]
action finish
    fair
    require size(free) >= 140
    done := true
liveness L
    free != {{}} leads to done
""",
    "the greatest element": f"define top = max b in Level\n{CLIMB}liveness L\n    eventually now == top\n",
    "an assumed last element": f"assume exists b in Level: forall c in Level: c <= b\n{CLIMB}{LAST}",
    "a test for a last element": f"""{CLIMB}action finish
    fair
    require forall b in Level: exists c in Level: c > b
    done := true
liveness L
    eventually done
""",
    "lookups": f"""state below: Map[Level, Level] = [b in Level -> zero]
define up1(b in Level) = below[b]
{UP}{CLIMB}    below[now] := now.prev
liveness L
    eventually up32(now) != zero
""",
    "neighbours from both sides": f"""state low: Level = zero
{CLIMB}liveness L
    eventually {" and ".join(f"now{'.prev' * n} != zero" for n in range(20))} and now{".prev" * 20} == low{".next" * 20}
""",
    "an assumed size": f"assume size(Level) >= 2\n{JUMP}{AGAIN}",
    "an assumed greatest size": f"assume size(Level) <= 100\n{CLIMB}{LAST}",
    "an assumed greatest element": f"assume far == {{}}\n{CLIMB}{LAST}",
    "a size in another property": f"{JUMP}{AGAIN}liveness Other\n    eventually size(Level) > 0\n",
    "a size in an initial value": f"state long: Bool = size(Level) > 1\n{JUMP}{AGAIN}",
    "a count beside deep quantifiers": f"""state seen: Set[Level] = {{}}
action count
    fair
    require size(seen) > 0
    seen := {{now.next}}
action finish(x0 in Level)
    fair
    require {CHAIN}true
    done := true
liveness L
    eventually done
""",
}


@pytest.mark.parametrize("text", TRUE.values(), ids=TRUE)
def test_a_run_that_a_long_order_ends_is_no_counterexample(text: str) -> None:
    found = result(verdict_of(HEAD + text), "L")
    assert found.status is Status.UNKNOWN or found.only_within_bounds
