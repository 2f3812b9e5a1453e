# Liveness is not proved if a size gives the order an end. Variant: type.
#
# command: prove
# status Served: unknown
# says Served: an end

spec S
order Index from zero
constant Capacity: Int
state journal: Seq[Index, Bool] = []
state waiting: Bool = false
action request
    waiting := true
action serve
    fair
    require waiting
    journal := append(journal, true)
    waiting := false
proof Served
    decreases {b in Bool | waiting}
liveness Served
    waiting leads to not waiting
constant spare: size(Index)..3
