"""The files around the code agree with it and with each other, and the documentation site is complete."""

import json
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
import quorate
from packaging.version import Version
from quorate.support.version import WITHOUT_GIT

from tests.mutants import MUTANTS
from tests.repository.checkouts import git

ROOT = Path(__file__).parents[2]
PAGES = [
    page
    for pattern in ("*.md", "docs/**/*.md", "models/*.md", "specs/*.md", "checker/quorate/explain/*.md")
    for page in sorted(ROOT.glob(pattern))
]
_TRY_IT = re.compile(r'class="try-it" href="([^"#]*)#')


def test_links_lead_to_files_and_headings() -> None:
    for page in PAGES:
        for target, heading in re.findall(r"\]\(([^)#]*)(?:#([^)]*))?\)", _prose(page)):
            path = page.parent / target if target else page
            if not target.startswith("http"):
                assert path.exists(), f"{page}: {target}"
                assert not heading or path.suffix != ".md" or heading in _anchors(path), f"{page}: {target}#{heading}"


def _prose(page: Path) -> str:
    """The text of a page without its code blocks."""
    return re.sub(r"^```.*?^```$", "", page.read_text(encoding="utf-8"), flags=re.MULTILINE | re.DOTALL)


def _anchors(page: Path) -> set[str]:
    """The anchors that GitHub gives to the headings of a page."""
    titles = re.findall(r"^#+ (.*)$", _prose(page), re.MULTILINE)
    return {re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-") for title in titles}


def test_no_page_installs_the_unrelated_program_of_the_same_name() -> None:
    assert [
        page for page in PAGES if re.search(r"pip install (-\S+ )*'?quorate\b(?!-)", page.read_text(encoding="utf-8"))
    ] == []


@pytest.mark.slow
@pytest.mark.costly
def test_the_site_has_no_broken_links_and_its_navigation_has_every_page(tmp_path: Path) -> None:
    """Builds a copy, because Zensical 0.1.6 hangs if it is installed below the directory of its pages."""
    root = tmp_path / "checkout"
    shutil.copytree(
        ROOT,
        root,
        ignore=shutil.ignore_patterns(
            ".venv", ".git", ".*cache", ".hypothesis", "__pycache__", "build", "node_modules"
        ),
    )
    zensical = Path(sys.executable).parent / "zensical"
    built = subprocess.run(
        [zensical, "build", "--strict", "--clean"], cwd=root, capture_output=True, text=True, timeout=600
    )
    assert built.returncode == 0, built.stdout + built.stderr
    pages = list((root / "build" / "site").rglob("index.html"))
    assert len(pages) == len(PAGES)
    tried = {(page.parent / to).resolve() for page in pages for to in _TRY_IT.findall(page.read_text(encoding="utf-8"))}
    assert tried == {(root / "build" / "site" / "playground").resolve()}
    assert [page for page in pages if "md-nav__link--active" not in page.read_text(encoding="utf-8")] == []


def test_all_files_have_the_same_version() -> None:
    version, date = re.findall(r"^## (\d\S+)(.*)", (ROOT / "CHANGELOG.md").read_text(encoding="utf-8"), re.MULTILINE)[0]
    assert f"\nversion: {version}\n" in (ROOT / "CITATION.cff").read_text(encoding="utf-8")
    for name in ("package.json", "package-lock.json"):
        assert json.loads((ROOT / "editors/vscode" / name).read_text(encoding="utf-8"))["version"] == version
    if "not released" in date:
        assert Version(WITHOUT_GIT).base_version == Version(quorate.__version__).base_version == version
    else:
        assert Version(WITHOUT_GIT) > Version(version) and Version(quorate.__version__) >= Version(version)


def test_the_mutant_in_the_contributing_guide_exists() -> None:
    text = (ROOT / "CONTRIBUTING.md").read_text(encoding="utf-8")
    (example,) = re.findall(r"^```text\n(.*?)^```$", text, re.MULTILINE | re.DOTALL)
    assert example in [path.read_text(encoding="utf-8") for path in MUTANTS]


TOP_LEVEL = {
    *(".ci", ".git_archival.txt", ".gitattributes", ".github", ".gitignore", ".nav.yml", ".pre-commit-hooks.yaml"),
    *("CHANGELOG.md", "CITATION.cff", "CONTRIBUTING.md", "LICENSE", "README.md", "SECURITY.md"),
    *(".clang-format", ".python-version", "MANIFEST.in", "action.yml", "pyproject.toml", "setup.py", "zensical.toml"),
    *("bench", "case_studies", "checker", "docs", "editors", "models", "playground", "specs", "tests"),
}


def test_the_top_level_has_only_the_listed_entries() -> None:
    """A scratch directory that is committed by accident can have other people's files."""
    assert {path.partition("/")[0] for path in git(ROOT, "ls-files").splitlines()} == TOP_LEVEL
