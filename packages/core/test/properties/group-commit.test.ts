/** Checks that `GroupCommit` sends messages in order, and only once their records are durable. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { RslError } from '../../src/errors/errors.ts';
import { GroupCommit } from '../../src/engine/group-commit.ts';
import type { Send } from '../../src/paxos/effect.ts';
import type { LogRecord } from '../../src/paxos/log-record.ts';
import type { DurableMessage } from '../../src/paxos/messages.ts';
import type { LogStore } from '../../src/ports/log-store.ts';
import { ballot, batch, phase1a, phase2b } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

type Action =
  | {
      readonly kind: 'add';
      readonly records: number;
      readonly sends: number;
      readonly is2b: boolean;
    }
  | { readonly kind: 'flush' | 'complete' | 'wait' | 'fail' };

const literal = <K extends string>(kind: K) => fc.constant(kind);
const actions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Action> }[]>(
    {
      weight: 8,
      arbitrary: fc.record({
        kind: literal('add'),
        records: fc.nat({ max: 2 }),
        sends: fc.nat({ max: 2 }),
        is2b: fc.boolean(),
      }),
    },
    { weight: 5, arbitrary: fc.record({ kind: literal('flush') }) },
    { weight: 5, arbitrary: fc.record({ kind: literal('complete') }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('wait') }) },
    { weight: 1, arbitrary: fc.record({ kind: literal('fail') }) },
  ),
  { maxLength: 60, size: 'max' },
);

const unused = (): never => {
  throw new Error('this LogStore method should not be called');
};

/** A `GroupCommit` over a fake log whose appends stay pending until a `complete` action. */
class GroupCommitTester {
  readonly #appends: { records: readonly LogRecord[]; done: (error?: RslError) => void }[] = [];
  readonly #appended: LogRecord[] = [];
  readonly #added: LogRecord[] = [];
  /** The number of durable records. */
  #durableCount = 0;
  #lastSendNumber = 0;
  #hasFailed = false;
  readonly failures: RslError[] = [];
  /** Every send in order, with the number of records that must be durable before it is sent. */
  readonly #sends: { readonly number: number; readonly after: number; readonly is2b: boolean }[] =
    [];
  readonly revealed: number[] = [];
  readonly #waiters: { readonly after: number; done: boolean }[] = [];
  readonly #commit: GroupCommit;

  constructor(logQueueBytesMax: number) {
    const log: LogStore = {
      append: (records, done) => {
        this.#appends.push({ records, done });
        this.#appended.push(...records);
      },
      recover: unused,
      read: unused,
      changeStoreId: unused,
      truncate: unused,
      info: unused,
      close: unused,
    };
    const reveal = ({ to, message }: Send<DurableMessage>): void => {
      this.#onRevealed(message.kind === '2b' ? message.through : to);
    };
    this.#commit = new GroupCommit(
      log,
      { logQueueBytesMax },
      reveal,
      (error) => void this.failures.push(error),
    );
  }

  run(action: Action): void {
    if (action.kind === 'add') this.#add(action);
    if (action.kind === 'flush') this.#flush();
    if (action.kind === 'complete') this.#complete();
    if (action.kind === 'wait') {
      const waiter = { after: this.#added.length, done: false };
      this.#waiters.push(waiter);
      this.#commit.whenDurable(() => {
        expect(this.#durableCount, 'durable records').toBeGreaterThanOrEqual(waiter.after);
        expect(waiter.done, 'callback already ran').toBe(false);
        waiter.done = true;
      });
    }
    if (action.kind === 'fail') this.#fail();
  }

  /** Completes all appends and, unless the log has failed, checks that nothing is outstanding. */
  end(): void {
    this.#flush();
    while (this.#appends.length > 0) this.#complete();
    if (this.#hasFailed) return;
    expect(this.#appended).toEqual(this.#added);
    expect(this.#commit.pendingBytes).toBe(0);
    expect(this.#waiters.every((w) => w.done)).toBe(true);
    // A 2b may be omitted if a later one supersedes it. Every other message must be sent.
    const otherSends = this.#sends.filter((entry) => !entry.is2b).map((entry) => entry.number);
    expect(this.revealed.filter((n) => otherSends.includes(n))).toEqual(otherSends);
    const watermarks = this.#sends.filter((entry) => entry.is2b).map((entry) => entry.number);
    if (watermarks.length > 0) expect(this.revealed).toContain(watermarks.at(-1));
  }

  /** Each send is tagged with a number: in `through` for a 2b, and in the recipient otherwise. */
  #add({ records, sends: sendCount, is2b }: Extract<Action, { kind: 'add' }>): void {
    const added = Array.from({ length: records }, (): LogRecord => {
      const slot = this.#added.length + 1;
      const vote = { ballot: ballot(1, 1), value: batch(`v${slot}`) };
      const record = { kind: 'vote', slot, vote } as const;
      this.#added.push(record);
      return record;
    });
    const sends = Array.from({ length: sendCount }, () => {
      this.#lastSendNumber += 1;
      this.#sends.push({ number: this.#lastSendNumber, after: this.#added.length, is2b });
      // All 2b messages go to the same leader, with rising watermarks.
      const message = is2b ? phase2b(ballot(1, 1), this.#lastSendNumber) : phase1a(ballot(1, 1));
      return { to: is2b ? 0 : this.#lastSendNumber, message } as const;
    });
    this.#commit.add(added, sends as Parameters<GroupCommit['add']>[1]);
  }

  #flush(): void {
    this.#commit.flush();
  }

  #complete(): void {
    const append = this.#appends.shift();
    if (append === undefined) return;
    if (!this.#hasFailed) this.#durableCount += append.records.length;
    append.done(this.#hasFailed ? failure : undefined);
  }

  #fail(): void {
    this.#hasFailed = true;
  }

  #onRevealed(number: number): void {
    expect(this.#hasFailed, 'sent after a log failure').toBe(false);
    const send = this.#sends.find((entry) => entry.number === number);
    expect(send?.after ?? Infinity, `send ${number}`).toBeLessThanOrEqual(this.#durableCount);
    // Order holds only within a kind, because a 2b may take the place of an earlier 2b.
    const sameKind = this.revealed.filter((n) => this.#sends[n - 1]?.is2b === send?.is2b);
    expect(sameKind.at(-1) ?? 0, 'previous send of this kind').toBeLessThan(number);
    this.revealed.push(number);
  }
}

const failure = new RslError('RSL_STORAGE_FAILED', 'injected disk failure');

test(
  'sends messages in order, and only once their write and all earlier writes are durable',
  async () => {
    await fc.assert(
      fc.property(actions, fc.constantFrom(1, 1_500, 1e6), (sequence, logQueueBytesMax) => {
        const tester = new GroupCommitTester(logQueueBytesMax);
        for (const action of sequence) tester.run(action);
        tester.end();
      }),
      propertyRuns(721, 1_000),
    );
  },
  propertyTimeoutMs,
);
