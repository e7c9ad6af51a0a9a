/** Converts the identity of a client session between its object form and its string form. */
import type { SessionKey } from '../codec/sub-batch.ts';

export type { SessionKey };

/** "slot.offset": the slot of the command that opened the session, and its index in that slot. */
export type SessionId = string;

export const sessionIdOf = ({ slot, offset }: SessionKey): SessionId => `${slot}.${offset}`;

export function parseSessionId(id: SessionId): SessionKey | undefined {
  const match = /^([1-9]\d{0,15})\.(0|[1-9]\d{0,9})$/.exec(id);
  if (match === null) return undefined;
  const slot = Number(match[1]);
  const offset = Number(match[2]);
  return Number.isSafeInteger(slot) && offset < 2 ** 32 ? { slot, offset } : undefined;
}

export const compareSessionKeys = (a: SessionKey, b: SessionKey): number =>
  a.slot - b.slot || a.offset - b.offset;
