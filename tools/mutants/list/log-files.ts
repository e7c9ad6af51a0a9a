/** Mutants of the file log’s format, recovery and directory handling. */
import { inFile, type Mutant } from '../mutant.ts';

const crashTest = 'packages/log-file/test/crash.test.ts';
const damageTest = 'packages/log-file/test/integration/damage.test.ts';
const directTest = 'packages/log-file/test/integration/direct.test.ts';
const directoryTest = 'packages/log-file/test/directory.test.ts';
const formatTest = 'packages/log-file/test/format.test.ts';
const lostValuesTest = 'packages/log-file/test/lost-values.test.ts';
const syncMarkersTest = 'packages/log-file/test/sync-markers.test.ts';
const renewalTest = 'packages/log-file/test/change-store-id.test.ts';
const recordTest = 'packages/log-file/src/format/record.test.ts';
const copyDetectionTest = 'packages/log-file/test/copy-detection.test.ts';
const mutantScenariosTest = 'packages/log-file/test/mutant-scenarios.test.ts';
const unsyncedTest = 'packages/log-file/test/integration/unsynced.test.ts';

const recover = inFile(
  'packages/log-file/src/read/recover.ts',
  [damageTest, crashTest],
  [
    {
      name: 'inverts the test for a torn tail',
      rule: 'S1',
      find: 'if (synced.end > scan.end) {',
      replace: 'if (synced.end <= scan.end) {',
    },
    {
      name: 'treats corruption as a torn tail',
      rule: 'S1',
      find: 'if (synced.end > scan.end) {',
      replace: 'if (synced.end < 0) {',
    },
    {
      name: 'does not erase a torn tail',
      rule: 'S1',
      find: 'for (const _ of zeroFillSteps(files, fd, segment.end, eraseTo));',
      replace: '',
      killers: [crashTest],
    },
    {
      name: 'does not rewrite the tail durably when opening the log',
      rule: 'S1',
      find: 'rewriteTail(segment, fd, end, last, files);',
      replace: '',
      killers: [crashTest],
    },
    {
      name: 'ignores a missing segment in the middle of the log',
      rule: 'S6',
      find: 'if (gap >= 0) throw',
      replace: 'if (gap > sequences.length) throw',
    },
    {
      name: 'ignores a missing first segment',
      rule: 'S6',
      find: 'sequence > Math.max(last.oldestNeededSegment, 1)',
      replace: 'sequence < 0',
      killers: [damageTest, syncMarkersTest],
    },
    {
      name: 'accepts a segment from another store',
      rule: 'S8',
      find: 'if (header.store !== store && !formerly.includes(header.store)) {',
      replace: "if (header.store === '') {",
      killers: [directoryTest],
    },
  ],
);

const segmentReader = inFile(
  'packages/log-file/src/read/segment-reader.ts',
  [damageTest, syncMarkersTest],
  [
    {
      name: 'treats any later group as proof of corruption',
      rule: 'S1',
      find: 'synced = { end: header.syncedOffset, proofOffset: at };',
      replace: 'synced = { end: at, proofOffset: at };',
      killers: [crashTest, damageTest],
    },
    {
      name: 'recovers a value that fails its checksum',
      rule: 'S3',
      find: 'if (isValueIntact(memory.bytes, record)) return true;',
      replace: 'if (record.length >= 0) return true;',
    },
    {
      name: 'treats a torn value in the last group as lost',
      rule: 'S1, S3',
      find: 'if (isMetadataCorrupt || mayBeTorn) return stop(',
      replace: 'if (isMetadataCorrupt) return stop(',
      killers: [lostValuesTest],
    },
  ],
);

const record = inFile(
  'packages/log-file/src/format/record.ts',
  [recordTest, syncMarkersTest],
  [
    {
      name: 'accepts a record group at the wrong offset',
      rule: 'S1',
      find: 'const isValid = header.offset === fileOffset &&',
      replace: 'const isValid =',
    },
    {
      name: 'does not verify the checksum of a group header',
      rule: 'S1',
      find: 'if (view.getUint32(at + 4, true) !== checksum) return undefined;',
      replace: '',
    },
    {
      name: 'does not verify the checksum of record headers',
      rule: 'S1',
      find: '!== header.recordsChecksum) return false;',
      replace: '< 0) return false;',
    },
  ],
);

const directory = inFile(
  'packages/log-file/src/format/directory.ts',
  [directoryTest],
  [
    {
      name: 'opens the store of another group',
      rule: 'S8',
      find: "check('group', group, 'give each replica its own directory');",
      replace: '',
    },
    {
      name: 'opens the store of another replica',
      rule: 'S8',
      find: "check('replica', self, 'give each replica its own directory');",
      replace: '',
    },
    {
      name: 'does not verify the checksum of the identity file',
      rule: 'S8',
      find: 'return checksumOf(identity) === checksum ? identity : undefined;',
      replace: 'return identity;',
    },
  ],
);

const createStore = inFile(
  'packages/log-file/src/write/create-store.ts',
  [mutantScenariosTest],
  [
    {
      name: 'starts empty when the identity file is missing',
      rule: 'S6',
      find: 'if (sequence === 1 && isEmptySegment(segmentFile(directory, sequence))) continue;',
      replace: 'if (sequence >= 0) continue;',
    },
    {
      name: 'prepares the first segment without yielding to the event loop',
      rule: 'L1',
      find: 'for (const _ of taskSteps(files, preallocate)) await yieldToEventLoop();',
      replace: 'runTask(files, preallocate);',
    },
  ],
);

const fileSystem = inFile(
  'packages/log-file/src/format/file-system.ts',
  [crashTest],
  [
    {
      name: 'does not sync the directory after activating a segment',
      rule: 'S1',
      find: `files.rename(task.spare, task.file);
      files.syncDirectory(path.dirname(task.file));`,
      replace: 'files.rename(task.spare, task.file);',
    },
    {
      name: 'treats direct I/O as durable without O_DSYNC',
      rule: 'S1',
      find: 'flags | (isDirect ? directFlag : 0)',
      replace: 'isDirect ? (flags & ~O_DSYNC) | directFlag : flags',
      killers: [directTest],
    },
    {
      name: 'does not sync the directory after a rename',
      rule: 'S2',
      find: `files.rename(task.from, task.to);
      files.syncDirectory(path.dirname(task.to));`,
      replace: 'files.rename(task.from, task.to);',
      killers: [renewalTest],
    },
    {
      name: 'renames a segment before writing its header',
      rule: 'S1',
      find: `const fd = files.open(task.spare, 'existing');
      try {`,
      replace: `files.rename(task.spare, task.file);
      files.syncDirectory(path.dirname(task.file));
      files.rename(task.file, task.spare);
      const fd = files.open(task.spare, 'existing');
      try {`,
    },
  ],
);

const throttledDeleter = inFile(
  'packages/log-file/src/write/throttled-deleter.ts',
  ['packages/log-file/test/throttled-deleter.test.ts'],
  [
    {
      name: 'truncates a deleted segment that has another hard link',
      rule: 'S6',
      find: 'nlink === 0 && ',
      replace: '',
    },
  ],
);

const integrityChecks = [
  ...inFile(
    'packages/log-file/src/read/replay.ts',
    ['packages/log-file/test/throttled-deleter.test.ts'],
    [
      {
        name: 'reclaims segments during replay',
        rule: 'S6',
        find: 'withPinnedSegments([...state.segments],',
        replace: 'withPinnedSegments([],',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/format/segment-header.ts',
    [formatTest],
    [
      {
        name: 'accepts a record group from another segment number',
        rule: 'S1',
        find: `view.setUint32(12, sequence, true);
  return`,
        replace: 'return',
      },
      {
        name: 'accepts a record group from a file with another salt',
        rule: 'S1',
        find: 'view.setUint32(8, salt, true);',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/storage/src/directory-lock.ts',
    [mutantScenariosTest],
    [
      {
        name: 'ignores the directory lock',
        rule: 'S7',
        find: 'if (highest > 0) await rejectIfHeld(',
        replace: 'if (highest < 0) await rejectIfHeld(',
      },
    ],
  ),
  ...inFile(
    'packages/storage/src/file-id.ts',
    [copyDetectionTest],
    [
      {
        name: 'does not detect copied files',
        rule: 'S2a',
        find:
          'if (differ(recorded.inode, actual.inode) ' +
          '|| birthTimesDiffer(recorded.birthNs, actual.birthNs))',
        replace: 'if (differ(recorded.birthNs, recorded.birthNs))',
      },
      {
        name: 'mistakes a reused inode for the original file',
        rule: 'S2a',
        find: `|| birthTimesDiffer(recorded.birthNs, actual.birthNs))
    return`,
        replace: ') return',
      },
    ],
  ),
];

const unsyncedFlag = inFile(
  'packages/log-file/src/write/unsynced-flag.ts',
  [unsyncedTest],
  [
    {
      name: 'trusts an unsynced log after a reboot',
      rule: 'P1',
      find: '(bootId === unknownBootId || bootId !== readBootId())',
      replace: 'bootId === unknownBootId',
    },
    {
      name: 'trusts the log when an fsync succeeds after a failed one',
      rule: 'S4',
      find: 'writeFlag(directory, unknownBootId);',
      replace: '',
    },
  ],
);

export const logFileMutants: readonly Mutant[] = [
  ...recover,
  ...segmentReader,
  ...record,
  ...directory,
  ...createStore,
  ...fileSystem,
  ...throttledDeleter,
  ...integrityChecks,
  ...unsyncedFlag,
];
