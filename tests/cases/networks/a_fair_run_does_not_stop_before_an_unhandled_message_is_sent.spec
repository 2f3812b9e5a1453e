# A fair run does not stop before an unhandled message is sent.
#
# command: check
# run L: tell

spec T

sort Node
message M to Node
network reordering
action tell(n in Node)
    fair
    send M to n
liveness L
    eventually false
instance one
    Node = 1
    expect violated L
