spec Orders                         # next, previous, the end of an order, extremes and their ties

order Level from zero
order Rank
sort Player

state level: Map[Player, Level] = [p in Player -> zero]
state best: Level? = none
state rank: Rank? = none
state top: Player? = none

action climb(p in Player)
    require forall q in Player where q != p: level[q] <= level[p].next
    level[p] := level[p].next

action fall(p in Player)
    require level[p] > zero and best != none
    level[p] := level[p].prev
    best := none

action judge
    require exists p in Player: forall q in Player: q == p or level[q] < level[p]
    let leader = max p in Player by level[p]
    best := level[leader]
    top := leader

action promote(r in Rank)
    require rank < r
    rank := r
    top := if best < level[min p in Player where level[p] > zero by level[p]] then none else top

invariant Bounded
    forall p in Player: best <= level[p] or top != none
    rank == none or the rank == max r in Rank where rank == r by r

reachable Leader
    exists p in Player: top == p and best > zero and best == level[p]

instance small
    Level = 3
    Rank = 2
    Player = 2
    allow deadlock
