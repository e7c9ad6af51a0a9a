/** Mutants of what a replica does when its disks fill up. */
import { inFile, type Mutant } from '../mutant.ts';

const killers = ['packages/snapshot/test/disk-full.test.ts'];

export const diskSpaceMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/engine/space/append-queue.ts',
    ['packages/core/src/engine/space/append-queue.test.ts'],
    [
      {
        name: 'lets an append overtake one that waits for space',
        rule: 'S5',
        find: 'if (!this.#isAwaitingRetry) this.#submit(records);',
        replace: 'this.#submit(records);',
      },
      {
        name: 'repeats appends that the log has not answered yet',
        rule: 'S5',
        find: 'if (!this.#isAwaitingRetry || this.#inFlightCount > 0) return;',
        replace: 'if (!this.#isAwaitingRetry) return;',
      },
    ],
  ),
  ...inFile('packages/core/src/engine/space/log-space.ts', killers, [
    {
      name: 'lets proposals between two ticks use up the reserve',
      rule: 'S5',
      find: 'return this.#disk.consume(bytes) && this.isLow;',
      replace: 'return bytes < 0;',
    },
  ]),
  ...inFile('packages/snapshot/src/service/space-reclaimer.ts', killers, [
    {
      name: 'deletes older snapshots without verifying the newest',
      rule: 'S6',
      find: 'if (slots.length === 0 || !(await this.#verify(newest))) return;',
      replace: 'if (slots.length === 0) return;',
    },
  ]),
  ...inFile('packages/snapshot/src/protocol/snapshot-layer.ts', killers, [
    {
      name: 'gives up the log of older snapshots without verifying the newest',
      rule: 'S6',
      find: 'if (this.#server.snapshots[0]?.digest !== pressure.verifiedDigest) {',
      replace: 'if (this.#server.snapshots.length === 0) {',
    },
  ]),
  ...inFile('packages/snapshot/src/protocol/space-pressure.ts', killers, [
    {
      name: 'saves no snapshot until the log is full',
      rule: 'S5',
      find: ': roomBytes < this.#peakRoomBytes / 2 || (isCritical && !wasCritical);',
      replace: ': wasCritical && wasFull;',
    },
  ]),
  ...inFile(
    'packages/snapshot/src/protocol/space-pressure.ts',
    ['packages/snapshot/test/protocol/space-pressure.test.ts'],
    [
      {
        name: 'lets the log take the space of a download',
        rule: 'S5',
        find: 'unsaved.downloadBytes > 0 ? unsaved.downloadBytes : saveBytes',
        replace: 'saveBytes',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/store/snapshot-writer.ts',
    ['packages/snapshot/test/store/disk-failures.test.ts'],
    [
      {
        name: 'deletes a listed snapshot when replacing it fails',
        rule: 'S6',
        find: 'if (!mustKeepTarget()) await',
        replace: 'if (mustKeepTarget !== undefined) await',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/shared/group-log.ts',
    ['packages/log-file/test/shared/groups.test.ts'],
    [
      {
        name: 'repeats a rejected append without its truncation',
        rule: 'S5',
        find: 'if (includesTruncation && error !== undefined) this.#isTruncationPending = true;',
        replace: '',
      },
    ],
  ),
];
