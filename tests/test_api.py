"""The public interface of `import quorate`: documented in docs/api.md, typed, and fast to import."""

import re
import subprocess
import sys
from pathlib import Path
from typing import get_args

import pytest
import quorate
from quorate.cli.commands.check import command as check_command
from quorate.language.ir import EngineChoice

ROOT = Path(__file__).parent.parent
PAGE = ROOT / "docs" / "api.md"
EXAMPLES = re.findall(r"^```python\n(.*?)^```$", PAGE.read_text(encoding="utf-8"), re.MULTILINE | re.DOTALL)


@pytest.mark.parametrize("example", EXAMPLES, ids=range(len(EXAMPLES)))
def test_examples_of_the_page_run(example: str, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(ROOT)
    exec(compile(example, str(PAGE), "exec"), {})


def test_the_page_has_examples_and_mentions_every_name() -> None:
    assert len(EXAMPLES) >= 3
    text = PAGE.read_text(encoding="utf-8")
    assert [name for name in quorate.__all__ if f"`{name}" not in text and f"quorate.{name}" not in text] == []


@pytest.mark.slow
def test_examples_are_typed(tmp_path: Path) -> None:
    for i, example in enumerate(EXAMPLES):
        (tmp_path / f"example{i}.py").write_text(example)
    files = [str(path) for path in tmp_path.glob("*.py")]
    ran = subprocess.run(
        [sys.executable, "-m", "mypy", "--strict", "--scripts-are-modules", "--config-file=", *files],
        cwd=ROOT,
        capture_output=True,
        text=True,
        timeout=600,
    )
    assert ran.returncode == 0, ran.stdout


def test_the_import_loads_only_what_is_needed() -> None:
    program = "import quorate, sys; print([m for m in sys.modules if m.startswith('quorate.') or m in ('lark', 'z3')])"
    ran = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True, timeout=600, check=True)
    assert ran.stdout == "[]\n"
    assert set(dir(quorate)) == set(quorate.__all__)
    with pytest.raises(AttributeError, match="no attribute 'lod'"):
        quorate.lod  # noqa: B018


def test_a_spec_from_text_can_be_checked() -> None:
    spec = quorate.loads("spec A\nconstant N: Int\nstate x: 0..N = 0\naction up\n    x := x\ninvariant I\n    x == 0\n")
    assert (spec.name, spec.instances, spec.properties) == ("A", (), ("I",))
    assert [w.code for w in spec.warnings] == ["Q0803", "Q0804"]
    verdict = spec.check(sizes={"N": 3})
    assert (verdict.outcome, verdict.census.states) == (quorate.Outcome.PASSED, 1)
    assert quorate.as_text(verdict).startswith("A, instance default: N 3\n\nholds: all 1 reachable state")
    walk = spec.simulate(sizes={"N": 3}, walks=2, length=2, seed=7)
    assert (walk.assurance, walk.seed) == (quorate.Assurance.SAMPLED, 7)


def test_errors_are_raised_with_the_messages_of_the_command() -> None:
    with pytest.raises(quorate.SpecError) as raised:
        quorate.load("missing.spec")
    assert [d.code for d in raised.value.diagnostics] == ["Q0701"]
    several = quorate.load(ROOT / "specs" / "peterson.spec")
    with pytest.raises(quorate.SpecError, match="several instances: name one"):
        several.check()
    with pytest.raises(quorate.SpecError):
        several.check("two", sizes={"Nothing": True})


@pytest.mark.parametrize("engine", get_args(EngineChoice))
def test_the_api_takes_each_engine_of_the_command(engine):
    (option,) = (each for each in check_command.params if each.name == "engine")
    assert engine in option.type.choices and len(option.type.choices) == len(get_args(EngineChoice))
    text = "spec S\nsort N\nrole N\n    durable on: Bool = false\n    action go\n        on := true\n"
    text += "invariant Off\n    forall n in N: not n.on\ninstance i\n    N = 2\n"
    verdict = quorate.loads(text).check(engine=engine)
    assert [each.name for each in verdict.violations] == ["Off"]
    assert verdict.engine == {"auto": "interpreter", "plain": "native"}.get(engine, engine)


def test_bounded_model_checking_cannot_be_steered():
    spec = quorate.loads("spec S\nstate x: Bool = false\naction go\n    x := true\n")
    with pytest.raises(quorate.SpecError, match="`--engine bmc` does not work with"):
        spec.check(engine="bmc", via=["x"])


def test_any_of_a_wide_enum_is_left_to_the_interpreter():
    cases = ", ".join(f"c{i}(f{i}: 0..255)" for i in range(8))
    spec = quorate.loads(f"spec S\nenum E = {cases}\nstate x: E = any\naction a\n    skip\n")
    with pytest.raises(quorate.SpecError, match="is not compiled"):
        spec.check(engine="plain")
