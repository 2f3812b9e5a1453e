# Step proof uses no other properties.
#
# command: prove
# status A: holds
# status B: not holds
# failed: B by go

spec Steps
state a: Bool = false
state b: Bool = false
action go
    b := a
lemma A
    not a
lemma B
    not b
proof B by go from B
