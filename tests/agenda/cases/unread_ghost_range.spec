# exit 1: a ghost that no property reads leaves its range after 701 steps.
spec UnreadGhostRange
state lit: Bool = false
ghost flips: 0..700 = 0
action flip
    lit := not lit
after flip
    flips := flips + 1
instance i
