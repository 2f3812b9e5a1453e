"""Small specs that a direct translation to TLA+ gets wrong, or that TLC then cannot check."""

ALWAYS_WITH_A_BOUND = """spec Meter
order Reading from zero
state reading: Reading = zero
state ticks: 0..3 = 0
state rented: Bool = any
action tick
    fair
    reading := reading.next
    ticks := ticks + 1
liveness OwnedStayLow
    initially not rented: always ticks < 2
liveness Ticks
    eventually ticks > 0
instance small
    Reading = 4
"""

LIVELOCK = """spec Campaign
order Term from zero
state term: Term = zero
state won: Bool = false
action campaign(t in Term)
    fair
    require not won and t > term
    term := t
action win
    require not won
    won := true
liveness Wins
    eventually won
instance small
    Term = 3
    allow deadlock
"""

ASSUMING_AND_INITIALLY = """spec Lift
state floor: 0..3 = any
action up
    require floor < 3
    floor := floor + 1
action down
    fair
    require floor > 0
    floor := floor - 1
liveness Lands
    assuming no up
    initially floor == 3: eventually floor == 0
instance small
"""

LONG_SEQUENCE = """spec Diary
record Page(lines: Seq[0..12, 0..20])
state page: Page = Page([])
state spare: Seq[0..30, Bool]? = none
action write
    require length(page.lines) < 12
    page.lines := append(page.lines, length(page.lines))
    spare := [true]
invariant Counts
    spare == none or (forall i in 1..length(page.lines): page.lines[i] == i - 1)
instance small
    allow deadlock
"""

OPEN_CONSTANTS = """spec Guests
sort Person
constant invited: Set[Person]
constant seats: 1..2
state here: Set[Person] = {}
state used: Set[1..2] = {}
action arrive(p in invited)
    fair
    here := here union {p}
action sit(s in 1..seats)
    fair
    used := used union {s}
liveness AllArrive
    forall p in invited: eventually p in here
liveness AllAreUsed
    forall s in 1..seats: eventually s in used
liveness BothAreUsed
    forall s in {1, seats}: eventually s + 1 in used
instance small
    Person = 2
    allow deadlock
"""

GROWING_DOMAIN = """spec Reader
state book: Seq[0..2, Bool] = []
state read: Set[1..2] = {}
action write
    fair
    require length(book) < 2
    book := append(book, true)
action look(i in 1..length(book))
    fair
    require book[i]
    read := read union {i}
liveness AllAreRead
    eventually read == {1, 2}
instance small
    allow deadlock
"""

BRANCHING_GUARDS = """spec Doors
state n: 0..2 = 0
state open: Set[1..25] = {i in 1..25 | true}
define is_fine(i in 1..25) = exists j in open: j >= i
action pass
    require n < 2
    require forall i in 1..25: i in open or n < 5
    require forall i in 1..25: is_fine(i)
    n := n + 1
invariant Few
    n <= 2
instance small
    allow deadlock
"""

INITIAL_SETS = """spec Shelves
sort Shelf
state top: Set[1..40] = any
state low: Set[1..40] = any
state side: Set[1..40] = any
state books: Map[Shelf, Set[1..40]] = any
initially
    top != {}
    low subset top
    top subset {1, 2}
    side == {3} or {4} == side
    forall s in Shelf: books[s] subset side
action clear
    top := {}
invariant Small
    size(top union low) <= 2
instance small
    Shelf = 2
"""

LONG_SUM = """spec Series
state n: 0..1 = 0
action flip
    n := 1 - n
invariant Gauss
    (sum i in 1..1000: i + n) == 500500 + 1000 * n
instance small
"""

VALUES_OF_CONSTANTS = """spec Ring
sort Node
order Round from zero
constant after: Map[Node, Node]
constant leader: Map[Round, Node?]
constant offset: Int
constant first: Round?
constant friends: Map[Node, Set[Node]]
assume Moves
    forall n in Node: after[n] != n
state token: Node = any
action pass(n1 in Node)
    require n1 == after[token]
    token := n1
invariant Known
    offset + 2 == 0 and first == none and size(friends[token]) < 2
invariant NeverLeads
    leader[zero] != token
instance small
    Node = 3
    Round = 2
    after = [n0 -> n1, n1 -> n2, n2 -> n0]
    leader = [0 -> n2, 1 -> none]
    offset = -2
    first = none
    friends = [n0 -> {n1}, n1 -> {}, n2 -> {n0}]
"""

SAME_EFFECT = """spec Switches
state on: Bool = false
state rang: Bool = false
action press(hand in 0..1)
    on := not on
action timer
    on := not on
action ring
    fair
    rang := true
fair any press or timer
liveness Pressed
    always eventually taken press
liveness LeftOrTimer
    assuming no timer
    always eventually taken press(0)
liveness PressedWithoutTimer
    assuming no timer
    always eventually taken press
liveness Rests
    assuming no timer
    eventually always on
liveness NeverFair
    assuming no ring
    eventually rang
instance small
"""

FAIR_LOSSY_LINK = """spec Letters
message Once
message Again
network fair lossy, duplicating, reordering
sort Node
role Node
    durable wrote: Bool = false
    durable once: Bool = false
    durable again: Bool = false
    action write
        fair
        require not wrote
        wrote := true
        send Once
    action repeat
        fair
        send Again
    on Once
        once := true
    on Again
        again := true
liveness OnceArrives
    forall n in Node: eventually n.once
liveness AgainArrives
    forall n in Node: eventually n.again
instance small
    Node = 1
"""

STUCK_BUT_FOR_A_CRASH = """spec Waiter
sort Node
role Node
    volatile asked: Bool = false
    action ask
        require not asked
        asked := true
invariant Fine
    forall n in Node: n.asked or not n.asked
instance small
    Node = 2
    crashes <= 1
"""

VIOLATED_BEYOND_A_CONSTRAINT = """spec Stock
state items: 0..4 = 0
action add
    items := items + 1
invariant Few
    items < 3
reachable Three
    items == 3
instance small
    constraint items <= 2
    expect unreachable Three
"""

ALL = {name.lower(): text for name, text in list(globals().items()) if name.isupper()}
