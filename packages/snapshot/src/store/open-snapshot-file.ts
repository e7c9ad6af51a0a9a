/** Opens a single snapshot file for reading, without opening the directory as a snapshot store. */
import { InvalidOptionError } from '@rsl/core';
import { withStorageErrors } from '../errors.ts';
import { nodeFileSystem } from './file-system.ts';
import { isReadable, readMetadata } from './read-metadata.ts';
import { FileSnapshotReader } from './snapshot-reader.ts';

/** Opens `file` for reading. Rejects with RSL_INVALID_OPTION if it is not a valid snapshot. */
export async function openSnapshotFile(
  file: string,
): Promise<{ readonly group: string; readonly reader: FileSnapshotReader }> {
  const handle = await withStorageErrors(file, () => nodeFileSystem.open(file, 'read'));
  try {
    const info = await withStorageErrors(file, () => readMetadata(handle, file));
    if (!isReadable(info))
      throw new InvalidOptionError('file', `${file}, byte ${info.offset}: ${info.problem}`);
    const { header, meta, offsets } = info;
    const reader = new FileSnapshotReader(file, meta, handle, offsets, /* onClosed */ () => {});
    return { group: header.group, reader };
  } catch (error) {
    await handle.close();
    throw error;
  }
}
