"""A spelling that is gone gets the usual error. Stored specs keep theirs."""

import pytest
import quorate
from quorate.cli import run

SPEC = "spec Lamp\nstate on: Bool = false\naction flip\n    on := not on\ninstance one\n"


@pytest.mark.parametrize(
    ("line", "error"),
    [
        ("check a.spec --timeout 5", "error[Q0712]: there is no option `--timeout`"),
        ("hunt a.spec --threads 2", "error[Q0712]: there is no option `--threads`"),
        ("explore a.spec --states 5", "did you mean `--max-states`?"),
        ("prove a.spec --repair", "error[Q0712]: there is no option `--repair`"),
        ("prove a.spec --suggest", "error[Q0712]: there is no option `--suggest`"),
        ("lint a.spec --itf runs", "error[Q0712]: there is no option `--itf`"),
        ("parse a.spec", "error[Q0711]"),
        ("explain hunting", "error[Q0718]: there is no page `hunting`"),
    ],
)
def test_a_removed_spelling_is_a_mistake_like_any_other(line, error, capsys):
    assert run(line.split()) == 2
    assert error in capsys.readouterr().err


def test_the_api_lists_the_engines_for_an_unknown_one():
    with pytest.raises(quorate.SpecError, match="`native` is not an engine") as raised:
        quorate.loads(SPEC).check(engine="native")
    assert "`plain`" in raised.value.diagnostics[0].hint


def test_a_stored_spec_can_call_the_plain_engine_native():
    (instance,) = quorate.loads(SPEC + "    engine native\n").typed.instances
    assert instance.engine == "plain"
