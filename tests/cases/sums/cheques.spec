# The elements are records that contain integers.
#
# command: prove
# assurance: proved

spec Cheques
sort Id
constant start: Int
assume start > 0
record Cheque(id: Id, amount: 1..start)
state cash: 0..start = start
state open: Set[Cheque] = {}
action write(c in Cheque)
    require c not in open and cash >= c.amount
    cash := cash - c.amount
    open := open union {c}
action cancel(c in open)
    cash := cash + c.amount
    open := open minus {c}
invariant Conserved
    cash + (sum c in open: c.amount) == start
