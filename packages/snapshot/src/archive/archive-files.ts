/**
 * Names and reads the files in an archive's `log` folder. None of them ever changes. Numbers in
 * names have 16 digits, and readers ignore other names, such as those of temporary files.
 *
 *   <first>-<last>.slots    executed slots; see slot-run.ts
 *   <first>-<last>.gap      a header alone, for slots that only the snapshot of <last> reflects
 *   manifest-<n>.json       what the archive held at one time, which reveals a missing file
 */
import fs from 'node:fs';
import { join } from 'node:path';
import type { GroupId, ReleaseId, Slot } from '@rsl/core';
import { encodeCheckedJson, type LogTime } from '@rsl/core/protocol';
import { toStorageError, withStorageErrors } from '../errors.ts';
import { damageError } from './archive-errors.ts';
import { formatVersion, isIntact, parseArchiveJson, type RunHeader, splitRun } from './slot-run.ts';

const headerBytesMax = 4 * 1024 * 1024;

export interface SlotRange {
  readonly firstSlot: Slot;
  readonly lastSlot: Slot;
}

/** A file of slots, or the record of a gap. */
export interface LogFile extends SlotRange {
  readonly path: string;
  readonly isGap: boolean;
}

export interface FileHeader extends RunHeader {
  readonly writtenAtMs: number;
  /** The group's clock before the first slot, and after the last. */
  readonly before: LogTime;
  readonly after: LogTime;
  /** Each time that an operator has set the clock back in these slots. */
  readonly resets: readonly { readonly fromMs: number; readonly toMs: number }[];
  /** The releases that these slots switch to. */
  readonly releases: readonly ReleaseId[];
  /** The number of slots whose outcomes are unknown. */
  readonly unrecordedSlots: number;
}

export interface Manifest {
  readonly group: GroupId;
  readonly name: string;
  /** The slot of the oldest state that retention keeps. */
  readonly startSlot: Slot;
  readonly lastSlot: Slot;
  /** The archive had every slot that the group had executed by this time. 0 if never. */
  readonly completeAtMs: number;
  readonly snapshots: readonly Slot[];
  readonly releases: readonly ReleaseId[];
}

const pad = (number: number): string => String(number).padStart(16, '0');

export const logFileName = ({ firstSlot, lastSlot }: SlotRange, isGap = false): string =>
  `${pad(firstSlot)}-${pad(lastSlot)}.${isGap ? 'gap' : 'slots'}`;

export const manifestName = (number: number): string => `manifest-${pad(number)}.json`;

export const isManifestName = (name: string): boolean => /^manifest-\d{16}\.json$/.test(name);

export const manifestNumberOf = (path: string): number => Number(path.slice(-21, -5));

export function parseLogFileName(directory: string, name: string): LogFile | undefined {
  const [, first, last, kind] = /^(\d{16})-(\d{16})\.(slots|gap)$/.exec(name) ?? [];
  const [firstSlot, lastSlot] = [Number(first), Number(last)];
  if (kind === undefined || firstSlot > lastSlot) return undefined;
  return { path: join(directory, name), firstSlot, lastSlot, isGap: kind === 'gap' };
}

/** Returns the sorted names in `directory`. A copy may lack a folder that was empty. */
export function listNames(directory: string): string[] {
  try {
    return fs.readdirSync(directory).sort();
  } catch (error) {
    if (['ENOENT', 'ENOTDIR'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw toStorageError(directory, error);
  }
}

export function readText(path: string): string {
  try {
    return fs.readFileSync(path, 'utf8');
  } catch (error) {
    throw toStorageError(path, error);
  }
}

export const encodeManifest = (manifest: Manifest): string =>
  encodeCheckedJson({ format: formatVersion, ...manifest });

export function readManifest(path: string): Manifest {
  const fields = parseArchiveJson(readText(path), path);
  if (Array.isArray(fields?.['snapshots'])) return fields as unknown as Manifest;
  throw damageError(path, 'is truncated or corrupt', 'delete it');
}

/** Reads only the start of the file, and checks the file's size. */
export function readFileHeader(file: LogFile): FileHeader {
  let fd: number | undefined;
  try {
    fd = fs.openSync(file.path, 'r');
    for (let length = 4_096; ; length *= 4) {
      const buffer = Buffer.allocUnsafe(length);
      const start = buffer.subarray(0, fs.readSync(fd, buffer, 0, length, 0));
      if (start.includes('\n') || start.length < length || length >= headerBytesMax)
        return splitFile(file, start, fs.fstatSync(fd).size).header;
    }
  } catch (error) {
    throw toStorageError(file.path, error);
  } finally {
    if (fd !== undefined) fs.closeSync(fd);
  }
}

export interface FileContent {
  readonly header: FileHeader;
  readonly body: Buffer;
}

export async function readLogFile(file: LogFile): Promise<FileContent> {
  const bytes = await withStorageErrors(file.path, () => fs.promises.readFile(file.path));
  const content = splitFile(file, bytes, bytes.length);
  if (isIntact(content)) return content;
  throw damageError(file.path, 'is corrupt', stopBefore(file));
}

export const stopBefore = ({ firstSlot }: SlotRange): string =>
  `give up the later slots with --through ${firstSlot - 1}`;

function splitFile(file: LogFile, start: Buffer, fileBytes: number): FileContent {
  const fail = (problem: string): Error => damageError(file.path, problem, stopBefore(file));
  const content = splitRun<FileHeader>(start, file.path);
  if (content?.header.after === undefined) throw fail('is truncated or corrupt');
  const { bodyBytes, firstSlot, lastSlot } = content.header;
  const expectedBytes = start.length - content.body.length + bodyBytes;
  if (fileBytes !== expectedBytes) throw fail(`has ${fileBytes} bytes, not ${expectedBytes}`);
  if (
    firstSlot !== file.firstSlot ||
    lastSlot !== file.lastSlot ||
    file.isGap !== (bodyBytes === 0)
  )
    throw fail(`has the content of ${logFileName(content.header, bodyBytes === 0)}`);
  return content;
}
