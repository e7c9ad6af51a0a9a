/** Checks that reads are linearizable, on the leader's side and on the requesting replica. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LeaderReads } from '../../src/paxos/reads/leader-reads.ts';
import { Outbox } from '../../src/paxos/outbox.ts';
import { Quorum } from '../../src/paxos/quorum.ts';
import { PendingReads } from '../../src/paxos/reads/pending-reads.ts';
import { ballot, group } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const members = 5;
const literal = <K extends string>(kind: K) => fc.constant(kind);

/** `back` selects a heartbeat round, counting backward from the latest. */
type LeaderAction =
  | { readonly kind: 'request' | 'start-round' | 'heartbeat' | 'confirm' }
  | { readonly kind: 'reply'; readonly from: number; readonly back: number };

const leaderActions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<LeaderAction> }[]>(
    { weight: 3, arbitrary: fc.record({ kind: literal('request') }) },
    { weight: 3, arbitrary: fc.record({ kind: literal('start-round') }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('heartbeat') }) },
    { weight: 3, arbitrary: fc.record({ kind: literal('confirm') }) },
    {
      weight: 8,
      arbitrary: fc.record({
        kind: literal('reply'),
        from: fc.integer({ min: 2, max: members }),
        back: fc.nat({ max: 3 }),
      }),
    },
  ),
  { maxLength: 80, size: 'max' },
);

test(
  'a read is confirmed only by a quorum of replies to a heartbeat sent after it arrived',
  async () => {
    await fc.assert(
      fc.property(leaderActions, (sequence) => {
        const reads = new LeaderReads(1, new Quorum(group(members)), 0);
        /** For each read, the round of the last heartbeat sent before it arrived. */
        const roundAtArrival = new Map<number, number>();
        const repliedRounds = new Map<number, number>();
        const confirmedReads = new Set<number>();
        let lastRound = 0;
        let number = 0;
        let target = 0;
        for (const action of sequence) {
          if (action.kind === 'request') {
            number += 1;
            roundAtArrival.set(number, lastRound);
            reads.enqueue({ from: 2, number });
          }
          if (action.kind === 'start-round' && reads.startRound(target + 1)) {
            target += 1;
            lastRound = reads.nextRound(lastRound);
          }
          if (action.kind === 'heartbeat') lastRound = reads.nextRound(lastRound);
          if (action.kind === 'reply' && lastRound > action.back) {
            const round = lastRound - action.back;
            repliedRounds.set(action.from, Math.max(round, repliedRounds.get(action.from) ?? 0));
            reads.onHeartbeatReply(action.from, round);
          }
          const confirmed = action.kind === 'confirm' ? reads.takeConfirmedRound() : undefined;
          for (const read of confirmed?.requests ?? []) {
            const arrivalRound = roundAtArrival.get(read.number) ?? Infinity;
            const voters =
              [...repliedRounds.values()].filter((round) => round > arrivalRound).length + 1;
            expect(voters, `read ${read.number}`).toBeGreaterThan(members / 2);
            expect(confirmedReads.has(read.number), 'already confirmed').toBe(false);
            confirmedReads.add(read.number);
            expect(confirmed?.readIndex).toBeGreaterThan(0);
          }
        }
        const remaining = reads.drain().map((read) => read.number);
        expect([...confirmedReads, ...remaining].toSorted((a, b) => a - b)).toEqual([
          ...roundAtArrival.keys(),
        ]);
      }),
      propertyRuns(141, 600),
    );
  },
  propertyTimeoutMs,
);

/** `back` selects a read or a request, counting backward from the latest. */
type Action =
  | { readonly kind: 'add' | 'elect' }
  | { readonly kind: 'cancel'; readonly back: number }
  | { readonly kind: 'poll'; readonly ms: number }
  | { readonly kind: 'reply'; readonly back: number; readonly slot: number | undefined }
  | { readonly kind: 'execute'; readonly slots: number };

const actions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Action> }[]>(
    { weight: 5, arbitrary: fc.record({ kind: literal('add') }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('elect') }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('cancel'), back: fc.nat({ max: 5 }) }) },
    { weight: 6, arbitrary: fc.record({ kind: literal('poll'), ms: fc.nat({ max: 400 }) }) },
    {
      weight: 6,
      arbitrary: fc.record({
        kind: literal('reply'),
        back: fc.nat({ max: 2 }),
        slot: fc.option(fc.nat({ max: 12 }), { nil: undefined, freq: 5 }),
      }),
    },
    { weight: 4, arbitrary: fc.record({ kind: literal('execute'), slots: fc.nat({ max: 4 }) }) },
  ),
  { maxLength: 80, size: 'max' },
);

/** A replica's pending reads and the read requests that it has sent to the leader. */
class PendingReadsTester {
  readonly #reads = new PendingReads(300, 1_000);
  /** For each read, the index of the first request sent after it arrived. */
  readonly #firstRequestIndex = new Map<number, number>();
  /** The requests in the order sent, with the read count at the time and the slot in the reply. */
  readonly #requests: { readonly number: number; readonly reads: number; slot?: number }[] = [];
  readonly #ready = new Set<number>();
  readonly #canceled = new Set<number>();
  #readCount = 0;
  #round = 1;
  #nowMs = 0;
  #executed = 0;

  run(action: Action): void {
    if (action.kind === 'add') {
      this.#readCount += 1;
      this.#firstRequestIndex.set(this.#readCount, this.#requests.length);
      this.#reads.add(this.#readCount);
    }
    if (action.kind === 'elect') this.#round += 1;
    if (action.kind === 'cancel' && this.#readCount > action.back) {
      this.#canceled.add(this.#readCount - action.back);
      this.#reads.cancel(this.#readCount - action.back);
    }
    if (action.kind === 'poll') this.poll(action.ms);
    if (action.kind === 'reply') {
      const request = this.#requests.at(-1 - action.back);
      if (request === undefined) return;
      if (action.slot !== undefined) request.slot ??= action.slot;
      this.#reads.onReply(request.number, action.slot);
    }
    if (action.kind === 'execute') this.execute(action.slots);
  }

  poll(ms: number): number | undefined {
    this.#nowMs += ms;
    const number = this.#reads.nextRequest({ id: 2, ballot: ballot(this.#round, 2) }, this.#nowMs);
    if (number === undefined) return undefined;
    // A reply may answer either copy of a repeated request, so only the first copy counts as sent.
    if (number === this.#requests.at(-1)?.number) return number;
    expect(
      this.#requests.some((r) => r.number === number),
      'request number reused',
    ).toBe(false);
    this.#requests.push({ number, reads: this.#readCount });
    return number;
  }

  /** A read may be served only at or after a slot returned for a request sent after it arrived. */
  execute(slots: number): void {
    this.#executed += slots;
    const out = new Outbox();
    this.#reads.emitReadyReads(this.#executed, out);
    for (const effect of out.drain()) {
      if (effect.kind !== 'read-ready') throw new Error(`unexpected ${effect.kind} effect`);
      const { read } = effect;
      expect(this.#ready.has(read) || this.#canceled.has(read), `read ${read} already ended`).toBe(
        false,
      );
      this.#ready.add(read);
      const laterRequests = this.#requests.slice(this.#firstRequestIndex.get(read) ?? Infinity);
      const isAllowed = laterRequests.some((r) => r.slot !== undefined && r.slot <= this.#executed);
      expect(isAllowed, `read ${read} at ${this.#executed}`).toBe(true);
    }
  }

  /** With a stable leader that replies, every read that was not canceled must be served. */
  settle(): void {
    for (let turn = 0; turn < 5; turn += 1) {
      const number = this.poll(301);
      const request = this.#requests.at(-1);
      if (number !== undefined && request !== undefined) {
        request.slot = this.#executed;
        this.#reads.onReply(number, this.#executed);
      }
      this.execute(20);
    }
    const activeReads = [...this.#firstRequestIndex.keys()].filter(
      (read) => !this.#canceled.has(read),
    );
    expect(activeReads.filter((read) => !this.#ready.has(read))).toEqual([]);
  }
}

test(
  'a read is served only at a slot returned for a request sent after the read arrived',
  async () => {
    await fc.assert(
      fc.property(actions, (sequence) => {
        const tester = new PendingReadsTester();
        for (const action of sequence) tester.run(action);
        tester.settle();
      }),
      propertyRuns(142, 800),
    );
  },
  propertyTimeoutMs,
);
