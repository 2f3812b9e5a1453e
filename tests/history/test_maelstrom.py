"""The workloads of Maelstrom that have no transactions."""

import pytest
from quorate.history.check import check_history


@pytest.mark.parametrize(
    ("model", "operations", "answer"),
    [
        ("set", "0 ok broadcast 1; 1 ok read []; 1 ok read [1]; 0 ok read [1]", "consistent"),
        ("set", "0 ok add 1; 1 ok read []; 0 ok read [1]", "inconsistent"),
        ("set", "0 ok add 1; 0 ok read [1]; 0 ok read []", "inconsistent"),
        ("set", "0 ok read [1]; 0 ok add 1; 0 ok read [1]", "inconsistent"),
        ("set", "0 fail add 1; 0 ok read [1]", "inconsistent"),
        ("set", "0 ok add 2; 0 info add 1; 1 ok read [2]", "consistent"),
        ("set", "0 fail add 1; 1 ok read nil", "inconclusive"),
        ("set", "0 ok add 2; 0 info add 1; 1 ok read [1 2]; 1 ok read [2]", "inconclusive"),
        ("set", "1 ok read []; 0 ok add 1", "inconclusive"),
        ("counter", "0 ok add 2; 1 ok read 0; 0 info add -5; 1 ok read -3", "consistent"),
        ("counter", "0 ok add 2; 0 info add 5; 1 ok read 4", "inconsistent"),
        ("counter", "0 ok add 1; 0 info add 5; 1 ok read 1; 2 ok read 6", "inconclusive"),
        ("set", "0 ok add 1; 0 ok read [1]; 1 ok read []; 1 info read nil", "inconsistent"),
        ("counter", "0 ok add 1; 0 ok read 1; 1 ok read 0; 1 info add 2", "inconsistent"),
        ("counter", "0 ok add 1; 1 ok read 6; 0 info add 5", "inconsistent"),
        ("counter", "0 ok add 1; 0 info add 5; 1 ok read 6; 1 ok read 1", "inconclusive"),
        ("counter", "0 ok add 1; 0 info add -5; 1 ok read -4; 1 ok read 1", "inconclusive"),
        ("counter", "0 ok add 1; 1 ok read 99; 1 ok read 1", "inconsistent"),
        ("generator", '0 ok generate 1; 1 ok generate "1"; 2 info generate 1', "consistent"),
        ("generator", "0 ok generate [1 2]; 1 ok generate [1 2]", "inconsistent"),
    ],
)
def test_a_workload_gets_its_answer(tmp_path, model, operations, answer):
    lines = []
    for process, outcome, f, value in (each.split(maxsplit=3) for each in operations.split(";")):
        for kind, shown in (("invoke", "nil" if f in ("read", "generate") else value), (outcome, value)):
            lines.append(f"{{:type :{kind}, :f :{f}, :value {shown}, :process {process}}}\n")
    (file := tmp_path / "history.edn").write_text("".join(lines))
    assert check_history(str(file), model, "linearizable" if model == "generator" else "eventual").answer == answer
