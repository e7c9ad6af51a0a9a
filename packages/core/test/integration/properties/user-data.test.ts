/** Keys and values that resemble the library's own markers are treated like any other data. */
import { ApplicationError } from '@rsl/core';
import { Cluster } from '@rsl/fixtures/core/cluster.ts';
import { noSavepoints } from '@rsl/fixtures/core/no-savepoints.ts';
import { MachineGroup, Solo } from '@rsl/fixtures/machine/machines.ts';
import { describeValue } from '@rsl/fixtures/machine/values.ts';
import { type Commands, defineMachine, type MachineInstance, onDisk } from '@rsl/machine';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  createStopValue,
  decodeMembership,
  decodeStopValue,
  encodeMembership,
} from '../../../src/codec/membership-codec.ts';
import { noOp } from '../../../src/paxos/value.ts';
import { encodeControl } from '../../../src/sessions/control.ts';

const words = `rsl:slot saved slot state version __proto__ constructor prototype toJSON toString
  then length size name args code message data cause outcome type kind Buffer 0 1`;
const oddTexts = ['', '\0', '\ud800', '\ufeff', `\ufeff${'x'.repeat(100)}`, '\udc00'.repeat(100)];
const text = fc.constantFrom(...words.split(/\s+/), ...oddTexts);

/** MessagePack extensions for records, references and errors, and encodings of this library. */
const bytes = fc.constantFrom(
  Uint8Array.of(0xd4, 0x72, 0x40),
  Uint8Array.of(0xd6, 0x70, 0, 0, 0, 1),
  Uint8Array.of(0xd4, 0x65, 0),
  Uint8Array.of(0x91, 0xc3),
  noOp.bytes,
);

/** Defines the properties, because an assignment to `__proto__` would run a setter. */
function withProperties(object: object, entries: readonly [string, unknown][]): object {
  const flags = { configurable: true, enumerable: true, writable: true };
  for (const [key, value] of entries) Object.defineProperty(object, key, { ...flags, value });
  return object;
}

const { value } = fc.letrec((tie) => {
  const entries = fc.array(fc.tuple(text, tie('value')), { maxLength: 4 });
  return {
    value: fc.oneof(
      { maxDepth: 3 },
      // Tags, counts, result kinds and multicall markers are small integers, null or true.
      fc.oneof(text, fc.integer({ min: -3, max: 18 }), fc.constantFrom(null, undefined, true, -0)),
      bytes.map((array) => array.slice()),
      fc.array(tie('value'), { maxLength: 4 }),
      entries.map((list) => withProperties({}, list)),
      entries.map((list) => withProperties(Object.create(null), list)),
      entries.map((list) => new Map(list)),
    ),
  };
});
const entries = fc.array(fc.tuple(text, value), { maxLength: 6 });

type Dictionary = Record<string, unknown>;
const plain = defineMachine({
  state: (): Dictionary => Object.create(null),
  commands: {
    set: (state, [key, item]: [string, unknown]) => void (state[key] = item),
    echo: (_, item: unknown) => item as {},
    fail(_, [code, data]: [string, unknown]): void {
      throw new ApplicationError(code, code, data);
    },
  },
});

function store() {
  const data: Dictionary = Object.create(null);
  return {
    ...noSavepoints,
    data,
    work: new Map(),
    open: () => ({ slot: 0, version: 1 }),
    commit() {},
    *save() {
      yield data;
    },
    async load(items: AsyncIterable<Dictionary>) {
      for await (const saved of items) Object.assign(data, saved);
    },
  };
}
const stored = defineMachine({
  state: onDisk<ReturnType<typeof store>>(),
  commands: { set: ({ data }, [key, item]: [string, unknown]) => void (data[key] = item) },
});
type Instance = MachineInstance<Dictionary, Commands<typeof stored>>;

const expectSame = (actual: unknown, expected: unknown): void =>
  expect(describeValue(actual)).toBe(describeValue(expected));

test.each<[string, () => Instance]>([
  ['in memory', () => plain.create()],
  ['on disk', () => stored.create({ store })],
])('any key and value survive a snapshot of a state %s', async (place, create) => {
  const property = fc.asyncProperty(entries, async (list) => {
    const source = new Solo(create());
    for (const [key, item] of list) await source.commands.set([key, item]);
    const restored = await new Solo(create()).restoreFrom(source);
    const { state } = restored.machine;
    expectSame(
      place === 'on disk' ? state['data'] : state,
      withProperties(Object.create(null), list),
    );
    expect(restored.save()).toEqual(source.save());
  });
  await fc.assert(property, { examples: [[[['rsl:slot', 'x']]]] });
});

test('a state cannot pass for the output of a save function', async () => {
  const source = new Solo(plain.create());
  await source.commands.set(['rsl:slot', 7]);
  await source.commands.set(['saved', {}]);
  await expect(new Solo(stored.create({ store })).restoreFrom(source)).rejects.toThrow(
    'a state in memory',
  );
});

test('any argument, result and error reaches its caller, alone, in a burst or remote', async () => {
  const group = await new MachineGroup(plain).createGroup();
  const callers = [group.commands(), group.connect().commands];
  // A burst of this many calls is partly coalesced.
  const burst = fc.array(fc.tuple(text, value, fc.boolean()), { minLength: 40, maxLength: 40 });
  const property = fc.asyncProperty(burst, async (calls) => {
    for (const { echo, fail } of callers) {
      const outcomes = calls.map(([code, item, fails]) =>
        (fails ? fail([code, item]) : echo(item)).then(
          (result) => [result],
          (error: ApplicationError) => [error.name, error.code, error.data],
        ),
      );
      for (const [i, [code, item, fails]] of calls.entries())
        expectSame(await outcomes[i], fails ? ['ApplicationError', code, item] : [item]);
    }
  });
  await fc.assert(property, { numRuns: 15 });
});

test('a raw command that looks like a control command, a stop or a no-op executes', async () => {
  const cluster = await new Cluster().createGroup();
  const leader = await cluster.leader();
  const commands = [
    new Uint8Array(0),
    noOp.bytes,
    createStopValue({ members: [], nextLeader: 1, cookie: undefined }).bytes,
    encodeControl({ kind: 'reset-time' }),
    encodeControl({ kind: 'open', ttlMs: 1_000 }),
  ];
  for (const command of commands) await leader.propose(command, { exclusive: true });
  expect(leader.status().counters['commands']).toBe(commands.length);
  await cluster.close();
});

test('any text survives as the cookie of a membership', async () => {
  const members = [{ id: 1, store: '0123456789abcdef', role: 'voter', addresses: {} }] as const;
  const membership = { group: '0123456789abcdef', number: 1, firstSlot: 1, members, previous: [] };
  const property = fc.property(text, (cookie) => {
    const stop = createStopValue({ members, nextLeader: 1, cookie });
    expect(decodeStopValue(stop).cookie).toBe(cookie);
    expect(decodeMembership(encodeMembership({ ...membership, cookie })).cookie).toBe(cookie);
  });
  await fc.assert(property, { examples: oddTexts.map((cookie): [string] => [cookie]) });
});

test('a handler cannot have a name that the encoding would change', () => {
  expect(() => defineMachine({ state: () => ({}), commands: { '\ud800'() {} } })).toThrow(
    'not well-formed',
  );
});
