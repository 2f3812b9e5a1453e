"""Whether a saved proof is about the model that its configuration describes."""

import re
from dataclasses import replace

from quorate.tla.direct.assumptions import BRIEF_WORK
from quorate.tla.errors import BadConfiguration, Unsupported
from quorate.tla.loading import LoadedModule, allow_deep_calls
from quorate.tla.request import ForCheck, ForProof, Request
from quorate.tla.resolve.model import Model
from quorate.tla.resolve.scopes import definition_key


def require_matching_config(saved: Request) -> None:
    """Raise a Refusal if the configuration names what a saved proof cannot see, or falsifies its assumptions."""
    with allow_deep_calls(saved.path):
        try:
            model = LoadedModule(replace(saved, purpose=ForCheck()), work=BRIEF_WORK).model
        except Unsupported:  # a proof does without some settings that no check accepts
            model = LoadedModule(replace(saved, purpose=ForProof()), work=BRIEF_WORK).model
        for name in re.findall(r"\w+", model.config.code):
            if _is_hidden(name, model):
                message = f"`{saved.config_path}` names `{name}`, which `{saved.path}` hides or cannot see"
                raise BadConfiguration(message, None, "give that name to one definition, and do not make it `LOCAL`")


def _is_hidden(name: str, model: Model) -> bool:
    """Whether a module that the root extends has a meaning for a name, and the root has none or another one."""
    bases = (base for base in model.modules.bases(model.modules.root) if not base.in_library)
    meanings = (model.scope_of(base).find(name) for base in bases)
    in_root = model.root.find(name)
    return any(
        meaning and (not in_root or definition_key(meaning, name) != definition_key(in_root, name))
        for meaning in meanings
    )
