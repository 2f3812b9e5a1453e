spec Sets                           # operations on sets, over small and large domains

sort Node
enum Colour = red, green, blue
record Point(x: 0..9, y: 0..9, c: Colour)
record Big(p: Point, q: Point)

state nodes: Set[Node] = {}
state colours: Set[Colour] = {red}
state points: Set[Point] = {}
state bigs: Set[Big] = {}
state groups: Set[Set[Node]] = {{}}
state pairs: Set[Node?] = {none}

action add(n in Node)
    require n not in nodes
    nodes := nodes union {n}
    groups := groups union {nodes}
    pairs := {n, none}

action swap(c in Colour, d in colours)
    require c != d
    colours := (colours minus {d}) union {c}

action grow(n in Node)
    require n in nodes and size(points) < 3
    points := points union {Point(size(nodes), 2 * size(points), c) for c in colours where c != blue}
    nodes := nodes intersect {n}

action shrink(p in points)
    require {p} subset points
    bigs := bigs union {Big(p, Point(p.y, p.x, blue))}
    points := {q in points | q.x != p.x} minus {p}

action same(b in bigs)
    require b.p == b.q or b.q.c == blue
    bigs := bigs minus {b}
    colours := {c in Colour | c in colours or b.p.c == c}

invariant Sizes
    size(nodes) <= size(Node)
    colours subset {red, green, blue}
    forall p in points: p.c in {red, green} and p not in {q.q for q in bigs}
    forall g in groups: g subset nodes or size(g) < 4
    exists o in pairs: o == none
    (points union {b.p for b in bigs}) == {} or nodes == nodes

reachable Everything
    size(bigs) == 2 and colours == {green, blue} and size(groups) >= 4

lemma Distinct
    forall p, q in points where p != q: not (p.x == q.x and p.y == q.y and p.c == q.c)

instance two
    Node = 2
    allow deadlock
