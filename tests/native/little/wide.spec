spec Wide                           # values that no word holds: maps, records, options and sequences of many parts

sort Node
order Slot from zero
enum Op = put, get, del

record Cell(op: Op, by: Node, at: Slot)
record Page(cells: Map[Slot, Map[Node, Cell?]], note: Cell?)
message Copy(page: Page) from Node to Node
network lossy, duplicating, reordering

state page: Page = Page([s in Slot -> [n in Node -> none]], none)
state backup: Page? = none
state logs: Map[Node, Seq[Slot, Cell]] = [n in Node -> []]
state pages: Set[Page] = {}
state rows: Map[Node, Map[Slot, Cell?]] = [n in Node -> [s in Slot -> none]]

action put_cell(s in Slot, n in Node, o in Op)
    require o != del and page.cells[s][n] == none
    page.cells[s][n] := Cell(o, n, s)
    logs[n] := append(logs[n], Cell(o, n, s))
    rows[n][s] := page.cells[s][n]

action save
    require backup != page and size(pages) < 2
    backup := page
    pages := pages union {page}
    page.note := none

action restore(p in pages)
    require p != page
    page := p
    page.note := if backup == none then none else (the backup).note

action tell(n in Node, m in Node)
    require n != m and not sent Copy(page) from n to m
    require exists c in Slot: page.cells[c][n] != none
    send Copy(page) from n to m

role Node
    on Copy(m)
        require m.page == m.page
        skip

invariant Logged
    forall n in Node, i in Slot where zero < i <= length(logs[n]): logs[n][i].by == n
    forall p in pages: p in pages and p.note == none
    backup == none or the backup in pages

reachable Twice
    size(pages) == 2 and exists p in sent Copy: p.page == page

instance one
    Node = 2
    Slot = 2
    messages <= 1
    allow deadlock
