"""Unchanged programs of many styles run on the simulated clock, and their random numbers follow the seed."""

import json
import os
import subprocess
import sys
import uuid
from contextlib import contextmanager
from textwrap import dedent

import pytest
from quorate.harness.preloads import with_preload

pytestmark = pytest.mark.slow

SAY = {
    "py": """
        import asyncio, json, sys, threading, time
        def say(value):
            print(json.dumps({"body": value}))
    """,
    "mjs": """
        import readline from "node:readline";
        const say = (value) => console.log(JSON.stringify({ body: value }));
        const lines = () => readline.createInterface({ input: process.stdin });
    """,
}


@pytest.fixture
def start(tmp_path):
    """Starts a program. It is then a function from the time and a body to the bodies that it prints, and `idle`."""

    @contextmanager
    def start(suffix, text, seed=1):
        program = tmp_path / f"program.{suffix}"
        program.write_text(dedent(SAY[suffix]) + dedent(text))
        language, interpreter = ("python", sys.executable) if suffix == "py" else ("node", "node")
        command, variables = with_preload(language, [interpreter, str(program)])
        environment = os.environ | variables | {"QUORATE_SEED": str(seed)}
        with subprocess.Popen(command, stdin=-1, stdout=-1, env=environment, cwd=tmp_path, text=True) as process:

            def give(now, body=None):
                now = exact.get(now, now)  # a wait of Python ends a microsecond late
                print(json.dumps({"now": now} | ({"body": body} if body else {})), file=process.stdin, flush=True)
                bodies = []
                while "idle" not in (output := json.loads(process.stdout.readline())):
                    bodies.append(output["body"])
                idle = output["idle"] and round(output["idle"], 4)
                exact[idle] = output["idle"]
                return bodies, idle

            exact = {}
            give.process = process
            try:
                yield give
            finally:
                process.kill()

    return start


POLLING = """
    import select, selectors
    due, poller = [], POLLER
    poller.register(0, 1)
    while True:
        if poller.poll((due[0][0] - time.time()) * UNIT if due else None):
            due.append((time.time() + 2, json.loads(sys.stdin.readline())["body"]))
        else:
            say(due.pop(0)[1])
"""

# Each of these programs repeats the body of each message after two seconds.
DELAYED_ECHOES = {
    "threading.Timer": """
        for line in sys.stdin:
            threading.Timer(2, say, [json.loads(line)["body"]]).start()
    """,
    "a thread for each message, after the end of the main thread": """
        def echo(body):
            time.sleep(2)
            with lock:
                say(body)
        def serve():
            while True:
                threading.Thread(target=echo, args=[json.loads(input())["body"]], daemon=True).start()
        lock = threading.RLock()
        threading.Thread(target=serve).start()
    """,
    "a pool of threads, and a queue": """
        import concurrent.futures, queue
        def echo(body):
            try:
                queue.Queue().get(timeout=2)
            except queue.Empty:
                say(body)
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            for line in sys.stdin.buffer:
                pool.submit(echo, json.loads(line)["body"])
    """,
    "join": """
        def echo(body):
            sleeper = threading.Thread(target=threading.Event().wait, args=[2])
            sleeper.start()
            sleeper.join()
            say(sleeper.is_alive() or body)
        while line := sys.stdin.readline():
            threading.Thread(target=echo, args=[json.loads(line)["body"]]).start()
    """,
    "select": """
        import select
        due = []
        while True:
            if select.select([sys.stdin], [], [], due[0][0] - time.time() if due else None)[0]:
                due.append((time.time() + 2, json.loads(sys.stdin.readline())["body"]))
            else:
                say(due.pop(0)[1])
    """,
    "poll": POLLING.replace("POLLER", "select.poll()").replace("UNIT", "1000"),
    "selectors": POLLING.replace("POLLER", "selectors.PollSelector()")
    .replace(".poll(", ".select(")
    .replace("UNIT", "1"),
    **({"epoll": POLLING.replace("POLLER", "select.epoll()").replace("UNIT", "1")} if sys.platform == "linux" else {}),
    "os.read": """
        import os
        rest = b""
        while data := os.read(0, 65536):
            *lines, rest = (rest + data).split(b"\\n")
            for line in lines:
                threading.Timer(2, say, [json.loads(line)["body"]]).start()
    """,
    "asyncio with an executor": """
        async def echo(body):
            await asyncio.sleep(2)
            await asyncio.to_thread(say, body)
        async def main():
            async with asyncio.TaskGroup() as tasks:
                while line := await asyncio.to_thread(sys.stdin.readline):
                    tasks.create_task(echo(json.loads(line)["body"]))
        asyncio.run(main())
    """,
    "asyncio with a stream": """
        async def main():
            loop, reader = asyncio.get_running_loop(), asyncio.StreamReader(limit=10**7)
            await loop.connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
            async for line in reader:
                for _ in range(100):
                    await asyncio.sleep(0)
                loop.call_later(2, say, json.loads(line)["body"])
        asyncio.run(main())
    """,
    "js: setTimeout": """
        lines().on("line", (line) => {
          clearTimeout(+setTimeout(say, 1000, "cleared"));
          setTimeout(say, 2000, JSON.parse(line).body).unref();
        });
    """,
    "js: setInterval": """
        import { setInterval } from "node:timers";
        lines().on("line", (line) => {
          const timer = setInterval(() => (clearInterval(timer), say(JSON.parse(line).body)), 2000);
        });
    """,
    "js: promises and files": """
        import { readFile, writeFile } from "node:fs/promises";
        import { setTimeout } from "node:timers/promises";
        async function echo(line) {
          await writeFile(`${line.length}`, await setTimeout(2000, line));
          say(JSON.parse(await readFile(`${line.length}`)).body);
        }
        for await (const line of lines()) echo(line);
    """,
    "js: AsyncLocalStorage": """
        import { AsyncLocalStorage } from "node:async_hooks";
        const store = new AsyncLocalStorage();
        lines().on("line", (line) =>
          store.run(JSON.parse(line), () => setTimeout(() => say(store.getStore().body), 2000)));
    """,
    "js: AbortSignal": """
        import { setTimeout } from "node:timers/promises";
        lines().on("line", (line) =>
          setTimeout(9000, null, { signal: AbortSignal.timeout(2000) }).catch(() => say(JSON.parse(line).body)));
    """,
}


@pytest.mark.parametrize("style", DELAYED_ECHOES)
def test_timers_follow_the_simulated_clock(start, style):
    longer_than_a_pipe = "é" * 100_000
    with start("mjs" if style.startswith("js") else "py", DELAYED_ECHOES[style]) as give:
        assert give(100, "first") == ([], 102)
        assert give(101, longer_than_a_pipe) == ([], 102)
        assert give(102) == (["first"], 103)
        assert give(103) == ([longer_than_a_pipe], None)
        give.process.stdin.close()
        assert give.process.wait() == 0


def test_a_busy_loop_pauses_until_a_message_or_a_short_time(start):
    text = """
        import select
        deadline = time.time() + 1
        while True:
            if select.select([sys.stdin], [], [], 0)[0]:
                say(json.loads(input()))
            elif deadline < time.time():
                say("late")
                deadline += 100
    """
    with start("py", text) as give:
        assert give(0, "a") == ([{"body": "a"}], 0.05)
        assert give(0.01, "b") == ([{"body": "b"}], pytest.approx(0.06))
        assert give(2) == (["late"], 2.05)


CLOCKS = {
    "py": """
        import datetime, pickle
        def read():
            today = pickle.loads(pickle.dumps(datetime.datetime.now(datetime.UTC)))
            return [time.time(), time.monotonic(), time.perf_counter(), time.time_ns() / 1e9, today.timestamp()]
        first = read()
        for line in sys.stdin:
            say([b - a for a, b in zip(first, read())])
    """,
    "mjs": """
        const read = () => [Date.now() / 1e3, new Date() / 1e3, performance.now() / 1e3, process.hrtime()[0],
                            Number(process.hrtime.bigint()) / 1e9];
        const first = read();
        lines().on("line", () => say(read().map((value, i) => value - first[i])));
    """,
}


@pytest.mark.parametrize("suffix", CLOCKS)
def test_clocks_start_at_the_time_of_the_first_input(start, suffix):
    with start(suffix, CLOCKS[suffix]) as give:
        assert give(7, "init") == ([[0] * 5], None)
        assert give(3607, "later") == ([pytest.approx([3600] * 5)], None)


DRAWS = {
    "py": """
        import os, random, secrets, uuid
        say([random.random(), random.Random().random(), str(uuid.uuid4()), secrets.token_hex(), os.urandom(8).hex()])
        random.seed()
        say([random.random(), random.SystemRandom().random(), random.Random(time.time()).random()])
        assert random.Random(1).random() == 0.13436424411240122
        sys.stdin.readline(), sys.stdin.readline()
    """,
    "mjs": """
        import { randomBytes, randomInt, randomUUID } from "node:crypto";
        say([Math.random(), randomUUID(), crypto.randomUUID(), randomBytes(8).toString("hex"), randomInt(2 ** 40)]);
        say([...crypto.getRandomValues(new Uint32Array(3))]);
        lines();
    """,
}


@pytest.mark.parametrize("suffix", DRAWS)
def test_random_numbers_depend_only_on_the_seed(start, suffix):
    def draw(seed):
        with start(suffix, DRAWS[suffix], seed) as give:
            return [value for values in give(0, "init")[0] for value in values]

    first = draw(1)
    assert first == draw(1)
    assert len({*first, *draw(2)}) == 16


CHILDREN = {
    "py": """
        import subprocess
        for line in sys.stdin:
            say(float(subprocess.check_output([sys.executable, "-c", "import time; print(time.time())"], stderr=-1)))
    """,
    "mjs": """
        import { execFileSync } from "node:child_process";
        lines().on("line", () => say(execFileSync("node", ["-p", "Date.now()"]) / 1000));
    """,
}


@pytest.mark.parametrize("suffix", CHILDREN)
def test_a_child_process_has_the_real_clock(start, suffix):
    with start(suffix, CHILDREN[suffix]) as give:
        (seconds,), _ = give(0, "init")
    assert seconds > 1_750_000_000


@pytest.mark.parametrize(
    ("suffix", "text"), [("py", "input()\n1 / 0"), ("mjs", "lines().on('line', () => { throw new Error('no'); });")]
)
def test_an_exception_ends_the_program_without_idle(start, suffix, text):
    with start(suffix, text) as give:
        assert give.process.communicate('{"now": 0, "body": "init"}\n')[0] == ""
        assert give.process.returncode == 1


def test_the_preload_comes_before_the_settings_of_the_user(monkeypatch):
    monkeypatch.setenv("PYTHONPATH", "mine")
    monkeypatch.setenv("NODE_OPTIONS", "--no-warnings")
    assert with_preload("python", ["python"])[1]["PYTHONPATH"].endswith(f"python{os.pathsep}mine")
    assert with_preload("node", ["node"])[1]["NODE_OPTIONS"].endswith('node.cjs" --no-warnings')


def test_a_program_that_stops_reading_ends(start):
    with start("mjs", "const input = lines().on('line', () => { process.exitCode = 7; input.close(); });") as give:
        print('{"now": 0, "body": "init"}', file=give.process.stdin, flush=True)
        assert (give.process.stdout.readline(), give.process.wait()) == ("", 7)


def test_a_program_that_waits_gets_no_event_of_its_exit(start):
    with start("mjs", "process.on('beforeExit', () => say('exit')); for await (const _ of lines()) say(1);") as give:
        assert give(0, "init") == ([1], None)


def test_a_cleared_timer_cannot_be_refreshed(start):
    text = "const timer = setTimeout(say, 200, 1); lines().on('line', () => { clearTimeout(timer); timer.refresh(); });"
    with start("mjs", text) as give:
        assert give(0, "init") == ([], None)


def test_no_clock_shows_a_sleep_as_too_short(start):
    text = """
        for _ in range(20):
            before = time.time(), time.monotonic()
            time.sleep(0.1)
            say(min(time.time() - before[0], time.monotonic() - before[1]) >= 0.1)
        input()
    """
    with start("py", text) as give:
        _, due = give(0)
        for _ in range(20):
            said, due = give(due)
            assert said == [True]


def test_a_writer_that_waits_for_its_pipe_is_not_idle(start):
    text = """
        async def main():
            loop = asyncio.get_running_loop()
            output, _ = await loop.connect_write_pipe(asyncio.Protocol, sys.stdout)
            output.write(json.dumps({"body": "x" * 1_000_000}).encode() + b"\\n")
            await asyncio.sleep(5)
        asyncio.run(main())
    """
    with start("py", text) as give:
        assert give(0) == (["x" * 1_000_000], 5)


@pytest.mark.parametrize(
    "text",
    [
        "threading.Thread(target=lambda: 1 / 0).start()\ntime.sleep(9)",
        "threading.Thread(target=input).start()\n1 / 0",
        "time.sleep(-1)\ninput(), input()",
    ],
)
def test_a_dying_thread_and_a_negative_sleep_end_the_node(start, text):
    with start("py", text) as give:
        print('{"now": 0}', file=give.process.stdin, flush=True)
        assert (give.process.stdout.readline(), give.process.wait()) == ("", 1)


def test_each_clock_and_calendar_of_python_is_simulated(start):
    text = """
        import calendar, datetime, logging, uuid
        from time import CLOCK_MONOTONIC, CLOCK_REALTIME
        say([time.clock_gettime(CLOCK_MONOTONIC) - time.monotonic(), time.clock_gettime(CLOCK_REALTIME) - time.time(),
             time.clock_gettime_ns(CLOCK_MONOTONIC) - time.monotonic_ns(),
             calendar.timegm(time.gmtime()) - int(time.time())])
        now = datetime.datetime
        say([time.localtime().tm_year, time.strftime("%Y"), time.ctime()[-4:], time.asctime()[-4:], now.today().year,
             datetime.date.today().year, now.now().year, now.utcnow().year,
             time.gmtime(uuid.uuid7().time / 1e3).tm_year,
             logging.Formatter().formatTime(logging.makeLogRecord({}), "%Y")])
        say([isinstance(now.max, now), time.gmtime(0).tm_year])
        input(), input()
    """
    with start("py", text) as give:
        (differences, years, others), _ = give(5, "init")
    assert (differences, {*map(int, years)}, others) == ([0] * 4, {2023}, [True, 1970])


def test_each_clock_of_node_is_simulated(start):
    text = """
        import { uptime } from "node:os";
        import { randomUUIDv7 } from "node:crypto";
        const { Now } = Temporal, format = new Intl.DateTimeFormat("en", { year: "numeric" });
        say([Now.zonedDateTimeISO().year, Now.plainDateTimeISO("UTC").year, Now.plainDateISO().year, format.format(),
             format.formatToParts()[0].value, new (new Date().constructor)().getFullYear(),
             new Date(parseInt(randomUUIDv7().replace("-", "").slice(0, 12), 16)).getFullYear()]);
        say([Now.plainTimeISO("UTC").second - 20, uptime(), (Date.now() - performance.timeOrigin) / 1e3,
             performance.mark("a").startTime / 1e3, performance.measure("b").duration / 1e3,
             performance.measure("c", "a").duration + 5]);
        lines();
    """
    with start("mjs", text) as give:
        (years, seconds), _ = give(5, "init")
    assert ({*map(int, years)}, seconds) == ({2023}, [5] * 6)


def test_each_source_of_random_bytes_of_node_is_seeded(start):
    text = """
        import { getRandomValues, randomFill, randomFillSync, randomUUIDv7 } from "node:crypto";
        say([randomUUIDv7(), ...randomFillSync(new Uint32Array(3), 1, 1), ...getRandomValues(new Uint32Array(1))]);
        randomFill(Buffer.alloc(8), (_, bytes) => say([bytes.toString("hex")]));
        lines();
    """

    def draw(seed):
        with start("mjs", text, seed) as give:
            return [value for values in give(0, "init")[0] for value in values]

    first = draw(1)
    assert first == draw(1)
    assert (uuid.UUID(first[0]).version, first[1], first[3], len({*first, *draw(2)})) == (7, 0, 0, 9)
