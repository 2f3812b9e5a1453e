"""A temporary Redis server."""

import subprocess
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager


@contextmanager
def start_redis() -> Iterator[str]:
    """Run an empty server that listens only on a Unix socket, and give the path of that socket."""
    with tempfile.TemporaryDirectory() as directory:
        socket = f"{directory}/redis"
        command = ["redis-server", "--port", "0", "--unixsocket", socket, "--save", "", "--dir", directory]
        with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
            try:
                log = ""
                for line in server.stdout or ():
                    log += line
                    if "ready to accept connections" in line.lower():
                        break
                else:
                    raise RuntimeError(f"`redis-server` did not start:\n{log}")
                yield socket
            finally:
                server.kill()
