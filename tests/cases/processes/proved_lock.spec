# Lemmas about positions, locals and a pending call prove a lock whose release can be late.
#
# command: prove
# status OneHolder: holds
spec ProvedLock

sort Node
order Token from zero
state latest: Token = zero
state holder: Node? = none

procedure acquire(n in Node): Token
    require holder == none
    holder := n
    latest := latest.next
    return latest

procedure release(mine in Token)
    if mine == latest
        holder := none

role Node
    process run
        let token = call acquire(self) without faults
        working: wait
        call release(token) on timeout retry

invariant OneHolder
    forall a, b in Node: a.run is working and b.run is working => a == b

lemma Holds
    forall n in Node: n.run.acquire.done => holder == n and n.run.acquire.result == latest
    forall n in Node: n.run is working => holder == n and n.run.token == latest

lemma Released
    forall n in Node: n.run is release => n.run.release.mine <= latest
    forall m in sent release: m.mine <= latest
    forall n, o in Node: (n.run.acquire.done or n.run is working) and o.run is release => o.run.token < latest
    forall n in Node: n.run.acquire.done or n.run is working => not sent release(latest)

proof Holds by release from Released, Holds

instance two
    Node = 2
    Token = 3
    messages <= 1
    allow deadlock
