import { inFile, type Mutant } from '../mutant.ts';

const failing = 'packages/snapshot/test/store/disk-failures.test.ts';
const freeing = 'packages/snapshot/test/store/throttled-deleter.test.ts';

const writer = inFile(
  'packages/snapshot/src/store/snapshot-writer.ts',
  [failing],
  [
    {
      name: 'a snapshot that is synced in steps is committed before the last one has ended',
      rule: 'S4',
      find: 'await this.#syncing;\n    const digest',
      replace: 'const digest',
    },
    {
      name: 'a copy goes on for a step after a sync has failed',
      rule: 'S4',
      find: 'if (this.#hasSyncFailed) await this.#syncing;',
      replace: '',
    },
    {
      name: 'a copy is gone on with from what a failed sync has left in the cache',
      rule: 'S4',
      find: ' await this.#writeAgain(content);',
      replace: ' void 0;',
    },
    {
      name: 'a snapshot that is synced in steps forgets that one has failed',
      rule: 'S4',
      find: 'await this.#syncing;\n      this.#unsyncedBytes',
      replace: 'this.#unsyncedBytes',
    },
  ],
);

const store = inFile(
  'packages/snapshot/src/store/file-snapshot-store.ts',
  [freeing],
  [
    {
      name: 'a snapshot is freed in steps under its reader',
      rule: 'S6',
      find: 'const isAtOnce = isRead || ',
      replace: 'const isAtOnce = ',
    },
    {
      name: 'a snapshot is freed in steps while it is opened',
      rule: 'S6',
      find: 'this.#opening > 0 || ',
      replace: '',
    },
  ],
);

const links = inFile(
  'packages/snapshot/src/store/throttled-deleter.ts',
  [freeing],
  [
    {
      name: 'a snapshot is freed in steps though it has another name',
      rule: 'S6',
      find: 'if ((await file.linkCount()) > 0) return;',
      replace: '',
    },
  ],
);

const direct = inFile(
  'packages/snapshot/src/store/direct-file.ts',
  ['packages/snapshot/test/store/direct-io.test.ts'],
  [
    {
      name: 'a direct write that failed is tried again through the cache',
      rule: 'S4',
      find: "if ((error as NodeJS.ErrnoException).code !== 'EINVAL') throw error;",
      replace: '',
    },
  ],
);

const reader = inFile(
  'packages/snapshot/src/store/snapshot-reader.ts',
  ['packages/snapshot/test/store/reader.test.ts'],
  [
    {
      name: 'a chunk that was read ahead is given for another one',
      rule: 'S6',
      find: 'if (!isNext) await this.#rested();',
      replace: '',
    },
    {
      name: 'a chunk that was given away is read into again',
      rule: 'P12',
      find: 'this.#content = undefined;\n    return content;',
      replace: 'return content;',
    },
  ],
);

/** What goes on beside a writer or a reader of snapshots takes nothing from them. */
export const snapshotIoMutants: readonly Mutant[] = [
  ...writer,
  ...reader,
  ...store,
  ...links,
  ...direct,
];
