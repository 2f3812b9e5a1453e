"""A module of TLA+ in the Python API. Its configurations are its instances."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.api.specs import EngineName, Spec, Subject
from quorate.check.modules import ModuleInstance
from quorate.ci.models import chosen_requests
from quorate.language import ir
from quorate.search.problem import Options
from quorate.search.progress import OnProgress
from quorate.source import Diagnostic, Source, SpecError, did_you_mean, digests
from quorate.tla.request import ModuleOptions, Request
from quorate.tla.watching import ModuleWatcher
from quorate.verdict import Verdict
from quorate.verdict.repair import ProofRepair

if TYPE_CHECKING:
    from quorate.check.module_proofs import ModuleProof
    from quorate.hunt.rounds import Hunt
    from quorate.prove.solver.discharge import ProofOptions
    from quorate.search.interpreted.simulate import Walks


class Module(Spec):
    """It has no typed form, so it is not steered. Its `warnings` grow with those of its searches."""

    _loaded: Sequence[ModuleInstance]
    _warnings: dict[object, Diagnostic]
    _searched: dict[object, ModuleInstance]

    def __init__(self, loaded: Sequence[ModuleInstance], warnings: Sequence[Diagnostic]) -> None:
        vars(self).update(name=loaded[0].name, _loaded=loaded, _warnings={}, _searched={})
        self._add_warnings([*warnings, *(warning for each in loaded for warning in each.warnings)])

    @staticmethod
    def read(path: str, configs: Sequence[str], libraries: Sequence[str], *, retranslate: bool = False) -> Module:
        requests, warnings = chosen_requests(path, ModuleOptions(configs, libraries, retranslate=retranslate))
        return Module([*map(ModuleInstance, requests)], warnings)

    def __eq__(self, other: object) -> bool:
        return self is other

    def __hash__(self) -> int:
        return id(self)

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        return tuple(self._warnings.values())

    @property
    def typed(self) -> ir.Spec:
        hint = "write a spec with `quorate import`, and load that"
        raise SpecError([Diagnostic("Q1107", f"`{self.name}` is a module of TLA+, and this needs a spec", hint=hint)])

    @property
    def instances(self) -> tuple[str, ...]:
        return tuple(each.request.instance for each in self._loaded)

    @property
    def properties(self) -> tuple[str, ...]:
        results = (result for each in self._loaded for result in each.undecided_results(Options(deadlock=False)))
        return tuple(dict.fromkeys(each.name for each in results))

    def with_invariants(self, *formulas: str) -> Spec:
        added = (replace(each.request, invariants=(*each.request.invariants, *formulas)) for each in self._loaded)
        return Module([*map(_reload_instance, self._loaded, added)], self.warnings)

    def with_lemmas(self, *formulas: str) -> Module:
        """The module whose proofs also prove and use these definitions or formulas."""
        added = (replace(each.request, lemmas=(*each.request.lemmas, *formulas)) for each in self._loaded)
        return Module([*map(_reload_instance, self._loaded, added)], self.warnings)

    def _prove(self, options: ProofOptions, prover: Callable[[ir.Spec, ProofOptions], Verdict]) -> Verdict:
        return self._load_proof().prove_widest(
            options, lambda proof, own: proof.run_prover(proof.prepare_spec(own), own, prover)
        )

    def _repair(self, options: ProofOptions, search: Callable[[ir.Spec], ProofRepair]) -> ProofRepair:
        from quorate.check.module_repairs import repair_module

        return repair_module(self._load_proof(), options, search)

    def _load_proof(self) -> ModuleProof:
        from quorate.check.module_proofs import ModuleProof

        if len(self._loaded) > 1:
            message, hint = f"`{self.name}` has several configurations", "load it with one, as in `configs=[…]`"
            raise SpecError([Diagnostic("Q0501", message, hint=hint)])
        proof = ModuleProof(self._loaded[0].request)
        _require_unchanged(self._loaded[0], proof.sources)
        self._add_warnings(proof.warnings)
        return proof

    def watch(self, verdict: Verdict, *expressions: str) -> Verdict:
        if verdict.engine == "prover":
            hint = "use `quorate prove --watch`, which knows the constants of each counterexample"
            raise SpecError([Diagnostic("Q1107", "to watch the verdict of a proof needs a spec", hint=hint)])
        loaded = self._select_instance(Subject(verdict.instance, None))
        instance = self._searched.get((verdict.instance, verdict.sizes), loaded)
        own = dict(instance.module.model.sizes())
        for name in (name for name, text in verdict.sizes if text.isdigit() and own.get(name, text) != text):
            message = f"this verdict is about another value of `{name}`"
            raise SpecError([Diagnostic("Q0501", message, hint="check the module with these sizes first")])
        if any(each.is_algorithm_shown for each in verdict.stale_translations):
            instance = _reload_instance(instance, replace(instance.request, retranslate=True))
        return ModuleWatcher(instance.module, expressions).add_to_verdict(verdict)

    def _check(self, subject: Subject, options: Options, progress: OnProgress, engine: EngineName) -> Verdict:
        return self._run_search(subject, lambda instance: instance.check(options, progress, engine=engine))

    def _check_beyond(
        self, subject: Subject, options: Options, progress: OnProgress, engine: EngineName, seconds: float | None
    ) -> Verdict:
        if seconds is not None:
            hint = "use `hunt` with larger `sizes`"
            raise SpecError([Diagnostic("Q0713", "`grow` needs a spec, and not a module of TLA+", hint=hint)])
        return self._check(subject, options, progress, engine)

    def _hunt(self, subject: Subject, plan: Hunt, options: Options, progress: OnProgress) -> Verdict:
        return self._run_search(subject, lambda instance: instance.hunt(plan, options, progress))

    def _simulate(self, subject: Subject, walks: Walks, options: Options) -> Verdict:
        return self._run_search(subject, lambda instance: instance.simulate(walks, options))

    def _run_search(self, subject: Subject, search: Callable[[ModuleInstance], Verdict]) -> Verdict:
        """Each search has a module of its own, because it changes that."""
        if subject.is_steered:
            hint = "remove them, or load a spec that `quorate import` has written"
            raise SpecError([Diagnostic("Q1107", "`start` and `via` need a spec", hint=hint)])
        sizes = {name: _value_text(value) for name, value in (subject.sizes or {}).items()}
        instance = _reload_instance(chosen := self._select_instance(subject), replace(chosen.request, overrides=sizes))
        verdict = search(instance)
        self._add_warnings(instance.warnings)
        self._searched[verdict.instance, verdict.sizes] = instance
        return verdict

    def _add_warnings(self, warnings: Sequence[Diagnostic]) -> None:
        self._warnings.update((each.order, each) for each in warnings)

    def _select_instance(self, subject: Subject) -> ModuleInstance:
        name, names = subject.instance, self.instances
        for each in self._loaded:
            if name == each.request.instance or (name is None and len(names) == 1):
                return each
        hint = (name and did_you_mean(name, names)) or f"the instances are {', '.join(names)}"
        message = "has several instances: name one" if name is None else f"has no instance `{name}`"
        raise SpecError([Diagnostic("Q0501", f"`{self.name}` {message}", hint=hint)])


def _reload_instance(loaded: ModuleInstance, request: Request) -> ModuleInstance:
    _require_unchanged(loaded, (found := ModuleInstance(request)).module.sources)
    return found


def _require_unchanged(loaded: ModuleInstance, sources: Sequence[Source]) -> None:
    """Raises SpecError (Q0734) if its files are no longer the same."""
    if digests(sources) != digests(loaded.module.sources):
        message = f"`{loaded.request.path}` or a file that it reads has changed since it was loaded"
        raise SpecError([Diagnostic("Q0734", message, hint="load it again")])


def _value_text(value: object) -> str:
    """As a configuration writes it."""
    return str(value).upper() if isinstance(value, bool) else str(value)
