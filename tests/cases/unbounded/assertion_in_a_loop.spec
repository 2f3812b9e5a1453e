# An assertion that builds a long sequence does not cut the loop.
#
# command: check
# status L: violated
spec G
type Count = 0..
state b: Bool = false
state done: Bool = false
state note: Bool = false
state q: Seq[Count, Bool] = [true, true]

action flip
    fair
    b := not b
action finish
    fair
    require b
    done := true
    note := not note
after flip
    assert b or length(q + q) > 0

liveness L
    eventually done
instance i
    Count <= 3
