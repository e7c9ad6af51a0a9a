/**
 * Node's timers, as they were before a test installed fake ones. A replica on fake timers would
 * hang, because nothing advances them while the test awaits a call.
 */
import { performance } from 'node:perf_hooks';
import { runInThisContext } from 'node:vm';
import { RslError } from '../errors/errors.ts';

/** A fake of @sinonjs/fake-timers, which Jest and Vitest use, has a `clock` with the originals. */
interface Fake {
  readonly clock?: Readonly<Record<string, unknown>>;
}

const originalOf = <T extends object>(value: T, name: string): T =>
  ((value as Fake).clock?.[`_${name}`] as T | undefined) ?? value;

/** A fake `now` is an own property of `performance`, and hides the method of its prototype. */
const performancePrototype = Object.getPrototypeOf(performance) as typeof performance;
const nowOwner = Object.hasOwn(performancePrototype, 'now') ? performancePrototype : performance;

/**
 * Use these instead of the globals wherever a call or a start waits for the callback. They are
 * methods of one object, so that the simulator can replace them.
 */
export const realTimers = {
  Date: originalOf(Date, 'Date'),
  /** The original `performance.now`. */
  nowMs: nowOwner.now.bind(performance),
  setTimeout: originalOf(setTimeout, 'setTimeout').bind(globalThis),
  /** The original `clearTimeout`. */
  clearTimeout: originalOf(clearTimeout, 'clearTimeout').bind(globalThis),
  /** The original `setInterval`. */
  setInterval: originalOf(setInterval, 'setInterval').bind(globalThis),
  /** The original `clearInterval`. */
  clearInterval: originalOf(clearInterval, 'clearInterval').bind(globalThis),
  setImmediate: originalOf(setImmediate, 'setImmediate').bind(globalThis),
  /** The original `queueMicrotask`. */
  queueMicrotask: originalOf(queueMicrotask, 'queueMicrotask').bind(globalThis),
  /** The original `process.nextTick`. */
  // oxlint-disable-next-line typescript/unbound-method -- It does not use `this`.
  nextTick: originalOf(process.nextTick, 'nextTick'),

  /** Resolves after the I/O events that are already queued. */
  yieldToEvents: (): Promise<void> => new Promise((resolve) => realTimers.setImmediate(resolve)),

  /** Resolves after `delayMs`, or rejects with the reason of `signal` when that aborts. */
  sleep: (delayMs: number, signal?: AbortSignal): Promise<void> =>
    new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const onAbort = (): void => {
        realTimers.clearTimeout(timer);
        reject(signal?.reason);
      };
      const timer = realTimers.setTimeout(() => {
        signal?.removeEventListener('abort', onAbort);
        resolve();
      }, delayMs);
      signal?.addEventListener('abort', onAbort, { once: true });
    }),
};

/** The mocks of `node:test` offer no way to reach the originals. */
const hasLoadedUnderMocks = [setTimeout, setInterval, setImmediate].some(({ name }) =>
  name.startsWith('bound #'),
);

/** Throws RSL_UNSUPPORTED_ENVIRONMENT if fake timers would make a replica or a client hang. */
export function checkRealTimers(): void {
  if (hasLoadedUnderMocks)
    throw new RslError(
      'RSL_UNSUPPORTED_ENVIRONMENT',
      'the @rsl packages were loaded after mock.timers.enable(), and so have no real timers; ' +
        'import them before you enable the mocks',
    );
  if ((process.nextTick as Fake).clock === undefined) return;
  // Jest fakes only a copy of `process`. Node's sockets use the one in the main context.
  if (runInThisContext('process.nextTick.clock') === undefined) return;
  throw new RslError(
    'RSL_UNSUPPORTED_ENVIRONMENT',
    "fake timers have replaced process.nextTick, without which Node's sockets never open; pass " +
      "them a toFake list without 'nextTick', such as { toFake: ['setTimeout', 'Date'] }",
  );
}
