"""An `EXCEPT` on a field that its record never has is an error once a search evaluates it, and a warning before."""

from pathlib import Path

import pytest
from quorate.cli import run
from quorate.source import Severity
from quorate.tla.mistakes import shapes

from tests.tla.diagnosing import diagnostics_of
from tests.tla.importing import written

NODES = r"""CONSTANTS Node, HasLease, Keys
VARIABLES node, msgs, log
Init == /\ node = [n \in Node |-> [role |-> "follower", vote |-> [term |-> 0]]]
        /\ msgs = {} /\ log = <<>>
Send == msgs' = msgs \cup {[type |-> "ask", src |-> 1]} /\ UNCHANGED <<node, log>>
Write == Len(log) < 2 /\ log' = Append(log, [done |-> FALSE]) /\ UNCHANGED <<node, msgs>>
SetNode(new) == node' = new /\ UNCHANGED <<msgs, log>>
SetMsgs(new) == msgs' = new /\ UNCHANGED <<node, log>>
SetLog(new) == log' = new /\ UNCHANGED <<node, msgs>>
Put(r, key, value) == [r EXCEPT ![key] = value]
-- CONSTANTS Node = {a, b} HasLease = FALSE Keys = {"k"}
"""
NEXT = "\nNext == Send \\/ Write \\/ \\E n \\in Node : Act(n)\n"
MISSPELT = {
    'Act(n) == SetNode([node EXCEPT ![n].rol = "leader"])': ("rol", "did you mean `role`?"),
    'Act(n) == SetNode([node EXCEPT ![n]["rol"] = "leader"])': ('"rol"', "did you mean `role`?"),
    'Act(n) == SetNode([node EXCEPT ![n] = [@ EXCEPT !.rol = "leader"]])': ("rol", "did you mean `role`?"),
    'Act(n) == SetNode([node EXCEPT ![n].role = "leader", ![n].vote.trem = 1])': ("trem", "did you mean `term`?"),
    "Act(n) == SetNode([node EXCEPT ![n].term = 1])": ("term", "`!.vote.term`"),
    'Act(n) == SetNode([node EXCEPT !.role = "leader"])': ("role", "`![key].role`"),
    "Act(n) == SetNode([node EXCEPT ![n].src = 2])": ("src", "use one of `role`, `vote`"),
    r'Act(n) == SetNode([m \in Node |-> [node[m] EXCEPT !.rol = "leader"]])': ("rol", "`role`"),
    'Up(r) == [r EXCEPT !.rol = "leader"]\nAct(n) == SetNode([node EXCEPT ![n] = Up(@)])': ("rol", "`role`"),
    'Act(n) == SetNode([node EXCEPT ![n] = Put(Put(@, "role", "x"), "rol", "y")])': ("key", "`role`"),
    "Act(n) == SetLog([log EXCEPT ![1].don = TRUE]) /\\ log # <<>>": ("don", "`done`"),
    "Act(n) == log # <<>> /\\ SetLog(Tail(log) \\o <<[Head(log) EXCEPT !.don = TRUE]>>)": ("don", "`done`"),
    r'Act(n) == \E m \in msgs : m.type = "ask" /\ SetMsgs({[m EXCEPT !.scr = 2]})': ("scr", "`src`"),
    r"Act(n) == SetMsgs({[m EXCEPT !.scr = 2] : m \in {x \in msgs : x.src = 1}})": ("scr", "`src`"),
    "Map(F(_), S) == {F(x) : x \\in S}\nAct(n) == SetMsgs(Map(LAMBDA m : [m EXCEPT !.scr = 2], msgs))": (
        "scr",
        "`src`",
    ),
    "RECURSIVE All(_)\nAll(s) == IF s = <<>> THEN s ELSE <<[Head(s) EXCEPT !.don = TRUE]>> \\o All(Tail(s))\n"
    "Act(n) == SetLog(All(log))": ("don", "`done`"),
    r'Act(n) == \E r \in [role : {"a"}] : SetNode([node EXCEPT ![n] = [r EXCEPT !.rol = "b"]])': ("rol", "`role`"),
    r'Act(n) == SetMsgs({[[f \in {"src", "dst"} |-> 0] EXCEPT !.scr = 1]})': ("scr", "`src`"),
    r"Act(n) == SetMsgs({[[k \in Keys |-> [role |-> 0]] EXCEPT !.role = 1]})": ("role", "`![key].role`"),
    r"Act(n) == SetMsgs({[[all |-> [k \in Keys |-> [role |-> 0]], role |-> 1] EXCEPT !.all.role = 1]})": (
        "role",
        "`![key].role`",
    ),
    # these tests of the domain do not guard it
    r'Act(n) == SetNode([node EXCEPT ![n].rol = 1]) /\ DOMAIN node[n] # {} /\ node[n].role \in {"follower", "rol"}': (
        "rol",
        "`role`",
    ),
    r'Act(n) == (DOMAIN node[n] = {"rol"} /\ SetNode(node)) \/ SetNode([node EXCEPT ![n].rol = 1])': ("rol", "`role`"),
    'Act(n) == SetNode([node EXCEPT ![n].rol = 1])\nInv == \\A n \\in Node : DOMAIN node[n] # {"rol"}\n'
    "-- INVARIANT Inv": ("rol", "`role`"),
    r"Act(n) == \E m \in DOMAIN node : SetNode([node EXCEPT ![m].rol = 1])": ("rol", "`role`"),
    r"Act(n) == Cardinality(Node) > 1 /\ SetNode([node EXCEPT ![n].rol = 1])": ("rol", "`role`"),
    "I == INSTANCE Part WITH v <- node\nAct(n) == I!Step(n) /\\ UNCHANGED <<msgs, log>>": ("rol", "`role`"),
}
PART = '++ Part\nVARIABLE v\nStep(n) == v\' = [v EXCEPT ![n].rol = "leader"]\n'
EVALUATED = [
    "Act(n) == SetNode(IF Len(log) = 2 THEN [node EXCEPT ![n].rol = 1] ELSE node)",
    r"Act(n) == (Len(log) > 2 /\ SetNode([node EXCEPT ![n].rol = 1])) \/ SetNode([node EXCEPT ![n].rol = 1])",
    r"Act(n) == (log # <<>> /\ SetLog([log EXCEPT ![1].done = TRUE])) \/ SetNode([node EXCEPT ![n].done = TRUE])",
    "Act(n) == FALSE\nInv == \\A n \\in Node : [node[n] EXCEPT !.rol = 1] = node[n]\n-- INVARIANT Inv",
]
CORRECT = [
    'Act(n) == SetNode([node EXCEPT ![n].role = "leader", ![n].vote.term = 1])',
    # another step adds the field
    'Act(n) == SetNode([node EXCEPT ![n].lease = 1]) \\/ SetNode([node EXCEPT ![n] = ("lease" :> 0) @@ @])',
    "Act(n) == SetNode([node EXCEPT ![n].lease = 1]) \\/ SetNode([node EXCEPT ![n] = [lease |-> 0]])",
    "Act(n) == SetNode([node EXCEPT ![n].lease = 1]) \\/ node' \\in [Node -> [lease : {0}]]",
    "Is(a, b) == a = b\n"
    "Act(n) == SetLog([log EXCEPT ![1].x = 1]) \\/ (Is(log', <<[x |-> 0]>>) /\\ UNCHANGED <<node, msgs>>)",
    "RECURSIVE Give(_, _)\nGive(v, k) == IF k = 0 THEN v' = <<[x |-> 0]>> ELSE Give(v, k - 1)\n"
    "Act(n) == SetLog([log EXCEPT ![1].x = 1]) \\/ (Give(log, 1) /\\ UNCHANGED <<node, msgs>>)",
    'Act(n) == SetLog([log EXCEPT ![1].ab = 1]) \\/ SetLog(<<("a" \\o "b") :> 0>>)',
    "Act(n) == SetNode([node EXCEPT ![n].lease = 1]) \\/ (HasLease /\\ SetNode([node EXCEPT ![n] = [lease |-> 0]]))",
    # a guard excludes the variant
    r'Act(n) == \E m \in msgs : m.type = "grant" /\ SetMsgs({[m EXCEPT !.until = 2]})',
    r'Act(n) == \E m \in msgs : SetMsgs({[m EXCEPT !.until = 2]}) /\ m.type \in {"grant", "renew"}',
    r'Act(n) == \E m \in {x \in msgs : x.type = "grant"} : SetMsgs({[m EXCEPT !.until = 2]})',
    r'Act(n) == \E m \in msgs : SetMsgs({CASE m.type # "grant" -> m [] OTHER -> [m EXCEPT !.until = 2]})',
    r"Act(n) == \E m \in msgs : m.src > 1 /\ SetMsgs({[m EXCEPT !.until = 2]})",
    r'Act(n) == "lease" \in DOMAIN node[n] /\ SetNode([node EXCEPT ![n].lease = 1])',
    r'Act(n) == (\E f \in DOMAIN node[n] : f = "lease") /\ SetNode([node EXCEPT ![n].lease = 1])',
    "Act(n) == HasLease /\\ SetNode([node EXCEPT ![n].lease = 1])",
    'Add(r, k) == IF k \\in DOMAIN r THEN Put(r, k, 1) ELSE r @@ (k :> 1)\nAct(n) == SetMsgs({Add([a |-> 0], "b")})',
    "If(c, a, b) == IF c THEN a ELSE b\nAct(n) == SetNode(If(HasLease, [node EXCEPT ![n].lease = 1], node))",
    # a guard about the constants is false
    r'Act(n) == Keys \ {"k"} # {} /\ SetMsgs({[[v |-> 0] @@ [f \in Keys \ {"k"} |-> 0] EXCEPT !.lease = 1]})',
    "Act(n) == SetNode(IF Cardinality(Keys) > 1 THEN [node EXCEPT ![n].lease = 1] ELSE node)",
    r"Act(n) == Cardinality(Node) > 2 /\ SetNode([node EXCEPT ![n].lease = 1])",
    r"Act(n) == \E k \in Keys : \E other \in Keys \ {k} : SetNode([node EXCEPT ![n].lease = 1])",
    'On(n, S) == S # {} /\\ SetNode([node EXCEPT ![n].lease = 1])\nAct(n) == On(n, Keys \\ {"k"})',
    "On(n, k) == k > 2 /\\ SetNode([node EXCEPT ![n].lease = 1])\nAct(n) == On(n, Cardinality(Node))",
    # one of the uses of an operator has the field
    "Clear(r) == [r EXCEPT !.src = 0]\nAct(n) == SetMsgs({Clear(m) : m \\in msgs} \\cup {Clear([type |-> 1])})",
    "Unused == [node EXCEPT !.rol = 1]\nAct(n) == FALSE",
]
NEVER_EVALUATED = [
    r'Act(n) == DOMAIN node[n] # {"role", "vote"} /\ SetNode([node EXCEPT ![n].lease = 1])',
    r"Act(n) == SetNode([node EXCEPT ![n].lease = 1]) /\ Cardinality(DOMAIN node[n]) > 2",
    "Big(r) == Cardinality(DOMAIN r) > 2\n"
    "Act(n) == SetNode(IF Big(node[n]) THEN [node EXCEPT ![n].lease = 1] ELSE node)",
    r'Act(n) == \E m \in {x \in msgs : DOMAIN x # {"type", "src"}} : SetMsgs({[m EXCEPT !.until = 2]})',
    r'Act(n) == {"lease"} \subseteq DOMAIN node[n] /\ SetNode([node EXCEPT ![n].lease = 1])',
    r'Act(n) == DOMAIN node[n] = {"role", "lease"} /\ SetNode([node EXCEPT ![n].lease = 1])',
    r'Act(n) == DOMAIN node[n] \cap {"lease"} # {} /\ SetNode([node EXCEPT ![n].lease = 1])',
    r"Act(n) == Len(log) > 2 /\ SetNode([node EXCEPT ![n].lease = 1])",
    r"Act(n) == SetNode([node EXCEPT ![n].lease = 1]) /\ Cardinality(msgs) > 1",
    r"Act(n) == SetNode(IF Cardinality(msgs) > 1 THEN [node EXCEPT ![n].lease = 1] ELSE node)",
    # an earlier key of the same `EXCEPT` is missed
    r"Act(n) == SetNode([node EXCEPT ![IF Len(log) < 3 THEN 0 ELSE n].lease = 1])",
]
OUTSIDE = [
    r"Act(n) == SetMsgs({[[k \in Keys |-> 0] EXCEPT !.other = 1]})",
    r"Act(n) == SetMsgs({[[k \in 1..3 |-> 0] EXCEPT ![4] = 1]})",
    "Act(n) == SetMsgs({[<<1, 2>> EXCEPT ![0] = 1]})",
    "Act(n) == SetLog([log EXCEPT ![n] = 1])",
    r"Act(n) == \E k \in Keys : SetNode([node EXCEPT ![n][k] = 1])",
]


@pytest.mark.parametrize("text", MISSPELT)
def test_a_field_that_the_record_never_has_is_found_without_a_search(text: str, tmp_path: Path) -> None:
    (warning,) = diagnostics_of(tmp_path, NODES + text + NEXT + PART)
    place, hint = MISSPELT[text]
    assert (warning.code, warning.severity, warning.span.text) == ("Q1150", Severity.WARNING, place)
    assert hint in warning.hint


@pytest.mark.compiler
@pytest.mark.slow
@pytest.mark.parametrize("text", [*MISSPELT, *EVALUATED])
def test_a_search_that_evaluates_the_update_makes_it_an_error(text: str, tmp_path: Path, capsys) -> None:
    assert run(["check", written(tmp_path, NODES + text + NEXT + PART), "--jobs=1"]) == 2
    assert "error[Q1150]" in capsys.readouterr().err


@pytest.mark.compiler
@pytest.mark.slow
@pytest.mark.parametrize("text", NEVER_EVALUATED)
def test_an_update_that_no_step_evaluates_stays_a_warning(text: str, tmp_path: Path, capsys) -> None:
    assert (
        run(["check", written(tmp_path, NODES + text + NEXT + "True == log = log\n-- INVARIANT True\n"), "--jobs=1"])
        == 0
    )
    assert "warning[Q1150]" in capsys.readouterr().err


@pytest.mark.parametrize("text", CORRECT)
def test_a_field_that_may_exist_or_is_guarded_is_not_reported(text: str, tmp_path: Path) -> None:
    assert diagnostics_of(tmp_path, NODES + text + NEXT) == []


@pytest.mark.parametrize("text", OUTSIDE)
def test_another_key_outside_of_the_domain_is_a_warning(text: str, tmp_path: Path) -> None:
    (warning,) = diagnostics_of(tmp_path, NODES + text + NEXT)
    assert (warning.code, warning.severity) == ("Q1151", Severity.WARNING)


def test_the_messages_of_a_bag_keep_their_fields(tmp_path: Path) -> None:
    text = r"""VARIABLE bag
Init == bag = [m \in {} |-> 0]
Add(m) == bag' = IF m \in DOMAIN bag THEN [bag EXCEPT ![m] = 1] ELSE bag @@ (m :> 1)
Next == Add([term |-> 0]) \/ \E m \in DOMAIN bag : Add([m EXCEPT !.trem = 1])
"""
    assert [(each.code, each.span.text) for each in diagnostics_of(tmp_path, text)] == [("Q1150", "trem")]


def test_a_field_in_an_algorithm_is_found(tmp_path: Path) -> None:
    text = '(* --algorithm A { variable r = [role |-> "a"]; { r.rol := "b" } } *)\n'
    (error,) = diagnostics_of(tmp_path, text)
    assert (error.code, error.span.line) == ("Q1150", 3)


def test_values_that_nest_without_end_are_analysed(tmp_path: Path) -> None:
    text = "VARIABLE x\nInit == x = [up |-> 0]\nNext == x' = [up |-> x] \\/ x' = [x EXCEPT !.down = 1]\n"
    assert [each.code for each in diagnostics_of(tmp_path, text)] == ["Q1150"]


def test_the_work_to_join_a_long_literal_is_not_quadratic(monkeypatch):
    items, made, make_shape = [shapes.shape_of_value(-n) for n in range(2048)], [], shapes.make_shape
    monkeypatch.setattr(shapes, "make_shape", lambda atoms, *rest: made.append(len(atoms)) or make_shape(atoms, *rest))
    assert len(shapes.join_all(items).atoms) == 2048 and sum(made) <= 11 * 2048
