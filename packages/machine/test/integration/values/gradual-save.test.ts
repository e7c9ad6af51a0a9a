/** A save writes the state as it was at the start, whatever commands do between its parts. */
import assert from 'node:assert/strict';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import {
  describeValue,
  load,
  runCommand,
  save,
  startSave,
  track,
} from '@rsl/fixtures/machine/values.ts';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ImageStream } from '@rsl/core/internal';
import { defineMachine } from '../../../src/define-machine.ts';
import { copyOf } from '../../../src/state/view.ts';

/** A part ends after this string, so it makes a save pause in the middle of a small state. */
const padding = 'x'.repeat(64 * 1024);

type Table = Map<number, unknown>;
type Fields = Record<string, unknown>;
interface Root {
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
    if (!(parent instanceof Map)) {
      const children: unknown[] =
        parent instanceof Set ? [...parent.values()] : Object.values(parent);
      return children[this.#below(children.length)];
    }
    const way = parent.size > 100 ? 9 : this.#below(10);
    if (way === 0) return parent.values().next().value;
    if (way === 1) return [...parent][0]?.[1];
    if (way === 2) return [...parent.keys()].at(-1);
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
      () => ({ a: this.#walk(), b: [] }),
      () => Object.assign(Object.create(null), { a: [padding, this.#walk()] }),
      () => new Map([0, 1, 2, 3].map((key) => [key, { a: key }])),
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
    if (target instanceof Map) this.#changeTable(target as Table);
    else if (target instanceof Date) target.setTime(this.#below(1_000));
    else if (target instanceof Uint8Array) target[0] = this.#below(256);
    else if (target instanceof Set) target.add(this.#value());
    else if (Array.isArray(target)) target.splice(0, isRemoval ? 1 : 0, this.#value());
    else if (isRemoval) Reflect.deleteProperty(target, key);
    else (target as Fields)[key] = this.#value();
  }

  /** Adds enough keys for the map to be saved in several steps. */
  grow(): void {
    const table = this.#root.top['table'] as Table;
    for (let key = table.size + 6, end = key + 4_100; key < end; key += 1) table.set(key, key);
  }
}

function createRoot(): Root {
  const shared = { a: 1 };
  const entries = [0, 1, 2, 3, 4, 5].map((key) => [key, { a: padding, b: {}, c: shared }] as const);
  return { top: { table: new Map(entries), shared } };
}

type Step = 'commands' | 'grow' | 'start' | 'abandon' | 'advance first' | 'advance last';

interface OpenSave {
  readonly parts: ReturnType<typeof startSave>;
  readonly written: Uint8Array[];
  readonly bytes: Buffer;
  readonly description: string;
}

/**
 * Runs the same commands on two states. One is tracked and saved gradually. The other gives the
 * expected results, and is replaced with its restored snapshot, which must make no difference.
 */
function checkSteps(seed: number, steps: readonly Step[], stepWeight?: number): void {
  const live = track(createRoot());
  let model = createRoot();
  const saves: OpenSave[] = [];
  const advance = (open: OpenSave | undefined): void => {
    const part = open?.parts.next();
    if (open === undefined || part === undefined) return;
    if (part.done !== true) {
      open.written.push(part.value);
      return;
    }
    saves.splice(saves.indexOf(open), 1);
    const bytes = Buffer.concat(open.written);
    assert.equal(describeValue((load(bytes) as Root).top), open.description);
    assert(bytes.equals(open.bytes));
  };
  const runOnBoth = (command: (root: Root) => void): void => {
    runCommand(live, command);
    command(model);
  };
  const runCommands = (round: number, count: number): void => {
    for (let i = 0; i < count; i += 1) {
      const commandSeed = Math.imul(seed + 32 * round + i, 0x9e3779b1);
      runOnBoth((root) => new RandomCommands(root, commandSeed).run());
    }
  };
  runCommands(-1, 20);
  for (const [round, step] of ['start' as const, ...steps].entries()) {
    if (step === 'commands') runCommands(round, 8);
    else if (step === 'grow') runOnBoth((root) => new RandomCommands(root, 0).grow());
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
  assert.equal(describeValue((live.read(copyOf, Infinity) as Root).top), describeValue(model.top));
}

const stepsOf = (...others: Step[]) => {
  const common: Step[] = ['commands', 'commands', 'commands', 'advance first', 'advance last'];
  const step = fc.constantFrom<Step>(...common, ...common, 'start', 'start', 'abandon', ...others);
  return fc.array(step, { minLength: 10, maxLength: 30 });
};

test('a disturbed save has the bytes of an undisturbed one', async () => {
  const property = fc.property(fc.nat(), stepsOf(), (seed, steps) => checkSteps(seed, steps));
  await fc.assert(property, { numRuns: 40 });
});

test('pauses within a part do not change the bytes', async () => {
  const stepWeights = fc.integer({ min: 1, max: 200 });
  const property = fc.property(fc.nat(), stepsOf(), stepWeights, (seed, steps, stepWeight) =>
    checkSteps(seed, steps, stepWeight),
  );
  await fc.assert(property, { numRuns: 20 });
});

test('the pauses within a part reach the reader of the snapshot', async () => {
  const state = () => ({ items: Array.from({ length: 500 }, () => ({})) });
  const machine = defineMachine({ state, commands: { touch() {} } }).create();
  new Solo(machine).switchTo();
  let pauses = 0;
  for await (const chunk of new ImageStream(Uint8Array.of(1), machine.save(1)))
    if (chunk.length === 0) pauses += 1;
  assert(pauses >= 5, `${pauses} pauses`);
});

test('a disturbed save is also exact while a map grows', async () => {
  const property = fc.property(fc.nat(), stepsOf(), (seed, steps) =>
    checkSteps(seed, ['grow', 'commands', 'start', 'grow', ...steps]),
  );
  await fc.assert(property, { numRuns: 2 });
});

type Nested = { inner: { n: number } };

test.each<[string, (map: Map<string, Nested>) => Nested | undefined]>([
  ['get', (map) => map.get('a')],
  ['values', (map) => [...map.values()][0]],
  ['entries', (map) => [...map][0]?.[1]],
  ['a copy of the map', (map) => new Map(map).get('a')],
])('a save ignores changes to a value from %s, and to the rest of the root', (_, read) => {
  const state = { padding, map: new Map([['a', { inner: { n: 1 } }]]), rest: [[1]] };
  const expected = save(state);
  const tracker = track(state);
  const parts = startSave(tracker);
  const first = parts.next().value as Uint8Array;
  runCommand(tracker, ({ map, rest }: typeof state) => {
    (read(map) as Nested).inner.n = 2;
    rest[0]?.push(2);
  });
  expect(Buffer.concat([first, ...parts]).equals(expected)).toBe(true);
  expect(tracker.read(copyOf, Infinity)).toMatchObject({ rest: [[1, 2]] });
});

test('a save of a machine holds the state of its own slot, while commands run', async () => {
  const machine = defineMachine({
    state: () => ({ map: new Map<number, { text: string }>() }),
    commands: {
      fill({ map }) {
        for (let i = 0; i < 200; i += 1) map.set(i, { text: 'x'.repeat(1_000) });
      },
      change({ map }) {
        for (const value of map.values()) value.text = 'changed';
        map.set(-1, { text: 'added' }).delete(199);
      },
    },
  });
  const solo = new Solo(machine.create());
  await solo.commands.fill();
  const before = solo.save();
  const parts = solo.machine.save(1) as Generator<Uint8Array>;
  const first = parts.next().value as Uint8Array;
  await solo.commands.change();
  expect(Buffer.concat([first, ...parts]).equals(before)).toBe(true);
  expect(solo.save().equals(before)).toBe(false);
});
