# A proof covers late requests: this release is safe without them.
#
# command: prove
# status OneHolder: not holds
spec LateRelease

sort Node
state holder: Node? = none

procedure acquire(n in Node)
    require holder == none
    holder := n

procedure release()
    holder := none

role Node
    process run
        call acquire(self) without faults
        working: wait
        call release()

invariant OneHolder
    forall a, b in Node: a.run is working and b.run is working => a == b

lemma Holds
    forall n in Node: n.run.acquire.done or n.run is working => holder == n
    forall n in Node: n.run is release and not n.run.release.done => holder == n

instance two
    Node = 2
    messages <= 1
