"""A file that Quorate has no permission to see is an error, and never counts as missing."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

WITHOUT_PRIVILEGES = ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] if os.geteuid() == 0 else []
CONFIG = "INIT Init\nNEXT Next\nINVARIANT Inv\n"


def module(name, invariant="TRUE", extends="Naturals"):
    body = f"EXTENDS {extends}\nVARIABLE x\nInit == x = 0\nNext == x' = 1 - x\nInv == {invariant}"
    return f"---- MODULE {name} ----\n{body}\n====\n"


def limit(most):
    return f"---- MODULE Limit ----\nEXTENDS Naturals\nMost == {most}\n====\n"


@pytest.fixture
def refusal(tmp_path):
    """Writes files and links beside a module that holds, and runs a command while `closed` has a mode."""

    def run(arguments, files, links=(), mode=0, closed="closed", code=2):
        for name, text in ({"A.tla": module("A"), "A.cfg": CONFIG} | files).items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        for name in links:
            (tmp_path / name).unlink(missing_ok=True)
            (tmp_path / name).symlink_to(tmp_path / closed / Path(name).name)
        (tmp_path / closed).chmod(mode)
        try:
            command = [*WITHOUT_PRIVILEGES, sys.executable, "-m", *arguments.split()]
            done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True)
        finally:
            (tmp_path / closed).chmod(0o700)
        output = " ".join((done.stdout + done.stderr).split())
        assert done.returncode == code and "Permission denied" in output and "Traceback" not in output, output
        return output

    return run


@pytest.mark.parametrize("mode", [0, 0o100, 0o400])
def test_ci_does_not_pass_over_a_closed_directory(refusal, mode):
    files = {"closed/B.tla": module("B", "x = 0"), "closed/B.cfg": CONFIG}
    assert "`closed" in refusal("quorate ci", files, mode=mode)


def test_ci_does_not_pass_over_a_spec_that_it_can_only_list(refusal):
    assert "`closed/b.spec`" in refusal("quorate ci", {"closed/b.spec": "spec B\n"}, mode=0o400)


def test_a_later_library_does_not_replace_a_closed_one(refusal):
    files = {"A.tla": module("A", "x < Most", "Limit"), "closed/Limit.tla": limit(1), "open/Limit.tla": limit(2)}
    assert "closed/Limit.tla`" in refusal("quorate check A.tla --library closed --library open", files)


@pytest.mark.parametrize("command", ["check", "lint"])
def test_the_configuration_in_a_module_does_not_replace_a_closed_one(refusal, command):
    files = {"A.tla": f"{module('A')}---- CONFIG A ----\n{CONFIG}====\n", "closed/A.cfg": CONFIG}
    assert "`A.cfg`" in refusal(f"quorate {command} A.tla", files, links=["A.cfg"])


def test_the_defaults_do_not_replace_closed_settings(refusal):
    assert "quorate.toml`" in refusal("quorate ci A.tla", {"closed/quorate.toml": ""}, links=["quorate.toml"])


def test_outer_settings_do_not_replace_closed_ones(refusal):
    files, links = {"inner/closed/quorate.toml": ""}, ["inner/quorate.toml"]
    assert "inner/quorate.toml`" in refusal("quorate ci inner", files, links, closed="inner/closed")


@pytest.mark.parametrize("name", ["AProved.tla", "WithConfiguration.tla"])
def test_ci_does_not_pass_over_a_closed_module(refusal, name):
    assert f"`{name}`" in refusal("quorate ci", {name: ""}, closed=name)


@pytest.mark.costly(per_commit=2)
@pytest.mark.parametrize("pattern", ["*/*.tla", "**/?.tla", "*/B.tla"])
@pytest.mark.parametrize("mode", [0, 0o100, 0o400])
def test_a_pattern_does_not_pass_over_a_closed_directory(refusal, pattern, mode):
    files = {f"{place}/B.tla": module("B") for place in ("open", "closed")}
    files |= {f"{place}/B.cfg": CONFIG for place in ("open", "closed")}
    files["quorate.toml"] = f'paths = ["open"]\n[[module]]\npath = "{pattern}"\n'
    assert "`closed`" in refusal("quorate ci", files, mode=mode)


def test_tlc_does_not_pass_over_a_library_in_a_closed_directory(refusal):
    files = {"A.tla": module("A", "x < Most", "Limit"), "closed/lib/Limit.tla": limit(1), "open/Limit.tla": limit(2)}
    assert "closed/lib/Limit.tla`" in refusal("quorate tlc -DTLA-Library=closed/lib:open A", files, code=255)


@pytest.mark.parametrize("closed", ["quorate.toml", "closed"])
def test_check_does_not_leave_out_the_listed_configurations(refusal, closed):
    settings = '[[module]]\npath = "A.tla"\nconfigs = ["A.cfg", "*/*.cfg"]\n'
    files = {"quorate.toml": settings, "closed/Other.cfg": CONFIG}
    assert f"{closed}`" in refusal("quorate check A.tla", files, closed=closed)
