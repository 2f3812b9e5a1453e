"""A damaged line before the last can hide a deviation, so the result is at best `unknown`."""

from pathlib import Path

import pytest
from quorate.cli import run

from tests.entry_points import write_project

FILES = {
    "Door.spec": """spec Door
state is_open: Bool = false
action Open
    require not is_open
    is_open := true
action Close
    require is_open
    is_open := false
""",
    "Door.tla": """---- MODULE Door ----
VARIABLE open
Init == open = FALSE
Open == ~open /\\ open' = TRUE
Close == open /\\ open' = FALSE
Next == Open \\/ Close
====
""",
    "Door.cfg": "INIT Init NEXT Next\n",
    "map.toml": """
[[lines]]
pattern = 'the door is now open$'
action = "Open"
[[lines]]
pattern = 'somebody closes \\w+ door$'
action = "Close"
""",
}
OPEN, CLOSE = b"the door is now open\n", b"somebody closes the door\n"
WRITE, READ = b"0 :invoke :write 1\n0 :ok :write 1\n", b"2 :invoke :read nil\n2 :ok :read 1\n"
PENDING = WRITE + b"1 :invoke :read nil\n"


@pytest.fixture(autouse=True)
def project(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.chdir(write_project(tmp_path, FILES))


@pytest.mark.parametrize("design", ["Door.spec", "Door.tla"])
@pytest.mark.parametrize(
    ("log", "code"),
    [
        (OPEN + b"an ordinary line\n" + CLOSE, 0),
        (OPEN + bytes(20) + b"\n" + CLOSE, 4),
        (OPEN + bytes(20) + CLOSE, 4),
        (OPEN + b"\x01\x8f\xfe\x02\n" + CLOSE, 4),
        (OPEN + b"somebody closes th\n" + CLOSE, 4),
        (OPEN + bytes(20) + b"\n" + OPEN, 1),
        (OPEN + CLOSE + bytes(20), 0),
        (OPEN + CLOSE + b"the do" + bytes(20) + b"\n\n", 0),
        (OPEN + CLOSE + OPEN + b"somebody closes th", 0),
    ],
)
def test_only_the_last_line_of_a_log_may_be_damaged(design: str, log: bytes, code: int) -> None:
    Path("a.log").write_bytes(log)
    assert run(["conform", design, "a.log", "--map", "map.toml"]) == code


@pytest.mark.parametrize("design", ["Door.spec", "Door.tla"])
def test_an_event_inside_of_a_message_is_a_doubt(design: str) -> None:
    Path("a.ndjson").write_text('{"action": "Open"}\n{"msg": "{\\"node\\": \\"a\\", \\"action\\": \\"Open\\"}"}\n')
    assert run(["conform", design, "a.ndjson"]) == 4


@pytest.mark.parametrize(
    ("log", "code"),
    [
        (PENDING + b"an ordinary line\n" + READ, 0),
        (PENDING + bytes(20) + b"\n" + READ, 4),
        (PENDING + b"1 :o\n" + READ, 4),
        (PENDING + b"INFO jepsen.util - 1\t:0k\t:read\t7\n" + READ, 4),
        (PENDING + b"a line without its end: 1 :ok :read 7\n" + READ, 4),
        (PENDING + b"3 :invoke :read nil 1 :ok :read 7\n" + READ, 4),
        (PENDING + b"3 :invoke :read nil1 :ok :read 7\n" + READ, 4),
        (PENDING + b":ok :read 7\n" + READ, 4),
        (PENDING + b"INFO jepsen.utINFO jepsen.util - 3 :invoke :read nil\n" + READ, 4),
        (PENDING + bytes(20) + b"\n1 :ok :read 7\n", 1),
        (PENDING + READ + b"1 :o", 0),
        (PENDING + READ + bytes(20), 0),
    ],
)
def test_only_the_last_line_of_a_history_may_be_damaged(log: bytes, code: int) -> None:
    Path("history.txt").write_bytes(log)
    assert run(["history", "--model", "register", "history.txt"]) == code


@pytest.mark.parametrize(("key", "code"), [(":x", 4), ('"x"', 1), ('"y"', 0)])
def test_a_keyword_beside_json_is_a_doubt(key: str, code: int) -> None:
    kinds = ("invoke", "ok")
    Path("a.edn").write_text("".join(f"{{:process 0 :type :{k} :f :write :key {key} :value 1}}\n" for k in kinds))
    Path("b.json").write_text("".join(f'{{"process": 1, "type": "{k}", "f": "read", "key": "x"}}\n' for k in kinds))
    assert run(["history", "--model", "kv", "--concatenate", "a.edn", "b.json"]) == code
