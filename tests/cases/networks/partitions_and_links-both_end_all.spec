# Partitions and single links are independent. Variant: both end all.
#
# command: check --keep-going --no-deadlock
# status P: holds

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
fair Node.mend Node
liveness P
    forall a, b in Node: not a.reaches(b) leads to a.reaches(b)
    assuming no partition
    assuming no Node.cut Node
instance two
    Node = 2
