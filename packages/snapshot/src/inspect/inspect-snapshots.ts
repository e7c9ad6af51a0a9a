/** Inspects a snapshot directory without modifying it, even while a replica is using it. */
import path from 'node:path';
import { InvalidOptionError } from '@rsl/core';
import { checkOptionNames, type OptionNames } from '@rsl/core/protocol';
import { DamageList, withDirectoryErrors } from '@rsl/storage';
import { findLockHolder } from '@rsl/storage/directory-lock';
import { type OpenFile, nodeFileSystem } from '../store/file-system.ts';
import { isReadable, readMetadata, readHeader } from '../store/read-metadata.ts';
import {
  committedPath,
  quarantineFileName,
  divergedDirectoryName,
  isCommittedFileName,
  isCopyFileName,
  isDraftFileName,
  parseCopyFileName,
} from '../store/file-names.ts';
import { ChunkOffsets } from '../store/file-format.ts';
import type {
  InspectedDownload,
  InspectedSnapshot,
  InspectSnapshotsOptions,
  SnapshotsReport,
} from './report.ts';
import { countValidBytes, verifyContent } from './verify.ts';

const optionNames: OptionNames<InspectSnapshotsOptions> = { verify: true, onProgress: true };

/**
 * Lists a directory's snapshots, partial downloads from peers (`copies`) and unfinished saves
 * (`drafts`), and reports any corruption. Holds only one chunk of a file in memory at a time. If a
 * replica is using the directory, snapshots may be added or deleted during the scan.
 *
 * Rejects with `RSL_INVALID_OPTION` if the path is not a snapshot directory, with
 * `RSL_STORAGE_UNUSABLE` if the process lacks permission to read it, and with `RSL_INCOMPATIBLE` if
 * a file has a newer format.
 */
export async function inspectSnapshots(
  directory: string,
  options: InspectSnapshotsOptions = {},
): Promise<SnapshotsReport> {
  checkOptionNames(options, optionNames);
  return withDirectoryErrors(directory, async () => {
    const usedBy = await findLockHolder(directory);
    const names = [...(await nodeFileSystem.list(directory))].sort();
    if (!names.some(isSnapshotStoreFile) && !names.every(isTemporaryFile)) {
      const problem = `${directory} contains no snapshots; specify a snapshot directory`;
      throw new InvalidOptionError('directory', problem);
    }
    const inspector = new Inspector(directory, options);
    const newestFirst = names.filter(isCommittedFileName).reverse();
    const snapshots = await inspector.inspectAll(newestFirst, inspector.inspectSnapshot);
    inspector.checkSameGroup(snapshots);
    const copies = await inspector.inspectAll(names.filter(isCopyFileName), inspector.inspectCopy);
    const drafts = await inspector.inspectAll(names.filter(isDraftFileName), inspector.statDraft);
    const { count: damageCount, list: damage } = inspector.damageList;
    // A quarantined snapshot is already known to be bad. Open it with a separate inspector, so that
    // read errors are not reported as new damage.
    const quarantineInspector = new Inspector(directory, options);
    const [quarantined] = await quarantineInspector.inspectAll(
      names.filter(isQuarantined),
      quarantineInspector.inspectQuarantined,
    );
    return { directory, usedBy, snapshots, copies, drafts, quarantined, damage, damageCount };
  });
}

const isSnapshotStoreFile = (name: string): boolean =>
  name === divergedDirectoryName ||
  [isCommittedFileName, isCopyFileName, isQuarantined].some((test) => test(name));

/** An empty snapshot store contains only these files. A log has files with the same names. */
const isTemporaryFile = (name: string): boolean =>
  name.startsWith('lock.') || isDraftFileName(name);

const isQuarantined = (name: string): boolean => name === quarantineFileName;

class Inspector {
  readonly damageList = new DamageList();
  readonly #directory: string;
  readonly #verify: boolean;
  readonly #onProgress: InspectSnapshotsOptions['onProgress'];

  constructor(directory: string, { onProgress, verify = false }: InspectSnapshotsOptions) {
    this.#directory = directory;
    this.#verify = verify;
    this.#onProgress = onProgress;
  }

  /** Opens each file and calls `run` on it. Skips files that were deleted since the listing. */
  async inspectAll<T>(
    names: readonly string[],
    run: (file: string, handle: OpenFile) => Promise<T>,
  ): Promise<T[]> {
    const results: T[] = [];
    for (const name of names) {
      const file = path.join(this.#directory, name);
      try {
        const handle = await nodeFileSystem.open(file, 'read');
        try {
          results.push(await run(file, handle));
        } finally {
          await handle.close();
        }
      } catch (error) {
        this.#onReadError(file, error);
      }
    }
    return results;
  }

  readonly inspectSnapshot = async (file: string, handle: OpenFile): Promise<InspectedSnapshot> => {
    const snapshot = await this.#inspect(file, handle, this.damageList);
    const { meta } = snapshot;
    if (meta !== undefined && committedPath(this.#directory, meta.slot) !== file) {
      this.damageList.add(file, 0, `the snapshot of slot ${meta.slot} has the wrong file name`);
    }
    return snapshot;
  };

  /** Inspects a snapshot that was already set aside as bad, without reporting its damage again. */
  readonly inspectQuarantined = (file: string, handle: OpenFile): Promise<InspectedSnapshot> =>
    this.#inspect(file, handle, new DamageList());

  async #inspect(file: string, handle: OpenFile, damage: DamageList): Promise<InspectedSnapshot> {
    const fileBytes = await handle.length();
    const info = await readMetadata(handle, file);
    const { header } = info;
    const summary = { file, fileBytes, group: header?.group, chunkBytes: header?.chunkBytes };
    if (!isReadable(info)) {
      damage.add(file, info.offset, info.problem);
      return { ...summary, meta: undefined, verified: this.#verify ? false : undefined };
    }
    const { meta } = info;
    if (!this.#verify) return { ...summary, meta, verified: undefined };
    return {
      ...summary,
      meta,
      verified: await verifyContent(file, handle, info, damage, this.#onProgress),
    };
  }

  readonly inspectCopy = async (file: string, handle: OpenFile): Promise<InspectedDownload> => {
    const fileBytes = await handle.length();
    const summary = { file, fileBytes, ...parseCopyFileName(path.basename(file)) };
    if (!this.#verify) return { ...summary, bytes: undefined };
    const fileHeader = await readHeader(handle, file);
    if (fileHeader === undefined) return { ...summary, bytes: 0 };
    const offsets = new ChunkOffsets(fileHeader.bytes.length, fileHeader.header);
    return { ...summary, bytes: await countValidBytes(handle, offsets) };
  };

  readonly statDraft = async (file: string, handle: OpenFile) => {
    return { file, fileBytes: await handle.length() };
  };

  /** Reports damage if the snapshots' groups differ. A replica refuses such a directory. */
  checkSameGroup(snapshots: readonly InspectedSnapshot[]): void {
    const readable = snapshots.filter(({ group }) => group !== undefined);
    for (const { file, group } of readable) {
      const expected = readable[0]?.group;
      if (group === expected) continue;
      const problem = `belongs to group ${JSON.stringify(group)}, not ${JSON.stringify(expected)}`;
      this.damageList.add(file, 0, problem);
    }
  }

  /** Records an I/O error as damage. Rethrows permission and resource errors. */
  #onReadError(file: string, error: unknown): void {
    const { code, message } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT') return;
    if (code === undefined || /^(RSL_|ERR_|EACCES|EPERM|EMFILE|ENFILE)/.test(code)) throw error;
    this.damageList.add(file, 0, message);
  }
}
