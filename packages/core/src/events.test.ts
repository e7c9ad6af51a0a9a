/** Tests ordering, error isolation and the final `stopped` event of ReplicaEventEmitter. */
import { expect, test } from 'vitest';
import { ReplicaEventEmitter } from './events.ts';
import { type Logger, silentLogger } from './ports/logger.ts';

/** `history` records listener calls and logged errors, in order. */
function createFixture() {
  const history: string[] = [];
  const deferred: (() => void)[] = [];
  const logger: Logger = {
    ...silentLogger,
    error: (fields, message) => {
      const { err, event } = fields as { readonly err: Error; readonly event: string };
      history.push(`${message}: ${event}, ${err.message}`);
    },
  };
  const events = new ReplicaEventEmitter(logger, (run) => deferred.push(run));
  const flush = (): void => {
    for (const run of deferred.splice(0)) run();
  };
  return { events, history, flush };
}

const up = { id: 2, up: true };

test('calls listeners in event order, after the step that emitted the events', () => {
  const { events, history, flush } = createFixture();
  events.on('peer', ({ id }) => history.push(`peer ${id}`));
  events.on('following', ({ leader }) => history.push(`following ${leader}`));
  events.emit('peer', up);
  events.emit('following', { leader: 2 });
  expect(history).toEqual([]);
  flush();
  expect(history).toEqual(['peer 2', 'following 2']);
});

test('logs a listener that throws and still calls the next one', async () => {
  const { events, history, flush } = createFixture();
  events.on('peer', () => {
    throw new Error('sync failure');
  });
  // An unhandled rejection would terminate the process.
  const rejected = Promise.reject(new Error('async failure'));
  events.on('peer', () => rejected as unknown as void);
  events.on('peer', () => history.push('called'));
  events.emit('peer', up);
  flush();
  await rejected.catch(() => undefined);
  expect(history).toEqual([
    'a listener threw: peer, sync failure',
    'called',
    'a listener threw: peer, async failure',
  ]);
});

test('lets a listener add and remove listeners', () => {
  const { events, history, flush } = createFixture();
  const late = (): void => void history.push('late');
  const removed = (): void => void history.push('removed');
  events.on('peer', () => {
    events.off('peer', removed);
    events.on('peer', late);
  });
  events.on('peer', removed);
  events.emit('peer', up);
  flush();
  expect(history).toEqual([]);
  events.emit('peer', up);
  flush();
  expect(history).toEqual(['late']);
});

test('emits stopped once and no event after it', () => {
  // A `stopped` listener may release resources that other listeners use.
  const { events, history, flush } = createFixture();
  events.on('peer', () => history.push('peer'));
  events.on('stopped', () => history.push('stopped'));
  events.emit('peer', up);
  events.emit('stopped', { error: undefined });
  events.emit('peer', up);
  events.emit('stopped', { error: undefined });
  flush();
  expect(history).toEqual(['peer', 'stopped']);
});

test('delivers stopped once to a listener added after the replica stopped', () => {
  // A replica may stop while its owner is still setting up listeners.
  const { events, history, flush } = createFixture();
  const late = (): void => void history.push('late');
  events.emit('stopped', { error: undefined });
  events.on('stopped', () => history.push('before delivery'));
  flush();
  expect(history).toEqual(['before delivery']);
  events.on('stopped', late);
  events.on('stopped', late);
  events.on('stopped', () => history.push('later'));
  expect(history).toHaveLength(1);
  flush();
  expect(history).toEqual(['before delivery', 'late', 'later']);
  events.on('peer', () => history.push('peer'));
  flush();
  expect(history).toHaveLength(3);
});
