# An order is endless also if only unread messages store its elements.
#
# command: check
# status Used: holds
# status L: unknown

spec T

order Level
message Note(level: Level)
network reordering
state used: Set[Level] = {}
action start(b in Level)
    fair
    require forall c in used: c < b
    used := used union {b}
action tell(b in used)
    send Note(b)
invariant Used
    forall m in sent Note: m.level in used
liveness L
    always eventually taken start
instance short
    Level = 2
    allow deadlock
