/**
 * The names of the files in a snapshot directory.
 *
 *   <slot>.snapshot         a committed snapshot; the slot is padded to 16 digits
 *   draft-<n>               a save in progress; deleted when the store opens
 *   copy-<slot>-<digest>    a partial download of a snapshot, in progress or resumable
 *   condemned               the last snapshot that was quarantined as corrupt or diverged
 *   diverged/               backups of the state that the replica had when it diverged
 *   lock.*                  see @rsl/storage/directory-lock
 */
import path from 'node:path';
import type { Slot } from '@rsl/core';
import type { SnapshotKey, SnapshotMeta } from '@rsl/core/protocol';

const committedName = /^[0-9]{16}\.snapshot$/;
const draftName = /^draft-[0-9]{1,15}$/;
const copyName = /^copy-[0-9]{16}-[0-9a-f]{64}$/;

const padSlot = (slot: Slot): string => String(slot).padStart(16, '0');

export const isCommittedFileName = (name: string): boolean => committedName.test(name);
export const isDraftFileName = (name: string): boolean => draftName.test(name);
export const isCopyFileName = (name: string): boolean => copyName.test(name);

export const committedPath = (directory: string, slot: Slot): string =>
  path.join(directory, `${padSlot(slot)}.snapshot`);
export const draftPath = (directory: string, n: number): string =>
  path.join(directory, `draft-${n}`);
export const copyPath = (directory: string, { digest, slot }: SnapshotMeta): string =>
  path.join(directory, `copy-${padSlot(slot)}-${digest}`);

export function parseCopyFileName(name: string): SnapshotKey {
  const [, slot = '', digest = ''] = name.split('-');
  return { slot: Number(slot), digest };
}

export const divergedDirectoryName = 'diverged';
export const quarantineFileName = 'condemned';
export const quarantinePath = (directory: string): string =>
  path.join(directory, quarantineFileName);
