/**
 * Replaces the functions through which a node reaches the operating system, so that production code
 * runs in a simulation as it is. A replacement acts only if a simulated process calls it. Any other
 * code, such as a test runner, gets the original behavior.
 *
 * Bun and Deno cannot replace a named import, so production code calls these functions through
 * their module's default export.
 */
import crypto from 'node:crypto';
import dns from 'node:dns';
import fs from 'node:fs';
import fsPromises from 'node:fs/promises';
import net from 'node:net';
import os from 'node:os';
import { performance as realPerformance } from 'node:perf_hooks';
import timers from 'node:timers/promises';
import threads from 'node:worker_threads';
import zlib from 'node:zlib';
import { jsRuntime, realTimers } from '@rsl/core/protocol';
import { toPosixPath } from './disk.ts';
import { currentProcess, type HostProcess } from './host.ts';
import { fileCalls, isSimulatedFile, onThreadPool, SimFileHandle } from './node-fs.ts';
import { createMessageChannel, type SimMessagePort, SimWriterThread } from './node-threads.ts';
import { SimInterval, SimTimer, sleep } from './node-timers.ts';
import { type ConnectOptions, SimServer, SimSocket } from './sockets.ts';

type AnyFunction = (...args: unknown[]) => unknown;
/** Takes the calling process, and then the arguments of the function that it replaces. */
type SimulatedCall = (process: HostProcess, ...args: never[]) => unknown;

interface Replacements {
  readonly owner: object;
  readonly calls: Readonly<Record<string, SimulatedCall>>;
  /** If given, a call is simulated only if this accepts its first argument. */
  readonly appliesTo?: (first: unknown) => boolean;
}

/** Converts the paths among the first `count` arguments of a call. */
const withPosixPaths =
  (call: SimulatedCall, count: number): SimulatedCall =>
  (process, ...args: unknown[]) => {
    const convert = (arg: unknown, i: number) =>
      i < count && typeof arg === 'string' ? toPosixPath(arg) : arg;
    return call(process, ...(args.map(convert) as never[]));
  };

const mapFileCalls = (wrap: (name: string, call: SimulatedCall) => [string, SimulatedCall]) =>
  Object.fromEntries(
    Object.entries(fileCalls).map(([name, call]) =>
      wrap(name, withPosixPaths(call, name === 'rename' || name === 'link' ? 2 : 1)),
    ),
  );

const promiseFileCalls = {
  ...mapFileCalls((name, call) => [
    name,
    (process, ...args) => onThreadPool(process, () => call(process, ...args)),
  ]),
  open: async (process: HostProcess, path: string, flags?: string | number) => {
    const fd = await onThreadPool(process, () => fileCalls.open(process, toPosixPath(path), flags));
    return new SimFileHandle(process, fd);
  },
};

/** Turns a synchronous call into one that takes a callback, and runs on the thread pool. */
const withCallback =
  (call: SimulatedCall): SimulatedCall =>
  (process, ...args) => {
    const finish = args.pop() as unknown as AnyFunction;
    onThreadPool(process, () => call(process, ...args)).then(
      (value) => finish(null, value),
      finish,
    );
  };

const timerCalls = {
  setTimeout: (process: HostProcess, run: AnyFunction, delayMs: number, ...args: unknown[]) =>
    new SimTimer(process, Math.max(1, delayMs || 0), () => run(...args)),
  setImmediate: (process: HostProcess, run: AnyFunction, ...args: unknown[]) =>
    new SimTimer(process, 0, () => run(...args)),
  setInterval: (process: HostProcess, run: AnyFunction, periodMs: number) =>
    new SimInterval(process, Math.max(1, periodMs), run),
};

const clearTimer = (_: HostProcess, timer: SimTimer): void => timer.close();

/** False on Deno, which freezes the module. A simulated node must then not compress snapshots. */
export const canSimulateZlib =
  Object.getOwnPropertyDescriptor(zlib, 'deflateRaw')?.configurable === true;

// The real thread pool would finish at a time that the seed does not determine.
const zlibCalls = {
  deflateRaw: withCallback((_, ...args: [Uint8Array]) => zlib.deflateRawSync(...args)),
  inflateRaw: withCallback((_, ...args: [Uint8Array]) => zlib.inflateRawSync(...args)),
};

const fixedReplacements: readonly Replacements[] = [
  {
    owner: fs,
    appliesTo: isSimulatedFile,
    calls: {
      ...mapFileCalls((name, call) => [`${name}Sync`, call]),
      writeFile: withCallback(withPosixPaths(fileCalls.writeFile, 1)),
      fdatasync: withCallback(fileCalls.fdatasync),
    },
  },
  { owner: fsPromises, appliesTo: isSimulatedFile, calls: promiseFileCalls },
  {
    owner: net,
    calls: {
      connect: (process, options: ConnectOptions | string) =>
        new SimSocket(process, (options as ConnectOptions).onread).connect(options),
      createServer: (process, ...args: AnyFunction[]) =>
        new SimServer(process, args.at(-1) as AnyFunction),
    },
  },
  // A seed must give the same run on every real system.
  { owner: os, calls: { platform: ({ host }) => host.platform } },
  {
    owner: dns,
    calls: {
      lookup: (process, name: string, _options: unknown, done: AnyFunction) =>
        process.host.network.lookUp(process, name, (error, ip) => done(error, ip, 4)),
    },
  },
  ...[globalThis, realTimers].flatMap((owner) => [
    { owner, calls: timerCalls },
    {
      owner,
      appliesTo: (timer: unknown) => timer instanceof SimTimer,
      calls: { clearTimeout: clearTimer, clearInterval: clearTimer, clearImmediate: clearTimer },
    },
  ]),
  { owner: realTimers, calls: { nowMs: (process) => process.nowMs() } },
  { owner: timers, calls: { setTimeout: sleep, setImmediate: (process) => sleep(process, 0) } },
  {
    owner: crypto,
    calls: {
      randomBytes: ({ host }, length: number) =>
        Buffer.from(Array.from({ length }, () => host.random.nextInt(256))),
      randomInt: ({ host }, first: number, end?: number) =>
        end === undefined ? host.random.nextInt(first) : first + host.random.nextInt(end - first),
    },
  },
  // The listeners of a simulated process, such as one that kills it, must not act on the real one.
  { owner: globalThis.process, calls: { once: () => globalThis.process } },
  { owner: zlib, calls: canSimulateZlib ? zlibCalls : {} },
  {
    owner: threads,
    calls: {
      Worker: (process, _entry: unknown, options: never) => new SimWriterThread(process, options),
      MessageChannel: createMessageChannel,
      receiveMessageOnPort: (_, port: SimMessagePort) => port.inbox.shift(),
      // No other thread could receive a broadcast.
      BroadcastChannel: () => ({ postMessage() {}, ref() {}, unref() {}, close() {} }),
    },
  },
  // The trace must not depend on the real runtime, and no real file or thread is involved.
  {
    owner: jsRuntime,
    calls: {
      listLibraries: () => [],
      describe: ({ host }) => host.runtimeName,
      checkCanSyncFiles() {},
      workerEntryOf: (_, file: URL) => file,
    },
  },
  {
    owner: Atomics,
    calls: {
      notify({ threadWakers }) {
        for (const wake of threadWakers) wake();
      },
    },
  },
];

const performanceCalls = { now: (process: HostProcess) => process.nowMs() };

/** A test's fake timers may have replaced the global `performance`, but not the module's. */
export const listReplacements = (): readonly Replacements[] => [
  ...fixedReplacements,
  ...[...new Set([performance, realPerformance])].map((owner) => ({
    owner,
    calls: performanceCalls,
  })),
];

/** Returns a function that undoes the replacement. */
function replace({ appliesTo, owner }: Replacements, name: string, call: SimulatedCall) {
  const original: unknown = Reflect.get(owner, name);
  if (typeof original !== 'function') return () => {};
  const callerOf = (args: unknown[]): HostProcess | undefined => {
    if (appliesTo?.(args[0]) === false) return undefined;
    const process = currentProcess();
    if (process !== undefined || appliesTo === undefined) return process;
    throw new Error(`${name} was called on a simulated object, but not by a simulated process`);
  };
  const replacement = new Proxy(original, {
    apply(target, self, args: never[]): unknown {
      const process = callerOf(args);
      return process === undefined ? Reflect.apply(target, self, args) : call(process, ...args);
    },
    construct(target, args: never[], newTarget): object {
      const process = callerOf(args);
      if (process === undefined) return Reflect.construct(target, args, newTarget) as object;
      return call(process, ...args) as object;
    },
  });
  const descriptor = Object.getOwnPropertyDescriptor(owner, name);
  Object.defineProperty(owner, name, { value: replacement, configurable: true, writable: true });
  return (): void => {
    // Leave the function alone if other code, such as fake timers, has set it in the meantime.
    if (Reflect.get(owner, name) !== replacement) return;
    if (descriptor === undefined) Reflect.deleteProperty(owner, name);
    else Object.defineProperty(owner, name, descriptor);
  };
}

let runCount = 0;
let undoSteps: readonly (() => void)[] = [];

/** Simulates the system calls of `HostProcess`es until `run` has settled. Runs may overlap. */
export async function withSimulatedSystem<T>(run: () => Promise<T>): Promise<T> {
  if (runCount++ === 0) {
    undoSteps = listReplacements().flatMap((set) =>
      Object.entries(set.calls).map(([name, call]) => replace(set, name, call)),
    );
  }
  try {
    return await run();
  } finally {
    if (--runCount === 0) for (const undo of undoSteps) undo();
  }
}
