---- MODULE Functions ----
EXTENDS Integers, Folds
Range(fun) == {fun[key] : key \in DOMAIN fun}
Restrict(fun, keys) == [key \in keys |-> fun[key]]
RestrictDomain(fun, Keeps(_)) == [key \in {k \in DOMAIN fun : Keeps(k)} |-> fun[key]]
RestrictValues(fun, Keeps(_)) == [key \in {k \in DOMAIN fun : Keeps(fun[k])} |-> fun[key]]
IsRestriction(part, whole) == \A key \in DOMAIN part : key \in DOMAIN whole /\ part[key] = whole[key]
Pointwise(left, right, Op(_, _)) == [key \in DOMAIN left |-> Op(left[key], right[key])]
Inverse(fun, keys, values) == [value \in values |-> CHOOSE key \in keys : value \notin Range(fun) \/ fun[key] = value]
IsInjective(fun) == Cardinality(Range(fun)) = Cardinality(DOMAIN fun)
AntiFunction(fun) == [value \in Range(fun) |-> CHOOSE key \in DOMAIN fun : fun[key] = value]
Injection(S, T) == {fun \in [S -> T] : IsInjective(fun)}
Surjection(S, T) == {fun \in [S -> T] : Range(fun) = T}
Bijection(S, T) == {fun \in [S -> T] : IsInjective(fun) /\ Range(fun) = T}
ExistsInjection(S, T) == Cardinality(S) <= Cardinality(T)
ExistsSurjection(S, T) == Cardinality(S) >= Cardinality(T) /\ (T = {} => S = {})
ExistsBijection(S, T) == Cardinality(S) = Cardinality(T)
FoldFunctionOnSet(Op(_, _), base, fun, keys) == Fold(LAMBDA key, result : Op(fun[key], result), base, keys)
FoldFunction(Op(_, _), base, fun) == Fold(LAMBDA key, result : Op(fun[key], result), base, DOMAIN fun)
SumFunctionOnSet(fun, keys) == Fold(LAMBDA key, total : total + fun[key], 0, keys)
SumFunction(fun) == Fold(LAMBDA key, total : total + fun[key], 0, DOMAIN fun)
====
