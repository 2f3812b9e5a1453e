spec Deadlocks                      # states without steps, some of them meant

sort Fork
sort Guest

state left: Map[Guest, Fork?] = [g in Guest -> none]
state right: Map[Guest, Fork?] = [g in Guest -> none]
state full: Set[Guest] = {}

define free(f in Fork) = forall g in Guest: left[g] != f and right[g] != f

action first(g in Guest, f in Fork)
    require free(f) and left[g] == none and g not in full
    left[g] := f

action second(g in Guest, f in Fork)
    require free(f) and left[g] != none and right[g] == none
    right[g] := f

action eat(g in Guest)
    require left[g] != none and right[g] != none
    left[g] := none
    right[g] := none
    full := full union {g}

terminal
    forall g in Guest: g in full

reachable AllFull
    forall g in Guest: g in full

instance two
    Fork = 2
    Guest = 2

instance plenty
    Fork = 3
    Guest = 2
