"""The work of `quorate infer`: searches for lemmas, prints them, and writes them."""

import json
import os
import re
import shlex
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import field, replace
from pathlib import Path
from typing import TYPE_CHECKING

from quorate.cli import command_line
from quorate.cli.errors import limit_diagnostic, usage_error
from quorate.cli.exit_codes import Exit, exit_code_for, worst_exit_code
from quorate.cli.load_specs import LoadedSpecs
from quorate.cli.next_command import DEFAULT_SEARCH_SECONDS, NextCommand, longer_time_limit, ranking_advice, recommend
from quorate.cli.output.console import Console
from quorate.cli.output.output_files import save_bytes
from quorate.cli.output.repair_progress import SearchObserver
from quorate.cli.output.report_files import Formats, report_of
from quorate.cli.output.spec_files import apply_changes, edit_in_place, is_current, require_editable
from quorate.cli.solver_options import SolverOptions
from quorate.files import read_text
from quorate.language.load import LoadedSpec, load
from quorate.proof_driver.prover import InferOptions, Prover
from quorate.proof_driver.specs import SpecProver
from quorate.report.formats.json import decode, encode, report_to_json
from quorate.report.formats.repair import repair_to_json
from quorate.report.results import Result, interrupted_result, invalid_result, out_of_budget_result, verdict_result
from quorate.report.text.repair import answer, needs_only_rankings, report
from quorate.report.text.style import named_answer
from quorate.report.text.trace import View
from quorate.source import Source, SpecError
from quorate.support.budget import Stopped
from quorate.support.cache_directory import directory
from quorate.support.digests import digest, program_digest
from quorate.support.frozen import frozen
from quorate.support.resource_limits import ResourceGuard
from quorate.support.store import Store
from quorate.tla.proof_mapping import saved
from quorate.tla.request import ModuleOptions, Request
from quorate.verdict import Verdict
from quorate.verdict.repair import ProofRepair

if TYPE_CHECKING:
    from quorate.proof_driver.modules import ModuleProver


@frozen
class InferRequest:
    """The options for the search in each file. `choice` has those for modules."""

    solver: SolverOptions
    total: float | None
    write: bool
    resume: bool
    full: bool
    guesses: Source | None = None
    choice: ModuleOptions = field(default_factory=ModuleOptions)

    @property
    def seconds(self) -> float:
        return self.total or DEFAULT_SEARCH_SECONDS


def infer_files(found: LoadedSpecs, request: InferRequest, formats: Formats, console: Console) -> Exit:
    """Searches in each file until an interrupt, and writes the reports."""
    for path, _ in found.loaded if request.write else ():
        require_editable(path)
    for proof in found.proofs if request.write else ():
        _require_savable(proof.request)
    results, repairs, advice = list[Result](), list[object](), dict[str, NextCommand | None]()
    settled = set[str]()
    subjects: list[tuple[str, LoadedSpec | ModuleProver]] = [*(_bases_first(found) if request.write else found.loaded)]
    for path, subject in (*subjects, *((each.path, each) for each in found.proofs)):
        try:
            if isinstance(subject, LoadedSpec):
                search = _FileSearch(SpecProver(_reload_if_edited(path, subject, request).spec, path), request, console)
            else:
                search = _ModuleSearch(subject, request, console)
            repair = search.find_repair()
        except Stopped as reason:
            console.diagnose([limit_diagnostic(reason)])
            results.append(out_of_budget_result(path, "proof", "proof", str(reason)))
            continue
        except SpecError as error:
            console.diagnose(error.diagnostics)
            results.append(invalid_result(error.diagnostics, path))
            continue
        except KeyboardInterrupt:
            results.append(interrupted_result(path, "proof", "proof"))
            console.note(f"{results[-1].title}: {results[-1].message}")
            break
        results.append(search.write_and_print(repair, settled, printed=not formats.uses_stdout))
        repair = repair if results[-1].repair is None else results[-1].repair
        settled.update(os.path.realpath(source.name) for source in search.prover.sources)
        advice[results[-1].file] = None if results[-1].verdict is None else search.advice(repair)
        is_written = repair.repaired is not None and results[-1].verdict is repair.repaired
        repairs.append(repair_to_json(repair, results[-1].file if is_written else path, is_written))
        if repair.verdict.cut == "interrupted":
            break
    code = worst_exit_code(exit_code_for(result.outcome) for result in results)
    whole = report_of(results, found.warnings, code)
    formats.write(console, whole, {**report_to_json(whole), "repairs": repairs})
    recommend(console, formats, results, advice)
    return code


def _bases_first(found: LoadedSpecs) -> Iterator[tuple[str, LoadedSpec]]:
    """The files, each after those that it extends or refines. So no edit changes a spec that already has its result."""
    left = dict(found.loaded)
    bases = {path: {os.path.realpath(base.name) for base in loaded.spec.bases} for path, loaded in found.loaded}
    while left:
        pending = {os.path.realpath(path) for path in left}
        _, _, first = min((len(bases[path] & pending), i, path) for i, path in enumerate(left))
        yield first, left.pop(first)


def _reload_if_edited(path: str, loaded: LoadedSpec, request: InferRequest) -> LoadedSpec:
    """The spec with the lemmas that earlier searches have written. Raises SpecError and Stopped."""
    if not request.write or all(map(is_current, loaded.sources)):
        return loaded
    with ResourceGuard(request.seconds, request.solver.memory):
        return load(path)


class _FileSearch:
    """The search in one file. The cache keeps its result for `--write`, and its candidates for `--resume`."""

    def __init__(self, prover: Prover, request: InferRequest, console: Console) -> None:
        self.prover = prover
        self.path = prover.path
        self.request = request
        self.console = console
        self.store = Store(directory("repairs"))
        self.candidates_key = digest("candidates", os.path.realpath(self.path))
        self.observer = SearchObserver(
            console, prover.name, request.seconds, request.solver.memory, self._store_candidates
        )

    def find_repair(self) -> ProofRepair:
        request, solver = self.request, self.request.solver
        guesses = request.guesses and (request.guesses.name, request.guesses.text)
        key = digest(program_digest(), repr((self.prover.inputs, solver.seed, solver.timeout, solver.hunt, guesses)))
        if solver.cache and not request.resume and (stored := self.store.get(key)) is not None:
            self.console.note("this repair was already found and proved for the same inputs", "soft")
            return decode(ProofRepair, json.loads(stored))
        search = InferOptions(request.seconds, self._load_candidates(), solver.hunt, request.guesses)
        found = self.prover.infer(solver.proof_options(), search, self.observer)
        if solver.cache and found.repaired is not None and not (found.repaired.cut or found.has_diverged):
            self.store.put(key, json.dumps(encode(found)).encode())
        return found

    def _load_candidates(self) -> list[str]:
        stored = self.store.get(self.candidates_key) if self.request.resume else None
        if self.request.resume and stored is None:
            self.console.note(f"{self.path} has no unfinished search, so a new one starts", "soft")
        return (stored or b"").decode().splitlines()

    def _store_candidates(self, formulas: Sequence[str]) -> None:
        self.store.put(self.candidates_key, "\n".join(formulas).encode())

    def write_and_print(self, found: ProofRepair, settled: set[str], printed: bool) -> Result:
        """Writes the repair if that is requested, and prints it. The result is about the file as it is then.

        `settled` has the files that earlier results rest on. Through links, one file can be two different specs.
        """
        written, refusal = "", None
        if self.request.write and found.repaired is not None:
            try:
                written, found = self._write_repair(found, settled)
            except SpecError as error:
                refusal = error
        console = self.console
        if printed and console.quiet:
            console.print_result(named_answer(found.verdict.spec, answer(found, written), console.style))
        elif printed:
            console.print_result(report(found, console.style, View(self.request.full), written))
        if refusal is not None:
            console.diagnose(refusal.diagnostics)
            return replace(invalid_result(refusal.diagnostics, self.path), repair=found)
        verdict = found.repaired if written and found.repaired is not None else found.verdict
        return replace(verdict_result(verdict, written or self.path), repair=found)

    def _write_repair(self, found: ProofRepair, settled: set[str]) -> tuple[str, ProofRepair]:
        """Returns the file that it has written, if any, and the repair as it is there. Raises SpecError (Q0715)."""
        if os.path.realpath(self.path) in settled:
            message = f"`{self.path}` is not written: an earlier result is about the same file"
            raise usage_error("Q0715", message, "name the file only once, or replace the link by a copy")
        edit_in_place(self.path, self.prover.sources, found.edits)
        return self.path, found

    def advice(self, found: ProofRepair) -> NextCommand | None:
        """The next command, if the file is not proved afterwards."""
        if found.can_resume and self.store.place is not None:
            can_write = found.repaired is not None and not self.request.write
            wanted = {"--resume": not self.request.resume, "--write": can_write}
            options = (option for option, is_missing in wanted.items() if is_missing)
            return NextCommand("go on from these candidates", command_line.arguments_with(*options))
        if found.repaired is not None and self.request.write and found.repaired.unprovable:
            return None
        if found.repaired is not None and self.request.write:
            is_done = needs_only_rankings(found) and not found.verdict.cut
            return ranking_advice() if is_done else self._search_on(found, self.path)
        if found.repaired is not None and self.prover.spec.source.invariants:
            return NextCommand(
                "write the lemmas, first declare the invariant in the file", ["infer", self.path, "--write"]
            )
        if found.repaired is not None:
            return NextCommand("put this into the file, which is unchanged", command_line.arguments_with("--write"))
        if needs_only_rankings(found) and not found.verdict.cut:
            return ranking_advice()
        return None

    def _search_on(self, found: ProofRepair, *words: str) -> NextCommand:
        """The command for the rest of a proof whose first part is written. Its time limit is never lower."""
        total = self.request.total
        same = ["--time-limit", f"{total:.0f}s"] if total and total > DEFAULT_SEARCH_SECONDS else []
        limit = longer_time_limit(total) if found.verdict.cut == "time" else same
        return NextCommand("search for what is still missing", ["infer", *words, *limit])


class _ModuleSearch(_FileSearch):
    """The search in a module, whose proof is saved in another module."""

    prover: ModuleProver

    def _write_repair(self, found: ProofRepair, settled: set[str]) -> tuple[str, ProofRepair]:
        """Saves a proof. The verdict is that of the new module, which stays only if it proves what the repair has.

        An unfinished proof replaces no other.
        """
        from quorate.proof_driver.saving import additions_to_save

        own, path = self.prover.request, saved.saved_path(self.prover.request)
        if not (_is_safety_proved(found) or (found.is_unfinished and (own.is_saved or not path.exists()))):
            return "", found
        false = {self.prover.translation.module.lemma_texts[lemma.name] for lemma in found.false_lemmas}
        if not false.issubset(self.request.choice.lemmas):  # it is in a file, from which nothing is deleted
            return "", found
        choice = self.request.choice
        choice = replace(choice, lemmas=[text for text in choice.lemmas if text not in false])
        additions = additions_to_save(self.prover.translation, found, choice)
        _require_savable(own)
        before = path.read_bytes() if path.exists() else None
        if before is not None and not own.is_saved:
            _require_rankings_kept(path, self.prover.translation.runs.translation.unproved, found)
        if own.is_saved and before is not None:
            save_bytes(apply_changes(before, saved.proof_insertions(own.path, additions)), str(path))
        else:
            save_bytes(saved.new_proof_text(path, own, additions).encode(), str(path))
        try:
            return str(path), replace(found, repaired=self._prove_saved(str(path), found))
        except BaseException:
            path.unlink() if before is None else save_bytes(before, str(path))
            raise

    def _prove_saved(self, path: str, found: ProofRepair) -> Verdict:
        """Return the verdict of the saved module. Raises SpecError (Q0715) unless its proof succeeds."""
        from quorate.proof_driver.saving import SavedProofFails, prove_saved_module

        unsaved = tuple(lemma for lemma in self.prover.request.lemmas if lemma not in self.request.choice.lemmas)
        request = replace(self.prover.request, path=path, lemmas=unsaved)
        try:
            return prove_saved_module(request, found, self.request.solver.proof_options(), self.observer)
        except SpecError as error:
            reason = error.diagnostics[0].message
        except (SavedProofFails, Stopped) as failure:
            reason = str(failure)
        hint = "paste the assumptions and the lemmas into your module, and name these with `--lemma`"
        raise usage_error("Q0715", f"`{path}` is not written, because its proof fails: {reason}", hint)

    def advice(self, found: ProofRepair) -> NextCommand | None:
        own = self.prover.request
        if needs_only_rankings(found) and not found.verdict.cut and (self.request.write or found.repaired is None):
            return NextCommand("write a ranking", ["explain", "proving-modules"])
        if found.repaired is None or (found.is_unfinished and not self.request.write):
            return super().advice(found)
        if found.is_unfinished:
            return self._search_on(found, str(saved.saved_path(own)), "--write")
        is_safe = _is_safety_proved(found)
        if (is_safe and self.request.write) or (found.false_lemmas and not is_safe):
            return None
        if is_safe and not own.invariants:
            return NextCommand("save this in a module that extends yours", command_line.arguments_with("--write"))
        added = [("--lemma", each.name) for each in found.lemmas]
        pairs = (*(("--invariant", x) for x in own.invariants), *(("--lemma", x) for x in own.lemmas), *added)
        words = ["prove", *own.command_arguments, *(word for pair in pairs for word in pair)]
        return NextCommand("prove the module after you have added this text", words)


def _is_safety_proved(found: ProofRepair) -> bool:
    """Whether the repair proves all but liveness properties without a ranking."""
    return found.proved or needs_only_rankings(found) or bool(found.final_verdict.unprovable)


def _require_rankings_kept(path: Path, liveness: Iterable[str], found: ProofRepair) -> None:
    """Raises SpecError (Q0715) if a saved proof has a ranking for a property for which the new one has none."""
    from quorate.tla.translate.behaviour.rankings import ranking_name

    for name in liveness:
        ranking = ranking_name(name, 0)
        if ranking not in found.rankings and re.search(rf"^{ranking}\b", read_text(str(path)), re.MULTILINE):
            message = f"`{path}` is not replaced: it has a ranking for `{name}`, and this search has found none"
            raise usage_error("Q0715", message, f"to keep it, run `quorate infer {path} --write`; or delete the file")


def _require_savable(request: Request) -> None:
    """Raises SpecError (Q0715) if saving the proof of a module is not possible, or would lose something."""
    path = saved.saved_path(request)
    if os.path.lexists(path) and (path.is_symlink() or not saved.is_saved_proof(path)):
        raise usage_error(
            "Q0715", f"`{path}` is not written: it is not a saved proof", "rename it, or leave out `--write`"
        )
    if request.is_saved and not saved.is_proof_of(request.path, request):
        module = next(iter(saved.extended_modules(request.path)), "MODULE")
        command = shlex.join(["quorate", "infer", module, "--config", str(request.config_path), "--write"])
        message = f"`{path}` is not written: it is the proof for `{saved.saved_config(request.path)}`"
        raise usage_error("Q0715", message, f"save another proof with `{command}`")
    if not request.is_saved and path.exists() and not saved.is_unedited(str(path)):
        hint = f"add to it with `{shlex.join(['quorate', 'infer', str(path), '--write'])}`, or delete it to start again"
        raise usage_error("Q0715", f"`{path}` is not replaced: it has changed since it was first saved", hint)
    if not os.access(path.parent, os.W_OK):
        raise usage_error("Q0715", f"`{path}` cannot be written", "check that its directory is writable")
