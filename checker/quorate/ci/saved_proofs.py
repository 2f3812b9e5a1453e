"""The saved proofs that `quorate ci` refuses, because it would otherwise prove less than a project expects."""

from collections.abc import Iterator, Sequence
from pathlib import Path

from quorate.ci.models import ProjectModel, listed_models
from quorate.ci.settings import ProjectSettings
from quorate.report.results import Result, invalid_result
from quorate.source import Diagnostic, SpecError
from quorate.tla.proof_mapping.saved import extended_modules, is_proof_of, saved_config, saved_proofs_in
from quorate.tla.request import Request


def refuse_stray_proofs(settings: ProjectSettings, models: Sequence[ProjectModel]) -> Iterator[Result]:
    """Yield an error for each saved proof beside these models that is meant for one, but fits none of the project."""
    modules = {Path(model.request.path).resolve() for model in models}
    requests = [model.request for model in (*models, *listed_models(settings))]
    for directory in sorted({Path(model.request.path).parent for model in models}):
        for proof in saved_proofs_in(directory, if_unreadable=True):  # such a file is reported, and not left out
            if settings.skips(proof):
                continue
            try:
                _require_model(proof, modules, requests)
            except SpecError as error:
                yield invalid_result(error.diagnostics, proof, "proof")


def _require_model(proof: str, modules: set[Path], requests: Sequence[Request]) -> None:
    """Raise SpecError if a saved proof extends no module, or is for an unlisted configuration of one of `modules`."""
    if not (bases := extended_modules(proof)):
        raise _settings_error(
            f"the saved proof `{proof}` extends no module beside it", "correct its `EXTENDS`, or delete it"
        )
    own_bases = [base for base in bases if Path(base).resolve() in modules]
    if own_bases and not any(is_proof_of(proof, request) for request in requests):
        raise _settings_error(
            f"the saved proof `{proof}` is for `{saved_config(proof)}`, which is not listed for `{own_bases[0]}`",
            "list that file under `configs` in the settings, correct the `--config` of the proof, or delete the proof",
        )


def require_all_properties(saved: Request) -> None:
    """Raise SpecError (Q0731) if a saved proof leaves out a property that the settings do not."""
    if names := ", ".join(f"`--without {name}`" for name in saved.saved_without):
        raise _settings_error(
            f'the settings have `assurance = "proved"`, but `{saved.path}` has {names}',
            f"delete that from its comment and run `quorate infer {saved.path} --write`, or add it to the settings",
        )


def _settings_error(message: str, hint: str) -> SpecError:
    return SpecError([Diagnostic("Q0731", message, hint=hint)])
