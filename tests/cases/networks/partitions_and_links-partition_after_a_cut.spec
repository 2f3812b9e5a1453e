# Partitions and single links are independent. Variant: partition after a cut.
#
# command: check --keep-going --no-deadlock

spec T

sort Node
constant weak: Node
message Hi from Node to Node
network lossy, duplicating, reordering
role Node
    fault partition
    fault link where self == weak
    on Hi
        skip
define down = size({a in Node | exists b in Node: not a.reaches(b)})
step P
    old(down) == 1 => down <= 1
instance two
    Node = 2
    expect violated P after 2 steps
