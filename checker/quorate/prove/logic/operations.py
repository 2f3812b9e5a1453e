"""The operations of the typed form in one table: the value in the interpreter, the translation to logic, and the cases
in which the operation is undefined.

Proofs depend on the agreement of interpreter and logic. A test therefore runs the examples: in small states, it
compares the interpreter's value or error with the prover's formulas. The test fails for an operation without an entry.
"""

from collections.abc import Mapping

from quorate.support.frozen import frozen


@frozen
class Semantics:
    """The meaning of one operation in the interpreter and in proofs.

    `written`: the notation in a spec, or the construct that it comes from. `value`: the value in the interpreter.
    `logic`: the translation in proofs, or empty if they do not support it. `undefined`: when it is undefined; the
    interpreter then reports one of `codes`. `examples`: formulas, statements and steps of the spec in the test.
    """

    written: str
    value: str
    logic: str
    examples: tuple[str, ...] = ()
    undefined: str = ""
    codes: tuple[str, ...] = ()


OPERATIONS: Mapping[str, Semantics] = {
    "Const": Semantics("`true`, `2`, `red`, `zero`", "itself, by position", "a constant",
        ("t == true", "n == 2", "c == red", "p == zero")),
    "NoneValue": Semantics("`none`", "None", "a flag that is false", ("o == none",)),
    "Local": Semantics("a bound name", "its value", "a variable or a term", ("exists x in s: x == a",)),
    "Read": Semantics("a variable or constant", "its part of the state", "functions of its keys", ("a == b",)),
    "Old": Semantics("`old(e)`", "`e` in the previous state", "`e` over that state's symbols", ("old(n) < n",)),
    "Lift": Semantics("`x` as an option", "x", "a flag that is true, and x", ("o == a",)),
    "Unwrap": Semantics("`the x`", "x", "the value beside the flag", ("the o == a", "(the o2) > 0"), "x is none",
        ("Q0601",)),
    "FieldOf": Semantics("`x.field`", "an item of the tuple", "the term for the field", ("r.node == a",)),
    "Construct": Semantics("`R(x, y)`", "a tuple", "a term for each field", ("r == Pair(1, a)", "Pair(n, a) == r")),
    "WithField": Semantics("`x.field := e`", "the tuple with one item replaced", "the term for one field replaced",
        ("r.number := n2",)),
    "At": Semantics("`m[k]`, `s[i]`", "the item at the position of the key", "a function applied",
        ("m[n] == a", "f[a] == 1", "g[Pair(n, a)]", "l[n] == a", "k[p] == a"),
        "the map does not have the key, or the sequence the position", ("Q0602",)),
    "WithAt": Semantics("`m[k] := e`", "the tuple with one item replaced", "the function, changed for one argument",
        ("m[n] := a", "f[a] := n2", "l[n] := a", "k[p] := a"),
        "the map does not have the key, or the sequence the position", ("Q0602",)),
    "Call": Semantics("`d(x)`", "the body, with x bound", "the same", ("first(a) == b",)),
    "LetIn": Semantics("an operand that is used twice", "the body, with a name bound", "the same",
        ("forall x in {n, n2}: min(max(x, n), n2) == x",)),
    "Not": Semantics("`not`", "not", "negation", ("not t",)),
    "And": Semantics("`and`", "and, up to the first false item", "conjunction",
        ("t and u", "o != none and the o == a")),
    "Or": Semantics("`or`", "or, up to the first true item", "disjunction", ("t or u", "o == none or the o == a")),
    "=>": Semantics("`=>`", "true if the left side is false", "implication", ("t => u", "o != none => the o == a")),
    "<=>": Semantics("`<=>`", "==", "equivalence", ("t <=> u",)),
    "==": Semantics("`==`", "==", "equality; elementwise for sets, maps and sequences",
        ("s == s2", "m == m2", "l == l2", "k == k2", "r == r2", "o2 == n")),
    "!=": Semantics("`!=`", "!=", "the negation of `==`", ("a != b", "s != s2")),
    "<": Semantics("`<`", "<, None below all", "not `>=`", ("n < n2", "p < p2", "o2 < n")),
    "<=": Semantics("`<=`", "<=, None below all", "<=, or the order's relation", ("n <= n2", "p <= p2", "n <= o2")),
    ">": Semantics("`>`", ">, None below all", "`<` with its sides swapped", ("n > n2", "p > p2", "o2 > n")),
    ">=": Semantics("`>=`", ">=, None below all", "`<=` with its sides swapped", ("n >= n2", "p >= p2", "o2 >= n")),
    "+": Semantics("`+`", "+", "+ of unbounded integers", ("n + n2 == 3",)),
    "-": Semantics("`-`", "-", "- of unbounded integers", ("n - n2 < 0",)),
    "*": Semantics("`*`", "*", "* of unbounded integers", ("n * n2 == 2",)),
    "in": Semantics("`in`", "in", "the membership predicate of the set or quorum", ("a in s", "a in q", "n in i")),
    "subset": Semantics("`subset`", "<= of frozensets", "each element of one is in the other",
        ("s subset s2", "q subset s", "{n} subset i")),
    "union": Semantics("`union`", "|", "membership by `or`", ("s union s2 == {a}", "n in (i union {3})")),
    "intersect": Semantics("`intersect`", "&", "membership by `and`", ("s intersect s2 == {a}",)),
    "minus": Semantics("`minus`", "-", "membership by `and not`", ("s minus s2 == {a}",)),
    "If": Semantics("`if c then x else y`", "x or y; the other is not evaluated", "ite",
        ("(if t then a else b) == a", "(if o == none then a else the o) == b")),
    "Quantified": Semantics("`forall`, `exists`", "all, any", "quantifiers over sorts, with domains as premises",
        ("forall x in s: x == a", "exists x in 0..2: x == n", "forall x in i union {3}: x > n",
            "exists x in q: x in s")),
    "SetOf": Semantics("`{e for x in D where P}`", "a frozenset", "membership: an x gives the value",
        ("{x in s | x != a} == s2", "{x + 2 for x in i} == {n}", "3 in {x.number + 2 for x in {Pair(n, a)}}",
            "forall x, y in {f[z] for z in s}: x == y", "(sum x in {f[z] for z in s}: x) == n")),
    "MapOf": Semantics("`[k in K -> e]`", "a tuple in the order of the keys", "e as a function of k",
        ("[x in Node -> n2] == f", "[x in 0..1 -> a] == m")),
    "SetLiteral": Semantics("`{x, y}`", "a frozenset", "membership: equal to an item", ("{a, b} == s", "{n} == i")),
    "SeqLiteral": Semantics("`[x, y]`", "a tuple", "a length, and cases by position",
        ("[a, b] == l", "l == []", "[a, b, a] == l", "[a, b] == k", "[a, b, a] == k"),
        "there are more items than positions", ("Q0607", "Q0608")),
    "Extreme": Semantics("`max x in D by e`, `min …`", "the element with the extreme key",
        "a choice function: in D, without a more extreme key",
        ("(max x in s by f[x]) == a", "(min x in i) == n", "(max x in i union {3}) == n"),
        "D is empty, or two elements have the extreme key", ("Q0603", "Q0604")),
    "First": Semantics("`choose x in D where P`", "the first element in a fixed order",
        "a choice function: in the set, and the same for equal sets",
        ("(choose x in s) == a", "(choose x in i where x > n2) == n", "(choose x in {o, b}) == a",
            "(choose x in {r, Pair(1, a)}) == r", "choose x in {t, u}"), "there is no such element", ("Q0615",)),
    "Next": Semantics("`x.next`", "x + 1", "the order's successor function", ("p.next == p2", "follows(p) == p2"),
        "x is the last element; a step is disabled instead", ("Q0607",)),
    "Previous": Semantics("`x.prev`", "x - 1", "the order's predecessor function", ("p.prev == p2", "p.prev < p"),
        "x is zero", ("Q0605",)),
    "Size": Semantics("`size(s)`", "len", "quantifiers, hidden quorums, or a sum of the lengths of intervals",
        ("size(s) == 1", "2 * size(s) > size(q)", "size({x in 0..2 | n < x and x <= n2}) == 1",
            "size({Pair(j, x) for x in s, j in 0..1 where j < f[x]}) == n", "size({f[x] for x in s}) == n")),
    "SizeOf": Semantics("`size(S)`", "the size in the instance", "an unknown integer", ("size(Node) == n",)),
    "Length": Semantics("`length(s)`", "len", "the length", ("length(l) == n", "length(k) == p")),
    "Append": Semantics("`append(s, x)`", "(*s, x)", "the next length, with x at the end",
        ("append(l, a) == l2", "append(k, a) == k2"), "s has no free position", ("Q0607", "Q0608")),
    "Prefix": Semantics("`s[..i]`", "s[:i]", "the same items, with length i",
        ("l[..n] == l2", "k[..p] == k2"), "i is negative or greater than the length", ("Q0606",)),
    "Suffix": Semantics("`s[i..]`, `tail(s)`", "s[i - 1:]", "the items at p + i - 1; not for positions in an order",
        ("l[n..] == l2", "tail(l) == l2", "l[n2..n] == l2"), "i is not from 1 to the length plus 1", ("Q0606",)),
    "Concat": Semantics("`s + t`", "s + t", "cases by position; not for positions in an order",
        ("l + l2 == [a, b]", "[a] + l == l2"), "there are more items than positions", ("Q0608",)),
    "Divide": Semantics("`a / b`, `a % b`", "//, %", "div, mod",
        ("n / 2 == n2", "n % 2 == n2", "(n2 - 2) / n == -1", "(n2 - 2) % n == 1"), "b is not positive", ("Q0610",)),
    "Interval": Semantics("`x in a..b`", "a range", "membership: between a and b",
        ("forall x in n..n2: x in i", "{x in n2..n | x != 1} == i", "a in l")),
    "Subsets": Semantics("`subsets(s)`", "a frozenset of frozensets", "membership: each element is in s",
        ("s2 in subsets(s) minus {{a}}",)),
    "Fold": Semantics("`fold`, `sum`, `[e for x in s]`, `forall x in D: send …`", "a loop",
        "`sum`: an integer with laws; `for`: the item as a function of its position; "
        "`send`: the one choice that affects a message or a queue, or else a sum of copies",
        ("(sum x in s where x != a: f[x]) == n", "(sum x in i, y in s: x) == n", "l == [m[x] for x in n..n2]",
            "l2 == [a for x in n..n2]", "l2 == [if x == a then b else x for x in l]"),
        "an item is undefined, or there are more items than positions", ("Q0602", "Q0608")),
    "Closure": Semantics("`reach x in S by e`", "a search",
        "a relation for paths, with laws; for a sort, an order or an enum",
        ("b in reach x in {a} by m[0]", "s2 == reach x in s by {y in Node | f[y] > f[x]}",
            "p2 in reach x in {p} by {y in Place | y != zero and y.prev == x}", "b in reach x in s by m[f[x]]",
            "forall z in s: z in reach x in {a} by (if x == z then o else b)"),
        "the successors of an element that is reached are undefined", ("Q0602",)),
    "Recursive": Semantics("`define` with `decreases`", "the body, with the arguments bound", ""),
    "Recur": Semantics("a recursive call", "the body again, if the measure decreases", ""),
    "SentMatch": Semantics("`sent M(x, _)`", "a message has these fields", "a quantifier for each `_`",
        ("sent Note(1) from a", "sent Note(_) from a", "sent Note(n)")),
    "BagWith": Semantics("`send`", "the bag with one more copy", "membership by `or`, and copies plus 1",
        ("send Coin(n) from a to b", "forall j in 0..n, x in Node where x != a: send Coin(j) from x to b",
            "forall j in 0..n, x in Node where x != a: send Coin(j) from a to b")),
    "BagWithAll": Semantics("`send … to each`", "the bag with one more copy of each", "the same for each",
        ("send Coin(n) from a to each x in Node where x != b",)),
    "BagWithout": Semantics("`on`, loss", "the bag with one copy less", "copies minus 1; a member if it had more",
        ("on Coin",)),
    "BagItems": Semantics("`on`, `flying M`", "the messages in the bag", "membership; for queues, a number that has it",
        ("on Coin", "forall x in flying Word: x.number == n", "size(flying Word) == 1")),
    "InTransit": Semantics("`flying M(x, _)`, `copies`", "the messages in a bag or in queues with these fields",
        "a quantifier for each `_` in a bag, or for the number in a lane",
        ("flying Coin(n) to a", "flying Word(n) from a", "flying End from a to b")),
    "Heads": Semantics("`on`", "the first message of each queue",
        "number 1 of a lane, unless another lane has an older one", ("on Word", "on End")),
    "Enqueue": Semantics("`send`", "(*queue, message)", "a message behind the stored ones",
        ("send Word(n) from a to b", "send End from a to each x in Node where x != b",
            "forall x in {a, b}, y in Node where not flying End from y: send End from x to y")),
    "Dequeue": Semantics("`on`, loss", "queue[1:]", "a flag in the lane of the first message", ("on Word",)),
    "QueueLength": Semantics("`copies`, `messages <= n`", "the number of messages in transit",
        "only `copies`: the length of a lane, or a sum",
        ("copies(flying Coin to a) == 2", "copies(flying End from a to b) == n", "copies(flying Word(n)) == 2",
            "(sum x in flying Coin: copies(x) * x.number) == 2", "(sum x in flying Word: copies(x) * x.number) == 2")),
    "Ahead": Semantics("`ahead(x, y)`", "a queue has x before y", "< of numbers in one lane, or > of ages in two",
        ("ahead(flying Word(n), flying Word to a)", "ahead(flying Word, flying End)",
            "ahead(flying End, flying Word(n))")),
    "Positions": Semantics("`positions(x)`", "a frozenset of positions within its kind", "the numbers in a lane",
        ("positions(flying Word(n)) == {1}", "exists x in flying Word, j in positions(x): j == x.number + 1")),
    "Empty": Semantics("the initial network, `breaking`", "()", "no members, or lanes of length 0", ("crash",)),
}  # fmt: skip
"""Operations by the class of the typed form, and binary operators by their sign."""
