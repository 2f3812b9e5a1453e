"""`quorate init`, `quorate examples` and the manual in `quorate explain`: what a user without a checkout has."""

import ast
import io
import re
import shlex
import sys
from pathlib import Path

import pytest
from quorate import explain
from quorate.bundle import gallery, manual
from quorate.ci.settings import find_settings
from quorate.cli import run
from quorate.cli.app import VERBS

ROOT = Path(__file__).parents[2]


@pytest.fixture
def quorate(capsys, monkeypatch, tmp_path):
    """Run a command line in an empty directory. Return its exit code, and stdout followed by stderr."""
    monkeypatch.chdir(tmp_path)
    return lambda *arguments: (run(arguments), "".join(capsys.readouterr()))


def files(directory):
    return {p.relative_to(directory).as_posix(): p.read_bytes() for p in directory.rglob("*") if p.is_file()}


def test_a_new_project_shows_a_counterexample(quorate, tmp_path):
    assert quorate("init")[0] == 0
    assert set(files(tmp_path)) == {"lock.spec", "quorate.toml"}
    assert find_settings(tmp_path).file == tmp_path / "quorate.toml"
    (tmp_path / "package.spec").write_text("Name: an RPM package\n")
    code, printed = quorate("check")
    assert code == 1 and printed.startswith("OneHolder is violated after 5 steps") and "warning" not in printed
    assert quorate("fmt", "--check", "lock.spec")[0] == 0


@pytest.mark.parametrize(("system", "file"), [("github", ".github/workflows/specs.yml"), ("gitlab", ".gitlab-ci.yml")])
def test_the_workflow_is_the_recipe_of_the_manual(quorate, tmp_path, system, file):
    code, printed = quorate("init", "my project/a", "--ci", system)
    written = (tmp_path / "my project" / "a" / file).read_text()
    assert code == 0 and "cd 'my project/a'" in printed and "COMMIT" in written
    assert f"```yaml\n{written}```\n" in (ROOT / "docs" / "ci.md").read_text(encoding="utf-8")


def test_init_changes_no_file_and_hides_no_settings(quorate, tmp_path):
    (tmp_path / "lock.spec").write_text("mine")
    (tmp_path / "pyproject.toml").write_text("[tool.quorate]\ntimeout = 5\n")
    (tmp_path / ".gitlab-ci.yml").symlink_to("elsewhere")
    before = files(tmp_path)
    code, printed = quorate("init", "--ci", "gitlab")
    assert (code, printed.count("kept"), files(tmp_path)) == (0, 3, before)


@pytest.mark.parametrize("arguments", [("init", "file"), ("init", "x" * 300), ("examples", "paxos", "-o", "file/a")])
def test_a_directory_that_cannot_be_created_is_an_error(quorate, tmp_path, arguments):
    (tmp_path / "file").write_text("mine")
    code, printed = quorate(*arguments)
    assert code == 2 and "error[Q0715]" in printed and files(tmp_path) == {"file": b"mine"}


def test_the_list_has_every_spec_with_a_sentence(quorate):
    code, printed = quorate("examples")
    specs = {path.removesuffix(".spec") for path in files(ROOT / "specs") if path.endswith(".spec")}
    assert code == 0 and set(re.findall(r"^  (\S+) +[A-Z]", printed, re.MULTILINE)) == specs | {"Seats", "lock"}
    assert [e.name for e in gallery.examples() if e.group == "Others" or not e.summary.endswith(".")] == []


def test_the_list_begins_with_the_specs_to_start_from(quorate):
    first = quorate("examples")[1].partition("\n\n")[0]
    names = re.findall(r"^  (\S+) +[A-Z]", first, re.MULTILINE)
    assert first.startswith("Start here\n") and names == [example.name for example, _ in gallery.starters()]
    assert {"services/outbox", "paxos", "raft", "zab_concurrent"} <= set(names)


def test_a_service_comes_with_its_bug(quorate, tmp_path):
    code, printed = quorate("examples", "outbox")
    assert code == 0 and "Next:\n  quorate check specs/services/outbox_bug.spec\n" in printed
    assert set(files(tmp_path)) == {"specs/services/outbox.spec", "specs/services/outbox_bug.spec"}


def test_the_program_of_the_tutorial_comes_with_its_spec(quorate, tmp_path):
    code, printed = quorate("examples", "lock.py", "-o", "a b")
    assert code == 0 and "quorate test 'a b/lock.spec' --preload python -- python3 'a b/lock.py'" in printed
    found = files(tmp_path)
    assert set(found) == {"a b/lock.spec", "a b/lock.py"}
    assert b"single role Store" in found["a b/lock.spec"] and b"def store(" in found["a b/lock.py"]


@pytest.mark.slow
def test_an_example_comes_with_all_its_bases(quorate, tmp_path):
    assert quorate("examples", "raft_etcd")[0] == 0
    names = ("specs/raft.spec", "specs/real/raft_etcd.spec", "specs/real/raft_etcd_fixed.spec")
    assert files(tmp_path) == {name: (ROOT / name).read_bytes() for name in names}


def test_an_edited_example_stops_the_copy(quorate, tmp_path):
    assert "quorate prove paxos.spec" in quorate("examples", "specs/Paxos.spec", "-o", ".")[1]
    assert quorate("examples", "paxos", "-o", ".")[1].startswith("unchanged  paxos.spec")
    (tmp_path / "paxos.spec").write_text("mine")
    code, printed = quorate("examples", "paxos_liveness", "paxos", "-o", ".")
    assert code == 2 and "error[Q0724]: `paxos.spec`" in printed and files(tmp_path) == {"paxos.spec": b"mine"}


def test_beside_another_version_of_its_base_an_example_gets_a_directory(quorate, tmp_path):
    (tmp_path / "paxos.spec").write_text("mine")
    code, printed = quorate("examples", "paxos_liveness", "-o", ".")
    assert code == 0 and "`paxos.spec` differs" in printed and "check paxos_liveness/paxos_liveness.spec" in printed
    found = files(tmp_path)
    assert found["paxos.spec"] == b"mine"
    assert found["paxos_liveness/paxos.spec"] == (ROOT / "specs/paxos.spec").read_bytes()


@pytest.mark.parametrize(("name", "hint"), [("rafts", "did you mean `raft`?"), ("../README", "lists them")])
def test_an_unknown_example_is_an_error(quorate, tmp_path, name, hint):
    code, printed = quorate("examples", "paxos", name)
    assert code == 2 and "error[Q0723]" in printed and hint in printed and not files(tmp_path)


@pytest.mark.parametrize(
    ("name", "start"),
    [
        ("tutorial", "# Tutorial"),
        ("docs/trace-format.md", "# The trace format"),
        ("ci", "# Continuous integration"),
        ("docs/ci", "# Continuous integration"),
        ("faults", "# Faults, disks and clocks"),
        ("SECURITY.md", "# Security"),
        ("README", "# Quorate"),
        ("verdict.schema.json", "{"),
    ],
)
def test_a_page_is_found_by_its_name_or_path(quorate, name, start):
    code, printed = quorate("explain", name)
    assert code == 0 and printed.startswith(start)


def test_each_listed_name_leads_to_its_page(quorate):
    listed = re.findall(r"^\S+", quorate("explain", "list")[1], re.MULTILINE)
    index = [name for page in manual.pages() for name in page.other_names]
    topics = sorted({*explain.names(), *index} - {*explain.codes()})
    verbs = [verb for verb in VERBS if verb != "ci"]
    pages = [*(p.name for p in manual.pages()), "reference", *topics]
    assert listed == [*pages, *verbs, "Keywords:", *explain.codes()]
    assert re.findall(r"^[\w/.-]+", quorate("explain")[1].rpartition("\n\n")[0], re.MULTILINE) == pages
    assert len(set(listed)) == len(listed)
    assert [manual.find(page.name) for page in manual.pages()] == list(manual.pages())


def test_references_become_commands_except_in_code():
    text = (
        "<!-- note -->\n[A](../ci.md#x), [B](#y), [C](https://a.example/b.md), `docs/api.md`\n```\n[D](../ci.md)\n```"
    )
    assert manual.render_for_terminal(text, "docs/language") == (
        "A (`quorate explain ci`), B, [C](https://a.example/b.md), `quorate explain api`\n```\n[D](../ci.md)\n```"
    )


def messages():
    """The string constants of the package that are not docstrings, from the modules that mention a page."""
    for path in (ROOT / "checker" / "quorate").rglob("*.py"):
        source = path.read_text(encoding="utf-8")
        if re.search(r"\.md\b|docs/|quorate explain", source) and not {"bundle", "explain"} & set(path.parts[-2:]):
            nodes = list(ast.walk(ast.parse(source)))
            docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
            yield from (str(n.value) for n in nodes if isinstance(n, ast.Constant) and n not in docstrings)


def test_every_page_that_a_message_or_a_help_text_names_can_be_read(quorate):
    texts = [*messages(), *(quorate(*verb, "--help")[1] for verb in [(), *zip(VERBS)])]
    texts += [
        manual.render_for_terminal(explain.page(name).text, "checker/quorate/explain") for name in explain.names()
    ]
    sentences = [" ".join(text.split()) for text in texts if " " in text]
    # Users have no directory `docs`, so a text must give the command.
    assert [s for s in sentences if re.search(r"(?<!explain )\b(docs/[\w/-]+\.(md|json)|[A-Z]{6,}\.md)\b", s)] == []
    names = {name for s in sentences for name in re.findall(r"quorate explain ([\w/.-]*\w)", s)}
    assert {"trace-format", "histories", "editors", "trust"} <= names
    assert {name for name in names if quorate("explain", name)[0] != 0} == {"Q9999"}  # the example of Q0718


def test_the_help_starts_with_three_commands(quorate):
    assert quorate("help") == quorate("--help")
    assert re.findall(r"^  ([a-z]+)  ", quorate("help")[1], re.MULTILINE)[:3] == ["check", "prove", "ci"]
    assert "did you mean `check`" in quorate("help", "chekc")[1]


@pytest.mark.parametrize("verb", VERBS)
def test_each_command_has_one_text_with_whole_words(quorate, monkeypatch, verb):
    monkeypatch.setenv("COLUMNS", "80")
    _, text = quorate(verb, "--help")
    assert quorate("help", verb) == (0, text) and quorate("explain", verb)[1].endswith(text)
    assert not re.search(r"\w-\n", text)


TWINS = """spec Twins
sort Node
state a: Set[Node] = {}
state b: Set[Node] = {}
state seen: Set[Node] = {}
action add(n in Node)
    a := a union {n}
    b := b union {n}
action look
    seen := a
invariant Known
    seen subset b
reachable Seen
    seen != {}
"""


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize(
    ("command", "advice", "code"),
    [
        ("check lock.spec", "check lock.spec --html run.html", 1),
        ("check lock.spec --html a.html --set Client=3", "explore lock.spec -i small --set Client=3", 0),
        ("check 'two sets.spec' --set Node=2 --depth 1", "check 'two sets.spec' --set Node=2", 0),
        ("check missing.spec", "explain Q0701", 0),
        pytest.param("ci lock.spec", "ci lock.spec --html run.html", 1, marks=pytest.mark.slow),
        pytest.param("prove lock.spec", "prove lock.spec --html run.html", 1, marks=pytest.mark.slow),
        pytest.param("prove 'two sets.spec' --no-hunt", "infer 'two sets.spec'", 4, marks=pytest.mark.slow),
    ],
)
def test_a_failure_ends_with_a_command_that_works(quorate, monkeypatch, command, advice, code):
    quorate("init")
    Path("two sets.spec").write_text(TWINS)
    monkeypatch.setattr(sys, "stdin", io.StringIO())
    assert quorate(*shlex.split(command))[1].endswith(f": quorate {advice}\n")
    found, printed = quorate(*shlex.split(advice))
    assert found == code and (code != 0 or "\nTo " not in printed)


@pytest.mark.parametrize(
    ("claim", "is_suggested"), [("invariant Low\n    x >= 0", True), ("reachable Low\n    x < 0", False)]
)
def test_a_check_that_does_not_finish_suggests_a_proof(quorate, claim, is_suggested):
    Path("a.spec").write_text(f"spec A\nstate x: 0..1000000000 = 0\naction up\n    x := x + 1\n{claim}\n")
    printed = quorate("check", "a.spec", "--engine=interpreter", "--time-limit=0.2")[1]
    assert "out of time" in printed and ("quorate prove a.spec" in printed) == is_suggested


def test_advice_in_a_narrow_terminal_keeps_words_and_commands_whole(quorate, monkeypatch):
    quorate("init")
    monkeypatch.setenv("COLUMNS", "40")
    monkeypatch.setenv("TERM", "dumb")
    monkeypatch.setattr(sys.stderr, "isatty", lambda: True)
    assert quorate("check", "lock.spec")[1].endswith("run:\n  quorate check lock.spec --html run.html\n")
    assert max(map(len, quorate("explain", "an-unknown-name")[1].splitlines())) <= 40
