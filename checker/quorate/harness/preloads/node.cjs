// Puts a Node.js program on the clock of `quorate test`, with seeded random numbers. `--require` loads it.
//
// Simulated timers and the program's `process.stdin` do not keep the event loop alive. So Node.js emits `beforeExit`
// when the program has nothing left to do, which includes its promises and its operations on files.

"use strict";

const { AsyncResource } = require("node:async_hooks");
const crypto = require("node:crypto");
const fs = require("node:fs");
const { syncBuiltinESMExports } = require("node:module");
const os = require("node:os");
const { PassThrough } = require("node:stream");
const timers = require("node:timers");
const timerPromises = require("node:timers/promises");
const { promisify } = require("node:util");

const EPOCH_MS = 1_700_000_000_000; // `Date.now()` at the start of a run
const MAX_DELAY_MS = 2 ** 31 - 1;
const NAMES_OF_STDIN = [0, "/dev/stdin", "/dev/fd/0"];

const stdin = Object.assign(new PassThrough(), { fd: 0, ref: () => stdin, unref: () => stdin });
const pending = new Map(); // the timers by their ids, in the order in which they were set
let lastId = 0;
let now = 0; // in seconds
let message = null; // the input that the program has not got yet
let hasDroppedInput = false;

class Timeout {
  #id = ++lastId;
  #hasRef = true;
  #isCleared = false;

  constructor(callback, ms, args, repeats) {
    this.seconds = (ms >= 1 && ms <= MAX_DELAY_MS ? Math.trunc(ms) : 1) / 1000; // as in Node.js
    this.fire = AsyncResource.bind(() => {
      if (repeats) this.refresh();
      else pending.delete(this.#id);
      callback.apply(this, args);
    });
    this.refresh();
  }

  refresh() {
    if (this.#isCleared) return this;
    pending.delete(this.#id);
    this.due = now + this.seconds;
    pending.set(this.#id, this);
    return this;
  }

  close() {
    this.#isCleared = true;
    pending.delete(this.#id);
    return this;
  }

  ref() {
    this.#hasRef = true;
    return this;
  }

  unref() {
    this.#hasRef = false;
    return this;
  }

  hasRef() {
    return this.#hasRef;
  }

  [Symbol.toPrimitive]() {
    return this.#id;
  }

  [Symbol.dispose]() {
    this.close();
  }
}

function sleep(ms, value, { signal } = {}) {
  const { promise, resolve, reject } = Promise.withResolvers();
  const timer = new Timeout(resolve, ms, [value], false);
  const abort = () => {
    timer.close();
    const error = new Error("The operation was aborted", { cause: signal.reason });
    reject(Object.assign(error, { name: "AbortError", code: "ABORT_ERR" }));
  };
  if (signal?.aborted) abort();
  signal?.addEventListener("abort", abort);
  return promise.finally(() => signal?.removeEventListener("abort", abort));
}

function replaceTimers() {
  const clear = (timer) => void (timer instanceof Timeout ? timer : pending.get(Number(timer)))?.close();
  const functions = {
    setTimeout: (callback, ms, ...args) => new Timeout(callback, ms, args, false),
    setInterval: (callback, ms, ...args) => new Timeout(callback, ms, args, true),
    clearTimeout: clear,
    clearInterval: clear,
  };
  functions.setTimeout[promisify.custom] = sleep;
  Object.assign(globalThis, functions);
  Object.assign(timers, functions);
  timerPromises.setTimeout = sleep;
  timerPromises.scheduler.wait = (ms, options) => sleep(ms, undefined, options);
  timerPromises.setInterval = async function* (ms, value, options) {
    while (true) yield sleep(ms, value, options);
  };
  AbortSignal.timeout = (ms) => {
    const controller = new AbortController();
    functions.setTimeout(() => controller.abort(new DOMException("The operation timed out", "TimeoutError")), ms);
    return controller.signal;
  };
}

function replaceClocks() {
  const nanoseconds = () => Math.round(now * 1e9);
  Date.now = () => EPOCH_MS + Math.floor(nanoseconds() / 1e6);
  globalThis.Date = new Proxy(Date, {
    construct: (real, args, target) => Reflect.construct(real, args.length ? args : [real.now()], target),
    apply: () => new Date().toString(),
  });
  Date.prototype.constructor = Date;
  performance.now = () => nanoseconds() / 1e6;
  Object.defineProperty(performance, "timeOrigin", { value: EPOCH_MS });
  process.uptime = os.uptime = () => now;
  process.hrtime = ([seconds, rest] = [0, 0]) => {
    const elapsed = nanoseconds() - seconds * 1e9 - rest;
    return [Math.floor(elapsed / 1e9), elapsed % 1e9];
  };
  process.hrtime.bigint = () => BigInt(nanoseconds());
}

// These functions take the present time by default, and do not call the clocks above for it.
function replaceDefaultTimes() {
  if (globalThis.Temporal) {
    const { Now } = Temporal;
    Now.instant = () => Temporal.Instant.fromEpochMilliseconds(Date.now());
    Now.zonedDateTimeISO = (zone = Now.timeZoneId()) => Now.instant().toZonedDateTimeISO(zone);
    for (const kind of ["DateTime", "Date", "Time"]) {
      Now[`plain${kind}ISO`] = (zone) => Now.zonedDateTimeISO(zone)[`toPlain${kind}`]();
    }
  }
  const { mark, measure } = performance;
  performance.mark = (name, options) => mark.call(performance, name, { startTime: performance.now(), ...options });
  performance.measure = (name, start, end) => {
    const options = typeof start === "object" ? { ...start } : { start, end };
    if (options.start === undefined || options.duration === undefined) options.end ??= performance.now();
    return measure.call(performance, name, options);
  };
  const formats = Intl.DateTimeFormat.prototype;
  const { formatToParts } = formats;
  const { get } = Object.getOwnPropertyDescriptor(formats, "format");
  formats.formatToParts = function (date = Date.now()) {
    return formatToParts.call(this, date);
  };
  Object.defineProperty(formats, "format", {
    get() {
      return (date = Date.now()) => get.call(this)(date);
    },
  });
}

function seedRandomness(seed) {
  const stream = crypto.createCipheriv("aes-256-ctr", crypto.hash("sha256", seed, "buffer"), Buffer.alloc(16));
  const bytes = (size) => stream.update(Buffer.alloc(size));
  const deliver = (value, callback) => (callback ? process.nextTick(callback, null, value) : value);
  Math.random = () => bytes(6).readUIntBE(0, 6) / 2 ** 48;
  crypto.randomBytes = (size, callback) => deliver(bytes(size), callback);
  crypto.randomInt = (...args) => {
    const callback = typeof args.at(-1) === "function" ? args.pop() : undefined;
    const [min, max] = args.length > 1 ? args : [0, ...args];
    return deliver(min + Math.floor(Math.random() * (max - min)), callback);
  };
  crypto.randomUUID = crypto.webcrypto.randomUUID = () =>
    bytes(15)
      .toString("hex")
      .replace(/(.{8})(.{4})(.{3})(.{3})/, "$1-$2-4$3-8$4-");
  crypto.randomUUIDv7 &&= () =>
    Date.now().toString(16).padStart(12, "0").replace(/.{8}/, "$&-") + `-7${crypto.randomUUID().slice(15)}`;
  crypto.randomFillSync = (array, offset = 0, size = undefined) => {
    const unit = array.BYTES_PER_ELEMENT ?? 1;
    const length = size === undefined ? array.byteLength - offset * unit : size * unit;
    new Uint8Array(array.buffer ?? array, array.byteOffset, array.byteLength).set(bytes(length), offset * unit);
    return array;
  };
  crypto.randomFill = (...args) => deliver(crypto.randomFillSync(...args.slice(0, -1)), args.at(-1));
  crypto.webcrypto.getRandomValues = (array) => crypto.randomFillSync(array);
}

// Tells the harness about each thing that the program uses, and that this file cannot simulate.
function watchUnsimulated(file) {
  const noted = new Set();
  const note = (what) => {
    if (file && !noted.has(what)) fs.appendFileSync(file, `${what}\n`);
    noted.add(what);
  };
  const beforeCalls = (owner, names, before) => {
    for (const name of names) {
      owner[name] &&= new Proxy(owner[name], {
        apply(real, self, args) {
          before(name, self, args);
          return Reflect.apply(real, self, args);
        },
      });
    }
  };
  const watch = (owner, names, what, change = () => {}) =>
    beforeCalls(owner, names, (name, self) => {
      note(what ?? `\`${name}\``);
      change(self);
    });
  const noteStdin = (name, self, [source]) => NAMES_OF_STDIN.includes(source) && note("stdin as a file");
  beforeCalls(fs, ["open", "read", "readFile"].flatMap((name) => [name, `${name}Sync`]), noteStdin);
  beforeCalls(fs.promises, ["open", "readFile"], noteStdin);
  const [children, dgram, net] = ["child_process", "dgram", "net"].map((name) => require(`node:${name}`));
  const unref = (server) => server.unref(); // an open port would prevent `beforeExit`
  watch(net.Server.prototype, ["listen"], "sockets", unref);
  watch(dgram.Socket.prototype, ["bind"], "sockets", unref);
  watch(net.Socket.prototype, ["connect"], "sockets");
  watch(children.ChildProcess.prototype, ["spawn"], "child processes");
  watch(children, ["spawnSync", "execSync", "execFileSync"], "child processes");
  watch(Atomics, ["wait", "waitAsync"], "`Atomics.wait`");
  watch(fs, ["watch", "watchFile"]);
  watch(process, ["cpuUsage", "threadCpuUsage"]);
  watch(crypto, ["Key", "KeyPair", "Prime"].flatMap((name) => [`generate${name}`, `generate${name}Sync`]));
  watch(crypto.webcrypto.subtle, ["generateKey"]);
  process.on("worker", () => note("worker threads"));
}

const { readSync } = fs; // before it is watched
const chunk = Buffer.alloc(1 << 16);
let unread = Buffer.alloc(0);

function readInput() {
  while (!unread.includes("\n")) {
    const size = readSync(0, chunk);
    if (size === 0) process.exit(0);
    unread = Buffer.concat([unread, chunk.subarray(0, size)]);
  }
  const end = unread.indexOf("\n");
  const line = unread.toString("utf8", 0, end);
  unread = unread.subarray(end + 1);
  // Integers keep their text, because a number of JavaScript would round those with more than 53 bits.
  const exact = (_, value, { source }) => (Math.abs(value) >= 2 ** 53 && source ? JSON.rawJSON(source) : value);
  const { now: time, ...rest } = JSON.parse(line, exact);
  now = time;
  message = rest.body ? `${JSON.stringify(rest)}\n` : null;
}

// Does one of these, and leaves the rest for the next `beforeExit`: fire a timer, pass a message on, or end the answer.
function advance() {
  const next = pending.values().reduce((first, timer) => (first?.due <= timer.due ? first : timer), null);
  if (next && next.due <= now) {
    next.fire();
  } else if (message) {
    hasDroppedInput ||= stdin.destroyed;
    stdin.write(message);
    message = null;
  } else {
    const isUnread = stdin.readableLength > 0 || hasDroppedInput;
    writeOutput(`${JSON.stringify({ idle: next?.due ?? null, unread: isUnread })}\n`, readInput);
  }
}

// Whether Node.js would go on without the preload: the program still reads its input, or waits for a timer.
function isKeptAlive() {
  const reads = !stdin.destroyed && (stdin.readableFlowing || stdin.listenerCount("readable") > 0);
  return reads || pending.values().some((timer) => timer.hasRef());
}

const writeOutput = process.stdout.write.bind(process.stdout);

if (require("node:worker_threads").isMainThread) {
  process.env.NODE_OPTIONS = process.env.NODE_OPTIONS.replace(/^--require ".*?node\.cjs" ?/, "");
  Object.defineProperty(process, "stdin", { value: stdin });
  seedRandomness(process.env.QUORATE_SEED);
  replaceClocks();
  replaceDefaultTimes();
  replaceTimers();
  watchUnsimulated(process.env.QUORATE_UNSIMULATED);
  syncBuiltinESMExports();
  readInput();
  const emit = process.emit;
  process.emit = function (name, ...args) {
    if (name !== "beforeExit" || !isKeptAlive()) return emit.call(this, name, ...args);
    setImmediate(advance);
    return true;
  };
}
