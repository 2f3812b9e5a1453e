"""The result of a search for the lemmas that a proof lacks."""

from dataclasses import field

from quorate.support.frozen import frozen
from quorate.verdict.check import PropertyResult, Verdict, scope_of_holding
from quorate.verdict.outcome import Assurance, HasOutcome, Outcome, Status
from quorate.verdict.proof import ObligationResult
from quorate.verdict.trace import Place


@frozen
class NewLemma:
    """A lemma that a spec lacks. `text` is its whole declaration."""

    name: str
    text: str


@frozen
class TextChange:
    """The replacement of a range of a file. Lines and columns count from 1, and the end column is exclusive."""

    line: int
    column: int
    end_line: int
    end_column: int
    text: str


MAX_GUESSES, MAX_GUESS_CHARACTERS = 500, 200_000  # in one file
TOO_MANY_GUESSES = f"only the first {MAX_GUESSES} guesses are read; remove the least promising ones"


@frozen
class UnusedGuess:
    """A guess that the search cannot use, and why."""

    place: Place
    reason: str


@frozen
class Guesses:
    """The guessed lemmas that were left out. Each `false` one has a run that violates it.

    If the proof of a module is not finished, `counterexamples` has those to induction that no other guess excludes.
    """

    false: tuple[PropertyResult, ...] = ()
    unused: tuple[UnusedGuess, ...] = ()
    counterexamples: tuple[ObligationResult, ...] = ()


@frozen
class Blocker:
    """The `clause` and the `step` that have had the most counterexamples to induction, of those that are still open.

    `obligation` is that of the spec for which the clause is needed. `clause` is empty if it is that of the obligation.
    """

    obligation: str
    clause: str
    step: str
    counterexamples: int


@frozen
class ProofRepair(HasOutcome):
    """What a search for lemmas found. `verdict` is about the spec as it is, and `repaired` about `text`.

    `text` is the spec after the `edits`. These add the `lemmas`, add or change the `proofs`, and turn the false lemmas
    and the `dropped` proofs into comments. There are edits only if all new lemmas are proved.
    Properties may still be open: those that need a ranking, and those for which the search has failed or was cut short.

    If the search fails, `candidates` has formulas that are true in all explored states but not proved, and `stuck` may
    name an obligation with a counterexample that no formula excludes.

    `invariants` were requested from outside the file, so the edits alone may not complete its proof.
    """

    verdict: Verdict = field(repr=False)
    text: str = field(repr=False)
    repaired: Verdict | None = field(default=None, repr=False)
    edits: tuple[TextChange, ...] = field(default=(), repr=False)
    lemmas: tuple[NewLemma, ...] = ()
    proofs: tuple[str, ...] = ()
    dropped: tuple[str, ...] = ()
    candidates: tuple[str, ...] = ()
    stuck: str = ""
    counterexamples: int = 0
    seconds: float = 0.0
    invariants: tuple[str, ...] = field(default=(), repr=False)
    new_proofs: int = field(default=0, repr=False)
    """How many of the `proofs` the spec did not have."""
    blocker: Blocker | None = field(default=None, repr=False)
    has_diverged: bool = field(default=False, repr=False)
    """Whether the search was given up because it needed more and more candidates."""
    proved_clauses: tuple[str, ...] = field(default=(), repr=False)
    """If the search has failed: the clauses of the `lemmas`, in the form of `candidates`."""
    guesses: Guesses = field(default=Guesses(), repr=False)
    undecided: tuple[str, ...] = field(default=(), repr=False)
    """If the `candidates` complete the proof for a few elements of each sort: the obligations that are still open."""
    assumptions: tuple[str, ...] = field(default=(), repr=False)
    """The formulas about the constants of a module that `repaired` also rests on."""
    unreadable: str = field(default="", repr=False)
    """If the `candidates` prove the translation of a module: the error that they cause in the module."""
    definitions: tuple[NewLemma, ...] = field(default=(), repr=False)
    """For a module: the rankings, and the definitions from the guesses that the `lemmas` use, each after its parts."""
    rankings: tuple[str, ...] = field(default=(), repr=False)
    """The names of the rankings among the `definitions`."""

    @property
    def final_verdict(self) -> Verdict:
        """The verdict about `text`."""
        return self.verdict if self.repaired is None else self.repaired

    @property
    def outcome(self) -> Outcome:
        return self.final_verdict.outcome

    @property
    def proved(self) -> bool:
        """Whether `text` is proved for every size."""
        return self.final_verdict.assurance is Assurance.PROVED

    @property
    def proved_properties(self) -> tuple[PropertyResult, ...]:
        """The properties of `text` that are proved, also if others are not.

        An unfinished proof has none if an algorithm and its translation differ, because it is about only one of them.
        """
        verdict = self.final_verdict
        is_proof = scope_of_holding(verdict) is Assurance.PROVED and (self.proved or not verdict.stale_translations)
        return tuple(p for p in verdict.properties if is_proof and p.status is Status.HOLDS)

    @property
    def is_unfinished(self) -> bool:
        """Whether the search has ended although lemmas are missing."""
        return self.repaired is None or (not self.proved and bool(self.proved_clauses))

    @property
    def can_resume(self) -> bool:
        """Whether the search has ended early, and has candidates from which another one can go on."""
        is_early = self.has_diverged or self.verdict.cut in ("time", "interrupted")
        return is_early and self.is_unfinished and bool(self.candidates or self.proved_clauses)

    @property
    def false_lemmas(self) -> tuple[PropertyResult, ...]:
        """The lemmas of the spec that a run violates, each with this run."""
        return tuple(p for p in self.verdict.violations if p.kind == "lemma")
