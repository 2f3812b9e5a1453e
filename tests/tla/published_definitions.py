"""Adds the definitions in some files of the CommunityModules to `tla/library/published.json`.

Run `python -m tests.tla.published_definitions FILE...` for a new version. First make sure that each new definition of
an operator with Java code has the value of that code. A definition that is only a placeholder, as in `Json`, has not.
"""

import json
import sys
from pathlib import Path

from quorate.tla.read.java_overrides import definition_digest, definitions_in
from quorate.tla.read.lexical import read_source
from quorate.tla.read.modules import parse_file

from tests.tla.recorded_words import LIBRARY

if __name__ == "__main__":
    published = json.loads((LIBRARY / "published.json").read_text())
    for path in sys.argv[1:]:
        module = parse_file(read_source(path), Path(path).stem, in_library=True)[0]
        digests = {*published.get(module.name, "").split(), *map(definition_digest, definitions_in(module).values())}
        published[module.name] = " ".join(sorted(digests))
    (LIBRARY / "published.json").write_text(json.dumps(published, indent=0, sort_keys=True) + "\n")
