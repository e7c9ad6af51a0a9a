/**
 * Names what a watched query reads. A *read* is one key of one cell (an object of the state), and
 * its ID is a hash of both. An ID keeps neither of them in memory. If two reads have
 * the same ID, a watch is at worst evaluated without need.
 */
import { tags } from '../values/tokens.ts';
import { Cell } from './cell.ts';
import { mix, mixPrimitive } from './checksum.ts';
import { type ReadId, readIdBits } from './reader-index.ts';
import { allKeys, clearing, keyList, type View } from './view.ts';

/** In place of a cell's number: its key `field` is written when anything under that field is. */
const underRoot = -1;

export function idOf(cellNumber: number, key: unknown): ReadId {
  const hash = hashOf(key);
  const high = mix(mix(hash, 0), cellNumber) >>> (64 - readIdBits);
  return high * 2 ** 32 + (mix(mix(0, cellNumber), hash) >>> 0);
}

function hashOf(key: unknown): number {
  if (typeof key === 'string') return mixPrimitive(0, key);
  if (key === allKeys) return 1;
  if (key === keyList) return 2;
  if (key === clearing) return 3;
  if (key instanceof Cell) return mix(4, key.number);
  return mixPrimitive(0, key === 0 ? 0 : key); // As in a `Map`, -0 is 0.
}

export const idOfRootField = (field: unknown): ReadId => idOf(underRoot, field);

/** Is written when the state or the code is replaced. Every read set has it. */
export const replacementId = idOf(0, clearing);
/** Is written with any part of the state. */
export const anyFieldId = idOfRootField(allKeys);
/** Is written with a part whose top-level field is unknown. Every coarse read set has it. */
export const unknownFieldId = idOfRootField(clearing);

/** Bounds the time of a write at the end of a long linked list. */
const searchedParentsMax = 32;

/** Returns the ID of the top-level field under which a write is. */
export function rootFieldIdOf(written: View, writtenKey: unknown): ReadId {
  let [view, key] = [written, writtenKey];
  for (let count = 0; view.parent !== undefined; count += 1) {
    if (count === searchedParentsMax || view.cell.isShared) return unknownFieldId;
    [view, key] = [view.parent, view.key];
  }
  return view.cell.tag >= tags.object ? idOfRootField(key) : unknownFieldId;
}
