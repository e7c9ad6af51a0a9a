/** Mutants of saving, storing and loading snapshots. */
import { inFile, type Mutant } from '../mutant.ts';

const replicatedStateTest = 'packages/core/src/application/replicated-state.test.ts';
const snapshotSourceTest = 'packages/core/src/application/snapshot-source.test.ts';
const conformanceTest = 'packages/snapshot/test/store/conformance.test.ts';
const appliedMembershipTest = 'packages/snapshot/src/service/applied-membership.test.ts';
const storeCrashTest = 'packages/snapshot/test/store/crash.test.ts';
const throttlingTest = 'packages/snapshot/test/service/throttling.test.ts';
const serviceCrashTest = 'packages/snapshot/test/service/crash.test.ts';
const requestsTest = 'packages/snapshot/test/service/requests.test.ts';
const scenariosTest = 'packages/snapshot/test/service/scenarios.test.ts';
const diskFaultsTest = 'packages/snapshot/test/service/disk-faults.test.ts';
const savePolicyTest = 'packages/snapshot/src/service/save-policy.test.ts';
const generatorSaveTest = 'packages/snapshot/test/generator-save.test.ts';
const membershipNotifierTest = 'packages/snapshot/src/protocol/membership-notifier.test.ts';

const image = inFile(
  'packages/core/src/application/image.ts',
  [replicatedStateTest],
  [
    {
      name: 'does not verify the checksum of an image header',
      rule: 'S6',
      find: 'if (crc32(header) !== checksum) {',
      replace: 'if (checksum < 0) {',
    },
  ],
);

const stateMachineRunner = inFile(
  'packages/core/src/application/state-machine-runner.ts',
  [replicatedStateTest],
  [
    {
      name: 'does not restore sessions from a snapshot',
      rule: 'P9',
      find: 'this.sessions.replaceWith(sessions);',
      replace: '',
    },
    {
      name: 'does not restore replicated time from a snapshot',
      rule: 'P10',
      find: 'this.executedThrough = slot;\n    this.timeMs = timeMs;',
      replace: 'this.executedThrough = slot;',
    },
    {
      name: 'resends commands that were sent before a snapshot install',
      rule: 'P9',
      find: 'this.#proposals.onSnapshotInstalled();',
      replace: '',
    },
  ],
);

const sessionTable = inFile(
  'packages/core/src/sessions/session-table.ts',
  [replicatedStateTest],
  [
    {
      name: 'does not restore the result eviction order from a snapshot',
      rule: 'P9',
      find: `for (const session of restored.sessionsWithResults())
      this.#withResults.set(session.id, session);`,
      replace: '',
    },
  ],
);

const replicatedState = inFile(
  'packages/core/src/application/replicated-state.ts',
  [replicatedStateTest],
  [
    {
      name: 'loads an image of the wrong slot',
      rule: 'P9',
      find: 'if (actual !== slot) throw',
      replace: 'if (actual < 0) throw',
    },
    {
      name: 'loads an image of a slot that has already executed',
      rule: 'P7',
      find: 'if (slot <= runner.executedThrough &&',
      replace: 'if (slot < 0 &&',
    },
    {
      name: 'overwrites the state machine’s newer durable state with a snapshot',
      rule: 'P7',
      find: 'if (slot === 0 || !this.#runner.hasApplied(slot)) await',
      replace: 'await',
      killers: [snapshotSourceTest],
    },
    {
      name: 'saves a snapshot while the state machine is ahead of execution',
      rule: 'P9',
      find: 'return !this.isLoading && !this.#runner.isMachineAheadOfExecution;',
      replace: 'return !this.isLoading;',
      killers: [snapshotSourceTest],
    },
  ],
);

const savedImage = inFile(
  'packages/core/src/application/image-stream.ts',
  [replicatedStateTest],
  [
    {
      name: 'does not release the frozen view of a save that is never read',
      rule: 'P9',
      find: 'const hasMore = first === undefined || (await first).done !== true;',
      replace: 'const hasMore = first === undefined;',
    },
    {
      name: 'does not request the first chunk of a save immediately',
      rule: 'P9',
      killers: [generatorSaveTest],
      find: 'this.#firstChunk = this.#requestChunkAsync();',
      replace: '',
    },
    {
      name: 'freezes a map that has changed since the save began',
      rule: 'P9',
      file: 'packages/core/src/values/snapshot-map.ts',
      killers: [generatorSaveTest],
      find: 'checkUnchangedSinceSaveBegan(this.#lastChangeStamp);\n    return',
      replace: 'return',
    },
  ],
);

const restore = inFile(
  'packages/core/src/application/restore.ts',
  [snapshotSourceTest],
  [
    {
      name: 'starts empty when the log is truncated and no snapshot loads',
      rule: 'S6',
      find: 'const hasGap = runner.executedThrough < firstSlot - 1;',
      replace: 'const hasGap = runner.executedThrough < 0;',
    },
    {
      name: 'inverts the choice between awaiting a snapshot and failing to start',
      rule: 'S6',
      find: 'if (!willFetch) throw',
      replace: 'if (willFetch) throw',
    },
    {
      name: 'treats replayed slots as live after an awaited snapshot',
      rule: 'P7',
      find: 'runner.awaitSnapshot(decidedThrough);',
      replace: 'runner.awaitSnapshot(0);',
    },
  ],
);

const snapshotLoader = inFile(
  'packages/snapshot/src/service/snapshot-loader.ts',
  [diskFaultsTest],
  [
    {
      name: 'loads a snapshot from another group',
      rule: 'S10',
      find: 'if (foreign === undefined) return metas;',
      replace: 'if (foreign !== null) return metas;',
    },
    {
      name: 'loads a snapshot at startup without verifying it',
      rule: 'S6',
      find: "if (mode === 'verify') await reader.verify();",
      replace: '',
    },
    {
      name: 'does not await a snapshot when all local ones are corrupt',
      rule: 'S6',
      find: 'if (firstSlot > 1 ||',
      replace: 'if (firstSlot < 0 ||',
    },
  ],
);

const snapshotService = inFile(
  'packages/snapshot/src/service/snapshot-service.ts',
  [requestsTest],
  [
    {
      name: 'continues after a partial snapshot load',
      rule: 'R8',
      find: 'if (isFatal(error)) return replica.fail(error);',
      replace: '',
    },
    {
      name: 'does not quarantine a snapshot that failed to install',
      rule: 'S6',
      find: "!== 'RSL_STORAGE_FAILED') await catalog.quarantine(meta, error);",
      replace: "!== 'RSL_STORAGE_FAILED') {}",
    },
    {
      name: 'quarantines a snapshot after a transient I/O error',
      rule: 'S6',
      find: "if (errorCodeOf(error) !== 'RSL_STORAGE_FAILED') await",
      replace: 'await',
    },
    {
      name: 'continues a save during a snapshot install',
      rule: 'R8',
      find: '[saver.suspend(), hasher.suspend()]',
      replace: '[hasher.suspend()]',
    },
  ],
);

const appliedMembership = inFile(
  'packages/snapshot/src/service/applied-membership.ts',
  [appliedMembershipTest],
  [
    {
      name: 'saves a snapshot at a stop with the old membership',
      rule: 'R8',
      find: `this.#stopSlot = slot;
      this.#membership = undefined;`,
      replace: 'this.#stopSlot = slot;',
      killers: [appliedMembershipTest, requestsTest],
    },
    {
      name: 'saves a snapshot with a membership that is not in effect yet',
      rule: 'R8',
      find: 'if (fromSlot > this.#executedThrough + 1) return;',
      replace: '',
    },
  ],
);

const readerPool = inFile(
  'packages/snapshot/src/service/reader-pool.ts',
  [requestsTest],
  [
    {
      name: 'does not pin a snapshot that a peer is copying',
      rule: 'R8',
      find: 'this.#readers.set(digest, reader);',
      replace: '',
    },
  ],
);

const snapshotCatalog = inFile(
  'packages/snapshot/src/service/snapshot-catalog.ts',
  [scenariosTest, diskFaultsTest],
  [
    {
      name: 'retains one snapshot too few',
      rule: 'S6',
      find: 'const oldestRetained = this.snapshots[this.#keepCount - 1];',
      replace: 'const oldestRetained = this.snapshots[this.#keepCount - 2];',
    },
  ],
);

const snapshotSaver = inFile(
  'packages/snapshot/src/service/snapshot-saver.ts',
  [scenariosTest, diskFaultsTest],
  [
    {
      name: 'retries a failed save without a delay',
      rule: 'S5',
      find: 'this.#retryAtMs = clock.nowMs() + saveRetryMs;',
      replace: 'this.#retryAtMs = clock.nowMs() + 1;',
    },
    {
      name: 'does not retry a failed save',
      rule: 'S5',
      find: 'policy.markSnapshotMissing();',
      replace: '',
    },
  ],
);

const writeThrottle = inFile(
  'packages/snapshot/src/service/write-throttle.ts',
  [throttlingTest],
  [
    {
      name: 'does not throttle a save',
      rule: 'L3',
      find: 'throttle.recordWrite(bytes, clock.nowMs());',
      replace: '',
    },
    {
      name: 'waits out the throttle before aborting a save',
      rule: 'L3',
      find: 'const waitMs = Math.min(Math.ceil(throttle.waitMs(clock.nowMs())), sleepMsMax);',
      replace: 'const waitMs = Math.ceil(throttle.waitMs(clock.nowMs()));',
    },
  ],
);

const savePolicy = inFile(
  'packages/snapshot/src/service/save-policy.ts',
  [savePolicyTest],
  [
    {
      name: 'does not stagger saves across members',
      rule: 'L3',
      find: 'this.#offset = Math.floor((this.#interval * index) / memberCount);',
      replace: 'this.#offset = 0;',
    },
  ],
);

const membershipNotifier = inFile(
  'packages/snapshot/src/protocol/membership-notifier.ts',
  [membershipNotifierTest],
  [
    {
      name: 'does not report the membership after a stop',
      rule: 'R8',
      find: "this.#notifiedMembership = valueKindOf(value) === 'stop' ? undefined : membership;",
      replace: 'this.#notifiedMembership = membership;',
    },
  ],
);

const fileFormat = inFile(
  'packages/snapshot/src/store/file-format.ts',
  [diskFaultsTest, conformanceTest, scenariosTest],
  [
    {
      name: 'does not verify the checksum of a snapshot chunk',
      rule: 'S6',
      find: 'return bytes.readUInt32LE(4) === chunkChecksum(chunkNumber, stored) ? stored',
      replace: 'return bytes.readUInt32LE(4) >= 0 ? stored',
    },
  ],
);

const snapshotWriter = inFile(
  'packages/snapshot/src/store/snapshot-writer.ts',
  [storeCrashTest, serviceCrashTest],
  [
    {
      name: 'does not sync the directory after committing a snapshot',
      rule: 'S6',
      find: 'await files.syncDirectory(directory);',
      replace: '',
    },
    {
      name: 'renames a snapshot before it is durable',
      rule: 'S6',
      find: `await this.#openFile.sync();
      await this.#close();`,
      replace: 'await this.#close();',
    },
    {
      name: 'reports a snapshot as committed before it is durable',
      rule: 'R8',
      find: `await withStorageErrors(tempFile, async () => {
      await this.#openFile.write([footer]`,
      replace: `void withStorageErrors(tempFile, async () => {
      await this.#openFile.write([footer]`,
    },
    {
      name: 'does not verify the size and digest of a copied snapshot',
      rule: 'S6',
      find: '(expected.bytes !== bytes || expected.digest !== digest)) {',
      replace: 'expected.bytes < 0) {',
      killers: [conformanceTest],
    },
  ],
);

const fileSnapshotStore = inFile(
  'packages/snapshot/src/store/file-snapshot-store.ts',
  [storeCrashTest],
  [
    {
      name: 'does not sync the directory after quarantining a snapshot',
      rule: 'S6',
      find: `(file, target);
      await this.#files.syncDirectory(this.#directory);`,
      replace: '(file, target);',
    },
  ],
);

export const snapshotMutants: readonly Mutant[] = [
  ...image,
  ...stateMachineRunner,
  ...sessionTable,
  ...replicatedState,
  ...savedImage,
  ...restore,
  ...snapshotLoader,
  ...snapshotService,
  ...appliedMembership,
  ...readerPool,
  ...snapshotCatalog,
  ...snapshotSaver,
  ...writeThrottle,
  ...savePolicy,
  ...membershipNotifier,
  ...fileFormat,
  ...snapshotWriter,
  ...fileSnapshotStore,
];
