/** Refuses a directory that the log must not use, before anything in it is changed. */
import fs from 'node:fs';
import path from 'node:path';
import { copiedLogError } from '@rsl/core/protocol';
import { compareFileIds } from '@rsl/storage';
import { checkFilesAccess, foreignFileError, isForeignFile } from '@rsl/storage/data-files';
import {
  identityFile,
  isWrittenByLog,
  listDirectory,
  segmentFile,
  type StoreIdentity,
} from './directory.ts';
import { readFirstBlock, readSegmentHeader } from './segment-header.ts';

/**
 * How the log's files begin: with a magic number, an identity, or the ID of a boot. A torn write
 * can leave only the first bytes of a magic number or an identity.
 */
const ownStart =
  /^(RSL[se]|\{"format":|([0-9a-f-]{12,36}|unknown)\n$|(R|RS|RSL|\{("[format]*"?)?)\0*$)/;

/**
 * Throws RSL_STORAGE_UNUSABLE if this process may not use the log's files. Throws RSL_WRONG_STORE
 * if the directory holds no log, but another program's file under a name that the log uses.
 */
export function checkLogFiles(directory: string): void {
  checkFilesAccess(directory, (name) => isWrittenByLog(name) || /^lock\.\d+$/.test(name));
  if (fs.statSync(directory, { throwIfNoEntry: false })?.isDirectory() !== true) return;
  const identity = identityFile(directory);
  const isForeign = (file: string): boolean => isForeignFile(file, ownStart);
  if (fs.existsSync(identity) && !isForeign(identity)) return;
  const names = fs.readdirSync(directory).filter(isWrittenByLog);
  const files = names.map((name) => path.join(directory, name));
  // Next to a valid segment, an unknown file is damage, which recovery reports.
  const isSegment = (file: string): boolean =>
    file.endsWith('.log') && typeof readSegmentHeader(readFirstBlock(file).block) !== 'string';
  if (files.some(isSegment)) return;
  const foreign = files.find(isForeign);
  if (foreign !== undefined) throw foreignFileError(foreign);
}

/** Throws RSL_WRONG_STORE if a segment that was written under the current store ID is a copy. */
export function checkNotCopied(directory: string, { store }: StoreIdentity): void {
  for (const sequence of listDirectory(directory).segments) {
    const { block, fileId } = readFirstBlock(segmentFile(directory, sequence));
    const header = readSegmentHeader(block);
    if (typeof header === 'string' || header.store !== store) continue;
    if (compareFileIds(header.fileId, fileId) === 'copied') throw copiedLogError(directory);
  }
}
