/**
 * The *marker*: a file that exists while a slow slot executes, and that the next start finds if the
 * process has ended in that slot. Its first line holds the slot twice, which reveals damage.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import type { UnfinishedSlot } from '@rsl/core';
import {
  type OpenDirectory,
  removeFileSync,
  retryIfOpenSync,
  syncDirectorySync,
} from '@rsl/platform';

export interface Marker extends Omit<UnfinishedSlot, 'isStuck'> {
  /** The attempts at the slot, including a running one. */
  readonly attempts: number;
  /** True if a process has waited before the slot since the last attempt. */
  readonly hasWaited?: boolean;
}

const fileOf = (dataDir: string): string => join(dataDir, 'executing-slot');

/**
 * Commit 0fd7b2993 of RSL counted no attempts, and wrote a line for each handler that it had seen
 * in the slot. Of several handlers, any may have been running. Returns any other text as it is.
 */
function convertEarlyMarker(text: string): string {
  const [header = '', ...handlers] = text.split('\n').slice(0, -1);
  const [, slot, replay] = /^(\d+) \1( replay)?$/.exec(header) ?? [];
  if (slot === undefined) return text;
  const names = JSON.stringify([handlers.length === 1 ? handlers[0] : '', '']);
  return `${slot} ${slot} 1${replay ?? ' live'}\n${names}\n`;
}

/** Returns undefined unless the marker is intact. */
export function readMarker(dataDir: string): Marker | undefined {
  try {
    const text = fs.readFileSync(fileOf(dataDir), 'utf8');
    const [header = '', names = ''] = convertEarlyMarker(text).split('\n');
    const [, slot, attempts, kind, waited] =
      /^(\d+) \1 (\d+) (live|replay)( waited)?$/.exec(header) ?? [];
    const [handler, place] = JSON.parse(names) as unknown[];
    if (kind === undefined || typeof handler !== 'string' || typeof place !== 'string') return;
    const [isReplay, hasWaited] = [kind === 'replay', waited !== undefined];
    return { slot: Number(slot), attempts: Number(attempts), isReplay, hasWaited, handler, place };
  } catch {
    return undefined;
  }
}

/**
 * Replaces the marker atomically. It is not synced, and a failure is ignored, because a member
 * without a marker can only prove less.
 */
export function writeMarker(dataDir: string, marker: Marker): void {
  const { attempts, handler, hasWaited, isReplay, place, slot } = marker;
  const flags = `${isReplay ? 'replay' : 'live'}${hasWaited ? ' waited' : ''}`;
  const header = `${slot} ${slot} ${attempts} ${flags}`;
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
export function removeMarker(dataDir: string, opened: OpenDirectory | undefined): void {
  removeFileSync(fileOf(dataDir));
  if (opened === undefined) syncDirectorySync(dataDir);
  else opened.sync();
}

/**
 * A host's directory has an empty marker while the slot of any group has one. That marker only
 * decides who tries again, so it is not synced, and a failure is ignored.
 */
export function setHostMarker(hostDir: string, isPresent: boolean): void {
  try {
    if (isPresent) fs.writeFileSync(fileOf(hostDir), '', { mode: 0o600 });
    else removeFileSync(fileOf(hostDir));
  } catch {
    // A group then makes one attempt more or less.
  }
}

export const hasHostMarker = (hostDir: string): boolean => fs.existsSync(fileOf(hostDir));
