"""The result of a search for lemmas as text: false lemmas, the new declarations, or why there are none."""

from collections.abc import Collection, Iterator

from quorate.report.shared_runs import SharedRun
from quorate.report.text import proof
from quorate.report.text.exploration import headline, run_paragraphs
from quorate.report.text.style import Cell, Style, format_seconds, paint_answer, printable
from quorate.report.text.trace import DEFAULT_VIEW, View
from quorate.report.text.translations import name_stale_translations
from quorate.support.plurals import count
from quorate.verdict import ObligationResult, Status, Verdict
from quorate.verdict.repair import Blocker, ProofRepair, UnusedGuess
from quorate.verdict.translations import UNCHECKED_ALGORITHM
from quorate.verdict.words import Word, word_of_verdict

_MAX_CANDIDATES, _MAX_COUNTEREXAMPLES = 12, 3  # in a short report


def report(found: ProofRepair, style: Style, view: View = DEFAULT_VIEW, written: str = "") -> str:
    """The report. `written` is the file that has received the edits, if any."""
    blocks = [*_guess_blocks(found, style, view)]
    if found.repaired is not None:
        blocks += [*_false_lemma_blocks(found, style, view), *_declaration_blocks(found, style)]
    if shown := open_counterexamples(found, view):
        blocks += (proof.render_failure(o, style, view) for o in shown)
        blocks.append(proof.report(found.final_verdict, style, view, names_only=True))
    elif not (found.undecided or found.unreadable) and (view.full or found.repaired is None or not found.proved):
        blocks.append(_proof_report(found.final_verdict, style, view))
    blocks += _failed_search_blocks(found, style, view) if found.is_unfinished else ()
    blocks.append(paint_answer(answer(found, written), style))
    blocks.append("\n".join(line for text in advice(found) for line in style.indent_lines(printable(text), 2)))
    if not found.is_unfinished:
        blocks.append("\n".join(_note_lines(found, style, view)))
    return "\n\n".join(block for block in blocks if block)


def open_counterexamples(found: ProofRepair, view: View = DEFAULT_VIEW) -> list[ObligationResult]:
    """The smallest counterexamples to induction that the guesses leave, except those of properties proved since."""

    def size(o: ObligationResult) -> tuple[int, int]:
        return (len(o.failure.trace.steps), sum(map(len, o.failure.relevant))) if o.failure else (0, 0)

    proved = {p.name for p in found.proved_properties}
    failures = sorted((o for o in found.guesses.counterexamples if o.property not in proved), key=size)
    return failures if view.full else proof.distinct_failures(failures)[:_MAX_COUNTEREXAMPLES]


def _proof_report(verdict: Verdict, style: Style, view: View) -> str:
    """A search that is cut short has worked out the state of at most one counterexample."""
    lacks_state = any(o.failure and not o.failure.relevant for o in verdict.obligations)
    if not (verdict.cut and lacks_state) or verdict.violations:
        return proof.report(verdict, style, view)
    blocks = first_counterexample(verdict, style, view), proof.report(verdict, style, view, names_only=True)
    return "\n\n".join(filter(None, blocks))


def first_open_counterexample(found: ProofRepair, style: Style) -> str:
    """The smallest counterexample to induction that the guesses leave, or else the first of the proof, if any."""
    shown = (proof.render_failure(o, style) for o in open_counterexamples(found))
    return next(shown, "") or first_counterexample(found.final_verdict, style)


def first_counterexample(verdict: Verdict, style: Style, view: View = DEFAULT_VIEW) -> str:
    """The first counterexample to induction whose state is worked out, if there is one."""
    explained = (o for o in verdict.obligations if o.failure and o.failure.relevant)
    return next((proof.render_failure(o, style, view) for o in explained), "")


def proved_property_lines(found: ProofRepair, known: Collection[str] = ()) -> Iterator[str]:
    """The proved properties other than the `known` ones, with their scope and the changes that they may need."""
    verdict, by_scope = found.final_verdict, dict[str, list[str]]()
    for p in found.proved_properties:
        if p.name not in known and p.kind != "lemma":
            by_scope.setdefault(proof.status_cell(p, verdict)[0], []).append(p.name)
    changes = f", with {summarise_changes(found)}" if found.repaired is not None else ""
    limit = (f"; {verdict.size_limit}" if verdict.size_limit else "") + proof.uncovered_phrase(verdict)
    yield from (
        f"{', '.join(names)} {'are' if names[1:] else 'is'} {scope}{changes}{limit}"
        for scope, names in by_scope.items()
    )


def inductive_lemma_lines(found: ProofRepair) -> Iterator[str]:
    """The clauses that an unfinished search has proved, with the limits of their proof."""
    verdict = found.final_verdict
    limits = "".join(dict.fromkeys(f", but {p.message}" for p in verdict.qualified))
    limits += " under the assumptions" if verdict.size_limit else ""
    return (f"a new lemma is inductive{limits}: {clause}" for clause in found.proved_clauses)


def advice(found: ProofRepair) -> Iterator[str]:
    """Where an unfinished search was, and how to help it."""
    if found.undecided:
        yield "to see why, add the candidates as a `lemma`, and run `quorate prove`: it names the likely cause"
    elif found.blocker:
        yield _blocker_sentence(found.blocker)
        yield (
            "to help it, write the main reason why this holds as a `lemma`, or name a condition that matters "
            "with `define`: the search builds on both"
        )


def _blocker_sentence(blocker: Blocker) -> str:
    work = count(blocker.counterexamples, "counterexample")
    if not blocker.clause:
        return f"the search is blocked at `{blocker.obligation}`, which has had {work}"
    return (
        f"the search is blocked at the step {blocker.step}, which has had {work} to the candidate `{blocker.clause}`; "
        f"it wants this for `{blocker.obligation}`"
    )


def answer(found: ProofRepair, written: str = "") -> Cell:
    """The result on one line, and its tone. Its word is about the file as it is, with a repair only if `written`."""
    return name_stale_translations(_answer(found, written), found.final_verdict if written else found.verdict)


def _answer(found: ProofRepair, written: str) -> Cell:
    verdict = found.final_verdict if written else found.verdict
    if (word := word_of_verdict(verdict)) is Word.PROVED and found.proved:
        proved, tone = proof.proved_cell(verdict)
        done = f"{written} now has {summarise_changes(found)}" if written else "nothing to add"
        return printable(f"{proved}{';' if ',' in proved or ';' in proved else ':'} {done}"), tone
    if found.repaired is None and (wrong := [p.name for p in verdict.violations if p.kind != "lemma"]):
        violation = f"a run violates {', '.join(wrong)}{proof.settings_phrase(verdict.unconfigured)}"
        return printable(f"{word}: not repaired: {violation}, so no lemma can help"), "bad"
    if found.repaired is None:
        proved = "".join(f"; {line}" for line in proved_property_lines(found))
        return printable(f"{word}: {'' if proved else 'not repaired: '}{_failure_reason(found)}{proved}"), "warn"
    if found.proved:
        proved, _ = proof.proved_cell(found.repaired)
        return printable(f"{word}: repair found: with {summarise_changes(found)}, the spec is {proved}"), "warn"
    open_ = [p.name for p in found.repaired.properties if p.status is not Status.HOLDS]
    open_ += found.repaired.open_ranges
    if found.repaired.open_ranges and not found.repaired.is_safe_without_ranges:
        open_.append("the absence of errors")
    names = ", ".join(open_) or "the absence of errors"
    done = f"{written} now has" if written else "even with"
    text = f"{word}: partly repaired: {done} {summarise_changes(found)}; still not proved: {names}"
    text += f"; {_failure_reason(found)}" if found.is_unfinished else ""
    return printable(text) + proof.uncovered_phrase(found.repaired), "warn"


def summarise_changes(found: ProofRepair) -> str:
    """`2 new lemmas and 1 changed proof`"""
    false = ", ".join(lemma.name for lemma in found.false_lemmas)
    lines = len(found.proofs) + len(found.dropped) - found.new_proofs
    parts = [
        count(len(found.assumptions), "new assumption") if found.assumptions else "",
        count(len(found.lemmas), "new lemma") if found.lemmas else "",
        count(len(found.rankings), "new ranking") if found.rankings else "",
        count(found.new_proofs, "new `proof` line") if found.new_proofs else "",
        count(lines, "changed `proof` line") if lines else "",
        f"{false} taken out" if false else "",
    ]
    *others, last = [part for part in parts if part] or ["no change"]
    return f"{', '.join(others)} and {last}" if others else last


def needs_only_rankings(found: ProofRepair) -> bool:
    """Whether all that is not proved are liveness properties without a `proof`, and a ranking may prove one."""
    verdict = found.final_verdict
    kinds = {p.kind for p in verdict.properties if p.status is not Status.HOLDS}
    is_rest_proved = all(o.status is Status.HOLDS for o in verdict.obligations)
    return kinds == {"liveness"} and not verdict.violations and is_rest_proved and not verdict.unprovable


def _failure_reason(found: ProofRepair) -> str:
    verdict = found.final_verdict
    match verdict.cut:
        case "interrupted":
            return "the search was interrupted"
        case _ if found.unreadable:
            return f"the candidates prove the translation, but the module cannot read them: {found.unreadable}"
        case _ if found.undecided:
            more = f" and {len(found.undecided) - 1} more" if len(found.undecided) > 1 else ""
            return (
                f"the candidates are enough for small sizes, but the solver did not decide `{found.undecided[0]}`{more}"
            )
        case "time" | "memory":
            return f"the search ran out of {verdict.cut}"
        case _ if found.has_diverged:
            return "the search has stopped, because it needs more and more candidates"
        case _ if not found.stuck and (names := verdict.unprovable):
            return f"no lemma or ranking can prove {', '.join(names)}"
        case _ if verdict.reason.startswith(UNCHECKED_ALGORITHM) or (
            verdict.stale_translations and not verdict.obligations
        ):
            return verdict.reason
        case _ if verdict.is_safe_without_ranges:
            return f"the properties of safety are proved, but not the {' and the '.join(verdict.open_ranges)}"
        case _ if needs_only_rankings(found):
            names = tuple(p.name for p in verdict.properties if p.status is not Status.HOLDS)
            return f"no proof was found for {', '.join(names)}"
        case _ if any(o.name == found.stuck and o.status is Status.UNKNOWN for o in verdict.obligations):
            return f"the solver did not decide `{found.stuck}`, and no candidate helped"
        case _ if found.stuck and not verdict.violations:
            return f"the search found no lemmas that prove `{found.stuck}`"
        case _ if false := verdict.violations:
            return f"a run violates {', '.join(p.name for p in false)}; correct or delete what is false"
        case _:
            return "the search found no lemmas that complete the proof"


def _guess_blocks(found: ProofRepair, style: Style, view: View) -> Iterator[str]:
    """Each false guess with its run, and the others that were left out."""
    for guess in found.guesses.false:
        yield style.paragraph(printable(headline(guess, found.verdict, "guess")), "warn")
        yield from run_paragraphs(SharedRun(guess.trace, (guess,)), style, view)
    yield from (style.paragraph(printable(_unused_sentence(guess)), "warn") for guess in found.guesses.unused)


def dropped_guess_lines(found: ProofRepair) -> Iterator[str]:
    """A line for each guess that is left out."""
    yield from (headline(guess, found.verdict, "guess") for guess in found.guesses.false)
    yield from map(_unused_sentence, found.guesses.unused)


def _unused_sentence(guess: UnusedGuess) -> str:
    return f"The guess at {guess.place.file}:{guess.place.line} is not used: {guess.reason}"


def _false_lemma_blocks(found: ProofRepair, style: Style, view: View) -> Iterator[str]:
    """Each false lemma with its run. The usual headline would name the instance of the proof, not that of the run."""
    for lemma in found.false_lemmas:
        yield style.paragraph(printable(headline(lemma, found.verdict)), "bad")
        yield from run_paragraphs(SharedRun(lemma.trace, (lemma,)), style, view)


def _declaration_blocks(found: ProofRepair, style: Style) -> Iterator[str]:
    """The new text. It is neither wrapped nor indented, so that it can be pasted."""
    yield "\n".join(style.paint(printable(f"ASSUME {each}"), "strong") for each in found.assumptions)
    for text in (*(each.text for each in (*found.definitions, *found.lemmas)), *found.proofs):
        head, *lines = map(printable, text.expandtabs(4).split("\n"))
        yield "\n".join([style.paint(head, "strong"), *lines])
    yield "\n".join(printable(f"# Delete `proof {head}`.") for head in found.dropped)


def _note_lines(found: ProofRepair, style: Style, view: View) -> Iterator[str]:
    assert found.repaired is not None
    for note in () if view.full or not found.proved else found.repaired.notes:
        yield from style.indent_lines(printable(note), 2, "warn")
    yield "  " + style.paint(_statistics_line(found), "soft")


def _statistics_line(found: ProofRepair) -> str:
    work = f"{count(found.counterexamples, 'counterexample')} to induction"
    seed = found.final_verdict.seed
    return f"search: {work}, {'' if seed is None else f'seed {seed}, '}{format_seconds(found.seconds)}"


def _failed_search_blocks(found: ProofRepair, style: Style, view: View) -> Iterator[str]:
    verdict = found.verdict
    if found.proved or any(p.kind != "lemma" for p in verdict.violations):
        return
    if found.repaired is None and (verdict.obligations or found.undecided):  # otherwise they are shown already
        yield from _false_lemma_blocks(found, style, view)
    shown = found.candidates if view.full or found.undecided or found.unreadable else found.candidates[:_MAX_CANDIDATES]
    if shown:
        lines = ["  Candidates that are true in all explored states, but NOT proved:"]
        lines += [line for text in shown for line in style.indent_lines(printable(text), 4, hanging=4)]
        if more := len(found.candidates) - len(shown):
            lines.append("    " + style.paint(f"and {more} more; --full shows all", "soft"))
        yield "\n".join(lines)
    yield "  " + style.paint(_statistics_line(found), "soft")
