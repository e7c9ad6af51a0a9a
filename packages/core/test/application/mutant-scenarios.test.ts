/** Targeted tests for the mutants in command handling that other tests do not catch. */
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import type { ResultListener } from '../../src/api/api.ts';
import { sealBatch } from '../../src/codec/batch.ts';
import { checkSubBatch, encodeSubBatch } from '../../src/codec/sub-batch.ts';
import { StateMachineRunner } from '../../src/application/state-machine-runner.ts';
import { ForwardQueue } from '../../src/engine/forwarding.ts';
import { ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { defaultLimits as limits } from '../../src/limits.ts';
import type { StateMachine } from '../../src/ports/state-machine.ts';
import { ballot } from '../paxos/fixture.ts';

const command = Uint8Array.of(7);

function createListener() {
  const outcomes: string[] = [];
  const listener: ResultListener = {
    result: (i) => outcomes.push(`${i} result`),
    error: (i, { code, outcome }) => outcomes.push(`${i} ${code} ${outcome}`),
  };
  return { outcomes, listener };
}

function createFixture(machine: StateMachine = new DigestMachine()) {
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  return { proposals, runner: new StateMachineRunner(machine, 1, proposals), ...createListener() };
}

test('a command from another replica does not resolve a local proposal (P9)', () => {
  // Both replicas happen to have the same runId, so only the origin distinguishes their commands.
  const { runner, proposals, listener, outcomes } = createFixture();
  proposals.add([command], listener, Infinity);
  proposals.takeSubBatch(ballot(1, 2), 1, 100);
  const remoteSubBatch = encodeSubBatch({ origin: 2, runId: 7, firstSequence: 1 }, [command]);
  runner.execute(1, sealBatch(0, ballot(1, 2), [remoteSubBatch]), true);
  expect(outcomes).toEqual([]);
});

test('a state machine that returns too few results fails (P7)', () => {
  // Results are matched by position, so every result after a missing one would be misattributed.
  const { runner } = createFixture(Object.assign(new DigestMachine(), { execute: () => {} }));
  const subBatch = encodeSubBatch({ origin: 2, runId: 7, firstSequence: 1 }, [command]);
  const execute = (): void => runner.execute(1, sealBatch(0, ballot(1, 2), [subBatch]), true);
  expect(execute).toThrowError(
    expect.objectContaining({ code: 'RSL_STATE_MACHINE_FAILED' }) as Error,
  );
});

test('a resolved command is not resent with the commands around it (P9)', () => {
  const { proposals, listener } = createFixture();
  proposals.add([command, command, command], listener, Infinity);
  proposals.takeSubBatch(ballot(1, 2), 3, 100);
  proposals.pending.resolve(2, command);
  proposals.abandonOlderBallots(ballot(2, 3));
  expect(proposals.pending.queuedCount).toBe(2);
  const sent = [1, 2].map(() => proposals.takeSubBatch(ballot(2, 3), 3, 100));
  const sequences = sent.map((bytes) => bytes && checkSubBatch(bytes).firstSequence);
  expect(sequences).toEqual([1, 3]);
});

test('cancelling a command reports an unknown outcome if it was already sent', () => {
  const { proposals, listener, outcomes } = createFixture();
  proposals.add([command, command], listener, Infinity);
  proposals.takeSubBatch(ballot(1, 2), 1, 100);
  for (const sequence of [1, 2]) proposals.pending.cancel(sequence, 'cancelled');
  expect(outcomes).toEqual(['0 RSL_OUTCOME_UNKNOWN unknown', '1 RSL_ABORTED not-executed']);
});

test('the leader drops commands that were forwarded in another ballot (P9)', () => {
  // The sender may have resent them in the current ballot.
  const queue = new ForwardQueue(limits);
  queue.setBallot(ballot(2, 1));
  const subBatch = encodeSubBatch({ origin: 2, runId: 7, firstSequence: 1 }, [command]);
  queue.onForward(2, { kind: 'forward', ballot: ballot(1, 1), number: 1, subBatches: subBatch });
  expect(queue.isEmpty).toBe(true);
  queue.onForward(2, { kind: 'forward', ballot: ballot(2, 1), number: 1, subBatches: subBatch });
  expect(queue.isEmpty).toBe(false);
});
