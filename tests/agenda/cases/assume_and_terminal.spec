# exit 0: neither is a property to check.
spec AssumeAndTerminal
constant Seats: Int
assume Seats > 0
state sold: 0..Seats = 0
action sell
    require sold < Seats
    sold := sold + 1
invariant NotOversold
    sold <= Seats
terminal SoldOut
    sold == Seats
instance i
    Seats = 2
