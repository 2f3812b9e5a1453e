"""The rotations of CI: which slow tests a commit leaves to other commits."""

from __future__ import annotations

import zlib
from collections import defaultdict
from collections.abc import Iterator

import pytest

from tests.plugins.durations import module_of

ROTATIONS = 12

TURNS = 6
"""The tests of `TOOLS` and `SWEEPS` run in every sixth rotation. Each entry is the start of the ids of tests."""

TOOLS = (
    "tests/agenda/test_open_entries.py::test_an_open_entry_is_a_warning_in_ci_and_pytest",
    "tests/cli/test_advice_for_designs.py",
    "tests/cli/test_cli.py",
    "tests/cli/test_explore.py",
    "tests/cli/test_graphs.py",
    "tests/failed_proofs/test_spurious.py",
    "tests/hunt/test_hunted_instances.py",
    "tests/infer/",
    "tests/language/test_parser.py",
    "tests/lsp/",
    "tests/models/",
    "tests/native/test_linear_code.py",
    "tests/playground/",
    "tests/report/test_html_browser.py",
    "tests/repository/test_bench.py",
    "tests/repository/test_ci_docs.py",
    "tests/repository/test_contributing.py",
    "tests/repository/test_docs.py",
    "tests/repository/test_github.py",
    "tests/repository/test_package.py",
    "tests/repository/test_repository.py",
    "tests/repository/test_suite_plugins.py",
    "tests/repository/test_version.py",
    "tests/test_api.py",
    "tests/test_pytest_plugin.py::test_an_instance_is_explored_once_for_all_its_tests",
)
"""Tests of code that decides no verdict. Those of a module run together, because they share servers and browsers."""

SWEEPS = (
    "tests/agenda/test_open_entries.py::test_the_remedy_of_the_warning_works",
    "tests/check/portfolio/test_turns.py::test_no_verdict_of_the_gallery_depends_on_time",
    "tests/conform/test_long_traces.py::test_simulated_runs_conform_in_pieces",
    "tests/conform/test_walks.py",
    "tests/fuzz/test_assumed_specs.py::test_a_spec_is_proved_exactly_if_its_assumptions_can_be_true",
    "tests/fuzz/test_hinted_specs.py::test_hints_prove_nothing_false",
    "tests/fuzz/test_hunted_liveness_specs.py::test_the_exhaustive_check_clears_nothing_that_a_hunt_reports",
    "tests/fuzz/test_instantiated_formulas.py::test_formulas_with_a_model_are_not_refuted",
    "tests/fuzz/test_instantiated_specs.py::test_instances_prove_most_true_obligations_and_no_false_one",
    "tests/fuzz/test_portfolio.py::test_turns_change_no_result",
    "tests/fuzz/test_temporal_specs.py",
    "tests/fuzz/test_viewed_specs.py::test_views_change_no_result",
    "tests/gallery/test_info_logs.py::test_a_situation_of_etcd_has_its_answer",
    "tests/gallery/test_info_logs.py::test_a_situation_of_zookeeper_has_its_answer",
    "tests/history/test_brute_force.py",
    "tests/history/test_objects.py::test_a_bank_without_a_start_value_may_have_any",
    "tests/interpret/test_evaluate.py",
    "tests/language/test_passes.py::test_each_pass_leaves_a_well_formed_spec",
    "tests/native/test_linear_code.py::test_ten_times_the_text_is_at_most_ten_times_the_code",
    "tests/native/test_native_faults.py::test_conditions_of_final_states",
    "tests/native/test_out_of_memory.py::test_each_allocation_can_fail",
    "tests/native/test_runtime.py::test_counts_of_the_whole_space_are_the_formulas",
    "tests/native/test_runtime.py::test_symmetry_stores_one_state_of_each_multiset",
    "tests/prove/test_constraints.py::test_a_classic_is_safe_but_its_mutant_is_not_proved",
    "tests/prove/test_counterexamples.py::test_shrinking_keeps_to_the_limit_of_the_solver",
    "tests/prove/test_finite_modes.py::test_bounded_check_and_exploration_find_the_same_shortest_violation",
    "tests/prove/test_finite_sets.py::test_the_laws_of_cells_hold_in_all_small_structures",
    "tests/prove/test_liveness_validation.py::test_the_real_formulas_agree_with_the_interpreter",
    "tests/prove/test_liveness_validation.py::test_wrong_and_random_rankings_raise_no_alarm",
    "tests/prove/test_prove.py::test_suggested_lemma_is_true_and_completes_the_proof",
    "tests/prove/test_simulation.py::test_gallery_and_each_kind_of_network_cause_no_alarm",
    "tests/prove/test_validation.py::test_result_depends_only_on_the_seed",
    "tests/prove/test_witnesses.py::test_a_deep_premise_has_a_witness_under_a_uniform_assumption",
    "tests/reduction/native/test_reduced_search.py::test_no_reduction_loses_or_invents_anything",
    "tests/reduction/test_dead_fields.py::test_random_",
    "tests/reduction/test_deadlock_freedom.py::test_random_",
    "tests/reduction/test_smaller_centre.py::test_random_",
    "tests/search/test_fair_loss_definition.py",
    "tests/search/test_abstraction.py::test_each_engine_tries_the_abstraction",
    "tests/tla/test_constructs.py::test_a_spec_that_is_kept_is_formatted_and_narrow",
    "tests/tla/test_constructs.py::test_each_operator_of_the_library_has_its_value",
    "tests/values/test_values_in_engines.py::test_native_code_agrees",
)
"""Shorter campaigns and sweeps than those marked `rotating`, and long tests for false alarms. Their cases are spread.

A function that is named in full counts as slow.
"""

ALWAYS = ("not_proved", "neither_proved", "not_repaired", "inconclusive")
"""A test with one of these in its name guards a verdict, so `TOOLS` covers it only if it needs the playground."""

COSTLY_TURNS = 3
"""Any other case that is recorded as costly runs in every third rotation, unless `EACH_COMMIT` names it."""

EACH_COMMIT = (
    "tests/compat/",
    "tests/fuzz/test_random_specs.py::test_engines_agree",
    "tests/gallery/test_mutants.py",
    "tests/gallery/test_specs.py",
    "tests/repository/test_architecture.py",
)


def rotation(commit: str) -> int:
    return int(commit, 16) % ROTATIONS


def function_of(item: pytest.Item) -> str:
    return item.nodeid.partition("[")[0]


def in_other_rotations(items: list[pytest.Item], current: int, costly: set[str]) -> Iterator[pytest.Item]:
    """Return the slow and the `costly` tests that do not run in this rotation.

    A case with the marker `rotating` runs once in `turns` rotations, by default once in all. With the marker's
    `per(**parameters)`, each rotation has a case for each value.
    """
    groups = defaultdict(list)
    for item in items:
        function = function_of(item)
        is_slow = item.get_closest_marker("slow") or function in SWEEPS
        if is_slow and (marker := item.get_closest_marker("rotating")):
            per, turns = marker.kwargs.get("per"), marker.kwargs.get("turns", ROTATIONS)
            groups[function, turns, per and (per(**item.callspec.params),)].append(item)
        elif is_slow and function.startswith(SWEEPS):
            groups[function, TURNS, None].append(item)
        elif is_slow and _tests_a_tool(function):
            if (zlib.crc32(module_of(function).encode()) - current) % TURNS:
                yield item
        elif item.nodeid in costly and not function.startswith(EACH_COMMIT):
            groups[function, COSTLY_TURNS, None].append(item)
    for (function, most, value), cases in groups.items():
        turns = min(most, len(cases)) if value else most
        yield from (case for i, case in enumerate(cases, zlib.crc32(function.encode())) if (i - current) % turns)


def _tests_a_tool(function: str) -> bool:
    is_guard = any(words in function for words in ALWAYS) and not function.startswith("tests/playground/")
    return function.startswith(TOOLS) and not is_guard
