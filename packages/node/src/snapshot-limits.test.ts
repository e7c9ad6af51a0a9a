/** The snapshot options for a log of fixed size. */
import { expect, test } from 'vitest';
import { fitSnapshotsToLog } from './snapshot-limits.ts';

const MiB = 1024 * 1024;
const fit = (options: object, capacityBytes: number) =>
  fitSnapshotsToLog(options, { capacityBytes, slotOverheadBytes: 128 }, 16 * MiB);

test('the options are capped so that the log does not fill up, even if a trigger is off', () => {
  expect(fit({ everySlots: 0 }, 64 * MiB)).toEqual({
    everyBytes: 8 * MiB,
    everySlots: 32_768,
    retainBytes: 8 * MiB,
    retainSlots: 10_000,
    retainBytesMax: 24 * MiB,
    retainSlotsMax: 98_304,
  });
});

test('options that fit are kept', () => {
  const options = { everyBytes: MiB, everySlots: 10, retainBytes: 0, retainSlots: 0 };
  expect(fit(options, 64 * MiB)).toMatchObject(options);
});

test('the reserve for elections is not counted as space', () => {
  expect(fit({}, 22 * MiB).everyBytes).toBe(MiB);
});
