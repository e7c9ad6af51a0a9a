/** Encodes the list of slots that a replica must not execute, as little-endian 64-bit integers. */
import type { Slot } from '@rsl/core';
import { getUint53, setUint53 } from './byte-view.ts';

const slotBytes = 8;

export function encodeSkippedSlots(slots: readonly Slot[]): Uint8Array {
  const view = new DataView(new ArrayBuffer(slots.length * slotBytes));
  for (const [i, slot] of slots.entries()) setUint53(view, i * slotBytes, slot);
  return new Uint8Array(view.buffer);
}

/** Returns undefined unless the bytes hold valid slots in ascending order. */
export function decodeSkippedSlots(bytes: Uint8Array): Slot[] | undefined {
  if (bytes.length % slotBytes !== 0) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const slots: Slot[] = [];
  for (let at = 0; at < bytes.length; at += slotBytes) {
    const slot = getUint53(view, at); // Negative if the integer is too large.
    if (slot <= (slots.at(-1) ?? 0)) return undefined;
    slots.push(slot);
  }
  return slots;
}
