"""The search in compiled C: a compiler, an evaluator, their runtime, and states on disk. The entry point is `engine`.

An instance becomes one C file, which is compiled with the hot path of the search. The rest of the runtime is compiled
once. The key of each cached object is a digest of all that it depends on. Each module describes its own technique.
These span several:

* States are packed into bits, and have one size. Large sets are lists with a fixed capacity, which a probe chooses. If
  one overflows, the search starts again with larger capacities (`capacities`), so no state is truncated.
* The search collects successors and prefetches their slots and states before it compares them, so that cache misses
  overlap. Once the table exceeds the processor's cache, these two misses for each lookup are the main cost.
* A step that changes nothing ends early: only the words that it writes are compared. Such steps are common, because a
  message can be sent or handled again.
* A condition is tested as soon as its names are bound, and a conclusion before a premise that needs a loop. Conditions
  that can be undefined keep their order. A guard such as `m.to == self` replaces the loop over all receivers.
* Threads share a level in chunks and insert states by compare-and-swap. One thread handles short levels, without atomic
  instructions. A table that is three quarters full is freed, and rebuilt from the array of states.
* The verdict, the counts and the counterexample do not depend on the number of threads. A level is always completed,
  and its least violating state is reported. A link has only some bits of the parent's hash, so a trace accepts a parent
  only if a step from it leads to the state. A new state counts for the first declared action that reaches it.
* With symmetry, a property of each node is evaluated for all nodes, because a stored state has other names for them.
* Hash compaction keeps complete states only for two levels.
* A search starts in code that compiles quickly, and a long one switches to optimised code while it runs.

Engines can differ in which shortest counterexample they show, and in the counts of a search that stopped early.

**A model is one C interface,** `runtime/model.h`: the layout of states, the steps and the properties. A *kernel* is a C
file that is compiled with a model. `breadth_first.c` checks safety, `liveness/fair_runs.c` liveness, and `walker.c`
takes walks. `tests/native/depth_first.c` shows how to add one.

**Shared C code is prebuilt, or compiled cheaply at first.** A wheel has the search, the evaluators and the walks for
all processors of its architecture (`quorate.prebuild`). The evaluator of specs has little optimisation there, as it has
for any brief search. The reduced search is optimised once it has run for long (`runtimes`).
"""
