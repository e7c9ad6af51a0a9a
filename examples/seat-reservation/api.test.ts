/** Tests the HTTP API on a single local node. */
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { RslError, startNode } from '@rsl/node';
import { createApi } from './api.ts';
import { theater } from './theater.ts';

async function startApi(context: TestContext) {
  const dataDir = mkdtempSync(join(tmpdir(), 'seats-'));
  const node = await startNode({ machine: theater, effects: { async sendEmail() {} }, dataDir });
  const app = createApi(node, 3_600_000);
  context.after(async () => {
    await Promise.all([node.close(), app.close()]);
    rmSync(dataDir, { recursive: true });
  });
  const post = async (url: string, body: object) =>
    (await app.inject({ method: 'POST', url, body })).statusCode;
  return { app, node, post };
}

await test('the status says whether to give up, correct the request or repeat it', async (t) => {
  const { node, post } = await startApi(t);
  const booking = { seat: 1, token: randomUUID(), email: 'anna@example.com' };
  assert.equal(await post('/bookings', booking), 409);
  assert.equal(await post('/holds', { ...booking, seat: 121 }), 400);
  assert.equal(await post('/holds', booking), 200);
  assert.equal(await post('/bookings', booking), 200);
  await node.close();
  t.mock.method(console, 'error', () => {});
  assert.equal(await post('/bookings', booking), 503);
});

await test('a caller that is refused in an overload learns when to retry', async (t) => {
  const { app } = await startApi(t);
  app.get('/refused', () => Promise.reject(new RslError('RSL_OVERLOADED', 'too many calls')));
  const { headers, statusCode } = await app.inject('/refused');
  assert.deepEqual([statusCode, headers['retry-after']], [503, '1']);
});

await test('a browser gets the seats, and then each change', async (t) => {
  const { app, post } = await startApi(t);
  const { body } = await fetch(`${await app.listen()}/seats`);
  const events = body?.pipeThrough(new TextDecoderStream()).getReader();
  assert.equal((await events?.read())?.value, 'data: {"held":[],"sold":[]}\n\n');
  await post('/holds', { seat: 7, token: randomUUID() });
  assert.equal((await events?.read())?.value, 'data: {"held":[7],"sold":[]}\n\n');
});
