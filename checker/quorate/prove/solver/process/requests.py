"""The requests to a solver process and its answers. Each is one line of JSON.

A literal is the number of a Boolean variable, or its negative. `steps` limits the work (see `budget`).
"""

from collections.abc import Sequence
from typing import Literal, NotRequired, TypedDict


class Prove(TypedDict):
    """Whether labelled formulas contradict each other. See `QueryEncoding` for the settings.

    `fresh`: use a new context. `statistics`: the answer has the `instances` of the quantifiers.
    `incremental`: share a solver with the other such queries of the context.
    `integers`: the answer `sat` has the `integers` of the model.
    """

    op: Literal["prove"]
    declarations: str
    assertions: Sequence[tuple[str, str]]
    options: dict[str, int]
    simple: bool
    shallow: bool
    thorough: bool
    fresh: bool
    incremental: NotRequired[bool]
    integers: NotRequired[bool]
    statistics: NotRequired[bool]
    steps: int


class Instantiate(TypedDict):
    """Whether ground instances of labelled formulas contradict each other (see `instantiation`).

    `unlikely`: the labels of those that a proof probably does not need. They get fewer instances.
    `export`: the answer `unsat` has the instances as a `text` for another solver.
    """

    op: Literal["instantiate"]
    declarations: str
    assertions: Sequence[tuple[str, str]]
    unlikely: Sequence[str]
    export: NotRequired[bool]
    seed: int
    steps: int


class Recheck(TypedDict):
    """Whether cvc5 refutes an SMT-LIB 2 text. `enumerate`: if triggers give no more instances, try all terms."""

    op: Literal["recheck"]
    text: str
    enumerate: bool
    steps: int


class AddClauses(TypedDict):
    op: Literal["clauses"]
    clauses: Sequence[Sequence[int]]


class Solve(TypedDict):
    op: Literal["solve"]
    assumptions: list[int]
    smallest: bool
    model: list[int]
    steps: int


class Shrink(TypedDict):
    op: Literal["shrink"]
    assumptions: list[int]
    facts: list[int]
    model: list[int]
    steps: int


Request = Prove | Instantiate | Recheck | AddClauses | Solve | Shrink


class SolverAnswer(TypedDict, total=False):
    """`answer` is `sat`, `unsat`, `unknown`, `added` or `error`. `used`: the labels in an unsat core.

    `instances`: for each assertion, how often its quantifiers were instantiated.
    `seconds`, `started`: CPU time of the request, and of the start of the process. The last three have literals.
    """

    answer: str
    reason: str
    seconds: float
    started: float
    steps: int
    used: list[str]
    text: str
    instances: list[int]
    integers: list[int]
    core: list[int]
    smallest: list[int]
    model: list[int]
