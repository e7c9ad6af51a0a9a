/** Tests which calls a machine refuses after an operator has skipped a slot. */
import { errorWith, Solo, withReleases } from '@rsl/fixtures/machine/machines.ts';
import { defineMachine } from '@rsl/machine';
import { encodeReport, updateKinds } from '@rsl/machine/internal';
import { expect, test } from 'vitest';

const machine = defineMachine({
  state: () => ({}),
  commands: { pack: (_, { size }: { size: number }) => size, ship: () => 'shipped' },
});
const startSolo = () => new Solo(withReleases(machine, machine).create());
type Started = ReturnType<typeof startSolo>;

function skip(solo: Started, ...sizes: number[]): void {
  const { codec } = solo.machine;
  const commands = sizes.map((size) => codec.encodeCommand({ name: 'pack', args: { size } }));
  const undecodable = Uint8Array.of(0xc1);
  solo.slot += 1;
  solo.machine.slotSkipped?.([], solo.context, [undecodable, ...commands]);
}

const narrow = (solo: Started) =>
  solo.executeBytes([encodeReport([[updateKinds.narrowed, solo.slot, 0]])]);
const blocked = errorWith('RSL_SLOT_SKIPPED', 'the command pack did not run');

test('a block covers all arguments, then the skipped ones, and ends with a switch', async () => {
  const first = startSolo();
  skip(first, 0, -1);
  expect(await first.commands.ship()).toBe('shipped');

  const second = await startSolo().restoreFrom(first);
  await expect(second.commands.pack({ size: 1 })).rejects.toEqual(blocked);
  narrow(second);

  const third = await startSolo().restoreFrom(second);
  expect(third.machine.alarms).toEqual([
    { kind: 'calls-blocked', message: expect.stringContaining('pack in slot 1') },
  ]);
  expect(await third.commands.pack({ size: 1 })).toBe(1);
  for (const size of [0, -1]) await expect(third.commands.pack({ size })).rejects.toEqual(blocked);

  third.switchTo(0);
  expect(await third.commands.pack({ size: 0 })).toBe(0);
  expect(third.machine.alarms).toEqual([]);
});

test.each([
  ['a second skip', [[0], [-1]]],
  ['a skip of too many arguments', [Array.from({ length: 257 }, (_, i) => -i)]],
])('after %s, a command stays blocked for all arguments', async (_, slots) => {
  const solo = startSolo();
  for (const sizes of slots) {
    skip(solo, ...sizes);
    narrow(solo);
  }
  const restored = await startSolo().restoreFrom(solo);
  await expect(restored.commands.pack({ size: 1 })).rejects.toEqual(blocked);
});
