/** `rsl export` writes the state in a backup as JSON, from which the state can be rebuilt. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { rsl } from '@rsl/fixtures/cli/run.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { encodeItem, endOfItems, saveState } from '@rsl/machine/src/values/state-codec.ts';
import { defineMachine, effect, startNode, timer } from '@rsl/node';
import { fromTaggedJson } from '@rsl/node/internal';
import { createSnapshot } from '@rsl/snapshot/offline';
import { expect, test } from 'vitest';

/** Returns a backup of a machine that has saved `chunks`. */
async function backupOf(chunks: Iterable<Uint8Array>): Promise<string> {
  const to = join((await TestGroup.create(0)).folder, 'backup');
  await createSnapshot({ to, group: 'default', data: chunks });
  return to;
}

const backupOfState = (state: unknown) => backupOf(saveState({ state, version: 1 }));
const exportedState = async (backup: string) => JSON.parse(await rsl('export', backup)).state;

test('prints the state, timers and effects of a running node', async () => {
  const machine = defineMachine({
    state: () => ({ orders: new Map<string, object>() }),
    migrate: { 2() {} },
    timers: { expire: timer<string>() },
    effects: { mail: effect<{ cents: bigint }>() },
    commands: {
      order({ orders }, id: string, { effects, now, timers }) {
        orders.set(id, { createdAt: now, updatedAt: now });
        timers.after(3_600_000).expire(id);
        effects.mail({ cents: 5n });
        return now;
      },
      expire() {},
    },
  });
  const { folder } = await TestGroup.create(0);
  const effects = { mail: () => Promise.reject(new Error('no mail server')) };
  await using node = await startNode({ machine, effects, dataDir: join(folder, 'data') });
  const now = await node.commands.order('a', patiently);
  const { location, slot } = await node.backup(join(folder, 'backups'), patiently);
  const date = { $date: now.toISOString() };
  expect(JSON.parse(await rsl('export', location))).toEqual({
    slot,
    time: expect.any(String),
    version: 2,
    work: [
      { id: 1, kind: 'timer', name: 'expire', args: 'a', dueAtMs: now.getTime() + 3_600_000 },
      { id: 2, kind: 'effect', name: 'mail', args: { cents: { $bigint: '5' } }, dueAtMs: +now },
    ],
    state: { orders: { $map: [['a', { createdAt: date, updatedAt: date }]] } },
  });

  await node.commands.order('b', patiently);
  await node.close();
  const outdated = rsl('export', join(folder, 'data/snapshots'));
  await expect(outdated).rejects.toThrow('use a new backup from `rsl backup`');
  await expect(rsl('export', join(folder, 'data'))).rejects.toThrow('is a data directory');
});

test('writes every kind of value so that it can be read back', async () => {
  const state = {
    primitives: [null, undefined, true, -0, Number.NaN, Infinity, 2 ** 60, 1.5, 2n ** 90n, -1n],
    texts: ['', '"\\\n', '\ud800', '\ufeffx', '😀'],
    '\ud800': { '\ud800': 1, 7: 2, ['__proto__']: 3 },
    empty: [[], {}, new Map(), new Set()],
    keys: new Map<unknown, unknown>([
      [{ a: 1 }, new Set([new Map([[1n, [[]]]])])],
      [undefined, null],
    ]),
    tags: [{ $map: [] }, { $ref: 1 }, { $a: 1, b: 2 }, { a: 1, $id: 2 }, { $object: { $date: 1 } }],
    binary: [Buffer.from('abc'), Float32Array.of(0.5, Number.NaN), BigInt64Array.of(-1n)],
    // Enough for many parts, each of which has its own numbers for property names.
    rows: Array.from({ length: 20_000 }, (_, i) => ({ [`k${i % 7}`]: i, at: new Date(i) })),
  };
  expect(fromTaggedJson(await exportedState(await backupOfState(state)))).toEqual(state);
});

test('writes an object that appears again as a reference', async () => {
  const shared = [{ name: 'a' }, [1], new Set(), Buffer.of(1), { $id: 'mine' }, {}];
  const state = { shared, again: [...shared], self: {} };
  state.self = state;
  expect(await exportedState(await backupOfState(state))).toEqual({
    $id: 0,
    shared: [
      { $id: 2, name: 'a' },
      { $id: 3, $array: [1] },
      { $id: 4, $set: [] },
      { $id: 5, $bytes: 'AQ==' },
      { $id: 6, $object: { $id: 'mine' } },
      { $id: 7 },
    ],
    again: [2, 3, 4, 5, 6, 7].map(($ref) => ({ $ref })),
    self: { $ref: 0 },
  });
});

test('writes the items of a state on disk, whether they were streamed or not', async () => {
  const row = { id: 1 };
  const items = ['first', [row, row], [row, row]];
  const header = { version: 1, slot: 1 };
  const streamed = [...saveState({ ...header, state: {} }), ...items.map(encodeItem), endOfItems];
  expect(await exportedState(await backupOf(streamed))).toEqual({
    saved: ['first', [{ $id: 1, id: 1 }, { $ref: 1 }], [{ $id: 3, id: 1 }, { $ref: 3 }]],
  });
  const collected = saveState({ ...header, state: { saved: ['first', row] } });
  expect(await exportedState(await backupOf(collected))).toEqual({ saved: ['first', row] });
  const cut = await backupOf(streamed.slice(0, -1));
  await expect(rsl('export', cut)).rejects.toThrow('the snapshot is incomplete');
});

test('refuses a damaged backup, and one of a byte-level machine', async () => {
  const foreign = await backupOf([Buffer.from('a format of its own')]);
  await expect(rsl('export', foreign)).rejects.toThrow("only the machine's own `load` can read it");
  const { location } = await createSnapshot({
    to: join(foreign, '../damaged'),
    group: 'default',
    data: saveState({ state: { text: 'x'.repeat(10_000) }, version: 1 }),
  });
  const bytes = readFileSync(location);
  bytes.writeUInt8(bytes.readUInt8(bytes.length >> 1) ^ 1, bytes.length >> 1);
  writeFileSync(location, bytes);
  await expect(rsl('export', location)).rejects.toThrow(location);
});

test('exports a state that is far larger than its heap, and deeper than its stack', async () => {
  const orders = Array.from({ length: 300_000 }, (_, id) => ({
    id,
    note: `${id}`.padEnd(200, '.'),
    lines: [{ count: 1 }],
  }));
  let list = {};
  for (let i = 0; i < 100_000; i += 1) list = { next: list };
  const backup = await backupOfState({ orders, index: new Set(orders), list });
  const args = ['--max-old-space-size=48', packagePath('rsl', 'dist/production/main.js')];
  const { stdout } = await promisify(execFile)(process.execPath, [...args, 'export', backup], {
    maxBuffer: 2 ** 28,
  });
  const { state } = JSON.parse(stdout);
  expect(state.orders).toHaveLength(orders.length);
  expect(state.orders.at(-1)).toEqual({ ...orders.at(-1), $id: state.index.$set.at(-1).$ref });
});
