"""Each supported construct of TLA+ gets TLC's result."""

import pytest
from quorate.formatting.formatter import format_source
from quorate.tla.importing.importer import Import
from quorate.tla.request import ForImport, Request

from tests.export.tlc import outcome
from tests.tla.importing import direct_verdict_of, models, result_of, verdict_of, written
from tests.tla.library_examples import ALSO_EXTENDED, EXAMPLES

each_model = pytest.mark.parametrize("model", models(), ids=lambda model: model.name)
each_direct_model = pytest.mark.parametrize(
    "model", [*models(), *models("direct/constructs.txt")], ids=lambda model: model.name
)


@each_model
def test_a_model_has_the_result_of_tlc(model, tmp_path):
    assert result_of(verdict_of(written(tmp_path, model.text))) == model.result


@each_direct_model
@pytest.mark.compiler
def test_a_model_has_the_result_of_tlc_without_a_translation(model, tmp_path):
    assert result_of(direct_verdict_of(written(tmp_path, model.text))) == model.result


@pytest.mark.costly(per_commit=19)
@each_model
@pytest.mark.slow
@pytest.mark.parametrize("unbounded", [False, True])
def test_a_spec_that_is_kept_is_formatted_and_narrow(model, unbounded, tmp_path):
    source = Import(Request(written(tmp_path, model.text), purpose=ForImport(unbounded=unbounded))).loaded.spec.source
    assert format_source(source) == source.text
    assert max(map(len, source.lines)) <= 120


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("module", sorted({module for module, _, _ in EXAMPLES}))
def test_each_operator_of_the_library_has_its_value(module, tmp_path):
    own = [(found, wanted) for name, found, wanted in EXAMPLES if name == module and "TLCSet" not in found]
    for found, wanted in own:
        extended = ", ".join(dict.fromkeys([module, *ALSO_EXTENDED]))
        text = f"EXTENDS {extended}\nVARIABLE x\nInit == x = ({wanted})\nNext == x' = ({found})"
        path = written(tmp_path, text)
        assert result_of(verdict_of(path)) == result_of(direct_verdict_of(path)) == "1", found


@each_direct_model
def test_tlc_confirms_the_result(model, oracle, tmp_path, monkeypatch):
    monkeypatch.setenv("JAVA_TOOL_OPTIONS", "-Dtlc2.tool.impl.Tool.cdot=true", prepend=" ")
    assert oracle.tlc(written(tmp_path, model.text), outcome) == model.result


@pytest.mark.compiler
@pytest.mark.parametrize("most", [1, 20, 1000])
def test_an_empty_function_is_compiled_for_keys_of_any_width(most, tmp_path):
    text = rf"""VARIABLE post
Letter(n) == [a |-> n, b |-> n, c |-> n, d |-> n, e |-> n, f |-> n, g |-> n]
Init == post = <<>>
Next == \/ \E n \in {{0, {most}}} : post' = post @@ (Letter(n) :> 1)
        \/ \E gone \in DOMAIN post : post' = [m \in DOMAIN post \ {{gone}} |-> post[m]]
"""
    assert result_of(verdict_of(written(tmp_path, text), "plain")) == "4"
