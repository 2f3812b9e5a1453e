"""Each option has one name and one meaning, and the former spellings keep theirs."""

import re
from collections import defaultdict

import click
import pytest
from quorate.ci.settings import read_settings
from quorate.cli.app import VERBS, quorate
from quorate.source import SpecError

COMMANDS = {name: quorate.get_command(click.Context(quorate), name) for name in VERBS}

# For each name that several commands have: words that all of its help texts must contain.
MEANINGS = {
    "--cache": "Reuse",
    "--config": "[Cc]onfiguration",
    "--continue": "Continue after a violation",
    "--from": "at the end of a",
    "--full": "Show (the whole|.*complete states)",
    "--instance": "Use (only )?(this )?instance",
    "--junit": "Write JUnit XML",
    "--length": "steps of a (walk|random run)",
    "--max-states": "states",
    "--memory": "Memory limit",
    "--out": "Output|Copy to",
    "--resume": "Continue the search|an unfinished search",
    "--seed": "Seed of the",
    "--set": "[Ss]et a size",
    "--time-limit": "Time limit",
    "--walks": "walks|random runs",
}


def visible():
    by_name = defaultdict(list)
    for command in COMMANDS.values():
        for option in command.params:
            for name in option.opts if isinstance(option, click.Option) and not option.hidden else ():
                by_name[name].append(option)
    return by_name


def test_each_visible_name_has_one_meaning():
    for name, options in visible().items():
        assert len({(o.opts[-1], o.is_flag) for o in options}) == 1, name
        if len(texts := {o.help for o in options}) > 1:
            assert all(re.search(MEANINGS[options[0].opts[-1]], text) for text in texts), texts


@pytest.mark.parametrize("command", COMMANDS.values(), ids=COMMANDS)
def test_the_help_has_no_former_name_and_a_group_for_each_option(command):
    text = command.context_class(command).get_help()
    assert not re.search(r"--(timeout|total|threads|states|repair|suggest|tla)\b| Other:", text)


@pytest.mark.parametrize(
    ("verbs", "old", "new"),
    [
        ("check hunt simulate ci conform generate history", "--timeout=5m", "--time-limit 300"),
        ("prove infer", "--timeout 5", "--solver-limit 5"),
        ("infer", "--total 5 --continue", "--time-limit 5 --resume"),
        ("check hunt", "--threads 3", "--jobs 3"),
        ("check", "--jobs 3 --threads auto", ""),
        ("explore generate conform", "--states 7", "--max-states 7"),
        ("prove", "-ismall --dot a.dot", "--finite small --proof-graph a.dot"),
        ("prove", "--instance small", "--finite small"),
        ("show", "--only a --variable b", "--variable a --variable b"),
        ("export", "--tla", ""),
    ],
)
def test_a_former_spelling_gives_the_same_arguments(verbs, old, new):
    for verb in verbs.split():
        before, now = (COMMANDS[verb].make_context(verb, ["a.spec", *words.split()]).params for words in (old, new))
        assert before == now


def test_the_time_limit_of_the_settings_has_either_name(tmp_path):
    for name in ("timeout", "time-limit"):
        settings = read_settings(tmp_path, {name: "1m", "override": [{"match": "b", name: 5}]})
        assert [settings.limits_of(file, "small").timeout for file in "ab"] == [60, 5]
    with pytest.raises(SpecError, match="the same setting"):
        read_settings(tmp_path, {"timeout": 1, "time-limit": 2})
