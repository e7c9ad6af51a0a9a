/** Tests how the leader divides its batches between local and forwarded commands. */
import { expect, test } from 'vitest';
import { encodeSubBatch } from '../codec/sub-batch.ts';
import { defaultLimits } from '../limits.ts';
import type { ReplicaView } from '../paxos/protocol.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';
import { Batcher, type BatcherOptions } from './batcher.ts';

const ballot = { configuration: 1, round: 1, proposer: 1 };

test('proposes forwarded commands even if each local command fills a batch', () => {
  const limits = { ...defaultLimits, batchBytesMax: 1_000 };
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  const settings = { payloadBytesMax: 10_000, memoryBytesMax: 1_000_000 };
  const batcher = new Batcher({
    clock: { nowMs: () => 0 },
    clocks: { takeTimestampMs: () => 0, isTimeDisputed: false },
    compatibility: { targetSettings: () => settings },
    execution: { settings, executedThrough: 0, highestBatchBallot: ballot },
    releases: { nextSwitch: () => undefined },
    limits,
    proposals,
  } as unknown as BatcherOptions);
  const full = { role: 'phase2', ballot, freeSlots: 0, proposedThrough: 0, dispatchedThrough: 0 };
  const origins: string[] = [];
  const offerSlots = (freeSlots: number): void =>
    batcher.proposeOrForward({ ...full, freeSlots } as ReplicaView, ({ bytes }) => {
      origins.push(bytes.length > limits.batchBytesMax ? 'local' : 'forwarded');
      return full as ReplicaView;
    });
  offerSlots(0);
  const commands = Array.from({ length: 3 }, () => new Uint8Array(2_000));
  proposals.add(commands, { result: () => {}, error: () => {} }, Infinity);
  const header = { origin: 2, runId: 8, firstSequence: 1 };
  const subBatches = encodeSubBatch(header, [new Uint8Array(8)]);
  batcher.onMessage(2, { kind: 'forward', ballot, number: 1, subBatches });
  for (let slot = 0; slot < 3; slot += 1) offerSlots(1);
  expect(origins).toEqual(['local', 'forwarded', 'local']);
});
