"""A spec in the Python API."""

import os
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Literal

from quorate.files import text_of
from quorate.language import ir
from quorate.language.canonical import canonical_form
from quorate.language.load import LoadedSpec, reload_with_invariants
from quorate.proof_driver.prover import NO_OBSERVER, Diagnosis, InferOptions, Observer, Prover
from quorate.search.progress import Progress
from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import Budget
from quorate.support.frozen import frozen
from quorate.support.machine import cores
from quorate.verdict import Trace, Verdict
from quorate.verdict.program import ProgramVerdict
from quorate.verdict.repair import ProofRepair

if TYPE_CHECKING:
    from quorate.check.checker import Checker
    from quorate.check.steering.route import Route
    from quorate.infer.results import RepairProgress

type EngineName = ir.EngineChoice


def spec_of(loaded: LoadedSpec) -> Spec:
    return Spec(loaded.spec.name, loaded.warnings, loaded.spec)


@frozen
class Subject:
    """The subject of a search: an instance with other sizes, and where it begins and passes."""

    instance: str | None
    sizes: Mapping[str, object] | None
    start: Trace | Verdict | str | os.PathLike[str] | None = None
    via: Sequence[str] = ()

    @property
    def is_steered(self) -> bool:
        return self.start is not None or bool(self.via)


@frozen
class Spec:
    """A spec without errors. `warnings` are those of `quorate lint`."""

    name: str
    warnings: tuple[Diagnostic, ...]
    typed: ir.Spec = field(repr=False, compare=False)

    def __eq__(self, other: object) -> bool:
        if not isinstance(other, Spec):
            return NotImplemented
        return self.warnings == other.warnings and canonical_form(self.typed) == canonical_form(other.typed)

    @property
    def instances(self) -> tuple[str, ...]:
        """The names of its instances, in order."""
        return tuple(decl.name for decl in self.typed.instances)

    @property
    def properties(self) -> tuple[str, ...]:
        """The names of its properties, in order."""
        return tuple(p.name for p in self.typed.claims)

    def with_invariants(self, *formulas: str) -> Spec:
        """The spec with more invariants, like `--invariant`. Raises SpecError if one has an error."""
        return spec_of(reload_with_invariants(self.typed, formulas))

    def watch(self, verdict: Verdict, *expressions: str) -> Verdict:
        """A verdict of this spec with the values of the expressions in each `Trace.watched`, like `--watch`.

        Raises SpecError if an expression has an error, and ValueError if the runs were read from a file.
        """
        from quorate.interpret.watching import Watcher

        return Watcher(self.typed, expressions).annotate_verdict(verdict)

    def check(
        self,
        instance: str | None = None,
        *,
        sizes: Mapping[str, object] | None = None,
        engine: EngineName = "auto",
        depth: int | None = None,
        timeout: float | None = None,
        memory: int | None = None,
        threads: int | None = None,
        stop_at_first: bool = True,
        deadlock: bool = True,
        symmetry: bool | None = None,
        hash_compact: bool = False,
        coverage: bool = False,
        progress: Callable[[Progress], None] | None = None,
        start: Trace | Verdict | str | os.PathLike[str] | None = None,
        via: Sequence[str] = (),
        look: bool = False,
        grow: float | None = None,
    ) -> Verdict:
        """Explores every reachable state of an instance. The name is optional if there is only one.

        `sizes` replaces sizes, constants and limits, like `--set`. `depth` is in steps, `timeout` in seconds, `memory`
        in bytes. `symmetry` and `hash_compact` are like the options of these names. If a limit ends the search, the
        verdict is inconclusive or bounded. Raises SpecError if there is no such instance, or if it cannot be explored.

        `start` and `via` steer the search, like `--from` and `--via`: it then covers only some of the states.
        With `coverage`, the verdict has the `coverage` that `--coverage` shows.

        With `look`, an instance that holds gets the short look of `quorate check`, whose run is a violation.
        `grow` is like `--grow`, in seconds: if it finds a run, the verdict is that of the larger instance.
        """
        from quorate.check.checker import Method
        from quorate.search.options import Options

        options = Options(
            depth,
            Budget(timeout, memory),
            stop_at_first=stop_at_first,
            deadlock=deadlock,
            threads=threads,
            symmetry=symmetry,
            hash_compact=hash_compact,
            coverage=coverage,
            arguments=tuple(word for pair in self._overrides(sizes).items() for word in ("--set", "=".join(pair))),
        )
        method = Method(engine, looks=look, grow_seconds=grow)
        return self._run_search(
            Subject(instance, sizes, start, via),
            lambda checker: checker.check(options, progress, method).look_beyond(progress),
        )

    def _run_search(self, subject: Subject, search: Callable[[Checker], Verdict]) -> Verdict:
        """Return the verdict of a search with the checker of a subject."""
        from quorate.check.specs import SpecChecker

        decl = self._instance(subject.instance, subject.sizes)
        route = _build_route(decl, subject.start, subject.via) if subject.is_steered else None
        return search(SpecChecker(self.typed, decl, route=route))

    def _overrides(self, sizes: Mapping[str, object] | None) -> dict[str, str]:
        """Return the sizes as `--set` has them."""
        return {
            name: str(size).lower() if isinstance(size, bool) else str(size) for name, size in (sizes or {}).items()
        }

    def hunt(
        self,
        instance: str | None = None,
        *,
        sizes: Mapping[str, object] | None = None,
        timeout: float = 60.0,
        memory: int | None = None,
        threads: int | None = None,
        seed: int | None = None,
        stop_at_first: bool = True,
        deadlock: bool = True,
        progress: Callable[[Progress], None] | None = None,
        start: Trace | Verdict | str | os.PathLike[str] | None = None,
        via: Sequence[str] = (),
    ) -> Verdict:
        """Searches for violations in an instance that is too large to explore. The arguments are those of `check`.

        Without a violation, the verdict is inconclusive. It contains the seed, with which the hunt can be repeated.
        Raises SpecError like `check`, and if there is no C compiler.
        """
        from quorate.hunt.rounds import Hunt
        from quorate.search.options import Options
        from quorate.search.walks import fresh_seed

        options = Options(
            budget=Budget(timeout, memory), stop_at_first=stop_at_first, deadlock=deadlock, threads=threads
        )
        plan = Hunt(fresh_seed() if seed is None else seed)
        subject = Subject(instance, sizes, start, via)
        return self._run_search(subject, lambda checker: checker.hunt(plan, options, progress))

    def simulate(
        self,
        instance: str | None = None,
        *,
        sizes: Mapping[str, object] | None = None,
        walks: int = 100,
        length: int = 100,
        seed: int | None = None,
        timeout: float | None = None,
    ) -> Verdict:
        """Takes random walks through an instance. The verdict contains the seed, with which the walks can be
        repeated.
        """
        from quorate.search.options import Options
        from quorate.search.walks import Walks, fresh_seed

        chosen = Walks(walks, length, fresh_seed() if seed is None else seed)
        options = Options(budget=Budget(timeout))
        return self._run_search(Subject(instance, sizes), lambda checker: checker.simulate(chosen, options))

    def prove(
        self,
        *,
        timeout: float = 20.0,
        total: float | None = None,
        seed: int = 0,
        jobs: int | None = None,
        only: Sequence[str] = (),
        suggest: bool = False,
        hunt: bool = True,
    ) -> Verdict:
        """Proves the invariants, lemmas and step properties for every size.

        `timeout` is the time for each obligation, `total` for all of them, in seconds. With `only`, it tries the
        obligations that match these patterns, and proves no property. `suggest` proposes lemmas for a
        proof that fails. `hunt` first looks for a run that violates a property that is not proved. Raises SpecError if
        the spec uses constructs that proofs do not support.
        """
        from quorate.check.engines import engine
        from quorate.prove.options import ProofOptions

        patterns = (only,) if isinstance(only, str) else tuple(only)
        options = ProofOptions(
            timeout, total=Budget(total), seed=seed, jobs=jobs or cores(), only=patterns, engine=engine("auto")
        )
        return self._open_prover().prove(options, Diagnosis(hunt, "all" if suggest else "none"))

    def _open_prover(self) -> Prover:
        from quorate.proof_driver.specs import SpecProver

        return SpecProver(self.typed)

    def repair(
        self,
        *,
        total: float | None = 600.0,
        timeout: float = 20.0,
        seed: int = 0,
        jobs: int | None = None,
        candidates: Sequence[str] = (),
        progress: Callable[["RepairProgress"], None] | None = None,  # noqa: UP037, for `inspect.signature`
        hunt: bool = True,
        guesses: str | None = None,
    ) -> ProofRepair:
        """Searches for the lemmas that the proof lacks, and proves the spec with them. It changes no file.

        `total` is the time for the whole search, `timeout` for each obligation, in seconds. To continue a search that
        was cut short, pass its `candidates`. `progress` can end the search by raising KeyboardInterrupt. `guesses`
        is a text with lemmas that may be false or useless. `hunt` and SpecError are as in `prove`.
        """
        from quorate.prove.options import ProofOptions

        known = (candidates,) if isinstance(candidates, str) else candidates
        guessed = None if guesses is None else Source("guesses", text_of(guesses.encode(errors="replace")))
        search = InferOptions(total, known, hunt, guessed)
        observer = NO_OBSERVER if progress is None else _SearchObserver(progress)
        return self._open_prover().infer(ProofOptions(timeout, seed=seed, jobs=jobs or cores()), search, observer)

    infer = repair

    def test(
        self,
        command: Sequence[str | os.PathLike[str]],
        *,
        nodes: int | Mapping[str, int | Sequence[str]] | None = None,
        preload: Literal["python", "node"] | None = None,
        glue: str | os.PathLike[str] | None = None,
        map: str | os.PathLike[str] | None = None,
        sizes: Mapping[str, object] | None = None,
        workload: str | None = None,
        calls: Sequence[str] = (),
        operations: int | None = 20,
        seconds: float = 20.0,
        calm: float | None = None,
        seeds: int | None = 20,
        seed: int = 0,
        without: Sequence[str] = (),
        shrink: int | None = 50,
        replay: str | os.PathLike[str] | None = None,
        answer_limit: float = 10.0,
        timeout: float | None = None,
        jobs: int | None = None,
    ) -> ProgramVerdict:
        """Runs a program with simulated faults, and checks each run against the spec, like `quorate test`.

        `command` starts one node, and the other arguments are like the options of these names. It writes no file: a
        failure has the texts in `run.files`. Raises SpecError if an argument is wrong, or a run cannot be read.
        With None for `operations`, `seeds` or `shrink`, the number fits the spec and the run, as in the command.
        """
        from quorate.harness.campaign import run_campaign
        from quorate.harness.options import HarnessOptions

        options = HarnessOptions(
            nodes=nodes,
            preload=preload,
            glue=None if glue is None else os.fspath(glue),
            map=None if map is None else os.fspath(map),
            overrides=self._overrides(sizes),
            workload=workload,
            calls=(calls,) if isinstance(calls, str) else tuple(calls),
            operations=operations,
            seconds=seconds,
            calm=calm,
            seeds=seeds,
            seed=seed,
            without=(without,) if isinstance(without, str) else tuple(without),
            replay=None if replay is None else os.fspath(replay),
            out="",
            shrink=shrink,
            answer_limit=answer_limit,
            timeout=timeout,
            jobs=jobs,
        )
        words = command if isinstance(command, str) else [os.fspath(word) for word in command]
        return run_campaign(self.typed, words, options)

    def _instance(self, name: str | None, sizes: Mapping[str, object] | None) -> ir.InstanceDecl:
        from quorate.interpret.instance import default_instance, find_instance
        from quorate.interpret.overrides import with_overrides

        decls = self.typed.instances
        if name is not None:
            decl = find_instance(self.typed, name)
        elif len(decls) > 1:
            hint = f"the instances are {', '.join(self.instances)}"
            raise SpecError([Diagnostic("Q0501", f"`{self.name}` has several instances: name one", hint=hint)])
        else:
            decl = decls[0] if decls else default_instance(self.typed)
        return with_overrides(self.typed, decl, self._overrides(sizes))


@dataclass
class _SearchObserver(Observer):
    callback: Callable[[RepairProgress], None]

    def on_search(self, progress: RepairProgress) -> None:
        self.callback(progress)


def _build_route(
    decl: ir.InstanceDecl, start: Trace | Verdict | str | os.PathLike[str] | None, via: Sequence[str]
) -> Route:
    from quorate.check.steering.route import Route
    from quorate.check.steering.saved_runs import choose_run, read_run, runs_in
    from quorate.check.steering.waypoints import waypoints_from_texts

    run = None
    if isinstance(start, Trace | Verdict):
        run = choose_run(runs_in(start if isinstance(start, Trace) else [start]), "the verdict", None, ())
    elif start is not None:
        run = read_run(os.fspath(start), None, [decl.name])
    return Route(run, waypoints_from_texts([via] if isinstance(via, str) else via))
