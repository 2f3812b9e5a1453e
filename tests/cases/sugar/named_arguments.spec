# Named arguments go to the fields with these names, whatever their order.
#
# command: check
# status Ordered: violated
# steps Ordered: 1
spec Named
record Window(low: 0..3, high: 0..3)
state w: Window = Window(0, 0)
action open
    w := Window(high: 1, low: 3)
invariant Ordered
    w.low <= w.high
reachable Open
    w.high > 0
instance one
