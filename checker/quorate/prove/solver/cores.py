"""The cache of unsat cores: a goal stays proved as long as its obligation has the facts that its proof has used.

So the edit of a lemma costs no query for the proofs that did not use it, although the solver was given that lemma. The
kernel relies on the same cores for what a proof rests on. Formulas are compared by their digests, and not by their
names, which change with the numbers of clauses.
"""

from quorate.prove.logic.symbols import Vocabulary
from quorate.prove.logic.terms import Term, renumber_bound_variables
from quorate.prove.planning.obligations import Obligation
from quorate.prove.solver.cache import Hint, HintCache, proof_digest
from quorate.prove.solver.phases import Query
from quorate.prove.solver.queries import Proof
from quorate.prove.solver.results import DischargeResult
from quorate.prove.solver.smtlib_names import sort_name, unique_term_text
from quorate.support.digests import digest


class CachedCores:
    """The cores for the obligations of one plan. In their hints, `facts` has a digest for each name in `used`."""

    def __init__(self, vocabulary: Vocabulary, hints: HintCache) -> None:
        self._hints, self._vocabulary_key = hints, _vocabulary_digest(vocabulary)
        self._digests: dict[Term, str] = {}

    def find_result(self, o: Obligation) -> DischargeResult | None:
        """Return the result of an earlier proof of the same goal, if the obligation has all facts of its core."""
        if (hint := self._hints.get(self._key(o))) is None:
            return None
        used = {self._find_fact(o, name, wanted) for name, wanted in zip(hint.used, hint.facts, strict=True)}
        if None in used:
            return None
        how = Query(hint.encoding, hint.premises, 0.0, hint.seed).strategy
        return DischargeResult(o, "proved", how, tuple(sorted(filter(None, used))), recalled=True, has_known_core=True)

    def store_core(self, o: Obligation, proof: Proof) -> None:
        """Store the core of a proof. It has all facts that share a name, because the solver reports only names."""
        core, query = [fact for fact in o.facts if fact.name in proof.used], proof.query
        digests, names = tuple(self._digest(fact.formula) for fact in core), tuple(fact.name for fact in core)
        self._hints.put(self._key(o), Hint(query.encoding, query.premises, query.seed, digests, names))

    def _find_fact(self, o: Obligation, name: str, wanted: str) -> str | None:
        """Return the name of a fact with the `wanted` digest. It prefers the earlier name."""
        candidates = (*(fact for fact in o.facts if fact.name == name), *o.facts)
        return next((fact.name for fact in candidates if self._digest(fact.formula) == wanted), None)

    def _key(self, o: Obligation) -> str:
        """The path is in the key only because several paths can have one goal, with different cores."""
        return proof_digest(self._vocabulary_key, self._digest(o.goal), o.action, o.path.label if o.path else "")

    def _digest(self, formula: Term) -> str:
        if formula not in self._digests:
            self._digests[formula] = digest(unique_term_text(renumber_bound_variables(formula)))
        return self._digests[formula]


def _vocabulary_digest(vocabulary: Vocabulary) -> str:
    """Return a digest of all that gives formulas their meaning, apart from their text."""
    parts = (
        [(sort_name(sort), from_zero) for sort, from_zero in vocabulary.orders.items()],
        [(sort_name(sort), size) for sort, size in vocabulary.enums.items()],
        sorted(map(sort_name, vocabulary.stepped)),
        sorted(vocabulary.constants),
        sorted(map(sort_name, vocabulary.unbounded)),
    )
    return digest(repr(parts))
