# A step adds one map to another.
#
# command: prove
# assurance: proved

spec Settlement
order Bank
constant N: Int
assume N > 0
state fund: 0..N = N
state due: Map[Bank, 0..N] = []
state paid: Map[Bank, 0..N] = []
action promise(b in Bank)
    require fund > 0
    fund := fund - 1
    due[b] := due[b] + 1
action settle
    paid := [b in Bank -> paid[b] + due[b]]
    due := [b in Bank -> 0]
invariant Conserved
    fund + (sum b in Bank: due[b]) + (sum b in Bank: paid[b]) == N
