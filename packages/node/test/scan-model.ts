/** Compares the queries that get frozen copies of rows with plain data, and with views. */
import assert from 'node:assert';
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import type { TestApp } from '@rsl/fixtures/node/test-app.ts';
import { definitionOf } from '@rsl/machine/internal';
import { testMachine, withReleases } from '@rsl/node';
import { expect } from 'vitest';

export type Calls = Record<string, (argument?: unknown) => Promise<unknown>>;
type Handlers = Record<string, (state: unknown, argument: unknown) => unknown>;

export async function deploy(app: TestApp, source: string) {
  const { machine } = await app.deploy(`
    import { types } from 'node:util';
    import { ApplicationError, defineMachine } from '@rsl/node';
    ${source}`);
  const solo = new Solo((await withReleases(machine, app.dataDir)).create());
  return { machine, solo: solo as typeof solo & { commands: Calls; queries: Calls } };
}

/** Code that uses packages. `r` is a row, and `rows` an array of all rows. */
export interface Uses {
  readonly imports: string;
  /** Expressions that must have the same value on plain data. */
  readonly reads: readonly string[];
  /** Statements that must have the same outcome on views. */
  readonly writes: readonly string[];
}

const commands = `
  add(s, k) { for (let i = 0; i <= k % 3; i++) s.rows.set(s.next, make(s.next++)); },
  remove(s, k) { if (s.rows.size > 135) s.rows.delete(nth(s, k).id); },
  replace(s, k) { s.rows.set(nth(s, k).id, { ...nth(s, k), n: k }); },
  renew(s, k) { for (const id of s.rows.keys()) if ((id + k) % 2) s.rows.set(id, make(id)); },
  increment(s, k) { nth(s, k).n += 1; },
  deep(s, k) { nth(s, k).lines[0].count += 1; },
  deepest(s, k) { let o = nth(s, k).chain; while (o?.o) o = o.o; if (o) o.n = k; },
  tag(s, k) { nth(s, k).tags.unshift('t' + k); },
  reorder(s, k) { nth(s, k).tags.reverse(); s.list.reverse(); },
  date(s, k) { nth(s, k).at?.setTime(k); },
  field(s, k) { const r = nth(s, k), { n } = r; delete r.n; r.n = n; r[k % 5] = { k }; },
  shareRow(s, k) { s.list.push(nth(s, k)); s.chosen.add(nth(s, k + 1)); },
  shareChild(s, k) { nth(s, k).lines = nth(s, k + 5).lines; },
  shareOutside(s, k) { s.line = nth(s, k).lines[0]; s.box = { at: nth(s, k + 1).at }; },
  shareInList(s, k) { s.parts = [...s.parts.slice(-3), ...nth(s, k).lines]; },
  cycle(s, k) { if (k % 4 === 0) s.ring = s.list[k % 130].self = s.list[k % 130]; },
  filter(s, k) { s.list = s.list.filter((r, i) => i !== k % 130).concat(make(-k)); },
  viaOthers(s, k) {
    s.line.count += 7;
    s.box.at?.setTime(k);
    for (const line of s.parts) line.count += 1;
    for (const r of s.chosen) r.n += 1;
    s.list.at(-1).lines[0].count += 3;
  },
  fail(s, k) {
    const r = nth(s, k);
    r.tags.length = 0;
    s.line = nth(s, k + 1).lines[0];
    s.rows.delete(r.id);
    throw new ApplicationError('undone', 'undone');
  },`;

/** These give the same answer on plain data. */
const reads = `
  state: (s) => s,
  rows: (s) => [all(s), s.line, s.box, s.parts],
  text: (s) => JSON.stringify(all(s)),
  clone: (s) => structuredClone(s.list),
  identity: (s, k) => [pick(s, k) === nth(s, k), new Set(all(s).map((r) => r.lines)).size,
    all(s).filter((r) => r.lines.includes(s.line)).length],
  search: (s) => all(s).map((r) => [s.chosen.has(r), s.list.indexOf(r)]),
  inherit: (s, k) => Object.assign(Object.create(pick(s, k)), { n: 9 }).n,
  descriptor: (s, k) => Object.getOwnPropertyDescriptor(pick(s, k), 'n'),
  keptFunction: (s, k) => isFrozen(pick(s, k)),
  dates(s) { for (const r of all(s)) r.at?.setTime(+r.at + 5); return all(s).map((r) => r.at); },
  dateProperty: (s) => all(s).map(({ at }) => at && (at.mark ??= 1)),
  argument: (s, k) => (k.n += 1) + Number(s.chosen.has(pick(s, k.n))),
  sortOne: (s, k) => pick(s, k).lines.sort().length,
  refuse(s, k) { throw new ApplicationError('refused', 'refused', pick(s, k)); },`;

/** These give the same answer or error on views. */
const writes = [
  'r.n = 99',
  'r.tags.sort()',
  'r.lines.push(1)',
  'delete r.lines[0].count',
  'Object.assign(r, { x: 1 })',
  'Object.freeze(r)',
  'Object.seal(r.tags)',
  'Object.setPrototypeOf(r, null)',
  'Object.defineProperty(r, "n", { value: -7 })',
  's.list.map(Object.freeze)',
  'try { r.n = 99; } catch (error) { return error.code; }',
];

const queriesOf = (prefix: string, bodies: readonly string[]): string =>
  bodies
    .map((body, i) => `${prefix}${i}(s, k) { const rows = all(s), r = pick(s, k); ${body}; },`)
    .join('\n');

const sourceWith = (uses: Uses): string => `${uses.imports}
  const times = (length, create) => Array.from({ length }, (_, i) => create(i));
  const { isFrozen } = Object;
  const chain = (depth) => (depth === 0 ? { n: 0 } : { o: chain(depth - 1) });
  const make = (id) => ({
    id, n: 0, tags: ['b', 'a'], lines: [{ count: id }],
    ...(id % 3 === 0 && { at: new Date(id) }),
    ...(id % 4 === 0 && { chain: chain(4 + (Math.abs(id) % 5)) }),
    ...(id % 17 === 0 && { seen: new Set([id]) }),
  });
  const all = (s) => [...s.rows.values()];
  const pick = (s, k) => all(s)[k % s.rows.size];
  const nth = (s, k) => s.rows.get([...s.rows.keys()][k % s.rows.size]);
  export const machine = defineMachine({
    module: import.meta.url,
    state: () => ({
      rows: new Map(times(140, (id) => [id, make(id)])), list: times(130, make), next: 140,
      chosen: new Set(), line: { count: 0 }, box: {}, parts: [],
    }),
    commands: { ${commands} },
    queries: {
      ${reads}
      ${queriesOf(
        'read',
        uses.reads.map((code) => `return ${code}`),
      )}
      ${queriesOf('write', [...writes, ...uses.writes])}
      countViews: (s) => all(s).filter(types.isProxy).length,
    },
  });`;

const outcomeOf = async (run: () => unknown): Promise<unknown> => {
  try {
    return await run();
  } catch (error) {
    const { code, data, message } = error as Record<string, unknown>;
    return { code, data, message };
  }
};

export async function checkScans(app: TestApp, uses: Uses, firstSeed: number, steps: number) {
  const { machine, solo } = await deploy(app, sourceWith(uses));
  const definition = definitionOf(machine);
  const [onPlain, readPlain] = [definition.commands, definition.queries] as [Handlers, Handlers];
  const plain = (definition.state as () => unknown)();
  const onViews = (await testMachine(machine)) as unknown as { commands: Calls; queries: Calls };
  const { countViews: _, ...queries } = readPlain;
  let seed = firstSeed;
  const any = (n: number) => ((seed = (Math.imul(seed, 1664525) + 1013904223) >>> 0) >>> 8) % n;
  const oneOf = (table: object) => Object.keys(table)[any(Object.keys(table).length)] as string;
  const run = async (command: string, k: number): Promise<void> => {
    if (command !== 'fail') onPlain[command]?.(plain, k);
    for (const one of [solo, onViews]) await outcomeOf(() => one.commands[command]?.(k));
  };
  expect(await solo.queries['countViews']?.()).toBeLessThan(30);
  for (let step = 0; step < steps; step += 1) {
    const k = any(1_000);
    await run(oneOf(onPlain), k);
    for (const name of ['rows', oneOf(queries)]) {
      const n = any(1_000);
      const argument = () => (name === 'argument' ? { n } : n);
      const actual = await outcomeOf(() => solo.queries[name]?.(argument()));
      const expected = await outcomeOf(() =>
        name.startsWith('write')
          ? onViews.queries[name]?.(argument())
          : queries[name]?.(structuredClone(plain), argument()),
      );
      assert.deepStrictEqual(actual, expected, `${name} in step ${step} of seed ${firstSeed}`);
      if (name.startsWith('write')) expect(actual).toBeDefined();
    }
  }
  expect(solo.machine.state).toEqual(plain);
}
