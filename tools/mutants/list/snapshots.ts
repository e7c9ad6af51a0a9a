import { inFile, type Mutant } from '../mutant.ts';

const state = 'packages/core/src/application/replicated-state.test.ts';
const start = 'packages/core/src/application/snapshot-source.test.ts';
const kit = 'packages/snapshot/test/store/conformance.test.ts';
const governs = 'packages/snapshot/src/service/applied-membership.test.ts';
const crash = 'packages/snapshot/test/store/crash.test.ts';
const keeperPace = 'packages/snapshot/test/service/throttling.test.ts';
const keeperCrash = 'packages/snapshot/test/service/crash.test.ts';
const orders = 'packages/snapshot/test/service/requests.test.ts';
const stories = 'packages/snapshot/test/service/scenarios.test.ts';
const bad = 'packages/snapshot/test/service/disk-faults.test.ts';
const policy = 'packages/snapshot/src/service/save-policy.test.ts';
const generators = 'packages/snapshot/test/generator-save.test.ts';
const telling = 'packages/snapshot/src/protocol/membership-notifier.test.ts';

const image = inFile(
  'packages/core/src/application/image.ts',
  [state],
  [
    {
      name: 'the header of an image is believed unchecked',
      rule: 'S6',
      find: 'if (crc32(header) !== checksum) {',
      replace: 'if (checksum < 0) {',
    },
  ],
);

const execution = inFile(
  'packages/core/src/application/state-machine-runner.ts',
  [state],
  [
    {
      name: 'session table missing from the snapshot',
      rule: 'P9',
      find: 'this.sessions.replaceWith(sessions);',
      replace: '',
    },
    {
      name: 'group time missing from the snapshot',
      rule: 'P10',
      find: 'this.executedThrough = slot;\n    this.timeMs = timeMs;',
      replace: 'this.executedThrough = slot;',
    },
    {
      name: 'what was sent before a snapshot was installed is sent again',
      rule: 'P9',
      find: 'this.#proposals.onSnapshotInstalled();',
      replace: '',
    },
  ],
);

const sessions = inFile(
  'packages/core/src/sessions/session-table.ts',
  [state],
  [
    {
      name: 'the order in which results are forgotten is missing from the snapshot',
      rule: 'P9',
      find: 'for (const session of restored.sessionsWithResults()) this.#holding.set(session.id, session);',
      replace: '',
    },
  ],
);

const replicated = inFile(
  'packages/core/src/application/replicated-state.ts',
  [state],
  [
    {
      name: 'a snapshot of another slot is loaded',
      rule: 'P9',
      find: 'if (found !== slot) throw',
      replace: 'if (found < 0) throw',
    },
    {
      name: 'a snapshot takes the state back',
      rule: 'P7',
      find: 'if (slot <= execution.executedThrough) {',
      replace: 'if (slot < 0) {',
    },
    {
      name: 'a newer state of its own is replaced by an older snapshot',
      rule: 'P7',
      find: 'if (!this.#execution.hasApplied(slot)) await',
      replace: 'await',
      killers: [start],
    },
    {
      name: 'a state machine that is ahead is saved as if it were not',
      rule: 'P9',
      find: 'return !this.isLoading && !this.#execution.isMachineAhead;',
      replace: 'return !this.isLoading;',
      killers: [start],
    },
  ],
);

const saved = inFile(
  'packages/core/src/application/saved-image.ts',
  [state],
  [
    {
      name: 'a frozen view that nobody walks is never given back',
      rule: 'P9',
      find: 'const isMore = first === undefined || (await first).done !== true;',
      replace: 'const isMore = first === undefined;',
    },
    {
      name: 'the first chunk of a save is requested late',
      rule: 'P9',
      killers: [generators],
      find: 'this.#first = this.#nextChunk();',
      replace: '',
    },
    {
      name: 'a map that changed during a save can still be frozen',
      rule: 'P9',
      file: 'packages/snapshot/src/snapshot-map.ts',
      killers: [generators],
      find: 'checkFreeze(this.#lastChange);',
      replace: '',
    },
  ],
);

const recovery = inFile(
  'packages/core/src/engine/recovery.ts',
  [start],
  [
    {
      name: 'empty on all bad',
      rule: 'S6',
      find: 'if (executedThrough >= firstSlot - 1) return;',
      replace: 'if (executedThrough >= 0) return;',
    },
    {
      name: 'a state that nobody will give is waited for',
      rule: 'S6',
      find: "if (begun !== 'awaiting-snapshot') throw",
      replace: "if (begun === 'awaiting-snapshot') throw",
    },
    {
      name: 'what was executed in an earlier life is live again behind a state that was found',
      rule: 'P7',
      find: 'execution.awaitSnapshot(decidedThrough);',
      replace: 'execution.awaitSnapshot(0);',
    },
  ],
);

const loading = inFile(
  'packages/snapshot/src/service/snapshot-loader.ts',
  [bad],
  [
    {
      name: 'a snapshot of another group is loaded',
      rule: 'S10',
      find: 'if (other === undefined) return metas;',
      replace: 'if (other !== null) return metas;',
    },
    {
      name: 'a snapshot is loaded unverified at a start',
      rule: 'S6',
      find: "if (how === 'verify') await reader.verify();",
      replace: '',
    },
    {
      name: 'a keeper begins empty on all bad',
      rule: 'S6',
      find: 'if (firstSlot > 1) return',
      replace: 'if (firstSlot < 0) return',
    },
  ],
);

const keeper = inFile(
  'packages/snapshot/src/service/snapshot-service.ts',
  [orders],
  [
    {
      name: 'half an install',
      rule: 'R8',
      find: "if (errorCodeOf(error) === 'RSL_LOAD_FAILED') return host.fail(error);",
      replace: '',
    },
    {
      name: 'what could not be installed is offered again',
      rule: 'S6',
      find: "if (errorCodeOf(error) !== 'RSL_STORAGE_FAILED') await kept.quarantine(meta, error);",
      replace: '',
    },
    {
      name: 'a medium that cannot be read for a while costs the last snapshot',
      rule: 'S6',
      find: "if (errorCodeOf(error) !== 'RSL_STORAGE_FAILED') await",
      replace: 'await',
    },
    {
      name: 'a save goes on while another state is installed',
      rule: 'R8',
      find: `await saver.suspend();
    try {`,
      replace: 'try {',
    },
  ],
);

const governing = inFile(
  'packages/snapshot/src/service/applied-membership.ts',
  [governs],
  [
    {
      name: 'snapshot with the wrong membership',
      rule: 'R8',
      find: 'this.#stop = slot;\n      this.#membership = undefined;',
      replace: 'this.#stop = slot;',
      killers: [governs, orders],
    },
    {
      name: 'snapshot with the newest membership that was heard of',
      rule: 'R8',
      find: 'if (fromSlot > this.#slot + 1) return;',
      replace: '',
    },
  ],
);

const readers = inFile(
  'packages/snapshot/src/service/reader-pool.ts',
  [orders],
  [
    {
      name: 'what a peer copies is not pinned',
      rule: 'R8',
      find: 'this.#open.set(digest, reader);',
      replace: '',
    },
  ],
);

const kept = inFile(
  'packages/snapshot/src/service/snapshot-catalog.ts',
  [stories, bad],
  [
    {
      name: 'one snapshot fewer is kept',
      rule: 'S6',
      find: 'const oldest = this.snapshots[this.#keep - 1];',
      replace: 'const oldest = this.snapshots[this.#keep - 2];',
    },
  ],
);

const saver = inFile(
  'packages/snapshot/src/service/snapshot-saver.ts',
  [stories, bad],
  [
    {
      name: 'a full disk is written to again at once',
      rule: 'S5',
      find: 'this.#retryAtMs = clock.nowMs() + saveRetryMs;',
      replace: 'this.#retryAtMs = clock.nowMs() + 1;',
    },
    {
      name: 'a save that failed is not tried again',
      rule: 'S5',
      find: 'policy.markMissing();',
      replace: '',
    },
    {
      name: 'a save does not wait for its pace',
      rule: 'L3',
      find: 'pace.recordWrite(bytes, clock.nowMs());',
      replace: '',
      killers: [keeperPace],
    },
    {
      name: 'a save that is given up waits for its pace',
      rule: 'L3',
      find: 'const waitMs = Math.min(Math.ceil(pace.waitMs(clock.nowMs())), restMsMax);',
      replace: 'const waitMs = Math.ceil(pace.waitMs(clock.nowMs()));',
      killers: [keeperPace],
    },
  ],
);

const saves = inFile(
  'packages/snapshot/src/service/save-policy.ts',
  [policy],
  [
    {
      name: 'members save at the same time',
      rule: 'L3',
      find: 'this.#offset = Math.floor((this.#every * place) / members);',
      replace: 'this.#offset = 0;',
    },
  ],
);

const tells = inFile(
  'packages/snapshot/src/protocol/membership-notifier.ts',
  [telling],
  [
    {
      name: 'what governs behind a stop is not said',
      rule: 'R8',
      find: "this.#membership = valueKindOf(value) === 'stop' ? undefined : membership;",
      replace: 'this.#membership = membership;',
    },
  ],
);

const file = inFile(
  'packages/snapshot/src/store/file-format.ts',
  [bad, kit, stories],
  [
    {
      name: 'chunk checksum unchecked',
      rule: 'S6',
      find: 'return bytes.readUInt32LE(4) === chunkChecksum(number, stored) ? stored',
      replace: 'return bytes.readUInt32LE(4) >= 0 ? stored',
    },
  ],
);

const writer = inFile(
  'packages/snapshot/src/store/snapshot-writer.ts',
  [crash, keeperCrash],
  [
    {
      name: 'a snapshot is renamed without directory sync',
      rule: 'S6',
      find: 'await files.syncDirectory(directory);',
      replace: '',
    },
    {
      name: 'a snapshot is renamed before it is durable',
      rule: 'S6',
      find: 'await this.#opened.sync();\n      await this.#close();',
      replace: 'await this.#close();',
    },
    {
      name: 'truncate before the snapshot is durable',
      rule: 'R8',
      find: `await withStorageErrors(name, async () => {
      await this.#opened.write([end]`,
      replace: `void withStorageErrors(name, async () => {
      await this.#opened.write([end]`,
    },
    {
      name: 'a copy is taken for what it was to be',
      rule: 'S6',
      find: '(expected.bytes !== bytes || expected.digest !== digest)) {',
      replace: 'expected.bytes < 0) {',
      killers: [kit],
    },
  ],
);

const fileStore = inFile(
  'packages/snapshot/src/store/file-snapshot-store.ts',
  [crash],
  [
    {
      name: 'a condemned snapshot is set aside without directory sync',
      rule: 'S6',
      find: '(file, aside);\n      await this.#files.syncDirectory(this.#directory);',
      replace: '(file, aside);',
    },
  ],
);

export const snapshotMutants: readonly Mutant[] = [
  ...image,
  ...execution,
  ...sessions,
  ...replicated,
  ...saved,
  ...recovery,
  ...loading,
  ...keeper,
  ...governing,
  ...readers,
  ...kept,
  ...saver,
  ...saves,
  ...tells,
  ...file,
  ...writer,
  ...fileStore,
];
