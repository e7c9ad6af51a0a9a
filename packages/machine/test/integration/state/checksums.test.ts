/** Tests the checksum of a slot's writes and results. */
import { Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';
import { mixValue } from '../../../src/state/checksum.ts';

function createState() {
  const shared = { n: 1 };
  return {
    numbers: [1, -0, 0.5, Number.NaN, 2n ** 70n, null, undefined, true],
    sparse: Object.assign([1], { 2: 3 }),
    text: `${'x'.repeat(500)}\ud800`,
    map: new Map<unknown, unknown>([[shared, new Set([shared, 'a'])]]),
    large: new Map(Array.from({ length: 5_000 }, (_, i) => [i, i])),
    binary: [Buffer.from('abc'), new Float64Array([1, 2]).subarray(1), new ArrayBuffer(3)],
    date: new Date(5),
    bare: Object.assign(Object.create(null) as object, { a: 1 }),
  };
}
type State = ReturnType<typeof createState> & { stored?: unknown };
type Command = (state: State) => unknown;

/** Returns the checksum of a slot in which only `run` executes. */
async function checksumOf(run: Command, { isRestored = false } = {}): Promise<number> {
  const machine = defineMachine({ state: (): State => createState(), commands: { run } });
  const solo = new Solo(machine.create());
  if (isRestored) await solo.restoreFrom(new Solo(machine.create()));
  await solo.commands.run();
  return solo.machine.releases.slotChecksum;
}

const changes: [string, Command][] = [
  ['a number', (state) => (state.numbers[2] = 0.25)],
  [
    'the middle of a long string',
    (state) => (state.text = state.text.replace(/(?<=x{250})x/, 'y')),
  ],
  ['an entry of a large map', (state) => state.large.set(4_321, 0)],
  ['a byte', (state) => ((state.binary[0] as Buffer)[1] = 0)],
  ['a date', (state) => state.date.setTime(6)],
  ['a prototype', (state) => (state.bare = { a: 1 })],
  ['a shared reference', (state) => (state.map = new Map([[{ n: 1 }, new Set([{ n: 1 }, 'a'])]]))],
];

test('the checksums never change, because logs hold them', async () => {
  expect([
    await checksumOf((state) => void (state.stored = createState())),
    await checksumOf((state) => changes.forEach(([, change]) => change(state))),
    await checksumOf(createState),
  ]).toMatchInlineSnapshot(`
    [
      136632823,
      602327451,
      416645317,
    ]
  `);
});

test.each(changes)('a change to %s has a checksum, which a restore keeps', async (_, change) => {
  const run: Command = (state) => void change(state);
  expect(await checksumOf(run)).not.toBe(await checksumOf(() => {}));
  expect(await checksumOf(run, { isRestored: true })).toBe(await checksumOf(run));
});

test.each(changes)('%s counts in a new object, and in a result', async (_, change) => {
  const changed = createState();
  change(changed);
  const store = (value: State) => checksumOf((state) => void (state.stored = value));
  expect(await store(changed)).not.toBe(await store(createState()));
  expect(await checksumOf(() => changed)).not.toBe(await checksumOf(createState));
});

test('different results have different checksums, and a getter is not called', () => {
  const results = [0, 1, 0.5, 1n, '', 'a', 'b', true, null, undefined, [], [1], { a: { b: 2 } }];
  expect(new Set(results.map((result) => mixValue(0, result))).size).toBe(results.length);
  let calls = 0;
  mixValue(7, Object.defineProperty({}, 'a', { enumerable: true, get: () => (calls += 1) }));
  expect(calls).toBe(0);
});
