# Step proof uses the named properties.
#
# command: prove
# assurance: proved
# status A: holds
# status B: holds
# failed: none

spec Steps
state a: Bool = false
state b: Bool = false
action go
    b := a
lemma A
    not a
lemma B
    not b
proof B by go from A
