# A property can build a sequence that is longer than the bound.
#
# command: check
# engines: bmc
# states: 8
# status NeverEmpty: holds
# command: prove
# assurance: proved
spec BoundInProperty
type Count = 0..
state done: Seq[Count, Bool] = []
state todo: Seq[Count, Bool] = [true]
action add
    todo := append(todo, true)
action work
    require todo != []
    done := append(done, head(todo))
    todo := tail(todo)
invariant NeverEmpty
    length(done + todo) >= 1
reachable Worked
    done != []
instance two
    Count <= 2
