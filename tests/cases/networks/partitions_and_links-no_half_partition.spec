# Partitions and single links are independent. Variant: no half partition.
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
define down = size({a in Node | exists b in Node: not a.reaches(b)})
invariant P
    down == 1 => forall b in Node: b.reaches(weak)
instance two
    Node = 2
