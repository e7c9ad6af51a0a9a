/**
 * Converts the time arguments of commands to expiry times on the keyspace's clock, `timeMs`.
 *
 * That clock is Unix time plus `timeOffsetMs`. The offset keeps the clock from going back: if an
 * operator sets the group's time back by 5 s, the offset grows by 5,000.
 */
import { formatInvalidExpiry } from '../../state/error-messages.ts';
import type { Integer } from '../../state/integers.ts';
import type { Keyspace } from '../../state/keyspace.ts';
import { stateLimits } from '../../state/state-limits.ts';
import { CommandError } from '../command.ts';
import { requireInteger } from '../values.ts';

/** Named after the options of SET: a duration or a Unix time, in seconds or milliseconds. */
export const timeFormats = ['EX', 'PX', 'EXAT', 'PXAT'] as const;
export type TimeFormat = (typeof timeFormats)[number];

/** Documents how the commands that set an expiry differ from Redis. */
export const expiryLimitNote =
  'An expiry time after 2^53 − 1 ms (in about 285,000 years) is reduced to that time.';

/**
 * Converts `time` to an expiry time, which may be in the past. Throws CommandError if the Unix time
 * overflows 64 bits.
 */
export function computeExpireAtMs(
  { timeMs, timeOffsetMs }: Keyspace,
  time: Integer,
  format: TimeFormat,
  command: string,
): number {
  const unitMs = format === 'EX' || format === 'EXAT' ? 1_000 : 1;
  // A duration counts from now. A Unix time counts from the epoch, which is at `timeOffsetMs` on
  // the keyspace's clock.
  const originMs = format === 'EX' || format === 'PX' ? timeMs : timeOffsetMs;
  if (typeof time === 'bigint') {
    const ms = time * BigInt(unitMs);
    const originUnixMs = originMs - timeOffsetMs;
    if (ms < -(2n ** 63n) || ms + BigInt(originUnixMs) >= 2n ** 63n) {
      throw new CommandError(formatInvalidExpiry(command));
    }
  }
  return Math.min(originMs + Number(time) * unitMs, stateLimits.expireAtMsMax);
}

/** Parses the expiry argument of a command such as SET. Unlike in EXPIRE, it must be positive. */
export function parsePositiveExpiry(
  keyspace: Keyspace,
  text: string,
  format: TimeFormat,
  command: string,
): number {
  const time = requireInteger(text);
  if (time <= 0) throw new CommandError(formatInvalidExpiry(command));
  return computeExpireAtMs(keyspace, time, format, command);
}
