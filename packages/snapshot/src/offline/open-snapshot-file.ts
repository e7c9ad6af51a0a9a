import { InvalidOptionError } from '@rsl/core';
import type { SnapshotReader } from '@rsl/core/protocol';
import { withStorageErrors } from '../errors.ts';
import { nodeFileSystem } from '../store/file-system.ts';
import { isReadable, readMetadata } from '../store/read-metadata.ts';
import { FileSnapshotReader } from '../store/snapshot-reader.ts';

/** A snapshot's file wherever it is, to be read only. RSL_INVALID_OPTION for anything else. */
export async function openSnapshotFile(
  file: string,
): Promise<{ readonly group: string; readonly reader: SnapshotReader }> {
  const opened = await withStorageErrors(file, () => nodeFileSystem.open(file, 'read'));
  const looked = await withStorageErrors(file, () => readMetadata(opened));
  if (isReadable(looked)) {
    const { header, meta, offsets } = looked;
    const reader = new FileSnapshotReader(file, meta, opened, offsets, () => {});
    return { group: header.group, reader };
  }
  await opened.close();
  throw new InvalidOptionError('file', `${file}, byte ${looked.offset}: ${looked.problem}`);
}
