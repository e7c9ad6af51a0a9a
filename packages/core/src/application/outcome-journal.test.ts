/** Tests how a replica records what its slots produce, and verifies a replay against the record. */
import { describe, expect, test, vi } from 'vitest';
import { OutcomeCollector } from '../codec/recorded-outcomes.ts';
import type { OutcomesRecord } from '../paxos/log-record.ts';
import type { Releases } from '../ports/state-machine.ts';
import { jsRuntime } from '../system/js-runtime.ts';
import { type JournalOptions, OutcomeJournal, skippedSlotHash as skip } from './outcome-journal.ts';

/** One run of a replica. It appends its records to `log`. */
class Run {
  readonly journal: OutcomeJournal;
  readonly #log: OutcomesRecord[];
  slot = 0;

  constructor(log: OutcomesRecord[], options: JournalOptions = {}) {
    const collector = new OutcomeCollector();
    for (const record of log) collector.add(record);
    const releases: Pick<Releases, 'describeSlotsAfter'> = {
      describeSlotsAfter: (slot) => `what follows ${slot}`,
    };
    const recorded = collector.outcomes;
    this.journal = new OutcomeJournal(releases as Releases, { recorded, ...options });
    this.#log = log;
  }

  execute(...hashes: number[]): this {
    for (const hash of hashes) this.journal.onExecuted((this.slot += 1), hash);
    return this;
  }

  write(): this {
    this.#log.push(...this.journal.take());
    return this;
  }

  with(fields: Pick<Run, 'slot'>): this {
    return Object.assign(this, fields);
  }
}

function logOf(...hashes: number[]): OutcomesRecord[] {
  const log: OutcomesRecord[] = [];
  new Run(log).execute(...hashes).write();
  return log;
}

const mismatch = (slot: number, text = ''): unknown =>
  expect.objectContaining({
    code: 'RSL_REPLAY_MISMATCH',
    slot,
    message: expect.stringContaining(text),
  });

describe('the error of a replay', () => {
  function runOn(runtime: string, log: OutcomesRecord[], options?: JournalOptions): Run {
    vi.spyOn(jsRuntime, 'describe').mockReturnValue(runtime);
    return new Run(log, options);
  }

  const change = (from: string, to: string): string => `ran on ${from}, and now runs on ${to}. `;
  const noChange = /^(?!.*(runtime|runs on)).*Either an external package/;

  test.each(['oldest', 'newest'])('names the runtime of the slot (%s record first)', (first) => {
    const log: OutcomesRecord[] = [];
    runOn('A', log).execute(1).write().execute(2).write();
    runOn('B', log).execute(1, 2, 3).write();
    runOn('A', log).execute(1, 2, 3, 4).write();
    if (first === 'newest') log.reverse();
    expect(() => runOn('B', log).execute(1, 9)).toThrow(change('A', 'B'));
    expect(() => runOn('A', log).execute(1, 2, 9)).toThrow(change('B', 'A'));
    expect(() => runOn('C', log).execute(1, 2, 3, 9)).toThrow(change('A', 'C'));
    expect(() => runOn('B', log).execute(1, 2, 9)).toThrow(noChange);
    expect(() => runOn('A', log).execute(1, 2, 3, 9)).toThrow(noChange);
  });

  test('names the original runtime of a slot before an accepted mismatch', () => {
    const log: OutcomesRecord[] = [];
    runOn('A', log).execute(5, 2).write();
    runOn('B', log, { acceptMismatchAt: 2 }).execute(5, 9).write();
    expect(() => runOn('C', log).execute(8)).toThrow(change('A', 'C'));
    expect(() => runOn('C', log).execute(5, 8)).toThrow(change('B', 'C'));
  });
});

describe('a replay', () => {
  test('with the same outcomes is verified, and records only new slots', () => {
    const log = logOf(0, -5, 30);
    const { journal } = new Run(log).execute(0, -5, 30);
    expect(journal).toMatchObject({ verifiedSlots: 3, recordedThrough: 3, hasPending: false });
    new Run(log).execute(0, -5, 30, 40).write();
    expect(() => new Run(log).execute(0, -5, 30, 41)).toThrow(mismatch(4));
  });

  test.each([0, 21])('is refused at the first slot with other outcomes (%i)', (hash) => {
    const run = new Run(logOf(10, 20, 30)).execute(10);
    expect(() => run.execute(hash)).toThrow(mismatch(2, 'ran what follows 1'));
    expect(run.journal.hasPending).toBe(false);
  });

  test('fills the gaps in the record, and still verifies the slots after them', () => {
    const log = logOf(10);
    new Run(log).with({ slot: 3 }).execute(40).write();
    expect(() => new Run(log).execute(10, 20, 30, 41)).toThrow(mismatch(4));
    expect(new Run(log).execute(10, 20, 30, 40).write().journal.verifiedSlots).toBe(2);
    expect(() => new Run(log).execute(10, 20, 31)).toThrow(mismatch(3));
  });
});

describe('a new skip', () => {
  test('needs the override of exactly the first slot that contradicts the record', () => {
    const check = (slots: number[], acceptMismatchAt?: number) => () =>
      new Run(logOf(10, 20, skip, 40), { acceptMismatchAt }).journal.checkNotExecuted(slots);
    for (const other of [undefined, 1, 4])
      expect(check([4, 2], other)).toThrow(/executed slot 2\..*through 4\./);
    expect(check([4, 2], 2)).not.toThrow();
    expect(check([3, 5])).not.toThrow();
  });

  test('needs the override in a gap of the record too', () => {
    const log = logOf(10);
    new Run(log).with({ slot: 2 }).execute(30).write();
    expect(() => new Run(log).journal.checkNotExecuted([2])).toThrow('executed slot 2');
    expect(() => new Run(log, { acceptMismatchAt: 2 }).execute(10, skip, 31)).not.toThrow();
  });
});

test.each([
  ['outcomes', 3],
  ['state', 2],
] as const)('offline, a divergence of %s makes slot %i unverifiable', (subject, slot) => {
  const options = { divergence: { suspectAfter: 1, slot: 4, subject }, isOffline: true };
  const replay = (acceptMismatchAt?: number) => () =>
    new Run(logOf(10, 20), { ...options, acceptMismatchAt }).execute(10, 20, 30, 40);
  expect(replay()).toThrow(mismatch(slot, 'cannot be verified'));
  expect(replay(slot)).not.toThrow();
});

describe('a new record', () => {
  test('starts after skipping a slot, and is verified in turn', () => {
    const [log, after] = [logOf(10, 20, 30), [10, skip, 31]];
    expect(() => new Run(log).execute(...after)).toThrow(mismatch(2, 'acceptMismatchAt: 2'));
    new Run(log, { acceptMismatchAt: 2 }).execute(...after).write();
    expect(new Run(log).execute(...after).journal.verifiedSlots).toBe(3);
    expect(() => new Run(log).execute(...after.with(2, 30))).toThrow(mismatch(3));
    expect(() => new Run(log).execute(11)).toThrow(mismatch(1));
  });

  test('starts again if an earlier slot is then skipped too', () => {
    const log = logOf(10, 20, 30);
    new Run(log, { acceptMismatchAt: 2 }).execute(10, skip, 31).write();
    new Run(log, { acceptMismatchAt: 1 }).execute(skip, skip, 32).write();
    expect(new Run(log).execute(skip, skip, 32).journal.verifiedSlots).toBe(3);
  });

  test('starts at an accepted mismatch, which the next start need not accept', () => {
    const log = logOf(10, 20, 30);
    const accepted: number[] = [];
    const onMismatchAccepted = ({ slot }: { slot: number }) => void accepted.push(slot);
    const options = { acceptMismatchAt: 2, onMismatchAccepted };
    expect(() => new Run(log, options).execute(11)).toThrow(mismatch(1));
    expect(() => new Run(log, options).execute(10, 20, 31)).toThrow(mismatch(3));
    new Run(log, options).execute(10, 21, 31).write();
    expect(accepted).toEqual([2]);
    expect(new Run(log).execute(10, 21, 31).journal.verifiedSlots).toBe(3);
    expect(() => new Run(log).execute(10, 20)).toThrow(mismatch(2));
  });

  test('supersedes the old one even after the log is truncated', () => {
    // The second run stops early. If its record went with slot 1, the old one would apply again.
    const log = logOf(10, 20, 30);
    const second = new Run(log);
    second.journal.discard();
    second.execute(11).write();
    const truncated = log.filter(({ slot }) => slot >= 3);
    new Run(truncated).with({ slot: 2 }).execute(31).write();
    expect(() => new Run(truncated).with({ slot: 2 }).execute(30)).toThrow(mismatch(3));
  });
});

test('bounds the size and the number of pending records, and keeps the newest', () => {
  const log: OutcomesRecord[] = [];
  const run = new Run(log);
  while (run.slot < 260 * 1_024) run.execute(10);
  run.write();
  expect(log).toHaveLength(256);
  expect(new Set(log.map(({ bytes }) => bytes.length))).toEqual(
    new Set([13 + jsRuntime.describe().length + 4 * 1_024]),
  );
  expect(log.at(-1)?.slot).toBe(run.slot);
});

test('refuses to skip an unrecorded slot before the one in which the process ended', () => {
  const journal = new OutcomeJournal({ watchdog: { unfinished: { slot: 5 } } } as Releases);
  expect(() => journal.checkNotExecuted([4, 5])).toThrow('has executed slot 4');
  expect(() => journal.checkNotExecuted([5])).not.toThrow();
});
