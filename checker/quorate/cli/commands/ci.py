"""`quorate ci`: checks all instances and proofs of a project, and writes reports for CI systems."""

import os
from pathlib import Path
from typing import Any

import click

from quorate.cli.exit_codes import Exit
from quorate.cli.next_command import recommend
from quorate.cli.options import console_options, jobs_option, only_specs_option, parse_memory, time_limit_option
from quorate.cli.output.console import Console
from quorate.cli.output.report_files import Formats, JsonCommand, format_options
from quorate.support.checkout import distrust, find_checkout
from quorate.support.machine import cores


@click.command("ci", cls=JsonCommand)
@click.argument("paths", nargs=-1, type=click.Path(), metavar="[PATH]...")
@click.option(
    "-i",
    "--instance",
    "instances",
    multiple=True,
    metavar="NAME",
    help="Use only instances of this name, or `proof` for the proofs; repeatable.",
)
@click.option(
    "--config", type=click.Path(), metavar="FILE", help="Configuration; default: quorate.toml or pyproject.toml."
)
@jobs_option()
@time_limit_option("Time limit for each instance and proof: 90, 5m.")
@click.option("--memory", callback=parse_memory, metavar="SIZE", help="Memory limit for each instance, such as 2G.")
@click.option(
    "--assurance",
    type=click.Choice(["sampled", "bounded", "exhaustive", "proved"]),
    help="Required assurance of each verdict; `proved` requires a proof of each spec, with its liveness.",
)
@click.option("--fail-fast", is_flag=True, help="Stop after the first failure.")
@click.option(
    "--changed", metavar="REV", help="Check only specs that changed since the merge base with the git revision REV."
)
@only_specs_option
@click.option("--cache/--no-cache", default=True, help="Reuse verdicts of specs that did not change.")
@click.option(
    "--github/--no-github", default=None, help="Write annotations and a summary for GitHub Actions; default: detect."
)
@format_options
@console_options
def command(
    paths: tuple[str, ...],
    instances: tuple[str, ...],
    config: str | None,
    jobs: int | None,
    fail_fast: bool,
    changed: str | None,
    only_specs: bool,
    cache: bool,
    github: bool | None,
    formats: Formats,
    console: Console,
    **limits: Any,
) -> Exit:
    """Check all instances and proofs of all specs in each PATH.

    Without PATH, checks the specs named in the settings, or all below the working directory. Specs that did not change
    since the last check are not checked again. The settings can also list TLA+ modules, and PATH can be one.
    Each file has the nearest settings above it; see `quorate explain ci`.
    """
    from quorate.ci.projects import Projects
    from quorate.ci.spec_files import is_tla_file, without_non_specs
    from quorate.cli.output.ci_report import publish_report
    from quorate.cli.project_run import ProjectRun

    click.get_current_context().with_resource(distrust(find_checkout([os.curdir, *paths, *filter(None, [config])])))
    edited = [each for each in paths if only_specs and is_tla_file(each)]
    if only_specs and paths and not (paths := without_non_specs(x for x in paths if x not in edited)) and not edited:
        console.note("none of the files is a spec")
        return Exit.OK
    named = None if config is None else Path(config)
    projects = Projects(Path.cwd(), paths, named, limits, edited=edited)
    touched = frozenset(Path(path).resolve() for path in (*paths, *edited)) if edited else None
    run = ProjectRun(cache, console, jobs or cores(), fail_fast)
    report = run.run_and_report(projects, changed, instances, touched)
    publish_report(console, report, formats, os.environ.get("GITHUB_ACTIONS") == "true" if github is None else github)
    if report.exit_code:
        recommend(console, formats, report.results)
    return Exit(report.exit_code)
