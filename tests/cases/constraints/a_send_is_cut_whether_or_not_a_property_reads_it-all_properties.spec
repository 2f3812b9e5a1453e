# A send is cut whether or not a property reads it. Variant: all properties.
#
# command: check
# status Few: holds
# status Other: holds

spec T

message M from D
network reordering
state x: 0..1 = 0
ghost g: 0..2 = 0
single role D
    action ping
        send M
after D.ping
    g := min(g + 1, 2)
invariant Few
    g < 2
invariant Other
    sent M or x == 0
instance i
    constraint x > old(x)
