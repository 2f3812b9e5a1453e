"""The options, the progress and the result of a search for lemmas."""

from __future__ import annotations

from dataclasses import field
from typing import Literal

from quorate.prove.solver.discharge import ProofOptions
from quorate.support.frozen import frozen
from quorate.verdict import Assurance, Cut, PropertyResult, Verdict


@frozen
class RepairOptions:
    """`proof`: the options of each proof; its seed is also that of the search. `total`: elapsed seconds for all work.

    `guesses`: formulas to try first, such as the `unproved` ones of an earlier search. Invalid ones are ignored.
    """

    proof: ProofOptions = field(default_factory=ProofOptions)
    total: float | None = None
    guesses: tuple[str, ...] = ()


@frozen
class RepairProgress:
    """What the search does. `lemmas`: the clauses that it uses at present. `subject`: its current obligation."""

    stage: Literal["checking", "exploring", "searching", "reducing", "proving"]
    counterexamples: int = 0
    lemmas: int = 0
    subject: str = ""


@frozen
class FoundLemma:
    """A new lemma. Each of its `clauses` is the text of a formula, on one line."""

    name: str
    clauses: tuple[str, ...]


@frozen
class ProofLine:
    """`proof NAME from PREMISES`, or `proof NAME by ACTION from PREMISES`.

    It replaces the `proof` with this name and action, if there is one. Without premises, that `proof` is removed.
    """

    name: str
    premises: tuple[str, ...]
    action: str = ""


@frozen
class ProofChanges:
    """Changes of the text of a spec. `removed`: lemmas to delete, with their own `proof` lines.

    `proofs` has each other line that named a removed lemma.
    """

    lemmas: tuple[FoundLemma, ...] = ()
    proofs: tuple[ProofLine, ...] = ()
    removed: tuple[str, ...] = ()


@frozen
class Repair:
    """The result of a search. `verdict` is that of the prover for `text`, which is the spec with the `changes`.

    If the search did not succeed, there are no changes, and the verdict is about the spec as it is. If the protocol is
    wrong, that verdict has the run.

    `false`: the lemmas of the spec that a run violates, each with this run. `unproved`: formulas that are true in all
    explored states and seemed useful, if the search did not succeed. `stuck`: the obligation with a counterexample that
    no formula excludes, if there is one. `cut`: the limit or interrupt that ended the search.
    """

    verdict: Verdict
    text: str
    changes: ProofChanges = field(default_factory=ProofChanges)
    false: tuple[PropertyResult, ...] = ()
    unproved: tuple[str, ...] = ()
    stuck: str = ""
    cut: Cut = ""
    counterexamples: int = 0
    seconds: float = 0.0

    @property
    def proved(self) -> bool:
        return self.verdict.assurance is Assurance.PROVED
