---- MODULE BagsExt ----
LOCAL INSTANCE Bags
BagAdd(bag, item) == (item :> CopiesIn(item, bag) + 1) @@ bag
BagRemoveAll(bag, item) == [other \in DOMAIN bag \ {item} |-> bag[other]]
BagRemove(bag, item) == IF CopiesIn(item, bag) < 2 THEN BagRemoveAll(bag, item) ELSE [bag EXCEPT ![item] = @ - 1]
\* TLC takes even numbers in no fixed order. In tuples, they get the warning for a result that depends on it.
FoldBag(Op(_, _), base, bag) ==
    Fold(LAMBDA item, outer : Fold(LAMBDA copy, inner : Op(inner, item[1]), outer, 1..bag[item[1]]), base,
         {<<item>> : item \in DOMAIN bag})
SumBag(bag) == Fold(LAMBDA item, total : total + item * bag[item], 0, DOMAIN bag)
ProductBag(bag) == Fold(LAMBDA item, total : total * item ^ bag[item], 1, DOMAIN bag)
====
