"""A crash that loses nothing means the same as one that resets a field which never changes."""

import pytest
from quorate.language.load import load_source
from quorate.source import Source

from tests.edits import replaced
from tests.search.exploring import verdict_of

TEXT = """
sort Node
message Ping from Node to Node
network reordering
role Node
    fault crash
    durable asked: Bool = false
    durable heard: Bool = false
    action ask
        require not asked
        asked := true
        send Ping to self
    on Ping
        heard := true
"""
LIVE = "liveness Hears\n    {}\n"


@pytest.mark.parametrize("limit", ["", "    crashes <= 1\n"])
@pytest.mark.parametrize("network", ["reordering", "synchronous"])
@pytest.mark.parametrize(
    "claim",
    [
        "",
        "ghost crashed: Bool = false\nafter Node.crash(n)\n    crashed := true\ninvariant NoCrash\n    not crashed\n",
        LIVE.format("assuming no Node.crash\n    forall n in Node: eventually n.heard"),
        LIVE.format("eventually taken Node.crash"),
    ],
)
def test_the_results_are_those_with_a_constant_volatile_field(claim: str, network: str, limit: str) -> None:
    text = f"{replaced(TEXT, ('reordering', network))}{claim}instance two\n    Node = 2\n{limit}"
    text += "    allow deadlock\n" if claim else ""
    idle, resets = verdict_of(text), verdict_of(replaced(text, ("fault crash", "volatile unused: Bool = false")))
    assert [(p.name, p.status) for p in idle.properties] == [(p.name, p.status) for p in resets.properties]
    assert idle.census.states == resets.census.states


def test_an_inherited_crash_warns_at_the_field_that_became_durable() -> None:
    base = "spec Base" + replaced(TEXT, ("durable heard", "volatile heard"), ("reordering", "synchronous"))
    text = "spec Repaired extends base\nrole Node\n    replace durable heard: Bool = false\n"
    loaded = load_source(Source("repaired.spec", text), read=lambda name: Source(name, base))
    assert [each.span.line for each in loaded.warnings if each.code == "Q0819" and each.span] == [3]


def test_a_crash_for_the_tests_of_a_program_has_no_warning() -> None:
    assert "Q0819" not in {each.code for each in load_source(Source("stored.spec", f"spec Stored{TEXT}")).warnings}
