/** Tests the limits on the results of a slot, and the sizing of multicalls by their cost. */
import { ApplicationError } from '@rsl/core';
import { clock } from '@rsl/fixtures/core/cluster.ts';
import { errorWith, MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { describe, expect, test } from 'vitest';
import { forEachCall, kindOf, multicallHeader } from '../../../src/codec/multicall-format.ts';
import { ValueListWriter } from '../../../src/codec/value-lists.ts';
import { packTokens } from '../../../src/values/tokens.ts';
import { tokensOf } from '../../../src/values/value-codec.ts';

const MiB = 1024 * 1024;
const text = 'x'.repeat(MiB);
let costMs = 0;

const machine = defineMachine({
  state: () => ({ calls: 0, buffer: Buffer.alloc(400_000) }),
  commands: {
    small: (state) => ({ calls: (state.calls += 1) }),
    large: (state, mebibytes: number) => ((state.calls += 1), new Uint8Array(mebibytes * MiB)),
    chinese: () => '字'.repeat(100_000),
    complain() {
      throw new ApplicationError('no', '字'.repeat(4_096));
    },
    numbers: () => Array<number>(100_000).fill(1),
    stored: (state) => state.buffer,
    repeated: (state) => ((state.calls += 1), Array<string>(100_000).fill(text)),
    fields: () => Object.fromEntries(Array.from({ length: 1_000 }, (_, i) => [`k${i}`, text])),
    fail() {
      throw new ApplicationError('no', text, new Uint8Array(3 * MiB));
    },
    costly: () => clock.block(costMs),
  },
});

const times = <T>(count: number, create: (i: number) => T): T[] =>
  Array.from({ length: count }, (_, i) => create(i));

function multicallOf(calls: readonly (readonly [string, unknown?])[]): Uint8Array {
  const writer = new ValueListWriter(multicallHeader, Infinity);
  for (const [name, args] of calls)
    if (!writer.tryAddToRun(name, args)) writer.add(tokensOf(name, args, 'args'));
  return packTokens(writer.end());
}

/** A slot may have 16 MiB of results, and one result may take 4 MiB. */
function startSolo() {
  const solo = new Solo(machine.create());
  solo.memoryBytesMax = 16 * MiB;
  const { codec } = solo.machine;
  const outcomesOf = (...calls: (readonly [string, unknown?])[]): unknown[] =>
    solo
      .executeBytes(calls.map(([name, args]) => codec.encodeCommand({ name, args })))
      .map(({ bytes }) => {
        try {
          return codec.decodeResult(bytes);
        } catch (error) {
          return error;
        }
      });
  return { outcomesOf, solo };
}

describe('one slot', () => {
  test.each([['large', 5], ['repeated'], ['fields']] as const)(
    'undoes a call whose result is too large: %s',
    (...call) => {
      const { outcomesOf, solo } = startSolo();
      expect(outcomesOf(call)).toEqual([errorWith('RSL_UNSUPPORTED_VALUE', 'memoryBytesMax')]);
      expect(solo.machine.state.calls).toBe(0);
    },
  );

  test('refuses results once they hold a million values, however large the memory is', () => {
    const { outcomesOf, solo } = startSolo();
    solo.memoryBytesMax = 1_024 * MiB;
    const outcomes = outcomesOf(...times(13, () => ['numbers'] as const));
    expect(outcomes.map(Array.isArray)).toEqual(times(13, (i) => i < 11));
    expect(outcomes.at(-1)).toMatchObject({ code: 'RSL_OVERLOADED' });
  });

  test('refuses large results once it is full, but not small ones', () => {
    const { outcomesOf } = startSolo();
    const outcomes = outcomesOf(...times(100, () => ['large', 3] as const), ['small']);
    expect(outcomes.slice(0, 6).map((one) => (one as Uint8Array).length)).toEqual(
      times(6, () => 3 * MiB),
    );
    const refusal = errorWith('RSL_OVERLOADED', `memoryBytesMax = ${16 * MiB}`);
    expect(outcomes.slice(6)).toEqual([...times(94, () => refusal), { calls: 7 }]);
    expect(outcomesOf(['large', 3])[0]).toHaveLength(3 * MiB);
  });

  test.each([
    ['chinese', 200],
    ['complain', 3_000],
  ])('keeps the encoded results within its limit: %s', (name, count) => {
    const { solo } = startSolo();
    const [result] = solo.executeBytes([multicallOf(times(count, () => [name] as const))]);
    expect(result?.bytes.length).toBeGreaterThan(3 * MiB);
    expect(result?.bytes.length).toBeLessThan(17 * MiB);
  });

  test("counts an error's data, and shortens its message", () => {
    const errors = startSolo().outcomesOf(
      ...times(8, () => ['fail'] as const),
    ) as ApplicationError[];
    expect(errors.map(({ code, data }) => [code, data !== undefined])).toEqual([
      ...times(6, () => ['no', true]),
      ['no', false],
      ['RSL_OVERLOADED', false],
    ]);
    expect(errors[0]?.message).toHaveLength(4_096);
  });

  test('executes the same calls of a multicall, whether or not its results are wanted', () => {
    const bytes = multicallOf([...times(256, () => ['large', 3] as const), ['small']]);
    const [wanted, unwanted] = [true, false].map((isWanted) => {
      const { solo } = startSolo();
      const command = { count: 1, bytes, start: () => 0, end: () => bytes.length };
      const batch = { ...solo.context, ...command, slot: 1, session: () => undefined };
      solo.machine.execute(batch, { isWanted: () => isWanted, push() {}, recordError() {} });
      solo.machine.endSlot?.(batch);
      return [solo.machine.state.calls, solo.machine.releases.slotChecksum];
    });
    expect(wanted?.[0]).toBe(7);
    expect(unwanted).toEqual(wanted);
  });
});

test('finds the kinds of the calls in a multicall without decoding it', () => {
  const bytes = multicallOf([
    ...times(3, (i) => ['a', { x: i, y: 'text' }] as const),
    ...times(200, () => ['b'] as const),
    ['a', [true, [true]]],
    ...times(2, () => ['c', true] as const),
    ['b'],
  ]);
  const visits: number[][] = [];
  forEachCall(bytes, 0, bytes.length, (...visit) => visits.push(visit));
  const [a, b, c] = ['a', 'b', 'c'].map(kindOf);
  expect(visits).toEqual([
    [a, 1],
    [a, 2],
    [b, 1],
    [b, 199],
    [a, 1],
    [c, 1],
    [c, 1],
    [b, 1],
  ]);
});

describe.each(['replica', 'client'] as const)('a burst on a %s', (caller) => {
  async function start() {
    const measure = () => ({ oldBytes: 0, youngBytes: 0 });
    const heap = () => ({ sizeBytes: 128 * MiB, measure, collectGarbage: async () => {} });
    const group = await new MachineGroup(machine, { heap }).createGroup();
    const leader = await group.cluster.leader();
    const commands = caller === 'client' ? group.connect().commands : group.commands(leader.id);
    // The replicas share one simulated thread, so only the leader spends time.
    const running = group.machine(leader.id);
    const execute = running.execute.bind(running);
    running.execute = (batch, results) => {
      costMs = 1;
      execute(batch, results);
      costMs = 0;
    };
    await Promise.all(times(2_000, () => commands.small()));
    return { commands, leader };
  }

  test('gets results that together exceed the limit of a slot', async () => {
    const { commands } = await start();
    const lengths = times(256, async () => (await commands.stored()).length);
    expect(await Promise.all(lengths)).toEqual(times(256, () => 400_000));
  });

  test('of costly calls after cheap ones makes short slots, and causes no election', async () => {
    const { commands, leader } = await start();
    const { ballot } = leader.status();
    expect(leader.metrics({ reset: true }).batchCommands.max).toBeGreaterThan(200);
    for (let round = 0; round < 2; round += 1)
      await Promise.all(times(1_500, () => commands.costly()));
    expect(leader.metrics().executeUs.max).toBeLessThan(55_000);
    expect(leader.status()).toMatchObject({ state: 'leader', ballot });
  });
});
