"""The cache of proofs: the query that proved an obligation, and a digest of its text.

An entry counts as a proof only if the text for the solver, the solver's version and this program are unchanged.
Otherwise it is a hint: its query is tried first.
"""

import json
from pathlib import Path

from quorate.language.syntax.parser import parse_head
from quorate.prove.logic.terms import FALSE
from quorate.prove.planning.obligations import Obligation, ProofPlan
from quorate.prove.solver.phases import Query
from quorate.prove.solver.queries import Proof, QueryWriter
from quorate.prove.solver.strategies import ENCODINGS, Premises
from quorate.support.digests import digest, program_digest
from quorate.support.frozen import frozen
from quorate.support.store import Store

_STORE_KEY = "proofs-4"  # change the number with the fields of `Hint`
_MAX_HINTS = 20_000  # hints kept; the oldest are removed first
_HINT_QUERY_SECONDS = 1.0  # of work for the query of a hint


@frozen
class Hint:
    """A query. `facts`: those that it had. `used`: those in its unsat core. `proved`: the `proof_digest` of its text.

    An entry that is not for an obligation has a `witness` instead, which the interpreter confirms before each use.
    """

    encoding: str = ""
    premises: Premises = "all"
    seed: int = 0
    facts: tuple[str, ...] = ()
    used: tuple[str, ...] = ()
    proved: str = ""
    unlikely: tuple[str, ...] = ()
    incremental: bool = False
    witness: str = ""


def proof_digest(*texts: str) -> str:
    """The digest of texts and of the program that proves them."""
    return digest(program_digest(), *texts)


class HintCache:
    """The hints in one entry of a directory, to which several proofs may add at once."""

    def __init__(self, place: Path | None) -> None:
        self.store = Store(place)
        self.hints = self._load_hints()
        self.added: dict[str, Hint] = {}

    def get(self, key: str) -> Hint | None:
        return self.hints.get(key)

    def put(self, key: str, hint: Hint) -> None:
        if self.hints.get(key) != hint:
            self.hints[key] = self.added[key] = hint

    def save(self) -> None:
        """Add the new hints to those in the store."""
        if added := self.added.copy():  # threads of an interrupted proof may still add some
            others = {key: hint for key, hint in self._load_hints().items() if key not in added}
            kept = list((others | added).items())[-_MAX_HINTS:]
            self.store.put(_STORE_KEY, json.dumps({key: [*vars(hint).values()] for key, hint in kept}).encode())

    def _load_hints(self) -> dict[str, Hint]:
        """The hints in the store, the oldest first."""
        stored = json.loads(self.store.get(_STORE_KEY) or "{}")
        return {
            key: Hint(e, p, n, tuple(f), tuple(u), s, tuple(x), *rest)
            for key, (e, p, n, f, u, s, x, *rest) in stored.items()
        }


class CachedProofs:
    """The hints for the obligations of one plan, by their text or, for use after an edit, by their label."""

    def __init__(self, plan: ProofPlan, writer: QueryWriter, hints: HintCache) -> None:
        self.writer, self.hints = writer, hints
        heads = [head for base in plan.spec.bases if (head := parse_head(base)) is not None]
        self.specs = (plan.spec.name, *(head.name.text for head in heads))  # most inherited obligations are unchanged
        self.keys: dict[Obligation, str] = {}
        self.invariants = plan.offered  # the hypotheses of most obligations
        self.invariants_key = digest(writer.write_formulas(plan.offered, FALSE))

    def obligation_key(self, o: Obligation) -> str:
        """The digest of the obligation's formulas.

        It only finds a hint, whose `proved` digest decides whether it is a proof.
        """
        if o not in self.keys:
            shared, facts = (self.invariants_key, o.givens) if o.hypotheses is self.invariants else ("", o.facts)
            self.keys[o] = digest(shared, self.writer.write_formulas(facts, o.goal))
        return self.keys[o]

    def find_proof(self, o: Obligation) -> tuple[Proof, bool] | None:
        """The cached query for an obligation with its current text, and whether exactly this text was proved."""
        hint = next(
            filter(None, map(self.hints.get, (self.obligation_key(o), *(digest(s, o.name) for s in self.specs)))), None
        )
        if hint is None or hint.encoding not in ENCODINGS:
            return None
        query = Query(
            hint.encoding,
            hint.premises,
            _HINT_QUERY_SECONDS,
            hint.seed,
            unlikely=hint.unlikely,
            incremental=hint.incremental,
        )
        facts = [f for f in o.facts if f.name in hint.facts]
        proof = Proof(query, facts, hint.used, self.writer.write_script(o, facts, query))
        return proof, hint.proved == proof_digest(query.encoding, proof.script.text)

    def store_proof(self, o: Obligation, proof: Proof) -> None:
        query, facts = proof.query, tuple(dict.fromkeys(f.name for f in proof.facts))
        proved = proof_digest(query.encoding, proof.script.text)
        hint = Hint(
            query.encoding, query.premises, query.seed, facts, proof.used, proved, query.unlikely, query.incremental
        )
        for key in (self.obligation_key(o), digest(self.specs[0], o.name)):
            self.hints.put(key, hint)
