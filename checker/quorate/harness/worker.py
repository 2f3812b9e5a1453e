"""The process that runs the nodes and the glue. It reads its directory, a `Subject`, and jobs that it answers."""

import os
import queue
import shutil
import signal
import sys
import tempfile
import threading
from functools import cache, partial

from quorate.harness.trials import Job, Subject, Trial, try_job
from quorate.source import SpecError
from quorate.support import children, processes
from quorate.support.resource_limits import lacking_resource


def _fork_with_keeper() -> None:
    """Return in a child. This process stays behind, to end what the child leaves if it is killed, and ends like it."""
    processes.adopt_orphans()
    if not (child := os.fork()):
        os.setpgid(0, 0)
        return
    code = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    processes.end_descendants(())
    if code < 0:
        os.kill(os.getpid(), -code)
    sys.exit(code)


def main() -> None:
    _fork_with_keeper()
    answers, requests = children.connect_to_parent(), children.requests_of_parent()
    nowhere = os.open(os.devnull, os.O_RDWR)
    for stream in (0, 1):  # the glue must neither read the jobs nor print among the answers
        os.dup2(nowhere, stream)
    processes.adopt_orphans()
    processes.collect_garbage_rarely()
    scratch = tempfile.tempdir = requests.recv()
    received: queue.SimpleQueue[Subject | Job] = queue.SimpleQueue()

    def receive_until_parent_ends() -> None:
        try:
            while True:
                received.put(requests.recv())
        finally:
            processes.end_descendants(())
            shutil.rmtree(scratch, ignore_errors=True)
            os.killpg(os.getpid(), signal.SIGKILL)  # this process, and a node that it has just started

    threading.Thread(target=receive_until_parent_ends, daemon=True).start()
    subject = received.get()
    assert isinstance(subject, Subject)
    checker = cache(subject.open_checker)

    def answer(job: Job) -> Trial | SpecError | OSError:
        try:
            return try_job(subject, checker(), job)
        except SpecError as error:
            return error
        except OSError as error:
            if not lacking_resource(error):
                raise
            return error
        finally:
            processes.end_descendants(())

    while isinstance(job := received.get(), Job):
        children.send_answer(answers, children.run_task(partial(answer, job), children.Crash("interrupted")))


if __name__ == "__main__":
    main()
