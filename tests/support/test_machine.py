"""Limits of control groups, as containers and batch systems set them, and the affinity of the process."""

import os
import resource

import pytest
from quorate.support import machine

GIB = 1 << 30
V2 = "30 23 0:26 {root} {mount} rw,nosuid shared:4 - cgroup2 cgroup2 rw,nsdelegate\n"
V1 = (
    "31 23 0:27 {root} {mount}/memory rw - cgroup cgroup rw,memory\n"
    "32 23 0:28 {root} {mount}/cpu,cpuacct rw - cgroup cgroup rw,cpu,cpuacct\n"
)
CASES = {
    "a batch job with its limits above its own group": (
        (V2, "/", "0::/slurm/job_7/step_0\n"),
        {
            "slurm/memory.max": 8 * GIB,
            "slurm/job_7/memory.max": 2 * GIB,
            "slurm/job_7/cpu.max": "250000 100000",
            "slurm/job_7/step_0/memory.max": "max",
            "slurm/job_7/step_0/cpu.max": "max 100000",
            "slurm/job_8/memory.max": GIB,
        },
        (3, 2 * GIB),
    ),
    "a container with half a core": ((V2, "/", "0::/\n"), {"memory.max": GIB, "cpu.max": "50000 100000"}, (1, GIB)),
    "a batch job in version 1": (
        (V1, "/", "4:memory:/slurm/job:7\n3:cpu,cpuacct:/slurm\n0::/\n"),
        {
            "memory/memory.limit_in_bytes": 2**63 - 4096,
            "memory/slurm/job:7/memory.limit_in_bytes": 3 * GIB,
            "cpu,cpuacct/cpu.cfs_quota_us": -1,
            "cpu,cpuacct/cpu.cfs_period_us": 100000,
            "cpu,cpuacct/slurm/cpu.cfs_quota_us": 200000,
            "cpu,cpuacct/slurm/cpu.cfs_period_us": 50000,
        },
        (4, 3 * GIB),
    ),
    "a container that mounts only its own group": (
        (V1, "/docker/ab", "4:memory:/docker/ab/inner\n"),
        {"memory/memory.limit_in_bytes": 4 * GIB, "memory/inner/memory.limit_in_bytes": GIB},
        (6, GIB),
    ),
    "a limit that throttles": ((V2, "/", "0::/\n"), {"memory.max": 4 * GIB, "memory.high": GIB}, (6, GIB)),
    "limits above the machine": ((V2, "/", "0::/\n"), {"memory.max": 99 * GIB, "cpu.max": "900 100"}, (6, 16 * GIB)),
    "damaged limits": ((V2, "/", "0::/\n"), {"memory.max": "", "cpu.max": "1 0"}, (6, 16 * GIB)),
    "damaged lists": (("\n", "/", "what\n"), {}, (6, 16 * GIB)),
}


@pytest.fixture(autouse=True)
def six_of_many_cores(tmp_path, monkeypatch):
    monkeypatch.setattr(machine, "PROCESS", tmp_path)
    monkeypatch.setattr(os, "process_cpu_count", lambda: 6)
    monkeypatch.setattr(os, "sysconf", {"SC_PHYS_PAGES": 4 << 20, "SC_PAGE_SIZE": 4096}.get)


@pytest.mark.parametrize("case", CASES)
def test_the_lowest_limit_counts(case, tmp_path):
    (mounts, root, groups), files, expected = CASES[case]
    mount = tmp_path / "control groups"
    (tmp_path / "mountinfo").write_text(mounts.format(root=root, mount=str(mount).replace(" ", r"\040")))
    (tmp_path / "cgroup").write_text(groups)
    for name, content in files.items():
        (mount / name).parent.mkdir(parents=True, exist_ok=True)
        (mount / name).write_text(f"{content}\n")
    assert (machine.cores(), machine.memory()) == expected


@pytest.mark.parametrize("kind", [resource.RLIMIT_AS, resource.RLIMIT_DATA])
def test_a_limit_on_addresses_counts(kind, tmp_path, monkeypatch):
    monkeypatch.setattr(resource, "getrlimit", lambda asked: (2 * GIB if asked == kind else resource.RLIM_INFINITY, 0))
    (tmp_path / "statm").write_text("1000 10 5 1 0 500 0\n")
    assert (machine.memory(), machine.free_addresses()) == (2 * GIB, 2 * GIB - 1000 * 4096)


def test_a_system_without_control_groups_has_all_its_cores():
    assert (machine.cores(), machine.memory()) == (6, 16 * GIB)
