# The wider system keeps an increment that is compared with another computed value.
#
# command: check
# status L: holds
# bounded L: yes

spec T

state s: Set[Bool] = {}
state ok: Bool = true
timeout add
    s := {true}
action test
    fair
    ok := s == {} or size(s) + 1 == size(s)
liveness L
    always eventually ok
instance none_added
    timeouts <= 0
    allow deadlock
