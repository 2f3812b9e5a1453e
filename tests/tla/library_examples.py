"""Constant expressions with their values, for each operator of the library of TLA+ modules and each built-in one."""

ALSO_EXTENDED = ("Integers", "Sequences", "FiniteSets", "TLC")
"""An example can use these modules in addition to its own."""

_PATH = "[node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>}]"
_RING = "[node |-> 1..3, edge |-> {<<1, 2>>, <<2, 3>>, <<3, 1>>}]"
_LINE = "[node |-> 1..3, edge |-> {{1, 2}, {2, 3}}]"
_SPLIT = "[node |-> 1..3, edge |-> {{1, 2}, {3}}]"
_LESS, _AT_MOST = "[a, b \\in 1..3 |-> a < b], 1..3", "[a, b \\in 1..3 |-> a <= b], 1..3"
_NEXT, _OTHER = "[a, b \\in 1..3 |-> a + 1 = b], 1..3", "[a, b \\in 1..3 |-> a # b], 1..3"
_EQUAL, _DIFFER, _BY_TWO = "LAMBDA a, b : a = b", "LAMBDA a, b : a # b", "LAMBDA a, b : a + 1 < b"
_BAG, _DIGITS = "(5 :> 2 @@ 7 :> 1)", "LAMBDA a, b : 10 * a + b"
_A1, _B1, _A2 = '<<"a", [a |-> 1]>>', '<<"b", [a |-> 1, b |-> 1]>>', '<<"a", [a |-> 2, b |-> 1]>>'
_FIELDS = "LAMBDA line : line[2], LAMBDA line : line[1], LAMBDA clock : DOMAIN clock"

# Each line is `expression ==> value`.
_TABLES = {
    "Integers": r"""
        2 + 3 * 4 - 20 ==> -6
        <<7 \div 2, (-7) \div 2, 7 % 3, (-7) % 3>> ==> <<3, -4, 1, 2>>
        <<2 ^ 10, 5 ^ 0, (-2) ^ 3>> ==> <<1024, 1, -8>>
        <<1 < 1, 1 <= 1, 1 =< 0, 2 > 1, 1 >= 2>> ==> <<FALSE, TRUE, FALSE, TRUE, FALSE>>
        2..4 ==> {2, 3, 4}
        Cardinality(3..2) ==> 0
        <<0 \in Nat, -1 \in Nat, -1 \in Int, 0 \in Nat \ {0}>> ==> <<TRUE, FALSE, TRUE, FALSE>>
    """,
    "Sequences": r"""
        <<Len(<<4, 5>>), Len("abc"), Head(<<4, 5>>)>> ==> <<2, 3, 4>>
        Tail(<<4, 5>>) ==> <<5>>
        Append(<<4>>, 5) \o <<6>> ==> <<4, 5, 6>>
        "ab" \o "c" ==> "abc"
        SubSeq(<<4, 5, 6>>, 2, 3) ==> <<5, 6>>
        Len(SubSeq(<<4, 5, 6>>, 9, 8)) ==> 0
        SelectSeq(<<4, 5, 6>>, LAMBDA n : n # 5) ==> <<4, 6>>
        <<<<1, 1>> \in Seq({1}), <<1, 2>> \in Seq({1})>> ==> <<TRUE, FALSE>>
    """,
    "FiniteSets": r"""
        Cardinality({1, 2, 1}) ==> 2
        IsFiniteSet(1..3) ==> TRUE
    """,
    "TLC": r"""
        (1 :> 4) @@ (1 :> 9) @@ (2 :> 5) ==> <<4, 5>>
        Assert(1 < 2, "never") ==> TRUE
        ToString(12) ==> "12"
        ToString(<<TRUE, <<2, 1>> >>) ==> "<<TRUE, <<2, 1>>>>"
        TLCSet(1, 2) ==> TRUE
        Print("shown", 3) ==> 3
        PrintT("shown") ==> TRUE
        TLCEval(1 + 1) ==> 2
        Permutations(1..2) ==> {<<1, 2>>, <<2, 1>>}
        Cardinality(Permutations(1..3)) ==> 6
        SortSeq(<<3, 1, 2, 1>>, LAMBDA a, b : a < b) ==> <<1, 1, 2, 3>>
        SortSeq(<<21, 12, 23, 11>>, LAMBDA a, b : a \div 10 < b \div 10) ==> <<12, 11, 21, 23>>
        SortSeq(<<21, 12, 23, 11>>, LAMBDA a, b : a \div 10 <= b \div 10) ==> <<11, 12, 23, 21>>
    """,
    "TLCExt": r"""
        <<AssertEq(1, 1), AssertEq(1, 2)>> ==> <<TRUE, FALSE>>
        TLCCache(1 + 1, {1}) ==> 2
        TLCNoOp(3) ==> 3
    """,
    "Apalache": rf"""
        <<1 := 1, 1 := 2, Skolem(\E n \in 1..2 : n > 1), ConstCardinality(1 > 2)>> ==> <<TRUE, FALSE, TRUE, FALSE>>
        Expand(SUBSET {{1}}) ==> {{{{}}, {{1}}}}
        SetAsFun({{<<7, 1>>, <<5, 2>>}}) ==> {_BAG}
        SetAsFun({{<<7, 3>>, <<7, 1>>, <<5, 2>>}}) ==> {_BAG}
        MkSeq(3, LAMBDA i : i * i) ==> <<1, 4, 9>>
        FunAsSeq([i \in 1..3 |-> 2 * i], 2, 3) ==> <<2, 4>>
        ApaFoldSet({_DIGITS}, 9, {{2, 1}}) ==> 912
        ApaFoldSeqLeft({_DIGITS}, 9, <<2, 1>>) ==> 921
        <<Repeat({_DIGITS}, 3, 9), Repeat({_DIGITS}, 0, 9)>> ==> <<9123, 9>>
    """,
    "Variants": r"""
        VariantTag(Variant("Nil", UNIT)) ==> "Nil"
        VariantGetUnsafe("Ask", Variant("Ask", 3)) ==> 3
        <<VariantGetOrElse("Ask", Variant("Ask", 3), 0), VariantGetOrElse("Ask", Variant("Say", 3), 0)>> ==> <<3, 0>>
        VariantFilter("Ask", {Variant("Ask", 3), Variant("Say", 4)}) ==> {3}
    """,
    "Bags": rf"""
        BagCardinality(EmptyBag) ==> 0
        BagCardinality({_BAG}) ==> 3
        BagToSet({_BAG}) ==> {{5, 7}}
        SetToBag({{5, 7}}) ==> 5 :> 1 @@ 7 :> 1
        BagIn(5, 5 :> 0) ==> TRUE
        <<BagIn(5, {_BAG}), BagIn(6, {_BAG})>> ==> <<TRUE, FALSE>>
        <<IsABag({_BAG}), IsABag(5 :> 0)>> ==> <<TRUE, FALSE>>
        <<CopiesIn(5, {_BAG}), CopiesIn(6, {_BAG})>> ==> <<2, 0>>
        {_BAG} (+) (5 :> 1 @@ 6 :> 1) ==> 5 :> 3 @@ 6 :> 1 @@ 7 :> 1
        {_BAG} (-) (5 :> 1 @@ 7 :> 4) ==> 5 :> 1
        <<(5 :> 2) \sqsubseteq {_BAG}, (7 :> 2) \sqsubseteq {_BAG}>> ==> <<TRUE, FALSE>>
        BagUnion({{{_BAG}, 7 :> 2}}) ==> 5 :> 2 @@ 7 :> 3
        BagOfAll(LAMBDA n : (n % 2) + 8, {_BAG}) ==> 9 :> 3
        SubBag(5 :> 2) ==> {{EmptyBag, 5 :> 1, 5 :> 2}}
        Cardinality(SubBag({_BAG})) ==> 6
    """,
    "BagsExt": rf"""
        BagAdd({_BAG}, 7) ==> 5 :> 2 @@ 7 :> 2
        BagAdd(5 :> 2, 7) ==> {_BAG}
        BagRemove({_BAG}, 5) ==> 5 :> 1 @@ 7 :> 1
        BagRemove({_BAG}, 7) ==> 5 :> 2
        BagRemove({_BAG}, 6) ==> {_BAG}
        BagRemoveAll({_BAG}, 5) ==> 7 :> 1
        FoldBag({_DIGITS}, 0, {_BAG}) ==> 557
        <<SumBag({_BAG}), ProductBag({_BAG})>> ==> <<17, 175>>
    """,
    "IOUtils": r"""
        <<atoi("0"), atoi("1203"), atoi("-45"), atoi("+007")>> ==> <<0, 1203, -45, 7>>
    """,
    "Bitwise": r"""
        <<(-1) ^^ 6, (-8) & (-3), (-8) & 13, (-8) | 3>> ==> <<-7, -8, 8, -5>>
        <<shiftR(-1, 1), shiftR(-9, 0), shiftR(1000, 33)>> ==> <<2147483647, -9, 500>>
        <<12 & 10, 12 | 10, 12 ^^ 10>> ==> <<8, 14, 6>>
        shiftR(13, 2) ==> 3
    """,
    "DyadicRationals": r"""
        Half(Half(One)) ==> [num |-> 1, den |-> 4]
        Half(Zero) ==> [num |-> 0, den |-> 1]
        Add(Half(One), Half(One)) ==> [num |-> 1, den |-> 1]
        Add(Half(One), Half(Half(One))) ==> [num |-> 3, den |-> 4]
        Add(Zero, [num |-> 2, den |-> 4]) ==> [num |-> 2, den |-> 4]
        Half([num |-> 3, den |-> 3]) ==> [num |-> 1, den |-> 2]
        <<IsDyadicRational(Half(One)), IsDyadicRational([num |-> 1, den |-> 3])>> ==> <<TRUE, FALSE>>
    """,
    "Folds": rf"""
        MapThenFoldSet({_DIGITS}, 0, LAMBDA n : n * n, LAMBDA S : CHOOSE n \in S : TRUE, 1..3) ==> 140
    """,
    "FiniteSetsExt": rf"""
        FoldSet({_DIGITS}, 4, 1..3) ==> 64
        FoldSet(LAMBDA n, s : Append(s, n), <<>>, 1..3) ==> <<1, 2, 3>>
        ReduceSet(LAMBDA n, s : Append(s, n), 1..3, <<>>) ==> <<1, 2, 3>>
        MapThenSumSet(LAMBDA n : n * n, {{-1, 1, 2}}) ==> 6
        <<SumSet(1..4), ProductSet(1..4), SumSet(1..0), ProductSet(1..0)>> ==> <<10, 24, 0, 1>>
        FlattenSet({{{{1}}, {{2, 3}}}}) ==> 1..3
        SymDiff(1..3, 2..4) ==> {{1, 4}}
        Quantify(1..5, LAMBDA n : n > 3) ==> 2
        kSubset(2, 1..3) ==> {{{{1, 2}}, {{1, 3}}, {{2, 3}}}}
        <<Max({{2, 7, 4}}), Min({{7, 2, 4}})>> ==> <<7, 2>>
        Choices({{{{1, 2}}, {{2, 3}}}}) ==> {{{{2}}, {{1, 2}}, {{1, 3}}, {{2, 3}}}}
        ChooseUnique(1..5, LAMBDA n : n * n = 9) ==> 3
    """,
    "Functions": r"""
        Range(<<4, 5, 4>>) ==> {4, 5}
        Restrict(<<4, 5, 6>>, {1, 3}) ==> 1 :> 4 @@ 3 :> 6
        RestrictDomain(<<4, 5, 6>>, LAMBDA key : key > 2) ==> 3 :> 6
        RestrictValues(<<4, 5, 6>>, LAMBDA n : n = 5) ==> 2 :> 5
        <<IsRestriction(<<4>>, <<4, 5>>), IsRestriction(<<5>>, <<4, 5>>)>> ==> <<TRUE, FALSE>>
        Pointwise(<<4, 5>>, <<1, 3>>, LAMBDA a, b : a - b) ==> <<3, 2>>
        Inverse(<<5, 4>>, 1..2, 4..6) ==> 4 :> 2 @@ 5 :> 1 @@ 6 :> 1
        AntiFunction(<<2, 3, 1>>) ==> <<3, 1, 2>>
        AntiFunction(<<7, 5, 7, 5>>) ==> 5 :> 2 @@ 7 :> 1
        <<IsInjective(<<4, 5>>), IsInjective(<<4, 4>>)>> ==> <<TRUE, FALSE>>
        Injection(1..2, 4..5) ==> {<<4, 5>>, <<5, 4>>}
        Cardinality(Surjection(1..3, 4..5)) ==> 6
        <<Cardinality(Bijection(1..3, 4..6)), Cardinality(Bijection(1..2, 4..6))>> ==> <<6, 0>>
        <<ExistsInjection(1..2, 1..3), ExistsInjection(1..3, 1..2)>> ==> <<TRUE, FALSE>>
        <<ExistsSurjection(1..3, 1..2), ExistsSurjection(1..2, 1..3)>> ==> <<TRUE, FALSE>>
        ExistsSurjection(1..2, 1..0) ==> FALSE
        <<ExistsBijection(1..2, 3..4), ExistsBijection(1..2, 1..3)>> ==> <<TRUE, FALSE>>
        FoldFunction(LAMBDA n, s : Append(s, n), <<>>, <<6, 4, 5>>) ==> <<6, 4, 5>>
        FoldFunctionOnSet(LAMBDA n, s : Append(s, n), <<>>, <<6, 4, 5>>, {1, 3}) ==> <<6, 5>>
        <<SumFunction(<<4, 4, 5>>), SumFunctionOnSet(<<4, 4, 5>>, 1..2)>> ==> <<13, 8>>
    """,
    "Relation": rf"""
        <<IsReflexive({_AT_MOST}), IsReflexive({_LESS})>> ==> <<TRUE, FALSE>>
        <<IsIrreflexive({_LESS}), IsIrreflexive({_AT_MOST})>> ==> <<TRUE, FALSE>>
        <<IsSymmetric({_OTHER}), IsSymmetric({_LESS})>> ==> <<TRUE, FALSE>>
        <<IsAsymmetric({_LESS}), IsAsymmetric({_AT_MOST})>> ==> <<TRUE, FALSE>>
        <<IsAntiSymmetric({_AT_MOST}), IsAntiSymmetric({_OTHER})>> ==> <<TRUE, FALSE>>
        <<IsTransitive({_LESS}), IsTransitive({_NEXT})>> ==> <<TRUE, FALSE>>
        <<IsReflexiveUnder(<=, 1..3), IsReflexiveUnder(<, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsIrreflexiveUnder(<, 1..3), IsIrreflexiveUnder(<=, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsSymmetricUnder({_DIFFER}, 1..3), IsSymmetricUnder(<, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsAsymmetricUnder(<, 1..3), IsAsymmetricUnder(<=, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsAntiSymmetricUnder(<=, 1..3), IsAntiSymmetricUnder({_DIFFER}, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsTransitiveUnder(<, 1..3), IsTransitiveUnder({_DIFFER}, 1..3)>> ==> <<TRUE, FALSE>>
        IsStrictlyPartiallyOrderedUnder(<, 1..3) ==> TRUE
        IsStrictlyPartiallyOrderedUnder({_DIFFER}, 1..3) ==> FALSE
        <<IsPartiallyOrderedUnder({_EQUAL}, 1..3), IsPartiallyOrderedUnder(<, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsStrictlyTotallyOrderedUnder(<, 1..3), IsStrictlyTotallyOrderedUnder({_BY_TWO}, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsTotallyOrderedUnder(<=, 1..3), IsTotallyOrderedUnder({_EQUAL}, 1..3)>> ==> <<TRUE, FALSE>>
        <<IsStrictlyPartiallyOrdered({_LESS}), IsStrictlyPartiallyOrdered({_NEXT})>> ==> <<TRUE, FALSE>>
        <<IsPartiallyOrdered({_AT_MOST}), IsPartiallyOrdered({_LESS})>> ==> <<TRUE, FALSE>>
        <<IsStrictlyTotallyOrdered({_LESS}), IsStrictlyTotallyOrdered({_AT_MOST})>> ==> <<TRUE, FALSE>>
        <<IsTotallyOrdered({_AT_MOST}), IsTotallyOrdered({_LESS})>> ==> <<TRUE, FALSE>>
        TransitiveClosure({_NEXT}) ==> [a, b \in 1..3 |-> a < b]
        ReflexiveTransitiveClosure({_NEXT}) ==> [a, b \in 1..3 |-> a <= b]
        <<IsConnected({_OTHER}), IsConnected({_LESS})>> ==> <<TRUE, FALSE>>
    """,
    "Quorum": r"""
        QuorumSystem({1, 2}) ==> {{{1, 2}}, {{1}, {1, 2}}, {{2}, {1, 2}}}
        <<Cardinality(QuorumSystem(1..3)), QuorumSystem({})>> ==> <<11, {}>>
    """,
    "Combinatorics": r"""
        <<factorial[0], factorial[1], factorial[12]>> ==> <<1, 1, 479001600>>
        <<choose(0, 0), choose(5, 0), choose(5, 2), choose(5, 4), choose(5, 5)>> ==> <<1, 1, 10, 5, 1>>
        <<choose(2, 3), choose(0, 1), choose(30, 15)>> ==> <<0, 0, 155117520>>
    """,
    "Graphs": rf"""
        Cardinality(EmptyGraph.node) + Cardinality(EmptyGraph.edge) ==> 0
        Cardinality(Graphs(1..2)) ==> 16
        <<IsDirectedGraph({_PATH}), IsDirectedGraph([node |-> {{1}}, edge |-> {{<<1, 2>>}}])>> ==> <<TRUE, FALSE>>
        Transpose({_PATH}).edge ==> {{<<2, 1>>, <<3, 2>>}}
        IsUndirectedGraph({_PATH}) ==> FALSE
        IsUndirectedGraph(GraphUnion({_PATH}, Transpose({_PATH}))) ==> TRUE
        <<Successors({_PATH}, 2), Predecessors({_PATH}, 2)>> ==> <<{{3}}, {{1}}>>
        <<AllSuccessors({_PATH}, 1..2), AllPredecessors({_PATH}, 1..2)>> ==> <<{{2, 3}}, {{1}}>>
        <<OutDegree({_PATH}, 1), InDegree({_PATH}, 1)>> ==> <<1, 0>>
        <<Roots({_PATH}), Leaves({_PATH})>> ==> <<{{1}}, {{3}}>>
        <<Descendants({_PATH}, 1), Descendants({_RING}, 1)>> ==> <<2..3, 1..3>>
        <<Ancestors({_PATH}, 3), Ancestors({_RING}, 1)>> ==> <<1..2, 1..3>>
        <<AreConnectedIn(1, 3, {_PATH}), AreConnectedIn(3, 1, {_PATH})>> ==> <<TRUE, FALSE>>
        AreConnectedIn(3, 3, {_PATH}) ==> TRUE
        <<IsStronglyConnected({_RING}), IsStronglyConnected({_PATH})>> ==> <<TRUE, FALSE>>
        <<HasCycle({_RING}), HasCycle({_PATH})>> ==> <<TRUE, FALSE>>
        <<IsDag({_PATH}), IsDag({_RING})>> ==> <<TRUE, FALSE>>
        <<IsTreeWithRoot({_PATH}, 3), IsTreeWithRoot({_PATH}, 1)>> ==> <<TRUE, FALSE>>
        SimplePath({_PATH}) ==> {{<<1>>, <<2>>, <<3>>, <<1, 2>>, <<2, 3>>, <<1, 2, 3>>}}
    """,
    "UndirectedGraphs": rf"""
        <<IsUndirectedGraph({_SPLIT}), IsUndirectedGraph([node |-> {{1}}, edge |-> {{{{1, 2}}}}])>> ==> <<TRUE, FALSE>>
        <<IsLoopFreeUndirectedGraph({_LINE}), IsLoopFreeUndirectedGraph({_SPLIT})>> ==> <<TRUE, FALSE>>
        Cardinality(UndirectedGraphs(1..2)) ==> 8
        <<AreConnectedIn(3, 1, {_LINE}), AreConnectedIn(3, 1, {_SPLIT})>> ==> <<TRUE, FALSE>>
        ConnectedComponents({_SPLIT}) ==> {{{{1, 2}}, {{3}}}}
        <<IsStronglyConnected({_LINE}), IsStronglyConnected({_SPLIT})>> ==> <<TRUE, FALSE>>
    """,
    "SequencesExt": rf"""
        ToSet(<<4, 5, 4>>) ==> {{4, 5}}
        ToBag(<<5, 7, 5>>) ==> {_BAG}
        SetToSeq({{6, 4, 5}}) ==> <<4, 5, 6>>
        SetToSortSeq({{6, 4, 5}}, LAMBDA a, b : a > b) ==> <<6, 5, 4>>
        SetToSeqs(4..5) ==> {{<<4, 5>>, <<5, 4>>}}
        SetToAllKPermutations(4..5) ==> {{<<>>, <<4>>, <<5>>, <<4, 5>>, <<5, 4>>}}
        TupleOf(4..5, 2) ==> {{<<4, 4>>, <<4, 5>>, <<5, 4>>, <<5, 5>>}}
        SeqOf({{4}}, 2) ==> {{<<>>, <<4>>, <<4, 4>>}}
        Cardinality(BoundedSeq(4..5, 2)) ==> 7
        <<Contains(<<4, 5>>, 5), Contains(<<4, 5>>, 1)>> ==> <<TRUE, FALSE>>
        <<IsSorted(<<4, 4>>, LAMBDA a, b : a <= b), IsSorted(<<4, 4>>, LAMBDA a, b : a < b)>> ==> <<TRUE, FALSE>>
        <<Cons(4, <<5>>), Snoc(4, <<5>>)>> ==> <<<<4, 5>>, <<5, 4>>>>
        Front(<<4, 5, 6>>) ==> <<4, 5>>
        Last(<<4, 5, 6>>) ==> 6
        Reverse(<<4, 5, 6>>) ==> <<6, 5, 4>>
        Zip(<<4, 5, 6>>, <<7, 8>>) ==> <<<<4, 7>>, <<5, 8>>>>
        <<SeqMod(6, 3), SeqMod(7, 3)>> ==> <<3, 1>>
        <<SelectInSeq(<<4, 5, 6>>, LAMBDA n : n > 4), SelectInSeq(<<4>>, LAMBDA n : n > 4)>> ==> <<2, 0>>
        SelectInSubSeq(<<5, 4, 5, 5>>, 2, 4, LAMBDA n : n > 4) ==> 3
        SelectLastInSeq(<<[a |-> 1], [b |-> 1]>>, LAMBDA e : e.b = 1) ==> 2
        SelectLastInSubSeq(<<[a |-> 1], [b |-> 1], [b |-> 2], [a |-> 1]>>, 1, 3, LAMBDA e : e.b = 1) ==> 2
        SelectLastInSubSeq(<<4, 5, 5, 5>>, 2, 3, LAMBDA n : n > 4) ==> 3
        <<SelectLastInSeq(<<4, 5, 6>>, LAMBDA n : n > 4), SelectLastInSeq(<<4>>, LAMBDA n : n > 4)>> ==> <<3, 0>>
        <<InsertAt(<<4, 5>>, 1, 9), InsertAt(<<4, 5>>, 3, 9)>> ==> <<<<9, 4, 5>>, <<4, 5, 9>>>>
        ReplaceAt(<<4, 5>>, 2, 9) ==> <<4, 9>>
        RemoveAt(<<4, 5, 6>>, 2) ==> <<4, 6>>
        Remove(<<4, 5, 4>>, 4) ==> <<5>>
        <<RemoveFirst(<<4, 5, 4>>, 4), RemoveFirst(<<5>>, 4)>> ==> <<<<5, 4>>, <<5>>>>
        RemoveFirstMatch(<<4, 5, 6>>, LAMBDA n : n > 4) ==> <<4, 6>>
        ReplaceAll(<<4, 5, 4>>, 4, 9) ==> <<9, 5, 9>>
        <<IsPrefix(<<4>>, <<4, 5>>), IsPrefix(<<5>>, <<4, 5>>), IsPrefix(<<4, 5>>, <<4>>)>> ==> <<TRUE, FALSE, FALSE>>
        <<IsSuffix(<<5>>, <<4, 5>>), IsSuffix(<<4>>, <<4, 5>>)>> ==> <<TRUE, FALSE>>
        <<IsStrictPrefix(<<4>>, <<4, 5>>), IsStrictPrefix(<<4>>, <<4>>)>> ==> <<TRUE, FALSE>>
        <<IsStrictSuffix(<<5>>, <<4, 5>>), IsStrictSuffix(<<4>>, <<4>>)>> ==> <<TRUE, FALSE>>
        Prefixes(<<4, 5>>) ==> {{<<>>, <<4>>, <<4, 5>>}}
        Suffixes(<<4, 5>>) ==> {{<<>>, <<5>>, <<4, 5>>}}
        SubSeqs(<<4, 5, 4>>) ==> {{<<>>, <<4>>, <<5>>, <<4, 5>>, <<5, 4>>, <<4, 5, 4>>}}
        AllSubSeqs(<<4, 5, 4>>) ==> {{<<>>, <<4>>, <<5>>, <<4, 4>>, <<4, 5>>, <<5, 4>>, <<4, 5, 4>>}}
        CommonPrefixes({{<<4, 5>>, <<4, 6>>}}) ==> {{<<>>, <<4>>}}
        LongestCommonPrefix({{<<4, 5, 6>>, <<4, 5, 7>>}}) ==> <<4, 5>>
        FoldSeq(LAMBDA n, s : Append(s, n), <<>>, <<6, 4, 5>>) ==> <<6, 4, 5>>
        FoldSeq(+, 0, [i \in 0..2 |-> 2]) ==> 6
        FoldLeft({_DIGITS}, 1, <<6, 4, 5>>) ==> 1645
        FoldRight(LAMBDA n, s : Append(s, n), <<6, 4, 5>>, <<>>) ==> <<5, 4, 6>>
        FoldLeftDomain({_DIGITS}, 9, <<6, 4, 5>>) ==> 9123
        FoldRightDomain(LAMBDA n, s : Append(s, n), <<6, 4, 5>>, <<>>) ==> <<3, 2, 1>>
        FlattenSeq(<<"node", "-", "1">>) ==> "node-1"
        FlattenSeq(<<>>) ==> <<>>
        FlattenSeq(<<<<4>>, <<>>, <<5, 6>>>>) ==> <<4, 5, 6>>
    """,
    "VectorClocks": rf"""
        CausalOrder(<<>>, {_FIELDS}) ==> <<>>
        CausalOrder(<<{_A1}, {_B1}, {_A2}>>, {_FIELDS}) ==> <<{_A1}, {_B1}, {_A2}>>
        CausalOrder(<<{_A2}, {_B1}, {_A1}>>, {_FIELDS}) ==> <<{_A1}, {_B1}, {_A2}>>
        CausalOrder(<<{_A2}, {_A1}, {_B1}>>, {_FIELDS}) ==> <<{_A1}, {_B1}, {_A2}>>
    """,
}

EXAMPLES: list[tuple[str, str, str]] = [
    (module, *line.strip().partition(" ==> ")[::2])
    for module, table in _TABLES.items()
    for line in table.strip().splitlines()
]
"""The name of a module, an expression, and its value as the text of an expression."""
