"""`python -m bench.imported_proofs DIRECTORY [NAME…]`: what `quorate infer` proves of imported modules of TLA+.

DIRECTORY is as for `bench.imports`. A module counts if TLC finds no violation, if it has an invariant without "type" in
its name, and if a size stays open in its import. One that cannot be imported in time counts too. Of its models, the one
with the fewest states is imported with `--unbounded`, and then treated as in `bench.outside_proofs`.
"""

from collections import Counter
from collections.abc import Iterable, Sequence
from pathlib import Path
from tempfile import TemporaryDirectory

import click
import quorate
from quorate.language import ir
from quorate.language import types as ty

from bench import tla_models
from bench.measure import Failed, baseline_option, python, run
from bench.outside_proofs import ROOT, Result, infer
from bench.proofs import from_empty_cache
from bench.tla_models import Model


def with_invariants(models: Iterable[Model]) -> Iterable[Model]:
    """The smallest model of each module that is correct, and has an invariant beyond types."""
    found: dict[Path, Model] = {}
    correct = (each for each in models if each.expected.result is tla_models.Result.SUCCESS)
    for model in sorted(correct, key=lambda each: each.expected.states or 0):
        if any("type" not in name.text.lower() for name in model.configuration().invariants):
            found.setdefault(model.home / model.module, model)
    return sorted(found.values(), key=lambda each: each.name)


def has_open_size(spec: ir.Spec) -> bool:
    """Whether no assumption fixes the size of some sort, or the value of some number."""
    sizes = {each.name for each in spec.sorts}
    sizes |= {c.name for c in spec.constants if isinstance(c.type, ty.Int) and c.origin is not ir.Origin.BOUND}
    for clause in (clause for p in spec.properties if p.kind == "assume" for clause in p.clauses):
        match clause:
            case ir.Binary("==", ir.Read(name) | ir.SizeOf(ty.Sort(name)), ir.Const()):
                sizes.discard(name)
    return bool(sizes)


def proof(model: Model, limit: int) -> tuple[Result, float] | None:
    """The result of `infer`, and its CPU seconds. None if the import has no size."""
    with TemporaryDirectory() as scratch:
        spec, start = Path(scratch) / "imported.spec", ["timeout", "-k9", str(limit), *python(ROOT, scratch)]
        files = [str(model.home / model.module), "--config", str(model.home / model.config), "--out", str(spec)]
        try:
            run([*start, "-m", "quorate", "import", *files, "--unbounded", "--quiet"])
        except Failed:
            return Result.NO_ANSWER, 0.0
        return infer(spec, limit) if has_open_size(quorate.load(spec).typed) else None


@click.command(help=__doc__)
@click.argument("directory", type=click.Path(exists=True, file_okay=False, path_type=Path))
@click.argument("names", nargs=-1)
@baseline_option("Another checkout of Quorate for the proof of Raft.", ROOT)
def main(directory: Path, names: Sequence[str], baseline: Path) -> None:
    raft, results = from_empty_cache(baseline, "raft")[0].seconds, Counter[Result]()
    click.echo(f"Raft's proof takes {raft:.1f} CPU s\n\n| model | time | result |\n|---|--:|---|")
    for model in with_invariants(tla_models.models(directory)):
        if (not names or any(each in model.name for each in names)) and (found := proof(model, round(2 * raft))):
            results[found[0]] += 1
            click.echo(f"| {model.name} | {found[1] / raft:.2f} | {found[0].value} |")
    click.echo("\n" + "\n".join(f"{results[each]} {each.value}" for each in Result))


if __name__ == "__main__":
    main()
