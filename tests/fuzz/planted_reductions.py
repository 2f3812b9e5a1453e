"""Planted faults in the reduced search: in each reduction, in the analyses that they rely on, and in the summaries."""

import re
import shutil
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, replace
from pathlib import Path
from tempfile import TemporaryDirectory
from unittest.mock import patch

from quorate.language.analyses.expressions import conjuncts
from quorate.native import runtimes
from quorate.native.build import CompileJob
from quorate.native.kernels import runtime_job
from quorate.reduction import lifetimes, polarity, split
from quorate.reduction.native import engine, library


@dataclass(frozen=True)
class Fault:
    """Replacements in a file of the runtime, or of an attribute. The random spec `number` of seed 0 shows the fault."""

    number: int
    file: str = ""
    edits: tuple[tuple[str, str], ...] = ()
    kind: str = "protocols"
    attribute: tuple[object, str, object] | None = None


def _all_readers(spec, places, uses, right=split._delayable_actions):
    return right(spec, places, [replace(use, cause=None) for use in uses])


def _all_conjuncts(walk, binders, conditions):
    return [part for condition in conditions if condition is not None for part in conjuncts(condition)]


REDUCTION_FAULTS = {
    "eager_exact_messages": Fault(12, "nodes/nodes.h", ((" && !step->sent->exact;", ";"),)),
    "dead_only_for_now": Fault(26, "nodes/classes.c", (("classes = meet(w, classes, edge->to->latest);", "(void)0;"),)),
    "subsumption_ignores_inboxes": Fault(
        26,
        "states/store.c",
        (("few->inbox[i] & ~many->inbox[i]", "false"), ("return signature;", "return 0 * signature;")),
    ),
    "subsumption_ignores_counters": Fault(
        2, "states/counters.h", (("mask[i])) return false;", "mask[i])) return true;"),)
    ),
    "lazy_visible_sends": Fault(
        16,
        "states/components.h",
        (("!has_slot(state[node], slot))", "!has_slot(state[node], slot) && node != w->centre)"),),
    ),
    "symmetry_keeps_the_centre": Fault(
        36,
        "states/symmetry.h",
        (("image[node] = component_", "image[node] = node == w->centre ? state[node] : component_"),),
    ),
    "negation_is_monotone": Fault(31, attribute=(polarity._Polarity, "flip", lambda place, really=True: place)),
    "summaries_are_all_equal": Fault(
        0, "exploration/summaries.c", (("w->summary, *word)", "w->summary, 0 * *word)"),), "aggregates"
    ),
    "summaries_ignore_chosen_nodes": Fault(
        9, "exploration/goals.c", (("if (check->chosen & BIT(node)) forget_summaries(w);", ""),), "aggregates"
    ),
    "each_guard_closes": Fault(23, attribute=(lifetimes, "is_monotone", lambda *_: True), kind="guards"),
    "assignments_keep_guards": Fault(
        113, attribute=(lifetimes._ReadCollector, "is_as_before", lambda *_: True), kind="guards"
    ),
    "partial_guards_commute": Fault(
        28, attribute=(lifetimes._ReadCollector, "leading_conjuncts", _all_conjuncts), kind="guards"
    ),
    "each_reading_can_wait": Fault(12, attribute=(split, "_delayable_actions", _all_readers), kind="guards"),
    "one_watcher_is_enough": Fault(
        19, "states/components.h", (("is_live = is_live || ", "is_live = "),), kind="guards"
    ),
}


def _unoptimised(file: Path) -> CompileJob:
    """A runtime with a fault is compiled for only a few short searches."""
    return replace(runtime_job(file), level="-O0")


@contextmanager
def planted_reduction(name: str) -> Iterator[None]:
    """Plant a fault for the duration of a `with` statement."""
    fault = REDUCTION_FAULTS[name]
    if fault.attribute:
        with patch.object(*fault.attribute):
            yield
        return
    with TemporaryDirectory() as directory:
        copy = Path(shutil.copytree(library.SOURCES, Path(directory) / "runtime"))
        text = (copy / fault.file).read_text(encoding="utf-8")
        for right, wrong in fault.edits:
            in_any_layout = r"\s+".join(map(re.escape, right.split(" ")))
            pieces = re.split(in_any_layout, text)
            if len(pieces) != 2:
                raise ValueError(f"`{right}` must occur once in {fault.file}")
            text = wrong.join(pieces)
        (copy / fault.file).write_text(text, encoding="utf-8")
        with (
            patch.object(library, "SOURCES", copy),
            patch.object(engine, "SEARCH", copy / library.SEARCH.name),
            patch.object(runtimes, "runtime_job", _unoptimised),
            patch.object(runtimes, "QUICK", "-O0"),
        ):
            yield
