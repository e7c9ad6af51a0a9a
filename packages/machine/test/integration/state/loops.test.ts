/** Commands that loop over many rows do what they do on plain data, with unchanged checksums. */
import assert from 'node:assert/strict';
import { inspect } from 'node:util';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';
import { toElementKey } from '../../../src/state/array-view.ts';
import { mix } from '../../../src/state/checksum.ts';

type Row = { id: number; n?: number; note?: string | null; tags?: number[] };

const length = 300;
const createRow = (id: number): Row => ({ id, n: id % 7, ...(id % 40 === 39 && { tags: [id] }) });
const createState = () => ({
  rows: Array.from({ length }, (_, id) => createRow(id)),
  byId: new Map(Array.from({ length }, (_, id) => [id, createRow(id)])),
  byName: Object.fromEntries(Array.from({ length }, (_, id) => [`row${id}`, createRow(id)])),
  chosen: new Set<Row>(),
});
type State = ReturnType<typeof createState>;

function start() {
  let body: (state: State) => unknown;
  const commands = { run: (state: State) => body(state) };
  const solo = new Solo(defineMachine({ state: createState, commands }).create());
  return { solo, command: (next: typeof body) => ((body = next), solo.commands.run()) };
}

/** Reads an element as a copy of a release does. */
const at = (rows: Row[], index: number): Row => Reflect.get(rows, toElementKey(rows, index));

const loops: ((state: State, k: number) => Row[])[] = [
  ({ rows }) => [...rows],
  ({ rows }) => rows.slice(),
  ({ rows }, k) => rows.filter(({ id, note }) => id % 50 !== k % 50 || note === null),
  ({ rows }) => Array.from({ length: rows.length }, (_, i) => at(rows, rows.length - 1 - i)),
  ({ rows }, k) => (rows.splice(k % 9, 1), rows.map((row) => row)),
  ({ byId }) => [...byId.values()],
  ({ byName }) => Object.values(byName),
];

const steps: ((row: Row, found: Row[], state: State) => unknown)[] = [
  (row) => (row.n = (row.n ?? 0) + 1),
  (row) => [delete row.n, row.n, 'n' in row, (row.note = null), Object.keys(row)],
  (row) => [delete row.n, (row.n = 1), JSON.stringify(row)],
  (row) => (row.tags ??= []).push(row.id),
  (row) =>
    [{ ...row }, row]
      .map((one) => Object.prototype.toString.call(one))
      .join(`,${Object.getPrototypeOf(row) === Object.prototype},`),
  (row) => Reflect.defineProperty(row, 'id', { value: row.id + 1 }),
  (row, _, { rows }) => [rows.indexOf(row), rows.push(row), rows.at(-1) === row],
  (row, _, { chosen }) => [chosen.has(row), chosen.add(row).size],
  (row, _, { byId }) => void byId.set(row.id, row),
  (_, found, state) => void (state.rows = found),
  (row, found, state) => void (state.rows = found.filter(({ id }) => id % 29 !== row.id % 29)),
  (row, found, state) => (state.rows = [...found.toReversed(), createRow(row.id)]).shift()?.id,
  (_, __, { rows }) => void rows.sort((a, b) => (a.n ?? 0) - (b.n ?? 0)),
  (_, __, { rows }) => rows.unshift(createRow(0)),
];

test('random loops act as on plain data, can be undone, and keep their checksums', async () => {
  let seed = 1;
  const random = (): number => (seed = mix(seed, 1)) >>> 8;
  const pick = <T>(items: T[], k: number): T => items[k % items.length] as T;
  const { command, solo } = start();
  const plain = createState();
  let checksum = 0;
  for (let round = 0; round < 200; round += 1) {
    const choices = Array.from({ length: 4 }, () => [random(), random(), random()] as const);
    const run = (state: State) =>
      choices.map(([loop, step, k]) => {
        const found = pick(loops, loop)(state, k);
        return pick(steps, step)(pick(found, k), found, state);
      });
    if (round % 4 === 0)
      await assert.rejects(
        command((state) => (run(state), assert.fail('undo'))),
        /undo/,
      );
    assert.deepEqual(await command(run), run(plain));
    checksum = mix(checksum, solo.machine.releases.slotChecksum);
    if (round % 20 === 19) assert.deepEqual(solo.machine.state, plain);
  }
  // Commit 1cecdd406 computes this number.
  expect(checksum).toBe(98_961_519);
});

test('the last row of a loop prints, and is refused, like the first', async () => {
  const { command, solo } = start();
  let kept: Row[] = [];
  await command(({ rows }) => {
    kept = [...rows];
    assert.equal(inspect(kept.at(-1)), inspect(createRow(length - 1)));
    assert.equal(inspect(kept.at(-1), { customInspect: false }), 'Proxy({})');
  });
  const row = kept[200] as Row;
  const keptError = 'an earlier call has kept';
  await expect(command(({ rows }) => [...rows, (row.n = 9)])).rejects.toThrow(keptError);
  await expect(command((state) => (state.rows = [...state.rows, row]))).rejects.toThrow(keptError);
  await expect(command(({ rows }) => Object.freeze([...rows][200]))).rejects.toThrow(
    'state.rows[200] is part of the state',
  );
  expect(solo.machine.state).toEqual(createState());
});
