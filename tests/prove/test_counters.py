"""A counter that follows the size of a set is proved for every capacity."""

from collections.abc import Iterator

import pytest
from quorate.prove.counting import differences
from quorate.prove.logic import terms as t
from quorate.prove.validation.cross_check import FalseProof
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.fuzz.solvers import solving_here
from tests.prove.proving import failed, verdict

POOL = """\
spec Pool
sort Client
sort Server
constant N: Int
assume N >= 0
role Server
    durable held: Set[Client] = {}
    durable free: 0..N = N
    action take(c in Client)
        require c not in held and free > 0
        held := held union {c}
        free := free - 1
    action give(c in held)
        held := held minus {c}
        free := free + 1
    action swap(c in held, d in Client)
        require d not in held
        held := (held minus {c}) union {d}
invariant Room
    forall s in Server: s.free >= 0
"""
CONSERVED = "lemma Conserved\n    forall s in Server: s.free + size(s.held) == N\n"
QUEUE = """\
spec Jobs
sort Client
state accepted: Set[Client] = {}
state queue: Seq[0..size(Client), Client] = []
action place(c in Client)
    require c not in accepted
    accepted := accepted union {c}
    queue := append(queue, c)
invariant Accepted
    queue != [] => accepted != {}
"""


@pytest.fixture(autouse=True)
def solvers() -> Iterator[None]:
    with solving_here():
        yield


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize(
    ("text", "lemma"),
    [
        (POOL, CONSERVED),
        (QUEUE, "lemma Room\n    length(queue) <= size(accepted)\n"),
    ],
    ids=["pool", "queue"],
)
def test_a_lemma_about_a_size_completes_the_proof(text: str, lemma: str) -> None:
    assert failed(verdict(text))
    assert verdict(text + lemma).assurance is Assurance.PROVED


def test_counting_an_element_twice_is_refuted() -> None:
    found = verdict(replaced(POOL, ("c not in held and ", "")) + CONSERVED)
    assert failed(found) == [o.name for o in found.obligations if o.failure] == ["Conserved by Server.take"]


def test_the_validation_finds_a_wrong_law(monkeypatch: pytest.MonkeyPatch) -> None:
    law = differences._difference_law

    def wrong(a, b, x, y):
        return t.and_(law(a, b, x, y), t.forall((*a.parameters, *b.parameters), t.le(a.size, b.size)))

    monkeypatch.setattr(differences, "_difference_law", wrong)
    with pytest.raises(FalseProof, match="a law of sizes is false"):
        verdict(POOL + CONSERVED)
