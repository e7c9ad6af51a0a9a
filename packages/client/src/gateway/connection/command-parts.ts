/**
 * Divides the commands in a client's frame into *parts*. A replica validates each part without a
 * pause, and can do other work between parts.
 */
import { type PackedCommands, sessionLimits, type SessionRelay } from '@rsl/core';

const partCallsMax = sessionLimits.multicallCallsMax;
/** A part allocates about 2 KB however few commands it has, so smaller parts make more garbage. */
const partBytesMax = 32 * 1024;
/** Other clients wait behind a connection's pending commands, so these may take only this long. */
const pendingUsMax = 100_000;
const partUsMax = pendingUsMax / 4;

export interface Part {
  /** The index of the first command after the part. */
  readonly to: number;
  /**
   * What each command counts towards `commandsMax`: its number of calls, or more if it is expected
   * to take long. Only a multicall, which is a part by itself, holds many calls.
   */
  readonly weight: number;
}

/** Returns the part that starts with command `from`. */
export function partAt(
  { bytes, offsets }: PackedCommands,
  from: number,
  { countCalls, expectedUsOf }: Pick<SessionRelay, 'countCalls' | 'expectedUsOf'>,
  commandsMax: number,
): Part {
  const callsAt = (i: number): number | undefined =>
    countCalls?.(bytes, offsets[i] as number, offsets[i + 1] as number);
  const calls = callsAt(from);
  const endMax = (offsets[from] as number) + partBytesMax;
  const toMax = calls === undefined ? Math.min(offsets.length - 1, from + partCallsMax) : from + 1;
  let to = from;
  let us = 0;
  do {
    us += expectedUsOf(bytes, offsets[to] as number, offsets[to + 1] as number);
    to += 1;
  } while (
    to < toMax &&
    us < partUsMax &&
    (offsets[to + 1] as number) <= endMax &&
    callsAt(to) === undefined
  );
  const timeWeight = Math.round(((us / pendingUsMax) * commandsMax) / (to - from));
  return { to, weight: Math.max(calls ?? 1, timeWeight) };
}
