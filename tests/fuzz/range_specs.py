"""Random specs whose ranges have computed bounds, with the declarations in any order."""

from random import Random

BOUNDS = ("Most", "Most - 4", "size(Spare)", "size(Spare) + 1", "size(Node)", "room")


def ranges_text(seed: int, number: int) -> str:
    random = Random(f"ranges {seed} {number}")
    first, second, third = random.choices(BOUNDS, k=3)
    value = random.choice(("Most", "Few", "k", "r.level"))
    declarations = [
        "sort Node",
        "constant Most: Int",
        "constant Spare: Set[101..104]",
        f"constant Few: 0..{first}",
        "define room = Most - size(Spare)",
        f"record R(level: 0..{second})",
        "state over: Bool = false",
        f"action look(r in R)\n    over := exists k in 0..{third}: {value} > {random.choice((0, 1, 2, 5))}",
        "invariant Within\n    not over",
    ]
    random.shuffle(declarations)
    spare = ", ".join(random.sample(("101", "102", "104"), random.randint(1, 3)))
    values = ["Node = 2", f"Most = {random.randint(5, 7)}", f"Spare = {{{spare}}}", f"Few = {random.randint(0, 1)}"]
    return "\n".join(["spec Random", *declarations, "instance i", *(f"    {line}" for line in values), ""])
