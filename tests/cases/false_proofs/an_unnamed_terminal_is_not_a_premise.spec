# An unnamed terminal is not a premise.
#
# command: prove
# assurance: not proved
# status terminal: holds
# status Bad: not holds
# fails: Bad from terminal

spec Counter
state x: 0..100 = 0
action up
    require x < 100
    x := x + 1
define d = x >= 0
folded d
lemma terminal
    d
terminal
    d and x * 3 != 231
invariant Bad
    x * 3 != 231
proof Bad from terminal
