---- MODULE Bags ----
EXTENDS TLC
EmptyBag == <<>>
BagToSet(bag) == DOMAIN bag
SetToBag(S) == [item \in S |-> 1]
BagIn(item, bag) == item \in DOMAIN bag
IsABag(bag) == IsFunction(bag) /\ \A item \in DOMAIN bag : bag[item] \in Int /\ bag[item] > 0
CopiesIn(item, bag) == IF item \in DOMAIN bag THEN bag[item] ELSE 0
BagCardinality(bag) == Fold(LAMBDA item, total : total + bag[item], 0, DOMAIN bag)
left (+) right == [item \in DOMAIN left \cup DOMAIN right |-> CopiesIn(item, left) + CopiesIn(item, right)]
left (-) right ==
    [item \in {kept \in DOMAIN left : left[kept] > CopiesIn(kept, right)} |-> left[item] - CopiesIn(item, right)]
left \sqsubseteq right == \A item \in DOMAIN left : left[item] <= CopiesIn(item, right)
BagUnion(bags) == Fold(LAMBDA bag, all : all (+) bag, <<>>, bags)
BagOfAll(Image(_), bag) == Fold(LAMBDA item, all : all (+) (Image(item) :> bag[item]), <<>>, DOMAIN bag)
SubBag(bag) ==
    Fold(LAMBDA item, parts : parts \cup {(item :> n) @@ part : part \in parts, n \in 1..bag[item]}, {<<>>}, DOMAIN bag)
====
