"""Puts a Python program on the clock of `quorate test`, with seeded random numbers. Python imports it at its start.

Only one thread runs at a time, until it waits: for a lock, a time, a file or another thread. When all threads wait, the
node is idle. The rest of `threading`, `queue`, `concurrent.futures` and `asyncio` is built on these four kinds of
waiting, and runs unchanged.
"""

import _thread
import datetime
import gc
import io
import json
import math
import os
import queue
import random
import select
import selectors
import sys
import threading
import time
import weakref
from collections.abc import Callable
from importlib.machinery import ModuleSpec, PathFinder
from typing import Any

EPOCH_SECONDS = 1_700_000_000  # `time.time()` at the start of a run
UPTIME_SECONDS = 1000  # `time.monotonic()` at the start of a run
LATE_SECONDS = 1e-6  # a wait ends this much later, so that no rounded clock shows it as too short
POLLS_TO_DETECT = 1000  # a program that polls this often within one input has a busy loop
POLLS_OF_BUSY_LOOP = 16  # from then on, it pauses after this number of polls
PAUSE_SECONDS = 0.05  # the length of this pause, unless a message arrives

SELECTORS = ("Default", "Select", "Poll", "Epoll", "Kqueue")

NOTES = os.environ.get("QUORATE_UNSIMULATED")  # the file for the names of what follows
UNSIMULATED_FUNCTIONS = {
    "time": ("process_time", "process_time_ns", "thread_time", "thread_time_ns"),
    "os": ("times", "timerfd_create"),
    "signal": ("alarm", "setitimer", "pause", "sigwait", "sigwaitinfo", "sigtimedwait"),
    "ssl": ("RAND_bytes",),
    "uuid": ("uuid1",),
}
UNSIMULATED_EVENTS = {
    **dict.fromkeys(("subprocess.Popen", "os.fork", "os.posix_spawn", "os.system"), "child processes"),
    "_posixsubprocess.fork_exec": "child processes",
    **dict.fromkeys(("socket.bind", "socket.connect", "socket.sendto"), "sockets"),
    "_thread.start_new_thread": "`_thread`",
}
NAMES_OF_STDIN = ("0", "/dev/stdin", "/dev/fd/0")
OTHER_EVENT_LOOPS = ("uvloop", "gevent", "eventlet", "trio")

real_select, RealSelector = select.select, selectors.PollSelector


class Waiter:
    """A thread that waits until `is_ready()` is true, or until the deadline."""

    def __init__(self, is_ready: Callable[[], object], deadline: float = math.inf) -> None:
        self.is_ready = is_ready
        self.deadline = deadline
        self.turn = _thread.allocate_lock()
        self.turn.acquire()


class ImportHooks:
    """Changes a module when the program imports it. To import `asyncio` here would slow down each start."""

    def __init__(self, changes: dict[str, Callable[[Any], None]]) -> None:
        self.changes = changes

    def find_spec(self, name: str, path: Any, target: Any = None) -> ModuleSpec | None:
        spec: Any = PathFinder.find_spec(name, path, target) if name in self.changes else None
        if spec is None:
            return None
        execute = spec.loader.exec_module

        def execute_and_change(module: Any) -> None:
            execute(module)
            self.changes[name](module)

        spec.loader.exec_module = execute_and_change
        return spec  # type: ignore[no-any-return]


class Tasks:
    """Finds the tasks of `asyncio` and of pools that have ended with an exception which the program has not taken."""

    def __init__(self) -> None:
        self.watched: weakref.WeakKeyDictionary[Any, tuple[float, str] | None] = weakref.WeakKeyDictionary()
        self.kept: set[Any] = set()  # unlike `asyncio`, a pool does not report the exception of a dropped future
        self.cancelled: set[Any] = set()  # after they had failed

    def oldest_unhandled(self, now: float) -> tuple[float, str, bool] | None:
        """Return the time and the description of an exception, and whether its task was then cancelled."""
        if self.note_ended(now):
            gc.collect()  # `asyncio` then reports a task that the program cannot reach
        return min(((*each, task in self.cancelled) for task, each in self.watched.items() if each), default=None)

    def note_ended(self, now: float) -> bool:
        """Forget the tasks that need no handling, and return whether another one has failed."""
        has_failed = False
        for task, failure in list(self.watched.items()):
            error = task.error if task in self.kept else task._exception
            is_unhandled = task._log_traceback and isinstance(error, Exception)  # a cancelled `gather` has another
            if not (task._state in ("PENDING", "RUNNING") or is_unhandled):
                self.forget(task)
            elif is_unhandled and failure is None:
                self.watched[task] = now, describe_exception(error)
                has_failed = True
        return has_failed

    def forget(self, task: Any) -> None:
        self.watched.pop(task, None)
        self.kept.discard(task)
        self.cancelled.discard(task)

    def watched_subclass(self, base: Any) -> Any:
        """Return a subclass of a task or future, whose instances are watched and keep their exception in `cancel`."""

        def initialise(task: Any, *arguments: Any, **options: Any) -> None:
            base.__init__(task, *arguments, **options)
            self.watched[task] = None

        def cancel(task: Any, *arguments: Any, **options: Any) -> Any:
            if not task._log_traceback:
                return base.cancel(task, *arguments, **options)
            self.cancelled.add(task)
            return False

        return type(base.__name__, (base,), {"__init__": initialise, "cancel": cancel})

    def watch_asyncio(self, asyncio: Any) -> None:
        report, real_gather = asyncio.BaseEventLoop.default_exception_handler, asyncio.gather
        task_class, future_class = self.watched_subclass(asyncio.Task), self.watched_subclass(asyncio.Future)

        def report_and_exit(self: Any, context: dict[str, Any]) -> None:
            report(self, context)
            error = context.get("exception")
            if isinstance(error, Exception) and error.__traceback__:  # one that was only set has ended nothing
                exit_with_error()

        def gather(*awaitables: Any, **options: Any) -> Any:
            future = real_gather(*awaitables, **options)
            self.watched[future] = None
            return future

        def wrap_future(future: Any, *, loop: Any = None) -> Any:
            if asyncio.isfuture(future):
                return future
            self.forget(future)  # the new future takes its place, and the program may cancel that
            asyncio.futures._chain_future(future, wrapper := future_class(loop=loop))
            return wrapper

        asyncio.BaseEventLoop.default_exception_handler = report_and_exit
        asyncio.Task = asyncio.tasks.Task = task_class
        asyncio.eager_task_factory = asyncio.create_eager_task_factory(task_class)
        asyncio.gather = gather
        asyncio.wrap_future = asyncio.futures.wrap_future = wrap_future
        asyncio.run_coroutine_threadsafe = self.wrap_to_keep_futures(asyncio.run_coroutine_threadsafe)
        asyncio.tasks._log_on_exception = lambda _: None  # `shield` of Python 3.14 reports what is handled later

    def watch_pools(self, pools: Any) -> None:
        pools.ThreadPoolExecutor.submit = self.wrap_to_keep_futures(pools.ThreadPoolExecutor.submit)

    def wrap_to_keep_futures(self, create: Callable[..., Any]) -> Callable[..., Any]:
        """Return a function like `create`, whose futures of `concurrent.futures` are watched and kept."""
        import concurrent.futures

        class Future(self.watched_subclass(concurrent.futures.Future)):  # type: ignore[misc]
            """Has `_log_traceback` as in `asyncio`: it is true until something reads the exception."""

            @property
            def _exception(self) -> BaseException | None:
                self._log_traceback = False
                return self.error

            @_exception.setter
            def _exception(self, error: BaseException | None) -> None:
                self.error = error
                self._log_traceback = isinstance(error, Exception)

        def create_and_keep(*arguments: Any, **options: Any) -> Any:
            future = create(*arguments, **options)
            error, future.__class__ = future._exception, Future
            future._exception = error
            self.watched[future] = None
            self.kept.add(future)
            return future

        return create_and_keep


def describe_exception(error: BaseException) -> str:
    import traceback

    places = [f", at {each.filename}:{each.lineno}" for each in traceback.extract_tb(error.__traceback__)]
    return traceback.format_exception_only(error)[0].strip()[:1000] + "".join(places[-1:])


def exit_with_error() -> None:
    sys.stderr.flush()
    os._exit(1)


class Scheduler:
    """Chooses the thread that runs, and exchanges `idle` for the next input if there is none.

    The program's standard input becomes a new pipe, which gets the messages without `now`.
    """

    def __init__(self) -> None:
        self.now = 0.0
        self.waiters: list[Waiter] = []
        self.tasks = Tasks()
        self.polls = 0
        self.max_polls = POLLS_TO_DETECT
        self.inputs = os.fdopen(os.dup(0), "rb")
        self.unwritten = b""  # the part of the messages for which the pipe had no room
        self.reader, self.pipe = os.pipe()
        os.dup2(self.reader, 0)
        os.set_blocking(self.pipe, False)
        self.read_input()

    def wait(self, is_ready: Callable[[], object], seconds: float | None = None) -> None:
        """Let other threads run until `is_ready()` is true, or until the time is over."""
        if is_ready():
            return
        deadline = math.inf if seconds is None else self.now + seconds + LATE_SECONDS * (seconds > 0)
        if deadline <= self.now:
            self.polls += 1
            if self.polls > self.max_polls:
                self.max_polls = POLLS_OF_BUSY_LOOP
                deadline = self.now + PAUSE_SECONDS
        waiter = Waiter(is_ready, deadline)
        self.waiters.append(waiter)
        self.pass_turn()
        waiter.turn.acquire()

    def pass_turn(self) -> None:
        """Wake the first thread that can continue. The calling thread must then wait for its own turn, or end."""
        while True:
            real_select([], [1], [])  # a writer that waits for room in the output is not idle
            for waiter in self.waiters:
                if waiter.deadline <= self.now or waiter.is_ready():
                    self.waiters.remove(waiter)
                    waiter.turn.release()
                    return
            if self.unwritten and real_select([], [self.pipe], [], 0)[1]:
                self.unwritten = self.unwritten[os.write(self.pipe, self.unwritten) :]
            else:
                self.print_idle()
                self.read_input()

    def print_idle(self) -> None:
        unhandled = self.tasks.oldest_unhandled(self.now)
        for stream in (sys.stdout, sys.__stdout__, sys.stderr):
            if stream and not stream.closed:
                stream.flush()
        deadline = min(waiter.deadline for waiter in self.waiters)
        is_unread = bool(real_select([self.reader], [], [], 0)[0])
        idle = {"idle": None if deadline == math.inf else deadline, "unread": is_unread, "unhandled": unhandled}
        os.write(1, json.dumps(idle).encode() + b"\n")

    def read_input(self) -> None:
        message = json.loads(self.inputs.readline() or os._exit(0))
        self.now = message.pop("now")
        self.polls = 0
        if message:
            self.unwritten += json.dumps(message).encode() + b"\n"


def replace_clocks(scheduler: Scheduler) -> None:
    # Clocks differ by less than 1 ms. Otherwise `random.seed(time.time())` would give all nodes the same timeouts.
    epoch = EPOCH_SECONDS + random.getrandbits(10) / 2**20
    for name, start in (("time", epoch), ("monotonic", UPTIME_SECONDS), ("perf_counter", UPTIME_SECONDS)):
        setattr(time, name, lambda start=start: start + scheduler.now)
        setattr(time, f"{name}_ns", lambda start=start: round(start * 10**9) + round(scheduler.now * 10**9))
    vars(threading)["_time"] = vars(queue)["time"] = time.monotonic

    def sleep(seconds: float, /) -> None:
        if seconds < 0:
            raise ValueError("sleep length must be non-negative")
        scheduler.wait(lambda: False, seconds)

    vars(time)["sleep"] = sleep

    steady_names = ("MONOTONIC", "MONOTONIC_RAW", "BOOTTIME", "UPTIME", "UPTIME_RAW")
    steady_ids = {getattr(time, f"CLOCK_{name}", None) for name in steady_names}

    def read_by_id(real: Callable[[int], float], wall: Callable[[], float], steady: Callable[[], float]) -> object:
        def read(clock: int, /) -> float:
            if clock in steady_ids:
                return steady()
            if clock in (time.CLOCK_REALTIME, getattr(time, "CLOCK_TAI", None)):
                return wall()
            note_unsimulated(f"`time.clock_gettime({clock})`")
            return real(clock)

        return read

    vars(time)["clock_gettime"] = read_by_id(time.clock_gettime, time.time, time.monotonic)
    vars(time)["clock_gettime_ns"] = read_by_id(time.clock_gettime_ns, time.time_ns, time.monotonic_ns)


def replace_calendars(_: Scheduler) -> None:
    """Functions in C that take the present time by default do not call `time.time`."""
    clock, localtime, strftime, asctime = time.time, time.localtime, time.strftime, time.asctime
    # Like those, a `staticmethod` gets no `self` as a member of a class, such as `logging.Formatter.converter`.
    for name in ("gmtime", "localtime", "ctime"):
        real = getattr(time, name)
        setattr(time, name, staticmethod(lambda at=None, real=real: real(clock() if at is None else at)))
    vars(time)["strftime"] = staticmethod(lambda form, at=None: strftime(form, at or localtime(clock())))
    vars(time)["asctime"] = staticmethod(lambda at=None: asctime(at or localtime(clock())))

    # These types are immutable. With subclasses in their place, `datetime.max` would be no `datetime`.
    of_date, of_datetime = (gc.get_referents(vars(each))[0] for each in (datetime.date, datetime.datetime))
    of_date["today"] = classmethod(lambda cls: cls.fromtimestamp(clock()))
    of_datetime["now"] = classmethod(lambda cls, tz=None: cls.fromtimestamp(clock(), tz))
    of_datetime["utcnow"] = classmethod(lambda cls: cls.now(datetime.UTC).replace(tzinfo=None))


def replace_input(scheduler: Scheduler) -> None:
    def select_files(readers: Any, writers: Any, errors: Any, seconds: float | None = None, /) -> Any:
        scheduler.wait(lambda: any(real_select(readers, writers, errors, 0)), seconds)
        return real_select(readers, writers, errors, 0)

    class Input(io.FileIO):
        def readinto(self, buffer: Any) -> int | None:
            select_files([self], [], [])
            return super().readinto(buffer)

    class Selector(selectors.SelectSelector):
        _select = staticmethod(select_files)

    class Poller:
        """Stands for an object of `select.poll` or `select.epoll`, whose timeouts have a `unit` in seconds."""

        def __init__(self, real: Any, unit: float) -> None:
            self.real, self.unit = real, unit

        def poll(self, timeout: float | None = None, *more: Any, **options: Any) -> Any:
            events: list[tuple[int, int]] = []

            def is_ready() -> bool:
                events.extend(() if events else self.real.poll(0, *more, **options))  # an edge shows only once
                return bool(events)

            scheduler.wait(is_ready, None if timeout is None or timeout < 0 else timeout * self.unit)
            is_ready()
            return events

        def __getattr__(self, name: str) -> Any:
            return getattr(self.real, name)

        def __enter__(self) -> object:
            return self

        def __exit__(self, *_: object) -> None:
            self.real.close()

    def simulate_poller(create: Callable[..., Any], unit: float) -> Callable[..., Poller]:
        return lambda *arguments, **options: Poller(create(*arguments, **options), unit)

    def read(file: int, size: int, /, real: Callable[[int, int], bytes] = os.read) -> bytes:
        if file == 0 and os.get_blocking(0):
            select_files([0], [], [])
        return real(file, size)

    vars(os)["read"] = read
    vars(select)["select"] = select_files
    for name, unit in (("poll", 0.001), ("epoll", 1.0)):
        if hasattr(select, name):
            setattr(select, name, simulate_poller(getattr(select, name), unit))
    vars(selectors).update({name: Selector for name in vars(selectors) if name.removesuffix("Selector") in SELECTORS})
    sys.stdin = io.TextIOWrapper(io.BufferedReader(Input(0, closefd=False)), encoding="utf-8")


def replace_locks(scheduler: Scheduler) -> None:
    class Lock:
        def __init__(self) -> None:
            self.is_held = False

        def acquire(self, blocking: bool = True, timeout: float = -1) -> bool:
            if blocking:
                scheduler.wait(lambda: not self.is_held, None if timeout < 0 else timeout)
            was_free = not self.is_held
            self.is_held = True
            return was_free

        def release(self) -> None:
            if not self.is_held:
                raise RuntimeError("release unlocked lock")
            self.is_held = False

        def locked(self) -> bool:
            return self.is_held

        def __exit__(self, *_: object) -> None:
            self.release()

        __enter__ = acquire
        _at_fork_reinit = __init__

    # `RLock` and `SimpleQueue` have versions in Python, which use this lock.
    vars(threading).update(Lock=Lock, _allocate_lock=Lock, _CRLock=None)
    vars(queue)["SimpleQueue"] = vars(queue)["_PySimpleQueue"]


def replace_threads(scheduler: Scheduler) -> None:
    def start(function: Callable[[], object], **options: Any) -> object:
        def run() -> None:
            waiter.turn.acquire()
            try:
                function()
            finally:
                scheduler.pass_turn()

        waiter = Waiter(lambda: True)
        handle = _thread.start_joinable_thread(run, **options)
        scheduler.waiters.append(waiter)
        return handle

    def is_alive(thread: threading.Thread) -> bool:
        # A thread that has finished can still exist, while it waits for an input in `pass_turn`.
        return vars(threading)["_active"].get(thread.ident) is thread

    def join(thread: threading.Thread, timeout: float | None = None) -> None:
        if thread.ident is None or thread is threading.current_thread():
            raise RuntimeError("cannot join the current thread, or one that has not started")
        scheduler.wait(lambda: not is_alive(thread), timeout)

    def join_all() -> None:
        scheduler.wait(lambda: all(t.daemon or t is threading.main_thread() for t in threading.enumerate()))

    def report_and_exit(arguments: threading.ExceptHookArgs) -> None:
        threading.__excepthook__(arguments)
        if arguments.exc_type is not SystemExit:  # otherwise the node would go on without this thread, and pass
            exit_with_error()

    def report_main_and_exit(*exception: Any) -> None:
        sys.__excepthook__(*exception)
        exit_with_error()

    threading.excepthook, sys.excepthook = report_and_exit, report_main_and_exit
    vars(threading).update(_start_joinable_thread=start, _thread_shutdown=join_all)
    threading.Thread.is_alive, threading.Thread.join = is_alive, join  # type: ignore[assignment, method-assign]


def note_unsimulated(what: str, noted: set[str] = set()) -> None:  # noqa: B006
    """Tell the harness about something that the program uses, and that this file cannot simulate."""
    if what not in noted and NOTES:
        noted.add(what)
        with open(NOTES, "a", encoding="utf-8") as file:
            print(what, file=file)


def wrap_to_note_use(what: str, function: Callable[..., Any]) -> Callable[..., Any]:
    def note_and_call(*arguments: Any, **options: Any) -> Any:
        note_unsimulated(what)
        return function(*arguments, **options)

    return note_and_call


def watch_unsimulated() -> None:
    def audit(event: str, arguments: tuple[Any, ...]) -> None:
        if event in UNSIMULATED_EVENTS:
            note_unsimulated(UNSIMULATED_EVENTS[event])
        elif event == "open" and str(arguments[0]) in NAMES_OF_STDIN:
            note_unsimulated("stdin as a file")
        elif event == "import" and (package := arguments[0].partition(".")[0]) in OTHER_EVENT_LOOPS:
            note_unsimulated(f"`{package}`")

    sys.addaudithook(audit)
    for name in UNSIMULATED_FUNCTIONS.keys() & sys.modules.keys():
        watch_functions(sys.modules[name])


def watch_functions(module: Any) -> None:
    for name in UNSIMULATED_FUNCTIONS[module.__name__]:
        if hasattr(module, name):
            setattr(module, name, wrap_to_note_use(f"`{module.__name__}.{name}`", getattr(module, name)))


def seed_randomness(seed: str) -> None:
    source, real_seed = random.Random(seed), random.Random.seed

    def seed_generator(generator: random.Random, a: Any = None, version: int = 2) -> None:
        real_seed(generator, source.getrandbits(128) if a is None else a, version)

    random.Random.seed = seed_generator  # type: ignore[assignment, method-assign]
    vars(random)["seed"] = vars(random)["_inst"].seed
    vars(os)["urandom"] = vars(random)["_urandom"] = source.randbytes  # for `uuid` and `secrets`
    if hasattr(os, "getrandom"):
        vars(os)["getrandom"] = lambda size, flags=0: source.randbytes(size)
    random.seed()


if __name__ == "sitecustomize":
    os.environ["PYTHONPATH"] = os.environ["PYTHONPATH"].partition(os.pathsep)[2]
    seed_randomness(os.environ["QUORATE_SEED"])
    _scheduler = Scheduler()
    for _replace in (replace_clocks, replace_calendars, replace_input, replace_locks, replace_threads):
        _replace(_scheduler)
    _noted_selector = wrap_to_note_use("`multiprocessing`", RealSelector)
    _changes: dict[str, Callable[[Any], None]] = {
        **dict.fromkeys(UNSIMULATED_FUNCTIONS, watch_functions),
        "asyncio": _scheduler.tasks.watch_asyncio,
        "concurrent.futures.thread": _scheduler.tasks.watch_pools,
        # A child process needs real time, so a node that waits for it is not idle.
        "subprocess": lambda module: setattr(module, "_PopenSelector", RealSelector),
        "multiprocessing.connection": lambda module: setattr(module, "_WaitSelector", _noted_selector),
    }
    sys.meta_path.insert(0, ImportHooks(_changes))
    watch_unsimulated()
