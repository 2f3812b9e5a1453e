"""The rows of the benchmark. Commands are lines of a shell, in which `{size}` is the size of the input."""

from collections.abc import Callable
from typing import NamedTuple

from bench.breadth import inputs


class Job(NamedTuple):
    """`size` is that of the usual input. `setup` runs before the measurement. `peer` does the same job in Java."""

    name: str
    files: Callable[[int], inputs.Files]
    size: int
    command: str
    peer: str = ""
    exit_code: int = 0
    setup: str = ""


WITHOUT_INPUT = ("examples", "explain", "help", "init")
"""Commands that read nothing that can grow."""

SERVERS = ("lsp", "rerun")
"""Commands that do not end. They repeat the work of `lint` and `check`; `bench.rerun` measures the wait."""

_TLC = "java tlc2.TLC -workers 1 -noGenerateSpecTE"
_TLC_ON_EACH = f"for module in *.tla; do {_TLC} $module; done"
_CHECK, _QUORATE_TLC = "quorate check --jobs 1", "quorate tlc -workers 1"
_SIMULATE = "-simulate num={size} -depth 100 -seed 1 Relay.tla"
_API = "python -c 'import quorate; assert quorate.load(\"{}\").check(threads=1).outcome is quorate.Outcome.PASSED'"
_SAVE_RUN = "quorate check Relay.tla --json=run.json || test -s run.json"


def _same_arguments(name: str, files: Callable[[int], inputs.Files], size: int, arguments: str, code: int = 0) -> Job:
    return Job(name, files, size, f"{_QUORATE_TLC} {arguments}", f"{_TLC} {arguments}", code)


def _long_relay(_walks: int) -> inputs.Files:
    return inputs.relay_module(1000)


def _long_relay_spec(_walks: int) -> inputs.Files:
    return inputs.relay_spec(1000)


MODULE_JOBS = (
    Job("check, a tiny module", inputs.relay_module, 2, f"{_CHECK} Relay.tla", f"{_TLC} Relay.tla"),
    Job("check, a module", inputs.relay_module, 100, f"{_CHECK} Relay.tla", f"{_TLC} Relay.tla"),
    Job("check, liveness", inputs.live_relay_module, 10, f"{_CHECK} Relay.tla", f"{_TLC} Relay.tla"),
    Job("check, on disk", inputs.relay_module, 100, f"{_CHECK} Relay.tla --disk states", f"{_TLC} Relay.tla"),
    Job("check, a long literal", inputs.table_module, 1000, f"{_CHECK} Table.tla", f"{_TLC} Table.tla"),
    Job("check, many actions", inputs.pipeline_module, 100, f"{_CHECK} Pipeline.tla", f"{_TLC} Pipeline.tla"),
    _same_arguments("tlc, a long counterexample", inputs.broken_relay_module, 30, "Relay.tla", 12),
    _same_arguments("tlc -simulate", _long_relay, 1000, _SIMULATE),
    _same_arguments("tlc -dump dot", inputs.relay_module, 30, "-dump dot graph.dot Relay.tla"),
    _same_arguments("tlc -dump", inputs.relay_module, 30, "-dump states.dump Relay.tla"),
    _same_arguments("tlc, trace validation", inputs.relay_module_log, 2000, "Validation.tla"),
    Job(
        "conform, a module",
        inputs.relay_module_log,
        2000,
        "quorate conform Relay.tla log.ndjson",
        f"{_TLC} Validation.tla",
    ),
    Job("simulate, a module", _long_relay, 1000, "quorate simulate Relay.tla --walks {size}", f"{_TLC} {_SIMULATE}"),
    Job("hunt, a module", inputs.broken_relay_module, 30, "quorate hunt Relay.tla --jobs 1 --seed 1", exit_code=1),
    Job("ci, modules", inputs.relay_modules, 5, "quorate ci --jobs 1 *.tla", _TLC_ON_EACH),
    Job("pytest, modules", inputs.relay_modules, 5, "python -m pytest -q *.tla", _TLC_ON_EACH),
    Job("the API, a module", inputs.relay_module, 100, _API.format("Relay.tla"), f"{_TLC} Relay.tla"),
    Job("lint, a module", inputs.pipeline_module, 100, "quorate lint Pipeline.tla", "java tla2sany.SANY Pipeline.tla"),
    Job("pluscal", inputs.pipeline_algorithm, 40, "quorate pluscal Pipeline.tla", "java pcal.trans Pipeline.tla"),
    Job("generate, a module", inputs.pipeline_module, 30, "quorate generate Pipeline.tla -o runs.json"),
    Job("import", inputs.pipeline_module, 20, "quorate import Pipeline.tla"),
    Job("prove, a module", inputs.pipeline_module, 20, "quorate prove --jobs 1 Pipeline.tla"),
    Job("explore", inputs.relay_session, 50, "quorate explore Relay.tla <commands"),
    Job("show", inputs.broken_relay_module, 30, "quorate show run.json --html run.html", setup=_SAVE_RUN),
)

SPEC_JOBS = (
    Job("check, a spec", inputs.relay_spec, 300, f"{_CHECK} relay.spec"),
    Job("check, liveness of a spec", inputs.live_relay_spec, 100, f"{_CHECK} relay.spec"),
    Job("check, a long run of a spec", inputs.broken_relay_spec, 30, f"{_CHECK} relay.spec", exit_code=1),
    Job("hunt, a spec", inputs.broken_relay_spec, 30, "quorate hunt relay.spec --jobs 1 --seed 1", exit_code=1),
    Job("simulate, a spec", _long_relay_spec, 1000, "quorate simulate relay.spec --walks {size}"),
    Job("conform, a spec", inputs.relay_spec_log, 2000, "quorate conform relay.spec log.ndjson"),
    Job("test", inputs.beacon_program, 5, "quorate test beacon.spec --jobs 1 --seeds {size} -- python node.py"),
    Job("ci, specs", inputs.relay_specs, 5, "quorate ci --jobs 1"),
    Job("pytest, specs", inputs.relay_specs, 5, "python -m pytest -q *.spec"),
    Job("the API, a spec", inputs.relay_spec, 300, _API.format("relay.spec")),
    Job("prove, a spec", inputs.proved_pipeline_spec, 10, "quorate prove --jobs 1 pipeline.spec"),
    Job("infer", inputs.pipeline_spec, 4, "quorate infer --jobs 1 --write pipeline.spec"),
    Job("generate, a spec", inputs.pipeline_spec, 30, "quorate generate pipeline.spec -o runs.json"),
    Job("lint, a spec", inputs.pipeline_spec, 100, "quorate lint pipeline.spec"),
    Job("fmt", inputs.pipeline_spec, 100, "quorate fmt pipeline.spec"),
    Job("export", inputs.pipeline_spec, 100, "quorate export pipeline.spec"),
    Job("history", inputs.history, 10_000, "quorate history history.ndjson"),
)

JOBS = (*MODULE_JOBS, *SPEC_JOBS)
