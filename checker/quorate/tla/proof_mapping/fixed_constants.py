"""Whether the proof of a module is about more than the instance that a check of its configuration searches."""

from quorate.language import ir
from quorate.language.traverse import walk_parts
from quorate.tla.importing.verdict_mapping import VerdictMapper
from quorate.tla.loading import LoadedModule, read_configuration
from quorate.tla.read.configuration import Configuration
from quorate.tla.values.forms import ModelValue


def has_search_sections(config: Configuration) -> bool:
    """Whether a section can make a search cover less than all behaviours, or observes the search."""
    return any((config.constraints, config.action_constraints, config.view, config.symmetry, config.postcondition))


def is_only_configured_instance(spec: ir.Spec, runs: VerdictMapper, module: LoadedModule) -> bool:
    """Whether the translation or an assumption gives each constant one value, and no setting limits a check."""
    written = runs.written
    clauses = (clause for declared in spec.properties if declared.kind == "assume" for clause in declared.clauses)
    fixed = {written.constants[name].word for name in map(_equated_name, clauses) if name in written.constants}
    fixed |= {setting.name for setting in runs.translation.parameters.fixed}
    parameters = (*written.sorts.values(), *written.constants.values())
    is_fixed = all(x.word in fixed or x.value == ModelValue(x.word) for x in parameters)
    return is_fixed and not (module.dropped or has_search_sections(read_configuration(module.request)))


def _equated_name(clause: ir.Expr) -> str:
    """Return the name of the constant that a formula such as `N == 3` gives a value, or an empty text."""
    match clause:
        case ir.Binary("==", ir.Read(name), value) if not any(isinstance(x, ir.Read) for x in walk_parts(value)):
            return name
    return ""
