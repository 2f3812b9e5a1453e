---- MODULE Gate ----
\* Its proof needs an assumption and a lemma.
CONSTANTS Car, Strict
VARIABLES inside, open
Init == inside = {} /\ open = TRUE
Enter(c) == (Strict => open) /\ inside' = inside \cup {c} /\ open' = FALSE
Leave(c) == c \in inside /\ inside' = inside \ {c} /\ open' = TRUE
Next == \E c \in Car : Enter(c) \/ Leave(c)
Alone == \A a, b \in inside : a = b
====
