/** Tests how the renewals of sessions share a replica's turns with its queued commands. */
import { expect, test } from 'vitest';
import { checkSubBatch } from '../codec/sub-batch.ts';
import { defaultLimits } from '../limits.ts';
import type { SessionState } from '../sessions/session-state.ts';
import { ProposalQueue } from './proposal-queue.ts';

const ballot = { configuration: 1, round: 1, proposer: 1 };
const session = { slot: 1, offset: 0, ttlMs: 3_000 } as SessionState;

function setUp(): { proposals: ProposalQueue; takeWithRenewalDue: () => string[] } {
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits: defaultLimits });
  const commands = Array.from({ length: 3 }, () => new Uint8Array(8));
  const first = proposals.add(commands, { result: () => {}, error: () => {} }, Infinity);
  const takeWithRenewalDue = (): string[] => {
    proposals.renewer.due.add(session);
    return proposals.takeSubBatches(ballot, 1, 10_000).map((subBatch) => {
      const index = checkSubBatch(subBatch).firstSequence - first;
      return index < commands.length ? `command ${index}` : 'renewal';
    });
  };
  return { proposals, takeWithRenewalDue };
}

test('sends queued commands even if a renewal is due for every slot', () => {
  const { takeWithRenewalDue } = setUp();
  const taken = Array.from({ length: 4 }, takeWithRenewalDue).flat();
  expect(taken).toEqual(['renewal', 'command 0', 'renewal', 'command 1']);
});

test('keeps renewing while no queued command may be sent', () => {
  const { proposals, takeWithRenewalDue } = setUp();
  proposals.window.bytesMax = 0;
  expect([...takeWithRenewalDue(), ...takeWithRenewalDue()]).toEqual(['renewal', 'renewal']);
  proposals.window.bytesMax = Infinity;
  expect(takeWithRenewalDue()).toEqual(['command 0']);
});
