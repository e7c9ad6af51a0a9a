/** Mutants of snapshot file I/O: incremental fsync, read-ahead, deletion and direct writes. */
import { inFile, type Mutant } from '../mutant.ts';

const diskFailuresTest = 'packages/snapshot/test/store/disk-failures.test.ts';
const throttledDeleterTest = 'packages/snapshot/test/store/throttled-deleter.test.ts';

const snapshotWriter = inFile(
  'packages/snapshot/src/store/snapshot-writer.ts',
  [diskFailuresTest],
  [
    {
      name: 'commits a snapshot before its last incremental fsync completes',
      rule: 'S4',
      find: 'await this.#syncing;\n    const digest',
      replace: 'const digest',
    },
    {
      name: 'continues copying a snapshot after a failed fsync',
      rule: 'S4',
      find: 'if (this.#hasSyncFailed) await this.#syncing;',
      replace: '',
    },
    {
      name: 'resumes a copy without rewriting the chunks that may be unsynced',
      rule: 'S4',
      find: 'await this.#rewriteChunk(content);',
      replace: 'void 0;',
    },
    {
      name: 'ignores a failed incremental fsync of a snapshot',
      rule: 'S4',
      find: 'await this.#syncing;\n      this.#unsyncedBytes',
      replace: 'this.#unsyncedBytes',
    },
  ],
);

const fileSnapshotStore = inFile(
  'packages/snapshot/src/store/file-snapshot-store.ts',
  [throttledDeleterTest],
  [
    {
      name: 'truncates a deleted snapshot while it is being read',
      rule: 'S6',
      find: 'const skipsThrottling = isBeingRead ||',
      replace: 'const skipsThrottling =',
    },
    {
      name: 'truncates a deleted snapshot while it is being opened',
      rule: 'S6',
      find: 'this.#pendingOpens > 0 ||',
      replace: '',
    },
  ],
);

const throttledDeleter = inFile(
  'packages/snapshot/src/store/throttled-deleter.ts',
  [throttledDeleterTest],
  [
    {
      name: 'truncates a deleted snapshot that has another hard link',
      rule: 'S6',
      find: 'if ((await file.linkCount()) > 0) return;',
      replace: '',
    },
  ],
);

const directFile = inFile(
  'packages/snapshot/src/store/direct-file.ts',
  ['packages/snapshot/test/store/direct-io.test.ts'],
  [
    {
      name: 'retries any failed direct write as a buffered write',
      rule: 'S4',
      find: "if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;",
      replace: '',
    },
  ],
);

const snapshotReader = inFile(
  'packages/snapshot/src/store/snapshot-reader.ts',
  ['packages/snapshot/test/store/reader.test.ts'],
  [
    {
      name: 'returns a read-ahead chunk for the wrong offset',
      rule: 'S6',
      find: 'if (!isSequential) await this.#dropReadAhead();',
      replace: '',
    },
    {
      name: 'reuses the buffer of a chunk that was returned to the caller',
      rule: 'P12',
      find: `this.#lastContent = undefined;
    return content;`,
      replace: 'return content;',
    },
  ],
);

export const snapshotIoMutants: readonly Mutant[] = [
  ...snapshotWriter,
  ...snapshotReader,
  ...fileSnapshotStore,
  ...throttledDeleter,
  ...directFile,
];
