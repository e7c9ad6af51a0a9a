/** Compares `ProposalQueue` with a plain list of commands. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { ResultListener } from '../../src/api/api.ts';
import { checkSubBatch } from '../../src/codec/sub-batch.ts';
import type { RslError } from '../../src/errors/errors.ts';
import { deadlineError, ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { defaultLimits } from '../../src/limits.ts';
import { ballot } from '../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from './runs.ts';

const limits = {
  ...defaultLimits,
  pendingCommandsMax: 3_000,
  pendingBytesMax: 20_000,
  commandBytesMax: 500,
};
const runId = 5;

type Action =
  | {
      readonly kind: 'add';
      readonly sizes: readonly number[];
      readonly deadlineMs: number;
      readonly client: string | undefined;
    }
  | {
      readonly kind: 'take';
      readonly round: number;
      readonly commands: number;
      readonly bytes: number;
    }
  | { readonly kind: 'resolve' | 'cancel'; readonly index: number }
  | { readonly kind: 'requeue'; readonly round: number }
  | { readonly kind: 'expire'; readonly ms: number };

const literal = <K extends string>(kind: K) => fc.constant(kind);
const size = fc.oneof(
  { weight: 9, arbitrary: fc.nat({ max: 40 }) },
  { weight: 1, arbitrary: fc.nat({ max: 600 }) },
);
const sizes = fc.oneof(
  { weight: 9, arbitrary: fc.array(size, { minLength: 1, maxLength: 8 }) },
  // More commands than the ring's initial capacity.
  { weight: 1, arbitrary: fc.constant(new Array<number>(1_100).fill(3)) },
);
const client = fc.constantFrom(undefined, undefined, 'a', 'b', 'c');
const round = fc.integer({ min: 1, max: 6 });
const index = fc.nat({ max: 3_000 });
const actions = fc.array(
  fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<Action> }[]>(
    {
      weight: 5,
      arbitrary: fc.record({
        kind: literal('add'),
        sizes,
        deadlineMs: fc.nat({ max: 900 }),
        client,
      }),
    },
    {
      weight: 6,
      arbitrary: fc.record({
        kind: literal('take'),
        round,
        commands: fc.integer({ min: 1, max: 300 }),
        bytes: fc.integer({ min: 1, max: 900 }),
      }),
    },
    { weight: 6, arbitrary: fc.record({ kind: literal('resolve'), index }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('cancel'), index }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('requeue'), round }) },
    { weight: 2, arbitrary: fc.record({ kind: literal('expire'), ms: fc.nat({ max: 300 }) }) },
  ),
  { maxLength: 60, size: 'max' },
);

interface Command {
  readonly sequence: number;
  readonly client: string | undefined;
  readonly bytes: number;
  readonly deadlineMs: number;
  state: 'queued' | 'sent' | 'done';
  /** The round of the ballot in which the command was last sent; 0 if it was never sent. */
  round: number;
  expectedOutcome: string | undefined;
  reportedOutcome: string | undefined;
}

/** Applies each action to the queue and to the model, and compares the results. */
class QueueTester {
  readonly #proposals = new ProposalQueue({ self: 3, runId, limits });
  readonly #commands: Command[] = [];
  #nowMs = 0;
  #highestRound = 1;

  run(action: Action): void {
    if (action.kind === 'add')
      this.#add(action.sizes, this.#nowMs + action.deadlineMs, action.client);
    if (action.kind === 'take') this.#take(action);
    if (action.kind === 'resolve') this.#resolve(action.index);
    if (action.kind === 'cancel') {
      const command = this.#commands[action.index % Math.max(1, this.#commands.length)];
      if (command === undefined) return;
      this.#proposals.pending.cancel(command.sequence, 'canceled by the test');
      this.#settle(command, abortOutcomeOf(command));
    }
    if (action.kind === 'requeue') {
      this.#proposals.abandonOlderBallots(ballot(action.round, 1));
      for (const c of this.#commands) {
        if (c.state === 'sent' && c.round < action.round) c.state = 'queued';
      }
    }
    if (action.kind === 'expire') {
      this.#nowMs += action.ms;
      this.#proposals.pending.expire(this.#nowMs, deadlineError);
      for (const c of this.#commands) {
        if (c.deadlineMs <= this.#nowMs) this.#settle(c, abortOutcomeOf(c));
      }
    }
    this.#compare();
  }

  close(): void {
    this.#proposals.pending.rejectEach((mayExecute) => deadlineError(mayExecute));
    for (const c of this.#commands) this.#settle(c, abortOutcomeOf(c));
    this.#compare();
  }

  #add(bytes: readonly number[], deadlineMs: number, client: string | undefined): void {
    const pending = this.#commands.filter((c) => c.state !== 'done');
    const first = this.#commands.length + 1;
    const own = pending.filter((c) => c.client === client);
    const span = first + bytes.length - (pending[0]?.sequence ?? first);
    const addedBytes = bytes.reduce((sum, n) => sum + n, 0);
    /** The largest part of a limit that `commands` and the new ones take. */
    const shareOf = (commands: readonly Command[]): number =>
      Math.max(
        (commands.length + bytes.length) / limits.pendingCommandsMax,
        commands.reduce((sum, c) => sum + c.bytes, addedBytes) / limits.pendingBytesMax,
      );
    const reserve = shareOf(own) <= 1 / 64 ? 1 / 4 : 0;
    const isFull =
      shareOf(pending) > 1 + reserve || span > (4 + reserve) * limits.pendingCommandsMax;
    const code = bytes.some((n) => n > limits.commandBytesMax)
      ? 'RSL_COMMAND_TOO_LARGE'
      : isFull
        ? 'RSL_OVERLOADED'
        : undefined;
    const sink: ResultListener = {
      result: (i) => this.#onOutcome(first + i, 'result'),
      error: (i, error: RslError) => this.#onOutcome(first + i, error.outcome),
    };
    const commands = bytes.map((n) => new Uint8Array(n));
    const add = () => this.#proposals.add(commands, sink, deadlineMs, { client });
    if (code !== undefined) {
      expect(add).toThrowError(expect.objectContaining({ code }) as Error);
      return;
    }
    assert.equal(add(), first);
    for (const [i, n] of bytes.entries()) {
      const outcomes = { expectedOutcome: undefined, reportedOutcome: undefined };
      this.#commands.push({
        sequence: first + i,
        client,
        bytes: n,
        deadlineMs,
        state: 'queued',
        round: 0,
        ...outcomes,
      });
    }
  }

  #onOutcome(sequence: number, outcome: string): void {
    const command = this.#commands[sequence - 1] as Command;
    assert.equal(command.reportedOutcome, undefined, `command ${sequence} was settled twice`);
    command.reportedOutcome = outcome;
  }

  /** The ballots in which a replica sends never decrease. */
  #take({
    round,
    commands: commandsMax,
    bytes: bytesMax,
  }: Extract<Action, { kind: 'take' }>): void {
    this.#highestRound = Math.max(this.#highestRound, round);
    const subBatch = this.#proposals.takeSubBatch(
      ballot(this.#highestRound, 1),
      commandsMax,
      bytesMax,
    );
    const queued = this.#commands.filter((c) => c.state === 'queued');
    if (subBatch === undefined) {
      assert.deepEqual(queued, []);
      return;
    }
    const header = checkSubBatch(subBatch);
    // Sources take turns, and each keeps its order.
    const { client } = this.#commands[header.firstSequence - 1] as Command;
    const firstSequence = queued.find((c) => c.client === client)?.sequence;
    expect(header).toMatchObject({ origin: 3, runId, firstSequence });
    expect(header.count).toBeGreaterThan(0);
    expect(header.count).toBeLessThanOrEqual(commandsMax);
    if (header.count > 1) expect(header.bytes).toBeLessThanOrEqual(bytesMax + 64);
    for (let i = 0; i < header.count; i += 1) {
      const command = this.#commands[header.firstSequence - 1 + i] as Command;
      assert.equal(command.state, 'queued', `${command.sequence}`);
      assert.equal(command.client, client);
      command.state = 'sent';
      command.round = this.#highestRound;
    }
  }

  /** Executes a command that was sent, even if its caller has stopped waiting. */
  #resolve(sentIndex: number): void {
    const sent = this.#commands.filter((c) => c.round > 0);
    const command = sent[sentIndex % Math.max(1, sent.length)];
    if (command === undefined || command.state === 'queued') return;
    assert.equal(this.#proposals.pending.isPending(command.sequence), command.state !== 'done');
    this.#proposals.pending.resolve(command.sequence, new Uint8Array(0));
    this.#settle(command, 'result');
  }

  #settle(command: Command, outcome: string): void {
    if (command.state === 'done') return;
    command.state = 'done';
    command.expectedOutcome = outcome;
  }

  #compare(): void {
    const mismatch = this.#commands.find((c) => c.reportedOutcome !== c.expectedOutcome);
    assert.equal(mismatch, undefined, 'a caller did not receive the expected outcome');
    const pending = this.#commands.filter((c) => c.state !== 'done');
    assert.equal(this.#proposals.pending.count, pending.length);
    assert.equal(
      this.#proposals.pending.queuedCount,
      pending.filter((c) => c.state === 'queued').length,
    );
    assert.equal(
      this.#proposals.pending.bytes,
      pending.reduce((sum, c) => sum + c.bytes, 0),
    );
  }
}

const abortOutcomeOf = ({ state }: Command): string =>
  state === 'sent' ? 'unknown' : 'not-executed';

test(
  'the queue behaves like a list of commands and reports each outcome exactly once',
  async () => {
    await fc.assert(
      fc.property(actions, (history) => {
        const tester = new QueueTester();
        for (const action of history) tester.run(action);
        tester.close();
      }),
      propertyRuns(711, 120),
    );
  },
  propertyTimeoutMs,
);
