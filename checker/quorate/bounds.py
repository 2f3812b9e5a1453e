"""The bounds that make an instance finite. A step that would exceed one is disabled, and the verdict says so."""

from quorate.support.frozen import frozen


@frozen
class EndOf:
    """The last element of an order."""

    order: str

    def __str__(self) -> str:
        return f"end of {self.order}"


@frozen
class Limit:
    """A line such as `crashes <= 1` in an instance."""

    name: str
    most: int

    def __str__(self) -> str:
        return f"{self.name} <= {self.most}"


@frozen
class Constraint:
    """A line such as `constraint count <= 2` in an instance, by the text of its formula."""

    text: str

    def __str__(self) -> str:
        return f"constraint {self.text}"


Bound = EndOf | Limit | Constraint

EQUAL_LIES = Limit("equal lies in transit", 1)
"""The limit of an instance without `messages <= n` whose spec could notice a repeated lie."""


def parse_bound(text: str) -> Bound:
    """The inverse of `str`. Version 1 of the verdict format, and so `Census.bounds`, has bounds as text."""
    if text.startswith("constraint "):
        return Constraint(text.removeprefix("constraint "))
    name, _, most = text.partition(" <= ")
    return Limit(name, int(most)) if most.isdecimal() and len(most) < 20 else EndOf(text.removeprefix("end of "))
