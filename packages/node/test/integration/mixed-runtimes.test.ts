/** Member 1 has another runtime than the others. Nothing that they outvote may leave it. */
import { type MemberRuntime, MixedGroup } from '@rsl/fixtures/node/mixed-group.ts';
import { packagePath } from '@rsl/fixtures/paths.ts';
import { expect, test } from 'vitest';

const patiently = { timeout: 60_000, interval: 20 };

/** `store` keeps the value of `expression`, returns it, and passes it to an effect. */
const machineOf = (expression: string, head = '', fields = '') => ({
  'machine.js': `${head}
    import { defineMachine, effect } from '@rsl/node';
    export const machine = defineMachine({
      module: import.meta.url,
      state: () => ({ last: null }),
      effects: { reveal: effect() },
      commands: {
        store(state, input, { effects }) {
          effects.reveal((state.last = ${expression}));
          return state.last;
        },
      },
      queries: { last: (state) => state.last },
      ${fields}
    });`,
});

const storeOn = (group: MixedGroup, id: number, input: unknown, caller = 'node') =>
  group.on(
    id,
    `(node, { connect }) =>
      ${caller}.commands.store(${JSON.stringify(input)}, { timeoutMs: 60_000 })`,
  );
const lastOn = (group: MixedGroup, id: number) =>
  group.on(id, '(node) => node.queries.last(undefined, { timeoutMs: 60_000 })');

async function makeLeader(group: MixedGroup, id: number): Promise<void> {
  const lead = `async (node) => {
    if (node.status().state !== 'leader') await node.replica.campaign();
    return node.status().state;
  }`;
  await expect.poll(() => group.on(id, lead), patiently).toBe('leader');
}

/** Member 1 must stop, and `agreed` must be stored, and delivered by the effect. */
async function expectOutvoted(group: MixedGroup, agreed: unknown): Promise<void> {
  const reason = () => group.on(1, '(node) => node.status().reason?.code');
  await expect.poll(reason, patiently).toBe('RSL_DIVERGED');
  expect(await lastOn(group, 2)).toBe(agreed);
  await expect.poll(() => group.revealed, patiently).toContain(agreed);
}

async function statusOf(group: MixedGroup, id: number): Promise<string> {
  const args = [
    packagePath('rsl', 'dist/production/main.js'),
    'status',
    `--address=${group.members[id]}`,
  ];
  return (await group.app.exec(...args).catch((error) => error)).stdout;
}

const noon = Date.parse('2030-06-01T12:00+02:00');
const midnight = Date.parse('2030-06-03T00:00+02:00');
const [agreedDay, utcDay, berlinDay] = ['Sat Jun 01 2030', 'Sun Jun 02 2030', 'Mon Jun 03 2030'];

async function startWithBerlin(leader: number): Promise<MixedGroup> {
  const files = machineOf('new Date(input).toDateString()');
  const group = await MixedGroup.create((id) => ({
    files,
    env: id === 1 ? { TZ: 'Europe/Berlin' } : {},
  }));
  await makeLeader(group, leader);
  expect(await storeOn(group, 1, noon)).toBe(agreedDay);
  return group;
}

test.each([1, 2])(
  'a member in another time zone acknowledges no outvoted result (leader %i)',
  async (leader) => {
    const group = await startWithBerlin(leader);
    expect(await storeOn(group, 1, midnight)).toMatch(/^RSL_(DIVERGED|OUTCOME_UNKNOWN)$/);
    await expectOutvoted(group, utcDay);
    expect(group.revealed).not.toContain(berlinDay);
  },
);

test.each([1, 2])(
  'its reads, watches, effects and clients get none either (leader %i)',
  async (leader) => {
    const group = await startWithBerlin(leader);
    const observe = `async (node, { connect, reveal }) => {
    const watching = [node, connect()].map(async ({ queries, watch }) => {
      const read = async (consistency) => {
        for (;; await new Promise(setImmediate))
          reveal(await queries.last(undefined, { consistency }));
      };
      for (const consistency of ['linearizable', { atLeast: 1 }]) read(consistency).catch(() => {});
      const values = watch.last()[Symbol.asyncIterator]();
      await values.next();
      (async () => { for await (const day of values) reveal(day); })().catch(() => {});
    });
    await Promise.all(watching);
  }`;
    expect(await group.on(1, observe)).toBeUndefined();
    expect(await storeOn(group, 1, midnight, 'connect()')).toBe(utcDay);
    await expectOutvoted(group, utcDay);
    expect(new Set(group.revealed)).toEqual(new Set([agreedDay, utcDay]));
  },
);

test('`rsl status` says on every member that answers wait, and why', async () => {
  const group = await startWithBerlin(2);
  for (const id of [1, 3])
    await expect
      .poll(() => statusOf(group, id), patiently)
      .toMatch(/alarm locales-differ: .*time zone Europe\/Berlin.*Answers wait/);
});

/** Stands for a version of Node that escapes more of a URL's path, as Node 24 does. */
const newerNode = `
  Object.defineProperty(process.versions, 'v8', { value: '99.1.0' });
  const { get } = Object.getOwnPropertyDescriptor(URL.prototype, 'href');
  Object.defineProperty(URL.prototype, 'href', {
    get() { return get.call(this).replace('/caret', '/%5E'); },
  });`;

test('the first member on a newer Node acknowledges no outvoted result', async () => {
  const files = machineOf('new URL(input).href');
  const group = await MixedGroup.create(() => ({ files }));
  const [plain, caret] = ['https://example.com/plain', 'https://example.com/caret'];
  expect(await storeOn(group, 1, plain)).toBe(plain);
  await group.start(1, { files, preload: newerNode });
  expect(await lastOn(group, 1)).toBe(plain);
  expect(await storeOn(group, 1, caret)).toMatch(/^RSL_(DIVERGED|OUTCOME_UNKNOWN)$/);
  await expectOutvoted(group, caret);
  expect(new Set(group.revealed)).toEqual(new Set([plain, caret]));
});

test('nor does a member with another version of an external package', async () => {
  const withRates = (version: string, rate: number): MemberRuntime => ({
    files: {
      ...machineOf('input * rate', "import { rate } from 'rates';", "external: ['rates'],"),
      'node_modules/rates/package.json': JSON.stringify({
        name: 'rates',
        version,
        type: 'module',
        main: 'index.js',
      }),
      'node_modules/rates/index.js': `export const rate = ${rate};`,
    },
  });
  const group = await MixedGroup.create((id) =>
    id === 1 ? withRates('2.0.0', 3) : withRates('1.0.0', 2),
  );
  expect(await storeOn(group, 1, 0)).toBe(0);
  await expect
    .poll(() => statusOf(group, 2), patiently)
    .toMatch(/runtimes-differ: member 1 has rates 2\.0\.0, but this replica has rates 1\.0\.0\./);
  expect(await storeOn(group, 1, 10)).toMatch(/^RSL_(DIVERGED|OUTCOME_UNKNOWN)$/);
  await expectOutvoted(group, 20);
  expect(group.revealed).not.toContain(30);
});
