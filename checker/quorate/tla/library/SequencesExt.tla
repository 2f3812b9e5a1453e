---- MODULE SequencesExt ----
EXTENDS Sequences, FiniteSetsExt, Bags
ToSet(s) == {s[i] : i \in DOMAIN s}
ToBag(s) == [item \in ToSet(s) |-> Cardinality({i \in DOMAIN s : s[i] = item})]
SetToSeq(S) == SortedFold(LAMBDA item, s : Append(s, item), <<>>, S)
SetToSortSeq(S, Less(_, _)) == SortSeq(SetToSeq(S), Less)
LOCAL Longer(seqs, S) == UNION {{Append(s, item) : item \in S \ ToSet(s)} : s \in seqs}
SetToSeqs(S) == Fold(LAMBDA i, seqs : Longer(seqs, S), {<<>>}, 1..Cardinality(S))
SetToAllKPermutations(S) == Fold(LAMBDA i, seqs : seqs \cup Longer(seqs, S), {<<>>}, 1..Cardinality(S))
TupleOf(S, count) == [1..count -> S]
SeqOf(S, most) == UNION {[1..count -> S] : count \in 0..most}
BoundedSeq(S, most) == SeqOf(S, most)

Contains(s, item) == item \in ToSet(s)
IsSorted(s, Before(_, _)) == \A i \in 1..Len(s) : \A j \in i + 1..Len(s) : Before(s[i], s[j])
Cons(item, s) == <<item>> \o s
Snoc(item, s) == Append(s, item)
Front(s) == SubSeq(s, 1, Len(s) - 1)
Last(s) == s[Len(s)]
Reverse(s) == [i \in 1..Len(s) |-> s[Len(s) + 1 - i]]
Zip(s, t) == [i \in 1..Min({Len(s), Len(t)}) |-> <<s[i], t[i]>>]
SeqMod(a, b) == ((a - 1) % b) + 1

SelectInSeq(s, Fits(_)) == Fold(LAMBDA i, first : IF first = 0 /\ Fits(s[i]) THEN i ELSE first, 0, 1..Len(s))
SelectInSubSeq(s, first, last, Fits(_)) ==
    IF SubSeq(s, first, last) = <<>> THEN 0
    ELSE Fold(LAMBDA i, found : IF found = 0 /\ Fits(s[i]) THEN i ELSE found, 0, first..last)
SelectLastInSubSeq(s, first, last, Fits(_)) ==
    Fold(LAMBDA i, found : IF found = 0 /\ Fits(s[first + last - i]) THEN first + last - i ELSE found, 0, first..last)
SelectLastInSeq(s, Fits(_)) == SelectLastInSubSeq(s, 1, Len(s), Fits)
InsertAt(s, i, item) == Append(SubSeq(s, 1, i - 1), item) \o SubSeq(s, i, Len(s))
ReplaceAt(s, i, item) == [s EXCEPT ![i] = item]
RemoveAt(s, i) == SubSeq(s, 1, i - 1) \o SubSeq(s, i + 1, Len(s))
Remove(s, item) == SelectSeq(s, LAMBDA other : other # item)
RemoveFirstMatch(s, Fits(_)) == LET first == SelectInSeq(s, Fits) IN IF first = 0 THEN s ELSE RemoveAt(s, first)
RemoveFirst(s, item) == RemoveFirstMatch(s, LAMBDA other : other = item)
ReplaceAll(s, item, other) == [i \in 1..Len(s) |-> IF s[i] # item THEN s[i] ELSE other]

IsPrefix(s, t) == Len(s) <= Len(t) /\ SubSeq(t, 1, Len(s)) = s
IsSuffix(s, t) == Len(s) <= Len(t) /\ \A i \in 1..Len(s) : s[i] = t[i + Len(t) - Len(s)]
IsStrictPrefix(s, t) == Len(s) < Len(t) /\ IsPrefix(s, t)
IsStrictSuffix(s, t) == Len(s) < Len(t) /\ IsSuffix(s, t)
Prefixes(s) == {SubSeq(s, 1, last) : last \in 0..Len(s)}
Suffixes(s) == {SubSeq(s, first, Len(s)) : first \in 1..Len(s) + 1}
SubSeqs(s) == UNION {Suffixes(start) : start \in Prefixes(s)}
AllSubSeqs(s) == Fold(LAMBDA i, parts : parts \cup {Append(part, s[i]) : part \in parts}, {<<>>}, 1..Len(s))
CommonPrefixes(seqs) == {start \in UNION {Prefixes(s) : s \in seqs} : \A s \in seqs : IsPrefix(start, s)}
LOCAL Agreeing(s, seqs) ==
    Fold(LAMBDA i, n : IF n = i - 1 /\ (\A t \in seqs : i <= Len(t) /\ t[i] = s[i]) THEN i ELSE n, 0, 1..Len(s))
LongestCommonPrefix(seqs) == CHOOSE start \in {SubSeq(s, 1, Agreeing(s, seqs)) : s \in seqs} : TRUE

FoldSeq(Op(_, _), base, s) == Fold(LAMBDA i, result : Op(s[i], result), base, DOMAIN s)
FoldLeft(Op(_, _), base, s) == Fold(LAMBDA i, result : Op(result, s[i]), base, 1..Len(s))
FoldRight(Op(_, _), s, base) == Fold(LAMBDA i, result : Op(s[Len(s) + 1 - i], result), base, 1..Len(s))
FoldLeftDomain(Op(_, _), base, s) == Fold(LAMBDA i, result : Op(result, i), base, 1..Len(s))
FoldRightDomain(Op(_, _), s, base) == Fold(LAMBDA i, result : Op(Len(s) + 1 - i, result), base, 1..Len(s))
FlattenSeq(seqs) == IF Len(seqs) = 0 THEN <<>> ELSE Fold(LAMBDA i, result : result \o seqs[i], seqs[1], 2..Len(seqs))
====
