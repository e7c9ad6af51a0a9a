/** Mutants of recognizing a log that has lost its newest records. */
import { inFile, type Mutant } from '../mutant.ts';

const recoveryTest = 'packages/core/test/engine/log-recovery.test.ts';
const acceptorTest = 'packages/core/src/paxos/acceptor.test.ts';
const fileTest = 'packages/log-file/test/lost-tail.test.ts';

export const lostTailMutants: readonly Mutant[] = [
  ...inFile(
    'packages/core/src/engine/recovery.ts',
    [recoveryTest],
    [
      {
        name: 'does not abstain in the slots of a lost tail',
        rule: 'S3',
        find: 'addLostTail(lostVotes, info.lostTail, scan);',
        replace: 'addLostTail(new Map(), info.lostTail, scan);',
      },
      {
        name: 'lets an older vote hide a vote in a lost tail',
        rule: 'S3',
        find: 'compareBallots(vote.ballot, ballot) >= 0;',
        replace: 'compareBallots(vote.ballot, zeroBallot) >= 0;',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/skipped-slots.ts',
    ['packages/core/src/engine/skipped-slots.test.ts'],
    [
      {
        name: 'forgets a skipped slot in a lost tail',
        rule: 'P7',
        find: 'info.lostTail?.through ?? 0',
        replace: '0',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/acceptor.ts',
    [acceptorTest],
    [
      {
        name: 'does not count lost votes toward the size of a 1b',
        rule: 'S3',
        find: 'const emptyReportBytes = 64;',
        replace: 'const emptyReportBytes = 0;',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/write/log-components.ts',
    [fileTest],
    [
      {
        name: 'takes a lost tail for the end of the log',
        rule: 'S3',
        find: '!result.recovered.isTailLost',
        replace: 'result.state.segments.length > 0',
      },
      {
        name: 'does not write the end marker on close',
        rule: 'S3',
        find: 'shouldFlush: !hasFailed',
        replace: 'shouldFlush: false',
      },
      {
        name: 'does not write the end marker after an append',
        rule: 'S3',
        find: 'endMarker.schedule();\n    setup.onWritten?.();',
        replace: 'setup.onWritten?.();',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/write/lost-tail.ts',
    [fileTest],
    [
      {
        name: 'advances the position beyond the end marker',
        rule: 'S3',
        find: 'firstWriteGroupNumber: marker.position + 1,',
        replace: 'firstWriteGroupNumber: marker.position + 2,',
      },
      {
        name: 'forgets that a log with a lost tail was copied',
        rule: 'S3',
        find: "marker.copyStatus === 'copied' ? marker.fileId : statFileId(fd);",
        replace: 'statFileId(fd);',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/format/end-marker.ts',
    [fileTest],
    [
      {
        name: 'restores a lost decided-through record',
        rule: 'S3',
        find: ".filter(({ kind }) => kind !== 'decided-through')",
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/read/log-state.ts',
    [fileTest],
    [
      {
        name: 'does not carry a lost tail over to the next segment',
        rule: 'S3',
        find: 'lostTailRecords(this.votes.lostTail)',
        replace: 'lostTailRecords(undefined)',
      },
      {
        name: 'restores the promise of an earlier store ID from the end marker',
        rule: 'S3',
        find: 'marker.store === this.store ||',
        replace: 'marker.position >= 0 ||',
      },
    ],
  ),
  ...inFile(
    'packages/log-file/src/shared/shared-log-state.ts',
    [fileTest],
    [
      {
        name: 'does not report a lost tail to a group that appended to it',
        rule: 'S3',
        find: 'first.owner.position === owner?.position &&',
        replace: 'owner !== undefined &&',
      },
    ],
  ),
  ...inFile(
    'packages/storage/src/vote-tracker.ts',
    [fileTest],
    [
      {
        name: 'omits an earlier lost tail from the bounds of a later one',
        rule: 'S3',
        find: 'this.addVote(bounds.through, bounds.ballot);',
        replace: '',
      },
    ],
  ),
];
