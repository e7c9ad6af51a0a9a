/**
 * Divides the commands in a client's frame into *parts*. A replica validates each part without a
 * pause, and can do other work between parts.
 */
import { type PackedCommands, sessionLimits, type SessionRelay } from '@rsl/core';

const partCallsMax = sessionLimits.multicallCallsMax;
/** A part allocates about 2 KB however few commands it has, so smaller parts make more garbage. */
const partBytesMax = 32 * 1024;

export interface Part {
  /** The index of the first command after the part. */
  readonly to: number;
  /** The number of calls in each command. Only a multicall, a part by itself, holds many. */
  readonly weight: number;
}

/** Returns the part that starts with command `from`. */
export function partAt(
  { bytes, offsets }: PackedCommands,
  from: number,
  { countCalls }: Pick<SessionRelay, 'countCalls'>,
): Part {
  const callsAt = (i: number): number | undefined =>
    countCalls?.(bytes, offsets[i] as number, offsets[i + 1] as number);
  const calls = callsAt(from);
  if (calls !== undefined) return { to: from + 1, weight: Math.max(1, calls) };
  const endMax = (offsets[from] as number) + partBytesMax;
  const toMax = Math.min(offsets.length - 1, from + partCallsMax);
  let to = from + 1;
  while (to < toMax && (offsets[to + 1] as number) <= endMax && callsAt(to) === undefined) to += 1;
  return { to, weight: 1 };
}
