"""Common idioms of TLA+ are imported in a form that the prover handles, and keep their meaning."""

from pathlib import Path

import pytest
from quorate.cli import run
from quorate.infer.repair import repair
from quorate.verdict import Assurance

from tests.edits import replaced
from tests.infer.test_designs import fails_an_obligation
from tests.infer.test_lemma_search import OPTIONS
from tests.prove.proving import spec, verdict
from tests.tla.importing import result_of, verdict_of, written


def imported(directory: Path, module: str) -> str:
    out = directory / "main.spec"
    out.unlink(missing_ok=True)
    assert run(["import", written(directory, module), "--unbounded", "--quiet", "--out", str(out)]) == 0
    return out.read_text()


TILLS = r"""CONSTANT Till
VARIABLES cash, total
RECURSIVE Sum(_, _)
Sum(f, S) == IF S = {} THEN 0 ELSE LET x == CHOOSE y \in S : TRUE IN f[x] + Sum(f, S \ {x})
Init == cash = [t \in Till |-> 0] /\ total = 0
Next == \E t \in Till : cash[t] < 2 /\ cash' = [cash EXCEPT ![t] = @ + 1] /\ total' = total + 1
Adds == total = Sum(cash, Till)
-- CONSTANT Till = {a, b} INVARIANT Adds
"""


@pytest.mark.parametrize(
    ("old", "new", "is_sum", "result"),
    [
        (r"f[x] + Sum(f, S \ {x})", r"Sum(f, S \ {x}) + f[x]", True, "9"),
        ("f[x] +", "2 * f[x] +", True, "violated"),
        ("f[x] +", "f[x] * Cardinality(S) +", False, "violated"),
        ("THEN 0", "THEN 1", True, "violated"),
        ("f[x] +", "f[x] -", False, "violated"),
        (r"Sum(f, S \ {x})", r"Sum([t \in Till |-> 0], S \ {x})", False, "violated"),
        (r"S \ {x}", r"S \ {y \in S : f[y] = f[x]}", False, "violated"),
        ("f[x] +", r"f[CHOOSE y \in S : \A z \in S : f[z] <= f[y]] +", False, "violated"),
    ],
)
def test_a_recursion_is_a_sum_only_if_it_adds_each_element_once(old, new, is_sum, result, tmp_path):
    module = replaced(TILLS, (old, new))
    assert ("decreases" not in imported(tmp_path, module)) is is_sum
    assert result_of(verdict_of(written(tmp_path, module))) == result


@pytest.mark.slow
def test_a_recursive_sum_is_proved_and_its_mutant_is_not(tmp_path):
    assert verdict(imported(tmp_path, TILLS)).assurance is Assurance.PROVED
    assert fails_an_obligation(imported(tmp_path, replaced(TILLS, ("total + 1", "total + cash[t] + 1"))))


MAIL = r"""VARIABLES msgs, n
Init == msgs = {[type |-> "ask", id |-> 1], [type |-> "tell"]} /\ n = 0
Late == msgs
Next == n < 80 /\ n' = n + 1 /\ msgs' = IF n = 70 THEN Late ELSE msgs
OneTell == Cardinality({m \in msgs : m.type = "tell"}) = 1
-- INVARIANT OneTell
"""


def test_a_tag_names_the_only_record_that_has_it(tmp_path):
    assert "m.type == tell and m is Tell" in imported(tmp_path, MAIL)
    assert result_of(verdict_of(written(tmp_path, MAIL))) == "81"


@pytest.mark.parametrize(
    "late",
    [
        r'msgs \cup {[type |-> "tell", id |-> 2]}',
        r'msgs \cup [type : {"tell"}, id : {2}]',
        r"msgs \cup {[type |-> m.type, id |-> 2] : m \in msgs}",
        r'{[m EXCEPT !.type = "tell"] : m \in msgs}',
        r'{[type |-> "tell"] @@ m : m \in msgs}',
    ],
)
def test_a_tag_is_found_in_each_record_that_gets_it(late, tmp_path):
    module = replaced(MAIL, ("Late == msgs", f"Late == {late}"))
    assert result_of(verdict_of(written(tmp_path, module))) == "violated"


SERVER = r"""CONSTANT Client
VARIABLES pc, open
Init == pc = [p \in Client \cup {3} |-> "idle"] /\ open = FALSE
Move(p, from, to) == pc[p] = from /\ pc' = [pc EXCEPT ![p] = to]
Open == Move(3, "idle", "serving") /\ open' = TRUE
Drain == Move(3, "serving", "draining") /\ open' = FALSE
Stop == Move(3, "draining", "done") /\ UNCHANGED open /\ \A c \in Client : pc[c] = "idle"
Call(c) == open /\ Move(c, "idle", "calling") /\ UNCHANGED open
Return(c) == Move(c, "calling", "idle") /\ UNCHANGED open
Next == Open \/ Drain \/ Stop \/ \E c \in Client : Call(c) \/ Return(c)
Served == \A c \in Client : pc[c] = "calling" => pc[3] # "done"
-- CONSTANT Client = {a, b} INVARIANT Served
"""


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_lemmas_about_processes_of_two_kinds_are_found(tmp_path):
    found = repair(spec(imported(tmp_path, SERVER)), OPTIONS)
    assert found.proved
    assert fails_an_obligation(replaced(found.patch.text, ("open := false", "open := true")))


GRANTS = r"""CONSTANTS Member, Plan, Majority
ASSUME \A P, Q \in Majority : P \cap Q # {}
VARIABLES backs, adopted
Init == backs = [m \in Member, p \in Plan |-> FALSE] /\ adopted = {}
Back(m, p) == (\A q \in Plan : ~backs[m, q]) /\ backs' = [backs EXCEPT ![m, p] = TRUE] /\ UNCHANGED adopted
Adopt(p) == \E Q \in Majority : (\A m \in Q : backs[m, p]) /\ adopted' = adopted \cup {p} /\ UNCHANGED backs
Next == \E p \in Plan : Adopt(p) \/ \E m \in Member : Back(m, p)
OnePlan == \A p, q \in adopted : p = q
-- CONSTANTS Member = {a, b, c} Plan = {x, y} Majority = {{a, b}, {a, c}, {b, c}} INVARIANT OnePlan
"""


@pytest.mark.costly
def test_a_function_on_a_product_of_sorts_is_a_total_map(tmp_path):
    assert "state backs: Map[BacksKey, Bool] = [m_p in BacksKey -> false]" in imported(tmp_path, GRANTS)


@pytest.mark.slow
@pytest.mark.compiler
def test_lemmas_about_a_constant_set_of_quorums_are_found(tmp_path):
    found = repair(spec(imported(tmp_path, GRANTS)), OPTIONS)
    assert found.proved and "in Majority" in "".join(found.patch.text.split("lemma")[1:])
    assert fails_an_obligation(replaced(found.patch.text, ("forall m in Q:", "exists m in Q:")))


PARCELS = r"""CONSTANTS Depot, Parcel, Truck
VARIABLES stock, loads
Init == stock \in [Depot -> SUBSET Parcel] /\ loads = {} /\ \A p \in Parcel : \E d \in Depot : p \in stock[d]
Load(d, p, t) == /\ p \in stock[d] /\ stock' = [stock EXCEPT ![d] = @ \ {p}]
                 /\ \E e \in Depot : loads' = loads \cup {[to |-> e, parcel |-> p, truck |-> t]}
Unload(l) == loads' = loads \ {l} /\ stock' = [stock EXCEPT ![l.to] = @ \cup {l.parcel}]
Next == (\E d \in Depot, p \in Parcel, t \in Truck : Load(d, p, t)) \/ \E l \in loads : Unload(l)
NoneLost == loads = {} => \A p \in Parcel : \E d \in Depot : p \in stock[d]
-- CONSTANTS Depot = {a, b} Parcel = {x, y} Truck = {t1, t2} INVARIANT NoneLost
"""


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.compiler
def test_a_lemma_says_that_a_set_has_some_record_about_an_element(tmp_path):
    found = repair(spec(imported(tmp_path, PARCELS)), OPTIONS)
    assert found.proved
    assert fails_an_obligation(replaced(found.patch.text, (" union {l.parcel}", "")))
