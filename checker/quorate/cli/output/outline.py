"""The outline of a spec: its declarations with their types, without bodies, as text or JSON."""

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any

from quorate.cli.load_specs import LoadedSpecs
from quorate.language import ir
from quorate.language.types import Type, show
from quorate.report.formats.json import JsonObject, diagnostic_to_json
from quorate.report.text.style import Style
from quorate.source import Diagnostic
from quorate.support.frozen import frozen

if TYPE_CHECKING:
    from quorate.check.modules import ModuleInstance


@frozen
class Entry:
    """One declaration: its kind, name, signature (`rest`), line number, and role."""

    kind: str
    name: str
    rest: str
    line: int
    role: str | None = None


def outline_entries(spec: ir.Spec) -> tuple[Entry, ...]:
    """The declarations of a spec, in the order of the file."""
    found = [*_type_entries(spec), *_state_entries(spec), *_behaviour_entries(spec), *_property_entries(spec)]
    return tuple(sorted(found, key=lambda entry: entry.line))


def _type_entries(spec: ir.Spec) -> list[Entry]:
    found = [Entry("sort", d.name, "(single)" if d.single else "", d.span.line) for d in spec.sorts]
    found += [Entry("order", d.name, "from zero" if d.from_zero else "", d.span.line) for d in spec.orders]
    for q in spec.quorums:
        meets = "" if q.meets == (q.name,) else f" meets {', '.join(q.meets)}" if q.meets else ""
        found.append(Entry("quorum", q.name, f"of {show(q.of)}{meets}", q.span.line))
    enums = {d.name: d for d in spec.enums}
    for r in spec.records:
        if isinstance(r, ir.UnionDecl) and r.untagged:
            del enums[show(r.fields[0][1])]
            found.append(Entry("type", r.name, f"= {' | '.join(map(show, r.members.values()))}", r.span.line))
        elif isinstance(r, ir.UnionDecl):
            cases = zip(enums.pop(show(r.fields[0][1])).values, r.cases, strict=True)
            text = ", ".join(name + (_fields_text(fields) if fields else "") for name, fields in cases)
            found.append(Entry("enum", r.name, f"= {text}", r.span.line))
        else:
            found.append(Entry("record", r.name, _fields_text(r.fields), r.span.line))
    found += [Entry("enum", d.name, f"= {', '.join(d.values)}", d.span.line) for d in enums.values()]
    for m in spec.messages:
        ends = (f" from {show(m.sender)}" if m.sender else "") + (f" to {show(m.receiver)}" if m.receiver else "")
        found.append(Entry("message", m.name, _fields_text(m.fields) + ends, m.span.line))
    for network in spec.networks:
        if network.span is not None:
            kinds = f" for {', '.join(network.messages)}" if network.messages else ""
            found.append(Entry("network", "", network.span.text + kinds, network.span.line))
    return found


def _state_entries(spec: ir.Spec) -> list[Entry]:
    found = [Entry("constant", d.name, f": {show(d.type)}", d.span.line) for d in spec.constants if not d.origin]
    for v in spec.variables:
        if v.is_network_state or v.kind in ("limit", "queued"):
            continue
        type_ = v.type if v.role is None else getattr(v.type, "value", v.type)
        start = " = any" if v.initial is None else ""
        name = v.short_name.removeprefix("synced ")
        found.append(Entry(v.kind, name, f": {show(type_)}{start}", v.span.line, v.role))
    return found


def _behaviour_entries(spec: ir.Spec) -> list[Entry]:
    found = [Entry("role", d.name, "", d.span.line) for d in spec.roles]
    for a in spec.actions:
        if a.kind in ("crash", "stop", "lie", "lose", "partition", "heal") or a.sends_queued_message:
            continue
        hidden = ("self",) if a.role else ()
        parameters = [b for b in a.parameters if b.name not in hidden]
        if a.kind == "on":
            found.append(
                Entry("on", str(a.message), _binders_text(parameters[-1:], named_only=True), a.span.line, a.role)
            )
        else:
            found.append(Entry(a.kind, a.name, _binders_text(parameters), a.span.line, a.role))
    for p in (p for p in spec.procedures if " " not in p.name):  # the others are generated for `sync`
        found.append(
            Entry("procedure", p.name, _binders_text([b for b in p.parameters if b.name != "self"]), p.span.line)
        )
    for d in (d for d in spec.definitions if " " not in d.name):  # the others are copies that read other variables
        binders = _binders_text([b for b in d.parameters if b.name != "self"])
        found.append(Entry("define", d.name, f"{binders}: {show(d.type)}", d.span.line))
    return found


def _property_entries(spec: ir.Spec) -> list[Entry]:
    found = [Entry(p.kind, p.name, "", p.span.line) for p in spec.claims]
    found += [Entry("proof", p.name, f"from {', '.join(p.premises)}", p.span.line) for p in spec.proofs]
    found += [
        Entry("proof", p.name, f"by {p.action} from {', '.join(p.premises)}", p.span.line) for p in spec.step_proofs
    ]
    found += [Entry("proof", r.name, "by ranking", r.span.line) for r in spec.rankings]
    for i in spec.instances:
        sizes = [f"{name} = {size}" for name, size in i.sizes] + [f"{name} <= {n}" for name, n in i.limits]
        found.append(Entry("instance", i.name, f"({', '.join(sizes)})" if sizes else "", i.span.line))
    return found


def _fields_text(fields: tuple[tuple[str, Type], ...]) -> str:
    return f"({', '.join(f'{name}: {show(type_)}' for name, type_ in fields)})" if fields else ""


def _binders_text(binders: list[ir.Binder] | tuple[ir.Binder, ...], *, named_only: bool = False) -> str:
    if not binders:
        return ""
    return f"({', '.join(b.name if named_only else f'{b.name}: {show(b.type)}' for b in binders)})"


def _module_entries(instance: ModuleInstance) -> Iterator[Entry]:
    """Its variables, the properties of its configuration, and that configuration."""
    from quorate.search.options import Options

    yield from (Entry("state", name, "", span.line) for name, span in instance.module.model.variables.items())
    yield from (Entry(p.kind, p.name, "", p.place.line) for p in instance.undecided_results(Options()) if p.place)
    yield Entry("instance", instance.request.instance, f"({instance.request.config_path})", 1)


def module_outline_text(instance: ModuleInstance, style: Style) -> str:
    return _render_outline(f"module {instance.name}", instance.request.path, _module_entries(instance), style)


def outline_text(spec: ir.Spec, style: Style) -> str:
    """The outline as text, with members of a role indented below it."""
    return _render_outline(f"spec {spec.name}", spec.source.name, outline_entries(spec), style)


def _render_outline(title: str, file: str, declarations: Iterable[Entry], style: Style) -> str:
    lines = [style.paint(title, "strong") + style.paint(f"  {file}", "soft")]
    for e in declarations:
        inside = e.role is not None or "." in e.name
        name = e.name.rsplit(".", 1)[-1]
        glue = "" if e.rest[:1] in ("(", ":", "") else " "
        lines.append("  " * (1 + inside) + f"{e.kind} {style.paint(name, 'name')}{glue}{e.rest}".replace("  ", " "))
    return "\n".join(lines)


def outline_document(found: LoadedSpecs, diagnostics: Iterable[Diagnostic], exit_code: int) -> JsonObject:
    """The JSON document with the outlines of all specs that could be loaded."""
    specs = [{"file": path, **outline_to_json(loaded.written)} for path, loaded in found.loaded]
    specs += ({"file": each.request.path, **_to_json(each.name, _module_entries(each))} for each in found.modules)
    return {
        "format": "quorate.outline",
        "version": 1,
        "exit_code": exit_code,
        "specs": specs,
        "diagnostics": [diagnostic_to_json(d) for d in diagnostics],
    }


def outline_to_json(spec: ir.Spec) -> dict[str, Any]:
    """The outline as JSON: the spec's name and its declarations."""
    return _to_json(spec.name, outline_entries(spec))


def _to_json(name: str, declarations: Iterable[Entry]) -> dict[str, Any]:
    found = [
        {"kind": e.kind, "name": e.name, "signature": e.rest, "line": e.line, "role": e.role} for e in declarations
    ]
    return {"spec": name, "declarations": found}
