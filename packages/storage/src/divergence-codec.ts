/**
 * Encodes the value of a `divergence` log record, which stores a difference found between replicas
 * in the slots `(suspectAfter, slot]`. The value is `suspectAfter` and `slot` (little-endian, 64
 * bits each), and one byte that says what differs and whether the replica was outvoted. An empty
 * value means that the difference has been resolved.
 */
import type { LogRecord } from '@rsl/core/protocol';
import { getUint53, setUint53 } from './byte-view.ts';

type DivergenceRecord = Extract<LogRecord, { kind: 'divergence' }>;

/**
 * What can differ: the decided values, the results and errors of commands, or the whole state. The
 * index is stored on disk, so do not reorder the entries.
 */
const subjects = ['values', 'outcomes', 'state'] as const;
const valueBytes = 17;
const outvotedFlag = 0x80;

export function encodeDivergence({ difference }: DivergenceRecord): Uint8Array {
  if (difference === undefined) return new Uint8Array(0);
  const view = new DataView(new ArrayBuffer(valueBytes));
  setUint53(view, 0, difference.suspectAfter);
  setUint53(view, 8, difference.slot);
  view.setUint8(
    16,
    subjects.indexOf(difference.subject) | (difference.isOutvoted ? outvotedFlag : 0),
  );
  return new Uint8Array(view.buffer);
}

/** Returns undefined if the bytes are malformed. */
export function decodeDivergence(bytes: Uint8Array): DivergenceRecord | undefined {
  if (bytes.length === 0) return { kind: 'divergence', difference: undefined };
  if (bytes.length !== valueBytes) return undefined;
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const suspectAfter = getUint53(view, 0);
  const slot = getUint53(view, 8);
  const subject = subjects[view.getUint8(16) & ~outvotedFlag];
  const verdict = view.getUint8(16) >= outvotedFlag && { isOutvoted: true as const };
  // `getUint53` returns -1 for a value that is not a safe integer.
  if (suspectAfter < 0 || slot < 0 || subject === undefined) return undefined;
  return { kind: 'divergence', difference: { suspectAfter, slot, subject, ...verdict } };
}
