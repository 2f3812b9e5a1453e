"""A `send` can leave out a field with a default, and a pattern the fields that it does not care about."""

import pytest
from quorate.formatting.formatter import format_source
from quorate.language.canonical import canonical_form
from quorate.lsp.references import references
from quorate.lsp.workspace import Workspace
from quorate.source import Source

from tests.edits import replaced
from tests.language.typed import diagnostics, spec

TEXT = """\
spec Replies

sort Node
constant usual: 0..3
state count: 0..3 = 0

message Reply(term: 0..3, ok: Bool, hint: 0..3 = usual) from Node to Node
network lossy, duplicating, reordering

role Node
    action answer(n in Node, t in 0..3)
        send Reply(t, true, usual) to n

    on Reply
        skip

invariant Known
    forall n in Node: sent Reply(_, true, _) from n => sent Reply(1, _, _) or sent Reply(_, _, _) to n
    not sent Reply(2, false, _)

step Answers
    taken Node.answer(_, _, 3) => count == 0
"""


@pytest.mark.parametrize(
    ("written_out", "short"),
    [
        ("Reply(t, true, usual)", "Reply(t, true)"),
        ("Reply(t, true, usual) to n", "Reply(ok: true, term: t, to: n)"),
        ("Reply(_, true, _) from n", "Reply(ok: true) from n"),
        ("Reply(1, _, _)", "Reply(term: 1)"),
        ("Reply(_, _, _) to n", "Reply(to: n)"),
        ("Reply(2, false, _)", "Reply(2, ok: false)"),
        ("Reply(2, false, _)", "Reply(2, false)"),
        ("answer(_, _, 3)", "answer(t: 3)"),
    ],
)
def test_the_short_form_means_the_same(written_out: str, short: str) -> None:
    assert canonical_form(spec(replaced(TEXT, (written_out, short)))) == canonical_form(spec(TEXT))


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ("Reply(t, true, usual)", "Reply(t)", "`Reply` needs a value for `ok`"),
        ("Reply(t, true, usual)", "Reply(t, hint: 1)", "`Reply` needs a value for `ok`"),
        ("Reply(t, true, usual)", "Reply(t, true, _)", "`_` is allowed only as an argument of `sent M(…)`"),
        ("Reply(1, _, _)", "Reply(1)", "`Reply` needs a value for `ok`"),
        ("Reply(1, _, _)", "Reply(trem: 1)", "`Reply` has no field `trem`"),
        ("= usual", "= count", "a default cannot depend on the state"),
        ("= usual", "= true", "expected `Int`, got `Bool`"),
        ("= usual", "= t", "`t`"),
        ("sort Node", "sort Node\nrecord R(x: Bool = true)", "only a field of a message can have a default"),
        ("sort Node", "sort Node\nenum E = a, b(x: Bool = true)", "only a field of a message can have a default"),
    ],
)
def test_bad_use_is_one_error(old: str, new: str, message: str) -> None:
    (error,) = diagnostics(replaced(TEXT, (old, new)))
    assert message in error.message and error.span is not None


def test_a_default_cannot_use_the_names_of_the_sender() -> None:
    (error,) = diagnostics(replaced(TEXT, ("= usual", "= t"), ("true, usual)", "true)")))
    assert error.span is not None and error.span.line == 7


def test_the_formatter_and_the_editor_know_defaults() -> None:
    assert format_source(Source("a.spec", replaced(TEXT, (" = usual", "=usual")))) == format_source(
        Source("a.spec", TEXT)
    )
    workspace = Workspace({"untitled:a": replaced(TEXT, ("true, usual)", "true)"))})
    found = workspace.index("untitled:a").name_at(4, 10)
    assert found is not None and [span.line for span in references(workspace, found[0]).spans] == [4, 7]
