/** Tests that a snapshot file is closed if its metadata cannot be read. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { nodeFileSystem } from './file-system.ts';
import { openSnapshotFile } from './open-snapshot-file.ts';

test('closes the file after a read error', async () => {
  onTestFinished(() => void vi.restoreAllMocks());
  const file = import.meta.filename;
  const handle = await nodeFileSystem.open(file, 'read');
  vi.spyOn(nodeFileSystem, 'open').mockResolvedValue(handle);
  vi.spyOn(handle, 'read').mockRejectedValue(new Error('input/output error'));
  const close = vi.spyOn(handle, 'close');
  await expect(openSnapshotFile(file)).rejects.toThrow('input/output error');
  expect(close).toHaveBeenCalledOnce();
});
