import { isDeepStrictEqual } from 'node:util';
import { ApplicationError } from '@rsl/core';
import { describe, expect, test } from 'vitest';
import { defineMachine } from '../../src/index.ts';
import { absent, CallRecorder, definitionOf, withCopies } from '../../src/internal.ts';

// oxlint-disable-next-line typescript/no-explicit-any -- The states have random shapes.
type Any = any;

function randomOf(seed: number) {
  let x = Math.imul(seed + 1, 0x9e3779b1) || 1;
  return (bound: number): number => {
    x ^= x << 13;
    x ^= x >>> 17;
    x ^= x << 5;
    return (x >>> 0) % bound;
  };
}

const isObject = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isLeaf = (value: unknown) => value instanceof Date || value instanceof Uint8Array;

function childrenOf(value: Any): Any[] {
  if (isLeaf(value)) return [];
  if (value instanceof Map) return [...value].flat().filter(isObject);
  return (value instanceof Set ? [...value] : Object.values(value)).filter(isObject);
}

/** Makes a few random changes, each at the end of a random route. */
function mutate(state: Any, { allowsCycles, seed }: { allowsCycles: boolean; seed: number }): void {
  const random = randomOf(seed);
  const oneOf = (items: Any[]): Any => items[random(items.length)];
  const held: Any[] = [];
  const pick = (): Any => {
    let value = state;
    for (let depth = random(6); depth > 0; depth -= 1)
      value = oneOf([...childrenOf(value), ...(depth === 1 ? [value] : [])]) ?? value;
    held.push(value);
    return value;
  };
  const reaches = (from: Any, target: Any): boolean => {
    const seen = new Set([from]);
    for (const value of seen) for (const child of childrenOf(value)) seen.add(child);
    return seen.has(target);
  };
  for (let count = 1 + random(5); count > 0; count -= 1) {
    // An object that was reached earlier may have been moved or deleted since.
    const target = random(4) === 0 && held.length > 0 ? oneOf(held) : pick();
    const old = (): Any => {
      const value = random(2) === 0 ? pick() : oneOf(held);
      return allowsCycles || !reaches(value, target) ? value : random(9);
    };
    const value = (depth = 0): Any => {
      if (depth > 1) return oneOf([old, () => random(9)])();
      const inner = () => value(depth + 1);
      const created = oneOf([
        () => oneOf([random(9), undefined, null]),
        old,
        old,
        () => ({ a: inner(), b: inner() }),
        () => [inner(), inner(), inner()],
        () => new Map([[random(3), inner()]]),
        () => new Set([random(3), inner()]),
        () => new Date(random(9)),
        () => new Uint8Array(2),
      ])();
      if (isObject(created)) held.push(created);
      return created;
    };
    const key = () => (random(6) === 0 ? value(1) : oneOf([0, 1, 2, '1', NaN]));
    const index = () => random(target.length + 1);
    const name = () => oneOf(['a', 'b', 'c', '1']);
    let changes = [
      () => (target[name()] = value()),
      () => (target[name()] = value()),
      () => (target[name()] = random(9)),
      () => delete target[name()],
    ] as (() => unknown)[];
    if (target instanceof Date) changes = [() => target.setTime(random(99))];
    else if (target instanceof Uint8Array) changes = [() => (target[random(2)] = random(99))];
    else if (target instanceof Map || target instanceof Set)
      changes = [
        ...Array(4).fill(() =>
          target instanceof Map ? target.set(key(), value()) : target.add(key()),
        ),
        () => target.delete(oneOf([...target.keys(), 0])),
        () => random(3) === 0 && target.clear(),
      ];
    else if (Array.isArray(target))
      changes = [
        () => target.push(value()),
        () => target.push(value(), value()),
        () => target.unshift(value()),
        () => (target[index()] = value()),
        () => (target[target.length + 1] = value()),
        () => Reflect.deleteProperty(target, index()),
        () => held.push(...target.splice(index(), random(3), value()).filter(isObject)),
        () => held.push(...[target.pop(), target.shift()].filter(isObject)),
        () => target.reverse(),
        () => target.sort((a, b) => Number(isObject(a)) - Number(isObject(b))),
        () => target.copyWithin(index(), index()),
        () => (target.length = index()),
      ];
    oneOf(changes)();
  }
  if (random(6) === 0) throw new ApplicationError('UNDO', 'undo');
}

const commands = {
  mutate,
  spoil: (state: Any, { rows }: Any) => Object.assign((state.row = rows[0]), { n: 2 }),
  run: (state: Any, index: number) => handlers[index]?.(state),
};
let handlers: ((state: Any) => unknown)[] = [];

/** Runs a machine as a replay does. Release `v2` has the migration `migrate`. */
function start(state: () => object, migrate: (state: Any) => void = () => {}) {
  const v1 = defineMachine({ state, commands });
  const v2 = defineMachine({ state, commands, migrate: { 2: migrate } });
  const load = (id: string) => ({
    definition: definitionOf(id === 'v1' ? v1 : (v2 as Any)),
    kind: 'imported' as const,
  });
  const definition = withCopies(v1, { own: 'v1', ids: ['v1', 'v2'], load, store: async () => {} });
  const results = { isWanted: () => true, push() {}, recordError() {} };
  let calls: Any[] = [];
  let slot = 0;
  let release = 'v1';
  const group = {
    machine: definition.create() as Any,
    changes: undefined as Any,
    execute(invocations: { name: string; args: unknown }[], switchTo?: string): Any[] {
      const { machine } = group;
      const encoded = invocations.map((call) => Buffer.from(machine.codec.encodeCommand(call)));
      const offset = (i: number) => Buffer.concat(encoded.slice(0, i)).length;
      const context = { slot: ++slot, timeMs: 0, version: 1, memoryBytesMax: 2 ** 30 };
      const batch = { ...context, live: false, requestSnapshot() {}, session() {} };
      calls = [];
      if (switchTo !== undefined && machine.releases.switchTo(switchTo, batch) === undefined)
        release = switchTo;
      const bytes = Buffer.concat(encoded);
      const end = (i: number) => offset(i + 1);
      machine.execute({ ...batch, count: encoded.length, bytes, start: offset, end }, results);
      machine.endSlot(batch);
      return calls;
    },
    /** Returns the paths of each handler, as text. */
    run(...next: typeof handlers): string[][] {
      handlers = next;
      const recorded = group.execute(next.map((_, args) => ({ name: 'run', args })));
      return recorded.map(({ changed }) => changed.map((path: Any) => path.join('.')).sort());
    },
    async reload(): Promise<void> {
      const chunks = [...group.machine.save(1)].map((chunk) => Uint8Array.from(chunk));
      group.machine = definition.create();
      await group.machine.load(
        (async function* () {
          yield* chunks;
        })(),
      );
      group.machine.releases.activate(release);
      record();
    },
  };
  const record = () => {
    group.changes = new CallRecorder(group.machine, (call) => calls.push(call)).changes;
  };
  record();
  return group;
}

/** Knows the state only through the listed paths. */
function applyChange(mirror: { root: Any }, path: Any[], value: unknown): void {
  let [holder, key]: Any[] = [mirror, 'root'];
  for (const step of path) {
    [holder, key] = [holder instanceof Map ? holder.get(key) : holder[key], step];
    // A later call of the slot has replaced the holder, and lists that.
    if (!isObject(holder) || isLeaf(holder)) return;
  }
  if (value === absent && (holder instanceof Map || holder instanceof Set)) holder.delete(key);
  else if (value === absent) delete holder[key];
  else if (holder instanceof Map) holder.set(key, value);
  else if (holder instanceof Set) holder.add(key);
  else holder[key] = value;
}

/**
 * Copies `value` as a tree, so that a mirror gains nothing from objects that one copy shares. An
 * object that is a key becomes a text, and the order of keys is lost. Cycles end at `depth`.
 */
function toTree(value: Any, depth: number): Any {
  if (!isObject(value)) return value;
  if (isLeaf(value)) return structuredClone(value);
  if (depth === 0) return 'deep';
  const inner = (item: unknown) => toTree(item, depth - 1);
  if (Array.isArray(value)) return value.map(inner);
  if (value instanceof Map) return new Map([...value].map(([k, v]) => [inner(k), inner(v)]));
  if (value instanceof Set) return new Set([...value].map(inner));
  return Object.fromEntries(Object.entries(value).map(([key, item]) => [key, inner(item)]));
}

const seedCount = 60 * Number(process.env['RSL_PROPERTY_RUNS'] ?? 1);

test.each([false, true])(
  'a mirror equals the state after every slot; cycles: %s',
  async (allowsCycles) => {
    const depth = allowsCycles ? 5 : 12;
    for (let seed = 0; seed < seedCount; seed += 1) {
      const random = randomOf(seed);
      const nextArgs = () => ({ allowsCycles, seed: random(2 ** 30) });
      const migrationArgs = nextArgs();
      const group = start(
        () => ({ a: new Map(), b: [{}], c: { a: new Set() } }),
        (state) => mutate(state, migrationArgs),
      );
      const mirror = { root: undefined };
      for (let slot = 1; slot <= 30; slot += 1) {
        if (random(12) === 0 && slot > 1) await group.reload();
        const invocations = Array.from({ length: 1 + random(3) }, () => ({
          name: 'mutate',
          args: nextArgs(),
        }));
        for (const { changed, error } of group.execute(invocations, { 1: 'v1', 20: 'v2' }[slot])) {
          if (error !== undefined && error.code !== 'UNDO' && slot !== 20)
            throw Error(error.message);
          for (const path of changed.filter(({ length }: Any) => length <= depth)) {
            const value = group.changes.copy(path);
            applyChange(mirror, path, toTree(value, depth - path.length));
          }
        }
        const expected = toTree(group.machine.state, depth);
        if (!isDeepStrictEqual(mirror.root, expected))
          expect(mirror.root, `seed ${seed}, slot ${slot}`).toStrictEqual(expected);
      }
    }
  },
);

describe('the listed paths', () => {
  const rows = () => ({ rows: new Map([1, 2].map((id) => [id, { n: 0 }])), list: [] as Any[] });

  test('name only what has changed', () => {
    const paths = start(rows).run(
      (s) => [(s.rows.get(1).n += 1), (s.rows.get(1).n += 1), (s.rows.get(2).n = 0)],
      (s) => s.list.push({ n: 0 }, { n: 1 }),
      (s) => [(s.list[1].n = 5), s.list.shift()],
      (s) => [(s.tags = new Set()), s.tags.add('a')],
      (s) => s.tags.add('b'),
      (s) => s.rows.delete(2),
      (s) => s.rows.clear() + s.missing.field,
    );
    expect(paths).toEqual([
      ['rows.1.n'],
      ['list.0', 'list.1'],
      ['list'],
      ['tags'],
      ['tags.b'],
      ['rows.2'],
      [],
    ]);
  });

  test('include each present place of a shared object, also after a load', async () => {
    const group = start(rows);
    group.execute([], 'v1');
    group.run((s) => s.list.push(0, { row: s.rows.get(1) }));
    const change = (s: Any) => (s.rows.get(1).n += 1);
    expect(group.run(change)).toEqual([['list.1.row.n', 'rows.1.n']]);
    await group.reload();
    expect(group.run((s) => s.list.shift(), change)[1]).toEqual(['list.0.row.n', 'rows.1.n']);
    expect(group.run((s) => s.list.pop(), change)[1]).toEqual(['rows.1.n']);
  });

  test('stay few for a chain of shared objects, and short for a linked list', () => {
    const group = start(() => ({}));
    const [, [...chain] = [], , list] = group.run(
      (s) => {
        s.chain = s.end = { n: 0 };
        for (let i = 0; i < 30; i += 1) s.chain = [s.chain, s.chain];
      },
      (s) => (s.end.n = 1),
      (s) => {
        let head;
        for (let i = 0; i < 1_000; i += 1) head = { n: 0, next: head };
        s.head = head;
      },
      (s) => {
        for (let node = s.head; node !== undefined; node = node.next) node.n = 1;
      },
    );
    expect(chain).toContain('end.n');
    expect(chain.length).toBeLessThan(2_000);
    expect(list).toHaveLength(32);
  });

  test('are still complete after many moves', () => {
    const group = start(rows);
    const move = (s: Any) => {
      for (let i = 0; i < 3_000; i += 1) s.list = [s.rows.get(1)];
    };
    const paths = group.run(move, move, move, (s) => (s.rows.get(1).n = 1));
    expect(paths).toEqual([['list'], ['list'], ['list'], ['list.0.n', 'rows.1.n']]);
  });
});

test('a call is listed with its argument as it was before the handler changed it', () => {
  const args = { rows: [{ n: 1 }], at: new Date(5) };
  for (const given of [args, { rows: args.rows }]) {
    const [call] = start(() => ({})).execute([{ name: 'spoil', args: given }]);
    expect([call.args, call.result]).toEqual([given, { n: 2 }]);
  }
});
