"""`extend` adds lines to inherited steps, and `require` in a role adds a guard to all of its steps."""

import pytest
from quorate.formatting.formatter import format_source
from quorate.highlighting.rules import tokens
from quorate.language.canonical import canonical_form
from quorate.lsp.completion import completions
from quorate.lsp.references import references
from quorate.lsp.workspace import Workspace
from quorate.source import Source, SpecError

from tests.edits import replaced
from tests.language.test_compose import BASE, loaded, problems

HEAD = "spec Main extends base\n"
ROLE = HEAD + "role Node\n"
UP = (
    "        require not full\n"
    "        count := count + 1\n"
    "        send Up to each n in Node where n != self\n"
)  # fmt: skip
JUMP = """spec Jumps
state x: 0..3 = 0
procedure put(value in 0..3)
    x := value
action jump(to in 0..3)
    fair
    require to != x
    let was = x
    put(max(was, to))
"""


def same(variant: str, copy: str, **bases: str) -> bool:
    """Whether an extension has the steps of one that copies them."""
    one, other = (loaded(text, **bases).spec for text in (variant, copy))
    return canonical_form((one.actions, one.procedures)) == canonical_form((other.actions, other.procedures))


def test_guards_come_after_those_of_the_base_and_statements_at_the_end() -> None:
    variant = "    extend action up\n        require not seen\n        seen := true\n"
    copy = (
        "    replace action up\n"
        + replaced(UP, ("full\n", "full\n        require not seen\n"))
        + "        seen := true\n"
    )
    assert same(ROLE + variant, ROLE + copy)
    assert not same(ROLE + variant, HEAD)


def test_inherited_marks_the_place_of_the_base() -> None:
    variant = "    extend action up\n        seen := false\n        inherited\n"
    assert same(
        ROLE + variant, ROLE + "    replace action up\n" + replaced(UP, ("full\n", "full\n        seen := false\n"))
    )


def test_inherited_in_a_branch_takes_the_guards_along() -> None:
    variant = "    extend action up\n        if seen\n            inherited\n"
    assert same(ROLE + variant, ROLE + "    replace action up\n        if seen\n" + replaced(UP, (" " * 8, " " * 12)))


def test_parameters_are_renamed_and_local_names_are_separate() -> None:
    variant = "extend action jump(was)\n    let to = was\n    x := to\n"
    (jump,) = loaded(HEAD + variant, base=JUMP).spec.actions
    assert [parameter.name for parameter in jump.parameters] == ["to"]
    assert jump.fairness is not None
    assert jump.body[-2].value.uid == jump.parameters[0].uid
    hidden = problems(HEAD + "extend action jump\n    x := was\n", base=JUMP)
    assert hidden == ["specs/main.spec:3:10 Q0201 unknown name `was`"]


def test_a_procedure_can_be_extended() -> None:
    copy = "replace procedure put(value in 0..3)\n    require value != 2\n    x := value\n"
    assert same(HEAD + "extend procedure put(v)\n    require v != 2\n", HEAD + copy, base=JUMP)


def test_an_extension_can_name_the_message_that_the_base_does_not() -> None:
    variant = "    extend on Up(m)\n        require m.from != self\n"
    copy = "    replace on Up(m)\n        require m.from != self\n        seen := true\n"
    assert same(ROLE + variant, ROLE + copy, base=replaced(BASE, ("on Up(m)", "on Up")))


def test_two_bases_extend_one_step() -> None:
    one, two = (f"{ROLE}    extend on Up\n        count := {n}\n" for n in (1, 2))
    copy = "    replace on Up(m)\n        seen := true\n        count := 1\n        count := 2\n"
    assert same("spec Main extends one, two\n", ROLE + copy, one=one, two=two)


def test_a_base_that_drops_the_lines_of_another_is_reported() -> None:
    bases = {"one": ROLE + "    extend on Up\n        count := 0\n", "two": ROLE + "    replace on Up\n        skip\n"}
    (found,) = (w for w in loaded("spec Main extends one, two\n", **bases).warnings if w.code == "Q0218")
    assert found.message == "`two` replaces the handler `on Up`, so the changes of `one` are lost"
    assert same("spec Main extends two, one\n", ROLE + "    replace on Up\n        count := 0\n", **bases)


def test_the_guard_of_a_role_is_in_all_steps_except_the_listed_ones_and_faults() -> None:
    new = "    action forget\n        seen := false\n    timeout reset\n{}        count := 0\n"
    guard = "        require not seen\n"
    copy = f"    replace action up\n{guard}{UP}    replace on Up(m)\n{guard}        seen := true\n{new.format(guard)}"
    assert same(f"{ROLE}    require not seen except forget\n{new.format('')}", ROLE + copy)
    assert same(f"{ROLE}    require not seen except up, on Up\n", HEAD)


def test_a_restart_can_be_extended_and_has_no_guard() -> None:
    one = ROLE + "    on restart\n        count := 0\n"
    variant = "    require seen except up, on Up\n    extend on restart\n        seen := true\n"
    assert same("spec Main extends one\nrole Node\n" + variant, one + "        seen := true\n", one=one)


def test_the_guards_of_a_role_can_be_replaced() -> None:
    one = ROLE + "    require not seen\n    require count < 1\n"
    assert same("spec Main extends one\nrole Node\n    replace require seen\n", ROLE + "    require seen\n", one=one)


def test_the_new_words_are_names_elsewhere() -> None:
    fields = "".join(f"    durable {name}: Bool = false\n" for name in ("extend", "inherited", "except"))
    step = "    extend action up\n        inherited := extend\n        extend := except\n        except := inherited\n"
    spec = loaded(f"{ROLE}{fields}    require not except except on Up\n{step}").spec
    assert [line.variable for line in spec.actions[0].body[-3:]] == ["Node.inherited", "Node.extend", "Node.except"]


@pytest.mark.parametrize(
    ("text", "message", "hint"),
    [
        (ROLE + "    extend action upp\n        skip\n", "Q0219 `upp` cannot be extended", "write `extend action up`"),
        (ROLE + "    extend action Up\n        skip\n", "Q0219 `Up` cannot be extended", "write `extend on Up`"),
        (HEAD + "extend on Up\n    skip\n", "Q0219 `on Up` cannot be extended", "below a line `role Node`"),
        (HEAD + "action a\n    skip\nextend action a\n    skip\n", "Q0219 `a` cannot be extended", "the step itself"),
        (ROLE + "    extend timeout up\n        skip\n", "Q0219 `up` is declared with `action`", "`extend action up`"),
        (ROLE + "    extend on Up(n, m)\n        skip\n", "Q0219 `Up` has 1 parameter, got 2", "`(m)`"),
        (ROLE + "    replace on Up\n        inherited\n", "Q0219 `inherited` is allowed only", "`extend`"),
        (HEAD + "replace role Node\n    extend on Up\n        skip\n", "Q0219 `on Up` cannot be", "delete `replace`"),
        (
            ROLE + "    extend on Up\n        skip\n    replace on Up\n        skip\n",
            "Q0202 `on Up` is changed",
            "both",
        ),
        (ROLE + "    extend on Up\n        fair\n", "Q0423 `extend` cannot change the fairness", "`fair enter`"),
        (HEAD + "extend action a(x in Node)\n    skip\n", "Q0101 unexpected `in`", "without types"),
        (HEAD + "extend role Node\n    require seen\n", "Q0101 a role is extended without", "delete `extend`"),
        (ROLE + "    require seen except upp\n", "Q0201 unknown step `upp`", "did you mean `up`?"),
        (ROLE + "    require seen except crash\n", "Q0201 unknown step `crash`", "faults have no guard"),
        (ROLE + "    require m.from == self\n", "Q0201 unknown name `m`", ""),
        (ROLE + "    require ups == 0\n", "Q0404 a step cannot depend on ghost state", "`state`"),
    ],
)
def test_errors(text: str, message: str, hint: str) -> None:
    with pytest.raises(SpecError) as error:
        loaded(text)
    (found,) = (d for d in error.value.diagnostics if f"{d.code} {d.message}".startswith(message))
    assert hint in (found.hint or "")


VARIANT = ROLE + "    require (not seen) except up\n\n    extend action up\n        inherited\n        seen := true\n"


def test_format_and_highlighting() -> None:
    crooked = replaced(VARIANT, ("require (", "require("), ("extend action", "extend   action"))
    assert format_source(Source("main.spec", crooked)) == VARIANT
    kinds = {text: kind for _, kind, text in tokens(VARIANT)}
    assert kinds["extend action"] == "declaration"
    assert {kinds[word] for word in ("require", "except", "inherited")} == {"keyword"}


def test_the_language_server_knows_the_step(tmp_path) -> None:
    base, main = str(tmp_path / "base.spec"), str(tmp_path / "main.spec")
    workspace = Workspace({base: BASE, main: VARIANT})
    index = workspace.index(main)
    span, entity = index.name_at(5, 19)
    assert index.definition(entity).source.name == base
    assert [found.line for found in references(workspace, span).spans if found.source.name == main] == [3, 5]
    assert [member.label for member in index.outline[1].members] == ["extend up"]
    source = workspace.read(main)
    assert {word.text for word in completions(workspace, source, 5, 12)} == {"action", "on", "procedure", "timeout"}
    assert {"inherited", "seen"} <= {word.text for word in completions(workspace, source, 7, 9)}


@pytest.mark.parametrize(
    ("layers", "lines"),
    [
        (["require to > 0", "require to > 1"], "require to > 0; require to > 1; BASE"),
        (["require to > 0; x := 0", "require to > 1; x := 1"], "require to > 0; require to > 1; BASE; x := 0; x := 1"),
        (["x := 0", "require to > 1", "require to > 2"], "require to > 1; require to > 2; BASE; x := 0"),
        (
            ["require to > 0", "require to > 1", "require to > 2"],
            "require to > 0; require to > 1; require to > 2; BASE",
        ),
    ],
)
@pytest.mark.parametrize("rest", ["x := to", "skip", ""])
def test_the_guards_of_an_earlier_extension_stay_first(layers: list[str], lines: str, rest: str) -> None:
    def block(text: str) -> str:
        return "".join(f"    {line}\n" for line in text.split("; ") if line)

    head = "action jump(to in 0..3)\n    require to != x\n"
    files = {"layer0": f"spec Jumps\nstate x: 0..3 = 0\n{head}{block(rest)}"}
    for i, layer in enumerate(layers):
        own = block(layer.replace("to", f"to{i}"))
        files[f"layer{i + 1}"] = f"spec Layer extends layer{i}\nextend action jump(to{i})\n{own}"
    copy = f"spec Main extends layer0\nreplace {head}{block(replaced(lines, ('BASE', rest)))}"
    assert same(f"spec Main extends layer{len(layers)}\n", copy, **files)
