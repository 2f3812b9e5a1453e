"""Each commit builds a package with its own version, so that `pip install --upgrade` replaces an older one."""

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from packaging.version import Version
from quorate.support.version import WITHOUT_GIT

from tests.repository.checkouts import commit, git

ROOT = Path(__file__).parents[2]
MODULE = Path("checker/quorate/support/version.py")
FILES = ("pyproject.toml", "setup.py", "README.md", "LICENSE", ".gitignore", ".gitattributes", ".git_archival.txt")
NEXT = Version(WITHOUT_GIT).base_version

pytestmark = pytest.mark.slow


@pytest.fixture
def checkout(tmp_path):
    """A repository without commits, with the files that the version depends on."""
    root = tmp_path / "checkout"
    (root / MODULE).parent.mkdir(parents=True)
    for name in (*FILES, MODULE):
        shutil.copy(ROOT / name, root / name)
    git(root, "init")
    return root


def python(directory, *arguments):
    ran = subprocess.run([sys.executable, *arguments], cwd=directory, capture_output=True, text=True, timeout=120)
    assert ran.returncode == 0, ran.stderr
    return ran.stdout.strip()


def reported(root):
    return python(
        (root / MODULE).parent, "-S", "-I", "-c", "import runpy; print(runpy.run_path('version.py')['__version__'])"
    )


def built(root):
    """The version in the metadata, which the package must report too."""
    python(root, "setup.py", "egg_info")
    (metadata,) = root.glob("checker/*.egg-info/PKG-INFO")
    assert f"\nVersion: {reported(root)}\n" in metadata.read_text(encoding="utf-8")
    return reported(root)


def archived(checkout, target):
    git(checkout, "archive", "--output", f"{target}.zip", "HEAD")
    shutil.unpack_archive(f"{target}.zip", target)
    return target


def test_without_a_tag_the_version_names_the_commit(checkout, tmp_path):
    commit(checkout)
    second = commit(checkout)
    git(checkout, "tag", "good-2")
    git(tmp_path, "clone", "--depth=1", checkout.as_uri(), "shallow")
    assert built(checkout) == f"{NEXT}.dev2+g{second}"
    assert built(tmp_path / "shallow") == f"{NEXT}.dev1+g{second}"
    assert built(archived(checkout, tmp_path / "archive")) == f"{NEXT}.dev0+g{second}"


def test_a_tag_names_a_release(checkout, tmp_path):
    commit(checkout)
    git(checkout, "tag", "v1.2.3")
    assert built(archived(checkout, tmp_path / "archive")) == "1.2.3"
    later = commit(checkout)
    assert built(checkout) == f"1.2.4.dev1+g{later}"


def test_a_copy_without_git_is_newer_than_the_builds_that_were_all_called_0_1_0(checkout):
    shutil.rmtree(checkout / ".git")
    assert reported(checkout) == built(checkout) == WITHOUT_GIT
    assert Version(WITHOUT_GIT) > Version("0.1.0")


@pytest.mark.skipif(os.geteuid() != 0, reason="only root can give a directory away")
def test_a_checkout_of_another_user_builds(checkout):
    first = commit(checkout)
    os.chown(checkout, 4321, -1)
    assert built(checkout) == f"{NEXT}.dev1+g{first}"
