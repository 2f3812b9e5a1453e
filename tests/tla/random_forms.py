"""Random recursions, folds and updates. Many have a form that a proof rewrites, and many just miss one."""

from random import Random

_START = r"""EXTENDS Integers, Sequences, FiniteSets, TLC, FiniteSetsExt, SequencesExt
VARIABLES s, q, n, out
Larger(a, b) == IF a >= b THEN a ELSE b
Smaller(a, b) == IF b < a THEN b ELSE a
RECURSIVE Climb(_, _), Shift(_, _)
Climb(k, m) == IF k <= 0 THEN m ELSE Climb(k - 1, Larger(m, 3 - k))
Shift(k, m) == IF k <= 0 THEN m ELSE Shift(k - 1, 2 * m - k)
Init == s \in {{}, {2}, {-1, 1, 3}} /\ q \in {<<>>, <<1>>, <<2, -1, 3>>} /\ n \in {-1, 0, 1, 3} /\ out = {}
"""

_SETS = "s", r"(CHOOSE y \in c : TRUE)", r"c \ {$}"
_TRAVERSALS = [  # the first argument, the item, the rest, the end, and the argument for which the recursion ends
    *((*_SETS, end, "TRUE") for end in ("c = {}", "Cardinality(c) = 0")),
    *((*_SETS, end, "s # {}") for end in ("Cardinality(c) = 1", "c = {$}")),
    ("s", _SETS[1], r"{z \in c : z > $}", "c = {}", "TRUE"),
    ("q", "Head(c)", "Tail(c)", "c = <<>>", "TRUE"),
    ("q", "c[1]", "SubSeq(c, 2, Len(c))", "Len(c) < 1", "TRUE"),
    ("q", "c[Len(c)]", "SubSeq(c, 1, Len(c) - 1)", "Len(c) = 0", "TRUE"),
    ("q", "c[Len(c)]", "Tail(c)", "Len(c) = 0", "TRUE"),
    ("q", "(Head(c) * Len(c))", "Tail(c)", "c = <<>>", "TRUE"),
    ("q", "Len(c)", "SubSeq(c, 1, Len(c) - 1)", "c = <<>>", "TRUE"),
    ("q", "Head(c)", "Tail(c)", "Len(c) = 1", "q # <<>>"),
    ("q", "c[Len(c)]", "SubSeq(c, 1, Len(c) - 1)", "Len(c) = 1", "q # <<>>"),
    ("q", "Head(c)", "Tail(c)", "Len(c) <= 1", "q # <<>>"),
    *(("n", "c", "c - 1", end, "TRUE") for end in ("c <= 0", "c < 0", "1 > c", "~(c > 1)")),
    *(("n", "c", "c + 1", end, "TRUE") for end in ("c > 2", "c >= Len(q)", "~(c <= 2)")),
    ("n", "c", "c - 1", "c = 0", "n >= 0"),
    ("n", "c", "c - 2", "c <= 0", "TRUE"),
    ("n", "c", "c + 1", "c = Len(q)", "n <= Len(q)"),
]
_STEPS = {  # `$` is the item, and `#` the result so far
    ("0", "2", "n"): [
        "# + $", "2 * $ + #", "# - $", "$ - #", "2 * # + $", "# + #", "IF $ > 0 THEN # + 1 ELSE #", "Larger(#, $)",
        "Larger($, #)", "Smaller($ + 1, #)", "IF $ > # THEN $ ELSE #", "IF $ > # THEN # ELSE $", "Max({#, $, 1})",
        r"IF $ /= 3 /\ $ > # THEN $ ELSE #", r"IF $ /= 3 /\ # > $ THEN # ELSE $", "IF $ > # THEN $ + 1 ELSE #",
        "IF $ > 1 THEN Larger(#, $) ELSE Smaller(#, $)", "IF $ > 1 THEN $ ELSE #", "Larger(#, $) + 1",
        "Larger(Larger(#, $), 1 - $)", r"Min({#} \cup 1..$)", "Climb($, #)", "Shift($, #)", "Larger(Shift(1, $), #)",
    ],
    ("{}", "{n}"): [r"# \cup {$}", r"(1..$) \cup #", r"IF $ > 1 THEN # ELSE # \cup {$}", r"# \ {$}", r"{$} \ #"],
    ("TRUE", "FALSE", "n > 0"): [
        r"$ > 0 /\ #", r"# \/ $ = 3", "IF $ = 2 THEN FALSE ELSE #", "IF $ = 2 THEN # ELSE TRUE", "$ > 1 => #",
        "IF $ < 0 THEN TRUE ELSE IF $ > 1 THEN FALSE ELSE #", "~#", r"($ = 1 \/ #) /\ $ < 3",
    ],
}  # fmt: skip
_FOLDS = ["FoldSet(LAMBDA x, r : @, %, s)", "FoldLeft(LAMBDA r, x : @, %, q)", "FoldRight(LAMBDA x, r : @, q, %)"]


def random_recursion(seed):
    """A text for `written`, whose step stores the value of a recursion or a fold."""
    chance = Random(seed)
    start, item, rest, end, has_end = chance.choice(_TRAVERSALS)
    bases, step = chance.choice([(bases, step) for bases, steps in _STEPS.items() for step in steps])
    base, style = chance.choice(bases), chance.choice(["result", "result", "accumulator", "function", "fold"])
    if bases[0] == "0" and (start == "n" or has_end != "TRUE") and chance.random() < 0.6:
        base = "$"

    def cases(done, other):
        text = (
            f"IF {end} THEN {done} ELSE {other}" if chance.random() < 0.8 else f"IF ~({end}) THEN {other} ELSE {done}"
        )
        return f"LET x == {item} IN {text.replace('$', 'x')}" if chance.random() < 0.5 else text.replace("$", item)

    if style == "fold":
        fold = chance.choice(_FOLDS).replace("@", step.replace("$", "x").replace("#", "r"))
        definition, call = "", fold.replace("%", bases[-1])
    elif style == "accumulator":
        following = step.replace("#", "r")
        last = following if base == "$" else "r"
        definition = f"RECURSIVE F(_, _)\nF(c, r) == {cases(last, f'F({rest}, {following})')}"
        call = f"F({start}, {bases[-1]})"
    elif style == "function" and start != "q":
        keys = chance.choice(["Int", "-2..4"]) if start == "n" else "SUBSET s"
        definition, call = f"F[c \\in {keys}] == {cases(base, step.replace('#', f'F[{rest}]'))}", f"F[{start}]"
    else:
        definition, call = f"RECURSIVE F(_)\nF(c) == {cases(base, step.replace('#', f'F({rest})'))}", f"F({start})"
    action = f"Next == ({has_end}) /\\ out' = {{{call}}} /\\ UNCHANGED <<s, q, n>>"
    return f"{_START}{definition}\n{action}\nInv == n < 9\n-- INVARIANT Inv"


_PATHS = {
    "r": [".a", ".b", ".c", ".d.x", ".d.y", ".e"],
    "f": ["[k].a", "[k].b", "[1].a", "[1].d.x", "[k].d.y", "[0].c", "[k][j]"],
    "g": ["[1]", "[2]", "[3]", "[4]", "[5]", "[6]", "[9]", "[k]"],
}


def random_update(seed):
    """A text for `written`, whose step has an `EXCEPT` with many clauses."""
    chance = Random(seed)
    name = chance.choice([*_PATHS])
    count = chance.randint(3, 6)
    paths = chance.sample(_PATHS[name], count) if chance.random() < 0.6 else chance.choices(_PATHS[name], k=count)
    clauses = ", ".join(f"!{path} = {chance.choice(['(@ + 1) % 3', '(2 * @ + k) % 3', 'k', 'r.a'])}" for path in paths)
    keys = chance.choice(["0..7", "1..7", r"{0, 2} \cup 4..7", "1..(k + 4)"]).replace("k", "r.a")
    return rf"""VARIABLES r, f, g
Row == [a |-> 0, b |-> 1, c |-> 2, d |-> [x |-> 0, y |-> 1]]
Init == r = Row /\ f = [i \in {chance.choice(["0..2", "{1, 3}"])} |-> Row] /\ g = [i \in {keys} |-> i % 3]
Next == \E k \in 1..2, j \in {{"a", "c"}} :
    {name}' = [{name} EXCEPT {clauses}] /\ UNCHANGED <<{", ".join(each for each in _PATHS if each != name)}>>
Inv == r.a < 9
-- INVARIANT Inv"""
