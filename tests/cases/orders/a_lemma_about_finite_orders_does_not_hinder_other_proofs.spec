# A lemma about finite orders does not hinder other proofs.
#
# command: prove
# assurance: proved
# status Named: holds
# status HasEnd: holds
# status Finishes: holds

spec Jumps
order T from zero
state x: T = zero
state done: Bool = false
action jump(t in T)
    x := t.next
action finish
    fair
    require not done
    done := true
constant ends: Bool
assume Ends
    forall t in T: (forall u in T: u <= t) => ends
explicit lemma Named
    forall t in T: (forall u in T: u <= t) => ends
lemma HasEnd
    ends
proof HasEnd from Named(max u in T)
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | not done}
