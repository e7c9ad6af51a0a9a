/** Compares streams of executed slots with a model of the executed history. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { DigestMachine } from '@rsl/testing';
import type { ExecutedSlot } from '../../src/api/api.ts';
import { sealBatch } from '../../src/codec/batch.ts';
import { encodeSubBatch } from '../../src/codec/sub-batch.ts';
import { StateMachineRunner } from '../../src/application/state-machine-runner.ts';
import { streamExecutedSlots } from '../../src/application/executed-stream.ts';
import { ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { systemClock } from '../../src/system/system-clock.ts';
import { defaultLimits } from '../../src/limits.ts';
import { noOp, type Value } from '../../src/paxos/value.ts';
import { ballot } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

type Step =
  /** `round` is relative to the highest round so far. A negative value makes the batch void. */
  | { readonly kind: 'execute'; readonly round: number; readonly sizes: readonly number[] }
  | { readonly kind: 'no-op' }
  | { readonly kind: 'skip'; readonly sizes: readonly number[] }
  | { readonly kind: 'open'; readonly from: number }
  | { readonly kind: 'read'; readonly streamIndex: number; readonly count: number };

const literal = <K extends string>(kind: K) => fc.constant(kind);
const sizes = fc.array(fc.nat({ max: 600 }), { maxLength: 4 });
const step = fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Step> }[]>(
  {
    weight: 8,
    arbitrary: fc.record({
      kind: literal('execute'),
      round: fc.integer({ min: -1, max: 1 }),
      sizes,
    }),
  },
  { weight: 1, arbitrary: fc.record({ kind: literal('no-op') }) },
  { weight: 1, arbitrary: fc.record({ kind: literal('skip'), sizes }) },
  {
    weight: 2,
    arbitrary: fc.record({ kind: literal('open'), from: fc.integer({ min: 1, max: 40 }) }),
  },
  {
    weight: 6,
    arbitrary: fc.record({
      kind: literal('read'),
      streamIndex: fc.nat({ max: 9 }),
      count: fc.nat({ max: 9 }),
    }),
  },
);
const steps = fc.array(step, { maxLength: 60, size: 'max' });

/** How often each case occurred, to prove that the generated runs cover all of them. */
const coverage = { read: 0, behind: 0, waited: 0, empty: 0 };

/** Executes slots, records what streams should yield, and checks the open streams. */
class StreamTester {
  readonly #runner: StateMachineRunner;
  readonly #model: { slot: number; timeMs: number; commands: string[] }[] = [];
  readonly #slotBytes: number[] = [];
  readonly #streamBytesMax: number;
  readonly #streams: { stream: AsyncGenerator<ExecutedSlot<string>>; next: number }[] = [];
  #round = 0;
  #timeMs = 0;

  constructor(streamBytesMax: number) {
    this.#streamBytesMax = streamBytesMax;
    const proposals = new ProposalQueue({ self: 1, runId: 7, limits: defaultLimits });
    const limits = { streamBytesMax, pendingCallsMax: 100 };
    this.#runner = new StateMachineRunner(new DigestMachine(), 1, proposals, {
      limits,
    });
  }

  async run(action: Step): Promise<void> {
    switch (action.kind) {
      case 'execute':
        return this.#executeBatch(this.#round + action.round, action.sizes);
      case 'skip':
        this.#runner.skippedSlots.add(this.#model.length + 1);
        return this.#executeBatch(this.#round, action.sizes);
      case 'no-op':
        return this.#execute(noOp, []);
      case 'open':
        return this.#open(action.from);
      case 'read':
        return this.#read(action.streamIndex, action.count);
    }
  }

  /** Closes the source and checks that every open stream ends without an error. */
  async end(): Promise<void> {
    this.#runner.executedSlots.close(undefined);
    for (const { stream } of this.#streams) {
      expect(await stream.next()).toEqual({ done: true, value: undefined });
    }
  }

  #executeBatch(requestedRound: number, commandSizes: readonly number[]): void {
    const round = Math.max(1, requestedRound);
    const slot = this.#model.length + 1;
    const commands = commandSizes.map((size, i) => `${slot}.${i}`.padEnd(size, '.'));
    const header = { origin: 9, runId: 1, firstSequence: 1 };
    const subBatches =
      commandSizes.length === 0 ? [] : [encodeSubBatch(header, commands.map(bytesOf))];
    const isVoid = round < this.#round;
    if (!isVoid) this.#timeMs += 10;
    this.#round = Math.max(this.#round, round);
    const executed = isVoid || this.#runner.skippedSlots.has(slot) ? [] : commands;
    this.#execute(sealBatch(this.#timeMs, ballot(round, 1), subBatches), executed);
  }

  #execute(value: Value, commands: string[]): void {
    const slot = this.#model.length + 1;
    this.#runner.execute(slot, value, true);
    this.#model.push({ slot, timeMs: this.#timeMs, commands });
    this.#slotBytes.push(256 + (commands.length > 0 ? value.bytes.length : 0));
  }

  #open(from: number): void {
    const options = { clock: systemClock, decode: textOf, from, signal: undefined };
    const stream = streamExecutedSlots(this.#runner.executedSlots, options);
    this.#streams.push({ stream, next: from });
  }

  /** The oldest slot retained within `streamBytesMax`. The newest slot is always retained. */
  get #firstSlot(): number {
    let first = Math.max(1, this.#slotBytes.length);
    let bytes = this.#slotBytes[first - 1] ?? 0;
    while (first > 1 && bytes + (this.#slotBytes[first - 2] ?? 0) <= this.#streamBytesMax) {
      first -= 1;
      bytes += this.#slotBytes[first - 1] ?? 0;
    }
    return first;
  }

  async #read(streamIndex: number, count: number): Promise<void> {
    const index = streamIndex % Math.max(1, this.#streams.length);
    const reader = this.#streams[index];
    for (let i = 0; reader !== undefined && i < count; i += 1) {
      if (reader.next > this.#model.length) {
        coverage.waited += 1;
        return;
      }
      if (reader.next < this.#firstSlot) {
        coverage.behind += 1;
        this.#streams.splice(index, 1);
        const { next: slot } = reader;
        const firstSlot = this.#firstSlot;
        return expect(reader.stream.next()).rejects.toMatchObject({ slot, firstSlot });
      }
      const { value } = await reader.stream.next();
      expect(value).toEqual(this.#model[reader.next - 1]);
      reader.next += 1;
      coverage.read += 1;
      if (value?.commands.length === 0) coverage.empty += 1;
    }
  }
}

const bytesOf = (text: string): Uint8Array => Buffer.from(text);
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString();

test(
  'a stream yields exactly the executed slots, or fails once it has fallen too far behind',
  async () => {
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 1, max: 6_000 }), steps, async (bytesMax, sequence) => {
        const tester = new StreamTester(bytesMax);
        for (const nextStep of sequence) await tester.run(nextStep);
        await tester.end();
      }),
      propertyRuns(941, 250),
    );
    for (const [name, times] of Object.entries(coverage)) {
      expect(times, `occurrences of case "${name}"`).toBeGreaterThan(20);
    }
  },
  propertyTimeoutMs,
);
