# exit 1: the hidden counter leaves its range.
spec ViewHidesRange
state lit: Bool = false
state flips: 0..5 = 0
action flip
    lit := not lit
    flips := flips + 1
instance i
    view without flips
