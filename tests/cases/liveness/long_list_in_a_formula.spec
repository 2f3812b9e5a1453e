# A formula of a liveness property builds a set that is longer than the first lists of compiled code.
#
# command: check
# engines: native
# status Few: violated
spec Long
record Pair(a: 0..999, b: 0..999)
state x: 0..999 = 0
action grow
    fair
    x := 40
liveness Few
    always eventually size({Pair(i, i) for i in 0..x}) < 41
instance only
