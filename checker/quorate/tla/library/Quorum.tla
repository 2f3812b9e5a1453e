---- MODULE Quorum ----
QuorumSystem(nodes) ==
    {system \in SUBSET (SUBSET nodes) :
        /\ system # {}
        /\ \A quorum \in system :
            /\ \A other \in system : quorum \cap other # {}
            /\ \A node \in nodes : quorum \cup {node} \in system}
====
