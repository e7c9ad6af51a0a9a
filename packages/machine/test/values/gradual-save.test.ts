/** A save writes the state as it was at the start, whatever commands do between its parts. */
import assert from 'node:assert/strict';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ImageStream } from '@rsl/core/internal';
import { defineMachine } from '../../src/define-machine.ts';
import { marksInMapMax, ObjectMarks } from '../../src/values/object-marks.ts';
import { SnapshotMap } from '../../src/values/snapshot-map.ts';
import { Derived, describeValue, load, save, startSave } from './fixture.ts';

/** A part ends after this string, so it makes a save pause in the middle of a small state. */
const padding = 'x'.repeat(64 * 1024);

type Table = SnapshotMap<number, unknown>;
type Fields = Record<string, unknown>;
interface Root {
  readonly first: unknown;
  readonly top: Fields;
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;

/** Changes a state at random. Like a handler, it keeps no objects between commands. */
class RandomCommands {
  readonly #root: Root;
  #seed: number;

  constructor(root: Root, seed: number) {
    this.#root = root;
    this.#seed = seed;
  }

  #below(limit: number): number {
    this.#seed = (Math.imul(this.#seed, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((this.#seed / 2 ** 32) * limit);
  }

  #childOf(parent: object): unknown {
    if (!(parent instanceof SnapshotMap)) {
      const isCollection = parent instanceof Map || parent instanceof Set;
      const children: unknown[] = isCollection ? [...parent.values()] : Object.values(parent);
      return children[this.#below(children.length)];
    }
    const way = parent.size > 100 ? 9 : this.#below(10);
    if (way === 0) return parent.values().next().value;
    if (way === 1) return [...parent][0]?.[1];
    if (way === 2) return [...parent.freeze()].at(-1)?.[1];
    return parent.get(this.#below(6));
  }

  #walk(): object {
    let object: object = this.#root.top;
    for (let steps = this.#below(9); steps > 0; steps -= 1) {
      const child = this.#childOf(object);
      if (isObject(child)) object = child;
    }
    return object;
  }

  #value(): unknown {
    const makers = [
      () => this.#below(1_000),
      () => this.#walk(),
      () => this.#walk(),
      () => ({ a: padding, b: { a: 1 } }),
      () => Object.freeze({ a: this.#walk(), b: [] }),
      () => Object.assign(new Derived(), { a: [padding, this.#walk()] }),
      () => new SnapshotMap([0, 1, 2, 3].map((key) => [key, { a: key }])),
      () => new Map([[{}, this.#walk()]]),
      () => [new Set(), new Date(0), Buffer.from('ab')],
    ];
    return makers[this.#below(makers.length)]?.();
  }

  #changeTable(table: Table): void {
    const choice = this.#below(20);
    if (choice === 0) table.clear();
    else if (choice < 5) table.delete(this.#below(6));
    else table.set(this.#below(6), this.#value());
  }

  run(): void {
    const target = this.#walk();
    const key = 'abc'.charAt(this.#below(3));
    const isRemoval = this.#below(6) === 0;
    if (target instanceof SnapshotMap) this.#changeTable(target as Table);
    else if (target instanceof Date) target.setTime(this.#below(1_000));
    else if (target instanceof Uint8Array) target[0] = this.#below(256);
    else if (target instanceof Map) target.set(key, this.#value());
    else if (target instanceof Set) target.add(this.#value());
    else if (Object.isFrozen(target)) return;
    else if (Array.isArray(target)) target.splice(0, isRemoval ? 1 : 0, this.#value());
    else if (isRemoval) Reflect.deleteProperty(target, key);
    else if (target !== this.#root.top && this.#below(20) === 0) Object.freeze(target);
    else (target as Fields)[key] = this.#value();
  }

  /** Adds enough keys to split a shard. */
  grow(): void {
    const table = this.#root.top['table'] as Table;
    for (let key = table.size + 6, end = key + 4_100; key < end; key += 1) table.set(key, key);
  }
}

function createRoot(first: unknown): Root {
  const shared = { a: 1 };
  const entries = [0, 1, 2, 3, 4, 5].map((key) => [key, { a: padding, b: {}, c: shared }] as const);
  return { first, top: { table: new SnapshotMap(entries), shared } };
}

type Step = 'commands' | 'grow' | 'start' | 'abandon' | 'advance first' | 'advance last';

interface OpenSave {
  readonly parts: ReturnType<typeof startSave>;
  readonly written: Uint8Array[];
  readonly bytes: Buffer;
  readonly description: string;
}

/**
 * Runs the same commands on two states. One is saved gradually. The other gives the expected
 * results, and is replaced with its own restored snapshot, which must make no difference.
 */
function checkSteps(
  seed: number,
  steps: readonly Step[],
  createFirst: () => unknown,
  stepWeight?: number,
): void {
  const live = createRoot(createFirst());
  let model = createRoot(createFirst());
  const saves: OpenSave[] = [];
  const advance = (open: OpenSave | undefined): void => {
    const part = open?.parts.next();
    if (open === undefined || part === undefined) return;
    if (part.done !== true) return void open.written.push(part.value);
    saves.splice(saves.indexOf(open), 1);
    const bytes = Buffer.concat(open.written);
    assert.equal(describeValue((load(bytes) as Root).top), open.description);
    assert(bytes.equals(open.bytes));
  };
  const runCommands = (round: number, count: number): void => {
    for (const root of [live, model]) {
      const commands = new RandomCommands(root, Math.imul(seed + round, 0x9e3779b1));
      for (let i = 0; i < count; i += 1) commands.run();
    }
  };
  runCommands(-1, 20);
  for (const [round, step] of ['start' as const, ...steps].entries()) {
    if (step === 'commands') runCommands(round, 8);
    else if (step === 'grow') for (const root of [live, model]) new RandomCommands(root, 0).grow();
    else if (step === 'abandon') saves.shift()?.parts.return();
    else if (step === 'advance first') advance(saves[0]);
    else if (step === 'advance last') advance(saves.at(-1));
    else if (saves.length < 2) {
      const bytes = save(model);
      saves.push({
        parts: startSave(live, stepWeight),
        written: [],
        bytes,
        description: describeValue(model.top),
      });
      advance(saves.at(-1));
      model = load(bytes) as Root;
    }
  }
  while (saves.length > 0) advance(saves[0]);
  assert.equal(describeValue(live.top), describeValue(model.top));
}

const stepsOf = (...others: Step[]) => {
  const common: Step[] = ['commands', 'commands', 'commands', 'advance first', 'advance last'];
  const step = fc.constantFrom<Step>(...common, ...common, 'start', 'start', 'abandon', ...others);
  return fc.array(step, { minLength: 10, maxLength: 30 });
};

test('a disturbed save has the bytes of an undisturbed one', () => {
  const property = fc.property(fc.nat(), stepsOf(), (seed, steps) =>
    checkSteps(seed, steps, () => 0),
  );
  fc.assert(property, { numRuns: 40 });
});

test('pauses within a part do not change the bytes', () => {
  const stepWeights = fc.integer({ min: 1, max: 200 });
  const property = fc.property(fc.nat(), stepsOf(), stepWeights, (seed, steps, stepWeight) =>
    checkSteps(seed, steps, () => 0, stepWeight),
  );
  fc.assert(property, { numRuns: 20 });
});

test('the pauses within a part reach the reader of the snapshot', async () => {
  const state = () => ({ items: Array.from({ length: 500 }, () => ({})) });
  const machine = defineMachine({ state, commands: { touch() {} } }).create({ checks: false });
  let pauses = 0;
  for await (const chunk of new ImageStream(Uint8Array.of(1), machine.save(1)))
    if (chunk.length === 0) pauses += 1;
  assert(pauses >= 5, `${pauses} pauses`);
});

test('a disturbed save is also exact while shards split', () => {
  const property = fc.property(fc.nat(), stepsOf(), (seed, steps) =>
    checkSteps(seed, ['grow', 'commands', 'start', 'grow', ...steps], () => 0),
  );
  fc.assert(property, { numRuns: 2 });
});

test('a disturbed save is also exact once the marks are kept in the objects', () => {
  const createFirst = () => Array.from({ length: marksInMapMax }, () => ({}));
  const property = fc.property(fc.nat(), stepsOf(), (seed, steps) =>
    checkSteps(seed, steps, createFirst),
  );
  fc.assert(property, { numRuns: 2 });
});

type Nested = { inner: { n: number } };

test.each<[string, (map: SnapshotMap<string, Nested>) => Nested | undefined]>([
  ['get', (map) => map.get('a')],
  ['values', (map) => [...map.values()][0]],
  ['entries', (map) => [...map][0]?.[1]],
  ['a frozen view', (map) => [...map.freeze()][0]?.[1]],
])('a save ignores changes to a value from %s, and to the rest of the root', (_, read) => {
  const state = { padding, map: new SnapshotMap([['a', { inner: { n: 1 } }]]), rest: [[1]] };
  const expected = save(state);
  const parts = startSave(state);
  const first = parts.next().value as Uint8Array;
  (read(state.map) as Nested).inner.n = 2;
  state.rest[0]?.push(2);
  expect(Buffer.concat([first, ...parts]).equals(expected)).toBe(true);
});

test('marks in objects are invisible, and separate for concurrent and later users', () => {
  const filler = Array.from({ length: marksInMapMax }, () => ({}));
  const createFull = (): ObjectMarks => {
    const marks = new ObjectMarks();
    for (const object of filler) marks.set(object, 0);
    return marks;
  };
  const objects = [{ a: 1 }, Object.freeze({ a: 1 }), Object.seal([1]), new Uint8Array(1)];
  const description = describeValue(objects);
  const [first, second] = [createFull(), createFull()];
  for (const object of objects) first.set(object, 7);
  expect(describeValue(objects)).toBe(description);
  Object.freeze(objects[0]);
  for (const object of objects) first.set(object, 9);
  expect(objects.map((object) => first.get(object))).toEqual([9, 9, 9, 9]);
  first.release();
  for (const marks of [second, createFull()]) {
    marks.set({}, 0);
    expect(objects.map((object) => marks.get(object) ?? 'none').join()).toBe('none,none,none,none');
  }
});

test('a save that fails or is abandoned stops copying values', () => {
  let copies = 0;
  class Counted {}
  // The class is not listed, so copying an instance reads its name for the error message.
  Object.defineProperty(Counted, 'name', { get: () => `Counted${(copies += 1)}` });
  const createMap = () => new SnapshotMap<number, unknown>([[1, padding]]);
  for (const end of ['return', 'fail']) {
    const [open, captured] = [createMap().set(2, padding), createMap()];
    for (const map of [open, captured]) map.set(3, new Counted());
    const parts = startSave([new SnapshotMap([[0, [padding, open, captured]]])]);
    parts.next();
    if (end === 'return') parts.return();
    else expect(() => [...parts]).toThrow(/state\[0]\.get\(0\)\[1]\.get\(3\) is an instance/);
    copies = 0;
    captured.get(3);
    expect(copies).toBe(0);
  }
});

test('an unsupported value fails the save, but not the command that reads it', () => {
  const map = new SnapshotMap([['a', { onChange: new Proxy({}, {}) }]]);
  const parts = startSave([padding, map]);
  parts.next();
  expect(map.get('a')).toBeDefined();
  expect(() => [...parts]).toThrow('state[1].get("a").onChange is a Proxy');
});
