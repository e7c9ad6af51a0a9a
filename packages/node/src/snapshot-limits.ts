/** Reduces the snapshot intervals and the log retention, so that a log of fixed size never fills. */
import { InvalidOptionError } from '@rsl/core';
import type { LogSize } from '@rsl/core/protocol';
import { defaultProtocolOptions, defaultSaveOptions, type SnapshotsOptions } from '@rsl/snapshot';

type SnapshotLimits = Pick<
  SnapshotsOptions,
  'everyBytes' | 'everySlots' | 'retainBytes' | 'retainBytesMax' | 'retainSlots' | 'retainSlotsMax'
>;

/**
 * The bytes between snapshots (`everyBytes`) and the bytes retained for lagging followers
 * (`retainBytes`) are each capped at one *share* of the log, normally an eighth. All data retained
 * from before the newest snapshot (`retainBytesMax`) is capped at three shares. The remaining space
 * holds the commands after that snapshot, including those that arrive while the next one is saved.
 * `reserveBytes` is the space that the replica keeps free for elections.
 */
export function fitSnapshotsToLog(
  options: SnapshotLimits,
  { capacityBytes, slotOverheadBytes }: LogSize,
  reserveBytes: number,
): SnapshotLimits {
  const shareBytes = Math.floor(Math.min(capacityBytes / 8, (capacityBytes - reserveBytes) / 6));
  // Limit the slot count too, so that the overhead of the slots adds at most half a share.
  const shareSlots = Math.floor(shareBytes / 2 / slotOverheadBytes);
  if (shareSlots < 1) {
    throw new InvalidOptionError(
      'log',
      `holds ${capacityBytes} bytes, which leaves too little beyond limits.logReserveBytes ` +
        `(${reserveBytes}); make the log larger or the reserve smaller`,
    );
  }
  const retention = (name: keyof SnapshotLimits & `retain${string}`): number =>
    options[name] ?? defaultProtocolOptions[name];
  return {
    // An interval of 0 normally means never, but a log of fixed size would fill without snapshots.
    everyBytes: Math.min(options.everyBytes || defaultSaveOptions.everyBytes, shareBytes),
    everySlots: Math.min(options.everySlots || defaultSaveOptions.everySlots, shareSlots),
    retainBytes: Math.min(retention('retainBytes'), shareBytes),
    retainSlots: Math.min(retention('retainSlots'), shareSlots),
    retainBytesMax: Math.min(retention('retainBytesMax'), 3 * shareBytes),
    retainSlotsMax: Math.min(retention('retainSlotsMax'), 3 * shareSlots),
  };
}
