/** Estimates how long the archiver may be down before the members truncate slots that it lacks. */
import { formatAge, formatBytes } from '../common/format.ts';
import type { LogStatus } from './source.ts';

type RetainedLog = LogStatus['retainedLog'];

const windowMs = 5_000;

export const describeRetainedLog = ({ bytes, ms, slots }: RetainedLog): string =>
  `the archiver may be down for ${formatAge(ms)}, or until the group has written ${slots} slots ` +
  `(retainSlotsMax) or ${formatBytes(bytes)} (retainBytesMax); after that, a gap is possible`;

export class DowntimeMargin {
  #window: { readonly startMs: number; slots: number; bytes: number } | undefined;
  #reportedMs = Infinity;

  /** Counts what the group has written since the last call of `poll`. */
  add(slots: number, bytes: number): void {
    if (this.#window === undefined) return;
    this.#window.slots += slots;
    this.#window.bytes += bytes;
  }

  /** Call when the archive is up to date. Reports a margin under `retained.ms` as it halves. */
  poll(retained: RetainedLog, nowMs: number): string | undefined {
    const window = this.#window;
    if (window !== undefined && nowMs - window.startMs < windowMs) return undefined;
    this.#window = { startMs: nowMs, slots: 0, bytes: 0 };
    if (window === undefined || window.slots === 0) return undefined;
    const windows = Math.min(retained.slots / window.slots, retained.bytes / window.bytes);
    const marginMs = windows * (nowMs - window.startMs);
    if (marginMs >= Math.min(retained.ms, this.#reportedMs / 2)) return undefined;
    this.#reportedMs = marginMs;
    return (
      `at the present rate, the archiver may be down for at least ${formatAge(marginMs)} without ` +
      'a gap; for more, raise retainSlotsMax and retainBytesMax on the members'
    );
  }
}
