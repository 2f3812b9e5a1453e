# Some choice is too long for each bound, which must not disable the others.
#
# command: check
# status Empty: violated
# command: prove
# status Empty: not holds
spec Unbounded
type Count = 0..
state queue: Seq[Count, Bool] = []
action fill
    pick s in Seq[Count, Bool] where length(append(s, true)) == 2
    queue := s
invariant Empty
    queue == []
instance small
    Count <= 3
