"""Random modules with free constants, whose invariants are often inductive. A search checks them in small instances."""

import re
from random import Random

from tests.tla.direct.random_modules import RandomTerms

_FORMS = {
    "I": [
        "n", "N", "0", "1", "(<I> + 1)", "(<I> - <I>)", "f[<E>]", "Len(q)", "(IF <B> THEN <I> ELSE <I>)",
        "(IF <I> \\in DOMAIN b THEN 1 ELSE 0)", "(IF q = <<>> THEN <I> ELSE Head(q))",
        "Top(<S>, <I>)", "Total(q)", "Latest(q)", "(IF <I> \\in Procs THEN pc[0] ELSE pc[N + 1])",
    ],
    "E": ["e", "Home", "e", "(IF <B> THEN <E> ELSE <E>)"],
    "S": [
        "s", "Node", "{}", "{<E>}", "(<S> \\cup <S>)", "(<S> \\ <S>)", "{$ \\in <S> : f[$] < <I>}",
        "{IF f[$] = <I> THEN <E> ELSE $ : $ \\in <S>}",
    ],
    "B": [
        "n >= 0", "e \\in s", "n <= N", "<I> <= <I>", "<I> # <I>", "<E> \\in <S>", "<S> \\subseteq <S>", "~(<B>)",
        "(<B> /\\ <B>)", "(<B> \\/ <B>)", "(<B> => <B>)", "(\\A $ \\in <S> : f[$] <= <I>)",
        "(\\A $ \\in DOMAIN b : $ >= <I$>)", "(\\E $ \\in DOMAIN q : q[$] = <I$>)", "(\\A $ \\in 1..N : <B$>)",
        "<I> \\in {f[$] : $ \\in <S>}", "<I> \\in Nat", "Below(N, <I>)", "DOMAIN b \\subseteq {2 * $ : $ \\in Count}",
        "(\\E $ \\in Majorities(<S>) : $ \\subseteq <S>)", "(\\A $ \\in Majorities(<S>) : $ \\cap <S> # {})",
    ],
}  # fmt: skip
_CHANGES = {
    "n": ["n' = <I>", "n' \\in 0..N"],
    "e": ["e' \\in <S>"],
    "s": ["s' = <S>"],
    "f": ["f' = [f EXCEPT ![<E>] = <I>]"],
    "q": ["q' = Append(q, <I>)", "q # <<>> /\\ q' = Tail(q)"],
    "b": ["b' = (<I> :> 1) @@ b", "b' = b @@ (<I> :> 1)"],
    "pc": [
        "pc' = [pc EXCEPT ![<I>] = <I>]",
        "pc' = [pc EXCEPT ![0] = 1, ![1] = @, ![2] = <I>, ![3] = 0, ![4] = @ + 1]",
    ],
}
_START = r"""CONSTANTS Node, Home, N
ASSUME Home \in Node
VARIABLES n, e, s, f, q, b, pc
RECURSIVE Top(_, _), Total(_), Latest(_), Below(_, _)
Top(S, m) == IF S = {} THEN m ELSE LET x == CHOOSE y \in S : TRUE IN Top(S \ {x}, IF f[x] > m THEN f[x] ELSE m)
Total(t) == IF t = <<>> THEN 0 ELSE Head(t) + Total(Tail(t))
Latest(t) == IF t = <<>> THEN 0 ELSE IF Head(t) > 0 THEN Head(t) ELSE Latest(Tail(t))
Below(k, m) == IF k <= 0 THEN TRUE ELSE pc[k] <= m /\ Below(k - 1, m)
Majorities(S) == {Q \in SUBSET S : 2 * Cardinality(Q) > Cardinality(S)}
Procs == 1..N \cup {0, N + 1}
Count == Nat
Many == 0..500
Init == pc = [p \in Procs |-> 0] /\
    n = 0 /\ e = Home /\ s = {Home} /\ f = [i \in Node |-> 0] /\ q = <<>> /\ b = (0 :> 1)
Near == TLCGet("level") < 5
"""
INSTANCES = [{"Node": node, "N": str(n)} for node, n in [("{a}", 0), ("{a, b, c}", 1), ("{a, b}", -2), ("{a, b}", 3)]]


def random_module_to_prove(seed):
    """A text for `written`, with three invariants."""
    terms = RandomTerms(chance := Random(seed), _FORMS)

    def action(changed):
        change = terms.filled(chance.choice(_CHANGES[changed]), 2)
        return f"({terms.term('B', 1)}) /\\ {change} /\\ UNCHANGED <<{', '.join(x for x in _CHANGES if x != changed)}>>"

    steps = " \\/ ".join(f"({action(each)})" for each in chance.sample([*_CHANGES], 3))
    claims = "".join(f"I{number} == {terms.term('B', 2)}\n" for number in range(3))
    config = "-- CONSTANTS Node = {a, b} Home = a N = 2 Count <- Many INVARIANTS I0 I1 I2 CONSTRAINT Near"
    return f"{_START}Next == {steps}\n{claims}{config}"


_FREE_FORMS = {
    "I": ["n", "0", "1", "(<I> + <I>)", "Load[<E>]", "Cost(<E>)", "(IF <B> THEN <I> ELSE <I>)", "Cardinality(<R>)"],
    "E": ["e", "e", "Boss", "After[<E>]"],
    "R": ["r", "Rank", "{}", "(<R> \\cup <R>)", "(<R> \\ {<I>})", "{$ \\in <R> : $ > <I>}"],
    "B": [
        "n >= 0", "n \\in Rank", "r \\subseteq Rank", "<I> <= <I>", "<I> \\in <R>", "<E> = <E>", "<E> # <E>", "~(<B>)",
        "(<B> \\/ <B>)", "(\\A $ \\in <R> : $ <= <I>)", "(\\E $ \\in Team : <E> \\in $)", "Load[e] <= Cost(e)",
    ],
}  # fmt: skip
_FREE_CHANGES = {
    "n": ["n' = <I>", "n' \\in <R>"],
    "e": ["e' = <E>", "\\E $ \\in Team : e' \\in $"],
    "r": ["r' = <R>", "\\E $ \\in Rank : r' = r \\cup {$}"],
}
_FREE_START = r"""CONSTANTS Node, Boss, Team, Rank, Load, After, Cost(_)
ASSUME \A k \in Node : Cost(k) \in Nat
ASSUME Load \in [Node -> Int] /\ After \in [Node -> Node] /\ Rank \subseteq Int
ASSUME Boss \in Node /\ Team \subseteq SUBSET Node
VARIABLES n, e, r
Init == n = 0 /\ e = Boss /\ r = {}
Near == TLCGet("level") < 4
Load1 == [k \in Node |-> 1]  After1 == [k \in Node |-> "a"]  Cost1(k) == 2
Load2 == [k \in Node |-> IF k = "a" THEN -3 ELSE 4]  After2 == [k \in Node |-> "b"]
Cost2(k) == IF k = "b" THEN 0 ELSE 5
Rank1 == {1, 2}  Rank2 == {-2, 0, 7}
"""
FREE_SETTINGS = [
    'Node = {"a", "b"} Boss = "a" Team = {{"a"}} Rank <- Rank1 Load <- Load1 After <- After1 Cost <- Cost1',
    'Node = {"a", "b", "c"} Boss = "c" Team = {{"b", "c"}} Rank <- Rank2 Load <- Load2 After <- After2 Cost <- Cost2',
    'Node = {"a", "b"} Boss = "b" Team = {} Rank = {0} Load <- Load2 After <- After1 Cost <- Cost2',
]


def random_module_with_free_constants(seed, settings):
    """A text for `written`, with a set of numbers, a set of sets of strings, functions and an operator."""
    terms = RandomTerms(chance := Random(seed), _FREE_FORMS)

    def action(changed):
        change = terms.filled(chance.choice(_FREE_CHANGES[changed]), 1)
        return f"({change}) /\\ UNCHANGED <<{', '.join(x for x in _FREE_CHANGES if x != changed)}>>"

    steps = " \\/ ".join(f"({action(each)})" for each in _FREE_CHANGES)
    claims = "".join(f"I{number} == {terms.term('B', 2)}\n" for number in range(4))
    return f"{_FREE_START}Next == {steps}\n{claims}-- CONSTANTS {settings} INVARIANTS I0 I1 I2 I3 CONSTRAINT Near"


_ABSTRACTED_FORMS = {
    "I": [
        "n", "0", "1", "Wave(<I>)", "Mark(<I>).at", "Best(<R>).at", "(IF <B> THEN <I> ELSE <I>)",
        "(Cardinality(r) % 2)", "Least({Wave(<I>), <I>})",
        "(IF r = {} THEN <I> ELSE (CHOOSE $ \\in r : TRUE).at)", "Twice(<I>)", "(2 ^ (n * n) % 2)", "f[<E>]",
        "(([$ \\in <S> |-> Wave(f[$])] @@ f)[Home])",
    ],
    "E": ["Home", "Home", "(CHOOSE $ \\in Grow(<S>) \\cup {Home} : TRUE)", "Walk(<S> \\cup {Home})[1]"],
    "S": [
        "s", "{<E>}", "Grow(<S>)", "(<S> \\ <S>)", "{$ \\in Node : $ \\in Grow({$} \\cap s)}", "Best(<R>).by",
        "(CHOOSE $ \\in SUBSET Node : $ # <S>)", "(LET $ == Grow(<S>) IN IF $ = s THEN {} ELSE $)",
    ],
    "R": ["(r \\cup {[at |-> <I>, by |-> {}]})", "{[at |-> 0, by |-> s], Mark(n)}"],
    "B": [
        "n >= 0", "Home \\in s", "<I> <= <I>", "<E> \\in <S>", "<S> \\subseteq <S>", "~(<B>)", "(<B> /\\ <B>)",
        "(<B> \\/ <B>)", "(<B> => <B>)", "(\\A $ \\in <S> : Wave(f[$]) <= <I>)", "(\\E $ \\in s : $ \\in <S>)",
        "(r # {} /\\ (CHOOSE $ \\in r : TRUE).by # <S>)", "~ENABLED (s' = <S> /\\ Home \\in s')",
    ],
}  # fmt: skip
_ABSTRACTED_CHANGES = {
    "n": ["n' = <I>", "\\E $ \\in <S> : n' = f[$]", "n' = <I> /\\ Wave(n') <= <I>"],
    "s": ["s' = <S>", "s' \\in SUBSET Node /\\ (Grow(s))' # <S>"],
    "f": ["f' = [f EXCEPT ![<E>] = <I>]", "f' \\in [Node -> {n, <I>}]", "f' = [$ \\in Node |-> Wave(f[$])]"],
    "r": ["r' = {Best(<R>)}", "r' = {Mark(<I>)}"],
}
_ABSTRACTED_START = r"""CONSTANTS Node, Home
ASSUME Home \in Node
VARIABLES n, s, f, r
RECURSIVE Wave(_), Mark(_), Grow(_), Walk(_)
Wave(k) == IF k > 1 THEN Wave(k - 3) ELSE IF k = 0 THEN -1 ELSE IF k < 0 THEN 1 ELSE 0
Mark(k) == IF k > 0 THEN Mark(k - 2) ELSE [at |-> k, by |-> s]
Grow(S) == IF S = {} \/ Home \in S THEN S ELSE Grow(S \cup {Home})
Walk(S) == IF S = {} THEN <<>> ELSE LET x == CHOOSE y \in S : TRUE IN <<x>> \o Walk(S \ {x})
Best(R) == CHOOSE x \in R : \A y \in R : y.at <= x.at
Least(K) == CHOOSE x \in K : \A y \in K : x <= y
Twice(k) == IF k = 0 THEN Wave(k) ELSE -Wave(k)
"""
_STARTS = ["s = {}", "s = (CHOOSE t \\in SUBSET Node : Home \\in t)", "s \\in SUBSET Node /\\ Grow(s) = s"]
_CLAIMS = ["n >= 0", "n <= 0", "Home \\notin s", "s # Node", "f[Home] >= 0", "\\A x \\in r : x.at >= 0", "f[Home] <= 0"]


def random_module_to_abstract(seed):
    """A text for `written`, whose steps have recursions and choices that proofs do not support."""
    terms = RandomTerms(chance := Random(seed), _ABSTRACTED_FORMS)

    def action(changed):
        change = terms.filled(chance.choice(_ABSTRACTED_CHANGES[changed]), 1)
        others = ", ".join(x for x in _ABSTRACTED_CHANGES if x != changed)
        return f"({terms.term('B', 1)}) /\\ {change} /\\ UNCHANGED <<{others}>>"

    start = f"n \\in 0..1 /\\ {chance.choice(_STARTS)} /\\ f = [x \\in Node |-> 0] /\\ r = {{}}"
    steps = " \\/ ".join(f"({action(each)})" for each in chance.sample([*_ABSTRACTED_CHANGES], 2))
    claims = "".join(f"I{number} == {claim}\n" for number, claim in enumerate(chance.sample(_CLAIMS, 3)))
    config = "-- CONSTANTS Node = {a, b} Home = a INVARIANTS I0 I1 I2"
    return f"{_ABSTRACTED_START}Init == {start}\nNext == {steps}\n{claims}{config}"


_ASSUMED_FORMS = {
    "T": [  # true of the configuration
        "Lead \\in <A>", "Lead \\in <A> \\cup <S>", "Lead \\notin B", "Lead # Nil", "Sub \\subseteq <A> \\cup <S>",
        "Sub \\subseteq <A>", "Sub \\in SUBSET <A>", "(\\A $ \\in Sub : $ \\in <A>)",
        "<A> # {}", "B # {}", "IsFiniteSet(<S>)",
        "Cardinality(<A>) >= 0", "Cardinality(B) > 0", "<A> \\cap B = {}", "Sub \\cap B = {}", "Nil \\notin <A>",
        "Nil \\notin B", "Nil # Gone", "Nil \\notin Nat", "Nil \\notin Int", "(\\A $ \\in <A> : $ \\notin B)",
        "(\\A $ \\in B : $ # Nil)", "N \\in Nat", "N \\in Nat \\cup {Nil}", "N # 0", "Flag \\in BOOLEAN",
        "Flag # FALSE",
        "Within(Sub, <A>)", "(<T> /\\ <T>)", "(<T> \\/ <B>)", "(<B> \\/ <T>)", "(<B> => <T>)", "(\\A $ \\in <S> : <T>)",
        "(\\E $ \\in <A> : <T>)", "(IF <B> THEN <T> ELSE <T>)",
    ],
    "A": ["A", "A", "(A \\cup Sub)", "(A \\ B)"],
    "S": ["A", "B", "Sub", "{Nil}", "{Lead}", "{}"],
    "B": ["Lead = Nil", "Lead \\in <S>", "N = Nil", "Flag = Nil", "Nil \\in <S>", "<S> = {}", "Nil = Gone"],
}  # fmt: skip
_TYPED_CLAIMS = [
    "v \\in A \\cup {Nil}", "v \\notin B", "v # Gone", "v \\notin Int", "Lead # Nil", "Lead \\in A", "Sub \\subseteq A",
    "A # {}", "B # {}", "A \\cap B = {}", "Nil \\notin A", "N \\in Int", "Flag \\in BOOLEAN", "Nil \\notin B",
]  # fmt: skip
_TYPED_SETTINGS = "A = {a1, a2} B = {b1} Sub = {a1} Lead = a1 Nil = Nil Gone = Gone N = 2 Flag = TRUE"
OTHER_TYPES = [
    ("A", "{}"), ("A", "{a1, b1}"), ("A", "{a1, Nil}"), ("A", "{a1, 0}"), ("B", "{}"), ("B", "{a2}"), ("B", "{Nil}"),
    ("Sub", "{b1}"), ("Sub", "{Nil}"), ("Lead", "Nil"), ("Lead", "b1"), ("Nil", "a1"), ("Nil", "b1"), ("Nil", "0"),
    ("Nil", "Gone"), ("N", "Nil"), ("Flag", "Nil"),
]  # fmt: skip
"""Settings that each break something that a translation takes from the configuration of the next function."""


def random_module_with_assumptions(seed):
    """A text for `written`, and the names in its assumption. `Assumed` is that, and `True0` says whether `I0` holds."""
    terms = RandomTerms(chance := Random(seed), _ASSUMED_FORMS)
    assumed = " /\\ ".join(terms.term("T", 2) for _ in range(3))
    head = "CONSTANTS A, B, Sub, Lead, Nil, Gone, N, Flag\n"
    formula = f"Within(S, T) == S \\subseteq T\nAssumed == {assumed}\n"
    stated, other = chance.choice(
        [
            (f"{formula}ASSUME Assumed\n", ""),
            (f"{formula}AXIOM Assumed\n", ""),
            ("INSTANCE Base\n", f"\n++ Base\nEXTENDS Integers, FiniteSets\n{head}{formula}ASSUME Assumed"),
        ]
    )
    start = chance.choice(["{Lead}", "A", "Sub \\cup {Nil}", "A \\cup {Nil}"])
    claims = "".join(
        f"Claim{i}(v) == {claim}\nI{i} == Claim{i}(x)\nTrue{i} == \\A v \\in Start : Claim{i}(v)\n"
        for i, claim in enumerate(chance.sample(_TYPED_CLAIMS, 4))
    )
    steps = f"VARIABLE x\nStart == {start}\nInit == x \\in Start\nNext == x' \\in Start\n"
    config = f"-- CONSTANTS {_TYPED_SETTINGS} INVARIANTS I0 I1 I2 I3"
    return f"{head}{stated}{steps}{claims}{config}{other}", set(re.findall(r"\w+", assumed))
