"""The gallery keeps the names of each release. A name that is no longer needed becomes `deprecated`."""

import re

import pytest
from quorate.source import Source

from tests.catalogue import ROOT, SPECS, by_spec, spec_of
from tests.compat.gallery_names import public_names
from tests.compat.record import RELEASES

pytestmark = pytest.mark.every_commit

DEPRECATED = re.compile(r"^deprecated (?:lemma (\w+)|(\w+) =)", re.MULTILINE)


@pytest.mark.slow
def test_each_file_of_each_release_keeps_its_names():
    lost = {}
    for surface in RELEASES.glob("*/surface.txt"):
        for line in surface.with_name("gallery.txt").read_text().splitlines():
            file, names = line.split(": ")
            lost[surface.parent.name, file] = set(names.split(", ")) - public_names(ROOT / "specs" / file)
    assert lost and {place: names for place, names in lost.items() if names} == {}


@pytest.mark.parametrize("path", by_spec(path for path in SPECS if DEPRECATED.search(path.read_text())))
def test_an_extension_can_use_all_deprecated_names(path):
    text = path.read_text()
    names = [lemma or former for lemma, former in DEPRECATED.findall(text)]
    instance = re.search(r"^instance .*\n(?:(?: .*)\n)*", text, re.MULTILINE)[0]
    settings = "".join(re.findall(r"^    \w+ = .*\n(?:        .*\n)*", instance, re.MULTILINE))
    mine = f"spec Mine extends {path.stem}\ninstance old\n{settings}    check {', '.join(names)}\n"
    spec = spec_of(Source(str(path.with_name("mine.spec")), mine))
    assert len(spec.instances[0].only) == len(names)
