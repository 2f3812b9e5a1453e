# The gateway queues chat frames for a viewer's socket and sends one only if it has a credit. The viewer
# returns credits in batches smaller than the window, for frames that it shows and for those from muted users
# that it drops, so the gateway always gets to send again.
spec QueueSocketCredits

type Count = 0..
enum Author = visible, muted

define Window = 3
define Batch = 2

message Frame(author: Author) from Gateway to Viewer
message Credit(amount: 1..Window) from Viewer to Gateway

network fifo

single role Gateway
    durable backlog: Seq[Count, Author] = []
    durable credits: 0..Window = Window

    action enqueue(a in Author)
        backlog := append(backlog, a)

    action push
        fair
        require backlog != [] and credits > 0
        send Frame(head(backlog)) to Viewer
        backlog := tail(backlog)
        credits := credits - 1

    on Credit(m)
        credits := credits + m.amount

single role Viewer
    durable inbox: 0..Window = 0
    durable owed: 0..Window = 0

    on Frame(m)
        if m.author == visible
            inbox := inbox + 1
        else
            owed := owed + 1

    action render
        fair
        require inbox > 0
        inbox := inbox - 1
        owed := owed + 1

    action return_credits
        fair
        require owed >= Batch
        send Credit(owed) to Gateway
        owed := 0

fair handlers

invariant ViewerIsNeverFlooded
    Gateway.credits + copies(flying Frame) + Viewer.inbox + Viewer.owed <= Window

reachable BackPressure
    Gateway.backlog != [] and Gateway.credits == 0

liveness BacklogMoves
    Gateway.backlog != [] leads to taken Gateway.push

instance small
    Count <= 3
