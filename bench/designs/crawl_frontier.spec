# A crawler queues each new link once, and keeps a limited number of fetches open.
# Failed pages go to the back of the queue. Each call gets exactly one answer.
spec CrawlFrontier

sort Page
sort Fetcher
type Count = 0..

constant Parallel: Int
assume Parallel >= 1

message Visit(page: Page) from Scheduler to Fetcher
message Result(page: Page, ok: Bool) from Fetcher to Scheduler

network reordering

single role Scheduler
    durable known: Set[Page] = {}
    durable frontier: Seq[Count, Page] = []
    durable open: Count = 0

    action discover(p in Page)
        require p not in known
        known := known union {p}
        frontier := append(frontier, p)

    action dispatch(f in Fetcher)
        require frontier != [] and open < Parallel
        send Visit(head(frontier)) to f
        frontier := tail(frontier)
        open := open + 1

    on Result(m)
        open := open - 1
        if not m.ok
            frontier := append(frontier, m.page)

role Fetcher
    durable stored: Set[Page] = {}

    on Visit(m)
        pick ok in Bool
        if ok
            stored := stored union {m.page}
        send Result(m.page, ok) to Scheduler

define drained = Scheduler.frontier == [] and Scheduler.open == 0

invariant DrainedMeansComplete
    drained => (forall p in Scheduler.known: exists f in Fetcher: p in f.stored)

invariant StoredOnce
    forall f, g in Fetcher, p in Page: p in f.stored and p in g.stored => f == g

reachable Crawled
    drained and Scheduler.known == Page

terminal
    drained

instance small
    Page = 2
    Fetcher = 2
    Parallel = 2
    Count <= 2
    expect states 101
