"""A module of TLA+ in the Python API. Its configurations are its instances."""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from quorate.api.specs import Spec, Subject
from quorate.check.modules import ModuleInstance
from quorate.ci.models import chosen_requests
from quorate.language import ir
from quorate.search.options import Options
from quorate.source import Diagnostic, SpecError, did_you_mean
from quorate.tla.reporting.watching import ModuleWatcher
from quorate.tla.request import ModuleOptions
from quorate.verdict import Verdict

if TYPE_CHECKING:
    from quorate.check.checker import Checker
    from quorate.proof_driver.prover import Prover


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
        return Module([*map(ModuleInstance.load_variant, self._loaded, added)], self.warnings)

    def with_lemmas(self, *formulas: str) -> Module:
        """The module whose proofs also prove and use these definitions or formulas."""
        added = (replace(each.request, lemmas=(*each.request.lemmas, *formulas)) for each in self._loaded)
        return Module([*map(ModuleInstance.load_variant, self._loaded, added)], self.warnings)

    def _open_prover(self) -> Prover:
        from quorate.proof_driver.modules import ModuleProver

        if len(self._loaded) > 1:
            message, hint = f"`{self.name}` has several configurations", "load it with one, as in `configs=[…]`"
            raise SpecError([Diagnostic("Q0501", message, hint=hint)])
        prover = ModuleProver(self._loaded[0].request)
        self._loaded[0].require_unchanged(prover.sources)
        self._add_warnings(prover.warnings)
        return prover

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
            instance = instance.load_variant(replace(instance.request, retranslate=True))
        return ModuleWatcher(instance.module, expressions).add_to_verdict(verdict)

    def _run_search(self, subject: Subject, search: Callable[[Checker], Verdict]) -> Verdict:
        if subject.is_steered:
            hint = "remove them, or load a spec that `quorate import` has written"
            raise SpecError([Diagnostic("Q1107", "`start` and `via` need a spec", hint=hint)])
        instance = self._select_instance(subject)
        if subject.sizes or instance.has_inputs:
            instance = instance.load_variant(replace(instance.request, overrides=self._overrides(subject.sizes)))
        verdict = search(instance)
        self._add_warnings(instance.warnings)
        self._searched[verdict.instance, verdict.sizes] = instance
        return verdict

    def _overrides(self, sizes: Mapping[str, object] | None) -> dict[str, str]:
        return {
            name: str(size).upper() if isinstance(size, bool) else str(size) for name, size in (sizes or {}).items()
        }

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
