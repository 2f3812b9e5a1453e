# A guard keeps a size below any constant.
#
# command: prove
# assurance: proved
# status Few: holds

spec S
sort C
constant N: Int
assume N >= 0
state s: Set[C] = {}
invariant Few
    size(s) <= N
action take(c in C)
    require size(s) < N
    s := s union {c}
