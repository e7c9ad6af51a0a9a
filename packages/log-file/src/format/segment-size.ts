/** Chooses the size of log files (*segments*), so that a small volume still holds many of them. */

const KiB = 1024;
const MiB = 1024 * KiB;

/** Only whole segments can be freed, and some are held in reserve, so each must be a small part. */
const segmentsPerCapacity = 16;

/** The size to which segments shrink when space is short. */
export const smallestSegmentBytes = (segmentBytes: number): number => Math.min(segmentBytes, MiB);

/** The segment size for a log that can use `capacityBytes`: from `bytesMin` to `bytesMax`. */
export function segmentBytesFor(
  capacityBytes: number,
  bytesMax: number,
  bytesMin = smallestSegmentBytes(bytesMax),
): number {
  // A power of two, so that the size does not follow every small change of the capacity.
  const bytes = 2 ** Math.round(Math.log2(capacityBytes / segmentsPerCapacity));
  return Math.max(bytesMin, Math.min(bytesMax, bytes));
}
