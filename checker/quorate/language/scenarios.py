"""The scenarios of a loaded spec. They are not in the typed form, because no engine or pass may depend on them."""

from functools import lru_cache

from quorate.language import ir
from quorate.language.syntax import tree as s
from quorate.language.syntax.parser import parse
from quorate.source import Source


def written_scenarios(spec: ir.Spec, instance: str) -> tuple[s.ScenarioBlock, ...]:
    """The scenarios that the file has in the instance with this name."""
    items = _instances_in(spec.source) if "scenario" in spec.source.text else ()
    lines = (line for item in items if item.name.text == instance for line in item.lines)
    return tuple(line for line in lines if isinstance(line, s.ScenarioBlock))


@lru_cache(maxsize=1)
def _instances_in(source: Source) -> tuple[s.InstanceItem, ...]:
    return tuple(item for item in parse(source)[0].items if isinstance(item, s.InstanceItem))
