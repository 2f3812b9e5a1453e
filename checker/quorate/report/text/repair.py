"""The result of a search for lemmas as text: false lemmas, the new declarations, or why there are none."""

from __future__ import annotations

from collections.abc import Iterator

from quorate.report.shared_runs import SharedRun
from quorate.report.text import proof
from quorate.report.text.exploration import headline, run_paragraphs
from quorate.report.text.style import Cell, Style, format_seconds, paint_answer, printable
from quorate.report.text.trace import DEFAULT_VIEW, View
from quorate.report.text.translations import name_stale_translations
from quorate.support.plurals import count
from quorate.verdict import Status, Verdict
from quorate.verdict.repair import ProofRepair
from quorate.verdict.translations import UNCHECKED_ALGORITHM
from quorate.verdict.words import Word, word_of_verdict

_MAX_CANDIDATES = 12  # in a short report


def report(found: ProofRepair, style: Style, view: View = DEFAULT_VIEW, written: str = "") -> str:
    """The report. `written` is the file that has received the edits, if any."""
    blocks = [*_guess_blocks(found, style, view)]
    if found.undecided or found.unreadable:
        blocks += _failed_search_blocks(found, style, view)
    elif found.repaired is None:
        blocks += [_proof_report(found.verdict, style, view), *_failed_search_blocks(found, style, view)]
    else:
        blocks += _false_lemma_blocks(found, style, view)
        blocks += _declaration_blocks(found, style)
        blocks.append(_proof_report(found.repaired, style, view) if view.full or not found.proved else "")
    blocks.append(paint_answer(answer(found, written), style))
    blocks.append("\n".join(line for text in advice(found) for line in style.indent_lines(printable(text), 2)))
    if found.repaired is not None:
        blocks.append("\n".join(_note_lines(found, style, view)))
    return "\n\n".join(block for block in blocks if block)


def _proof_report(verdict: Verdict, style: Style, view: View) -> str:
    """A search that is cut short has not worked out the states in which its counterexamples start."""
    lacks_state = any(o.failure and not o.failure.relevant for o in verdict.obligations)
    return proof.report(verdict, style, view, names_only=bool(verdict.cut) and lacks_state and not verdict.violations)


def advice(found: ProofRepair) -> Iterator[str]:
    """Where an unfinished search was, and how to help it."""
    if found.undecided:
        yield "to see why, add the candidates as a `lemma`, and run `quorate prove`: it names the likely cause"
    elif found.last_obligation:
        yield f"the search was at the obligation `{found.last_obligation}`"
        yield (
            "to help it, write the main reason why this holds as a `lemma`, or name a condition that matters "
            "with `define`: the search builds on both"
        )


def answer(found: ProofRepair, written: str = "") -> Cell:
    """The result on one line, and its tone. Its word is about the file as it is, with a repair only if `written`."""
    return name_stale_translations(_answer(found, written), found.verdict)


def _answer(found: ProofRepair, written: str) -> Cell:
    verdict = found.repaired if written and found.repaired else found.verdict
    if (word := word_of_verdict(verdict)) is Word.PROVED and found.proved:
        proved, tone = proof.proved_cell(verdict)
        done = f"{written} now has {summarise_changes(found)}" if written else "nothing to add"
        return printable(f"{proved}{';' if ',' in proved or ';' in proved else ':'} {done}"), tone
    if found.repaired is None and (wrong := [p.name for p in verdict.violations if p.kind != "lemma"]):
        violation = f"a run violates {', '.join(wrong)}{proof.settings_phrase(verdict.unconfigured)}"
        return printable(f"{word}: not repaired: {violation}, so no lemma can help"), "bad"
    if found.repaired is None:
        return printable(f"{word}: not repaired: {_failure_reason(found)}"), "warn"
    if found.proved:
        proved, _ = proof.proved_cell(found.repaired)
        return printable(f"{word}: repair found: with {summarise_changes(found)}, the spec is {proved}"), "warn"
    open_ = [p.name for p in found.repaired.properties if p.status is not Status.HOLDS]
    open_ += found.repaired.open_ranges
    if found.repaired.open_ranges and not found.repaired.is_safe_without_ranges:
        open_.append("the absence of errors")
    names = ", ".join(open_) or "the spec"
    done = f"{written} now has" if written else "even with"
    return printable(f"{word}: partly repaired: {done} {summarise_changes(found)}; still not proved: {names}"), "warn"


def summarise_changes(found: ProofRepair) -> str:
    """`2 new lemmas and 1 changed proof`"""
    false = ", ".join(lemma.name for lemma in found.false_lemmas)
    lines = len(found.proofs) + len(found.dropped) - found.new_proofs
    parts = [
        count(len(found.assumptions), "new assumption") if found.assumptions else "",
        count(len(found.lemmas), "new lemma") if found.lemmas else "",
        count(found.new_proofs, "new `proof` line") if found.new_proofs else "",
        count(lines, "changed `proof` line") if lines else "",
        f"{false} taken out" if false else "",
    ]
    *others, last = [part for part in parts if part] or ["no change"]
    return f"{', '.join(others)} and {last}" if others else last


def needs_only_rankings(found: ProofRepair) -> bool:
    """Whether all that is not proved are liveness properties without a `proof`, and a ranking may prove one."""
    verdict = found.repaired or found.verdict
    kinds = {p.kind for p in verdict.properties if p.status is not Status.HOLDS}
    is_rest_proved = all(o.status is Status.HOLDS for o in verdict.obligations)
    return kinds == {"liveness"} and not verdict.violations and is_rest_proved and not verdict.unprovable


def _failure_reason(found: ProofRepair) -> str:
    match found.verdict.cut:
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
            return f"the search ran out of {found.verdict.cut}"
        case _ if names := found.verdict.unprovable:
            return f"no lemma or ranking can prove {', '.join(names)}"
        case _ if found.verdict.reason.startswith(UNCHECKED_ALGORITHM):
            return found.verdict.reason
        case _ if found.verdict.is_safe_without_ranges:
            return f"the properties of safety are proved, but not the {' and the '.join(found.verdict.open_ranges)}"
        case _ if needs_only_rankings(found):
            return "a liveness property needs a ranking; its proof may then need more lemmas"
        case _ if any(o.name == found.stuck and o.status is Status.UNKNOWN for o in found.verdict.obligations):
            return f"the solver did not decide `{found.stuck}`, and no candidate helped"
        case _ if found.stuck:
            return f"no candidate excludes a counterexample to `{found.stuck}`"
        case _ if false := found.verdict.violations:
            return f"a run violates {', '.join(p.name for p in false)}; correct or delete what is false"
        case _:
            return "the search found no lemmas that complete the proof"


def _guess_blocks(found: ProofRepair, style: Style, view: View) -> Iterator[str]:
    """Each false guess with its run, and the others that were left out."""
    for guess in found.guesses.false:
        yield style.paragraph(printable(f"The guess {headline(guess, found.verdict)}"), "warn")
        yield from run_paragraphs(SharedRun(guess.trace, (guess,)), style, view)
    for each in found.guesses.unused:
        where = f"{each.place.file}:{each.place.line}"
        yield style.paragraph(printable(f"The guess at {where} is not used: {each.reason}"), "warn")


def _false_lemma_blocks(found: ProofRepair, style: Style, view: View) -> Iterator[str]:
    """Each false lemma with its run. The usual headline would name the instance of the proof, not that of the run."""
    for lemma in found.false_lemmas:
        opening = printable(f"The lemma {headline(lemma, found.verdict)}")
        yield style.paragraph(opening, "bad")
        yield from run_paragraphs(SharedRun(lemma.trace, (lemma,)), style, view)


def _declaration_blocks(found: ProofRepair, style: Style) -> Iterator[str]:
    """The new text. It is neither wrapped nor indented, so that it can be pasted."""
    yield "\n".join(style.paint(printable(f"ASSUME {each}"), "strong") for each in found.assumptions)
    for text in (*(lemma.text for lemma in found.lemmas), *found.proofs):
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
    seed = (found.repaired or found.verdict).seed
    return f"search: {work}, {'' if seed is None else f'seed {seed}, '}{format_seconds(found.seconds)}"


def _failed_search_blocks(found: ProofRepair, style: Style, view: View) -> Iterator[str]:
    verdict = found.verdict
    if found.proved or any(p.kind != "lemma" for p in verdict.violations):
        return
    if verdict.obligations or found.undecided:  # otherwise the report of the proof has shown them
        yield from _false_lemma_blocks(found, style, view)
    shown = found.candidates if view.full or found.undecided or found.unreadable else found.candidates[:_MAX_CANDIDATES]
    if shown:
        lines = ["  Candidates that are true in all explored states, but NOT proved:"]
        lines += [line for text in shown for line in style.indent_lines(printable(text), 4, hanging=4)]
        if more := len(found.candidates) - len(shown):
            lines.append("    " + style.paint(f"and {more} more; --full shows all", "soft"))
        yield "\n".join(lines)
    yield "  " + style.paint(_statistics_line(found), "soft")
