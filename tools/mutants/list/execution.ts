/** Mutants of the rules for storing and executing decided values. */
import type { Mutant } from '../mutant.ts';

export const executionMutants: readonly Mutant[] = [
  {
    name: 'P7: dispatches slots out of order',
    file: 'packages/core/src/paxos/learner.ts',
    find: `const slot = this.dispatchedThrough + 1;
      const value`,
    replace: `const slot = this.#decided.keys().next().value ?? this.dispatchedThrough + 1;
      const value`,
    killer: 'packages/core/src/paxos/learner.test.ts',
  },
  {
    name: 'P7: executes slots that the state machine has already applied',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'const isApplied = slot <= this.#appliedThrough;',
    replace: 'const isApplied = slot < 0;',
    killer: 'packages/core/test/regressions.test.ts',
  },
  {
    name: 'P7: executes a slot that is configured to be skipped',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'if (!isApplied && !isSkipped) return',
    replace: 'if (!isApplied) return',
    killer: 'packages/core/test/application/skipped-slots.test.ts',
  },
  {
    name: 'P7: loads an image of a slot that has already executed',
    file: 'packages/core/src/application/replicated-state.ts',
    find: 'if (slot <= runner.executedThrough &&',
    replace: 'if (slot < 0 &&',
    killer: 'packages/core/src/application/replicated-state.test.ts',
  },
  {
    name: 'P7: keeps running after a quorum has outvoted its checksums',
    file: 'packages/core/src/engine/members/member-monitor.ts',
    find: "if (divergence?.verdict === 'this-replica') return this.#stop(divergence);",
    replace: '',
    killer: 'packages/core/test/divergence/detection.test.ts',
  },
  {
    name: 'P7: serves linearizable reads before comparing checksums',
    file: 'packages/core/src/engine/effect-performer.ts',
    find: 'this.#components.memberMonitor.readGate.onReadReady(',
    replace: 'application.onReadReady(',
    killer: 'packages/core/test/divergence/restarts.test.ts',
  },
  {
    name: 'P9: executes a batch of a lower ballot after one of a higher ballot',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'if (compareBallots(reader.ballot, this.highestBatchBallot) < 0) {',
    replace: 'if (compareBallots(reader.ballot, this.highestBatchBallot) < -Infinity) {',
    killer: 'packages/core/src/application/state-machine-runner.test.ts',
  },
  {
    name: 'P9: delivers results of commands from an earlier start',
    file: 'packages/core/src/application/result-dispatcher.ts',
    find: 'header.origin === this.#self && header.runId === this.#proposals.runId;',
    replace: 'header.origin === this.#self;',
    killer: 'packages/core/src/application/state-machine-runner.test.ts',
  },
  {
    name: 'P9: also requeues commands that were sent in the current ballot',
    file: 'packages/core/src/proposals/proposal-queue.ts',
    find: 'this.#sentRanges.filter((sent) => compareBallots(sent.ballot, ballot) < 0);',
    replace: 'this.#sentRanges;',
    killer: 'packages/core/src/proposals/proposal-queue.test.ts',
  },
  {
    name: 'P9: reports a sent command as not executed when it times out',
    file: 'packages/core/src/proposals/proposal-queue.ts',
    find: `this.#fail(s, (state) => errorFor(state !== stateQueued));
  }

  cancel`,
    replace: `this.#fail(s, () => errorFor(false));
  }

  cancel`,
    killer: 'packages/core/src/proposals/proposal-queue.test.ts',
  },
  {
    name: 'P9: accepts a duplicate forwarded frame',
    file: 'packages/core/src/engine/forwarding.ts',
    find: 'if (number !== source.received + 1) return;',
    replace: '',
    killer: 'packages/core/src/engine/forwarding.test.ts',
  },
  {
    name: 'P9: executes a session command twice',
    file: 'packages/core/src/sessions/session-state.ts',
    find: "if (state !== stateNew) return 'executed';",
    replace: '',
    killer: 'packages/core/src/sessions/session-state.test.ts',
  },
  {
    name: 'P9: creates an unknown session on first use',
    file: 'packages/core/src/application/slot-plan.ts',
    find: 'const session = this.#sessions.touch(header);',
    replace: 'const session = this.#sessions.touch(header) ?? this.#sessions.open(header, 1_000);',
    killer: 'packages/core/test/properties/slot-plan.test.ts',
  },
  {
    name: 'P9: treats commands resent after reconnecting as never sent',
    file: 'packages/client/src/request-dispatcher.ts',
    find: 'this.#proposals.resendFromOlderBallots(this.#connectionBallot);',
    replace: 'this.#proposals.abandonOlderBallots(this.#connectionBallot);',
    killer: 'packages/client/src/request-dispatcher.test.ts',
  },
  {
    name: 'P9: does not restore sessions from a snapshot',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'this.sessions.replaceWith(sessions);',
    replace: '',
    killer: 'packages/core/src/application/replicated-state.test.ts',
  },
  {
    name: "P10: timestamps batches with the leader's own clock",
    file: 'packages/core/src/engine/batcher.ts',
    find: 'const timestampMs = group.timestampMs();',
    replace: 'const timestampMs = group.timestampMs() && this.#options.clock.wallMs();',
    killer: 'packages/core/test/members/clocks.test.ts',
  },
  {
    name: 'P10: lets replicated time decrease',
    file: 'packages/core/src/application/state-machine-runner.ts',
    find: 'this.timeMs = Math.max(this.timeMs, reader.timestampMs);',
    replace: 'this.timeMs = reader.timestampMs;',
    killer: 'packages/core/src/application/state-machine-runner.test.ts',
  },
  {
    name: 'P11: truncates slots that have not been executed',
    file: 'packages/core/src/paxos/roles.ts',
    find: ' || before > executor.executedThrough + 1) return;',
    replace: ') return;',
    killer: 'packages/core/test/paxos/truncation.test.ts',
  },
  {
    name: 'P11: drops the promise when deleting a segment',
    file: 'packages/storage/src/metadata-records.ts',
    find: 'if (this.#promise !== undefined) records',
    replace: 'if (this.#promise !== undefined && records.length < 0) records',
    killer: 'packages/log-file/test/mutant-scenarios.test.ts',
  },
  {
    name: 'P11: deletes a segment before the truncation is durable',
    file: 'packages/log-file/src/write/segment-reclaimer.ts',
    find: 'return oldest.sequence < this.oldestNeededSegment ? oldest : undefined;',
    replace: 'return oldest.sequence < this.#catalog.oldestNeededSegment() ? oldest : undefined;',
    killer: 'packages/log-file/test/integration/crash.test.ts',
  },
  {
    name: 'P11: lets a later vote replace a decided record',
    file: 'packages/log-file/src/read/slot-table.ts',
    find: `previous.ballot === undefined && entry.ballot !== undefined)
      return;`,
    replace: 'previous.slot < 0) return;',
    killer: 'packages/log-file/test/mutant-scenarios.test.ts',
  },
  {
    name: 'P11: truncates the log beyond the newest durable snapshot',
    file: 'packages/snapshot/src/protocol/truncation.ts',
    find: 'Math.min(Math.max(firstWanted, firstWithinCap, 0), newest + 1, executedThrough + 1)',
    replace: 'executedThrough + 1',
    killer: 'packages/snapshot/test/protocol/truncation.test.ts',
  },
  {
    name: 'P12: does not verify the checksum of a received value',
    file: 'packages/core/src/codec/checksum.ts',
    find: 'if (crc32(bytes) !== checksum) throw',
    replace: 'if (checksum < 0) throw',
    killer: 'packages/core/test/codec/frame-guards.test.ts',
  },
  {
    name: 'P12: does not verify the checksum of a value read from the log',
    file: 'packages/log-file/src/read/log-reader.ts',
    find: 'if (crc32(value) !== checksum) {',
    replace: 'if (checksum < 0) {',
    killer: 'packages/log-file/test/mutant-scenarios.test.ts',
  },
];
