"""Random modules of TLA+ with few states. Their terms bind many names, pass operators, and share definitions."""

import re
from random import Random

_DEFINITIONS = r"""VARIABLES n, s, f
vars == <<n, s, f>>
Twice(Op(_), a) == Op(Op(a))
Some(S, Test(_)) == \E e \in S : Test(e)
Mapped(S, a) == {(e + a) % 2 : e \in S}
RECURSIVE Total(_, _)
Total(S, Weight(_)) == IF S = {} THEN 0 ELSE LET e == CHOOSE c \in S : TRUE IN Weight(e) + Total(S \ {e}, Weight)
RECURSIVE Down(_, _)
Down(k, v) == IF k <= 0 THEN v ELSE Down(k - 1, (v + f[k % 2]) % 3)
After(e) == e'
INSTANCE Bags
RECURSIVE SetN(_, _)
SetN(k, v) == IF k = 0 THEN n' = v % 3 ELSE \E d \in 0..1 : SetN(k - 1, v + d)
RECURSIVE Can(_, _)
Can(k, A) == IF k = 0 THEN ENABLED (n' \in 0..2 /\ A) ELSE Can(k - 1, A)
Init == n = 0 /\ s \in {{}, {1}} /\ f = [i \in 0..1 |-> i]
"""
_FORMS = {
    "I": [
        "n", "n", "1", "2", "(<I> + <I>)", "((<I> * <I>) % 5)", "((<I> - <I>) \\div 2)", "f[(<I>) % 2]",
        "Cardinality(<S>)",
        "(IF <B> THEN <I> ELSE <I>)", "(LET $ == <I> IN <I$>)", "Twice(LAMBDA $ : <I$>, <I>)", "Down((<I>) % 3, <I>)",
        "Total(<S>, LAMBDA $ : <I$>)", "(CHOOSE $ \\in <S> \\cup {7} : $ = 7 \\/ <B$>)", "<F>[(<I>) % 2]", "Len(<Q>)",
        "[a |-> <I>, b |-> <S>].a", "Head(Append(<Q>, <I>))", "(CASE <B> -> <I> [] <B> -> <I> [] OTHER -> <I>)",
        "(LET g$[$ \\in Nat] == IF $ = 0 THEN <I> ELSE g$[$ - 1] + <I$> IN g$[2])",
    ],
    "B": [
        "n = 1", "0 \\in s", "<I> < <I>", "<I> = <I>", "<S> = <S>", "(<B> /\\ <B>)", "(<B> \\/ <B>)", "(<B> => <B>)",
        "~(<B>)", "<I> \\in <U>", "<S> \\subseteq <U>", "(\\A $ \\in <S> : <B$>)", "(\\E $ \\in <S> : <B$>)",
        "Some(<S>, LAMBDA $ : <B$>)", "<F> \\in [0..1 -> <U>]", "<S> \\in SUBSET (<U>)", "<Q> \\in Seq(<U>)",
        "<<<I>, <S>>> \\in (<U>) \\X (SUBSET (<U>))", "[a |-> <I>] \\in [a : <U>] \\cup [b : <U>]", "<Q> # <Q>",
        "(\\E <<$, u$>> \\in (<S>) \\X {0, 1} : u$ = 1 /\\ <B$>)", "(ENABLED (n' = <I> /\\ n' # n /\\ <B>))",
        "IsABag(IF <B> THEN <Q> ELSE <S>)",
    ],
    "S": [
        "s", "s", "{0, 1}", "{<I>, <I>}", "(0..((<I>) % 3))", "(<S> \\cup <S>)", "(<S> \\cap <U>)", "(<S> \\ <U>)",
        "{$ \\in <S> : <B$>}", "{<I$> : $ \\in <S>}", "Mapped(<S>, <I>)", "(UNION {<S$> : $ \\in <S>})", "(DOMAIN <Q>)",
        "{<I$> + v$ : $ \\in <S>, v$ \\in <S>}", "(<S> \\cup {<I>})", "(<S> \\ {<I>})", "(UNION SUBSET (<S>))",
    ],
    "U": [
        "Nat", "s", "(1..2)", "<S>", "(<U> \\cup <U>)", "(<U> \\ <U>)", "{$ \\in <U> : <B$>}", "(<U> \\cap <U>)",
        "(UNION {<U$> : $ \\in <S>})", "(IF <B> THEN <U> ELSE <U>)", "[$ \\in Int |-> 0..(<I$>)][<I>]",
    ],
    "F": [
        "f", "f", "[i \\in 0..1 |-> 1]", "[$ \\in 0..1 |-> <I$>]", "[<F> EXCEPT ![(<I>) % 3] = @ + <I>]",
        "((((<I>) % 2) :> <I>) @@ <F>)", "[<<<F>>> EXCEPT ![1][0] = <I>, ![1][1] = @ + 1][1]",
    ],
    "Q": [
        "<<n>>", "<<>>", "<<1, 0>>", "Append(<Q>, <I>)", "(<Q> \\o <Q>)", "SelectSeq(<Q>, LAMBDA $ : <B$>)",
        "Tail(Append(<Q>, 0))", "[$ \\in 1..((<I>) % 3) |-> <I$>]",
    ],
    "N": [
        "n' = (n + 1) % 3", "UNCHANGED n", "n' \\in 0..1", "n' = (<I>) % 3", "(<N> \\/ <N>)", "(<B> /\\ <N>)",
        "(\\E $ \\in <S> \\cup {0} : <N$>)", "(IF <B> THEN <N> ELSE <N>)", "SetN(2, <I>)", "(<N> /\\ After(<I>) # 4)",
        "((\\A $ \\in <S> : <N$>) /\\ <N>)", "(LET $ == <I> IN <N$>)", "After(n) = (<I>) % 3",
        "(<N> /\\ Can(1, n' < <I>))",
    ],
}  # fmt: skip
"""The first three of each kind have no parts. `$` is a new name, and `<I$>` a number in its scope."""


class RandomTerms:
    def __init__(self, chance, forms):
        self.chance, self.forms, self.count = chance, forms, 0

    def term(self, kind, depth, names=()):
        if kind == "I" and names and self.chance.random() < (0.3 if depth else 0.7):
            return self.chance.choice(names)
        return self.filled(self.chance.choice(self.forms[kind][: None if depth else 2 + (kind != "B")]), depth, names)

    def filled(self, text, depth, names=()):
        self.count += 1
        name = f"x{self.count}"
        for each in self.forms:
            for mark, scope in ((f"<{each}>", names), (f"<{each}$>", (*names, name))):
                while mark in text:
                    text = text.replace(mark, f" {self.term(each, depth - 1, scope)} ", 1)
        return text.replace("$", name)


def random_module(seed):
    """A text for `written`, with the invariant `Inv`, and at most 108 states."""
    terms = RandomTerms(Random(seed), _FORMS)
    actions = [
        f"\\E p \\in 0..1 : UNCHANGED <<s, f>> /\\ {terms.term('N', 3, ('p',))}",
        f"\\E p \\in 0..1 : s' = {{e % 2 : e \\in {terms.term('S', 3, ('p',))}}} /\\ f' = f"
        f" /\\ {terms.term('N', 2, ('p',))}",
        f"\\E p \\in 0..1 : UNCHANGED <<n, s>> /\\ f' = [f EXCEPT ![p] = ({terms.term('I', 3, ('p',))}) % 3]",
    ]
    steps = "".join(f"A{number} == {each}\n" for number, each in enumerate(actions))
    return f"{_DEFINITIONS}{steps}Next == A0 \\/ A1 \\/ A2\nInv == {terms.term('B', 4)}\n-- INVARIANT Inv"


def random_possible_module(seed):
    """A `random_module` with a constraint `Within`, and the conditions `State` and `Step` under `_POSSIBLE`."""
    terms = RandomTerms(Random(f"possible {seed}"), _FORMS)
    terms.count = 1000  # the names differ from those of the module
    state, before, after, within = (terms.term("B", 2) for _ in range(4))
    text = f"\nState == n = {seed % 3} /\\ {state}\nStep == {before} /\\ n' = {seed % 2} /\\ ({after})'\n"
    return f"{random_module(seed)}{text}Within == n = 0 \\/ {within}\n-- CONSTRAINT Within _POSSIBLE State Step"


_COMPARISONS = {
    "V": ["x", "x", "2", "TRUE", '"a"', "<<>>", "<<$V>>", "<<$V, $V>>", "{$V}", "{$V, $V}", "[a |-> $V]",
          "[a |-> $V, b |-> $V]", "(0 :> $V)"],
    "S": ["Nat", "(x..70)", "BOOLEAN", "STRING", "{}", "{$V}", "{$V, $V}", "Seq($S)", "(SUBSET $S)", "[a : $S]",
          "[a : $S, b : $S]", "($S \\X $S)", "[{0} -> $S]", "($S \\cup $S)", "($S \\ {$V})", "{e \\in $S : x = 1}"],
}  # fmt: skip


def random_comparison(seed):
    """A formula that compares small values. Their parts can be of different kinds, and `x` is 1."""
    chance = Random(seed)

    def fill(text, depth):
        def part(match):
            return fill(chance.choice(_COMPARISONS[match[1]][: None if depth else 5]), depth - 1)

        return re.sub(r"\$(.)", part, text)

    shape = re.sub(r'x|2|TRUE|"a"', "$V", fill("$V", 2))  # values of one shape differ only in their leaves
    tests = ["% = %", "% \\in {%, %}", "{%} \\subseteq {%} \\cup {%}", "{%} \\cap {%} = {}"]
    tests += ["% \\in DOMAIN (% :> 1 @@ % :> 2)", "[(% :> 1) EXCEPT ![%] = 2] = (% :> 1)", *["$V \\in $S"] * 6]
    test = fill(re.sub("%", lambda _: fill(shape, 0), chance.choice(tests)), 2)
    return chance.choice([test, f"~({test})"])


_DRAWS = [
    "x' = {}", "x' = RandomElement(0..2)", "x' \\in RandomSubset({}, 0..2)", "RandomElement(BOOLEAN) /\\ x' = {}",
    "\\E k \\in 0..{} : x' = RandomElement(k..2)",
]  # fmt: skip


def random_temporal_module(seed, *, has_draws=False):
    """A text with three states, random fairness, and a random temporal property `P`."""
    chance = Random(seed)

    def state():
        return f"x \\in {{{', '.join(map(str, chance.sample(range(3), chance.randint(1, 2))))}}}"

    def fairness():
        action = chance.choice(["A", "B", "C", "A \\/ B", "x' = 0"])
        return f"{chance.choice('WS')}F_x({action})"

    def formula(depth):
        forms = [
            "S",
            "[]S",
            "<>S",
            "[]<>S",
            "<>[]S",
            "(S ~> S)",
            "W",
            "[]<><<A>>_x",
            "<>[][B]_x",
            "[][~C]_x",
            "<><<B>>_x",
            "1 > 2",
        ]
        nested = [
            "[]T",
            "<>T",
            "~T",
            "(T /\\ T)",
            "(T \\/ T)",
            "(T => T)",
            "(T ~> T)",
            "(\\A i \\in 0..1 : x = i ~> T)",
        ]
        nested += ["(\\A i \\in 0..1 : i > 0 => T)", "(IF S THEN T ELSE T)", "(T <=> T)"]
        parts = {"S": state, "W": fairness, "T": lambda: formula(depth - 1)}
        text = chance.choice(nested if depth and chance.random() < 0.8 else forms)
        text = re.sub(r"\bi\b", f"i{depth}", text)
        return re.sub(r"\b[SWT]\b", lambda found: f"({parts[found[0]]()})", text)

    def target():
        if not has_draws:
            return f"x' = {chance.randrange(3)}"
        return chance.choice(_DRAWS).format(chance.randrange(3))

    def edges():
        return " \\/ ".join(f"(x = {chance.randrange(3)} /\\ {target()})" for _ in range(chance.randint(1, 3)))

    assumed = [
        fairness() if chance.random() < 0.85 else f"(TRUE => {formula(0)} \\/ <>FALSE)"
        for _ in range(chance.randint(0, 3))
    ]
    actions = "".join(f"{name} == {edges()}\n" for name in "ABC")
    spec = " /\\ ".join(["x \\in {0, 1}" if chance.random() < 0.3 else "x = 0", "[][A \\/ B \\/ C]_x", *assumed])
    claim = f"<>FALSE \\/ {formula(chance.randint(0, 2))}"
    head = "EXTENDS Integers, TLC, Randomization\n" * has_draws
    return f"{head}VARIABLE x\n{actions}Spec == {spec}\nP == {claim}\n-- SPECIFICATION Spec PROPERTY P"
