/** Checks command forwarding from a follower to the leader over an unreliable network. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { checkSubBatch } from '../../src/codec/sub-batch.ts';
import type { ForwardMessage, ForwardAck } from '../../src/codec/engine-codec.ts';
import { Forwarder, ForwardQueue } from '../../src/engine/forwarding.ts';
import { ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { defaultLimits } from '../../src/limits.ts';
import { ballot } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const limits = {
  ...defaultLimits,
  batchCommandsMax: 3,
  forwardsInFlightMax: 3,
  forwardedBytesMax: 400,
};
const leader = 1;
const self = 2;
const runId = 77;

type Action =
  | { readonly kind: 'propose'; readonly commands: number }
  | { readonly kind: 'pump'; readonly ms: number }
  | { readonly kind: 'deliver' | 'drop' | 'repeat'; readonly frame: number }
  | { readonly kind: 'acknowledge' | 'elect' }
  | { readonly kind: 'take'; readonly commands: number };

const literal = <K extends string>(kind: K) => fc.constant(kind);
const frame = fc.nat({ max: 5 });
const count = fc.integer({ min: 1, max: 7 });
const actions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Action> }[]>(
    { weight: 4, arbitrary: fc.record({ kind: literal('propose'), commands: count }) },
    { weight: 5, arbitrary: fc.record({ kind: literal('pump'), ms: fc.nat({ max: 900 }) }) },
    { weight: 10, arbitrary: fc.record({ kind: literal('deliver'), frame }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('drop'), frame }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('repeat'), frame }) },
    { weight: 4, arbitrary: fc.record({ kind: literal('acknowledge') }) },
    { weight: 3, arbitrary: fc.record({ kind: literal('take'), commands: count }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('elect') }) },
  ),
  { maxLength: 120, size: 'max' },
);

/** A follower and a leader, connected by a network that drops, duplicates and reorders frames. */
class ForwardingFixture {
  readonly proposals = new ProposalQueue({ self, runId, limits });
  readonly leaderQueue = new ForwardQueue(limits);
  /** For each ballot's round, the sequences in the order in which the leader dequeued them. */
  readonly taken = new Map<number, number[]>();
  #frames: (ForwardMessage | ForwardAck)[] = [];
  #round = 1;
  #nowMs = 0;
  proposed = 0;
  readonly #forwarder = new Forwarder(limits, this.proposals, (to, message) => {
    assert.equal(to, leader);
    this.#frames.push(message as ForwardMessage);
  });

  constructor() {
    this.leaderQueue.setBallot(ballot(this.#round, leader));
  }

  run(action: Action): void {
    if (action.kind === 'propose') {
      const commands = Array.from({ length: action.commands }, () => new Uint8Array(8));
      const sink = { result() {}, error() {} };
      assert.equal(this.proposals.add(commands, sink, Infinity), this.proposed + 1);
      this.proposed += action.commands;
    }
    if (action.kind === 'pump') this.pump(action.ms);
    if (action.kind === 'deliver' || action.kind === 'drop' || action.kind === 'repeat') {
      const index = action.frame % Math.max(1, this.#frames.length);
      const frame = this.#frames[index];
      if (frame === undefined) return;
      if (action.kind !== 'repeat') this.#frames.splice(index, 1);
      if (action.kind !== 'drop') this.#deliver(frame);
    }
    if (action.kind === 'acknowledge') this.acknowledge();
    if (action.kind === 'take') this.take(action.commands);
    if (action.kind === 'elect') {
      this.#round += 1;
      this.leaderQueue.setBallot(ballot(this.#round, leader));
      assert.equal(this.leaderQueue.isEmpty, true);
    }
    expect(this.leaderQueue.bytes).toBeLessThanOrEqual(limits.forwardedBytesMax);
  }

  pump(ms: number): void {
    this.#nowMs += ms;
    this.#forwarder.sendFrames({ id: leader, ballot: ballot(this.#round, leader) }, this.#nowMs);
  }

  acknowledge(): void {
    this.leaderQueue.sendAcks((to, message) => {
      assert.equal(to, self);
      this.#frames.push(message as ForwardAck);
    });
  }

  take(commandsMax: number): void {
    const round = this.#round;
    const sequences = this.taken.get(round) ?? [];
    this.taken.set(round, sequences);
    const subBatches = this.leaderQueue.take(commandsMax, 1e6).map((bytes) => checkSubBatch(bytes));
    const total = subBatches.reduce((sum, s) => sum + s.count, 0);
    assert.equal(total <= commandsMax || subBatches.length === 1, true);
    for (const { origin, firstSequence, count: n, ...header } of subBatches) {
      assert.deepEqual([origin, header.runId], [self, runId]);
      for (let i = 0; i < n; i += 1) sequences.push(firstSequence + i);
    }
  }

  /** Runs without faults for long enough to drain the queues. */
  settle(): void {
    for (let turn = 0; turn < 400; turn += 1) {
      this.pump(300);
      for (const frame of this.#frames.splice(0)) this.#deliver(frame);
      this.take(1_000);
      this.acknowledge();
    }
  }

  #deliver(frame: ForwardMessage | ForwardAck): void {
    if (frame.kind === 'forward') this.leaderQueue.onForward(self, frame);
    else this.#forwarder.onAck(frame, this.#nowMs);
  }
}

test(
  'the leader receives each command at most once, and in order within a ballot',
  async () => {
    await fc.assert(
      fc.property(actions, (history) => {
        const fixture = new ForwardingFixture();
        for (const action of history) fixture.run(action);
        fixture.settle();
        const received = [...fixture.taken.values()].flat();
        // No batch of a higher ballot was executed, so no command may be sent in a second ballot.
        assert.equal(new Set(received).size, received.length);
        for (const sequences of fixture.taken.values()) {
          assert.deepEqual(
            sequences,
            sequences.toSorted((a, b) => a - b),
          );
        }
        // Every command was eventually sent. Without an election, all of them must have arrived.
        assert.equal(fixture.proposals.pending.queuedCount, 0);
        if (fixture.taken.size === 1 && !history.some((a) => a.kind === 'elect')) {
          assert.deepEqual(
            received,
            Array.from({ length: fixture.proposed }, (_, i) => i + 1),
          );
        }
      }),
      propertyRuns(701, 400),
    );
  },
  propertyTimeoutMs,
);
