/** Mutants of the file log’s appends, segment deletion, lost values and store renewal. */
import { inFile, type Mutant } from '../mutant.ts';

const crashTest = 'packages/log-file/test/crash.test.ts';
const damageTest = 'packages/log-file/test/integration/damage.test.ts';
const lostValuesTest = 'packages/log-file/test/lost-values.test.ts';
const syncMarkersTest = 'packages/log-file/test/sync-markers.test.ts';
const modelTest = 'packages/log-file/test/model.test.ts';
const renewalTest = 'packages/log-file/test/change-store-id.test.ts';
const diskSpaceTest = 'packages/log-file/test/disk-space.test.ts';
const mutantScenariosTest = 'packages/log-file/test/mutant-scenarios.test.ts';

const groupSync = inFile(
  'packages/log-file/src/write/appender.ts',
  [mutantScenariosTest],
  [
    {
      name: 'completes an append before it is durable',
      rule: 'P2',
      find: 'const length = batch.seal();',
      replace: `const length = batch.seal();
    for (const done of batch.callbacks.splice(0)) queueMicrotask(() => runCallback(done));`,
      killers: [mutantScenariosTest],
    },
    {
      name: 'completes an empty append before the write in flight',
      rule: 'P2',
      find: 'else if (this.#inFlight !== undefined) this.#inFlight.callbacks.push(done);',
      replace: '',
      killers: [mutantScenariosTest],
    },
    {
      name: 'completes the appends of one write in reverse order',
      rule: 'P2',
      find: 'for (const done of callbacks) runCallback(done);',
      replace: 'for (const done of callbacks.toReversed()) runCallback(done);',
    },
    {
      name: 'accepts appends after a failed write',
      rule: 'P2, S4',
      find: 'this.#failure = error;',
      replace: '',
      killers: [mutantScenariosTest, syncMarkersTest],
    },
    {
      name: 'writes no sync marker when idle',
      rule: 'S1',
      find: `if (this.#markers.isNeeded && this.#canWriteMarker())
      this.#enqueue(buildSyncMarker(), undefined);`,
      replace: '',
      killers: [syncMarkersTest],
    },
    {
      name: 'writes no sync marker on close',
      rule: 'S1',
      find:
        'while (this.#markers.isNeeded && this.#failure === ' +
        'undefined && this.#canWriteMarker()) {',
      replace: 'while (this.#waitingBytes < 0) {',
      killers: [syncMarkersTest, damageTest],
    },
  ],
);

const writeBuffer = inFile(
  'packages/log-file/src/write/write-buffer.ts',
  [damageTest, crashTest, syncMarkersTest],
  [
    {
      name: 'marks a write as synced from within that same write',
      rule: 'S1',
      find: 'syncedOffset: this.start,',
      replace: 'syncedOffset: this.start + this.usedBytes,',
      killers: [crashTest, damageTest],
    },
  ],
);

const retainedRecords = inFile(
  'packages/storage/src/metadata-records.ts',
  [mutantScenariosTest, modelTest],
  [
    {
      name: 'drops the promise when deleting a segment',
      rule: 'P11',
      find: 'if (this.#promise !== undefined) records',
      replace: 'if (this.#promise !== undefined && records.length < 0) records',
    },
    {
      name: 'drops the configuration when deleting a segment',
      rule: 'P11',
      find: 'if (this.#configuration !== undefined) records.push(this.#configuration);',
      replace: '',
    },
    {
      name: 'drops the bootstrap record when deleting a segment',
      rule: 'S10',
      find: 'if (this.#bootstrap !== undefined) records.push(this.#bootstrap);',
      replace: '',
    },
    {
      name: 'drops decided-through when deleting a segment',
      rule: 'P11',
      find: 'if (this.#decidedThrough !== undefined) records.push(this.#decidedThrough);',
      replace: '',
    },
    {
      name: 'carries the old promise over to a renewed store',
      rule: 'S2',
      find: 'this.#promise = undefined;',
      replace: '',
      killers: [renewalTest],
    },
  ],
);

const logState = inFile(
  'packages/log-file/src/read/log-state.ts',
  [mutantScenariosTest, modelTest],
  [
    {
      name: 'drops the promise implied by a deleted vote',
      rule: 'P1, P11',
      find: 'this.#metadata.raisePromise(ballot);',
      replace: '',
      killers: [syncMarkersTest],
    },
    {
      name: 'deletes a segment whose last slot is still needed',
      rule: 'P11',
      find: 'segment.maxSlot >= this.firstSlot',
      replace: 'segment.maxSlot > this.firstSlot',
    },
    {
      name: 'recovers undecided votes from a former incarnation',
      rule: 'S2',
      find: 'slot > this.oldVotesValidThrough && this.hasOldStoreId(segment)',
      replace: 'false',
      killers: [renewalTest],
    },
  ],
);

const segmentReclaimer = inFile(
  'packages/log-file/src/write/segment-reclaimer.ts',
  [crashTest, modelTest],
  [
    {
      name: 'deletes a segment before the truncation is durable',
      rule: 'P11, S6',
      find: 'return oldest.sequence < this.oldestNeededSegment ? oldest : undefined;',
      replace: 'return oldest.sequence < this.#catalog.oldestNeededSegment() ? oldest : undefined;',
    },
    {
      name: 'deletes a segment while it is being read',
      rule: 'R1',
      find: 'oldest.readerCount > 0 || ',
      replace: '',
      killers: [modelTest, diskSpaceTest],
    },
  ],
);

const valueLookup = [
  ...inFile(
    'packages/storage/src/lost-values.ts',
    [lostValuesTest],
    [
      {
        name: 'lets an older vote replace a lost one in the log',
        rule: 'S3',
        find: 'return intactBallot === undefined || compareBallots(intactBallot, lostBallot) < 0;',
        replace: 'return intactBallot === undefined;',
      },
      {
        name: 'lets a vote replace a lost decided value',
        rule: 'P11, S3',
        find: 'if (hasLostDecision || lostBallot === undefined) return true;',
        replace: 'if (lostBallot === undefined) return true;',
      },
      {
        name: 'reports a lost vote although the slot’s decided value is intact',
        rule: 'P11, S3',
        find: 'if (hasIntactDecision) return false;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/read/slot-table.ts',
    [mutantScenariosTest],
    [
      {
        name: 'lets a later vote replace a decided record',
        rule: 'P11',
        find: `previous.ballot === undefined && entry.ballot !== undefined)
      return;`,
        replace: 'previous.slot < 0) return;',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/read/log-reader.ts',
    [lostValuesTest, damageTest],
    [
      {
        name: 'ignores a lost value when reading the log',
        rule: 'S3',
        find: 'if (this.#state.lost.isDamaged(slot)) {',
        replace: 'if (slot < 0) {',
      },
      {
        name: 'does not verify the checksum of a value read from the log',
        rule: 'P12',
        find: 'if (crc32(value) !== checksum) {',
        replace: 'if (checksum < 0) {',
        killers: [mutantScenariosTest],
      },
    ],
  ),
];

const renewal = [
  ...inFile(
    'packages/log-file/src/write/store-id-change.ts',
    [renewalTest],
    [
      {
        name: 'reuses the store ID when renewing a store',
        rule: 'S2',
        find: 'const store = generateStoreId(context.random);',
        replace: 'const { store } = catalog;',
      },
      {
        name: 'completes a renewal before the new identity is durable',
        rule: 'S2',
        find: `writer.run(rename, (cause) =>
        cause === undefined ? onChanged() :`,
        replace: `onChanged();
      writer.run(rename, (cause) =>
        cause === undefined ? {} :`,
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/read/replay.ts',
    [renewalTest],
    [
      {
        name: 'recovers the promise of a former incarnation',
        rule: 'S2',
        find: 'if (record !== undefined && !isObsoletePromise) visit(record);',
        replace: 'if (record !== undefined) visit(record);',
      },
    ],
  ),
];

export const logWriteMutants: readonly Mutant[] = [
  ...groupSync,
  ...writeBuffer,
  ...retainedRecords,
  ...logState,
  ...segmentReclaimer,
  ...valueLookup,
  ...renewal,
];
