"""Whether a saved proof is about the model that its configuration describes."""

from __future__ import annotations

import re
from dataclasses import replace

from quorate.tla.direct.assumptions import BRIEF_WORK
from quorate.tla.errors import BadConfiguration, Unsupported
from quorate.tla.loading import LoadedModule, deep_calls
from quorate.tla.request import Request
from quorate.tla.resolve.model import Model


def require_fit(saved: Request) -> None:
    """Raises a Refusal if the configuration names what a saved proof cannot see, or falsifies its assumptions."""
    with deep_calls(saved.path):
        try:
            model = LoadedModule(replace(saved, for_proof=False), work=BRIEF_WORK).model
        except Unsupported:  # a proof does without some settings that no check accepts
            model = LoadedModule(replace(saved, for_proof=True), work=BRIEF_WORK).model
        if names := _hidden_names(model) & {*re.findall(r"\w+", model.config.code)}:
            message = f"`{saved.config_path}` names `{min(names)}`, which `{saved.path}` cannot see"
            raise BadConfiguration(message, None, "remove the `LOCAL` before its definition or its `INSTANCE`")


def _hidden_names(model: Model) -> set[str]:
    """Return the names that the root lacks, although a module that it extends has them."""
    bases = model.modules.bases(model.modules.root) - {model.modules.root}
    return {name for base in bases if not base.in_library for name in model.scope_of(base).names} - {*model.root.names}
