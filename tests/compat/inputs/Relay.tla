---- MODULE Relay ----
\* The first step chooses a mode, and the number of states depends on it. TLC takes "fast", and bbfab05d took "slow".
EXTENDS Integers, Sequences, FiniteSets, TLC, SequencesExt
CONSTANT Node
VARIABLES mode, sent, queue
Mode == {"slow", "fast"}
Limit == [fast |-> 2, slow |-> 3]
Init == mode = "off" /\ sent = [n \in Node |-> 0] /\ queue = <<>>
Start == /\ mode = "off" /\ mode' = CHOOSE m \in Mode : queue = <<>>
         /\ queue' = SetToSeq(Mode \cup {mode}) /\ UNCHANGED sent
Send(n) == mode # "off" /\ sent[n] < Limit[mode] /\ sent' = [sent EXCEPT ![n] = @ + 1] /\ UNCHANGED <<mode, queue>>
Next == Start \/ \E n \in Node : Send(n)
Bounded == \A n \in Node : sent[n] <= 3
Idle == \E n \in Node : sent[n] < 2
Signed == (CHOOSE sign \in {"+", "-"} : TRUE) # ""
Symmetry == Permutations(Node)

\* The words of the library were part of the former order.
B == INSTANCE BagsExt
W == INSTANCE Bitwise
D == INSTANCE DyadicRationals
G == INSTANCE Graphs
I == INSTANCE IOUtils
R == INSTANCE Relation
T == INSTANCE TLCExt
U == INSTANCE UndirectedGraphs
====
