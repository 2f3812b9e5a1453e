# Partitions and single links are independent. Variant: heal mends no link.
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
fair heal
liveness P
    forall a, b in Node: not a.reaches(b) leads to a.reaches(b)
    assuming no partition
    assuming no Node.cut Node
instance two
    Node = 2
    expect violated P
