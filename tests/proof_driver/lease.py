"""A module whose proof needs `Idle` and `Single`. `First` is false, and `Begun` is true but not inductive with them."""

from pathlib import Path

LEASE = r"""---- MODULE Lease ----
EXTENDS Integers
CONSTANT Node
VARIABLES holder, grants, epoch, free
Init == holder = {} /\ grants = {} /\ epoch = 0 /\ free = TRUE
Grant(n) == free /\ free' = FALSE /\ grants' = grants \cup {n} /\ epoch' = epoch + 1 /\ UNCHANGED holder
Enter(n) == n \in grants /\ grants' = grants \ {n} /\ holder' = holder \cup {n} /\ UNCHANGED <<epoch, free>>
Leave(n) == n \in holder /\ holder' = holder \ {n} /\ free' = TRUE /\ UNCHANGED <<grants, epoch>>
Next == \E n \in Node : Grant(n) \/ Enter(n) \/ Leave(n)
Mutex == \A m, n \in holder : m = n
Idle == free => holder = {} /\ grants = {}
First == holder # {} => epoch = 1
Begun == holder # {} => epoch >= 1
Single == (\A m, n \in grants : m = n) /\ (grants = {} \/ holder = {})
Small == epoch <= 3
====
"""
CONFIG = "INIT Init NEXT Next INVARIANT Mutex CONSTANT Node = {a, b} CONSTRAINT Small\n"


def write_lease(directory: Path, text: str = LEASE, config: str = CONFIG) -> str:
    (directory / "Lease.cfg").write_text(config)
    (path := directory / "Lease.tla").write_text(text)
    return str(path)
