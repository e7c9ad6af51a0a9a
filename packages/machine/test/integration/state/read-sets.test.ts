/** Tests that a watch is woken by every change of what it has read, and by no other write. */
import { Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, type ReadSet } from '@rsl/machine';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { readsMax } from '../../../src/state/read-sets.ts';

interface Row {
  n: number;
  note?: string;
  at: Date;
}

const createRow = (n: number): Row => ({ n, at: new Date(n) });
const createState = (rowCount: number) => ({
  rows: new Map(Array.from({ length: rowCount }, (_, n) => [n, createRow(n)])),
  list: Array.from({ length: 40 }, (_, n) => createRow(n)),
  tags: new Set<unknown>([1, 2]),
  byName: {} as Record<string, Row>,
  count: 0,
});
type State = ReturnType<typeof createState>;
type Body = (state: State) => unknown;

/** A machine whose command and query run whatever function the test passes. */
class Watched {
  readonly solo;
  #body: Body = () => {};

  constructor(rowCount: number) {
    const state = () => createState(rowCount);
    // The queries of the two releases give different results.
    const releaseOf = (release: number) =>
      defineMachine({
        state,
        commands: { run: (one) => void this.#body(one) },
        queries: { run: (one) => [release, this.#body(one)] },
      });
    this.solo = new Solo(withReleases(releaseOf(0), releaseOf(1)).create());
    this.solo.switchTo(0);
  }

  write(body: Body): Promise<void> {
    this.#body = body;
    return this.solo.commands.run();
  }

  evaluate(body: Body): string {
    const { machine } = this.solo;
    this.#body = body;
    const query = machine.codec.encodeQuery?.({ name: 'run' }) as Uint8Array;
    return Buffer.from(machine.query?.(query) as Uint8Array).toString('latin1');
  }

  watch(body: Body, bytesMax = Infinity): Watch {
    return new Watch(this, body, bytesMax);
  }

  notify(): void {
    Array.from(this.solo.machine.changes.notifyChanged());
  }
}

class Watch {
  readonly reads: ReadSet;
  body: Body;
  result = '';
  notifications = 0;
  readonly #watched: Watched;
  readonly #bytesMax: number;

  constructor(watched: Watched, body: Body, bytesMax: number) {
    this.reads = watched.solo.machine.changes.createReadSet(() => (this.notifications += 1));
    this.body = body;
    this.#watched = watched;
    this.#bytesMax = bytesMax;
    this.refresh();
  }

  refresh(): void {
    this.result = this.reads.record(() => this.#watched.evaluate(this.body));
    this.reads.commit(this.#bytesMax);
    this.notifications = 0;
  }

  async isWokenBy(write: Body): Promise<boolean> {
    this.refresh();
    await this.#watched.write(write);
    expect(this.notifications, 'notifications inside the slot').toBe(0);
    const { isStale } = this.reads;
    this.#watched.notify();
    expect(this.notifications).toBe(Number(isStale));
    return isStale;
  }
}

const row = ({ rows }: State, id: number): Row => rows.get(id) as Row;
const sumOf = (rows: Iterable<Row>): number => [...rows].reduce((sum, { n }) => sum + n, 0);
const sumOfRows = (count: number) => (state: State) =>
  sumOf(Array.from({ length: count }, (_, id) => state.rows.get(id) ?? createRow(0)));

test.each<[string, read: Body, unrelated: Body, related: Body]>([
  ['a field', (s) => row(s, 1).n, (s) => (row(s, 1).note = 'a'), (s) => (row(s, 1).n = 9)],
  ['a returned row', (s) => row(s, 1), (s) => (row(s, 2).n = 9), (s) => (row(s, 1).n = 9)],
  ['the keys of a row', (s) => row(s, 1), (s) => (row(s, 1).n = 1), (s) => (row(s, 1).note = 'a')],
  ['a value', (s) => row(s, 1).n, (s) => (row(s, 1).n = 1), (s) => s.rows.set(1, createRow(1))],
  ['a date', (s) => row(s, 1).at, (s) => row(s, 2).at.setTime(9), (s) => row(s, 1).at.setTime(9)],
  ['a missing key', (s) => s.tags.has(-0), (s) => s.tags.add('0'), (s) => s.tags.add(0)],
  ['a key', (s) => s.tags.has(1), (s) => s.tags.delete(2), (s) => s.tags.clear()],
  ['a size', (s) => s.rows.size, (s) => s.rows.set(1, createRow(0)), (s) => s.rows.delete(1)],
  ['a length', (s) => s.list.length, (s) => s.list.reverse(), (s) => s.list.pop()],
  ['an element', (s) => s.list[5], (s) => (s.list[4] = createRow(0)), (s) => s.list.shift()],
  ['a page', (s) => s.list.slice(0, 9), (s) => s.list.splice(9, 1), (s) => s.list.splice(8, 1)],
  ['no element', (s) => s.list[40], (s) => s.list.reverse(), (s) => s.list.push(createRow(0))],
  ['the last element', (s) => s.list.at(-1), (s) => (s.count = 1), (s) => s.list.push(row(s, 1))],
  ['5,000 rows', sumOfRows(5_000), (s) => (row(s, 5_000).n = 0), (s) => (row(s, 4_999).n = 0)],
  [
    'an object as a key',
    (s) => s.tags.has(row(s, 1)),
    (s) => s.tags.add(row(s, 2)),
    (s) => s.tags.add(row(s, 1)),
  ],
  [
    'one field many times',
    (s) => Array.from({ length: 5 * readsMax }, () => row(s, 1).n).length,
    (s) => (row(s, 2).n = 9),
    (s) => (row(s, 1).n = 9),
  ],
])('a watch that reads %s is woken only by its change', async (_, read, unrelated, related) => {
  const watch = new Watched(5_001).watch(read);
  expect([await watch.isWokenBy(unrelated), await watch.isWokenBy(related)]).toEqual([false, true]);
});

test('a splice wakes exactly the watches of the elements from its start on', async () => {
  const watched = new Watched(0);
  const watches = Array.from({ length: 40 }, (_, i) => watched.watch(({ list }) => list[i]));
  for (let start = 0; start < 40; start += 1) {
    await watched.write(({ list }) => list.splice(start, 0, createRow(0)));
    expect(watches.map(({ reads }) => reads.isStale)).toEqual(watches.map((_, i) => i >= start));
    for (const watch of watches) watch.refresh();
  }
});

test('a watch follows only its last query', async () => {
  const watch = new Watched(0).watch(({ tags }) => [tags.has('a'), tags.has('b')]);
  watch.body = ({ tags }) => [tags.has('b'), tags.has('c')];
  const woken: boolean[] = [];
  for (const key of 'abc') woken.push(await watch.isWokenBy(({ tags }) => tags.add(key)));
  expect(woken).toEqual([false, true, true]);
});

describe.each([
  ['has too many reads', readsMax, Infinity],
  ['has too little room', 100, 0],
])('a watch that %s', (_, rowCount, bytesMax) => {
  test('is coarse and small, and is woken only under the field that it has read', async () => {
    const watch = new Watched(rowCount).watch(({ rows }) => sumOf(rows.values()), bytesMax);
    expect([watch.reads.isCoarse, watch.reads.bytes < 1_000]).toEqual([true, true]);
    expect(await watch.isWokenBy((s) => s.list.push(row(s, 99)))).toBe(false);
    expect(await watch.isWokenBy((s) => (row(s, 1).note = 'a'))).toBe(true);
    // This row is now also under another field.
    expect(await watch.isWokenBy(({ list }) => ((list[40] as Row).n = 0))).toBe(true);
  });
});

test('a watch is polled if its query has read the clock', () => {
  const watched = new Watched(2);
  expect(watched.watch((s) => row(s, 1).at < new Date()).reads.isPolled).toBe(true);
  expect(watched.watch((s) => row(s, 1).at < new Date(0)).reads.isPolled).toBe(false);
});

const rowCount = 5_000;
type Operation = (state: State, a: number, b: number) => unknown;

const reads: Operation[] = [
  (s) => s.count,
  (s, a) => s.rows.get(a),
  (s, a) => sumOfRows(a)(s),
  (s, a, b) => Array.from({ length: a % 300 }, (_, i) => s.rows.get(b + i)?.at),
  (s) => [s.rows.size, sumOf(s.rows.values())],
  (s, a) => [...s.rows.keys()].slice(0, a % 50),
  (s, a) => s.list[a % 50],
  (s, a, b) => s.list.slice((a % 60) - 10, (b % 60) - 10),
  (s, a) => [s.list.at(-1 - (a % 5))?.n, a % 50 in s.list],
  (s, a) => s.list.findIndex((one) => one?.n === a),
  (s, a) => [s.tags.has(a), s.tags.has(s.rows.get(a))],
  (s) => [...s.tags],
  (s, a) => s.byName[`row ${a % 5}`]?.n,
  (s) => Object.keys(s.byName),
  (s, a) => structuredClone([s.rows.get(a), s.byName]),
];

const rowOr = (state: State, id: number): Row => state.rows.get(id) ?? createRow(id);
const writes: Operation[] = [
  (s) => (s.count += 1),
  (s, a, b) => (rowOr(s, a).n = b),
  (s, a, b) => rowOr(s, a).at.setTime(b),
  (s, a, b) => (b % 2 === 0 ? (rowOr(s, a).note = 'a') : delete rowOr(s, a).note),
  (s, a, b) => s.rows.set(a, createRow(b)),
  (s, a) => s.rows.delete(a),
  // Rows are shared, and moved.
  (s, a, b) => s.rows.set(a, rowOr(s, b)),
  (s, a, b) => (s.list.splice(b % 50, 0, rowOr(s, a)), s.rows.delete(a)),
  (s, a, b) => (s.list[b % 45] = rowOr(s, a)),
  (s, a) => s.rows.set(a, s.list.shift() ?? createRow(a)),
  (s, a, b) => ((s.list[a % 45] ?? createRow(0)).n = b),
  (s, a, b) => s.list.splice(a % 45, b % 3),
  (s, a) => (a % 2 === 0 ? s.list.pop() : s.list.push(createRow(a))),
  (s, a) => (a % 2 === 0 ? s.list.reverse() : (s.list.length = 30 + (a % 20))),
  (s, a) => Reflect.deleteProperty(s.list, a % 45),
  (s, a, b) => s.tags.add(b % 2 === 0 ? a : rowOr(s, a)),
  (s, a, b) => (b % 4 === 0 ? s.tags.clear() : s.tags.delete(a)),
  (s, a, b) => (s.byName[`row ${b % 5}`] = rowOr(s, a)),
  (s, a, b) => ((s.byName[`row ${a % 5}`] ?? createRow(0)).n = b),
  (s, a) => delete s.byName[`row ${a % 5}`],
];

test('every watch equals a fresh evaluation, whatever is written, loaded or deployed', async () => {
  const id = fc.oneof(fc.nat(3), fc.nat(60), fc.noBias(fc.nat(rowCount)));
  const bodyOf = (operations: Operation[]) =>
    fc.tuple(fc.noBias(fc.nat(operations.length - 1)), id, id);
  const run = (operations: Operation[], [index, a, b]: [number, number, number]) => {
    return (state: State) => operations[index]?.(state, a, b);
  };
  const kind = fc.constantFrom(...'write write write write write undo load deploy'.split(' '));
  const property = fc.asyncProperty(
    fc.array(fc.tuple(bodyOf(reads), fc.constantFrom(0, Infinity)), { minLength: 10 }),
    fc.array(fc.tuple(kind, fc.array(bodyOf(writes), { maxLength: 3 })), { minLength: 10 }),
    async (queries, steps) => {
      const watched = new Watched(rowCount);
      const { solo } = watched;
      const watches = queries.map(([body, bytesMax]) => watched.watch(run(reads, body), bytesMax));
      for (const [i, [step, bodies]] of steps.entries()) {
        const write = (state: State): void => {
          for (const body of bodies) run(writes, body)(state);
          if (step === 'undo') throw new Error('undone');
        };
        const [saved, { slot, timeMs }] = [step === 'load' ? solo.save() : undefined, solo];
        if (step === 'undo') await expect(watched.write(write)).rejects.toThrow('run');
        else await watched.write(write);
        if (step === 'deploy') solo.switchTo(i % 2);
        if (saved !== undefined) await solo.restoreFrom({ save: () => saved, slot, timeMs });
        watched.notify();
        for (const watch of watches) {
          if (watch.notifications > 0) watch.refresh();
          else expect(watch.result).toBe(watched.evaluate(watch.body));
        }
      }
    },
  );
  await fc.assert(property, { numRuns: 30 * Number(process.env['RSL_PROPERTY_RUNS'] ?? 1) });
});
