import { expect, test } from 'vitest';
import { silentLogger } from '../ports/logger.ts';
import { WorkerHandle } from './worker-handle.ts';
import { serializeError } from './serialized-error.ts';
import type { RemoteEngine } from './remote-engine.ts';
import type { WorkerRequest } from './messages.ts';

function stage() {
  const orders: WorkerRequest['kind'][] = [];
  const lines: string[] = [];
  const ends: unknown[] = [];
  const logger = { ...silentLogger, error: (_: object, line: string) => void lines.push(line) };
  const link: WorkerHandle = new WorkerHandle(
    { post: ({ kind }) => void orders.push(kind), terminate: () => link.onExit() },
    logger,
  );
  const engine = {
    hasEnded: false,
    end: (error: unknown) => ends.push(error),
  } as unknown as RemoteEngine;
  return { ends, engine, lines, link, orders };
}

test('a thread that ends by itself ends the replica, once and with a reason', () => {
  const { ends, engine, lines, link } = stage();
  link.attachEngine(engine);
  link.onError(new Error('out of memory'));
  link.onExit();
  expect(ends).toMatchObject([{ code: 'RSL_ENGINE_FAILED', cause: { message: 'out of memory' } }]);
  expect(lines).toEqual(['the replica stops']);
});

test('also one that only goes, and one that goes before its engine is there', () => {
  const { ends, engine, link } = stage();
  link.onExit();
  link.attachEngine(engine);
  expect(ends).toMatchObject([{ code: 'RSL_ENGINE_FAILED' }]);
});

test('one that is told to close goes without a word', async () => {
  const { ends, engine, lines, link, orders } = stage();
  link.attachEngine(engine);
  const closed = link.close();
  link.onMessage({ kind: 'closed' });
  await closed;
  expect([ends, lines, orders]).toEqual([[], [], ['close']]);
  await link.close();
  expect(orders).toEqual(['close']);
});

test('what keeps it from starting is what its starter hears', async () => {
  const { link } = stage();
  link.onMessage({ kind: 'stopped', error: serializeError(new Error('no such disk')) });
  await expect(link.opened).rejects.toThrow('no such disk');
  await expect(link.running).rejects.toThrow('no such disk');
});
