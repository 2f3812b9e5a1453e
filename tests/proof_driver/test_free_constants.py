"""Sets of numbers, functions, operators and values made of strings are free in a proof, or else stay as configured."""

from dataclasses import replace

import pytest
import quorate as api
from quorate.cli import run
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.search.options import Options
from quorate.support.budget import Stopped
from quorate.tla.request import Request
from quorate.verdict import Assurance, Status

from tests.catalogue import THOROUGH
from tests.edits import replaced
from tests.tla.importing import direct_verdict_of, written
from tests.tla.random_proofs import FREE_SETTINGS, random_module_with_free_constants

pytestmark = pytest.mark.slow

OPTIONS = ProofOptions(jobs=1, explore=0.0, cache=False)
NUMBERS = r"""CONSTANT Node
ASSUME \A n \in Node : n > 0
VARIABLE best
Init == best = [n \in Node |-> n]
Next == \E n, m \in Node : best[m] > best[n] /\ best' = [best EXCEPT ![n] = best[m]]
Inv == \A n \in Node : best[n] >= n /\ best[n] > 0
-- CONSTANT Node = {1, 2, 5} INVARIANT Inv"""
VOTES = r"""CONSTANTS Voter, Quorum, Value
ASSUME \A P, Q \in Quorum : P \cap Q # {} /\ P \subseteq Voter
VARIABLE votes
Init == votes = {}
Next == \E a \in Voter, v \in Value : (\A m \in votes : m.by # a) /\ votes' = votes \cup {[by |-> a, for |-> v]}
Chosen(v) == \E Q \in Quorum : \A a \in Q : [by |-> a, for |-> v] \in votes
Inv == /\ \A m, n \in votes : m.by = n.by => m = n
       /\ \A v, w \in Value : Chosen(v) /\ Chosen(w) => v = w
Voters == {"a", "b", "c"}
Quorums == {{"a", "b"}, {"a", "c"}, {"b", "c"}}
-- CONSTANTS Voter <- Voters Quorum <- Quorums Value = {x, y} INVARIANT Inv"""
HOMES = r"""CONSTANTS Node, Key, Home, n1, n2, k1, k2
ASSUME Home \in [Key -> Node] /\ \A j, k \in Key : Home[j] = Home[k] => j = k
VARIABLE held
Init == held = [n \in Node |-> {}]
Next == \E k \in Key : held' = [held EXCEPT ![Home[k]] = @ \cup {k}]
Inv == \A n \in Node : \A j, k \in held[n] : Home[k] = n /\ j = k
Homes == k1 :> n1 @@ k2 :> n2
-- CONSTANTS Node = {n1, n2} Key = {k1, k2} n1 = n1 n2 = n2 k1 = k1 k2 = k2 Home <- Homes INVARIANT Inv"""
COSTS = r"""CONSTANTS Job, Cost(_, _)
ASSUME \A j \in Job, k \in Job : Cost(j, k) \in Nat
VARIABLE spent
Init == spent = 0
Next == \E j, k \in Job : spent' = spent + Cost(j, k)
Inv == spent >= 0
Costs(j, k) == IF j = k THEN 0 ELSE IF j = "up" THEN 2 ELSE 1
-- CONSTANTS Job = {"up", "down"} Cost <- Costs INVARIANT Inv"""
ALLOWED = r"""CONSTANTS Node, Good(_), a
ASSUME \A n \in Node : Good(n) \in BOOLEAN /\ Good(n)
VARIABLE at
Init == at \in Node
Next == at' \in Node
Inv == Good(at)
Always(n) == n = a \/ n # a
-- CONSTANTS Node = {a, b} a = a Good <- Always INVARIANT Inv"""
WEIGHTS = r"""CONSTANTS Node, Weight
ASSUME Weight \in [Node -> Nat]
VARIABLE sum
Init == sum = 0
Next == \E n \in Node : sum' = sum + Weight[n]
Inv == sum >= 0
Weights == [n \in Node |-> 2 * n]
-- CONSTANTS Node = {1, 2, 4} Weight <- Weights INVARIANT Inv"""
RING = r"""CONSTANTS Node, Ring, Boss
ASSUME Ring \in Seq(Node) /\ Boss \in Node /\ \A i \in DOMAIN Ring : Ring[i] # Boss
VARIABLE seen
Init == seen = {}
Next == \E i \in DOMAIN Ring : seen' = seen \cup {Ring[i]}
Inv == Boss \notin seen
Order == <<"b", "c", "b">>
-- CONSTANTS Node = {"a", "b", "c"} Ring <- Order Boss = "a" INVARIANT Inv"""
FAULTY = r"""CONSTANTS Faulty, Node, Leader
ASSUME Faulty \subseteq Node /\ Leader \in Node /\ Leader \notin Faulty
VARIABLE down
Init == down = {}
Next == \E n \in Node : n \in Faulty /\ down' = down \cup {n}
Inv == Leader \notin down
-- CONSTANTS Faulty = {"b"} Node = {"a", "b"} Leader = "a" INVARIANT Inv"""
BY_NUMBER = replaced(
    WEIGHTS,
    ("Node, Weight\n", "Node, Weight(_)\n"),
    (r"Weight \in [Node -> Nat]", r"\A n \in Node : Weight(n) \in Nat"),
    ("Weight[n]", "Weight(n)"),
    (r"Weights == [n \in Node |-> 2 * n]", "Weights(n) == 2 * n"),
)
KINDS = {
    "numbers": (NUMBERS, r"Node \in SUBSET Int", ("best[n] > 0", "best[n] # 3")),
    "quorums of strings": (VOTES, r"Quorum \in SUBSET (SUBSET Voter)", (r"P \cap Q # {}", "P # {}")),
    "quorums of numbers": (
        VOTES.replace('"a"', "1").replace('"b"', "2").replace('"c"', "3"),
        r"Quorum \in SUBSET (SUBSET Int)",
        (r"P \cap Q # {}", "P # {}"),
    ),
    "function": (HOMES, r"Home \in [Key -> Node]", ("=> j = k\nV", "=> TRUE\nV")),
    "function on numbers": (WEIGHTS, r"Weight \in UNION", ("-> Nat", "-> Int")),
    "operator": (COSTS, r"Cost(_, _) \in [Job -> [Job -> Int]]", (r"\in Nat", r"\in Int")),
    "predicate": (ALLOWED, r"Good(_) \in [Node -> BOOLEAN]", (r" /\ Good(n)", "")),
    "operator on numbers": (BY_NUMBER, r"Weight(_) \in UNION", (r"\in Nat", r"\in Int")),
    "sequence": (
        RING,
        r"Ring \in Seq(Node)",
        (": Ring[i] #", ": i = 1 => Ring[i] #"),
    ),
    "subset of strings": (FAULTY, r"Faulty \in SUBSET Node", (r" /\ Leader \notin Faulty", "")),
}

UNSTATED = {
    "quorums of strings": "it assumes Voter # {}",
    "quorums of numbers": r"it assumes Voter \in SUBSET Int",
    "function": "it assumes Node # {} and Key # {}",
    "function on numbers": r"it assumes Node \in SUBSET Int",
    "operator": "it assumes Job # {}",
    "predicate": "it assumes Node # {}",
    "operator on numbers": r"it assumes Node \in SUBSET Int",
}


def prove(directory, text):
    return prove_with_algorithm(ModuleTranslation(Request(written(directory, text))), OPTIONS)


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("kind", KINDS)
def test_a_constant_is_free_as_its_assumption_describes_it(kind, tmp_path):
    text, covered, _ = KINDS[kind]
    verdict = prove(tmp_path, text)
    assert verdict.assurance is Assurance.PROVED and verdict.size_limit == UNSTATED.get(kind, "")
    assert covered in " ".join(verdict.scope.sizes)


@pytest.mark.parametrize("kind", KINDS)
def test_what_is_false_for_another_allowed_value_is_proved_only_as_configured(kind, tmp_path):
    text, covered, weaker = KINDS[kind]
    verdict = prove(tmp_path, replaced(text, weaker))
    if kind == "function on numbers":  # the configured function has no proof
        assert verdict.assurance is not Assurance.PROVED or verdict.size_limit
        return
    assert verdict.assurance is Assurance.PROVED and f"{covered.split()[0].split('(')[0]}_is_" in verdict.size_limit
    assert covered not in " ".join(verdict.scope.sizes)
    assert any("for other values of" in note for note in verdict.notes)


@pytest.mark.parametrize(
    ("text", "fixed"),
    [
        (replaced(COSTS, ("spent + Cost(j, k)", 'spent + Cost(j, k) + Cost(j, "else")')), "Cost_is_Costs"),
        (replaced(BY_NUMBER, ("Weight(n)\n", "Weight(n) + Weight(7)\n")), "Weight_is_Weights"),
        (replaced(FAULTY, (r"Inv == Leader \notin", r'Inv == "a" \notin')), "Faulty_is_as_configured"),
        (replaced(NUMBERS, ("best[n] > 0", r"2 \in Node")), "Node_is_as_configured"),
        (replaced(NUMBERS, ("best[n] > 0", "Cardinality(Node) = 3")), "Node_is_as_configured"),
        (replaced(NUMBERS, ("best[n] > 0", r'ToString(Cardinality(Node)) = "3"')), "Node_is_as_configured"),
        (replaced(RING, (r"Boss \notin seen", "Len(Ring) = 3")), "Ring_is_Order"),
        (replaced(BY_NUMBER, ("sum >= 0", r"\A n \in Node : Weight(n) > n")), "Weight_is_Weights"),
    ],
    ids=["other string", "other number", "literal", "element", "size", "evaluated", "length", "definition"],
)
def test_a_proof_that_needs_the_configured_value_says_so(text, fixed, tmp_path):
    verdict = prove(tmp_path, text)
    assert verdict.assurance is Assurance.PROVED and fixed in verdict.size_limit


BETWEEN = r"""CONSTANTS Lo, Hi, W
ASSUME Lo \in Nat /\ Hi \in Nat /\ W \in [Lo..Hi -> Nat]
VARIABLES last, sum
Init == last = 1 /\ sum = 0
Next == \E j \in Lo..Hi : last' = j /\ sum' = W[j]
Inv == last > 0
Twos == [j \in Lo..Hi |-> 2]
-- CONSTANTS Lo = 1 Hi = 3 W <- Twos INVARIANT Inv"""
VOTERS = r"""CONSTANTS Voter, Node, W
ASSUME Voter \subseteq Node /\ W \in [Voter -> Nat]
VARIABLES voted, sum
Init == voted = {} /\ sum = 0
Next == \E n \in Node, v \in Voter : voted' = voted \cup {n} /\ sum' = W[v]
Inv == voted \subseteq Voter
Ones == [n \in Voter |-> 1]
-- CONSTANTS Voter = {"a", "b"} Node = {"a", "b"} W <- Ones INVARIANT Inv"""
FEW = r"""CONSTANTS N, Faulty
ASSUME N \in Nat /\ N > 0 /\ Faulty \subseteq 1..N /\ 3 * Cardinality(Faulty) < N
VARIABLE up
Init == up = N
Next == \E f \in Faulty : up = N /\ up' = up - 1
Inv == up >= 2
-- CONSTANTS N = 4 Faulty = {4} INVARIANT Inv"""
OPTIONAL = r"""CONSTANTS Node, Key, Nil, Home
ASSUME Home \in [Key -> Node \cup {Nil}]
VARIABLE at
Init == at \in Node
Next == \E k \in Key : at' = Home[k]
Inv == at # Nil
Homes == [k \in Key |-> CHOOSE n \in Node : TRUE]
-- CONSTANTS Node = {n1} Key = {k1} Nil = Nil Home <- Homes INVARIANT Inv"""


def idle_module(assumption, value, claim):
    """A module with a constant `W` of this value, and a variable `x` that is any node."""
    return f"""CONSTANTS Node, K, P, W
ASSUME {assumption}
VARIABLE x
Init == x \\in Node
Next == UNCHANGED x
Inv == {claim}
Mesh == [n \\in Node |-> Node]
Given == {value}
-- CONSTANTS Node = {{a, b}} K = 1 P <- Mesh W <- Given INVARIANT Inv"""


ONES = r"[n \in Node |-> 1]"
NARROW_TYPES = {
    "keys of each entry": idle_module(
        r"P \in [Node -> SUBSET Node] /\ \A n \in Node : W[n] \in [P[n] -> Nat]",
        rf"[m \in Node |-> {ONES}]",
        r"x \in P[x]",
    ),
    "some of the keys": idle_module(r"DOMAIN W \subseteq Node", ONES, r"x \in DOMAIN W"),
    "bounded keys": idle_module(r"\A n \in DOMAIN W : n \in Node /\ W[n] \in Nat", ONES, r"x \in DOMAIN W"),
    "union of another constant": replaced(
        OPTIONAL,
        ("Nil, Home\n", "Nil, Home, Target\nASSUME Target \\subseteq Node \\cup {Nil}\n"),
        (r"[Key -> Node \cup {Nil}]", "[Key -> Target]"),
        ("Node = {n1}", "Node = {n1, n2} Target = {n1}"),
        (r"CHOOSE n \in Node", r"CHOOSE n \in Target"),
    ),
    "assumption of an instance": r"""CONSTANTS Node, First
VARIABLE x
INSTANCE Election
-- CONSTANTS Node = {"a", "b"} First = "a" INVARIANT Inv
++ Election
CONSTANTS Node, First
ASSUME First \in Node \cup {"none"}
VARIABLE x
Init == x = First
Next == x' \in Node
Inv == x \in Node""",
    "no assumption": r"""CONSTANTS Reader, Writer
VARIABLE x
Init == x \in Writer
Next == UNCHANGED x
Inv == x \in Reader
-- CONSTANTS Reader = {"a", "b"} Writer = {"a"} INVARIANT Inv""",
    "numbers and another value": replaced(
        NUMBERS, (r"\A n \in Node : n > 0", r'Node \subseteq (Nat \ {0}) \cup {"none"}'), (r" /\ best[n] > 0", "")
    ),
    "conditional type": idle_module(r"K = 1 => W \in [Node -> Nat]", ONES, r"x \in DOMAIN W"),
    "a set that equals a sort": r"""CONSTANTS Node, Voter, W
ASSUME Voter \subseteq Node /\ W \in [Voter -> Nat]
VARIABLE x
Init == x = {}
Next == \E n \in Node : x' = x \cup {n}
Inv == x \subseteq DOMAIN W
Ones == [n \in Voter |-> 1]
-- CONSTANTS Node = {a, b} Voter = {a, b} W <- Ones INVARIANT Inv""",
    "some of the arguments": r"""CONSTANTS N, None, Parent(_)
ASSUME N \in Nat /\ \A i \in 0..N : Parent(i) \in 0..N \cup {None}
ASSUME \A i \in 1..N : Parent(i) \in 0..N
VARIABLE x
Init == x = 0
Next == \E i \in 0..N : x' = Parent(i)
Inv == x # None
Root(i) == 0
-- CONSTANTS N = 2 None = None Parent <- Root INVARIANT Inv""",
    "numbers in an instance": r"""CONSTANTS Val, Nil
VARIABLE x
INSTANCE Base
-- CONSTANTS Val = {1, 2} Nil = Nil INVARIANT Inv
++ Base
EXTENDS Integers
CONSTANTS Val, Nil
ASSUME Val \subseteq Nat \cup {Nil}
VARIABLE x
Init == x = 0
Next == x' \in Val
Inv == x # Nil""",
    "one key": idle_module(r"K \in Nat /\ K \in DOMAIN W", "<<3, 4>>", "K >= 1"),
    "enumeration of kinds": idle_module(r'W \in [Node -> {"off", "on", 1}]', ONES, "W[x] = 1"),
    "function on a range": BETWEEN,
    "operator on a range": replaced(
        BETWEEN,
        ("Hi, W\n", "Hi, W(_)\n"),
        (r"W \in [Lo..Hi -> Nat]", r"\A j \in Lo..Hi : W(j) \in Nat"),
        ("W[j]", "W(j)"),
        (r"Twos == [j \in Lo..Hi |-> 2]", "Twos(j) == 2"),
    ),
    "equal sets": VOTERS,
    "keys of a union": replaced(
        VOTERS,
        ("Voter, Node, W\n", "Old, New, Node, W\nVoter == Old \\cup New\n"),
        ('Voter = {"a", "b"} Node = {"a", "b"}', "Old = {a, b} New = {b, c} Node = {a, b, c}"),
    ),
    "empty set": FEW,
    "union of kinds": OPTIONAL,
    "condition on the kind": replaced(
        OPTIONAL, (r"Home \in [Key -> Node \cup {Nil}]", r"\A k \in Key : Home[k] # Nil => Home[k] \in Node")
    ),
}


@pytest.mark.parametrize("kind", NARROW_TYPES)
def test_the_type_of_the_configured_value_excludes_no_allowed_violation(kind, tmp_path):
    verdict = prove(tmp_path, NARROW_TYPES[kind])
    assert verdict.assurance is not Assurance.PROVED or verdict.size_limit


@pytest.mark.parametrize(
    ("assumption", "claim", "is_free"),
    [
        (r"Leader \in Node \cup {Nil}", r"Leader \in Node", False),
        (r"Leader = Nil \/ Leader \in Node", r"Leader \in Node", False),
        (r"Leader \in Node \cup {0}", r"Leader \in Node", False),
        (r"Quorum \subseteq SUBSET (Node \cup Witness)", r"\A Q \in Quorum : Q \subseteq Node", False),
        (r"\A Q \in Quorum : Q \subseteq Node \cup Witness", r"\A Q \in Quorum : Q \subseteq Node", False),
        (r"Leader \in Node /\ Leader # Nil", r"Leader \in Node", True),
        (r"\A P, Q \in Quorum : P \cap Q # {}", r"\A Q \in Quorum : Q # {}", False),
    ],
)
def test_a_constant_that_may_leave_its_sort_limits_the_proof(assumption, claim, is_free, tmp_path):
    text = f"""CONSTANTS Node, Witness, Nil, Leader, Quorum
ASSUME {assumption}
VARIABLE x
Init == x = 0
Next == x' = 1 - x
Inv == x \\in 0..1 /\\ (x = 1 => {claim})
-- CONSTANTS Node = {{a, b}} Witness = {{w}} Nil = Nil Leader = a Quorum = {{{{a, b}}}} INVARIANT Inv"""
    verdict = prove(tmp_path, text)
    assert (verdict.assurance, not verdict.size_limit) == (Assurance.PROVED, is_free)


@pytest.mark.parametrize("others", ["BOOLEAN", r"(Nat \X Nat)"])
def test_a_set_of_numbers_that_may_have_other_values_is_proved_only_for_numbers(others, tmp_path):
    text = replaced(NUMBERS, (r"\A n \in Node : n > 0", rf"Node \subseteq (Nat \ {{0}}) \cup {others}"))
    assert r"Node \in SUBSET Int" in prove(tmp_path, text).size_limit


def test_a_function_on_any_range_is_free(tmp_path):
    verdict = prove(tmp_path, replaced(BETWEEN, ("last > 0", r"last >= 0 /\ sum >= 0")))
    assert verdict.assurance is Assurance.PROVED and not verdict.size_limit


@pytest.mark.parametrize("weaker", ["n >= 0", "n # 0", "TRUE"])
def test_a_proof_that_needs_the_configured_signs_says_so(weaker, tmp_path):
    verdict = prove(tmp_path, replaced(NUMBERS, ("n > 0\n", f"{weaker}\n")))
    assert verdict.assurance is Assurance.PROVED and verdict.size_limit == r"it assumes Node \subseteq Nat \ {0}"


@pytest.mark.costly
@pytest.mark.compiler
@pytest.mark.parametrize("first", range(0, 200 if THOROUGH else 10, 10))
def test_no_search_with_other_constants_violates_what_is_proved_about_a_random_module(first, tmp_path):
    statuses = set()
    for seed in range(first, first + 10):
        texts = [random_module_with_free_constants(seed, settings) for settings in FREE_SETTINGS]
        free = ModuleTranslation(Request(written(tmp_path, texts[0]))).with_free_constants()
        verdict = free.prove(replace(OPTIONS, timeout=2.0).without_explanations())
        assert "_is_" not in verdict.size_limit, seed
        statuses |= {result.status for result in verdict.properties if result.kind == "invariant"}
        proved = {result.name for result in verdict.properties if result.status is Status.HOLDS}
        for text in texts:
            searched = direct_verdict_of(written(tmp_path, text), Options(threads=1, stop_at_first=False))
            assert not proved & {result.name for result in searched.violations}, (seed, text)
    assert Status.HOLDS in statuses and len(statuses) > 1


def test_a_set_of_numbers_is_finite_and_can_be_empty(tmp_path):
    assumptions = prove(tmp_path, NUMBERS).scope.assumptions
    assert "Node: finite" in assumptions and "Node # {}" not in assumptions


def test_a_proof_that_needs_an_element_says_so(tmp_path):
    verdict = prove(tmp_path, replaced(NUMBERS, ("Inv ==", "Inv == Node # {} /\\")))
    assert verdict.assurance is Assurance.PROVED and verdict.size_limit == "it assumes Node # {}"


def test_a_stopped_attempt_keeps_the_configured_proof(tmp_path, monkeypatch):
    def stop(*_):
        raise Stopped("time")

    monkeypatch.setattr(ModuleTranslation, "with_free_constants", stop)
    verdict = prove(tmp_path, NUMBERS)
    assert (verdict.assurance, verdict.cut) == (Assurance.PROVED, "time") and "Node_is_as" in verdict.size_limit


@pytest.mark.compiler
def test_the_lemmas_of_infer_are_tried_with_free_constants(tmp_path):
    text = replaced(
        COSTS,
        ("VARIABLE spent\nInit ==", "VARIABLES spent, copy\nInit == copy = 0 /\\"),
        ("Next ==", "Next == copy' = spent /\\"),
        ("spent >= 0", "copy <= spent /\\ copy # -1"),
    )
    found = api.load(written(tmp_path, text)).infer(jobs=1)
    assert found.proved and found.final_verdict.size_limit == UNSTATED["operator"]


def test_a_setting_that_is_a_formula_of_other_constants_is_printed(tmp_path, capsys):
    text = replaced(
        NUMBERS,
        ("CONSTANT Node\nASSUME \\A n \\in Node : n > 0", "CONSTANTS Node, N\nNodes == 1..N"),
        ("Node = {1, 2, 5}", "Node <- Nodes N = 2"),
    )
    assert run(["prove", written(tmp_path, text), "--jobs", "1"]) == 0
    shown = capsys.readouterr().out
    assert "it assumes Node = 1..N" in shown and "Node_is_Nodes" not in shown


@pytest.mark.parametrize(
    ("start", "claim"),
    [
        (r"x \in Node", "x >= 0"),
        (r"\E n \in Node : x = n", "x >= 0"),
        (r"x \in SUBSET Node", r"\A n \in x : n >= 0"),
        (r"x \in [Node -> Node]", r"\A n \in Node : x[n] >= 0"),
        (r"x \in [at : Node]", "x.at >= 0"),
        (r"x \in {Ring[i] : i \in DOMAIN Ring}", "x >= 0"),
        (r"x \in {Ring}", "Len(x) <= 2"),
    ],
)
def test_the_initial_states_have_the_numbers_that_only_another_value_has(start, claim, tmp_path):
    text = f"""CONSTANTS Node, Ring
ASSUME Ring \\in Seq(Int) /\\ \\A n \\in Node : n < 9
VARIABLE x
Init == {start}
Next == x' = x
Inv == {claim}
Pair == <<4, 5>>
-- CONSTANTS Node = {{1, 3}} Ring <- Pair INVARIANT Inv"""
    free = ModuleTranslation(Request(written(tmp_path, text))).with_free_constants()
    statuses = {result.name: result.status for result in free.prove(OPTIONS).properties}
    assert statuses["Inv"] is not Status.HOLDS
