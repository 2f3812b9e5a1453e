"""False liveness properties are never proved. Each spec here has a plausible proof of a property that is false."""

from __future__ import annotations

import pytest
from quorate.verdict import Assurance, Status

from tests.edits import replaced
from tests.prove.proving import SPECS, failed, verdict

LOCK = (SPECS / "spin_lock.spec").read_text(encoding="ascii").partition("\nliveness")[0]
WEAK_LOCK = replaced(LOCK, ("strongly fair", "fair"))

FALSE = {
    "a weakly fair lock can starve a process": ("set 2 does not grow by arrive", WEAK_LOCK + """
liveness EveryoneEnters
    forall p in Process: phase[p] == waiting leads to phase[p] == inside
proof EveryoneEnters
    decreases {q in Process | phase[q] == inside}, {q in Process | phase[q] == waiting}
"""),
    "the premise is true before the assumption": ("the premise stays true after give_up", """
spec Late
enum Phase = idle, asked, lost, answered
state phase: Phase = idle
state stable: Bool = false
action ask
    require phase == idle
    phase := asked
action give_up
    require phase == asked and not stable
    phase := lost
action stabilise
    require not stable
    stable := true
action answer
    fair
    require phase == asked and stable
    phase := answered
liveness Answered
    assuming stable
    phase == asked leads to phase == answered
proof Answered
    decreases {p in Phase | p != answered and phase == asked}
"""),
    "the step is not fair": ("a fair step is enabled and makes the ranking smaller", """
spec Voluntary
state done: Bool = false
action finish
    require not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
"""),
    "the step is fair only in other states": ("a fair step is enabled and makes the ranking smaller", """
spec Conditional
state ready: Bool = false
state done: Bool = false
action prepare
    ready := true
action finish
    fair where ready
    require not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
"""),
    "the order of `least` is not transitive": ("the order of `least` is transitive", """
spec Circle
sort Item
constant beats: Map[Item, Set[Item]]
state done: Bool = false
action finish(a in Item)
    fair
    require not done and forall b in Item: a == b or b in beats[a]
    done := true
assume SomeoneWins
    forall a, b in Item: a == b or a in beats[b] or b in beats[a]
liveness Finishes
    eventually done
proof Finishes
    least m, n in Item by m == n or n in beats[m]
    decreases {b in Bool | b and not done}
"""),
    "the condition is false at the start": ("the condition of `while` is true from the start", """
spec NeverArmed
state armed: Bool = false
state done: Bool = false
action arm
    armed := true
action finish
    fair
    require armed and not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    while armed
    decreases {b in Bool | b and not done}
"""),
    "the condition becomes false": ("the condition stays true after disarm", """
spec Disarmed
state armed: Bool = true
state done: Bool = false
action disarm
    armed := false
action finish
    fair
    require armed and not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    while armed
    decreases {b in Bool | b and not done}
"""),
    "only one outcome of the choice helps": ("a fair step is enabled and makes the ranking smaller", """
spec Dice
state last: 1..6 = 1
state done: Bool = false
action roll
    fair
    require not done
    pick n in 1..6
    last := n
    if n == 6
        done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
"""),
    "the enabled choice keeps changing": ("catch stays helpful after move", """
spec Moving
state side: Bool = false
state done: Bool = false
action move
    side := not side
action catch(s in Bool)
    fair
    require s == side and not done
    done := true
liveness Caught
    eventually done
proof Caught
    decreases {b in Bool | b and not done}
"""),
    "the step can change nothing": ("set 1 does not grow by clear", """
spec Idle
sort Node
state on: Set[Node] = {}
action add(n in Node)
    fair
    on := on union {n}
action clear
    on := {}
liveness AllOn
    eventually forall n in Node: n in on
proof AllOn
    decreases {n in Node | n not in on}
"""),
    "the excluded step is the one that helps": ("a fair step is enabled and makes the ranking smaller", """
spec Excluded
state done: Bool = false
action finish
    fair
    require not done
    done := true
liveness Finishes
    assuming no finish
    eventually done
proof Finishes
    decreases {b in Bool | b and not done}
"""),
    "the node can stop": ("Node.finish stays helpful after Node.stop", """
spec Stopping
sort Node
role Node
    fault stop
    durable done: Bool = false
    action finish
        fair
        require not done
        done := true
liveness Finishes
    forall n in Node: true leads to n.done
proof Finishes
    decreases {b in Bool | b and not n.done}
"""),
    "a crash undoes the progress": ("set 1 does not grow by Node.crash", """
spec Crashing
sort Node
role Node
    fault crash
    volatile ready: Bool = false
    durable done: Bool = false
    action prepare
        fair
        require not ready
        ready := true
    action finish
        fair
        require ready and not done
        done := true
liveness Finishes
    forall n in Node: true leads to n.done
proof Finishes
    decreases {b in Bool | b and not n.ready}, {b in Bool | b and not n.done}
"""),
    "the ranking is undefined": ("is defined", """
spec Undefined
sort Node
state owner: Node? = none
state done: Bool = false
action take(n in Node)
    owner := n
action drop
    fair
    require owner != none
    owner := none
action finish
    require not done
    done := true
liveness Finishes
    eventually done
proof Finishes
    decreases {n in Node | n == the owner}
"""),
    "the strongly fair step does not help": ("enter reaches the goal or makes the ranking smaller", LOCK + """
liveness LockIsFree
    forall p in Process: phase[p] == waiting leads to phase[p] == inside or forall q in Process: phase[q] != inside
proof LockIsFree
    decreases {q in Process | phase[q] == inside}
liveness EveryoneLeaves
    forall p, r in Process: phase[p] == waiting leads to phase[r] == inside
proof EveryoneLeaves
    by strong enter(p) from LockIsFree
"""),
    "the other property is about another process": ("enter is enabled when LockIsFree reaches its goal", LOCK + """
liveness LockIsFree
    forall r in Process: phase[r] == waiting leads to phase[r] == inside or forall q in Process: phase[q] != inside
proof LockIsFree
    decreases {q in Process | phase[q] == inside}
liveness EveryoneEnters
    forall p in Process: phase[p] != inside leads to phase[p] == inside
proof EveryoneEnters
    by strong enter(p) from LockIsFree
"""),
}  # fmt: skip


@pytest.mark.parametrize(("reason", "text"), FALSE.values(), ids=FALSE)
def test_false_property_is_not_proved(reason: str, text: str) -> None:
    """The obligation that fails is the one that the fault concerns."""
    found = verdict(text, timeout=2.0)
    last = found.properties[-1]
    assert last.kind == "liveness"
    assert last.status is Status.UNKNOWN
    assert found.assurance is Assurance.INCONCLUSIVE
    assert [name for name in failed(found) if name.endswith(reason)]
