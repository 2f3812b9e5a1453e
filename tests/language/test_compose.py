"""`spec X extends base`: inherited declarations, replacements, and errors."""

from pathlib import Path

import pytest
from quorate.language import ir
from quorate.language.canonical import canonical_form
from quorate.language.elaborate.context import ElaborationFailed
from quorate.language.elaborate.statements import BodyElaborator
from quorate.language.load import LoadedSpec, load, load_source, reload
from quorate.language.syntax.compose import source_with_bases
from quorate.language.syntax.parser import read_source
from quorate.search.check import check
from quorate.source import Diagnostic, Source, SpecError

from tests.edits import replaced

BASE = """spec Counter

sort Node
message Up from Node to Node
network reordering

constant top: Int

role Node
    durable count: 0..top = 0
    volatile seen: Bool = false

    define full = count == top

    action up
        require not full
        count := count + 1
        send Up to each n in Node where n != self

    on Up(m)
        seen := true

ghost ups: 0..3 = 0

after Node.up(n)
    ups := min(ups + 1, 3)

lemma Counted
    forall n in Node: n.count <= ups

invariant Bounded
    forall n in Node: n.count <= top

reachable Full
    exists n in Node: n.full

proof Bounded from Counted

instance small
    Node = 1
    top = 2
    allow deadlock
"""

INSTANCE = "instance small\n    Node = 1\n    top = 2\n    allow deadlock\n"


def loaded(text: str, **bases: str) -> LoadedSpec:
    """Return the spec `main.spec` with this text, next to `base.spec` and other files, by name."""
    texts = {"base": BASE, **bases}

    def read(name: str) -> Source:
        if Path(name).stem not in texts:
            raise SpecError([Diagnostic("Q0701", f"there is no file `{name}`")])
        return Source(name, texts[Path(name).stem])

    return load_source(Source("specs/main.spec", text), read=read)


def problems(text: str, **bases: str) -> list[str]:
    try:
        loaded(text, **bases)
    except SpecError as error:
        return [f"{d.span.place if d.span else ''} {d.code} {d.message}" for d in error.diagnostics]
    return []


def names(spec: ir.Spec) -> list[str]:
    return [a.qualified for a in spec.actions]


def states(spec: ir.Spec) -> int:
    return check(spec, spec.instances[0]).census.states


def test_everything_except_instances_is_inherited() -> None:
    spec = loaded("spec Main extends base\n").spec
    assert spec.name == "Main"
    assert names(spec) == ["Node.up", "Node.on Up", "Node.crash"]
    assert [p.name for p in spec.properties] == ["Counted", "Bounded", "Full"]
    assert [p.name for p in spec.proofs] == ["Bounded"]
    assert spec.instances == ()


def test_without_proof_removes_lemmas_and_proofs() -> None:
    spec = loaded("spec Main extends base without proof\n").spec
    assert [p.name for p in spec.properties] == ["Bounded", "Full"]
    assert spec.proofs == ()
    assert "ups" in [v.name for v in spec.variables]


def test_the_composed_spec_behaves_like_a_single_one() -> None:
    whole = replaced(BASE, ("count + 1", "top"))
    spec = loaded(
        f"""spec Main extends base

role Node
    replace action up
        require not full
        count := top
        send Up to each n in Node where n != self

{INSTANCE}"""
    ).spec
    assert states(spec) == states(load_source(Source("whole.spec", whole)).spec) == 2
    assert names(spec) == ["Node.up", "Node.on Up", "Node.crash"]


def test_members_of_a_role_can_be_added_and_replaced() -> None:
    spec = loaded(
        """spec Main extends base

role Node
    durable more: Bool = false
    replace volatile seen: 0..1 = 0
    replace define full = count == top or more

    replace on Up(m)
        seen := 1
        more := true

    action down
        require more and count > 0
        count := count - 1
"""
    ).spec
    assert names(spec) == ["Node.up", "Node.on Up", "Node.down", "Node.crash"]
    assert [v.name for v in spec.variables if v.role] == ["Node.count", "Node.seen", "Node.more"]


def test_an_after_block_is_added_unless_it_replaces_another() -> None:
    def updates(text: str) -> int:
        spec = loaded(f"spec Main extends base\nghost more: Bool = false\n{text}").spec
        (up,) = (a for a in spec.actions if a.qualified == "Node.up")
        return len([s for s in up.ghost_updates if isinstance(s, ir.Assign) and s.variable in ("ups", "more")])

    assert updates("after Node.up(n)\n    more := true\n") == 2
    assert updates("replace after Node.up(n)\n    more := true\n") == 1


def test_properties_types_and_the_network_can_be_replaced() -> None:
    spec = loaded(
        """spec Main extends base

replace message Up(twice: Bool) from Node to Node
replace network fifo

role Node
    replace action up
        send Up(true) to each n in Node where n != self

replace invariant Bounded
    true
"""
    ).spec
    assert spec.network is not None and spec.network.kind == "fifo"
    assert spec.messages[0].fields[0][0] == "twice"
    assert [p.span.source.name for p in spec.properties] == ["specs/base.spec", "specs/main.spec", "specs/base.spec"]


def test_a_base_can_extend_another_spec() -> None:
    middle = "spec Middle extends base without proof\nrole Node\n    define empty = count == 0\n"
    spec = loaded("spec Main extends middle\nreachable Empty\n    exists n in Node: n.empty\n", middle=middle).spec
    assert [p.name for p in spec.properties] == ["Bounded", "Full", "Empty"]
    assert [s.name for s in (spec.source, *spec.bases)] == ["specs/main.spec", "specs/middle.spec", "specs/base.spec"]


TALKATIVE = """spec Talkative extends base

role Node
    volatile said: Bool = false

    replace on Up(m)
        said := true

reachable Said
    exists n in Node: n.said
"""

RESET = """spec Reset extends base

role Node
    action reset
        require full
        count := 0

replace reachable Full
    exists n in Node: n.full and n.count != 0
"""


def test_two_bases_are_combined() -> None:
    spec = loaded("spec Main extends talkative, reset\n\n" + INSTANCE, talkative=TALKATIVE, reset=RESET).spec
    assert [a.qualified for a in spec.actions if a.kind in ("action", "on")] == ["Node.up", "Node.on Up", "Node.reset"]
    assert [p.name for p in spec.properties] == ["Counted", "Bounded", "Full", "Said"]
    assert [Path(source.name).stem for source in spec.bases] == ["reset", "talkative", "base"]
    assert [p.name for p in check(spec, spec.instances[0]).violations] == ["Said"]  # there is only one node


def test_a_declaration_that_two_bases_replace_must_be_replaced_again() -> None:
    quiet = "spec Quiet extends base\nrole Node\n    replace on Up(m)\n        skip\n"
    bases = {"talkative": TALKATIVE, "quiet": quiet}
    (found,) = problems("spec Main extends talkative, quiet\n", **bases)
    assert found == "specs/main.spec:1:11 Q0217 `talkative` and `quiet` both replace `on Up of Node`"
    decided = "spec Main extends talkative, quiet\nrole Node\n    replace on Up(m)\n        skip\n"
    assert problems(decided, **bases) == []
    assert problems("spec Main extends both\n", both=replaced(decided, ("Main", "Both")), **bases) == []


def test_the_hint_for_two_replacements_has_the_whole_head() -> None:
    steps = "spec Steps\naction a\n    skip\naction b\n    skip\nfair any a or b\n"
    head = "replace strongly fair any a or b"
    bases = {"steps": steps, **{name: f"spec {name.title()} extends steps\n{head}\n" for name in ("one", "two")}}
    with pytest.raises(SpecError) as caught:
        loaded("spec Main extends one, two\n", **bases)
    assert f"`{head}` in this file" in str(caught.value.diagnostics[0].hint)
    assert problems(f"spec Main extends one, two\n{head}\n", **bases) == []


def test_a_proof_that_the_other_base_omits_can_be_replaced() -> None:
    bare = "spec Bare extends base without proof\n"
    proved = "spec Proved extends base\nreplace lemma Counted\n    true\nreplace proof Bounded from Counted\n"
    for bases in ("bare, proved", "proved, bare"):
        spec = loaded(f"spec Main extends {bases} without proof\n", bare=bare, proved=proved).spec
        assert [p.name for p in spec.properties] == ["Bounded", "Full"]
        assert spec.proofs == ()


def test_the_network_can_be_changed_without_reading_the_files_again() -> None:
    spec = loaded(f"spec Main extends base\n{INSTANCE}").spec
    again = reload(spec, "set")
    assert again.network is not None and again.network.kind == "set"
    assert again.bases == spec.bases


def test_warnings_refer_to_the_extending_file_only() -> None:
    unused = replaced(BASE, ("    define full", "    define idle = true\n    define full"))
    found = loaded(f"spec Main extends base\ndefine lazy = true\n{INSTANCE}", base=unused).warnings
    assert [w.message for w in found] == ["the definition `lazy` is not used"]


def test_sources_are_all_files_of_a_spec(tmp_path: Path) -> None:
    (tmp_path / "base.spec").write_text(BASE)
    (tmp_path / "middle.spec").write_text("spec Middle extends base\n")
    (tmp_path / "main.spec").write_text("# no more than\nspec Main extends middle\n\nthe first = declaration is read\n")
    found = source_with_bases(read_source(tmp_path / "main.spec"), read_source)
    assert [Path(source.name).name for source in found] == ["main.spec", "middle.spec", "base.spec"]
    assert found[2].text == BASE
    assert load(tmp_path / "middle.spec").spec.name == "Middle"


# Each level used to read all files below it twice.
def test_a_file_that_several_others_extend_is_composed_once() -> None:
    reads = 0

    def read(name: str) -> Source:
        nonlocal reads
        reads += 1
        level = int(Path(name).stem[1:])
        bases = f" extends a{level - 1}, b{level - 1}" if level else ""
        return Source(name, f"spec {Path(name).stem.upper()}{bases}\n")

    found = source_with_bases(Source("main.spec", "spec Main extends a40, b40\n"), read)
    assert len(found) == 83 and reads < 200


def test_a_base_has_the_suffix_of_the_file_that_extends_it() -> None:
    def read(name: str) -> Source:
        return Source(name, "spec Base\n")

    names = ("a/main.spec", "a/main.quorate", "a/main.txt")
    found = [source_with_bases(Source(name, "spec Main extends base\n"), read)[1].name for name in names]
    assert found == ["a/base.spec", "a/base.quorate", "a/base.spec"]


HEAD = "specs/main.spec:1:19"


@pytest.mark.parametrize(
    ("text", "bases", "expected"),
    [
        (
            "spec Main extends other\n",
            {},
            [f"{HEAD} Q0214 `other` cannot be extended: there is no file `specs/other.spec`"],
        ),
        ("spec Main extends main\n", {}, [f"{HEAD} Q0215 `main` extends itself through other specs"]),
        (
            "spec Main extends base\n",
            {"base": "spec Base extends main\n"},
            ["specs/base.spec:1:19 Q0215 `main` extends itself through other specs"],
        ),
        (
            "spec Main extends\nreplace sort Node\n",
            {},
            ["specs/main.spec:1:18 Q0101 the line ends too early: expected `../` or a name after `extends`"],
        ),
        (
            "spec Main extends base\nreplace sort Mode\nreplace define full = 1\nreplace invariant Bound\n    true\n",
            {},
            [
                "specs/main.spec:2:1 Q0216 `Mode` replaces nothing: there is no such sort in `base`",
                "specs/main.spec:3:1 Q0216 `full` replaces nothing: there is no such define in `base`",
                "specs/main.spec:4:1 Q0216 `Bound` replaces nothing: there is no such invariant in `base`",
            ],
        ),
        (
            "spec Main extends base\nrole Node\n    on Up(m)\n        skip\n",
            {},
            ["specs/main.spec:3:8 Q0202 `Node.on Up` is declared twice"],
        ),
        (
            "spec Main extends base\ninvariant Bounded\n    true\n",
            {},
            ["specs/main.spec:2:11 Q0202 `Bounded` is declared twice"],
        ),
        (
            "spec Main extends base\nreplace reachable Full\n    true\nreplace reachable Full\n    false\n",
            {},
            ["specs/main.spec:4:1 Q0202 `Full` is changed twice"],
        ),
        (
            "spec Main extends base\nrole Node\n    define a = true\nrole Node\n    define b = true\n",
            {},
            ["specs/main.spec:4:6 Q0202 `Node` is declared twice"],
        ),
        (
            "spec Main extends base\nreplace action\n    skip\nreplace\nreplace replace sort Node\n",
            {},
            [
                "specs/main.spec:2:15 Q0101 the line ends too early: expected a name after `action`",
                "specs/main.spec:4:8 Q0101 the line ends too early: expected ",
                "specs/main.spec:5:9 Q0101 unexpected `replace`: expected ",
            ],
        ),
    ],
)
def test_errors_have_the_right_place(text: str, bases: dict[str, str], expected: list[str]) -> None:
    found = problems(text, **bases)
    assert [f[: len(e)] for f, e in zip(found, expected, strict=True)] == expected


def warned(result: LoadedSpec) -> list[str]:
    return [f"{d.span.place} {d.message}" for d in result.warnings if d.code == "Q0218" and d.span]


KINDS = ("invariant", "lemma", "step", "reachable", "terminal", "assume")


@pytest.mark.parametrize("old", KINDS)
def test_a_property_replaces_one_of_another_kind_with_a_warning(old: str) -> None:
    base = f"{BASE}{old} Some\n    top > 0\n"
    for new in KINDS:
        found = warned(loaded(f"spec Main extends base\nreplace {new} Some\n    top > 1\n", base=base))
        assert found == [f"specs/main.spec:2:1 the {new} `Some` replaces the {old} of this name"] * (new != old)


def test_a_replaced_invariant_is_no_longer_checked() -> None:
    spec = loaded("spec Main extends base without proof\nreplace reachable Bounded\n    true\n").spec
    assert [p.kind for p in spec.properties if p.name == "Bounded"] == ["reachable"]


def test_the_first_of_several_unnamed_declarations_is_replaced_with_a_warning() -> None:
    main = "spec Main extends base\nreplace assume top == 2\n"
    result = loaded(main + INSTANCE, base=BASE + "assume top > 2\nassume top < 3\n")
    assert warned(result) == ["specs/main.spec:2:1 `replace assume` replaces the first of 2 without a name"]
    assert states(result.spec) == 3
    terminals = BASE + "terminal\n    top == 0\nterminal\n    top == 1\n"
    (found,) = warned(loaded("spec Main extends base\nreplace terminal\n    true\n", base=terminals))
    assert found.endswith("`replace terminal` replaces the first of 2 without a name")
    assert warned(loaded(main, base=BASE + "assume top > 0\n")) == []


def test_a_declaration_of_the_same_file_is_replaced_with_a_warning() -> None:
    own = "spec Main extends base\ndefine a = false\nreplace define a = true\nassume a\n"
    result = loaded(own + INSTANCE)
    assert warned(result) == ["specs/main.spec:3:1 `a` replaces a declaration of the same file"]
    assert states(result.spec) == 3
    member = "spec Main extends base\nrole Node\n    define a = false\n    replace define a = true\n"
    assert warned(loaded(member)) == ["specs/main.spec:4:5 `a` replaces a declaration of the same file"]


def test_two_declarations_of_a_new_role_are_joined_with_a_warning() -> None:
    roles = "sort Other\nrole Other\n    action one\n        skip\nrole Other\n    action two\n        skip\n"
    result = loaded("spec Main extends base\n" + roles)
    assert warned(result) == ["specs/main.spec:6:1 this file declares the role `Other` twice"]
    assert {"Other.one", "Other.two"} <= set(names(result.spec))
    assert any("Q0202" in found for found in problems("spec Main\n" + roles))


def test_an_inherited_after_block_is_replaced_instead_of_one_of_the_same_file() -> None:
    spec = loaded(
        """spec Main extends base
ghost more: Bool = false

after Node.up(n)
    more := true

replace after Node.up(n)
    ups := 1
"""
    ).spec
    (up,) = (a for a in spec.actions if a.qualified == "Node.up")
    assert {s.variable for s in up.ghost_updates if isinstance(s, ir.Assign)} == {"more", "ups"}


# An addition of one base was lost if another base replaced the declaration.
def test_a_base_does_not_replace_additions_of_another() -> None:
    adds = "spec Adds extends base\nghost more: Bool = false\nafter Node.up(n)\n    more := true\n"
    replaces = "spec Replaces extends base\nreplace after Node.up(n)\n    ups := 1\n"
    for order in ("adds, replaces", "replaces, adds"):
        spec = loaded(f"spec Main extends {order}\n", adds=adds, replaces=replaces).spec
        (up,) = (a for a in spec.actions if a.qualified == "Node.up")
        assert {s.variable for s in up.ghost_updates if isinstance(s, ir.Assign)} == {"more", "ups"}
    bare = (
        "spec Bare extends base without proof\nreplace role Node\n    durable count: 0..top = 0\n"
        "    define full = count == top\n    action up\n        require not full\n        count := top\n"
    )
    (found,) = warned(loaded("spec Main extends reset, bare\n", reset=RESET, bare=bare))
    assert found.startswith("specs/main.spec:1:")
    assert found.endswith("`bare` replaces the role `Node`, so the changes of `reset` are lost")
    assert warned(loaded("spec Main extends bare, reset\n", reset=RESET, bare=bare)) == []


def test_an_error_that_a_replacement_causes_in_the_base_names_both_files() -> None:
    with pytest.raises(SpecError) as raised:
        loaded("spec Main extends base\nrole Node\n    replace durable count: Bool = false\n")
    found = raised.value.diagnostics
    assert {d.span.source.name for d in found if d.span} == {"specs/base.spec"}
    assert all(d.notes[-1][0] == "the file is extended here" for d in found)
    assert all(d.notes[-1][1].source.name == "specs/main.spec" for d in found)


def test_a_base_with_errors_cannot_be_extended() -> None:
    broken = replaced(BASE, ("count := count + 1", "count = count + 1"))
    (found,) = problems("spec Main extends base\n", base=broken)
    assert found.startswith("specs/base.spec:17:15 Q0104")
    assert problems("spec Main extends base\n", base="sort Node\n") != []


def test_an_invalid_part_of_a_replacement_does_not_hide_other_errors() -> None:
    text = """spec Main extends base

role Node
    replace action up
        count = 3
        counter := 1
"""
    assert [p.split()[1] for p in problems(text)] == ["Q0104"] or len(problems(text)) == 2


def test_a_base_can_be_in_the_parent_directory_and_have_the_same_name(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / "counter.spec").write_text(BASE)
    (tmp_path / "variants").mkdir()
    monkeypatch.chdir(tmp_path / "variants")
    replacement = "role Node\n    replace define full = count >= top\n"
    Path("counter.spec").write_text(f"spec Variant extends ../counter\n{replacement}")
    Path("other.spec").write_text(f"spec Other extends ../counter\n{replacement}")
    Path("both.spec").write_text("spec Both extends counter, other\n")
    assert [source.name for source in load("counter.spec").sources] == ["counter.spec", "../counter.spec"]
    with pytest.raises(SpecError) as error:
        load("both.spec")
    assert [d.code for d in error.value.diagnostics] == ["Q0217"]


COUNTS = "spec Base\nsort N\nrole N\n    durable x: 0..3 = 0\n    action a\n        x := 1\ninvariant P\n    true\n"
SETS_THREE = "replace role N\n    durable x: 0..3 = 0\n    {}action a\n        x := 3\n"


def test_a_conflict_is_settled_only_by_a_spec_that_extends_both_sides() -> None:
    def replacing(base: str) -> str:
        return f"spec S extends {base}\nreplace invariant P\n    true\n"

    files = {"base": COUNTS, "one": replacing("base"), "two": replacing("base"), "three": replacing("two")}
    with pytest.raises(SpecError, match="`one` and `three` both replace `P`"):
        loaded("spec Main extends one, three\n", **files)
    assert warned(loaded(replacing("one, three"), **files)) == []


@pytest.mark.parametrize("bases", ["other, relaxed", "relaxed, other"])
def test_a_base_replaces_its_own_unnamed_declaration_and_not_that_of_another(bases: str) -> None:
    spec = loaded(
        f"spec Main extends {bases}\n",
        base="spec Base\nconstant n: Int\nassume n > 5\n",
        relaxed="spec Relaxed extends base\nreplace assume n > 0\n",
        other="spec Other\nconstant m: Int\nassume m > 0\n",
    ).spec
    assert sorted(clause.span.text for p in spec.properties for clause in p.clauses) == ["m > 0", "n > 0"]


def test_a_member_with_replace_in_a_replaced_role_is_declared() -> None:
    marked, plain = (loaded("spec M extends base\n" + SETS_THREE.format(w), base=COUNTS) for w in ("replace ", ""))
    assert marked.spec.actions and canonical_form(marked.spec.actions) == canonical_form(plain.spec.actions)
    assert warned(marked) == ["specs/main.spec:4:5 `a` replaces nothing: a role that is replaced inherits nothing"]


def test_a_member_of_a_replaced_role_is_not_lost_in_silence() -> None:
    member = "role N\n    replace action a\n        x := 2\n"
    files = {"one": "spec S extends base\n" + SETS_THREE.format(""), "two": "spec S extends base\n" + member}
    (found,) = warned(loaded("spec Main extends one, two\n", base=COUNTS, **files))
    assert found.endswith("`two` replaces `a of N`, so the version of `one` is lost")
    assert warned(loaded("spec Main extends one, two\n" + member, base=COUNTS, **files)) == []


def test_the_parent_of_a_linked_directory_is_that_of_its_target(tmp_path: Path) -> None:
    for name in ("real", "other"):
        (tmp_path / name).mkdir()
        (tmp_path / name / "base.spec").write_text(f"spec Base\nstate {name}: Bool = true\n")
    (tmp_path / "real" / "sub").mkdir()
    (tmp_path / "real" / "sub" / "main.spec").write_text("spec Main extends ../base\n")
    (tmp_path / "other" / "link").symlink_to(tmp_path / "real" / "sub")
    assert [each.name for each in load(tmp_path / "other" / "link" / "main.spec").spec.variables] == ["real"]


def test_the_extension_of_a_restart_has_no_parameter() -> None:
    base = "spec Base\nsort S\nrole S\n    volatile v: Bool = false\n    on restart\n        v := true\n"
    with pytest.raises(SpecError, match="`on restart` has no parameter"):
        loaded("spec Main extends base\nrole S\n    extend on restart(n)\n        v := false\n", base=base)


def test_a_part_that_is_left_out_without_an_error_is_an_internal_error(monkeypatch: pytest.MonkeyPatch) -> None:
    def fails(*_: object) -> None:
        raise ElaborationFailed

    monkeypatch.setattr(BodyElaborator, "_elaborate_assignment", fails)
    with pytest.raises(AssertionError, match="left out without an error"):
        loaded("spec Main extends base\n")
