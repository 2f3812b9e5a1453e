"""What the user learns about the names that a translation changes."""

import pytest
from quorate.cli import run

from tests.edits import replaced
from tests.entry_points import WAYS, run_through

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

MODULE = """---- MODULE Doors ----
EXTENDS Naturals, Sequences
(* --algorithm Doors {
process (Front = 1) variable n = 0; { open: skip }
process (Back = 2) variable n = 0; { open: skip }
} *)
Inv == FORMULA
====
"""


def write_module(directory, formula):
    (directory / "Doors.cfg").write_text("SPECIFICATION Spec INVARIANT Inv")
    (path := directory / "Doors.tla").write_text(MODULE.replace("FORMULA", formula))
    return str(path)


@pytest.mark.parametrize(("formula", "warns"), [('pc[1] # "open"', True), ("n = 0", True), ('pc[1] # "n"', False)])
def test_tlc_keeps_its_answer_and_warns_of_an_old_name(formula, warns, tmp_path, capsys):
    assert run(["tlc", write_module(tmp_path, formula)]) == 0
    assert ("Q1132" in "".join(capsys.readouterr())) == warns


@pytest.mark.parametrize("is_written", [False, True])
@pytest.mark.parametrize(
    ("formula", "is_error"),
    [
        (r'~(pc[1] = "open" /\ pc[2] = "open" /\ n = 1)', True),
        (r'\A p \in {1} : pc[p] \notin {"open"}', True),
        ('LET at(p, l) == pc[p] = l IN ~at(1, "open")', True),
        (r'pc[1] \in {"open_", "Done"} /\ pc[1] # "open"', True),
        (r'Labels /\ \A p \in {1} : pc[p] # "open"' + '\nLabels == pc[1] \\in {"open_", "Done"}', True),
        ("n = 0", True),
        (r'[l \in {"open", "open_"} |-> pc[1] = l]["open"] \in BOOLEAN', True),
        (r"ENABLED open \/ TRUE", True),
        (r'pc[2] \in {"open", "Done"}', False),
        (r'\A p \in {1} : pc[p] \in {"open", "open_", "Done"} /\ pc[p] # "open"', True),
        (r'\A p \in {1, 2} : pc[p] \in {"open_", "open", "Done"}', False),
        ("n = n_", False),
        ('~(pc[1] = "open_" /\\ pc[2] = "open" /\\ n = n_ + 1)', False),
        (r'\A p, q \in {1, 2} : pc[p] = "open_" /\ pc[q] = "open" => p # q', False),
        (r'pc[1] = "open" => pc[2] # "open_"', True),
        ("n_ = 0 /\\ LET other == n IN other = 0", False),
        (r'pc[1] # "Error" /\ "open" \in {"open", "shut"}', False),
        (r'<<pc[1], "open">>[2] # "shut"', False),
        (r'<<pc[1], "open">>[1] # "open"', True),
        (r'Head(Tail(<<0, pc[1]>>)) # "open"', True),
        (r'"open" \notin {pc[p] : p \in {1}}', True),
        (r'\A <<p, l>> \in {1} \X {"open"} : pc[p] # l', True),
        (r'[[at |-> "x"] EXCEPT !.at = pc[1]].at # "open"', True),
        (r'LET All(T(_)) == T(pc[1]) IN All(LAMBDA l : l # "open")', True),
        (r'SelectSeq(<<pc[1]>>, LAMBDA l : l = "open") = <<>>', True),
        (r'(CHOOSE l \in {"open"} : TRUE) # (IF TRUE THEN pc[1] ELSE "")', True),
        (r'pc \notin [{1, 2} -> {"open"}]', True),
        (r'"open" \in {"open", "shut"}', False),
        (r'[door |-> pc].door[1] # "Error"', False),
        (r"pc[1] \notin DOMAIN [open |-> 0]", True),
        (r"ENABLED Next", False),
        (r'\A p \in {1} : pc[p] \in {"open_", "Done"} /\ pc[p] # "open"', True),
        ('TRUE\nUnused == pc[1] # "open"', False),
    ],
)
def test_a_checked_formula_with_an_old_name_is_an_error(formula, is_error, is_written, tmp_path, capsys):
    path = write_module(tmp_path, formula)
    assert not is_written or run(["pluscal", path]) == 0
    assert run(["check", path]) == 2 * is_error
    assert ("Q1132" in capsys.readouterr().err) == is_error


@pytest.mark.parametrize(
    ("section", "arguments", "code"),
    [
        ("PROPERTY Always", ["check"], 2),
        ("PROPERTY Always", ["check", "--without", "Always"], 0),
        ("CONSTRAINT Outside", ["check"], 2),
        ("INVARIANT Outside", ["prove"], 2),
        ('INVARIANT Away CONSTANT Inside = {"open"}', ["check"], 2),
        ("", ["check", "--invariant", "n = 0"], 2),
        ("", ["prove", "--lemma", "Outside"], 2),
    ],
)
def test_each_kind_of_formula_is_searched_for_old_names(section, arguments, code, tmp_path):
    path = write_module(tmp_path, 'TRUE\nLabel == "open"\nOutside == pc[1] # Label\nAlways == []Outside')
    if "Inside" in section:
        text = replaced(
            (tmp_path / "Doors.tla").read_text(), ("====", "CONSTANT Inside\nAway == pc[1] \\notin Inside\n====")
        )
        (tmp_path / "Doors.tla").write_text(text)
    (tmp_path / "Doors.cfg").write_text(f"SPECIFICATION Spec INVARIANT Inv {section}")
    assert run([*arguments, path]) == code


@pytest.mark.parametrize(
    "change",
    [
        ("{ open: skip }\n}", '{ open: assert pc[1] # "open" }\n}'),
        ("{ open: skip }\n}", '{ open: with (x = "open") { assert pc[1] # x } }\n}'),
        ("Doors {", 'Doors { define { Outside == pc[1] # "open" }'),
    ],
    ids=["assertion", "variable", "definition"],
)
def test_an_old_name_in_the_algorithm_is_an_error(change, tmp_path, capsys):
    path = write_module(tmp_path, "Outside" if "Outside" in change[1] else "TRUE")
    (tmp_path / "Doors.tla").write_text(replaced((tmp_path / "Doors.tla").read_text(), change))
    assert run(["check", path]) == 2 and "Q1132" in capsys.readouterr().err


def test_an_old_name_that_the_algorithm_gets_from_a_definition_is_an_error(tmp_path, capsys):
    path = write_module(tmp_path, "TRUE")
    changes = ("(* --", 'Inside == {"open"}\n(* --'), ("{ open: skip }\n}", "{ open: assert pc[1] \\notin Inside }\n}")
    (tmp_path / "Doors.tla").write_text(replaced((tmp_path / "Doors.tla").read_text(), *changes))
    assert run(["check", path]) == 2 and "Q1132" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("formula", "changes"),
    [
        ("pc[1] # door", [("Doors {", 'Doors { variable door = "open";')]),
        ("A!Shut", [("Inv ==", 'A == INSTANCE Door WITH pc <- (pc[1] = "open")\nInv ==')]),
        (r"pc[1] \notin DOMAIN door", [("Doors {", "Doors { variable door = [open |-> 0];")]),
    ],
    ids=["initial value", "mapping", "record"],
)
def test_an_old_name_that_reaches_a_formula_in_another_way_is_an_error(formula, changes, tmp_path, capsys):
    path = write_module(tmp_path, formula)
    (tmp_path / "Door.tla").write_text("---- MODULE Door ----\nVARIABLE pc\nShut == ~pc\n====\n")
    (tmp_path / "Doors.tla").write_text(replaced((tmp_path / "Doors.tla").read_text(), *changes))
    assert run(["check", path]) == 2 and "Q1132" in capsys.readouterr().err


COMMIT = r"""---- MODULE Doors ----
EXTENDS Naturals, Sequences
(* --algorithm Doors {
variables decision = "none", sent = {}, state = [r \in 1..2 |-> "working"];
procedure Send(kind) { send: sent := sent \cup {[type |-> kind, from |-> self]}; return }
process (Coordinator = 0) { commit: await pc[1] # "Error"; decision := "commit"; call Send("commit") }
process (Member \in 1..2) { commit: await \E m \in sent : m.type = "commit"; state[self] := decision }
} *)
Inv == FORMULA
====
"""


@pytest.mark.parametrize("is_written", [False, True])
@pytest.mark.parametrize(
    ("formula", "code"),
    [
        (r'\A r \in 1..2 : pc[r] = "Done" => state[r] = "commit" /\ decision = "commit"', 0),
        (r'LET at(p, l) == pc[p] = l IN at(0, "Done") => decision = "commit"', 0),
        (r'pc[0] = "commit" => decision = "none"', 2),
        ("pc[0] # decision", 2),
        (r"\A m \in sent : pc[m.from] # m.type", 2),
    ],
)
def test_a_string_is_an_old_name_only_if_it_may_be_compared_with_a_label(formula, code, is_written, tmp_path, capsys):
    path = write_module(tmp_path, "TRUE")
    (tmp_path / "Doors.tla").write_text(COMMIT.replace("FORMULA", formula))
    (tmp_path / "Doors.cfg").write_text("SPECIFICATION Spec INVARIANT Inv CONSTANT defaultInitValue = none")
    assert not is_written or run(["pluscal", path]) == 0
    assert (run(["check", path]), "Q1132" in capsys.readouterr().err) == (code, code == 2)


@pytest.mark.parametrize(("second", "code"), [("open", 2), ("open_B", 1)])
def test_one_new_name_does_not_excuse_another_renaming(second, code, tmp_path):
    path = write_module(tmp_path, rf'\A a \in {{1}}, b \in {{2}} : ~(pc[a] = "open_" /\ pc[b] = "{second}")')
    third = "} *)", "process (Side = 3) { open: skip }\n} *)"
    (tmp_path / "Doors.tla").write_text(replaced((tmp_path / "Doors.tla").read_text(), third))
    assert run(["check", path]) == code


@pytest.mark.parametrize("local", ["", "LOCAL"])
def test_the_new_name_in_another_definition_excuses_nothing(local, tmp_path):
    path = write_module(tmp_path, f"n_ = 0\n{local} Other == n = 0")
    (tmp_path / "Doors.cfg").write_text("SPECIFICATION Spec INVARIANTS Inv Other")
    assert run(["check", path]) == 2


def test_a_process_can_use_the_name_that_it_keeps(tmp_path):
    path, change = write_module(tmp_path, "TRUE"), ("{ open: skip }\n}", "{ open: with (x = n) { n := x + 1 } }\n}")
    (tmp_path / "Doors.tla").write_text(replaced((tmp_path / "Doors.tla").read_text(), change))
    assert run(["check", path]) == 0


def test_the_old_name_of_a_process_is_no_label(tmp_path):
    path = write_module(tmp_path, 'pc[1] # "Front"')
    (tmp_path / "Doors.tla").write_text(
        replaced((tmp_path / "Doors.tla").read_text(), ("Doors {", "Doors { variable Front = 0;"))
    )
    assert run(["check", path]) == 0


@pytest.mark.parametrize("label", ["open", "shut"])
def test_the_renamings_of_an_instance_count_whatever_the_root_declares(label, tmp_path, capsys):
    write_module(tmp_path, 'pc[1] # "open"')
    (tmp_path / "Door.cfg").write_text("SPECIFICATION Spec INVARIANT Inv")
    (path := tmp_path / "Door.tla").write_text(
        f"---- MODULE Door ----\n(* --algorithm Door {{ variable n = 0; {{ {label}: skip }} }} *)\n"
        'A == INSTANCE Doors WITH n_ <- n, pc <- <<"open_", "Done">>\nInv == A!Inv\n====\n'
    )
    assert run(["check", str(path)]) == 2 and "Q1132" in capsys.readouterr().err


@pytest.mark.parametrize(("label", "code"), [("open", 2), ("open_", 1)])
def test_an_old_label_is_an_error_if_pc_has_another_name(label, code, tmp_path):
    (tmp_path / "Doors.tla").write_text(MODULE.replace("FORMULA", "TRUE").replace("variable n = 0;", ""))
    (tmp_path / "Hall.cfg").write_text("SPECIFICATION Spec INVARIANT Inv")
    (path := tmp_path / "Hall.tla").write_text(
        "---- MODULE Hall ----\nVARIABLE at\nA == INSTANCE Doors WITH pc <- at\n"
        f'Spec == A!Spec\nInv == at[1] # "{label}"\n====\n'
    )
    assert run(["check", str(path)]) == code


@pytest.mark.parametrize("way", WAYS)
def test_an_old_name_fails_each_way(way, tmp_path):
    write_module(tmp_path, 'pc[1] # "open"')
    (tmp_path / "quorate.toml").write_text('[[module]]\npath = "Doors.tla"\n')
    ran = run_through(way, tmp_path, "check", "Doors.tla")
    assert ran.code == 2 and "Q1132" in ran.out + ran.err


def test_the_command_names_the_renamings(tmp_path, capsys):
    assert run(["pluscal", write_module(tmp_path, "TRUE")]) == 0
    output = " ".join(capsys.readouterr().out.split())
    assert "label open of Front is named open_" in output and "variable n of Front is named n_" in output
