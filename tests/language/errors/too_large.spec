# Definitions that are too large after expansion.
spec TooLarge

state x: 0..3 = 0
state b: Bool = true

invariant Chain
    b == (b == (b == (b == (b == (b == (b == b == b) == b) == b) == b) == b) == b) == b
#                                      ^^^^^^^^^^^^^ Q0417: this expression expands to more than 64 copies of its operands
#   help: name the operands with `let` or `define`: `a < b < c` duplicates them
