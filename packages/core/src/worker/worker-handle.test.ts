/** Tests how WorkerHandle reports startup failures, crashes and clean exits. */
import { expect, test } from 'vitest';
import { silentLogger } from '../system/silent-logger.ts';
import { WorkerHandle } from './worker-handle.ts';
import { serializeError } from './serialized-error.ts';
import type { EngineProxy } from './engine-proxy.ts';
import type { MessageToEngine } from './messages.ts';

function createFixture() {
  const requests: MessageToEngine['kind'][] = [];
  const lines: string[] = [];
  const stopErrors: unknown[] = [];
  const logger = { ...silentLogger, error: (_: object, line: string) => void lines.push(line) };
  const handle: WorkerHandle = new WorkerHandle(
    { post: ({ kind }) => void requests.push(kind), terminate: () => handle.onExit() },
    { logger },
  );
  const engine = {
    isStopped: false,
    stopWith: (error: unknown) => stopErrors.push(error),
  } as unknown as EngineProxy;
  return { stopErrors, engine, lines, handle, requests };
}

test('stops the replica once, with the cause, when the thread crashes', () => {
  const { stopErrors, engine, lines, handle } = createFixture();
  handle.attachEngine(engine);
  handle.onError(new Error('out of memory'));
  handle.onExit();
  expect(stopErrors).toMatchObject([
    { code: 'RSL_ENGINE_FAILED', cause: { message: 'out of memory' } },
  ]);
  expect(lines).toEqual(['replica failed']);
});

test('stops the replica if the thread exits without an error before it is attached', () => {
  const { stopErrors, engine, handle } = createFixture();
  handle.onExit();
  handle.attachEngine(engine);
  expect(stopErrors).toMatchObject([{ code: 'RSL_ENGINE_FAILED' }]);
});

test('reports no error after a requested close', async () => {
  const { stopErrors, engine, lines, handle, requests } = createFixture();
  handle.attachEngine(engine);
  const closed = handle.close();
  handle.onMessage({ kind: 'closed' });
  await closed;
  expect([stopErrors, lines, requests]).toEqual([[], [], ['close']]);
  await handle.close();
  expect(requests).toEqual(['close']);
});

test('rejects opened and running with the startup error', async () => {
  const { handle } = createFixture();
  handle.onMessage({ kind: 'stopped', error: serializeError(new Error('no such disk')) });
  await expect(handle.opened).rejects.toThrow('no such disk');
  await expect(handle.running).rejects.toThrow('no such disk');
});
