# Every sort has an element.
#
# command: prove
# assurance: proved
# status P: holds

spec S
sort Node
state x: Bool = false
action a
    x := true
invariant P
    size(Node) > 0
