/** Tests which calls and timers a machine blocks after an operator has skipped a slot. */
import { silentLogger } from '@rsl/core';
import { errorWith, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine, timer } from '@rsl/machine';
import { definitionOf, encodeReport, updateKinds, withCopies } from '@rsl/machine/internal';
import { describe, expect, onTestFinished, test } from 'vitest';

const machine = defineMachine({
  state: () => ({ ran: [] as string[] }),
  timers: { expire: timer(), remind: timer() },
  commands: {
    pack: (_, size: number) => size,
    ship: (_, size: number) => size,
    schedule(_, _args: undefined, { timers }) {
      timers.after(0).expire();
      timers.after(0).remind();
    },
    expire: ({ ran }) => void ran.push('expire'),
    remind: ({ ran }) => void ran.push('remind'),
  },
  sessionEnded: ({ ran }) => void ran.push('sessionEnded'),
});
const startSolo = (protocolVersion = 2) =>
  Object.assign(new Solo(withReleases(machine, machine).create()), { protocolVersion });
type Started = ReturnType<typeof startSolo>;

/** Skips a slot with these arguments for each command, and returns the slot. */
function skip(solo: Started, calls: Record<string, number[]> = {}, sessions: '1.0'[] = []): number {
  const commands = Object.entries(calls).flatMap(([name, sizes]) =>
    sizes.map((args) => solo.machine.codec.encodeCommand({ name, args })),
  );
  const undecodable = Uint8Array.of(0xc1);
  solo.slot += 1;
  solo.machine.slotSkipped?.(sessions, solo.context, [undecodable, ...commands]);
  return solo.slot;
}

const narrow = (solo: Started) =>
  solo.executeBytes([encodeReport([[updateKinds.narrowed, solo.slot, 0]])]);
const blame = (solo: Started, slot: number, name: string) =>
  solo.executeBytes([encodeReport([[updateKinds.blamed, slot, name]])]);
const blocked = errorWith('RSL_SLOT_SKIPPED', 'rsl unblock ');
const tooMany = Array.from({ length: 257 }, (_, i) => -i);
const blocksOf = ({ machine }: Started) =>
  /\((.*)\)/.exec(machine.alarms?.find(({ kind }) => kind === 'calls-blocked')?.message ?? '')?.[1];

/** Manages the work of `solo`, as a replica does. */
const replicaOf = (solo: Started) =>
  ({
    limits: { commandBytesMax: 1_024 },
    barrier: async () => solo.slot,
    confirm: () => undefined,
    proposeMany: (commands: Uint8Array[], sink: { result(i: number, bytes: unknown): void }) =>
      sink.result(0, solo.executeBytes(commands)[0]?.bytes),
  }) as never;
const setAsideOf = (solo: Started) => solo.machine.setAside(replicaOf(solo));

test('a block covers all arguments, cannot be narrowed, and ends with a switch', async () => {
  const first = startSolo();
  blame(first, skip(first, { pack: [0, -1], ship: [0] }), 'pack');
  narrow(first);
  const solo = await startSolo().restoreFrom(first);
  expect(blocksOf(solo)).toBe('command pack in slot 1');
  for (const size of [0, 1]) await expect(solo.commands.pack(size)).rejects.toEqual(blocked);
  expect(await solo.commands.ship(0)).toBe(0);

  solo.switchTo(0);
  expect(await solo.commands.pack(0)).toBe(0);
  expect(solo.machine.alarms).toEqual([]);
});

test.each([
  [2, ['remind']],
  [1, ['expire', 'remind']],
])('under protocol version %i, a skipped call of expire lets the timers %j run', async (v, ran) => {
  const solo = startSolo(v);
  blame(solo, skip(solo, { expire: [0] }), 'expire');
  await solo.commands.schedule();
  solo.execute();
  expect(solo.machine.state.ran).toEqual(ran);
});

test('a guilty timer blocks the calls of its command, until it is retried', async () => {
  const solo = startSolo();
  await solo.commands.schedule();
  blame(solo, skip(solo), 'expire');
  await expect(solo.commands.expire()).rejects.toEqual(blocked);
  await solo.commands.remind();
  await setAsideOf(solo).retry('all');
  await solo.commands.expire();
  expect(solo.machine.alarms).toEqual([]);
});

test('a command that is innocent in a second slot keeps its block from the first', async () => {
  const solo = startSolo();
  blame(solo, skip(solo, { pack: [0] }), 'pack');
  const slot = skip(solo, { pack: [1], ship: [1] });
  blame(solo, slot, 'ship');
  expect(blocksOf(solo)).toBe(`command pack in slot 1, command ship in slot ${slot}`);
});

test('the first report for a slot wins, also after a snapshot', async () => {
  const solo = startSolo();
  blame(solo, skip(solo, { pack: [0], ship: [0] }), 'pack');
  const restored = await startSolo().restoreFrom(solo);
  blame(restored, 1, 'ship');
  expect(blocksOf(restored)).toBe('command pack in slot 1');
});

test('a migration that is guilty leaves nothing blocked', () => {
  const solo = startSolo();
  blame(solo, skip(solo, { pack: [0] }, ['1.0']), 'migration 2');
  expect(solo.machine.alarms).toEqual([]);
});

test.each([
  ['the same code', false],
  ['a switch before the report', true],
])('with %s, innocent timers and hooks run again by themselves', async (_, switches) => {
  const first = startSolo();
  await first.commands.schedule();
  const slot = skip(first, {}, ['1.0']);
  // The blocks set these aside.
  await first.commands.schedule();
  first.execute();
  first.machine.sessionEnded?.('2.0', first.context);
  expect(first.machine.state.ran).toEqual([]);

  const solo = await startSolo().restoreFrom(first);
  if (switches) solo.switchTo(0);
  for (const name of ['expire', 'remind']) blame(solo, slot, name);
  solo.execute();
  const ran = ['remind', 'remind', 'sessionEnded', 'sessionEnded'];
  expect(solo.machine.state.ran.toSorted()).toEqual(ran);
  const guilty = { name: 'expire', error: 'RSL_SLOT_SKIPPED' };
  expect(await setAsideOf(solo).list()).toMatchObject([guilty, guilty]);
  expect(solo.machine.alarms).toMatchObject([{ kind: 'work-set-aside' }]);
  await setAsideOf(solo).drop('all', { force: true });
  expect(blocksOf(solo)).toBe(switches ? undefined : `timer expire in slot ${slot}`);
});

test('a guilty timer stays set aside if its handler is innocent in another slot', async () => {
  const solo = startSolo();
  await solo.commands.schedule();
  blame(solo, skip(solo), 'expire');
  const [guilty] = await setAsideOf(solo).list();
  expect(guilty?.message).toContain('has skipped slot 2');
  solo.switchTo(0);
  await solo.commands.schedule();
  blame(solo, skip(solo, { pack: [0] }), 'pack');
  solo.execute();
  expect(solo.machine.state.ran).toEqual(['remind', 'expire', 'remind']);
  expect(await setAsideOf(solo).list()).toEqual([guilty]);
});

test.each(['before', 'after', 'loaded after'])(
  'a follower that has ended in a slot reports its handler, if the skip is %s its start',
  async (when) => {
    const release = { definition: definitionOf(machine), kind: 'imported' as const };
    const watchdog = { unfinished: { slot: 1, handler: 'pack' }, onHandler() {} } as never;
    const copies = { own: '1', ids: ['1'], load: () => release, async store() {}, watchdog };
    const solo = new Solo(withCopies(machine, copies).create());
    const { limits, proposeMany } = replicaOf(solo) as Record<string, (...args: unknown[]) => void>;
    const ended = new AbortController();
    onTestFinished(() => ended.abort());
    let proposalCount = 0;
    const replica = {
      limits,
      ended: ended.signal,
      status: () => ({ group: 'g', self: 1, state: 'follower' }),
      on() {},
      proposeMany(commands: unknown, sink: { error(i: number, error: Error): void }) {
        if ((proposalCount += 1) === 1) sink.error(0, new Error('there is no leader yet'));
        else proposeMany?.(commands, sink);
      },
    };
    const calls = { pack: [0], ship: [0] };
    if (when === 'before') skip(solo, calls);
    solo.machine.runEffects(replica as never, { handlers: {}, logger: silentLogger });
    if (when === 'after') skip(solo, calls);
    else if (when !== 'before') {
      const peer = startSolo();
      skip(peer, calls);
      await solo.restoreFrom(peer);
    }
    await expect.poll(() => blocksOf(solo), { timeout: 60_000 }).toBe('command pack in slot 1');
  },
);

test('an operator lifts all blocks of one name, and no others', async () => {
  const solo = startSolo();
  await solo.commands.schedule();
  skip(solo, { pack: [0], expire: [0] });
  skip(solo, { pack: [1] });
  const unblock = (name: string) => solo.machine.unblock(replicaOf(solo), name);
  expect(await unblock('pack')).toEqual([2, 3].map((slot) => ({ kind: 'call', slot })));
  expect(await unblock('expire')).toEqual(['timer', 'call'].map((kind) => ({ kind, slot: 2 })));
  expect(await solo.commands.pack(0)).toBe(0);
  await expect(unblock('pack')).rejects.toEqual(errorWith('RSL_INVALID_OPTION', 'are: remind'));
});

describe('under protocol version 1, where an earlier version of RSL may lead', () => {
  test('a block covers all arguments, then the skipped ones, and ends with a switch', async () => {
    const first = startSolo(1);
    skip(first, { pack: [0, -1] });
    expect(await first.commands.ship(0)).toBe(0);

    const second = await startSolo(1).restoreFrom(first);
    await expect(second.commands.pack(1)).rejects.toEqual(blocked);
    expect(blocksOf(second)).toBe('command pack in slot 1');
    narrow(second);

    const third = await startSolo(1).restoreFrom(second);
    expect(blocksOf(third)).toBe('command pack only with its arguments in slot 1');
    expect(await third.commands.pack(1)).toBe(1);
    for (const size of [0, -1]) await expect(third.commands.pack(size)).rejects.toEqual(blocked);

    third.switchTo(0);
    expect(await third.commands.pack(0)).toBe(0);
    expect(third.machine.alarms).toEqual([]);
  });

  test.each([
    ['a second skip', [[0], [-1]]],
    ['a skip of too many arguments', [tooMany]],
  ])('after %s, only the guilty command is blocked, for all arguments', async (_, slots) => {
    const solo = startSolo(1);
    for (const sizes of slots) {
      const slot = skip(solo, { pack: sizes, ship: sizes });
      narrow(solo);
      blame(solo, slot, 'pack');
    }
    const restored = await startSolo(1).restoreFrom(solo);
    await expect(restored.commands.pack(1)).rejects.toEqual(blocked);
    for (const size of [0, -1, 1]) expect(await restored.commands.ship(size)).toBe(size);
  });

  test('a command that is innocent in a second slot keeps its block from the first', async () => {
    const solo = startSolo(1);
    blame(solo, skip(solo, { pack: [0] }), 'pack');
    narrow(solo);
    const slot = skip(solo, { pack: [0, 1], ship: [1] });
    blame(solo, slot, 'ship');
    const first = 'command pack only with its arguments in slot 1';
    expect(blocksOf(solo)).toBe(`${first}, command ship in slot ${slot}`);
    expect(await solo.commands.pack(1)).toBe(1);
    await expect(solo.commands.pack(0)).rejects.toEqual(blocked);
  });

  test('a retry that was blocked anyway does not widen the block in a second skip', async () => {
    const solo = startSolo(1);
    for (let i = 0; i < 2; i += 1) {
      skip(solo, { pack: [0] });
      narrow(solo);
    }
    expect(await solo.commands.pack(1)).toBe(1);
  });

  test('a guilty timer blocks no call', async () => {
    const solo = startSolo(1);
    await solo.commands.schedule();
    blame(solo, skip(solo), 'expire');
    await expect(solo.commands.expire()).resolves.toBeUndefined();
  });

  test('a narrowed block stays so under version 2, until the next skip', async () => {
    const first = startSolo(1);
    skip(first, { expire: [0] });
    narrow(first);
    const solo = await startSolo().restoreFrom(first);
    await expect(solo.commands.expire(0 as never)).rejects.toEqual(blocked);
    await solo.commands.expire();
    await solo.commands.schedule();
    solo.execute();
    expect(solo.machine.state.ran).toEqual(['expire', 'expire', 'remind']);
    skip(solo, { expire: [0] });
    await expect(solo.commands.expire()).rejects.toEqual(blocked);
  });
});
