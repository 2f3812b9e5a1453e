"""Proofs on the declared network: mutants of the proved cases in `cases/transit/`, and faults in the encoding."""

from collections.abc import Iterator

import pytest
from quorate.prove.logic import queues, transit
from quorate.prove.planning import network
from quorate.prove.prove import build_full_plan
from quorate.prove.solver.budget import Budget
from quorate.prove.validation.cross_check import FalseProof
from quorate.prove.validation.validate import validate_plan
from quorate.source import SpecError
from quorate.verdict import Assurance

from tests.cases.headers import CASES
from tests.edits import replaced
from tests.fuzz.planted import Edit
from tests.fuzz.solvers import solving_here
from tests.prove.planted_formulas import Planted
from tests.prove.proving import spec, verdict


@pytest.fixture(autouse=True)
def solvers() -> Iterator[None]:
    with solving_here():
        yield


def text_of(case: str) -> str:
    return (CASES / "transit" / f"{case}.spec").read_text(encoding="utf-8")


def twice(send: str) -> tuple[str, str]:
    return send, f"{send}\n        {send}"


LOSSY, BAG = ("\nnetwork ", "\nnetwork lossy, "), ("fifo", "reordering")
ANY_ORDER = ("    not ahead(flying Close, flying Data)\n", "")
DUPLICATING = ("lossy, ", "lossy, duplicating, "), ("copies(flying Ticket to n)", "0")
MUTANTS = [
    ("order_in_one_kind", "Source.publish", [twice("send Update(latest) to Mirror")]),
    ("order_in_one_kind", "Mirror.on Update", [BAG, ("ahead(a, b) => a.version < b.version", "copies(a) == 1")]),
    ("order_of_two_kinds", "Writer.finish", [("done := true", "done := true\n        send Close to Reader")]),
    ("order_of_two_kinds", "Reader.on Close", [BAG, ANY_ORDER]),
    ("order_of_two_kinds", "Reader.on Close", [("fifo", "fifo\nnetwork fifo for Close"), ANY_ORDER]),
    ("positions", "Leader.write", [("Entry(last)", "Entry(1)")]),
    ("positions", "lose", [LOSSY]),
    ("single_delivery", "Node.on Ticket", [("on Ticket", "on Ticket\n        send Ticket to self")]),
    ("single_delivery", "Node.on Ticket", DUPLICATING),
    ("money", "Buyer.pay", [("copies(m) * ", "")]),
    ("money", "lose", [LOSSY]),
    ("breaking", "Node.greet", [("m.from.ready", "m.to.ready")]),
    ("breaking", "Node.crash", [("fifo, breaking", "fifo")]),
    ("rounds", "Node.tick", [twice("send Tick to self")]),
    ("rounds", "Node.tick", [("synchronous", "reordering"), (" and m.to.moved", "")]),
    ("sent_and_flying", "Node.on Ask", [(" or m.from in m.to.heard", "")]),
    ("sent_and_flying", "lose", [LOSSY]),
    ("one_late_request", "OneIsLate by Api.crash", [("    require turn == none\n", ""), ("== t and", "!= none and")]),
]
"""A case, the step that breaks its proof, and the edits."""


@pytest.mark.costly(per_commit=2)
@pytest.mark.slow
@pytest.mark.parametrize(("case", "step", "edits"), MUTANTS)
def test_a_mutant_has_a_counterexample_to_induction(case, step, edits):
    nothing_else = Budget(shrink=0.0, explore=0.0)
    found = verdict(replaced(text_of(case), *edits).partition("instance small")[0], timeout=1.0, budget=nothing_else)
    assert found.assurance is not Assurance.PROVED
    assert any(o.failure and step in o.name for o in found.obligations), [(o.name, o.status) for o in found.obligations]


@pytest.mark.parametrize("names", ["n in Node, i in 0..1", "i in 0..1, n in Node"])
def test_a_forall_whose_choices_can_send_to_one_queue_is_refused(names):
    with pytest.raises(SpecError, match="need each name of this `forall`"):
        build_full_plan(spec(replaced(text_of("breaking"), ("n in Node", names), ("fifo, breaking", "fifo"))))


FAULTS = {
    "all copies are taken": ("money", queues.BagV.without_one_of_each, "t.lt(ONE, self.times(m, ONE))", "t.FALSE"),
    "copies count once": ("money", queues.stored_bag, "t.le(count, ONE)", "t.TRUE"),
    "the last message is missing": (
        "order_in_one_kind",
        queues.copies_in_lane,
        "t.le(i, lane.stored)",
        "t.lt(i, lane.stored)",
    ),
    "positions do not move": ("positions", queues.copies_in_lane, 't.arithmetic("sub", i, gone)', "i"),
    "two sends are swapped": ("order_of_two_kinds", queues.QueueV.with_message_appended, "-1 - sum", "-9 + sum"),
    "another kind blocks": (
        "order_of_two_kinds",
        transit._starts_with_kind,
        "is_older(kind, ages[kind], x, ages[x])",
        "t.FALSE",
    ),
    "ahead is reversed": (
        "order_in_one_kind",
        transit.TransitTranslator._translate_ahead,
        "a.is_ahead_of(b)",
        "b.is_ahead_of(a)",
    ),
    "ages rise": ("order_of_two_kinds", network._laws_of_one_queue, "t.lt(i, j)", "t.le(ONE, j)"),
    "a forall takes the wrong end": ("breaking", transit.translate_forall_send, '"from"', '"to"'),
}


@pytest.mark.slow
@pytest.mark.parametrize("name", FAULTS)
def test_a_fault_in_the_encoding_is_an_alarm(name):
    """Without it, the same validation passes in the proof of the case."""
    case, *edit = FAULTS[name]
    fault = Planted(text_of(case), Edit(*edit))
    with fault.planted(), pytest.raises(FalseProof):
        validate_plan(build_full_plan(spec(fault.spec)))
