# A step past the last element is no progress.
#
# command: prove
# status Named: holds
# status HasEnd: holds
# status Finishes: not holds
# message Finishes: it depends on HasEnd, whose proof needs a last element: `max` in `proof HasEnd from Named(max u in T)` may have no value, since T has no end; bound its elements

spec Jumps
order T from zero
state x: T = zero
state done: Bool = false
action jump(t in T)
    fair
    x := t.next
action finish
    require ends
    done := true
constant ends: Bool
assume Ends
    forall t in T: (forall u in T: u <= t) => ends
explicit lemma Named
    forall t in T: (forall u in T: u <= t) => exists m in T: forall u in T: u <= m
lemma HasEnd
    exists t in T: forall u in T: u <= t
proof HasEnd from Named(max u in T)
liveness Finishes
    eventually done
proof Finishes
    decreases {b in Bool | not done}
