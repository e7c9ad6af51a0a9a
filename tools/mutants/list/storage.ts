/** Mutants of the rules for storage, identity and group creation. */
import type { Mutant } from '../mutant.ts';

export const storageMutants: readonly Mutant[] = [
  {
    name: 'S1: treats corruption as a torn tail',
    file: 'packages/log-file/src/read/recover.ts',
    find: 'if (synced.end > scan.end) {',
    replace: 'if (synced.end < 0) {',
    killer: 'packages/log-file/test/integration/damage.test.ts',
  },
  {
    name: 'S1: does not erase a torn tail',
    file: 'packages/log-file/src/read/recover.ts',
    find: 'for (const _ of zeroFillSteps(files, fd, segment.end, eraseTo));',
    replace: '',
    killer: 'packages/log-file/test/integration/crash.test.ts',
  },
  {
    name: 'S1: does not sync the directory after activating a segment',
    file: 'packages/log-file/src/format/file-system.ts',
    find: `files.rename(task.spare, task.file);
      files.syncDirectory(path.dirname(task.file));`,
    replace: 'files.rename(task.spare, task.file);',
    killer: 'packages/log-file/test/integration/crash.test.ts',
  },
  {
    name: 'S2: identifies a member by replica ID without its store',
    file: 'packages/core/src/paxos/membership.ts',
    find: 'm.id === id && m.store === store',
    replace: 'm.id === id',
    killer: 'packages/core/src/paxos/membership.test.ts',
  },
  {
    name: 'S2: lets a non-voter promise',
    file: 'packages/core/src/paxos/multi-paxos.ts',
    find: 'if (!this.#mayVoteFor(from) || from === this.#settings.self) return;',
    replace: 'if (from === this.#settings.self) return;',
    killer: 'packages/core/test/paxos/members.test.ts',
  },
  {
    name: 'S2: lets a non-voter vote',
    file: 'packages/core/src/paxos/multi-paxos.ts',
    find: `if (!this.#mayVoteFor(from)) return;
    if (this.#isAt`,
    replace: 'if (this.#isAt',
    killer: 'packages/core/test/paxos/members.test.ts',
  },
  {
    name: 'S2: reuses the store ID when renewing a store',
    file: 'packages/log-file/src/write/store-id-change.ts',
    find: 'const store = generateStoreId(context.random);',
    replace: 'const { store } = catalog;',
    killer: 'packages/log-file/test/change-store-id.test.ts',
  },
  {
    name: 'S2a: never detects a store rollback',
    file: 'packages/core/src/engine/startup/rollback-detector.ts',
    find: 'lastSeen !== undefined && !isSameStart && isLater(lastSeen, atStartup);',
    replace: 'false;',
    killer: 'packages/core/src/engine/startup/rollback-detector.test.ts',
  },
  {
    name: 'S2a: passes the rollback check before a quorum has confirmed',
    file: 'packages/core/src/engine/startup/rollback-detector.ts',
    find: 'return hasQuorum ? this.#passCheck() : undefined;',
    replace: 'return this.#passCheck();',
    killer: 'packages/core/src/engine/startup/rollback-detector.test.ts',
  },
  {
    name: 'S2a: does not detect copied files',
    file: 'packages/storage/src/file-id.ts',
    find:
      'if (differ(recorded.inode, actual.inode) || ' +
      'birthTimesDiffer(recorded.birthNs, actual.birthNs))',
    replace: 'if (differ(recorded.birthNs, recorded.birthNs))',
    killer: 'packages/log-file/test/copy-detection.test.ts',
  },
  {
    name: 'S3: omits lost votes from a 1b',
    file: 'packages/core/src/paxos/acceptor.ts',
    find: 'for (const [slot, ballot] of this.#lostVotes) bySlot',
    replace: 'for (const [slot, ballot] of new Map<Slot, Ballot>()) bySlot',
    killer: 'packages/core/src/paxos/acceptor.test.ts',
  },
  {
    name: 'S3: counts a member towards the quorum for a slot whose vote it lost',
    file: 'packages/core/src/paxos/election/phase1.ts',
    find: 'remaining.delete(from);',
    replace: '',
    killer: 'packages/core/src/paxos/election/phase1.test.ts',
  },
  {
    name: 'S3: does not abstain in the slots of a lost tail',
    file: 'packages/core/src/engine/recovery.ts',
    find: 'addLostTail(lostVotes, info.lostTail, scan);',
    replace: 'addLostTail(new Map(), info.lostTail, scan);',
    killer: 'packages/core/test/engine/log-recovery.test.ts',
    unexplored: 'the model damages single votes, and never loses the tail of a log',
  },
  {
    name: 'S3: takes a lost tail for the end of the log',
    file: 'packages/log-file/src/write/log-components.ts',
    find: '!result.recovered.isTailLost',
    replace: 'result.state.segments.length > 0',
    killer: 'packages/log-file/test/lost-tail.test.ts',
  },
  {
    name: 'S4: trusts the log when an fsync succeeds after a failed one',
    file: 'packages/log-file/src/write/unsynced-flag.ts',
    find: 'writeFlag(directory, unknownBootId);',
    replace: '',
    killer: 'packages/log-file/test/integration/unsynced.test.ts',
  },
  {
    name: 'S5: accepts commands as leader with a full disk',
    file: 'packages/core/src/paxos/multi-paxos.ts',
    find: 'return this.#mayVote() && !this.#isDiskFull ? this.proposer.freeSlots : 0;',
    replace: 'return this.#mayVote() ? this.proposer.freeSlots : 0;',
    killer: 'packages/core/test/paxos/leadership-transfer.test.ts',
    unexplored: 'no disk in the model fills up',
  },
  {
    name: 'S6: ignores a missing segment in the middle of the log',
    file: 'packages/log-file/src/read/recover.ts',
    find: 'if (gap >= 0) throw',
    replace: 'if (gap > sequences.length) throw',
    killer: 'packages/log-file/test/integration/damage.test.ts',
  },
  {
    name: 'S6: starts empty when the identity file is missing',
    file: 'packages/log-file/src/write/create-store.ts',
    find: 'if (sequence === 1 && isEmptySegment(segmentFile(directory, sequence))) continue;',
    replace: 'if (sequence >= 0) continue;',
    killer: 'packages/log-file/test/mutant-scenarios.test.ts',
  },
  {
    name: 'S6: starts empty when the log is truncated and no snapshot loads',
    file: 'packages/core/src/application/restore.ts',
    find: 'const hasGap = runner.executedThrough < firstSlot - 1;',
    replace: 'const hasGap = false;',
    killer: 'packages/core/src/application/snapshot-source.test.ts',
  },
  {
    name: 'S6: renames a snapshot before it is durable',
    file: 'packages/snapshot/src/store/snapshot-writer.ts',
    find: `await this.#openFile.sync();
      await this.#close();`,
    replace: 'await this.#close();',
    killer: 'packages/snapshot/test/store/crash.test.ts',
  },
  {
    name: 'S7: ignores the directory lock',
    file: 'packages/storage/src/directory-lock.ts',
    find: 'if (holder.description !== undefined) throw lockedError(directory, holder);',
    replace: '',
    killer: 'packages/log-file/test/mutant-scenarios.test.ts',
  },
  {
    name: 'S8: opens the store of another replica',
    file: 'packages/log-file/src/format/directory.ts',
    find: "check('replica', self);",
    replace: '',
    killer: 'packages/log-file/test/directory.test.ts',
  },
  {
    name: 'S9: opens an abandoned store',
    file: 'packages/log-file/src/format/directory.ts',
    find: 'if (identity.successor !== undefined) throw',
    replace: 'if (identity.successor === null) throw',
    killer: 'packages/log-file/test/lock-log.test.ts',
  },
  {
    name: 'S9: does not abandon the survivor’s old store',
    file: 'packages/cli/src/backup/recover.ts',
    find: 'else lockedLog.abandon(successor);',
    replace: '',
    killer: 'apps/server/test/integration/recovered-group.test.ts',
  },
  {
    name: 'S10: accepts frames from another group',
    file: 'packages/core/src/engine/inbound.ts',
    find: 'if (frame.group !== envelope.group)',
    replace: "if (frame.group === '')",
    killer: 'packages/core/test/engine/inbound.test.ts',
  },
  {
<<<<<<< HEAD
    name: 'S10: lets a program call createGroup at every start',
    file: 'packages/core/src/engine/startup/group-creator.ts',
=======
    name: 'S10: lets a program call createGroup at every start',
    file: 'packages/core/src/engine/group-creator.ts',
>>>>>>> 100e4767d (Use one name for creating a group: createGroup)
    find: 'if (this.#hasRestarted) {',
    replace: 'if (false) {',
    killer: 'packages/core/test/engine/group-creator.test.ts',
  },
  {
<<<<<<< HEAD
    name: 'S10: creates a group with a quorum instead of all members',
    file: 'packages/core/src/engine/startup/group-creator.ts',
=======
    name: 'S10: creates a group with a quorum instead of all members',
    file: 'packages/core/src/engine/group-creator.ts',
>>>>>>> 100e4767d (Use one name for creating a group: createGroup)
    find: 'if (missing.length === 0) this.#enterConfiguration(membership);',
    replace:
      'if (2 * missing.length < membership.members.length) this.#enterConfiguration(membership);',
    killer: 'packages/core/test/engine/group-creator.test.ts',
  },
  {
<<<<<<< HEAD
    name: 'S10: accepts two different first memberships',
    file: 'packages/core/src/engine/startup/group-creator.ts',
=======
    name: 'S10: accepts two different first memberships',
    file: 'packages/core/src/engine/group-creator.ts',
>>>>>>> 100e4767d (Use one name for creating a group: createGroup)
    find: 'if (current !== undefined && current.group !== membership.group) {',
    replace: 'if (current === undefined && membership.members.length === 0) {',
    killer: 'packages/core/test/engine/group-creator.test.ts',
  },
  {
<<<<<<< HEAD
    name: 'S10: accepts a first membership with another initial state',
    file: 'packages/core/src/engine/startup/group-creator.ts',
=======
    name: 'S10: accepts a first membership with another initial state',
    file: 'packages/core/src/engine/group-creator.ts',
>>>>>>> 100e4767d (Use one name for creating a group: createGroup)
    find:
      'if (current === undefined && ' +
      '!sameInitialState(membership.initialState, this.#initialState)) {',
    replace: 'if (membership.members.length === 0) {',
    killer: 'packages/core/test/engine/group-creator.test.ts',
  },
];
