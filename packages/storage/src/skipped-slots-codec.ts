/**
 * Encodes the slots that a replica must not execute, as little-endian 64-bit integers. Any pending
 * slots follow the others, after a 0.
 */
import type { Slot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { getUint53, setUint53 } from './byte-view.ts';

type SkippedSlotsRecord = Extract<LogRecord, { kind: 'skipped-slots' }>;

const slotBytes = 8;

export function encodeSkippedSlots({ pending = [], slots }: SkippedSlotsRecord): Uint8Array {
  const all = pending.length === 0 ? slots : [...slots, 0, ...pending];
  const view = new DataView(new ArrayBuffer(all.length * slotBytes));
  for (const [i, slot] of all.entries()) setUint53(view, i * slotBytes, slot);
  return new Uint8Array(view.buffer);
}

const isAscending = (slots: readonly Slot[]): boolean =>
  slots.every((slot, i) => slot > (slots[i - 1] ?? 0));

/** Returns undefined unless each list holds valid slots in ascending order. */
export function decodeSkippedSlots(bytes: Uint8Array): SkippedSlotsRecord | undefined {
  if (bytes.length % slotBytes !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  // An integer that is too large is read as a negative one.
  const all = Array.from({ length: bytes.length / slotBytes }, (_, i) =>
    getUint53(view, i * slotBytes),
  );
  const kind = 'skipped-slots';
  const end = all.indexOf(0);
  if (end < 0) return isAscending(all) ? { kind, slots: all } : undefined;
  const [slots, pending] = [all.slice(0, end), all.slice(end + 1)];
  const isValid = isAscending(slots) && pending.length > 0 && isAscending(pending);
  return isValid ? { kind, slots, pending } : undefined;
}
