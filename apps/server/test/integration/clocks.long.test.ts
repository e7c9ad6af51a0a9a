/** Key expiry in a group of server processes whose wall clocks are a year ahead for a while. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { RespValue } from '@rsl/fixtures/server/resp-reader.ts';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ServerGroup } from '../server-group.ts';

const ids = [1, 2, 3];
const monthSeconds = 30 * 86_400;
const yearMs = 365 * 86_400_000;

/** Loaded into each server. SIGUSR2 switches its clock between right and a year ahead. */
const clockScript = `
  const realNow = Date.now;
  let aheadMs = Number(process.env.CLOCK_AHEAD_MS ?? 0);
  Date.now = () => realNow() + aheadMs;
  process.on('SIGUSR2', () => {
    aheadMs = aheadMs === 0 ? ${yearMs} : 0;
    console.log(JSON.stringify({ event: aheadMs === 0 ? 'clock-right' : 'clock-ahead' }));
  });`;

let group: ServerGroup;

beforeEach(async () => {
  group = await ServerGroup.create(ids, '--timeout-ms', '60000');
  const script = join(group.folder, 'clock.cjs');
  writeFileSync(script, clockScript);
  vi.stubEnv('NODE_OPTIONS', `--require "${script}"`);
});

afterEach(() => group.destroy());

async function setClock(id: number, to: 'ahead' | 'right'): Promise<void> {
  group.server(id).signal('SIGUSR2');
  await group.server(id).waitForEvent(`clock-${to}`);
}

async function call(id: number, ...words: (string | number)[]): Promise<RespValue | undefined> {
  const client = await group.connect(id);
  return client.call(...words).finally(() => client.close());
}

const statusOf = (id: number) => group.server(id).call('node.status');
const alarmsOf = async (id: number): Promise<string[]> =>
  (await statusOf(id)).alarms.map(({ kind }) => kind);

/** Checks that a short time to live ends, and that the key `month` still has most of its own. */
async function expectCorrectExpiry(): Promise<void> {
  expect(await call(1, 'SET', 'short', 'x', 'PX', 100)).toBe('OK');
  // GET adds nothing to the log, so the leader must advance the time by itself.
  await expect.poll(() => call(1, 'GET', 'short')).toBeNull();
  const ttl = await call(1, 'TTL', 'month');
  expect(ttl).toBeGreaterThan(monthSeconds - 3_600);
  expect(ttl).toBeLessThanOrEqual(monthSeconds);
}

async function restartAll(): Promise<void> {
  await Promise.all(ids.map((id) => group.stop(id)));
  for (const id of ids) group.start(id);
}

test("keys expire on time while and after the leader's clock is a year ahead", async () => {
  await group.createGroup(...ids);
  expect(await call(1, 'SET', 'month', 'x', 'EX', monthSeconds)).toBe('OK');
  const leader = await vi.waitUntil(async () => (await statusOf(1)).leader, 20_000);
  await setClock(leader, 'ahead');
  expect(await call(leader, 'SET', 'during', 1)).toBe('OK');
  await expect.poll(() => alarmsOf(leader)).toEqual(['clock-skew']);
  await expectCorrectExpiry();

  await setClock(leader, 'right');
  await expect.poll(() => alarmsOf(leader)).toEqual([]);
  await expectCorrectExpiry();
  await restartAll();
  await expectCorrectExpiry();
});

test('reset-time repairs a group in which all clocks were a year ahead', async () => {
  vi.stubEnv('CLOCK_AHEAD_MS', String(yearMs));
  await group.createGroup(...ids);
  vi.stubEnv('CLOCK_AHEAD_MS', '0');
  expect(await call(1, 'SET', 'month', 'x', 'EX', monthSeconds)).toBe('OK');
  expect(await call(1, 'SET', 'expired', 'x', 'PX', 1)).toBe('OK');
  await expectCorrectExpiry();
  await Promise.all(ids.map((id) => setClock(id, 'right')));
  for (const id of ids) await expect.poll(() => alarmsOf(id)).toEqual(['time-ahead']);

  // Replicated time is frozen.
  expect(await call(1, 'SET', 'lock', 'x', 'PX', 1)).toBe('OK');
  expect((await group.runCli(1, 'members', 'list')).output).toMatch(/time-ahead: .*reset-time/);
  expect(await call(1, 'PTTL', 'lock')).toBe(1);

  const reset = await group.runCli(2, 'reset-time');
  expect(reset).toMatchObject({ exitCode: 0, stderr: '' });
  const { previousTimeMs, timeMs } = JSON.parse(reset.output);
  expect(previousTimeMs - timeMs).toBeGreaterThan(yearMs - 3_600_000);
  await expect.poll(() => call(1, 'EXISTS', 'lock', 'expired')).toBe(0);
  await expectCorrectExpiry();
  for (const id of ids) await expect.poll(() => alarmsOf(id)).toEqual([]);

  // Server 1 restarts from a snapshot, and the others replay the reset from their logs.
  expect(await call(1, 'SAVE')).toBe('OK');
  await restartAll();
  await expectCorrectExpiry();
  for (const id of ids) expect(await call(id, 'EXISTS', 'month', 'lock', 'expired')).toBe(1);
});
