"""The native search on a model with known counts, compiled with address and undefined-behaviour sanitizers.

All results of the search are compared with formulas. Results must not depend on the number of threads, the table size,
or the form in which states are stored, so each test runs with several of these.
"""

import json
import shutil
import subprocess
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass, replace
from functools import cache
from itertools import cycle, pairwise, product
from math import comb
from pathlib import Path
from typing import Any

import pytest
from quorate.native import build as native
from quorate.native.library import Library, SearchEnd, Settings, Stop

NATIVE = Path(__file__).parents[2] / "checker" / "quorate" / "native" / "runtime"
HERE = Path(__file__).parent
SANITIZERS = ("-fsanitize=address,undefined", "-fno-sanitize-recover=all")
COMPLETE, FOUND, DEPTH, TIME, MEMORY, INTERRUPTED, CAPACITY = range(7)
DEADLOCK, LARGE_SUM, LAST_STEP, BROKEN = range(4)
NO_ACTION = -1
K, TOP = 5, 7  # counters, and the greatest value of each
ALL = (TOP + 1) ** K
COMPRESSED = "-DFIRST_BIT=242"
"""The counters are 24 bytes later, so states are compressed. They have so many segments that their table grows."""

compiler = shutil.which("cc") or shutil.which("gcc") or shutil.which("clang")
pytestmark = pytest.mark.compiler


@dataclass(frozen=True)
class Run:
    """Arguments of one search; the names are those of `Options` in runtime.h."""

    threads: int = 1
    depth: int = 2**32 - 1
    memory: int = 1 << 30
    seconds: float = 0
    slots: int = 1024
    stop_on: int = 0
    interrupt_at: int = 0

    @property
    def arguments(self) -> list[str]:
        fields = (self.threads, self.depth, self.memory, self.seconds, self.slots, self.stop_on)
        return [str(x) for x in (*fields, self.interrupt_at)]


Toy = Callable[..., dict[str, Any]]


@cache
def sanitizers(directory: Path) -> tuple[str, ...]:
    """The sanitizer flags, or none if the compiler does not support them."""
    (directory / "empty.c").write_text("int main(void) { return 0; }\n")
    command = [compiler or "cc", *SANITIZERS, str(directory / "empty.c"), "-o", str(directory / "empty")]
    works = subprocess.run(command, capture_output=True).returncode == 0
    return SANITIZERS if works and subprocess.run([str(directory / "empty")]).returncode == 0 else ()


@cache
def build(directory: Path, flags: tuple[str, ...]) -> Path:
    name = directory / ("toy" + "".join(flags).replace("-D", "_").replace("=", ""))
    warnings = ["-Wall", "-Wextra", "-Werror"]
    command = [compiler or "cc", "-O1", "-g", *warnings, *sanitizers(directory), f"-I{NATIVE}"]
    shared = {directory / "runtime.o": NATIVE / "runtime.c", directory / "main.o": HERE / "toy_main.c"}
    for made, source in shared.items():  # the same for all models, as in the engine
        if not made.exists():
            subprocess.run([*command, "-c", source, "-o", made], check=True)
    sources = ["-include", HERE / "toy_model.c", NATIVE / "breadth_first.c", *shared]
    subprocess.run([*command, *flags, *sources, "-pthread", "-o", str(name)], check=True)
    return name


@pytest.fixture(scope="session")
def toy(tmp_path_factory: pytest.TempPathFactory) -> Toy:
    """Runs the toy model, compiled with the given macros."""
    directory = tmp_path_factory.mktemp("toy")

    def run(options: Run, *flags: str) -> dict[str, Any]:
        done = subprocess.run([str(build(directory, flags)), *options.arguments], capture_output=True, text=True)
        assert done.returncode == 0, done.stderr
        answer: dict[str, Any] = json.loads(done.stdout)
        return answer

    return run


def counters(packed: str) -> tuple[int, ...]:
    bits = int.from_bytes(bytes.fromhex(packed)[-9:], "little") >> 50
    return tuple(bits >> 4 * i & 15 for i in range(K))


def assert_is_run(trace: list[str]) -> None:
    """Check that the trace starts in the initial state, and that each step increments one counter."""
    states = [counters(packed) for packed in trace]
    assert states[0] == (0,) * K
    for before, after in pairwise(states):
        assert sum(abs(x - y) for x, y in zip(before, after, strict=True)) == 1
        assert sum(after) == sum(before) + 1


def without_memory(answer: dict[str, Any]) -> dict[str, Any]:
    return {key: value for key, value in answer.items() if key != "bytes"}


@pytest.mark.costly
@pytest.mark.parametrize("threads", [1, 2, 4])
@pytest.mark.parametrize("slots", [1024, 1 << 20])
@pytest.mark.parametrize("flags", [(), ("-DHASH_COMPACT",), (COMPRESSED,)])
@pytest.mark.slow
def test_counts_of_the_whole_space_are_the_formulas(toy: Toy, threads: int, slots: int, flags: tuple[str, ...]) -> None:
    answer = toy(Run(threads, slots=slots), *flags)
    assert answer["outcome"] == COMPLETE
    assert answer["states"] == answer["expanded"] == ALL
    assert answer["taken"] == [TOP * (TOP + 1) ** (K - 1)] * K
    assert answer["transitions"] == sum(answer["taken"])
    assert answer["depth"] == K * TOP
    assert answer["bounds"] == [ALL - TOP**K]  # states in which a counter has its greatest value
    # a state counts for the first action that leads to it, which increments its first counter above zero
    assert answer["discovered"] == [TOP * (TOP + 1) ** (K - 1 - i) for i in range(K)]
    assert sum(answer["levels"]) == ALL and len(answer["levels"]) == K * TOP + 1
    assert answer["levels"][1] == K


@pytest.mark.slow
def test_many_initial_states_are_level_zero(toy: Toy) -> None:
    answer = toy(Run(2), "-DMANY_INITIAL")
    assert (answer["states"], answer["levels"][0], answer["depth"]) == (ALL, 2**K, K * (TOP - 1))
    assert sum(answer["discovered"]) == ALL - 2**K


@pytest.mark.costly(per_commit=1)
@pytest.mark.slow
@pytest.mark.parametrize("flags", [("-DLARGE_AT=20", *more) for more in ((), ("-DHASH_COMPACT",), (COMPRESSED,))])
def test_violation_is_the_same_for_any_number_of_threads(toy: Toy, flags: tuple[str, ...]) -> None:
    one = toy(Run(1, stop_on=1 << LARGE_SUM), *flags)
    assert one["outcome"] == FOUND and one["depth"] == 20
    finding = one["findings"][LARGE_SUM]
    assert (finding["depth"], finding["action"], finding["is_step"]) == (20, NO_ACTION, 0)
    assert len(finding["trace"]) == 21
    assert_is_run(finding["trace"])
    assert counters(finding["trace"][-1]) == least_violation()
    for threads, slots in product((2, 3, 4), (1024, 1 << 20)):
        other = toy(Run(threads, stop_on=1 << LARGE_SUM, slots=slots), *flags)
        assert without_memory(other) == without_memory(one)


def least_violation() -> tuple[int, ...]:
    """The least violating state in the order of words. The first word ends with the low bits of counter 3."""

    def words(state: tuple[int, ...]) -> tuple[int, int]:
        bits = sum(x << (50 + 4 * i) for i, x in enumerate(state))
        return bits % 2**64, bits >> 64

    states = product(range(TOP + 1), repeat=K)
    return min((s for s in states if sum(s) == 20 and s[1] and s[2]), key=words)


@pytest.mark.slow
def test_search_continues_after_findings_that_do_not_stop_it(toy: Toy) -> None:
    answer = toy(Run(2), "-DLARGE_AT=20")
    assert answer["outcome"] == COMPLETE and answer["states"] == ALL
    assert answer["findings"][LARGE_SUM]["depth"] == 20


def test_step_property_is_found_in_its_step(toy: Toy) -> None:
    finding = toy(Run(2))["findings"][LAST_STEP]
    assert (finding["depth"], finding["action"], finding["is_step"]) == (K * TOP - 1, 2, 1)
    assert_is_run(finding["trace"])
    assert [counters(packed) for packed in finding["trace"][-2:]] == [(TOP, TOP, TOP - 1, TOP, TOP), (TOP,) * K]


@pytest.mark.slow
def test_deadlock_unless_all_steps_are_cut_off(toy: Toy) -> None:
    assert not toy(Run())["findings"][DEADLOCK]["found"]
    finding = toy(Run(), "-DNO_BOUND")["findings"][DEADLOCK]
    assert (finding["depth"], len(finding["trace"])) == (K * TOP, K * TOP + 1)


@pytest.mark.slow
@pytest.mark.parametrize("threads", [1, 4])
def test_undefined_operation_is_found_with_its_action(toy: Toy, threads: int) -> None:
    answer = toy(Run(threads, stop_on=1 << BROKEN), "-DBROKEN_AT=9")
    assert answer["outcome"] == FOUND
    finding = answer["findings"][BROKEN]
    assert (finding["depth"], finding["is_step"], len(finding["trace"])) == (9, 0, 10)
    assert finding["action"] in range(1, K)
    assert_is_run(finding["trace"])
    assert not answer["findings"][DEADLOCK]["found"]


def test_bound_on_depth_leaves_the_last_level_unexpanded(toy: Toy) -> None:
    answer = toy(Run(2, depth=9))
    assert (answer["outcome"], answer["depth"], len(answer["levels"])) == (DEPTH, 9, 10)
    assert answer["expanded"] == answer["states"] - answer["levels"][9]
    assert toy(Run(1, depth=K * TOP + 1))["outcome"] == COMPLETE


@pytest.mark.parametrize("threads", [1, 4])
@pytest.mark.parametrize("memory", [600_000, 900_000])
def test_bound_on_memory_is_kept(toy: Toy, threads: int, memory: int) -> None:
    answer = toy(Run(threads, memory=memory))
    assert answer["outcome"] == MEMORY
    assert answer["bytes"] <= memory
    assert memory / 3 / 16 < answer["states"] < ALL  # entries have 16 bytes and use at least a third of the memory


def test_time_bound_and_interruption_end_the_search(toy: Toy) -> None:
    assert toy(Run(2, seconds=1e-9))["outcome"] == TIME
    for threads in (1, 3):
        answer = toy(Run(threads, interrupt_at=1))
        assert answer["outcome"] == INTERRUPTED and answer["states"] < ALL


@pytest.mark.slow
def test_state_that_does_not_fit_ends_the_search(toy: Toy) -> None:
    assert toy(Run(2), "-DOVERFLOW_AT=6")["outcome"] == CAPACITY


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("group", [1, 3])  # a key with ties, and a key that is always equal
@pytest.mark.parametrize("flags", [(), ("-DHASH_COMPACT",)])
def test_symmetry_stores_one_state_of_each_multiset(toy: Toy, group: int, flags: tuple[str, ...]) -> None:
    answer = toy(Run(2), f"-DGROUP={group}", "-DLARGE_AT=20", *flags)
    assert answer["outcome"] == COMPLETE
    assert answer["states"] == comb(TOP + K, K)
    assert answer["depth"] == K * TOP
    states = [counters(packed) for packed in answer["findings"][LARGE_SUM]["trace"]]
    assert len(states) == 21
    for before, after in pairwise(states):
        assert any(sorted(after) == sorted(replace_one(before, i)) for i in range(K))


def replace_one(state: tuple[int, ...], i: int) -> tuple[int, ...]:
    return (*state[:i], state[i] + 1, *state[i + 1 :])


@pytest.mark.slow
def test_seven_elements_do_not_cost_seven_factorial(toy: Toy) -> None:
    answer = toy(Run(), "-DGROUP=1", "-DCOUNTERS=7", "-DTOP=4")
    assert answer["states"] == comb(4 + 7, 7)
    # ties of two kinds of counters, exchangeable among their kind: at most C(7, 3) arrangements of 5,040
    assert answer["permutations"][0] < 40 * answer["transitions"]


@pytest.mark.costly
@pytest.mark.slow
def test_listed_group_stores_one_state_of_each_orbit(toy: Toy) -> None:
    answer = toy(Run(2), "-DGROUP=2")
    assert answer["states"] == (ALL + 4 * (TOP + 1)) // 5  # necklaces of five beads, by Burnside's lemma


def test_search_can_switch_to_other_code_for_the_same_model() -> None:
    source = (HERE / "toy_model.c").read_text(encoding="ascii")
    variants = (((), "-O0"), ((), "-O2"), (("COUNTERS=4",), "-O1"))
    plain, tuned, other = (Library(native.build(native.CompileJob(source, *each))) for each in variants)
    with closing(plain.search(Settings(2, [Stop.NEVER] * plain.shape.findings))) as search:
        assert not search.switch_library(other) and search.switch_library(tuned)
        libraries, adopted = cycle((plain, tuned)), []
        assert search.run(lambda: adopted.append(search.switch_library(next(libraries))), 0) is SearchEnd.COMPLETE
        assert all(adopted) and search.counts().states == ALL


def test_bound_on_memory_holds_for_compacted_states_too(toy: Toy) -> None:
    answer = toy(replace(Run(2), memory=300_000), "-DHASH_COMPACT")
    assert answer["outcome"] == MEMORY and answer["bytes"] <= 300_000


def test_compressed_states_need_less_memory(toy: Toy) -> None:
    table = 8 * 2**17
    assert toy(Run(), COMPRESSED)["bytes"] < table + 20 * ALL  # a state has 33 bytes
