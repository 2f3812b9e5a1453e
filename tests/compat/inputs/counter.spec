spec Counter

state count: 0..3 = 0

action up
    require count < 3
    count := count + 1

action reset
    count := 0

invariant Small
    count <= 3

reachable Full
    count == 3

instance one
