"""The steps of a translated module as far as they concern the signs of its numbers.

A translation guesses which numbers are natural, and is written again for each wrong guess. Most of the work of a plan
is for definedness and for the bounds of unbounded types, so the guesses are tested in a plan without these. Such a plan
proves nothing: the proof has its own obligations for all ranges.
"""

from quorate.language import ir
from quorate.language.control_paths import Path
from quorate.language.load import with_total_maps
from quorate.language.passes.unbounded import with_untested_bounds
from quorate.prove.planning.constraints import Constraints
from quorate.prove.planning.obligations import TranslatedSteps
from quorate.prove.planning.prepared import PreparedSpec
from quorate.prove.planning.transitions import Transition, translate_transition


def prepare_for_signs(declared: ir.Spec) -> PreparedSpec:
    """Return the parts of a plan whose steps only have to keep natural numbers from becoming negative."""
    spec = with_untested_bounds(with_total_maps(declared))
    return PreparedSpec(declared, spec, Constraints(), _SignSteps(spec))


class _SignSteps(TranslatedSteps):
    def _translate(self, path: Path) -> Transition:
        return translate_transition(self.evaluator, path, self.state, None, self._prefixes, only_signs=True)
