/** Mutants that make the inspection of logs and snapshots miss or misreport corruption. */
import { inFile, type Mutant } from '../mutant.ts';

const inspectMatchesRecoveryTest =
  'packages/log-file/test/integration/inspect-matches-recovery.test.ts';
const logInspectTest = 'packages/log-file/test/inspect/inspect.test.ts';
const inUseTest = 'packages/log-file/test/inspect/in-use.test.ts';
const sharedTest = 'packages/log-file/test/inspect/shared.test.ts';
const snapshotInspectTest = 'packages/snapshot/test/inspect/inspect.test.ts';

export const inspectMutants: readonly Mutant[] = [
  ...inFile(
    'packages/log-file/src/inspect/walk-segment.ts',
    [logInspectTest],
    [
      {
        name: 'reports a record group that is being written as corrupt during inspection',
        rule: 'S1',
        find: 'if (lastRereadOffset !== scan.end && !this.#damage.isFull) {',
        replace: 'if (lastRereadOffset < 0) {',
        killers: [inUseTest],
      },
      {
        name: 'reports a value that is being written as lost during inspection',
        rule: 'S3',
        find: 'if (!shouldReread) return this.#visit(',
        replace: 'if (corruptRecords.size >= 0) return this.#visit(',
        killers: [inUseTest],
      },
      {
        name: 'reports a torn tail as corruption during inspection',
        rule: 'S1',
        find: 'if (synced.end <= scan.end) return undefined;',
        replace: 'if (synced.end < 0) return undefined;',
        killers: [inspectMatchesRecoveryTest],
      },
      {
        name: 'reports corruption as a torn tail during inspection',
        rule: 'S1',
        find: 'if (synced.end <= scan.end) return undefined;',
        replace: 'if (synced.end >= 0) return undefined;',
      },
      {
        name: 'stops inspecting a segment at the first corruption',
        rule: 'S6',
        find: 'if (!(await this.#skipDamage(reader, scan))) return',
        replace: 'if (this.offset >= 0) return',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/inspect/scan-segments.ts',
    [logInspectTest],
    [
      {
        name: 'skips the second pass for lost values during inspection',
        rule: 'S3',
        find: 'if (lost.size === 0) return result;',
        replace: 'if (lost.size >= 0) return result;',
      },
      {
        name: 'reports a reclaimed segment as corrupt during inspection',
        rule: 'S6',
        find: 'if (wasRemoved) this.#damage.rollBackTo(damageCountBefore);',
        replace: '',
        killers: [inUseTest],
      },
      {
        name: 'ignores a missing first segment during inspection',
        rule: 'S6',
        find: 'if (oldest.sequence <= Math.max(this.#collector.oldestNeededSegment, 1)) return;',
        replace: 'if (oldest.sequence > 0) return;',
      },
    ],
  ),
  ...inFile(
    'packages/storage/src/inspect/store-summary.ts',
    [logInspectTest],
    [
      {
        name: 'reports the promise of a former incarnation during inspection',
        rule: 'S2',
        find: 'this.#metadata.clearPromise();',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/storage/src/lost-values.ts',
    [sharedTest],
    [
      {
        name: 'forgets a lost decided value when a store is renewed',
        rule: 'S3',
        find: 'if (state.hasLostDecision)\n        Object',
        replace: 'if (state.hasLostDecision && slot < 0)\n        Object',
      },
    ],
  ),
  ...inFile(
    'packages/snapshot/src/inspect/verify.ts',
    [snapshotInspectTest],
    [
      {
        name: 'stops verifying a snapshot at the first corrupt chunk',
        rule: 'S6',
        find: 'isIntact = false;',
        replace: 'return false;',
      },
    ],
  ),
];
