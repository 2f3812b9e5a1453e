# A partition of a log, read by a consumer group. Each join starts a generation, and commits of older ones are refused.
# After the last crash, each consumer joins once more at most, because a refused one only catches up with the generation.
# The last to join then stays the owner, and reads and commits one record after the other, up to the end of the log.
spec QueueGroupRebalance

sort Consumer
order Generation from zero
constant records: Int
assume records > 0
type Offset = 0..records

state generation: Generation = zero
state owner: Consumer? = none
state committed: Offset = 0
state processed: Set[Offset] = {}

role Consumer
    fault crash
    volatile member: Generation? = none
    volatile reached: Offset? = none

action join(c in Consumer)
    fair
    require c.member == none
    generation := generation.next
    owner := c
    c.member := generation

action process(c in Consumer)
    fair
    require owner == c and c.member == generation
    require c.reached == none and committed < records
    processed := processed union {committed + 1}
    c.reached := committed + 1

action commit(c in Consumer)
    fair
    require c.reached != none
    if c.member == generation
        committed := the c.reached
    c.reached := none

action heartbeat(c in Consumer)
    fair
    require c.member != none and c.member != generation
    c.member := generation
    c.reached := none

invariant CommittedIsProcessed
    forall i in 1..committed: i in processed

reachable CaughtUp
    committed == records

liveness GroupCatchesUp
    assuming no Consumer.crash
    eventually committed == records

instance small
    Consumer = 2
    Generation = 5
    records = 2
    crashes <= 1
    allow deadlock
