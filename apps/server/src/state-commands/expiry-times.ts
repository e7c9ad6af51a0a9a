import type { Keyspace } from '../state/keyspace.ts';
import { formatInvalidExpiry } from '../state/error-messages.ts';
import { stateLimits } from '../state/state-limits.ts';
import { CommandError } from './command.ts';
import { requireInteger } from './values.ts';

/** Group time so many units from now, which SET wants to be later than now. */
export function parseExpireAtMs(
  keyspace: Keyspace,
  text: string,
  unitMs: number,
  command: string,
): number {
  const value = requireInteger(text);
  if (value <= 0) throw new CommandError(formatInvalidExpiry(command));
  return computeExpireAtMs(keyspace, Number(value) * unitMs, command);
}

/** Group time in so many milliseconds, or before now if they are negative. */
export function computeExpireAtMs(keyspace: Keyspace, durationMs: number, command: string): number {
  const timeMs = keyspace.timeMs + durationMs;
  if (Math.abs(timeMs) > stateLimits.expireAtMsMax)
    throw new CommandError(formatInvalidExpiry(command));
  return timeMs;
}
