/**
 * What is in a store's directory.
 *
 *   <slot>.snapshot         committed; the slot with 16 digits
 *   draft-<n>               being written; removed at the next start
 *   copy-<slot>-<digest>    a copy that is under way, or goes on later
 *   condemned               the last one whose content could not be verified
 *   lock.<n>                see @rsl/storage/directory-lock
 */
import path from 'node:path';
import type { Slot, SnapshotMeta, SnapshotKey } from '@rsl/core/protocol';

const committedName = /^[0-9]{16}\.snapshot$/;
const draftName = /^draft-[0-9]{1,15}$/;
const copyName = /^copy-[0-9]{16}-[0-9a-f]{64}$/;

const digits = (slot: Slot): string => String(slot).padStart(16, '0');

export const isCommittedFileName = (name: string): boolean => committedName.test(name);
export const isDraftFileName = (name: string): boolean => draftName.test(name);
export const isCopyFileName = (name: string): boolean => copyName.test(name);

export const committedPath = (directory: string, slot: Slot): string =>
  path.join(directory, `${digits(slot)}.snapshot`);
export const draftPath = (directory: string, n: number): string =>
  path.join(directory, `draft-${n}`);
export const copyPath = (directory: string, { digest, slot }: SnapshotMeta): string =>
  path.join(directory, `copy-${digits(slot)}-${digest}`);
/** What the name of such a copy says. */
export function parseCopyFileName(name: string): SnapshotKey {
  const [, slot = '', digest = ''] = name.split('-');
  return { slot: Number(slot), digest };
}

export const quarantinePath = (directory: string): string => path.join(directory, 'condemned');
