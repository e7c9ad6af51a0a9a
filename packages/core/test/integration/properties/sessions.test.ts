/** Compares `SessionTable` with a reference model, with and without saving and restoring it. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import type { SessionState } from '../../../src/sessions/session-state.ts';
import { sessionCapacityOf, sessionLimits } from '../../../src/sessions/session-limits.ts';
import { parseSessionId, type SessionKey } from '../../../src/sessions/session-key.ts';
import { SessionTable } from '../../../src/sessions/session-table.ts';
import { decodeSessions } from '../../../src/sessions/session-table-codec.ts';
import { encodeSessions } from '@rsl/fixtures/core/encode-sessions.ts';
import { chunkOf } from '../../session-table-fixture.ts';
import { propertyTimeoutMs, propertyRuns } from '../../properties/runs.ts';
import { SessionsModel } from '../../properties/sessions-model.ts';

// Limits that a short run reaches.
vi.mock('../../../src/sessions/session-limits.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  sessionLimits: {
    sessionWindowMax: 300,
    sessionResultBytesMax: 4_000,
    sessionTtlMsMin: 10,
    sessionTtlMsMax: 200,
  },
  sessionCapacityOf: () => ({ sessions: 6, resultBytes: 10_000 }),
}));

const limits = { ...sessionLimits, ...sessionCapacityOf(/* unused */ 0) };

const { sessionTtlMsMax, sessionWindowMax } = sessionLimits;

/** Consecutive commands of one session within a slot. */
interface SessionSubBatch {
  readonly sessionIndex: number;
  /** How many more sequences the client acknowledges with this sub-batch. */
  readonly acknowledge: number;
  /** The first sequence, relative to the acknowledged one. */
  readonly from: number;
  readonly sizes: readonly (number | undefined)[];
}

type Action =
  | { readonly kind: 'open'; readonly ttlMs: number }
  | { readonly kind: 'keep-alive'; readonly sessionIndex: number; readonly acknowledge: number }
  | { readonly kind: 'slot'; readonly subBatches: readonly SessionSubBatch[] }
  | { readonly kind: 'close'; readonly sessionIndex: number }
  | { readonly kind: 'time'; readonly ms: number }
  | { readonly kind: 'save' };

const literal = <K extends string>(kind: K) => fc.constant(kind);
const sessionIndex = fc.nat({ max: 11 });
const acknowledge = fc.oneof(
  { weight: 5, arbitrary: fc.constant(0) },
  { weight: 4, arbitrary: fc.integer({ min: 1, max: 12 }) },
  { weight: 1, arbitrary: fc.nat({ max: 2 * sessionWindowMax }) },
);
const size = fc.oneof(
  { weight: 8, arbitrary: fc.nat({ max: 60 }) },
  { weight: 1, arbitrary: fc.nat({ max: 1_500 }) },
  { weight: 1, arbitrary: fc.constant(undefined) },
);
const arbitrarySubBatch: fc.Arbitrary<SessionSubBatch> = fc.record({
  sessionIndex,
  acknowledge,
  from: fc.oneof(
    { weight: 6, arbitrary: fc.integer({ min: -2, max: 14 }) },
    { weight: 1, arbitrary: fc.integer({ min: 15, max: sessionWindowMax + 2 }) },
  ),
  sizes: fc.array(size, { minLength: 1, maxLength: 5 }),
});
const weighted = (weight: number, arbitrary: fc.Arbitrary<Action>) => ({ weight, arbitrary });
const commonActions = [
  weighted(3, fc.record({ kind: literal('open'), ttlMs: fc.nat({ max: 2 * sessionTtlMsMax }) })),
  weighted(2, fc.record({ kind: literal('keep-alive'), sessionIndex, acknowledge })),
  weighted(
    8,
    fc.record({ kind: literal('slot'), subBatches: fc.array(arbitrarySubBatch, { maxLength: 4 }) }),
  ),
  weighted(1, fc.record({ kind: literal('close'), sessionIndex })),
  weighted(3, fc.record({ kind: literal('time'), ms: fc.nat({ max: sessionTtlMsMax }) })),
];
const actions = (...extra: { weight: number; arbitrary: fc.Arbitrary<Action> }[]) =>
  fc.array(fc.oneof(...commonActions, ...extra), { maxLength: 70, size: 'max' });

/** How often each case occurred, to prove that the generated runs reach every limit. */
const coverage = {
  tooMany: 0,
  executed: 0,
  gone: 0,
  'window-full': 0,
  new: 0,
  expired: 0,
  evicted: 0,
};

/** Applies each action to the table and to the model, and compares them. */
class TableTester {
  #sessions = new SessionTable();
  readonly #model = new SessionsModel(limits);
  readonly #ids: string[] = [];

  run(action: Action): void {
    if (action.kind === 'open') this.#open(action.ttlMs);
    if (action.kind === 'keep-alive') this.#beginSubBatch({ ...action, from: 1, sizes: [] }, []);
    if (action.kind === 'slot') this.#executeSlot(action.subBatches);
    if (action.kind === 'close') {
      const id = this.#pickSessionId(action.sessionIndex);
      if (id === undefined) return;
      assert.equal(this.#sessions.close(keyOf(id)), this.#model.close(id));
    }
    if (action.kind === 'time') this.#advanceTime(action.ms);
    if (action.kind === 'save') this.#saveAndRestore();
    this.#compare();
  }

  #open(ttlMs: number): void {
    const key = { slot: 1 + this.#ids.length, offset: ttlMs % 3 };
    const isOpen = this.#model.add(key.slot, key.offset, ttlMs);
    const session = this.#sessions.open(key, ttlMs);
    assert.equal(session !== undefined, isOpen);
    if (isOpen) this.#ids.push(`${key.slot}.${key.offset}`);
    else coverage.tooMany += 1;
  }

  #executeSlot(subBatches: readonly SessionSubBatch[]): void {
    const finishers: (() => void)[] = [];
    for (const subBatch of subBatches) this.#beginSubBatch(subBatch, finishers);
    for (const finish of finishers) finish();
  }

  #beginSubBatch(
    { sessionIndex, acknowledge, from, sizes }: SessionSubBatch,
    finishers: (() => void)[],
  ): void {
    const id = this.#pickSessionId(sessionIndex);
    if (id === undefined) return;
    const session = this.#sessions.touch(keyOf(id));
    assert.equal(session !== undefined, this.#model.touch(id));
    if (session === undefined) return;
    const through = this.#model.sessionOf(id).acknowledged + acknowledge;
    this.#sessions.acknowledge(session, through);
    this.#model.acknowledge(id, through);
    for (const [i, length] of sizes.entries()) {
      const sequence = Math.max(1, through + from) + i;
      const inThisSlot = session.statusOf(sequence) === 'executed' && this.#isBegun(id, sequence);
      const status = inThisSlot ? 'executed' : this.#model.statusOf(id, sequence);
      assertSame(session.statusOf(sequence), status, `status of ${id} ${sequence}`);
      coverage[status] += 1;
      if (status === 'new') finishers.push(this.#begin(session, sequence, length));
    }
  }

  readonly #running = new Set<string>();

  #isBegun(id: string, sequence: number): boolean {
    return this.#running.has(`${id} ${sequence}`);
  }

  #begin(session: SessionState, sequence: number, length: number | undefined): () => void {
    const key = `${session.id} ${sequence}`;
    this.#running.add(key);
    session.begin(sequence);
    return () => {
      this.#running.delete(key);
      const result = length === undefined ? undefined : new Uint8Array(length).fill(sequence);
      const before = this.#sessions.bytes;
      if (result !== undefined) this.#sessions.retain(session, chunkOf(sequence, result));
      this.#model.finish(session.id, sequence, [result]);
      if (this.#sessions.bytes < before) coverage.evicted += 1;
    };
  }

  #advanceTime(ms: number): void {
    this.#sessions.advanceTime(ms);
    this.#model.advanceTime(ms);
    const expired = this.#sessions.expire().map(({ id }) => id);
    assertSame(expired.join(), this.#model.expire().join(), 'order of expiry');
    coverage.expired += expired.length;
  }

  #saveAndRestore(): void {
    const bytes = encodeSessions(this.#sessions);
    this.#sessions = decodeSessions(bytes);
    assert.equal(Buffer.from(encodeSessions(this.#sessions)).equals(bytes), true);
  }

  #compare(): void {
    const sessions = this.#sessions;
    const model = this.#model;
    assertSame(sessions.count, model.open.size, 'count');
    assertSame(sessions.leaderTimeMs, model.leaderTimeMs, 'leaderTimeMs');
    assertSame(sessions.bytes, model.bytes, 'bytes');
    assertSame(sessions.bytes <= limits.resultBytes, true, 'within the limit on results');
    assertSame(sessions.nextExpiryInMs, model.nextExpiryInMs, 'nextExpiryInMs');
    assertSame(idsOf(sessions.all()), [...model.open.keys()].join(), 'order of opening');
    assertSame(idsOf(sessions.sessionsWithResults()), model.resultLru.join(), 'LRU order');
    for (const session of sessions.all()) this.#compareSession(session);
  }

  #compareSession(session: SessionState): void {
    const modelSession = this.#model.sessionOf(session.id);
    const { acknowledged, executed } = modelSession;
    assertSame(session.ttlMs, modelSession.ttlMs, 'ttlMs');
    assertSame(session.expiresAtMs, modelSession.usedMs + modelSession.ttlMs, 'expiresAtMs');
    assertSame(session.acknowledged, acknowledged, 'acknowledged');
    assertSame(session.bytes, this.#model.bytesOf(session.id), 'bytes');
    assertSame(session.hasAllResults, ![...executed.values()].includes(undefined), 'hasAllResults');
    const nearExecuted = [...executed.keys()].flatMap((s) => [s - 1, s, s + 1]);
    const last = acknowledged + sessionWindowMax;
    for (const s of new Set([acknowledged, acknowledged + 1, ...nearExecuted, last, last + 1])) {
      assertSame(session.statusOf(s), this.#model.statusOf(session.id, s), `status of ${s}`);
      assertSame(session.resultOf(s), executed.get(s), `result of ${s}`);
    }
  }

  #pickSessionId(index: number): string | undefined {
    // Pick among the last six sessions, because older ones have usually ended.
    const { length } = this.#ids;
    return length === 0 ? undefined : this.#ids[length - 1 - (index % Math.min(length, 6))];
  }
}

const idsOf = (sessions: Iterable<SessionState>): string =>
  [...sessions].map(({ id }) => id).join();

/** Called too often to use `expect`, which would dominate the run time. */
function assertSame(actual: unknown, expected: unknown, label: string): void {
  if (actual !== expected) assert.deepEqual(actual, expected, label);
}

const keyOf = (id: string): SessionKey => parseSessionId(id) as SessionKey;

test(
  'the table behaves like the model under any sequence of operations',
  async () => {
    await fc.assert(
      fc.property(actions(), (history) => {
        const tester = new TableTester();
        for (const action of history) tester.run(action);
      }),
      propertyRuns(911, 400),
    );
    for (const [label, times] of Object.entries(coverage)) {
      expect(times, `occurrences of case "${label}"`).toBeGreaterThan(20);
    }
  },
  propertyTimeoutMs,
);

test(
  'the table still behaves like the model if it is saved and restored at any point',
  async () => {
    await fc.assert(
      fc.property(actions(weighted(2, fc.record({ kind: literal('save') }))), (history) => {
        const tester = new TableTester();
        for (const action of history) tester.run(action);
      }),
      propertyRuns(912, 300),
    );
  },
  propertyTimeoutMs,
);
