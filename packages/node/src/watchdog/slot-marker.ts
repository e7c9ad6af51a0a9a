/**
 * The *marker*: a file that exists while a slow slot executes, and that the next start finds if the
 * process has ended in that slot. Its first line holds the slot twice, which reveals damage.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import type { UnfinishedSlot } from '@rsl/core';
import { removeFileSync, retryIfOpenSync, syncDirectorySync } from '@rsl/platform';

export interface Marker extends Omit<UnfinishedSlot, 'isStuck'> {
  /** The attempts at the slot since the member last waited before it, including a running one. */
  readonly attempts: number;
}

const fileOf = (dataDir: string): string => join(dataDir, 'executing-slot');

/** Returns undefined unless the marker is intact. */
export function readMarker(dataDir: string): Marker | undefined {
  try {
    const [header = '', names = ''] = fs.readFileSync(fileOf(dataDir), 'utf8').split('\n');
    const [, slot, attempts, kind] = /^(\d+) \1 (\d+) (live|replay)$/.exec(header) ?? [];
    const [handler, place] = JSON.parse(names) as unknown[];
    if (kind === undefined || typeof handler !== 'string' || typeof place !== 'string') return;
    const isReplay = kind === 'replay';
    return { slot: Number(slot), attempts: Number(attempts), isReplay, handler, place };
  } catch {
    return undefined;
  }
}

/**
 * Replaces the marker atomically. It is not synced, and a failure is ignored, because a member
 * without a marker can only prove less.
 */
export function writeMarker(dataDir: string, marker: Marker): void {
  const { attempts, handler, isReplay, place, slot } = marker;
  const header = `${slot} ${slot} ${attempts} ${isReplay ? 'replay' : 'live'}`;
  const file = fileOf(dataDir);
  try {
    const text = `${header}\n${JSON.stringify([handler, place])}\n`;
    fs.writeFileSync(`${file}.new`, text, { mode: 0o600 });
    retryIfOpenSync(() => fs.renameSync(`${file}.new`, file));
  } catch {
    // The disk may be full.
  }
}

/** Once this returns, not even a power failure brings the marker back. */
export function removeMarker(dataDir: string): void {
  removeFileSync(fileOf(dataDir));
  syncDirectorySync(dataDir);
}
