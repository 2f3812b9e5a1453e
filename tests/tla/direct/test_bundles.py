"""The variable that most actions change is stored alone, so a state needs no new tuple of variables."""

import pytest
from quorate.search.options import Options
from quorate.tla.direct.search.safety import FinishedSearch

from tests.tla.importing import direct_verdict_of, result_of, written

pytestmark = pytest.mark.compiler


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("has_view", [False, True])
@pytest.mark.parametrize("position", [0, 5, 12])
def test_only_the_busiest_variable_is_new_in_each_state(position, has_view, tmp_path, monkeypatch):
    flags = [f"f{i}" for i in range(12)]
    names = ", ".join([*flags[:position], "sent", *flags[position:]])
    text = rf"""VARIABLES {names}
Init == sent = {{}} /\ {" /\\ ".join(f"{each} = 0" for each in flags)}
Send == \E m \in 1..8 : sent' = sent \cup {{m}} /\ UNCHANGED <<{", ".join(flags)}>>
Switch == sent' = sent \cup {{1}} /\ {" /\\ ".join(f"{each}' = {n}" for n, each in enumerate(flags))}
Next == Send \/ Switch
View == <<{names}>>
Inv == f11 = 11 * f1 /\ f6 = 6 * f1 /\ f0 = 0
-- INVARIANT Inv {"VIEW View" * has_view}"""
    from_memory, words = FinishedSearch.from_memory, []

    def count_words(runtime, search, end):
        words.append(len({*memoryview(search.states(range(search.counts().states))).cast("I")}))
        return from_memory(runtime, search, end)

    monkeypatch.setattr(FinishedSearch, "from_memory", count_words)
    assert result_of(direct_verdict_of(written(tmp_path, text), Options(threads=1, symmetry=False))) == str(256 + 128)
    assert 256 < words[0] < 256 + 20
