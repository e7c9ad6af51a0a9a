/** Mutants of the rules for membership changes and snapshots. */
import type { Mutant } from '../mutant.ts';

export const reconfigurationMutants: readonly Mutant[] = [
  {
    name: 'R1: restores votes from an earlier configuration',
    file: 'packages/core/src/paxos/acceptor.ts',
    find: 'ballot.configuration === options.configuration;',
    replace: 'ballot.configuration <= options.configuration;',
    killer: 'packages/core/test/paxos/mutant-scenarios.test.ts',
  },
  {
    name: 'R1: accepts messages from another configuration',
    file: 'packages/core/src/paxos/multi-paxos.ts',
    find: 'if (message.ballot.configuration !== this.membership.number) return;',
    replace: '',
    killer: 'packages/core/test/paxos/members.test.ts',
  },
  {
    name: 'R1: learns decided values from a wiped member',
    file: 'packages/core/src/engine/admission/message-access.ts',
    find: "'learn-reply': { from: sources,",
    replace: "'learn-reply': { from: readers,",
    killer: 'packages/core/test/engine/inbound.test.ts',
  },
  {
    name: 'R2: leaves a configuration before its stop',
    file: 'packages/config-change/src/protocol/config-exchange.ts',
    find:
      'if (!isVoter(this.#membership, context.layerContext)) ' +
      'context.adoptConfiguration(next, nowMs);',
    replace: 'context.adoptConfiguration(next, nowMs);',
    killer: 'packages/config-change/test/protocol/announcements.test.ts',
  },
  {
    name: 'R3: adds a voter before it has caught up',
    file: 'packages/config-change/src/protocol/membership-change.ts',
    find: "if (role === 'observer' || this.isForced) return true;",
    replace: "if (role === 'observer' || role === 'voter') return true;",
    killer: 'packages/config-change/test/protocol/pending-changes.test.ts',
  },
  {
    name: 'R4: does not persist the next configuration',
    file: 'packages/config-change/src/protocol/configuration-chain.ts',
    find: "const records = [...decided, { kind: 'configuration', membership: next } as const];",
    replace: 'const records = decided;',
    killer: 'packages/config-change/test/protocol/announcements.test.ts',
  },
  {
    name: 'R4: announces a configuration before it is durable',
    file: 'packages/config-change/src/protocol/config-exchange.ts',
    find: "this.#context.outbox.sendWhenDurable(to, { kind: 'announce'",
    replace: "this.#context.outbox.send(to, { kind: 'announce'",
    killer: 'packages/config-change/test/protocol/announcements.test.ts',
  },
  {
    name: 'R5: releases old members before the new ones have caught up',
    file: 'packages/config-change/src/protocol/config-announcer.ts',
    find: 'hasReachedConfiguration && availableThrough >= firstSlot - 1;',
    replace: 'hasReachedConfiguration;',
    killer: 'packages/config-change/test/protocol/announcements.test.ts',
  },
  {
    name: 'R6: ignores the configuration when comparing ballots',
    file: 'packages/core/src/paxos/ballot.ts',
    find: 'return a.configuration - b.configuration || a.round - b.round ||',
    replace: 'return a.round - b.round ||',
    killer: 'packages/core/src/paxos/ballot.test.ts',
  },
  {
    name: 'R7: proposes in slots that another acceptor has truncated',
    file: 'packages/core/src/paxos/election/phase1.ts',
    find: 'message.firstSlot - 1,',
    replace: '0,',
    killer: 'packages/core/src/paxos/election/phase1.test.ts',
  },
  {
    name: 'R7: proposes in slots that another acceptor has dispatched',
    file: 'packages/core/src/paxos/election/phase1.ts',
    find: 'Math.max(message.firstSlot - 1, message.decidedThrough);',
    replace: 'Math.max(message.firstSlot - 1, 0);',
    killer: 'packages/core/src/paxos/election/phase1.test.ts',
  },
  {
    name: 'R8: saves a snapshot at a stop with the old membership',
    file: 'packages/snapshot/src/service/applied-membership.ts',
    find: `this.#stopSlot = slot;
      this.#membership = undefined;`,
    replace: 'this.#stopSlot = slot;',
    killer: 'packages/snapshot/src/service/applied-membership.test.ts',
  },
  {
    name: 'R8: reports a snapshot as committed before it is durable',
    file: 'packages/snapshot/src/store/snapshot-writer.ts',
    find: `await withStorageErrors(tempFile, async () => {
      await this.#openFile.write([footer]`,
    replace: `void withStorageErrors(tempFile, async () => {
      await this.#openFile.write([footer]`,
    killer: 'packages/snapshot/test/store/crash.test.ts',
  },
  {
    name: 'R8: lets a read run during a snapshot install',
    file: 'packages/snapshot/src/protocol/snapshot-layer.ts',
    find: "if (input.message.kind === 'read-reply') return;",
    replace: '',
    killer: 'packages/snapshot/test/protocol/snapshot-layer.test.ts',
  },
  {
    name: 'R9: proposes after a stop',
    file: 'packages/core/src/paxos/proposer.ts',
    find: 'if (!this.isLeading || this.#stopProposed) return 0;',
    replace: 'if (!this.isLeading) return 0;',
    killer: 'packages/core/test/paxos/campaign.test.ts',
  },
  {
    name: 'R9: dispatches slots after a stop',
    file: 'packages/core/src/paxos/learner.ts',
    find: 'while (this.#executor.stoppedAt === undefined && ',
    replace: 'while (',
    killer: 'packages/core/test/paxos/campaign.test.ts',
  },
  {
    name: 'R9: keeps voting after dispatching the stop',
    file: 'packages/core/src/paxos/multi-paxos.ts',
    find: 'return this.#isVoter && this.executor.stoppedAt === undefined;',
    replace: 'return this.#isVoter;',
    killer: 'packages/core/test/paxos/campaign.test.ts',
  },
  {
    name: 'R9: starts the next configuration one slot late',
    file: 'packages/config-change/src/protocol/configuration-chain.ts',
    find: 'firstSlot: slot + 1,',
    replace: 'firstSlot: slot + 2,',
    killer: 'packages/config-change/test/protocol/transition.test.ts',
  },
  {
    name: 'R10: skips phase 1 after a stop',
    file: 'packages/config-change/src/protocol/configuration-chain.ts',
    find: "reachedStopPromptly) this.#stepInner({ kind: 'campaign' }, nowMs);",
    replace: 'reachedStopPromptly) this.#isLeader = true;',
    killer: 'packages/config-change/test/protocol/transition.test.ts',
  },
];
