"""Under `quorate ci` and pytest, a checkout cannot make Quorate print a variable or a file outside of it."""

from pathlib import Path

import pytest

from tests.entry_points import run_through, write_project

SECRET = "hunter2"
SPEC = "spec Lamp\nstate lit: Bool = false\naction press\n    lit := not lit\ninvariant Any\n    true\ninstance one\n"
MODULE = "---- MODULE M ----\nEXTENDS Base\nVARIABLE x\nInit == x = TRUE\nNext == x' = ~x\n====\n"
PROJECT = {
    "quorate.toml": '[[module]]\npath = "M.tla"\n',
    "M.tla": MODULE,
    "M.cfg": "INIT Init NEXT Next\n",
    "Base.tla": "---- MODULE Base ----\n====\n",
    "child.spec": "spec Child extends lib/base\ninstance two\n",
    "lib/base.spec": SPEC,
    ".git/config": f"spec {SECRET} {SECRET}\n",
}

pytestmark = pytest.mark.slow
both_ways = pytest.mark.parametrize("way", ["ci", "pytest"])


@pytest.mark.parametrize(
    ("link", "target"),
    [
        ("notes.spec", "../outside/key.txt"),
        ("notes.spec", ".git/config"),
        ("lib/base.spec", "../../outside/base.spec"),
        ("lib", "../outside"),
        ("M.cfg", "../outside/key.txt"),
        ("Base.tla", "../outside/Base.tla"),
        ("quorate.toml", "../outside/other.toml"),
    ],
)
@both_ways
def test_a_link_out_of_the_project_is_refused(way: str, link: str, target: str, tmp_path: Path) -> None:
    outside = dict.fromkeys(("key.txt", "base.spec", "Base.tla"), f"spec {SECRET} {SECRET}\n")
    write_project(tmp_path / "outside", outside | {"other.toml": f"{SECRET} = 1\n"})
    root = write_project(tmp_path / "checkout", {n: text for n, text in PROJECT.items() if not n.startswith(link)})
    (root / link).parent.mkdir(exist_ok=True)
    (root / link).symlink_to(target)
    ran = run_through(way, root)
    assert ran.code == 2 and "symbolic link" in ran.out + ran.err and SECRET not in ran.out + ran.err


def test_settings_cannot_name_another_kind_of_file(tmp_path: Path) -> None:
    (tmp_path / "key.txt").write_text(SECRET)
    ran = run_through("ci", write_project(tmp_path / "checkout", {"quorate.toml": 'paths = ["../key.txt"]\n'}))
    assert ran.code == 2 and "Q0726" in ran.err and SECRET not in ran.out + ran.err


@pytest.mark.costly(per_commit=1)
@both_ways
def test_a_link_within_the_project_or_to_an_allowed_directory_is_read(way: str, tmp_path: Path) -> None:
    write_project(tmp_path / "outside", {"lamp.spec": SPEC})
    root = write_project(tmp_path / "checkout", PROJECT)
    (root / "lib/inner.spec").symlink_to("../lib/base.spec")
    (root / "outer.spec").symlink_to("../outside/lamp.spec")
    assert run_through(way, root, QUORATE_ALLOW=f"{tmp_path}/outside/").code == 0


@both_ways
def test_a_module_reads_only_an_allowed_variable(way: str, tmp_path: Path) -> None:
    base = "---- MODULE Base ----\nEXTENDS Json, IOUtils\nASSUME JsonDeserialize(IOEnv.KEY) # <<>>\n====\n"
    root = write_project(tmp_path, PROJECT | {"Base.tla": base, "key.json": f'["{SECRET}"]'})
    ran = run_through(way, root, KEY="key.json")
    assert ran.code == 2 and "QUORATE_ALLOW=KEY" in ran.out + ran.err and SECRET not in ran.out + ran.err
    assert run_through(way, root, KEY="key.json", QUORATE_ALLOW="KEY").code == 0
