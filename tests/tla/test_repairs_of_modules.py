"""`infer` finds the assumptions and the lemmas of a module, and saves them for `prove` and `ci`."""

import json
import re
from pathlib import Path
from unittest.mock import Mock

import pytest
import quorate as api
from quorate.cli import run
from quorate.proof_driver.scopes import prove_with_algorithm
from quorate.proof_driver.translation import ModuleTranslation
from quorate.prove import prove
from quorate.prove.options import ProofOptions
from quorate.tla.errors import Difference, Refusal
from quorate.tla.importing import importer
from quorate.tla.importing.comparison import Comparison
from quorate.tla.importing.samples import Samples
from quorate.tla.proof_mapping.assumptions import unconfigured_constants
from quorate.tla.proof_mapping.printer import ModulePrinter
from quorate.tla.proof_mapping.saved import with_saved_options
from quorate.tla.request import Request
from quorate.tla.translate.typed.terms import Constant
from quorate.tla.values.forms import Function, ModelValue

from tests.edits import replaced
from tests.tla.importing import without_usual_remarks, written

pytestmark = [pytest.mark.slow, pytest.mark.compiler]

SEATS = r"""CONSTANTS Capacity, Price
VARIABLES taken, paid
Init == taken = 0 /\ paid = 0
Next == \/ taken < Capacity /\ taken' = taken + 1 /\ paid' = Price
        \/ taken > 0 /\ taken' = taken - 1 /\ paid' = paid
Inv == taken \in 0..Capacity
-- CONSTANTS Capacity = 3 Price = 5 INVARIANT Inv"""
LOCK = r"""EXTENDS TLC
CONSTANTS Node, Checked
VARIABLES held, free
Init == held = {} /\ free = TRUE
Take(n) == (Checked => free) /\ held' = held \cup {n} /\ free' = FALSE
Give(n) == n \in held /\ held' = held \ {n} /\ free' = TRUE
Next == \E n \in Node : Take(n) \/ Give(n)
Inv == \A a, b \in held : a = b
-- CONSTANTS Node = {a, b} Checked = TRUE INVARIANT Inv"""
RING = r"""CONSTANTS Size, Floor
VARIABLE at
Init == at = 0
Next == at' = IF at + 1 < Size THEN at + 1 ELSE 0
Inv == at < Size /\ at > Floor
-- CONSTANTS Size = 4 Floor = -2 INVARIANT Inv"""
VOTES = r"""CONSTANTS Node, Quorum
VARIABLES yes, no
Init == yes = {} /\ no = {}
Next == \E n \in Node \ (yes \cup no) : (yes' = yes \cup {n} /\ no' = no) \/ (no' = no \cup {n} /\ yes' = yes)
Inv == \A p, q \in Quorum : ~(p \subseteq yes /\ q \subseteq no)
-- CONSTANTS Node = {a, b, c} Quorum = {{a, b}, {b, c}} INVARIANT Inv"""
BROKEN_LOCK = replaced(LOCK, (r"n \in held /\ ", ""))


@pytest.fixture
def quorate(tmp_path, monkeypatch, capfd):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv("GITHUB_ACTIONS", raising=False)
    Path(".git").mkdir()

    def command(line, text=None):
        if text is not None:
            written(tmp_path, text)
        return run([*line.split(), "--jobs=1"]), " ".join(" ".join(capfd.readouterr()).split())

    return command


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("text", "assumed", "mistake"),
    [
        (SEATS, ["Capacity >= 0"], ("taken < Capacity", "taken <= Capacity")),
        (LOCK, ["Checked = TRUE"], (r"n \in held /\ ", "")),
        (RING, ["Size >= 1", "Floor < 0"], ("at < Size", "at < 4")),
        (VOTES, [r"\A p, q \in Quorum : p \intersect q # {}"], (r"\ (yes \cup no)", r"\ yes")),
    ],
    ids=["number", "switch", "signs", "quorums"],
)
def test_infer_assumes_only_what_is_needed_and_does_not_prove_a_mutant(text, assumed, mistake, tmp_path):
    found = api.load(written(tmp_path, text)).infer()
    assert found.proved and sorted(found.assumptions) == sorted(assumed)
    assert all(each in found.repaired.size_limit for each in assumed)
    assert found.verdict.outcome is not api.Outcome.PASSED
    mutant = api.load(written(tmp_path, replaced(text, mistake))).infer()
    assert not mutant.proved and mutant.verdict.violations


@pytest.mark.costly(per_commit=1)
@pytest.mark.parametrize(
    ("text", "imports", "proofs"),
    [(RING, 3, 2), (LOCK, 4, 4), (replaced(LOCK, ("{a, b}", '{"a", "b"}')), 5, 5)],
    ids=["only assumptions", "a lemma", "strings"],
)
def test_infer_imports_each_text_once(text, imports, proofs, quorate, monkeypatch):
    """A text is the module alone, with its configured sets, with the proposals, with the repair, or as saved."""
    imported, proved = Mock(wraps=importer.Import), Mock(wraps=prove._run_proof)
    monkeypatch.setattr("quorate.proof_driver.translation.Import", imported)
    monkeypatch.setattr(prove, "_run_proof", proved)
    assert quorate("infer Main.tla --write --no-cache", text)[0] == 0
    requests = [repr(call.args[0]) for call in imported.call_args_list]
    assert (len(requests), len(set(requests)), proved.call_count) == (imports, imports, proofs)


def test_a_module_that_needs_no_assumption_gets_none(quorate):
    code, said = quorate("infer Main.tla --write", replaced(SEATS, (r"taken \in 0..Capacity", "taken >= 0")))
    assert code == 0 and "proved for every size; nothing to add" in without_usual_remarks(said) and "assume" not in said
    assert not Path("MainProved.tla").exists()


@pytest.mark.parametrize(
    ("text", "setting"), [(SEATS, r"Capacity = -\d+( and Price = \S+)?"), (LOCK, "Checked = FALSE")]
)
def test_prove_names_the_constants_that_the_configuration_lacks(text, setting, quorate):
    code, said = quorate("prove Main.tla --full", text)
    assert code == 1 and re.search(f"initial state with {setting}, which the configuration does not have", said)
    assert said.endswith("like the configured ones: quorate infer Main.tla")


def test_a_violation_of_the_configuration_blames_no_constant(quorate):
    code, said = quorate("prove Main.tla", BROKEN_LOCK)
    assert code == 1 and "does not have" not in said and "quorate infer" not in said


@pytest.mark.parametrize(
    "settings", ["", '[[module]]\npath = "*.tla"\n', '[[module]]\npath = "Main.tla"\nassurance = "proved"\n']
)
def test_prove_and_ci_use_a_saved_proof_until_the_module_is_wrong(settings, quorate):
    if settings:
        Path("quorate.toml").write_text(settings)
    one_node = ("{a, b}", "{a}")
    before = Path(written(Path.cwd(), replaced(LOCK, one_node))).read_text()
    code, said = quorate("infer Main.tla --write")
    assert code == 0 and "MainProved.tla now has 1 new assumption and 1 new lemma" in said
    assert Path("Main.tla").read_text() == before
    for command in ("prove MainProved.tla", "ci", "ci Main.tla", "ci MainProved.tla"):
        code, said = quorate(command)
        assert code == 0 and "proved, but it assumes Checked = TRUE" in said, command
    assert quorate("check Main.tla", replaced(LOCK, one_node, (r"(Checked => free) /\ ", "")))[0] == 0
    assert quorate("ci")[0] != 0 and quorate("prove MainProved.tla")[0] != 0


@pytest.mark.costly
def test_a_saved_proof_keeps_the_options_and_leaves_out_liveness(quorate, capfd):
    text = replaced(LOCK, ("INVARIANT Inv", "INVARIANTS Inv Free PROPERTY Live")) + "\nFree == free\nLive == <>~free"
    Path(written(Path.cwd(), text)).with_suffix(".cfg").rename("two-nodes.cfg")
    options = ["--config=two-nodes.cfg", "--without=Free", r"--lemma=held \subseteq Node", "--write", "--json"]
    assert run(["infer", "Main.tla", *options]) == 4
    (repair,) = json.loads(capfd.readouterr().out)["repairs"]
    assert (repair["file"], repair["assumptions"]) == ("MainProved_two_nodes.tla", ["Checked = TRUE"])
    code, said = quorate("prove MainProved_two_nodes.tla")
    assert (
        code == 0
        and "not proved: Live; not covered: Free" in without_usual_remarks(said)
        and "lemmas Lemmas2, Lemmas" in said
    )


@pytest.mark.costly
def test_a_saved_proof_follows_its_configuration_and_can_grow(quorate):
    assert quorate("infer Main.tla --write", SEATS)[0] == 0
    assert quorate("prove MainProved.tla", f"{SEATS} Paid\nPaid == paid >= 0")[0] == 1
    assert quorate("infer MainProved.tla --write")[0] == 0
    assert re.findall("ASSUME (.*)", Path("MainProved.tla").read_text()) == ["Capacity >= 0", "Price >= 0"]


@pytest.mark.costly
def test_prove_names_a_saved_proof_and_ci_takes_none_of_another_module(quorate):
    assert quorate("infer Main.tla --write", SEATS)[0] == 0
    code, said = quorate("prove Main.tla")
    assert code == 1 and said.endswith("quorate prove MainProved.tla")
    saved = Path("MainProved.tla")
    saved.write_text(replaced(saved.read_text(), ("EXTENDS Main", "EXTENDS Integers")))
    code, said = quorate("ci")
    assert code == 2 and "extends no module beside it" in said


def _settings(*lines):
    Path("quorate.toml").write_text("\n".join(["[[module]]", 'path = "Main.tla"', *lines]))


@pytest.mark.costly
def test_reports_for_tools_name_the_assumptions_and_what_is_not_covered(quorate):
    _, said = quorate("infer Main.tla --json --brief", SEATS)
    assert '"written": false, "assumptions": ["Capacity >= 0"]' in said
    assert quorate("infer Main.tla --write --junit=report.xml --without Low", f"{SEATS} Low\nLow == paid < 9")[0] == 0
    report = Path("report.xml").read_text()
    assert '"assumption" value="it assumes Capacity &gt;= 0"' in report
    assert '"not covered" value="errors in unused values, 32-bit overflow, Low"' in report


def test_ci_finds_a_renamed_proof_and_refuses_one_that_fits_no_model(quorate):
    assert quorate("infer Main.tla --write", SEATS)[0] == 0
    Path("Mine.tla").write_text(Path("MainProved.tla").read_text().replace("MainProved", "Mine"))
    code, said = quorate("ci")
    assert code == 2 and "are both saved proofs" in said
    Path("MainProved.tla").unlink()
    code, said = quorate("ci")
    assert code == 0 and "proved, but it assumes" in said
    Path("Main.cfg").rename("moved.cfg")
    _settings('configs = ["moved.cfg"]')
    code, said = quorate("ci")
    assert code == 2 and "`Mine.tla` is for `Main.cfg`, which is not listed for `Main.tla`" in said


@pytest.mark.costly
def test_the_proof_of_another_configuration_is_never_replaced(quorate):
    config = Path(written(Path.cwd(), SEATS)).with_suffix(".cfg")
    for directory in map(Path, "xy"):
        directory.mkdir()
        (directory / "MC.cfg").write_text(config.read_text())
    config.unlink()
    _settings('configs = ["*/MC.cfg"]')
    assert quorate("infer Main.tla --write")[0] == 0
    before = {path.name: path.read_text() for path in Path().glob("MainProved*")}
    assert "x/MC.cfg" in before["MainProved_MC.tla"] and "y/MC.cfg" in before["MainProved_MC_2.tla"]
    code, said = quorate("infer MainProved_MC.tla --config y/MC.cfg --write")
    assert code == 2 and "quorate infer Main.tla --config y/MC.cfg --write" in said
    assert quorate("infer Main.tla --config y/MC.cfg --write")[0] == 0
    assert before == {path.name: path.read_text() for path in Path().glob("MainProved*")}
    code, said = quorate("ci x/MC.cfg")
    assert code == 0 and "1 proof" in said


def test_a_saved_proof_cannot_leave_out_what_the_settings_want_proved(quorate):
    _settings('assurance = "proved"', 'without = ["Small"]')
    text = f"{SEATS} Small Paid\nSmall == taken < 9\nPaid == paid < 9"
    assert quorate("infer Main.tla --write --without Paid --retranslate", text)[0] == 0
    assert "prove --config Main.cfg --without Paid --retranslate\n" in Path("MainProved.tla").read_text()
    assert with_saved_options(Request("MainProved.tla")).retranslate
    for command in ("ci", "ci MainProved.tla"):
        code, said = quorate(command)
        assert code == 2 and "`MainProved.tla` has `--without Paid`" in said
    _settings('assurance = "proved"', 'without = ["Small", "Paid"]')
    assert quorate("ci")[0] == 0
    _settings('assurance = "proved"', 'without = ["Paid"]')
    assert quorate("ci")[0] != 0


@pytest.mark.costly
def test_an_unedited_proof_is_replaced(quorate):
    assert quorate("infer Main.tla --write", f"{SEATS} Paid\nPaid == paid >= 0")[0] == 0
    assert quorate("infer Main.tla --write", SEATS)[0] == 0
    assert "Price" not in Path("MainProved.tla").read_text()


@pytest.mark.costly
def test_an_edited_proof_keeps_each_byte(quorate):
    assert quorate("infer Main.tla --write", SEATS)[0] == 0
    saved = Path("MainProved.tla")
    text = saved.read_bytes().replace(b"EXTENDS Main", b"EXTENDS\tMain \\* caf\xc3\xa9 ====") + b"notes\n====\n"
    saved.write_bytes(edited := b"\xef\xbb\xbf" + text.replace(b"\n", b"\r\n"))
    code, said = quorate("infer Main.tla --write", f"{SEATS} Paid\nPaid == paid >= 0")
    assert code == 2 and "`quorate infer MainProved.tla --write`" in said and saved.read_bytes() == edited
    assert quorate("infer MainProved.tla --write --lemma Inv")[0] == 0
    expected = edited.replace(b"Main.cfg", b"Main.cfg --lemma Inv")
    assert saved.read_bytes() == expected.replace(b"====\r\nnotes", b"ASSUME Price >= 0\r\n\r\n====\r\nnotes")


@pytest.mark.costly
@pytest.mark.parametrize(("faulty", "is_configured"), [("{b}", False), ("{a}", True)])
def test_prove_blames_the_protocol_only_for_the_configured_model_values(faulty, is_configured, quorate):
    text = r"""CONSTANTS Node, Faulty, Leader
VARIABLE bad
Init == bad = FALSE
Next == bad' = (Faulty = {Leader})
Inv == ~bad
-- CONSTANTS Node = {a, b} Leader = a INVARIANT Inv CONSTANT Faulty = """
    code, said = quorate("prove Main.tla", text + faulty)
    assert code == 1 and ("an `ASSUME` is missing" in said) != is_configured
    assert bool(re.search(r"with Faulty = \{(\w+)\} and Leader = \1, which", said)) != is_configured


def test_constants_are_as_configured_up_to_one_renaming():
    a, b, c = map(ModelValue, "abc")
    sorts = {Constant("Node", frozenset({a, b}), None): frozenset({a, b, c})}
    first, others = Constant("First", a, None), Constant("Others", Function({b: (a,)}), None)
    assert unconfigured_constants({first: c, others: Function({a: (c,)})}, sorts) == []
    assert unconfigured_constants({first: a, others: Function({a: (c,)})}, sorts) == [first, others]


def test_only_a_saved_proof_is_replaced(quorate):
    Path("MainProved.tla").write_text("mine")
    code, said = quorate("infer Main.tla --write", SEATS)
    assert code == 2 and "it is not a saved proof" in said and Path("MainProved.tla").read_text() == "mine"


@pytest.mark.costly
def test_a_proof_that_fails_in_its_own_module_is_not_saved(quorate):
    code, said = quorate("infer Main.tla --write", replaced(SEATS, ("Inv ==", "LOCAL Inv ==")))
    assert code == 2 and "is not written, because its proof fails" in said and not Path("MainProved.tla").exists()


def test_wrong_options_of_a_saved_proof_have_their_place(quorate):
    Path("Own.tla").write_text("---- MODULE Own ----\n\\* quorate: prove --lemma\nEXTENDS Main\n====\n")
    code, said = quorate("prove Own.tla", SEATS)
    assert code == 2 and "Own.tla:2" in said and "each with one value" in said


def test_lemmas_that_the_module_cannot_read_get_one_answer(quorate, monkeypatch):
    monkeypatch.setattr(ModulePrinter, "conjunction", lambda *_: ["Unknown"])
    code, said = quorate("infer Main.tla --no-cache", LOCK)
    assert code == 4 and said.count("unknown:") == 1 and "the module cannot read them: `Unknown`" in said
    assert "no lemmas" not in said and "proved with" not in said


def test_a_postponed_comparison_comes_before_any_proof_is_reported(tmp_path, monkeypatch):
    def differ(_):
        raise Difference("planted")

    monkeypatch.setattr(importer, "_WORK_BEFORE_PROOF", 0)
    proof = ModuleTranslation(Request(written(tmp_path, SEATS), assumptions=["Capacity >= 0"]))
    assert not proof.is_compared
    monkeypatch.setattr(Comparison, "run", differ)
    with pytest.raises(Difference, match="planted"):
        prove_with_algorithm(proof, ProofOptions(cache=False, jobs=1))


def test_the_translation_refuses_before_it_samples(tmp_path, monkeypatch):
    monkeypatch.setattr(Samples, "explore", lambda *_: pytest.fail("it has sampled"))
    text = "VARIABLE x\nInit == x = {}\nNext == x' = {n \\in Nat : n > 3}\nInv == 0 \\notin x\n-- INVARIANT Inv"
    with pytest.raises(Refusal):
        ModuleTranslation(Request(written(tmp_path, text)))


STEPS = r"""CONSTANT N
VARIABLE x
LOCAL Step == 1
Ballot == Nat
Small == 0..9
Init == x = 0
Next == x' = IF x < N THEN x + Step ELSE 0
Inv == x <= N
-- INVARIANT Inv CONSTANT N = 3 """


def save_proof(tmp_path, text, body, options="", bases=""):
    module = Path(written(tmp_path, text))
    head = f"---- MODULE Saved ----\n\\* quorate: prove --config {module.stem}.cfg {options}\n"
    Path("Saved.tla").write_text(f"{head}EXTENDS {bases}{module.stem}\n{body}\n====\n")


@pytest.mark.parametrize(
    ("settings", "body", "options", "error"),
    [
        ("Step = 2", "ASSUME N >= 0", "", "names `Step`, which `Saved.tla` hides or cannot see"),
        ("Ballot <- Small", r"ASSUME \A b \in Ballot : b <= N", "", "Q1105"),
        ("", "ASSUME N >= 0", "--config other.cfg", "only one `--config`"),
    ],
)
def test_a_saved_proof_that_does_not_fit_its_model_is_refused(settings, body, options, error, quorate, tmp_path):
    save_proof(tmp_path, STEPS + settings, body, options)
    code, said = quorate("prove Saved.tla")
    assert code == 2 and error in said


@pytest.mark.parametrize("definition", ["Inv == TRUE", "Next == FALSE"])
def test_a_saved_proof_cannot_replace_a_definition_of_its_model(definition, quorate, tmp_path):
    Path("Other.tla").write_text(f"---- MODULE Other ----\n{definition}\n====\n")
    save_proof(tmp_path, STEPS, "ASSUME N >= 0", bases="Other, ")
    code, said = quorate("prove Saved.tla")
    assert code == 2 and "hides or cannot see" in said


def test_a_saved_proof_names_what_it_takes_from_elsewhere(quorate, tmp_path):
    module = Path(written(tmp_path, STEPS)).stem
    Path("Shared.tla").write_text(f"---- MODULE Shared ----\nEXTENDS {module}\nASSUME N > 1\n====\n")
    save_proof(tmp_path, STEPS + "Unused = 1", "", "--retranslate", "Shared, ")
    code, said = quorate("prove Saved.tla")
    assert code == 0 and "proved, but it assumes N > 1; not covered: the translation that `--retranslate`" in said


@pytest.mark.parametrize(("first", "code"), [("aa", 0), ("bb", 1)])
def test_the_words_of_a_saved_proof_keep_the_order_of_its_model(first, code, quorate, tmp_path):
    text = rf"""VARIABLE x
RECURSIVE ToSeq(_)
ToSeq(S) == IF S = {{}} THEN <<>> ELSE LET e == CHOOSE s \in S : TRUE IN <<e>> \o ToSeq(S \ {{e}})
Init == x = ToSeq({{"aa", "bb"}})[1]
Next == UNCHANGED x
Inv == x = "{first}"
-- INVARIANT Inv"""
    save_proof(tmp_path, text, r'Lemmas == \A bb \in {x} : bb # "c"', "--lemma Lemmas")
    assert quorate("check Main.tla")[0] == quorate("prove Saved.tla")[0] == code


def test_the_last_line_keeps_its_assumptions_apart(quorate, tmp_path):
    save_proof(tmp_path, STEPS, "ASSUME N >= 0\nASSUME N >= 1 \\/ N = 0")
    code, said = quorate("prove Saved.tla")
    assert code == 0 and "it assumes N >= 0 and (N >= 1 \\/ N = 0);" in said
