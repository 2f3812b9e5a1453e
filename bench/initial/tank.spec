spec Tank
# Two tanks share a pipe, and can start with any amounts that fit into one.

constant capacity: Int
assume capacity > 0

state upper: 0..capacity = any
state lower: 0..capacity = any
initially upper + lower in 1..capacity

action flow
    require upper > 0
    upper := upper - 1
    lower := lower + 1

action drain
    require lower > 2
    lower := lower - 2

fair any flow or drain

terminal
    upper == 0 and lower <= 2

step KeepsParity
    (upper + lower) % 2 == old(upper + lower) % 2

reachable NearlyEmpty
    upper + lower == 1

liveness Settles
    eventually upper == 0 and lower <= 2

instance thousand
    capacity = 1000
