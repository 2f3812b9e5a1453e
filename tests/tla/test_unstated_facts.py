"""The last line of a proof names each fact about a constant that the proof needs and no assumption implies."""

import json
from contextlib import suppress

import pytest
from quorate.cli import run
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove.options import ProofOptions
from quorate.source import SpecError
from quorate.tla.loading import LoadedModule
from quorate.tla.proof_mapping.scope import describe_size_limit
from quorate.tla.request import Request
from quorate.verdict import Status

from tests.catalogue import THOROUGH
from tests.tla.importing import written
from tests.tla.random_proofs import OTHER_TYPES, random_module_with_assumptions

pytestmark = pytest.mark.slow

CONSTANTS = "CONSTANTS Node, Key, Lead, Some, Quorum, Nil, Gone, N, Flag, a, b\n"
SETTINGS = (
    "Node = {a, b} Key = {k} Lead = a Some = {a} Quorum = {{a, b}} Nil = Nil Gone = Gone N = 2 Flag = TRUE a = a b = b"
)
LEAD, SOME, QUORUM = r"Lead \in Node", r"Some \in SUBSET Node", r"Quorum \in SUBSET (SUBSET Node)"
NUMBER, FILLED, APART = r"N \in Int", "Node # {}", r"Key \cap Node = {}"


def module(statements, claim, others=""):
    steps = f"VARIABLE x\nInit == x = 0\nNext == x' = 1 - x\nInv == x = 1 => ({claim})\n"
    return f"{CONSTANTS}{statements}\n{steps}-- CONSTANTS {SETTINGS} INVARIANT Inv\n{others}"


def limits_of(directory, text):
    proof = ModuleTranslation(Request(written(directory, text)))
    printer = proof.verdict_translator().printer
    limit = describe_size_limit("", proof.spec, proof.runs, printer, proof.module, is_saved=False)
    parts = limit.removeprefix("it assumes ").split(" and ") if limit else []
    return [part[1:-1] if part.startswith("(") else part for part in parts]


@pytest.mark.parametrize(
    ("assumption", "claim", "limit"),
    [
        (r"N \in Nat \cup {Nil}", "N # Nil", NUMBER),
        (r"N = Nil \/ N > 0", "N # Nil", NUMBER),
        (r"Flag => N \in Nat", r"N \in Int", NUMBER),
        (r"\A n \in Some : N \in Nat", r"N \in Int", NUMBER),
        (r"Flag \in BOOLEAN \cup {Nil}", "Flag # Nil", r"Flag \in BOOLEAN"),
        (r"Lead \in Node \cup {-1}", LEAD, LEAD),
        (r"Lead \in Node \cup {<<>>}", LEAD, LEAD),
        (r"Lead \in Node \cup STRING", LEAD, LEAD),
        (r"Lead \in Node \/ Lead = 0", LEAD, LEAD),
        (r"Lead \in Some /\ Some \subseteq {Lead}", LEAD, LEAD),
        (r"Some \subseteq Node \cup Key", r"Some \subseteq Node", SOME),
        (r"\A P, Q \in Quorum : P \cap Q # {}", r"UNION Quorum \subseteq Node", QUORUM),
        (r"a # b", r"a \in Node", r"a \in Node"),
        (r"{a, b} \subseteq Node", "a # b", "a # b"),
        ("IsFiniteSet(Node)", FILLED, FILLED),
        (r"Some \subseteq Node", FILLED, FILLED),
        (r"N \in Nat /\ Cardinality(Node) >= N", FILLED, FILLED),
        (r"\A Q \in Quorum : Q \subseteq Node /\ Q # {}", FILLED, FILLED),
        (r"Node # {} \/ Key # {}", FILLED, FILLED),
        (r"Node # {} /\ Key # {}", r"\A n \in Node : n \notin Key", APART),
        (r"Some \subseteq Node /\ Some \cap Key = {}", APART, APART),
        (r"\E n \in Node : n \notin Key", APART, APART),
        (FILLED, r"Nil \notin Node", r"Nil \notin Node"),
        (FILLED, r'"none" \notin Node', r'"none" \notin Node'),
        (FILLED, r"\A n \in Node : n \notin Nat", r"Node \cap Int = {}"),
        (FILLED, r"<<>> \notin Node", "Node has only model values"),
        (r"Nil \notin Key", "Nil # Gone", "Gone # Nil"),
        (r"Nil \notin Nat", "Nil # -1", r"Nil \notin Int"),
        (r"Nil # Gone", r"Nil \notin Seq(Nat)", "Nil is a model value"),
        (r"Nil # Gone", "[[f |-> 0] EXCEPT ![Nil] = 1].f = 0", 'Nil # "f"'),
        (r"Nil # Gone", "[<<0, TRUE>> EXCEPT ![Nil] = 1][1] = 0", r"Nil \notin Int"),
        (r"Nil # Gone", "[[f |-> 0] EXCEPT ![Nil] = 1, ![Gone] = 2, !.f = @].f = 0", 'Nil # "f"'),
        (FILLED, r"[n \in Node |-> 0] # [f |-> 0]", "Node has only model values"),
        (FILLED, r"[n \in Node |-> 0] \notin {[f |-> 0], [f |-> 1]}", "Node has only model values"),
        (FILLED, r"[n \in Node |-> 0] \notin [f : Nat]", "Node has only model values"),
        (r"Nil # Gone", "(Nil :> 0) # [f |-> 0]", "Nil is a model value"),
        (r"Nil # Gone", "LET B == INSTANCE Bags IN ~B!IsABag(IF x = 1 THEN Nil ELSE <<1>>)", "Nil is a model value"),
    ],
)
def test_a_fact_that_no_assumption_implies_is_a_limit(assumption, claim, limit, tmp_path):
    assert limit in limits_of(tmp_path, module(f"ASSUME {assumption}", claim))


@pytest.mark.parametrize(
    ("assumption", "claim"),
    [
        ("TRUE", rf"{LEAD} /\ {APART} /\ N # Nil"),
        (r"N > 0 /\ Flag", r"N \in Int /\ Flag"),
        (r"(N = 2 \/ N \in {3, 4}) /\ Flag = TRUE", r"N \in Int /\ Flag"),
        (r"Cardinality(Node) = N /\ N \in Nat \ {0}", "N > 0"),
        (r"N \in Nat /\ 2 * Cardinality(Node) > N", FILLED),
        (r"Lead \in Some /\ Some \subseteq Node", LEAD),
        (r"Quorum # {} /\ \A P, Q \in Quorum : Q \subseteq Node /\ P \cap Q # {}", r"{} \notin Quorum"),
        (r"LET Has(S, e) == e \in S IN Has(Node, Lead)", LEAD),
        (r"Node # {} /\ Key # {}", r"[k \in Key |-> Node] # [k \in Key |-> {}]"),
        (r"Node # {} /\ Key # {} /\ Node \cap Key = {}", APART),
        (r"Node # {} /\ Key # {} /\ \A n \in Node, k \in Key : n # k", APART),
        (r"Node # {} /\ Key # {} /\ Nil \notin Node \cup Key", r"Nil \notin Node /\ Nil \notin Key"),
        (r"a \in Node /\ b \in Node /\ Cardinality({a, b}) = 2", "a # b"),
        (r'Nil \notin Int \cup {"x"}', r'Nil # 0 /\ Nil # "x"'),
    ],
)
def test_a_fact_that_the_assumptions_imply_is_no_limit(assumption, claim, tmp_path):
    assert limits_of(tmp_path, module(f"ASSUME {assumption}", claim)) == []


@pytest.mark.parametrize(("among", "limits"), [("S", []), (r"S \cup {0}", [LEAD])])
@pytest.mark.parametrize(
    "statements",
    [
        "AXIOM Lead \\in Among(Node)",
        "ASSUMPTION Typed == Lead \\in Among(Node)",
        "INSTANCE Base WITH All <- Node, One <- Lead",
        "Part == INSTANCE Base WITH All <- Node \\cup {}, One <- Lead\nASSUME Part!Used",
    ],
)
def test_each_kind_of_assumption_is_read(statements, among, limits, tmp_path):
    base = f"++ Base\nCONSTANTS All, One\nUsed == TRUE\nASSUME LET S == All IN One \\in {among}"
    found = limits_of(tmp_path, module(f"Among(S) == {among}\n{statements}", LEAD, base))
    assert [limit for limit in found if "Int" not in limit] == limits


@pytest.mark.parametrize(
    ("statements", "use"),
    [
        ("Part(n) == INSTANCE Base WITH One <- n, Least <- 0", "Part(Lead)!Used"),
        ("Part(n) == INSTANCE Outer WITH One <- n, Least <- 0", "Part(Lead)!Inner!Used"),
        ("", "LET Part == INSTANCE Base WITH One <- Lead, Least <- 0 IN Part!Used"),
        ("Part == INSTANCE Base WITH One <- Lead, Least <- 5", "Part!Used"),
    ],
    ids=["parameter", "nested", "local", "false"],
)
def test_a_conditional_or_false_assumption_of_an_instance_implies_nothing(statements, use, tmp_path):
    constants = "CONSTANTS Node, One, Least, N\n"
    base = f"++ Base\nEXTENDS Integers\n{constants}Used == TRUE\nASSUME One \\in Node /\\ N > Least\n"
    outer = f"++ Outer\n{constants}Inner == INSTANCE Base"
    assumed = f"ASSUME Lead \\in Node \\cup {{Nil}}\n{statements}"
    assert LEAD in limits_of(tmp_path, module(assumed, rf"{LEAD} /\ (Lead # Nil => {use})", base + outer))


def test_an_assumption_that_cannot_be_read_may_name_each_constant(tmp_path):
    assert LEAD in limits_of(tmp_path, module(r"AXIOM \E v : Lead = v", LEAD))


@pytest.mark.parametrize(
    ("excluded", "limits"), [("Key", [r"None \notin Node"]), ("Node", []), (r"Key \cup Node", []), ("All", [])]
)
def test_a_chosen_value_is_only_outside_of_the_set_that_its_definition_names(excluded, limits, tmp_path):
    statements = f"ASSUME {FILLED}\nAll == Key \\cup Node\nNone == CHOOSE v : v \\notin {excluded}"
    assert limits_of(tmp_path, module(statements, r"None \notin Node", "-- CONSTANT None = None")) == limits


def test_a_chosen_value_of_an_instance_is_not_outside_of_the_set_that_has_that_name_in_the_root(tmp_path):
    base = "++ Base\nCONSTANT Node\nNone == CHOOSE v : v \\notin Node"
    statements = f"ASSUME {FILLED}\nINSTANCE Base WITH Node <- Key"
    text = module(statements, r"None \notin Node", f"-- CONSTANT None = None\n{base}")
    assert limits_of(tmp_path, text) == [r"None \notin Node"]


@pytest.mark.parametrize(
    ("statements", "claim", "code"),
    [
        ("AXIOM N > 0", "N > 0", 4),
        (r"AXIOM \E n \in Nat : N = n + 1", "N > 0", 4),
        ("INSTANCE Base WITH Size <- N", "N > 0", 4),
        ("Part == INSTANCE Base WITH Size <- N", r"Part!Used /\ N > 0", 4),
        ("AXIOM N > 0", r"N <= 0 \/ N > 1", 1),
        ("AXIOM N > 5", "N > 0", 1),
    ],
)
def test_a_run_is_no_violation_if_an_untested_assumption_excludes_its_constants(statements, claim, code, tmp_path):
    base = "++ Base\nEXTENDS Integers\nCONSTANT Size\nUsed == TRUE\nASSUME Size > 0"
    assert run(["prove", written(tmp_path, module(statements, claim, base)), "--jobs=1", "--full"]) == code


def test_infer_assumes_an_order_that_only_an_axiom_states(tmp_path):
    steps = "VARIABLE x\nInit == x = 0\nNext == x < Low /\\ x' = x + 1\nInv == x < Size"
    text = f"CONSTANTS Low, Size\nAXIOM Low < Size\n{steps}\n-- CONSTANTS Low = 1 Size = 3 INVARIANT Inv"
    assert run(["infer", written(tmp_path, text), "--jobs=1", "--write"]) == 0
    assert "ASSUME Low < Size" in (tmp_path / "MainProved.tla").read_text()


@pytest.mark.parametrize("saved", [f"ASSUME {LEAD}", rf"ASSUME N > 0 /\ {LEAD}", f"AXIOM {LEAD}"])
def test_a_fact_that_only_a_saved_proof_assumes_is_a_limit(saved, tmp_path, capsys):
    written(tmp_path, module(r"ASSUME Lead \in Node \cup {Nil} /\ Nil \notin Node", LEAD))
    path = tmp_path / "MainProved.tla"
    path.write_text(f"---- MODULE MainProved ----\n\\* quorate: prove --config Main.cfg\nEXTENDS Main\n{saved}\n====\n")
    assert run(["prove", str(path), "--jobs=1"]) == 0
    assert f" {LEAD};" in capsys.readouterr().out


def test_the_last_line_and_json_have_the_limit(tmp_path, capsys):
    path = written(tmp_path, module(r"ASSUME Lead \in Node \cup {Nil} /\ Nil \notin Node", LEAD))
    assert run(["prove", path, "--jobs=1"]) == 0
    assert f"proved, but it assumes {LEAD};" in capsys.readouterr().out
    assert run(["prove", path, "--jobs=1", "--json"]) == 0
    assert json.dumps(f"it assumes {LEAD}") in capsys.readouterr().out


def value_with(path, setting, formula):
    """The value of a formula with one other setting, or None if an assumption is false or it has no value."""
    with suppress(SpecError):
        loaded = LoadedModule(Request(path, overrides=dict([setting])), is_reloaded=True)
        return loaded.reference.value(loaded.define_expression("test", formula).text, {})
    return None


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize("first", range(0, 200 if THOROUGH else 8, 4))
def test_no_configuration_within_the_limits_violates_what_is_proved_about_a_random_module(first, tmp_path):
    options, excluded = ProofOptions(jobs=1, explore=0.0, cache=False).without_explanations(), 0
    for seed in range(first, first + 4):
        text, named = random_module_with_assumptions(seed)
        verdict = ModuleTranslation(Request(path := written(tmp_path, text))).prove(options)
        proved = [x.name for x in verdict.properties if x.kind == "invariant" and x.status is Status.HOLDS]
        holds = " /\\ ".join(["TRUE", *(name.replace("I", "True") for name in proved)])
        limits = verdict.size_limit.removeprefix("it assumes ").replace(" and ", " /\\ ") or "TRUE"
        for setting in (setting for setting in OTHER_TYPES if setting[0] in named):
            if value_with(path, setting, f"Assumed => {holds}") is False:
                assert value_with(path, setting, limits) is False, (seed, setting, verdict.size_limit, text)
                excluded += 1
    assert excluded
