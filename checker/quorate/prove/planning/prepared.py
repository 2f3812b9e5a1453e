"""The parts that several plans for one spec share, so that its steps are translated only once."""

from collections.abc import Mapping, Sequence
from dataclasses import replace

from quorate.language import ir
from quorate.language.load import reload
from quorate.prove.planning.constraints import Constraints
from quorate.prove.planning.obligations import TranslatedSteps
from quorate.support.frozen import frozen_by_identity


@frozen_by_identity
class PreparedSpec:
    """A `declared` spec, the `spec` for every size that it has by default, and the `steps` of that one."""

    declared: ir.Spec
    spec: ir.Spec
    constraints: Constraints
    steps: TranslatedSteps

    def with_derivations(self, derivations: Mapping[str, Sequence[str]]) -> PreparedSpec:
        """Return the spec in which these invariants have a `proof` from the given properties."""
        if not derivations:
            return self
        lines = (f"proof {name} from {', '.join(premises)}\n" for name, premises in derivations.items())
        declared = reload(self.declared, "declared", "\n".join([self.declared.source.text, *lines]))
        return replace(self, declared=declared, spec=replace(self.spec, source=declared.source, proofs=declared.proofs))
