spec Weak

state first: Bool = false
state second: Bool = false

action copy
    second := first

invariant NeverSecond
    not second

instance one
