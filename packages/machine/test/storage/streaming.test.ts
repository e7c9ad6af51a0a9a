/** Tests a store's `save`, `load`, `commit` and `close`, without a replica. */
import { withInternalOptions } from '@rsl/core/internal';
import { Readable } from 'node:stream';
import type { StoredPosition } from '@rsl/core';
import { ImageStream } from '@rsl/core/internal';
import { errorWith, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, onDisk, type Store } from '@rsl/machine';
import { describe, expect, test } from 'vitest';
import { FakeStore, storeWith } from '../fake-store.ts';

type Row = { id: number; text: string };
type Table = FakeStore & { rows: Row[] };
type Overrides = Partial<Pick<Store, 'load' | 'save'>> & ThisType<Table>;

const definition = defineMachine({
  state: onDisk<Table>(),
  commands: {
    edit({ rows }, text: string) {
      for (const row of rows) row.text = text;
    },
  },
  queries: { count: ({ rows }) => rows.length },
});

/** A table of `count` rows of about 1 KiB. `counts.views` is the number of open views. */
function table(
  count: number,
  overrides: Overrides = {},
  { comparesWholeSaves = false, isAsync = false } = {},
) {
  const counts = { views: 0, reads: 0, closes: 0, viewsAtClose: 0 };
  const commits: (StoredPosition & { rows: number })[] = [];
  function* view(rows: readonly Row[]): Generator<Row> {
    const copy = rows.map((row) => ({ ...row }));
    counts.views += 1;
    try {
      for (const row of copy) yield ((counts.reads += 1), row);
    } finally {
      counts.views -= 1;
    }
  }
  async function* slowView(rows: readonly Row[]): AsyncGenerator<Row> {
    for (const row of view(rows)) yield await Promise.resolve(row);
  }
  const store: Table = Object.assign(new FakeStore(), {
    rows: Array.from({ length: count }, (_, id) => ({ id, text: 'x'.repeat(1_000) })),
    commit: (position: StoredPosition) => commits.push({ ...position, rows: store.rows.length }),
    save: () => (isAsync ? slowView(store.rows) : view(store.rows)),
    async load(rows: AsyncIterable<Row>) {
      store.rows = [];
      for await (const row of rows) store.rows.push(row);
    },
    close: () => Object.assign(counts, { closes: counts.closes + 1, viewsAtClose: counts.views }),
    ...overrides,
  });
  const machine = definition.create(
    withInternalOptions({ comparesWholeSaves, store: () => store }),
  );
  const solo = new Solo(machine);
  /** Begins a save as a replica does. */
  const beginSave = () => new ImageStream(new Uint8Array(0), machine.save(1));
  return { beginSave, commits, counts, machine, solo };
}

async function readAll(chunks: AsyncIterable<Uint8Array>): Promise<Buffer> {
  const parts = [];
  for await (const chunk of chunks) parts.push(chunk);
  return Buffer.concat(parts);
}

async function* split(bytes: Uint8Array, size = 65_536, onChunk = (_offset: number): unknown => 0) {
  for (let offset = 0; offset < bytes.length; offset += size) {
    await onChunk(offset);
    yield bytes.subarray(offset, offset + size);
  }
}

const savedAs = (itemsOf: (rows: Row[]) => ReturnType<Store['save']>): Overrides => ({
  save() {
    return itemsOf(this.rows);
  },
});

function* stream<T>(items: Iterable<T>): Generator<T> {
  yield* items;
}

const invalidMachine = (text: string): Error => errorWith('RSL_INVALID_MACHINE', text);

describe.each([
  { isAsync: false, comparesWholeSaves: false },
  { isAsync: false, comparesWholeSaves: true },
  { isAsync: true, comparesWholeSaves: false },
  { isAsync: true, comparesWholeSaves: true },
])('a streaming save (async: $isAsync, comparesWholeSaves: $comparesWholeSaves)', (variant) => {
  test('holds the state of its own slot, while commands and another save run', async () => {
    const { beginSave, counts, solo } = table(300, {}, variant);
    const early = beginSave();
    await solo.commands.edit('later');
    const late = await readAll(beginSave());
    expect((await readAll(early)).equals(await readAll(table(300).beginSave()))).toBe(true);
    const { machine } = table(1);
    await machine.load(split(late, 7), 1);
    expect(machine.state.rows).toEqual(solo.machine.state.rows);
    expect(counts.views).toBe(0);
  });

  test.each([0, 1, 3])('releases its views if it is dropped after %i chunks', async (chunks) => {
    const { beginSave, counts } = table(300, {}, variant);
    const image = beginSave();
    for (let i = 0; i < chunks; i += 1) await image.next();
    expect(counts.views).toBeGreaterThan(0);
    await image.return();
    expect(counts.views).toBe(0);
  });

  test('releases its views if an item cannot be saved', async () => {
    const { beginSave, counts, machine } = table(300, {}, variant);
    Object.assign(machine.state.rows[200] as Row, { onChange() {} });
    const unsupported = errorWith('RSL_UNSUPPORTED_VALUE', 'item.onChange is a function');
    await expect(readAll(beginSave())).rejects.toEqual(unsupported);
    expect(counts.views).toBe(0);
  });

  test.each(['close', 'load'])('is released before a %s, and then fails', async (call) => {
    const { beginSave, counts, machine } = table(300, {}, variant);
    const image = beginSave();
    if (call === 'load') await machine.load(split(table(1).solo.save()), 1);
    else await Promise.all([machine.close?.(), machine.close?.()]);
    expect(counts).toMatchObject({ views: 0, viewsAtClose: 0, closes: call === 'close' ? 1 : 0 });
    await expect(readAll(image)).rejects.toEqual(errorWith('RSL_CLOSED', 'while it was being'));
  });
});

test('a save from disk reads only as far ahead as its reader', async () => {
  const { beginSave, counts } = table(5_000);
  const image = beginSave();
  for (let i = 0; i < 5; i += 1) await image.next();
  expect(counts.reads).toBeLessThan(500);
  await image.return();
});

test('a save of small items yields to its reader often', () => {
  const { machine } = table(0, { save: () => stream(Array.from({ length: 2_560 }, () => 0)) });
  expect([...(machine.save(1) as Iterable<Uint8Array>)].length).toBeGreaterThan(10);
});

describe('a save that reads the live state is discarded', () => {
  const live = savedAs(stream);
  const unstable = invalidMachine('two calls of `save` at the same slot yielded different items');

  test.each([3, 300])('if a command changes its %i rows before they are read', async (count) => {
    const { beginSave, solo } = table(count, live);
    const image = beginSave();
    await solo.commands.edit('later');
    await expect(readAll(image)).rejects.toEqual(unstable);
  });

  test.each([false, true])('if a command runs halfway through (async: %s)', async (isAsync) => {
    const { beginSave, solo } = table(300, isAsync ? savedAs((rows) => Readable.from(rows)) : live);
    const image = beginSave();
    for (let i = 0; i < 5; i += 1) await image.next();
    await solo.commands.edit('later');
    await expect(readAll(image)).rejects.toEqual(unstable);
  });

  test('even if only its last row changes, with the development checks', async () => {
    const { beginSave, machine } = table(300, live, { comparesWholeSaves: true });
    const image = beginSave();
    (machine.state.rows[299] as Row).text = 'later';
    await expect(readAll(image)).rejects.toEqual(unstable);
  });

  test.each<[string, (rows: Row[]) => Iterable<Row>]>([
    ['an array', (rows) => rows],
    ["an array's iterator", (rows) => rows.values()],
    ["a map's iterator", (rows) => new Map(rows.entries()).values()],
    ["a set's iterator", (rows) => new Set(rows).values()],
  ])('unless it returns %s, which the library copies', async (_, itemsOf) => {
    const overrides = savedAs(itemsOf);
    const { beginSave, solo } = table(300, overrides);
    const image = beginSave();
    await solo.commands.edit('later');
    const { machine } = table(0, overrides);
    await machine.load(split(await readAll(image)), 1);
    expect(machine.state.rows).toEqual(table(300).machine.state.rows);
  });
});

test('an iterator may reuse the memory of its items', async () => {
  const buffer = new Uint8Array(1);
  function* save() {
    for (const byte of [1, 2, 3]) yield buffer.fill(byte);
  }
  const { machine } = table(0);
  await machine.load(split(table(0, { save }).solo.save()), 1);
  expect(machine.state.rows).toEqual([1, 2, 3].map((byte) => Uint8Array.of(byte)));
});

test.each<[string, unknown]>([
  ['a single value', 5],
  ['a single value', 'text'],
  ['a single value', { total: 5 }],
  ['a single value', Uint8Array.of(1)],
  ['a promise', Promise.resolve([])],
])('refuses a save that returns %s: %o', (text, value) => {
  const { solo } = table(0, { save: () => value as never });
  expect(() => solo.save()).toThrow(invalidMachine(`\`save\` returned ${text}`));
});

describe('a load', () => {
  const source = table(5_000);
  source.solo.execute();
  const bytes = source.solo.save();
  const incomplete = { slot: 1, version: 1, history: 'incomplete load' };
  const isUnreadable = errorWith('RSL_QUERY_FAILED', 'has yet to load a snapshot');

  test('invalidates the stored position first, and commits as it goes', async () => {
    const { commits, machine } = table(2);
    await machine.load(split(bytes), 1);
    expect(commits).toEqual([
      { ...incomplete, rows: 2 },
      { ...incomplete, rows: expect.toSatisfy((rows: number) => rows > 2 && rows < 5_000) },
      { slot: 1, version: 1, history: undefined, rows: 5_000 },
    ]);
  });

  test('reads a chunk only after taking the earlier items, and hides its progress', async () => {
    const { machine, solo } = table(0);
    async function onChunk(offset: number): Promise<void> {
      if (offset === 0) return;
      expect(machine.state.rows.length).toBeGreaterThan(offset / 1_050 - 1);
      await expect(solo.queries.count()).rejects.toEqual(isUnreadable);
    }
    await machine.load(split(bytes, 1_000_000, onChunk), 1);
    expect(await solo.queries.count()).toBe(5_000);
  });

  const swallowing: Overrides = {
    async load(rows) {
      await Readable.from(rows)
        .toArray()
        .catch(() => {});
    },
  };
  const readingOne: Overrides = { load: (rows) => rows[Symbol.asyncIterator]().next() };
  test.each<[string, Overrides, Uint8Array]>([
    ['is incomplete', {}, bytes.subarray(0, 100_000)],
    ['is incomplete', {}, bytes.subarray(0, -4)],
    ['is incomplete', {}, Buffer.concat([bytes, Buffer.of(0)])],
    ['is incomplete', swallowing, bytes.subarray(0, 100_000)],
    ['did not read all items', readingOne, bytes],
    ['did not read all items', { load: (() => {}) as never }, bytes],
    ['the disk is full', { load: () => Promise.reject(new Error('the disk is full')) }, bytes],
  ])('that fails with "%s" leaves no valid state (%#)', async (text, overrides, input) => {
    const { commits, machine, solo } = table(2, overrides);
    await expect(machine.load(split(input), 1)).rejects.toThrow(text);
    expect(commits.at(-1)).toMatchObject(incomplete);
    await expect(solo.queries.count()).rejects.toEqual(isUnreadable);
  });

  test('of a foreign snapshot leaves the stored position alone', async () => {
    const { commits, machine } = table(2);
    const plain = new Solo(defineMachine({ state: () => ({}), commands: {} }).create());
    await expect(machine.load(split(plain.save()), 1)).rejects.toThrow('from a state in memory');
    expect(commits).toEqual([]);
  });

  test('ends before the machine is closed, and nothing can read the state afterwards', async () => {
    const { counts, machine, solo } = table(0);
    const onChunk = (): void => expect(counts.closes).toBe(0);
    await Promise.all([machine.load(split(bytes, 1_000_000, onChunk), 1), machine.close?.()]);
    expect(counts.closes).toBe(1);
    await expect(solo.queries.count()).rejects.toEqual(errorWith('RSL_QUERY_FAILED', 'has closed'));
    expect(() => solo.save()).toThrow(errorWith('RSL_CLOSED', 'is closed'));
  });
});

test('a commit that fails is a fault of the store, and not of the slot', () => {
  const commit = (): void => {
    throw new Error('disk full');
  };
  const machine = defineMachine({ state: onDisk(), commands: {} }).create(storeWith({ commit }));
  expect(() => new Solo(machine).execute()).toThrow(
    errorWith(
      'RSL_STORAGE_FAILED',
      'the store of the state has failed: disk full; repair the disk',
    ),
  );
});

test('a save first commits an offline edit, once', async () => {
  const { commits, machine, solo } = table(0);
  await machine.editOffline(({ rows }) => rows.push({ id: 0, text: '' }));
  solo.save();
  solo.save();
  expect(commits).toEqual([{ slot: 1, version: 1, history: undefined, rows: 1 }]);
});
