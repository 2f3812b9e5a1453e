"""Random specs with a union of types, each with a twin that has a written enum and no `type`."""

import re
from random import Random

# `«a¦b»` is `a` with the union, and `b` with the enum. `$` is one of the variables.
HEAD = """\
spec Unions
sort Node
enum Nobody = Nil
«type Slot = 1..2¦»
record Fetch(at: «Slot¦1..2»)
record Reply(at: «Slot¦1..2», about: Fetch)
«type U = Nobody | Node | Set[Node] | Slot | Fetch | Reply¦\
enum U = nil, one(node: Node), many(nodes: Set[Node]), slot(i: 1..2), fetch(f: Fetch), reply(r: Reply)»
state u: U = «Nil¦nil»
state v: U = «{}¦many({})»
state maybe: Node? = none
state last: U? = none
define same(x in U) = x
"""
CONDITIONS = (
    "$ == «n¦one(n)»",
    "«Nil¦nil» != $",
    "«{}¦many({})» == $",
    "$ == «Node¦many(Node)»",
    "$ != «7¦slot(7)»",
    "$ is «Slot¦slot»",
    "last is not «Node¦one»",
    "$ «in Fetch¦is fetch»",
    "last «in Node¦is one»",
    "$ in «{n, Nil, 2}¦{one(n), nil, slot(2)}»",
    "«$ in Node union {Nil}¦$ is one or $ is nil»",
    "«$ in 2..5¦$ == slot(2)»",
    "«n¦one(n)» in {u, v}",
    "«n in $¦$ is many and n in $.nodes»",
    "«u in v¦u is one and v is many and u.node in v.nodes»",
    "«{n}¦{one(n)}» == {$}",
    "«maybe == $¦maybe != none and one(the maybe) == $»",
    "«maybe in {$}¦maybe != none and one(the maybe) == $»",
    "«$ in {x for x in Node? where x == maybe}¦$ is one and $.node == maybe»",
    "last == same(«n¦one(n)»)",
    "«$ is Set and size($) == 1¦$ is many and size($.nodes) == 1»",
    "«($ is Fetch or $ is Reply) and $.at == 2¦$ is fetch and $.f.at == 2 or $ is reply and $.r.at == 2»",
)
STATEMENTS = (
    "$ := «n¦one(n)»",
    "$ := «1¦slot(1)»",
    "$ := «Node minus {n}¦many(Node minus {n})»",
    "$ := «Fetch(2)¦fetch(Fetch(2))»",
    "$ := if maybe == n then «n else Nil¦one(n) else nil»",
    "$ := if «$ is Fetch then Reply(1, $)¦$ is fetch then reply(Reply(1, $.f))» else $",
    "$ := if «$ is Int and $ < 2 then $ + 1¦$ is slot and $.i < 2 then slot($.i + 1)» else $",
    "$ := if «$ is Set then $ union {n}¦$ is many then many($.nodes union {n})» else $",
    "maybe := if «$ is Node then $¦$ is one then $.node» else none",
    "last := «maybe¦if maybe == none then none else one(the maybe)»",
)


def unions_text(seed: int, number: int) -> str:
    return twins(seed, number)[0]


def twins(seed: int, number: int) -> tuple[str, str]:
    """A spec with a union, and the same spec with an enum."""
    random = Random(f"unions {seed} {number}")

    def filled(text: str) -> str:
        return text.replace("$", random.choice("uv"))

    lines = [HEAD]
    for number, statement in enumerate(random.sample(STATEMENTS, 8)):
        guard = f"not ({filled(random.choice(CONDITIONS))})" if random.random() < 0.4 else "true"
        lines.append(f"action a{number}(n in Node)\n    require {guard}\n    {filled(statement)}")
    for number, condition in enumerate(CONDITIONS):
        lines.append(f"action count{number}(n in Node)\n    require {filled(condition)}")
    for number, condition in enumerate(random.sample(CONDITIONS, 3)):
        lines.append(f"invariant I{number}\n    exists n in Node: not ({filled(condition)})")
    text = "\n".join([*lines, "instance two\n    Node = 2\n    allow deadlock\n"])
    return re.sub("«(.*?)¦.*?»", r"\1", text), re.sub("«.*?¦(.*?)»", r"\1", text)
