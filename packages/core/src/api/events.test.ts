/** Tests the order of a replica's events, and what happens to failures that nobody handles. */
import { errorMonitor, once } from 'node:events';
import { inspect } from 'node:util';
import { expect, test, vi } from 'vitest';
import { RetiredError, RslError, StateMachineFailedError } from '../errors/errors.ts';
import { logStopReason, ReplicaEmitter, ReplicaEventQueue } from './events.ts';
import { realTimers } from '../system/real-timers.ts';
import { silentLogger } from '../system/silent-logger.ts';
import { systemClock } from '../system/system-clock.ts';

const up = { id: 2, up: true };
const error = new RslError('RSL_STORAGE_FAILED', 'the disk is gone');

/** `history` records listener calls and uncaught exceptions, in order. */
function createFixture(beforeAttach: (queue: ReplicaEventQueue) => void = () => {}) {
  const history: string[] = [];
  const deferred: (() => void)[] = [];
  const timers = new Set<() => void>();
  const everyMs = (_: number, tick: () => void) => {
    timers.add(tick);
    return () => void timers.delete(tick);
  };
  const clock = { ...systemClock, everyMs, defer: (run: () => void) => void deferred.push(run) };
  const queue = new ReplicaEventQueue(clock);
  beforeAttach(queue);
  let finishClose = (): void => {};
  const closing = new Promise<void>((resolve) => (finishClose = resolve));
  const replica = new (class extends ReplicaEmitter {
    close = (): Promise<void> => closing;
  })(queue, clock, { ...silentLogger, error: (_, message) => void history.push(message) });
  const flush = async (): Promise<void> => {
    const nextTick = vi.spyOn(realTimers, 'nextTick').mockImplementation((run) => {
      try {
        run();
      } catch (thrown) {
        history.push(`uncaught: ${(thrown as Error).message}`);
      }
    });
    for (const run of deferred.splice(0)) run();
    await Promise.resolve();
    nextTick.mockRestore();
  };
  return { queue, replica, history, flush, finishClose, deferred, timers };
}

test('calls listeners in event order, after the step that emitted the events', async () => {
  const { queue, replica, history, flush } = createFixture();
  replica.once('peer', ({ id }) => history.push(`peer ${id}`));
  replica.on('following', ({ leader }) => history.push(`following ${leader}`));
  const peer = once(replica, 'peer');
  queue.emit('peer', up);
  queue.emit('following', { leader: 2 });
  queue.emit('peer', up);
  expect(history).toEqual([]);
  await flush();
  expect(history).toEqual(['peer 2', 'following 2']);
  expect(await peer).toEqual([up]);
});

test('a listener that throws causes an uncaught exception, and later events arrive', async () => {
  const { queue, replica, history, flush } = createFixture();
  replica.on('error', () => {
    throw new Error('a bug');
  });
  replica.on('stopped', () => history.push('stopped'));
  queue.emit('stopped', { error });
  await flush();
  expect(history).toEqual(['uncaught: a bug', 'stopped']);
});

test('logs a listener that fails while the replica runs, and calls the others', async () => {
  const { queue, replica, history, flush } = createFixture();
  replica.on('peer', () => {
    throw new Error('a bug');
  });
  replica.on('peer', (): unknown => Promise.reject(new Error('another bug')));
  replica.on('peer', () => history.push('peer'));
  queue.emit('peer', up);
  await flush();
  expect(history).toEqual(['an event listener failed', 'peer', 'an event listener failed']);
});

test('the `stopped` event is emitted once, after `error`, and is the last event', async () => {
  const { queue, replica, history, flush } = createFixture();
  replica.ended.addEventListener('abort', () => history.push('ended'));
  for (const event of ['peer', 'error', 'stopped']) replica.on(event, () => history.push(event));
  queue.emit('peer', up);
  queue.emit('stopped', { error });
  queue.emit('peer', up);
  queue.emit('stopped', { error: undefined });
  await flush();
  expect(history).toEqual(['peer', 'ended', 'error', 'stopped']);
  expect(replica.ended.reason).toBe(error);
});

test('delivers stopped once to a listener added after the replica stopped', async () => {
  // A replica may stop while its owner is still setting up listeners.
  const { replica, history, flush } = createFixture((queue) =>
    queue.emit('stopped', { error: undefined }),
  );
  const removed = (): void => void history.push('removed');
  replica.on('stopped', () => history.push('before delivery'));
  await flush();
  for (const add of ['on', 'once', 'addListener', 'prependOnceListener'] as const)
    replica[add]('stopped', () => history.push(add));
  replica.on('stopped', removed).off('stopped', removed);
  expect(history).toEqual(['before delivery']);
  await flush();
  await flush();
  expect(history.slice(1)).toEqual(['on', 'once', 'addListener', 'prependOnceListener']);
});

test.each(['has closed', 'takes too long to close'])(
  'raises an unhandled failure once when the replica %s',
  async (when) => {
    const { queue, replica, history, flush, finishClose, deferred, timers } = createFixture();
    replica.ended.addEventListener('abort', () => history.push('ended'));
    queue.emit('stopped', { error });
    await flush();
    expect(history).toEqual(['ended']);
    if (when !== 'has closed') deferred.push(...timers);
    deferred.push(finishClose);
    await flush();
    expect(history).toEqual(['ended', 'uncaught: the disk is gone']);
    expect(timers.size).toBe(0);
  },
);

test('a listener for stopped handles a failure, which errorMonitor still sees', async () => {
  const { queue, replica, history, flush, finishClose } = createFixture();
  replica.on(errorMonitor, () => history.push('monitor'));
  replica.on('stopped', () => history.push('stopped'));
  queue.emit('stopped', { error });
  finishClose();
  await flush();
  expect(history).toEqual(['monitor', 'stopped']);
});

test('removal from the group is not a failure', async () => {
  const { queue, history, flush, finishClose, timers } = createFixture();
  queue.emit('stopped', { error: new RetiredError(2, [2, 3]) });
  finishClose();
  await flush();
  expect([history, timers.size]).toEqual([[], 0]);
});

test.each([
  () => JSON.parse('SECRET'),
  () => Promise.reject(Object.assign(new Error('rejected'), { request: 'SECRET' })),
])('the log omits the command that the exception of a state machine holds', async (execute) => {
  const cause: unknown = await Promise.resolve()
    .then(execute)
    .catch((thrown) => thrown);
  const logger = { ...silentLogger, error: vi.fn() };
  logStopReason(logger, new StateMachineFailedError(7, cause));
  const logged = inspect(logger.error.mock.calls, { depth: null });
  expect(logged).toContain('failed at slot 7');
  expect(logged).not.toContain('SECRET');
});
