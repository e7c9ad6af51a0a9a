/** Mutants of the log that several groups share. */
import { inFile, type Mutant } from '../mutant.ts';

const copyForwardTest = 'packages/log-file/test/shared/compactor.test.ts';
const segmentReclamationTest = 'packages/log-file/test/shared/segment-reclamation.test.ts';
const sharedCrashTest = 'packages/log-file/test/integration/shared-crash.test.ts';
const groupsTest = 'packages/log-file/test/shared/groups.test.ts';
const historyTest = 'packages/log-file/test/shared/history.test.ts';
const stateTest = 'packages/log-file/test/shared/state.test.ts';

export const sharedLogMutants: readonly Mutant[] = [
  ...inFile(
    'packages/log-file/src/shared/shared-log-state.ts',
    [segmentReclamationTest, stateTest],
    [
      {
        name: 'deletes a shared segment that holds another group’s live values',
        rule: 'P11',
        find: 'this.liveBytes.bytesIn(sequence) > 0 || ',
        replace: '',
      },
      {
        name: 'deletes a shared segment that records lost values',
        rule: 'S3',
        find: `|| this.segmentsWithCorruptValues.has(sequence))
        return sequence;`,
        replace: ') return sequence;',
      },
      {
        name: 'omits truncated groups from a new segment’s carry-over',
        rule: 'P11',
        find: 'const owner of this.owners.values()) {\n      records.push(',
        replace: `const owner of this.owners.values()) {
      if (owner.firstSlot > 1) continue;
      records.push(`,
        killers: [segmentReclamationTest, sharedCrashTest],
      },
      {
        name: 'ignores a record of an unknown group',
        rule: 'S6',
        find: 'if (owner === undefined) return false;',
        replace: 'if (owner === undefined) return true;',
        killers: [stateTest],
      },
      {
        name: 'advances a group’s position on appends by other groups',
        rule: 'S2a',
        find: 'owner.applyAppend({ segment: segment.sequence,',
        replace: `for (const other of this.owners.values()) other.position = header.number;
      owner.applyAppend({ segment: segment.sequence,`,
        killers: [groupsTest],
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/shared/record-owner.ts',
    [segmentReclamationTest, historyTest],
    [
      {
        name: 'retains a renewed group’s undecided votes',
        rule: 'S2',
        find: 'this.index.dropVotesAbove(this.oldVotesValidThrough,',
        replace: 'this.index.dropVotesAbove(Infinity,',
      },
      {
        name: 'retains a renewed group’s promise',
        rule: 'S2',
        find: 'this.metadata.clearPromise();',
        replace: '',
      },
      {
        name: 'raises the promise for copied votes of a former incarnation',
        rule: 'S2',
        find: 'if (!relocated) this.metadata.raisePromise(ballot);',
        replace: 'this.metadata.raisePromise(ballot);',
      },
      {
        name: 'lets a vote replace a decided value in a shared log',
        rule: 'P11',
        find: 'previous.ballot === undefined && ballot !== undefined) return;',
        replace: 'previous.ballot === undefined && this.id < 0) return;',
        killers: [historyTest, stateTest],
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/shared/compactor.ts',
    [copyForwardTest, segmentReclamationTest],
    [
      {
        name: 'does not copy lost-value records forward',
        rule: 'S3',
        find: 'if (!owner.isDamaged(slot)) return;',
        replace: 'return;',
      },
      {
        name: 'copies a value forward past a newer vote in flight',
        rule: 'P11',
        find: 'if (owner.hasPendingValue(slot) || owner.isChangingStoreId) {',
        replace: 'if (owner.isChangingStoreId) {',
      },
      {
        name: 'copies values forward during a renewal',
        rule: 'S2',
        find: 'if (owner.hasPendingValue(slot) || owner.isChangingStoreId) {',
        replace: 'if (owner.hasPendingValue(slot)) {',
      },
      {
        name: 'lets an idle group pin the whole shared log',
        rule: 'S5',
        find:
          'if (deadBytes > Math.max(deadSegmentsMax * segmentBytes, ' +
          'liveBytes.totalBytes)) return true;',
        replace: '',
      },
      {
        name: 'does not copy forward when the disk is low on space',
        rule: 'S5',
        find: 'return deadBytes >= segmentBytes && isLowOnSpace();',
        replace: 'return false;',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/shared/shared-storage.ts',
    [groupsTest, segmentReclamationTest],
    [
      {
        name: 'lets appends use the space reserved for copying forward',
        rule: 'S5',
        find: 'if (freeBytes - bytes >= compactionBytes) return undefined;',
        replace: 'if (freeBytes - bytes >= 0) return undefined;',
      },
      {
        name: 'opens one group’s log twice',
        rule: 'S7',
        find: 'if (this.#openGroups.has(group)) throw',
        replace: 'if (this.#openGroups.size < 0) throw',
      },
      {
        name: 'opens another replica’s log in a shared store',
        rule: 'S8',
        find: 'if (existing.replica !== self) throw',
        replace: 'if (existing.replica < 0) throw',
      },
      {
        name: 'flags only one group when the shared files were copied',
        rule: 'S2a',
        find: `await this.#appendOwners(
      owners.map(`,
        replace: `await this.#appendOwners(
      owners.slice(0, 1).map(`,
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/shared/group-log.ts',
    [groupsTest],
    [
      {
        name: 'persists a shared log’s truncation after later appends',
        rule: 'P11',
        killers: [sharedCrashTest],
        find: 'if (!this.#isTruncationPending || records.length === 0) return',
        replace: 'if (id >= 0) return',
      },
      {
        name: 'stores appends that follow a rejected one',
        rule: 'P2',
        find: `
    if (records.length > 0) this.#rejection ??= this.#storage.checkCapacity(writeGroup.bytes);
    const rejection = this.#rejection;`,
        replace: 'const rejection = this.#storage.checkCapacity(writeGroup.bytes);',
      },
      {
        name: 'returns an older vote for a lost value in a shared log',
        rule: 'S3',
        find: 'if (corruptValues.isDamaged(slot)) {',
        replace: 'if (slot < 0) {',
        killers: [segmentReclamationTest],
      },
      {
        name: 'drops a pending truncation when a group’s log closes',
        rule: 'P11',
        find: 'if (slot > owner.firstSlot) {',
        replace: 'if (slot < 0) {',
      },
    ],
  ),
];
