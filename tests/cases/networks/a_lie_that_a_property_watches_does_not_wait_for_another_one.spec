# A lie that a property watches does not wait for another one.
#
# command: check --keep-going --no-deadlock

spec T

sort B
network fifo
sort C
message Up(v: 0..2) from B to C
role B
    fault byzantine where true
role C
    durable x: 0..4 = 0
    on Up
        require x < 3
        x := x + 1
action give_up(c in C)
    fair
    require c.x == 1 or c.x == 2
    c.x := 4
liveness L
    forall c in C: c.x == 1 leads to taken B.lie Up or give_up
instance i
    B = 1
    C = 1
    expect violated L
