# A lie that is lost can be told again.
#
# command: check --keep-going --no-deadlock

spec T

sort Bad
sort Near
sort Far
message Word from Bad
network fair lossy, duplicating, reordering
role Bad
    fault byzantine where true
role Near
    durable busy: Bool = false
    on Word
        busy := true
    action finish
        fair
        busy := false
role Far
    durable open: Bool = false
    durable heard: Bool = false
    action flip
        fair
        open := not open
    on Word
        require open
        heard := true
liveness Settles
    forall a in Near, b in Far: eventually always (b.heard or not a.busy)
instance one
    Bad = 1
    Near = 1
    Far = 1
    expect violated Settles
