"""The reduced search begins in quickly compiled code, and is optimised once this has run for long."""

from dataclasses import replace
from types import SimpleNamespace

import pytest
from quorate.native import build, runtimes
from quorate.native.kernels import QUICK, runtime_job
from quorate.reduction.native import engine
from quorate.reduction.native.library import SEARCH, ReducedSearch
from quorate.reduction.split import split
from quorate.search.answer import End
from quorate.search.options import Options
from quorate.support.budget import UNLIMITED
from quorate.support.store import Store

from tests.reduction.native.test_reduced_search import problem_of

pytestmark = pytest.mark.compiler


def test_the_seconds_of_all_searches_add_up(tmp_path, monkeypatch):
    (file := tmp_path / "source" / "runtime.c").parent.mkdir()
    file.write_text("int answer;\n")
    for module in (build, runtimes):
        monkeypatch.setattr(module, "cache_store", lambda: Store(tmp_path / "cache"))
    monkeypatch.setattr(
        runtimes, "Stopwatch", lambda: SimpleNamespace(processor_seconds=runtimes.QUICK_CODE_SECONDS / 2)
    )
    levels = []
    for _ in range(3):
        each = runtimes.TieredRuntime(file)
        levels.append(each.work.level)
        each.poll()
        each.optimiser.finish(UNLIMITED)
    assert levels == [QUICK, QUICK, runtime_job(file).level]


COUNTERS = """
sort Node
message Tick(value: 0..3)
network lossy, duplicating, reordering
role Node
    durable value: 0..3 = 0
    action tell
        send Tick(value)
    on Tick(m)
        require m.value == value and value < 3
        value := value + 1
invariant Small
    forall a, b in Node: a.value + b.value <= 6
instance only
    Node = 3
    allow deadlock
"""


@pytest.mark.slow
def test_a_search_has_the_same_result_with_the_jobs_of_another_library(monkeypatch):
    question = problem_of(COUNTERS)
    alone = engine.search(question, split(question), Options(threads=1))
    other = build.build(replace(runtime_job(SEARCH), level="-O0"))

    class Adopting(ReducedSearch):
        def run(self, watch):
            self.switch_library(other)
            return super().run(watch)

    monkeypatch.setattr(engine, "ReducedSearch", Adopting)
    assert engine.search(question, split(question), Options(threads=1)) == alone and alone.end is End.COMPLETE
