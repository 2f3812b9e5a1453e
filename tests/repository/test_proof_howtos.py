"""The worked examples of `docs/proofs.md` fail as the page says, and the added lines repair them."""

import pytest
import quorate

from tests.pages import ROOT, blocks


def before_and_after(name):
    first, added = (b.text for b in blocks(ROOT / "docs" / "proofs.md") if b.mark.endswith(f": {name}"))
    return (quorate.loads(text, str(ROOT / name)) for text in (first, first + added))


@pytest.mark.slow
def test_the_poll_is_proved_only_with_its_lemmas():
    proved = [spec.prove(hunt=False).outcome is quorate.Outcome.PASSED for spec in before_and_after("poll.spec")]
    assert proved == [False, True]


@pytest.mark.slow
def test_the_after_block_repairs_the_lemmas_of_the_edited_raft():
    edited, repaired = before_and_after("renew.spec")
    assert "PresentVote" in [p.name for p in edited.check().failures]
    assert repaired.check().outcome is quorate.Outcome.PASSED
