"""The parts of a configuration that concern the algorithms of PlusCal in its modules."""

from __future__ import annotations

from quorate.tla.configuration import Configuration, Setting, Word
from quorate.tla.modules import Modules
from quorate.tla.pluscal.mismatch import Mismatch
from quorate.tla.pluscal.reading import DEFAULT_VALUE
from quorate.tla.values import ModelValue


def set_default_value(modules: Modules, config: Configuration) -> None:
    """Add `defaultInitValue = defaultInitValue` if a translation declares the constant, as `pcal` does."""
    if any(setting.name.text == DEFAULT_VALUE for setting in config.settings):
        return
    for module in modules.bases(modules.root):
        if module.origins and f"CONSTANT {DEFAULT_VALUE}" in module.text.code:
            name = Word(DEFAULT_VALUE, module.origins.header)
            config.settings.append(Setting(name, None, ModelValue(DEFAULT_VALUE), None))
            return


def relevant_mismatches(modules: Modules, config: Configuration) -> list[Mismatch]:
    """Return those that can change a result. Fairness can only do so for a `PROPERTY`."""
    mismatches = dict.fromkeys(module.mismatch for module in modules.by_name.values() if module.mismatch)
    return [mismatch for mismatch in mismatches if config.properties or not mismatch.fairness]
