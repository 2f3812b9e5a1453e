"""`quorate explain`: prints an error code, a keyword, a topic or a page of the manual, or the list of all."""

import re
from textwrap import indent

import click

from quorate.bundle import constructs, manual, reference
from quorate.cli.app import VERBS
from quorate.cli.commands.help import help_text
from quorate.cli.errors import usage_error
from quorate.cli.exit_codes import Exit
from quorate.cli.output.console import Console
from quorate.explain import codes, names, page
from quorate.report.text.style import Cell, Style, table, wrap
from quorate.source import did_you_mean

_MORE = "Give a name to print that page. `quorate explain list` adds the commands, keywords and codes."


def _commands_without_page() -> list[str]:
    """The commands that are not also a page of the manual."""
    pages = {page.name for page in manual.pages()}
    return [name for name in VERBS if name not in pages]


def _explainable_names() -> list[str]:
    pages = (name for page in manual.pages() for name in (page.name, *page.other_names))
    return list(dict.fromkeys([*names(), *_commands_without_page(), *pages, reference.NAME, *constructs.words()]))


def _complete_name(_: click.Context, __: click.Parameter, incomplete: str) -> list[str]:
    return [name for name in (*_explainable_names(), "list") if name.lower().startswith(incomplete.lower())]


@click.command("explain")
@click.argument("name", required=False, metavar="[CODE|KEYWORD|COMMAND|TOPIC|PAGE|list]", shell_complete=_complete_name)
def command(name: str | None) -> Exit:
    """Explain an error code such as Q0201, a keyword such as quorum, a command, or a page such as cheat-sheet.

    Without a name, it lists the pages and topics. `list` adds the commands, keywords and codes. `reference` prints each
    construct of the language and its traps in one text, for a coding assistant.
    """
    console = Console()
    if name is None:
        console.print_result(f"{_list_pages(console.style)}\n\n{_MORE}")
    elif name == "list":
        console.print_result(f"{_list_pages(console.style)}\n\n{_list_words(console.style)}")
    else:
        console.print_result(_explanation_text(name, console.style).rstrip())
    return Exit.OK


def _list_pages(style: Style) -> str:
    """Return the pages of the manual, and then the topics."""
    pages = [*((p.name, p.title) for p in manual.pages()), (reference.NAME, reference.TITLE)]
    topics = [(name, page(name).title) for name in names() if name not in codes()]
    topics += [(name, f"see `{p.name}`") for p in manual.pages() for name in p.other_names]
    return f"{_name_table(pages, style)}\n\n{_name_table(sorted(topics), style)}"


def _list_words(style: Style) -> str:
    """Return the commands, the keywords and the codes."""
    commands = _name_table([(name, VERBS[name].summary) for name in _commands_without_page()], style)
    keywords = indent("\n".join(wrap(" ".join(constructs.words()), style.width - 2)), "  ")
    errors = _name_table([(code, page(code).title) for code in codes()], style)
    return f"{commands}\n\nKeywords:\n{keywords}\n\n{errors}"


def _name_table(rows: list[tuple[str, str]], style: Style) -> str:
    return table([[(name, "name"), (title, "plain")] for name, title in rows], style, indent=0)


def _explanation_text(name: str, style: Style) -> str:
    """The page of a name, and then its meaning as a keyword, which stays on the screen."""
    if name.lower() == reference.NAME:
        return reference.text()
    found = [] if name.lower() in VERBS else constructs.find_constructs(name)
    if found and name.lower() not in names() and manual.find(name) is None:
        return _construct_text(found[0], style) if len(found) == 1 else _keyword_forms_text(name, found, style)
    own = (_construct_text(each, style) for each in found if each.form == name.lower())
    return "\n\n## In short\n\n".join([_page_text(name, style).rstrip(), *own])


def _construct_text(found: constructs.Construct, style: Style) -> str:
    lines = (line for paragraph in found.paragraphs for line in wrap(paragraph, style.width))
    return "\n".join([*lines, "", indent(found.example, "  "), "", found.manual_pointer])


def _keyword_forms_text(word: str, found: list[constructs.Construct], style: Style) -> str:
    rows: list[list[Cell]] = [[(f'"{c.form}"', "name"), (c.line.partition("#")[0].strip(), "plain")] for c in found]
    return f'`{word}` has several uses. Name one: `quorate explain "{found[0].form}"`\n\n{table(rows, style)}'


def _page_text(name: str, style: Style) -> str:
    try:
        found = page(name)
    except KeyError:
        verb = name.lower()
        if verb in _commands_without_page():
            return help_text(verb)
        return _manual_page(name) + ("\n" + help_text(verb) if verb in VERBS else "")
    body = manual.render_for_terminal(found.text.partition("\n")[2], "checker/quorate/explain")
    operations = "\n" + _operations_table(style) if found.code == "trust" else ""
    return style.paint(f"{found.code}: {found.title}", "strong") + "\n" + body + operations


def _manual_page(name: str) -> str:
    found = manual.find(name)
    if found is None:
        hints = filter(None, (did_you_mean(name, _explainable_names()), _mentions_hint(name)))
        hint = " Otherwise, ".join(hints) or "`quorate explain list` shows all codes, topics and pages"
        raise usage_error("Q0718", f"there is no page `{name}`", hint)
    return (
        manual.render_for_terminal(found.text, found.path.rpartition("/")[0])
        if found.path.endswith(".md")
        else found.text
    )


def _mentions_hint(word: str) -> str:
    """A hint at the pages that use a word most often, with those about the language first."""
    pattern = re.compile(rf"\b{re.escape(word)}s?\b", re.IGNORECASE)
    uses = [p for p in manual.pages() if p.path.endswith(".md") and pattern.search(p.text)]
    uses.sort(key=lambda p: (not p.path.startswith("docs/language"), -len(pattern.findall(p.text))))
    return "see " + " or ".join(f"`quorate explain {p.name}`" for p in uses[:3]) if uses else ""


def _operations_table(style: Style) -> str:
    """The table of operations: their syntax, their meaning in the interpreter and in logic, and where they are
    undefined.
    """
    from quorate.prove.logic.operations import OPERATIONS

    rows: list[list[Cell]] = [[(head, "strong") for head in ("in a spec", "interpreter", "logic")]]
    for o in OPERATIONS.values():
        if not o.examples:
            continue  # operations on networks of instances
        limits = f"; undefined where {o.undefined} ({', '.join(o.codes)})" if o.undefined else ""
        rows.append([(o.written, "name"), (o.value, "plain"), ((o.logic or "not in proofs") + limits, "plain")])
    return table(rows, style, indent=0)
