/**
 * The layout of a log directory:
 *
 *   identity            checksummed JSON: format version, group, replica ID and random store ID
 *   0000000001.log …    the log's data files (segments), numbered without gaps
 *   end.0, end.1        two copies of the end marker, which records where the log ends
 *   spare-<n>           preallocated files, ready to become segments
 *   draft-<n>           temporary files, deleted at the next start
 *   lock.*              see @rsl/storage/directory-lock
 */
import crypto from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { CorruptionError, type ReplicaId, RslError, type StoreId } from '@rsl/core';
import { encodeCheckedJson, type OpenContext, parseCheckedJson } from '@rsl/core/protocol';
import { isOutOfSpace, isStoreId } from '@rsl/storage';
import { type FileSystem, runTask } from './file-system.ts';
import { formatVersion } from './segment-header.ts';
import { sharedIdentity } from './shared-record.ts';
import { abandonedStoreError, type StoreIdentity, parseSuccessor } from '@rsl/storage/inspect';

const segmentName = /^([0-9]{10})\.log$/;
const spareName = /^spare-[0-9]{1,10}$/;
const tempName = /^draft-[0-9]{1,10}$/;

export const segmentFile = (directory: string, sequence: number): string =>
  path.join(directory, `${String(sequence).padStart(10, '0')}.log`);
export const spareFile = (directory: string, n: number): string =>
  path.join(directory, `spare-${n}`);
export const tempFile = (directory: string, n: number): string =>
  path.join(directory, `draft-${n}`);
export const identityFile = (directory: string): string => path.join(directory, 'identity');

/** False for the lock, and for the files that other programs leave, such as `.DS_Store`. */
export const isWrittenByLog = (name: string): boolean =>
  [segmentName, spareName, tempName, /^(identity|end\.[01]|unsynced)$/].some((p) => p.test(name));

/** `prepareDirectory` numbers its test file in this range, far above other temporary files. */
const testFileNumberMin = 5_000_000_000;
const testFileNumberEnd = 10_000_000_000;

export interface DirectoryListing {
  /** The segments' sequence numbers, in ascending order. */
  readonly segments: readonly number[];
  readonly spares: readonly string[];
  readonly tempFiles: readonly string[];
  readonly hasIdentity: boolean;
}

export function listDirectory(directory: string): DirectoryListing {
  const names = fs.readdirSync(directory).sort();
  const segments = names.flatMap((name) => {
    const number = segmentName.exec(name)?.[1];
    return number === undefined ? [] : [Number(number)];
  });
  const toPath = (name: string) => path.join(directory, name);
  return {
    segments,
    spares: names.filter((name) => spareName.test(name)).map(toPath),
    tempFiles: names.filter((name) => tempName.test(name)).map(toPath),
    hasIdentity: names.includes('identity'),
  };
}

/** Creates the directory if necessary and checks that it is writable. */
export function prepareDirectory(directory: string, files: FileSystem): void {
  try {
    makeDirectory(path.resolve(directory));
    fs.accessSync(directory, fs.constants.R_OK | fs.constants.W_OK | fs.constants.X_OK);
    // Create a test file. Its name is random because the directory is not locked yet, so another
    // process may have temporary files here. After a crash, the next start deletes the file.
    const testFile = tempFile(directory, crypto.randomInt(testFileNumberMin, testFileNumberEnd));
    files.close(files.open(testFile, 'create'));
    files.remove(testFile);
  } catch (cause) {
    // Ignore a full disk. An existing log can still be opened, because its files are preallocated.
    if (!isOutOfSpace(cause)) throw toStorageError(directory, cause);
  }
}

/**
 * Creates `directory` and any missing parents, which `createStore` makes durable. Node's recursive
 * mkdir is not used, because it hangs under a directory such as /proc.
 */
function makeDirectory(directory: string): void {
  if (isDirectory(directory)) return;
  const parent = path.dirname(directory);
  if (parent !== directory) makeDirectory(parent);
  try {
    fs.mkdirSync(directory, { mode: 0o700 });
  } catch (error) {
    // Another process may have just created it.
    if (isDirectory(directory)) return;
    throw error;
  }
}

const isDirectory = (file: string): boolean =>
  fs.statSync(file, { throwIfNoEntry: false })?.isDirectory() ?? false;

/** Creates or replaces a small file atomically and durably, by renaming a temporary file. */
export function replaceFile(files: FileSystem, file: string, bytes: Uint8Array): void {
  const temp = tempFile(path.dirname(file), 0);
  runTask(files, { kind: 'write', file: temp, bytes });
  runTask(files, { kind: 'rename', from: temp, to: file });
}

/** Wraps a system error from opening the log in an RslError. Other errors pass through. */
export function toStorageError(directory: string, cause: unknown): unknown {
  const { code, message } = cause as NodeJS.ErrnoException;
  if (code === undefined || code.startsWith('RSL_') || code.startsWith('ERR_')) return cause;
  if (isOutOfSpace(cause)) {
    const text = `${directory}: the disk is full; free up space, then restart`;
    return new RslError('RSL_STORAGE_FULL', text, { cause });
  }
  const advice: Record<string, string> = {
    ENOTDIR: 'a component of the path is a file; pass the path of a directory',
    EEXIST: 'the path is a file; pass the path of a directory',
    EROFS: 'the file system is read-only; check the disk, and mount it writable',
    EACCES: 'permission denied; check owner and mode',
    EPERM: 'permission denied; check owner and mode',
    ENOENT: 'the directory cannot be created; check the path, and that its volume is mounted',
    ENAMETOOLONG: 'the path is too long; use a shorter one',
    EMFILE: 'too many open files; raise the limit (ulimit -n)',
  };
  const text = advice[code] ?? "check the disk, and the directory's path, owner and mode";
  return new RslError('RSL_STORAGE_UNUSABLE', `${directory}: ${text} (${message})`, { cause });
}

export type { StoreIdentity };

/** Reads the identity. Throws unless the directory belongs to this group and replica. */
export function readIdentity(
  directory: string,
  { group, self }: Pick<OpenContext, 'group' | 'self'>,
): StoreIdentity {
  const file = identityFile(directory);
  const identity = parseIdentity(fs.readFileSync(file, 'utf8'), file);
  if (identity === undefined) throw new CorruptionError(file, 0, 'invalid identity file');
  const check = (field: 'group' | 'replica', expected: unknown) => {
    if (identity[field] === expected) return;
    const values = `${JSON.stringify(identity[field])}, not ${JSON.stringify(expected)}`;
    const advice = 'give each replica its own directory';
    throw new RslError('RSL_WRONG_STORE', `${directory} has ${field} ${values}; ${advice}`);
  };
  // `successor` is set if disaster recovery has replaced this log's group with a new one.
  if (identity.successor !== undefined) throw abandonedStoreError(directory, identity.successor);
  checkSharing(directory, identity.replica, self);
  check('group', group);
  check('replica', self);
  return identity;
}

/** Throws if a shared log is opened as the log of one replica, or the reverse. */
function checkSharing(directory: string, storedReplica: ReplicaId, self: ReplicaId): void {
  const isShared = storedReplica === sharedIdentity.self;
  if (isShared === (self === sharedIdentity.self)) return;
  const problem = isShared
    ? 'is shared by many groups; open it with startHost or sharedFileLog'
    : 'belongs to a single group; open it with startNode or fileLog';
  throw new RslError(
    'RSL_WRONG_STORE',
    `the log in ${directory} ${problem}, or use another directory`,
  );
}

/** `store` is the log's random ID. If that ID has ever changed, `formerly` lists the old IDs. */
export const createIdentity = (
  { group, self }: OpenContext,
  store: StoreId,
  formerly: readonly StoreId[] = [],
): StoreIdentity => ({ format: formatVersion, group, replica: self, store, formerly });

export function encodeIdentity({ formerly, successor, ...rest }: StoreIdentity): Uint8Array {
  const fields = { ...rest, formerly: formerly.length === 0 ? undefined : formerly, successor };
  return Buffer.from(encodeCheckedJson(fields));
}

/**
 * Parses an identity file, or returns undefined if it is invalid. Throws RSL_INCOMPATIBLE if it is
 * intact, but has a newer format.
 */
export function parseIdentity(text: string, file = 'the log'): StoreIdentity | undefined {
  const parsed = parseCheckedJson(text, { file, formatName: 'log format', version: formatVersion });
  if (parsed === undefined) return undefined;
  const { group, replica, store, formerly = [], successor: storedSuccessor } = parsed;
  if (typeof group !== 'string' || typeof store !== 'string') return undefined;
  if (!Number.isSafeInteger(replica) || !isStoreId(store)) return undefined;
  if (!Array.isArray(formerly) || !formerly.every(isStoreId)) return undefined;
  const successor = parseSuccessor(storedSuccessor);
  if (successor === undefined && storedSuccessor !== undefined) return undefined;
  const fields = { format: formatVersion, group, replica: replica as ReplicaId, store, formerly };
  return successor === undefined ? fields : { ...fields, successor };
}
