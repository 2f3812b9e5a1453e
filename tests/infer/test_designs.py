"""The everyday designs of the benchmark are proved. With a bug or a weaker network, they are not."""

import pytest
import quorate
from quorate.infer.repair import repair
from quorate.language.load import load
from quorate.prove.options import ProofOptions
from quorate.prove.prove import prove
from quorate.prove.solver.budget import Budget
from quorate.verdict import Outcome, Status

from bench.inference import DESIGNS, files
from tests.edits import replaced
from tests.infer.test_lemma_search import OPTIONS
from tests.prove.proving import SPECS, spec

pytestmark = [pytest.mark.compiler, pytest.mark.slow]

TEXTS = {case.name: case.text for case in files(DESIGNS)}
UNORDERED, LOSSY = ("network fifo", "network reordering"), ("network fifo", "network fifo, lossy")
DUPLICATING = ("network lossy, reordering", "network lossy, duplicating, reordering")
MUTANTS = {
    "ad_budget": [("to Pacer\n        allowance := 0", "to Pacer"), DUPLICATING],
    "backup": [("acked[r] > confirmed", "acked[r] >= confirmed"), UNORDERED, LOSSY],
    "channel_unsubscribe": [("require phase == detached", "require phase != listening"), UNORDERED],
    "crawl_frontier": [
        ("require p not in known", "require p not in frontier"),
        ("network reordering", "network lossy, duplicating, reordering"),
    ],
    "credits": [("credits := credits - 1", "credits := max(credits - 1, 1)"), LOSSY],
    "dns_cutover": [("removedAt[target] := now", "removedAt[h] := now")],
    "floating_licenses": [("m.from in holders and m.session >= newest[m.from]", "m.from in holders")],
    "group_commit": [("if m.entry in journal", "if m.entry in journal or m.entry in batch")],
    "id_blocks": [("require cursor < limit", "require limit > 0 and cursor <= limit"), DUPLICATING],
    "log_retention": [
        (
            "require checkpoint > 0\n        send Commit(checkpoint)",
            "require position > 0\n        send Commit(position)",
        )
    ],
    "patroni_308_fixed": [("if fixed then deciding else touching", "touching")],
    "payments": [("if result[m.key] == none", "if result[m.key] != declined")],
    "subscription_renewal": [("m.month <= lastMonth[m.account]", "m.month == lastMonth[m.account]")],
    "window_watermark": [("mark[s] > oldestOpen", "mark[s] >= oldestOpen"), UNORDERED],
}
PRODUCTS = """
lemma PriceForEachMonth
    forall a in Account: Processor.collected[a] == Price * Processor.lastMonth[a]
lemma MonthsInOrder
    forall a in Account: Billing.paid[a] <= Processor.lastMonth[a] <= Billing.due[a]
    forall m in sent Charge: m.month <= min(Billing.due[m.account], Billing.paid[m.account] + 1)
    forall m in sent Charged: m.month <= Processor.lastMonth[m.account]
"""
WRITTEN_LEMMAS = {"subscription_renewal": PRODUCTS}


@pytest.mark.costly(per_commit=4)
@pytest.mark.parametrize("name", TEXTS)
def test_a_design_has_its_states_and_each_mutant_has_a_violation(name):
    assert "expect states" in TEXTS[name] and quorate.loads(TEXTS[name]).check("small").outcome is Outcome.PASSED
    for edit in MUTANTS[name]:
        mutant = quorate.loads(replaced(TEXTS[name], edit, ("expect states", "# states")))
        assert any(found.trace for found in mutant.check("small").violations), edit


@pytest.mark.costly
@pytest.mark.parametrize("name", TEXTS)
def test_the_lemmas_of_a_design_prove_none_of_its_mutants(name):
    text = TEXTS[name] + WRITTEN_LEMMAS.get(name, "")
    found = repair(spec(text), OPTIONS)
    assert found.proved
    for edit in MUTANTS[name]:
        keeps_lemmas = found.patch and "reordering" not in edit[1]  # on these networks, they do not even load
        assert fails_an_obligation(replaced(found.patch.text if keeps_lemmas else text, edit)), edit


def fails_an_obligation(text, path=SPECS / "test.spec"):
    open_ = []

    def stop_at_first(progress):
        if progress.latest is not None and progress.latest.status is not Status.HOLDS:
            open_.append(progress.latest)
            raise KeyboardInterrupt

    only_induction = Budget(shrink=0.0, explore=0.0)
    options = ProofOptions(explore=0.0, cache=False, jobs=1, timeout=1.0, budget=only_induction)
    prove(spec(text, str(path)), options, stop_at_first)
    return bool(open_)


@pytest.mark.costly
@pytest.mark.parametrize(
    ("name", "edit"),
    [
        ("disruptor", ("r.finished >= next - slots", "r.finished >= next - slots - 1")),
        ("write_through_cache", (":= memory[request.address]", ":= main[request.address]")),
    ],
)
def test_the_lemmas_of_a_classic_are_found_and_do_not_prove_its_mutant(name, edit):
    found = repair(load(SPECS / "classic" / f"{name}.spec").spec, OPTIONS)
    assert all(p.status is Status.HOLDS for p in found.verdict.properties if p.kind != "liveness")
    assert fails_an_obligation(replaced(found.patch.text, edit), SPECS / "classic" / "test.spec")
