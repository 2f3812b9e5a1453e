spec Depot

component trucks of counter

state is_closed: Bool = false

action close
    require trucks::count == 0
    is_closed := true

extend action trucks::up
    require not is_closed

invariant ClosedWhenEmpty
    is_closed => trucks::count == 0

instance one
    scenario StaysOpenWhileLoaded
        trucks::up
        blocked close
        assert not is_closed
