"""The pages of `quorate explain` state the limits that the code has."""

import re
from importlib import import_module

import pytest
from quorate.explain import page
from quorate.native.build import SOURCES
from quorate.native.fair_limits import MAX_FAIR_STEPS

LIMITS = [
    ("Q0105", "language.syntax.logical_lines", "MAX_NESTING MAX_LEXEMES"),
    ("Q0108", "language.syntax.logical_lines", "MAX_DIGITS"),
    ("Q0417", "language.analyses.expanded_size", "MAX_OPERATIONS MAX_PATHS"),
    ("Q0417", "language.analyses.evaluation_size", "MAX_FIELDS MAX_SET_DEPTH"),
    ("Q0417", "language.elaborate.formulas.expressions", "MAX_COPIES MAX_DEPTH"),
    ("Q0430", "language.elaborate.system.interruptions", "MAX_SYNCS"),
    ("Q0508", "interpret.instance", "MAX_ELEMENTS MAX_QUORUMS"),
    ("Q0508", "interpret.initial.solutions", "MAX_VALUES MAX_TRIES"),
    ("Q0612", "language.ir", "MAX_SUBSETS_OPERAND_SIZE"),
    ("Q0902", "prove.instance.integers", "_MAX_NEEDED_INTEGERS _MAX_COMPUTED"),
    ("Q0902", "prove.counting.thresholds", "MAX_SETS"),
    ("Q0902", "prove.counting.sums", "_MAX_SUMS _MAX_POINTS"),
    ("Q1001", "history.values", "_MAX_DEPTH"),
    ("Q1021", "interpret.instance", "MAX_ELEMENTS"),
    ("Q1106", "tla.read.nesting", "MAX_TREE_DEPTH MAX_CHAIN_LENGTH"),
    ("limits", "native.kernels", "MAX_CAPACITY"),
    ("limits", "native.fair_limits", "MAX_GOALS"),
    ("limits", "native.fair_limits", "MAX_FAIR_STEPS MAX_STATES"),
    ("limits", "native.compiler.program", "MAX_BOUNDS"),
    ("limits", "native.compiler.interchangeable_sorts", "MAX_SORTS MAX_ELEMENTS MAX_LISTED"),
    ("limits", "native.compiler.lower.choices", "MAX_CHOICES"),
    ("limits", "native.compiler.lower.encoding", "MAX_STATE_BYTES"),
    ("limits", "native.compiler.lower.iteration", "MAX_GROWTH MAX_LEVELS MAX_CALLS"),
    ("limits", "native.compiler.lower.subroutines", "MAX_FUNCTIONS"),
    ("limits", "native.compiler.lower.functions.actions", "MAX_GROUPS"),
    ("limits", "native.compiler.lower.functions.initial_states", "MAX_LOOPS MAX_BYTES"),
    ("limits", "reduction.native.library", "MAX_NODES"),
    ("limits", "conform.match.messages", "MAX_ASSIGNMENTS"),
]


@pytest.mark.parametrize(("name", "module", "constants"), LIMITS)
def test_a_page_has_the_number_of_its_limit(name: str, module: str, constants: str) -> None:
    found = re.findall(r"\b(\d[\d,]*)( KiB)?", page(name).text.partition("```")[0])
    stated = {int(digits.replace(",", "")) * (1024 if unit else 1) for digits, unit in found}
    assert {getattr(import_module(f"quorate.{module}"), each) for each in constants.split()} <= stated


def test_the_limit_of_fair_steps_is_half_of_the_table_in_c() -> None:
    [bits] = re.findall(r"#define GROUP_BITS (\d+)", (SOURCES / "liveness/fair_graph.h").read_text())
    assert 1 << int(bits) == 2 * MAX_FAIR_STEPS
