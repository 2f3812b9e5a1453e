"""The interface through which the commands, the API, `ci` and the playground prove a spec or a module."""

from collections.abc import Sequence
from contextlib import AbstractContextManager, nullcontext
from typing import TYPE_CHECKING, Literal, Protocol

from quorate.source import Diagnostic, Source, SpecError
from quorate.support.budget import Budget
from quorate.support.frozen import frozen
from quorate.verdict import ObligationResult, Verdict
from quorate.verdict.repair import MAX_GUESS_CHARACTERS, ProofRepair

if TYPE_CHECKING:
    from quorate.infer.results import RepairProgress
    from quorate.language import ir
    from quorate.prove.options import ProofOptions
    from quorate.prove.planning.obligations import Obligation
    from quorate.prove.prove import ProofProgress

type Stage = Literal["testing", "translating", "solving", "guessing", "checking", "searching", "weakening", "proving"]
"""A proof has the first three stages. The search for lemmas has the others, and these can contain a proof."""


@frozen
class Diagnosis:
    """The work that explains a proof that fails."""

    hunt: bool = False
    """Whether to hunt for a run that violates a property which is not proved."""
    suggest: Literal["none", "first", "all"] = "none"
    """The counterexamples to induction for which lemmas are suggested."""
    search: Literal["none", "before solver", "or solver"] = "none"
    """Whether a module is first searched near its reachable states, and whether a failure there ends the proof. The
    verdict then does not say which other properties can be proved."""


@frozen
class InferOptions:
    """The options of a search for lemmas."""

    seconds: float | None = None
    """The time limit, from the start of the first search. A module can need several searches."""
    candidates: Sequence[str] = ()
    """Formulas to try first, from a search that was cut short."""
    hunt: bool = True
    """Whether a hunt for a violation takes turns with the search."""
    guesses: Source | None = None
    """A file with lemmas that may be false or useless."""

    def __post_init__(self) -> None:
        if self.guesses is not None and len(self.guesses.text) > MAX_GUESS_CHARACTERS:
            message = f"`{self.guesses.name}` has over {MAX_GUESS_CHARACTERS:,} characters, too many for guesses"
            raise SpecError([Diagnostic("Q0704", message, hint="keep only the most promising guesses")])


class Observer:
    """Receives the progress of a `Prover`. Each method may raise `Stopped`. This base class ignores all of it."""

    def stage(self, name: Stage, budget: Budget) -> AbstractContextManager[None]:
        """Return the context in which a stage runs with this budget. A command sets its guards for limits here."""
        return nullcontext()

    def tick(self) -> None:
        """Called several times a second."""

    def on_obligation(self, progress: ProofProgress) -> None:
        """Called when an obligation is decided, and several times a second while the solver works."""
        self.tick()

    def on_counterexample(self, failed: ObligationResult) -> None:
        """Called with a failure that is known before the solver starts."""

    def on_hunt(self) -> None:
        """Called several times a second during the hunt after a failed proof."""
        self.tick()

    def on_search(self, progress: RepairProgress) -> None:
        """Called several times a second during a search for lemmas."""
        self.tick()

    def on_checkpoint(self, so_far: ProofRepair) -> None:
        """Called now and then with what a search for lemmas has proved, in the words of the user's file."""

    def on_candidates(self, formulas: Sequence[str]) -> None:
        """Called now and then with the `InferOptions.candidates` from which a later search can go on."""


NO_DIAGNOSIS = Diagnosis()
NO_OBSERVER = Observer()


class Prover(Protocol):
    """The proof of one file for every size. Its methods raise SpecError and Stopped."""

    @property
    def path(self) -> str:
        """The file, as the user has named it."""

    @property
    def name(self) -> str:
        """The name of the spec or the module."""

    @property
    def proof_name(self) -> str:
        """The name of this proof in reports and settings."""

    @property
    def spec(self) -> ir.Spec:
        """The spec that is proved: that of the file, or the translation of a module."""

    @property
    def sources(self) -> Sequence[Source]:
        """All files that were read."""

    @property
    def inputs(self) -> object:
        """A value whose `repr` differs if the verdict can, for the same options. It is a key for caches."""

    @property
    def warnings(self) -> tuple[Diagnostic, ...]:
        """The warnings that depend on the proof. Proving can add some."""

    def list_obligations(self, options: ProofOptions) -> Sequence[Obligation]:
        """Return the obligations, or those that the options select, under the names that the reports use."""

    def prove(
        self, options: ProofOptions, diagnosis: Diagnosis = NO_DIAGNOSIS, observer: Observer = NO_OBSERVER
    ) -> Verdict:
        """Prove the properties with the lemmas that the file has."""

    def infer(self, options: ProofOptions, search: InferOptions, observer: Observer = NO_OBSERVER) -> ProofRepair:
        """Search for the lemmas that the proof lacks, and prove the file with them. No file is changed."""
