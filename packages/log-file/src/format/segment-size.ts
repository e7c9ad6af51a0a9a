/** Chooses the size of log files (*segments*), so that a small volume still holds many of them. */

const KiB = 1024;
const MiB = 1024 * KiB;

/**
 * The target number of segments in a full log. Segments must be small relative to the capacity,
 * because only whole segments can be freed.
 */
const segmentsPerCapacity = 16;

/** The size to which segments shrink when space is short. */
export const smallestSegmentBytes = (bytesMax: number): number => Math.min(bytesMax, MiB);

/**
 * Returns the segment size for a log that can use `capacityBytes`, clamped between `bytesMin` and
 * `bytesMax`.
 */
export function segmentBytesFor(
  capacityBytes: number,
  bytesMax: number,
  bytesMin = smallestSegmentBytes(bytesMax),
): number {
  // Round to a power of two, so that small changes in capacity rarely change the size.
  const bytes = 2 ** Math.round(Math.log2(capacityBytes / segmentsPerCapacity));
  return Math.max(bytesMin, Math.min(bytesMax, bytes));
}
