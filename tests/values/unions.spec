spec Unions

sort Lift
enum Place = floor(n: 1..2), lift(e: Lift, n: 1..2), waiting(wish: Lift?), outside
enum Mood = calm, cross

state at: Place = any
state last: Place? = none
state seen: Set[Place] = {}

action move(p in Place)
    require last == none and (p is floor or p is outside)
    last := at
    at := p

action board(l in Lift)
    require at is floor and at.n == 1 and seen == {}
    at := lift(l, at.n + 1)
    seen := {at}

invariant Cases
    size({p in Place | true}) == 2 + 2 * size(Lift) + (size(Lift) + 1) + 1
    at is floor <=> at == floor(1) or at == floor(2)
    at is waiting => at == waiting(at.wish)
    at is not outside <=> at != outside
    last is lift => last == lift(last.e, last.n)
    forall p in seen: p is lift and p.n == 2
    calm is calm and cross is not calm

instance i
    Lift = 2
    allow deadlock
    expect states 68
