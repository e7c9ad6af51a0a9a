/** Compares the execution of slots that use sessions with a reference model, also on replay. */
import assert from 'node:assert/strict';
import * as fc from 'fast-check';
import { expect, test, vi } from 'vitest';
import { sealBatch } from '../../../src/codec/batch.ts';
import { encodeSubBatch } from '../../../src/codec/sub-batch.ts';
import {
  type RunnerOptions,
  StateMachineRunner,
} from '../../../src/application/state-machine-runner.ts';
import { streamExecutedSlots } from '../../../src/application/executed-stream.ts';
import { controlMarker } from '../../../src/proposals/proposal-ring.ts';
import { ProposalQueue } from '../../../src/proposals/proposal-queue.ts';
import { systemClock as clock } from '../../../src/system/system-clock.ts';
import { defaultLimits } from '../../../src/limits.ts';
import { noOp, type Value } from '../../../src/paxos/value.ts';
import type {
  Batch,
  BatchResults,
  SlotContext,
  StateMachine,
} from '../../../src/ports/state-machine.ts';
import { decodeSessionKey, encodeControl } from '../../../src/sessions/control.ts';
import { sessionCapacityOf, sessionLimits } from '../../../src/sessions/session-limits.ts';
import { sessionIdOf, parseSessionId, type SessionKey } from '../../../src/sessions/session-key.ts';
import { encodeSessions } from '@rsl/fixtures/core/encode-sessions.ts';
import { ballot } from '../../paxos/fixture.ts';
import { propertyTimeoutMs, propertyRuns } from '../../properties/runs.ts';
import {
  type ModelSubBatch,
  SlotModel,
  type ModelSlot,
  type ModelControlCommand,
} from '../../properties/slot-model.ts';
import { trustedThrough } from '../../stored-state-fixture.ts';

// Limits that a short run reaches.
vi.mock('../../../src/sessions/session-limits.ts', async (importOriginal) => ({
  ...(await importOriginal<object>()),
  sessionLimits: {
    sessionWindowMax: 20,
    sessionResultBytesMax: 1_800,
    sessionTtlMsMin: 10,
    sessionTtlMsMax: 200,
  },
  sessionCapacityOf: () => ({ sessions: 5, resultBytes: 4_000 }),
}));

const limits = { ...sessionLimits, ...sessionCapacityOf(/* unused */ 0) };

/** Selects one of the last five sessions opened. 6 selects a session that never existed. */
type SessionIndex = number;
/** `acknowledge` is how many more sequences the client acknowledges with the sub-batch. */
type SubBatchSpec =
  | { readonly kind: 'plain'; readonly count: number }
  | { readonly kind: 'open'; readonly ttlMs: number }
  | { readonly kind: 'close'; readonly sessionIndex: SessionIndex }
  | {
      readonly kind: 'keep-alive';
      readonly sessionIndex: SessionIndex;
      readonly acknowledge: number;
    }
  | {
      readonly kind: 'session';
      readonly sessionIndex: SessionIndex;
      /** The first sequence, relative to the acknowledged one. */
      readonly from: number;
      readonly acknowledge: number;
      readonly sizes: readonly number[];
    };
interface SlotSpec {
  /** Relative to the highest round so far. A negative value makes the batch void. */
  readonly round: number;
  readonly ms: number;
  readonly leaderTimeMs: number;
  readonly isNoOp: boolean;
  /** A local sub-batch is proposed through replica 1, so its outcomes are reported there. */
  readonly subBatchSpecs: readonly { readonly isLocal: boolean; readonly spec: SubBatchSpec }[];
}

const literal = <K extends string>(kind: K) => fc.constant(kind);
const sessionIndex = fc.nat({ max: 6 });
const acknowledge = fc.oneof(
  { weight: 5, arbitrary: fc.constant(0) },
  { weight: 3, arbitrary: fc.nat({ max: 8 }) },
);
const size = fc.oneof(
  { weight: 8, arbitrary: fc.nat({ max: 40 }) },
  { weight: 1, arbitrary: fc.nat({ max: 800 }) },
);
const sessionSubBatch = fc.record({
  kind: literal('session'),
  sessionIndex,
  acknowledge,
  from: fc.integer({ min: -2, max: 24 }),
  sizes: fc.array(size, { minLength: 1, maxLength: 4 }),
});
const subBatchSpec = fc.oneof<{ weight: number; arbitrary: fc.Arbitrary<SubBatchSpec> }[]>(
  { weight: 9, arbitrary: sessionSubBatch },
  { weight: 2, arbitrary: fc.record({ kind: literal('plain'), count: fc.nat({ max: 3 }) }) },
  { weight: 3, arbitrary: fc.record({ kind: literal('open'), ttlMs: fc.nat({ max: 300 }) }) },
  { weight: 1, arbitrary: fc.record({ kind: literal('close'), sessionIndex }) },
  { weight: 2, arbitrary: fc.record({ kind: literal('keep-alive'), sessionIndex, acknowledge }) },
);
const slotSpec: fc.Arbitrary<SlotSpec> = fc.record({
  round: fc.oneof(
    { weight: 9, arbitrary: fc.constant(0) },
    { weight: 2, arbitrary: fc.integer({ min: -1, max: 1 }) },
  ),
  ms: fc.integer({ min: -10, max: 80 }),
  leaderTimeMs: fc.nat({ max: 80 }),
  isNoOp: fc.nat({ max: 9 }).map((n) => n === 0),
  subBatchSpecs: fc.array(fc.record({ isLocal: fc.boolean(), spec: subBatchSpec }), {
    maxLength: 6,
  }),
});
const slotSpecs = fc.array(slotSpec, { maxLength: 40, size: 'max' });

/** The result of the command `name/size` is at least `size` bytes long. */
const resultOf = (command: string): string =>
  `did ${command}`.padEnd(Number(command.split('/')[1] ?? 0), '.');

class RecordingMachine implements StateMachine {
  readonly executed: string[] = [];
  readonly sessionIds: (string | undefined)[] = [];
  readonly ended: string[] = [];
  readonly slots = new Set<number>();

  execute(batch: Batch, results: BatchResults): void {
    this.slots.add(batch.slot);
    for (let i = 0; i < batch.count; i += 1) {
      const text = Buffer.from(batch.bytes.subarray(batch.start(i), batch.end(i))).toString();
      this.executed.push(text);
      this.sessionIds.push(batch.session(i));
      results.push(results.isWanted(i) ? Buffer.from(resultOf(text)) : new Uint8Array(0));
    }
  }

  sessionEnded(id: string, { slot, timeMs }: SlotContext): void {
    this.ended.push(`${id} at ${slot} ${timeMs}`);
  }

  save(): Uint8Array[] {
    return [];
  }

  async load(): Promise<void> {}
}

interface TestReplica {
  readonly machine: RecordingMachine;
  readonly proposals: ProposalQueue;
  readonly runner: StateMachineRunner;
}

function createReplica(self: number, options: RunnerOptions = {}): TestReplica {
  const machine = new RecordingMachine();
  const proposals = new ProposalQueue({ self, runId: 7, limits: defaultLimits });
  return { machine, proposals, runner: new StateMachineRunner(machine, self, proposals, options) };
}

/** How often each case occurred, to prove that the generated runs cover all of them. */
const coverage = { reported: 0, resultGone: 0, void: 0, ended: 0 };

/** Builds a log slot by slot and executes it on two replicas and on the model. */
class History {
  readonly model = new SlotModel(limits, resultOf);
  /** The replica through which local sub-batches are proposed. */
  readonly local = createReplica(1);
  readonly remote = createReplica(2);
  readonly values: Value[] = [];
  #round = 2;
  #plainCount = 0;
  #remoteSequence = 0;
  #reported: (string | undefined)[] = [];

  run({ round, ms, leaderTimeMs, isNoOp, subBatchSpecs }: SlotSpec): void {
    const slot = this.values.length + 1;
    const batchBallot = ballot(Math.max(1, this.#round + round), 1);
    this.#round = Math.max(this.#round, batchBallot.round);
    const stampMs = Math.max(0, this.model.timeMs + ms);
    const modelSubBatches = isNoOp
      ? []
      : subBatchSpecs.map(({ spec }) => this.#toModelSubBatch(spec));
    this.#reported = [];
    const subBatches: Uint8Array[] = [];
    for (const [i, modelSubBatch] of modelSubBatches.entries()) {
      if (lengthOf(modelSubBatch) > 0)
        subBatches.push(
          this.#encodeSubBatch(modelSubBatch, subBatchSpecs[i]?.isLocal === true, batchBallot),
        );
    }
    const value = isNoOp ? noOp : sealBatch(stampMs, batchBallot, subBatches, leaderTimeMs);
    this.values.push(value);
    for (const { runner } of [this.local, this.remote]) runner.execute(slot, value, true);
    const isLocalCommand = modelSubBatches.flatMap((modelSubBatch, i) =>
      new Array<boolean>(lengthOf(modelSubBatch)).fill(subBatchSpecs[i]?.isLocal === true),
    );
    const modelSlot = {
      slot,
      ballot: batchBallot,
      leaderTimeMs,
      stampMs,
      subBatches: modelSubBatches,
    };
    const outcomes = isNoOp ? undefined : this.model.run(modelSlot);
    if (outcomes === undefined && !isNoOp) coverage.void += 1;
    // A void batch reports no outcomes.
    this.#compare(
      outcomes?.filter((_, i) => isLocalCommand[i]) ?? this.#reported.map(() => undefined),
    );
  }

  #compare(expected: readonly (string | undefined)[]): void {
    coverage.reported += expected.length;
    coverage.resultGone += expected.filter((s) => s === 'RSL_RESULT_GONE').length;
    assert.deepEqual(this.#reported, expected, 'outcomes reported to callers');
    assert.deepEqual(this.local.machine.executed, this.model.executed);
    assert.deepEqual(this.local.machine.ended, this.model.ended);
    assert.deepEqual(this.remote.machine, this.local.machine);
    assert.equal(sessionsHexOf(this.remote), sessionsHexOf(this.local));
    assert.deepEqual(
      [...this.local.runner.sessions.all()].map(({ id }) => id),
      [...this.model.sessions.open.keys()],
    );
    assert.equal(this.local.runner.timeMs, this.model.timeMs);
    assert.equal(this.local.runner.sessions.bytes, this.model.sessions.bytes);
  }

  #toModelSubBatch(spec: SubBatchSpec): ModelSubBatch {
    if (spec.kind === 'plain') {
      return {
        kind: 'plain',
        commands: Array.from({ length: spec.count }, () => this.#nextPlainCommand(20)),
      };
    }
    if (spec.kind === 'open') return { kind: 'control', controls: [spec] };
    const id = this.#idOf(spec.sessionIndex);
    if (spec.kind === 'close') return { kind: 'control', controls: [{ kind: 'close', id }] };
    const session = this.model.sessions.open.get(id);
    const acknowledged = (session?.acknowledged ?? 0) + spec.acknowledge;
    if (spec.kind === 'keep-alive')
      return { kind: 'control', controls: [{ kind: 'keep-alive', id, acknowledged }] };
    const first = Math.max(1, acknowledged + spec.from);
    // Each command names its session and sequence, so that a second execution is detectable.
    const commands = spec.sizes.map((bytes, i) => `${id}:${first + i}/${bytes}`);
    return { kind: 'session', id, first, acknowledged, commands };
  }

  #nextPlainCommand(bytes: number): string {
    this.#plainCount += 1;
    return `plain ${this.#plainCount}/${bytes}`;
  }

  #idOf(index: SessionIndex): string {
    const { ids } = this.model;
    if (index === 6 || ids.length === 0) return '900.3';
    return ids[ids.length - 1 - (index % Math.min(5, ids.length))] as string;
  }

  #encodeSubBatch(
    modelSubBatch: ModelSubBatch,
    isLocal: boolean,
    batchBallot: ModelSlot['ballot'],
  ): Uint8Array {
    const commands =
      modelSubBatch.kind === 'control'
        ? modelSubBatch.controls.map((control) => encodeControl(controlOf(control)))
        : modelSubBatch.commands.map((text) => Buffer.from(text));
    if (!isLocal) {
      this.#remoteSequence += 100;
      return encodeSubBatch(
        {
          origin: 9,
          runId: 7,
          firstSequence: this.#remoteSequence,
          ...headerFieldsOf(modelSubBatch),
        },
        commands,
      );
    }
    const reported = this.#reported;
    const from = reported.length;
    for (let i = 0; i < commands.length; i += 1) reported.push(undefined);
    const report = (i: number, text: string): void => {
      assert.equal(reported[from + i], undefined, 'an outcome was reported twice');
      reported[from + i] = text;
    };
    const isOpen = modelSubBatch.kind === 'control' && modelSubBatch.controls[0]?.kind === 'open';
    const textOf = (bytes: Uint8Array): string =>
      isOpen ? sessionIdOf(decodeSessionKey(bytes)) : Buffer.from(bytes).toString();
    const sink = {
      result: (i: number, bytes: Uint8Array): void => report(i, textOf(bytes)),
      error: (i: number, { code }: { code: string }): void => report(i, code),
    };
    const { session } = headerFieldsOf(modelSubBatch);
    const sessionOrMarker = modelSubBatch.kind === 'control' ? controlMarker : session;
    const { proposals } = this.local;
    const tag = { session: sessionOrMarker, firstSessionSequence: session?.firstSequence } as const;
    proposals.add(commands, sink, 1e9, tag);
    return proposals.takeSubBatch(batchBallot, commands.length, 1e6) as Uint8Array;
  }
}

const lengthOf = (modelSubBatch: ModelSubBatch): number =>
  modelSubBatch.kind === 'control' ? modelSubBatch.controls.length : modelSubBatch.commands.length;
const keyOf = (id: string): SessionKey => parseSessionId(id) as SessionKey;

function headerFieldsOf(modelSubBatch: ModelSubBatch) {
  if (modelSubBatch.kind === 'plain') return {};
  if (modelSubBatch.kind === 'control') return { isControl: true };
  const { acknowledged, first, id } = modelSubBatch;
  return { session: { ...keyOf(id), firstSequence: first, acknowledged } };
}

function controlOf(control: ModelControlCommand): Parameters<typeof encodeControl>[0] {
  if (control.kind === 'open') return control;
  const { id, ...rest } = control;
  return { ...rest, key: keyOf(id) } as Parameters<typeof encodeControl>[0];
}

const sessionsHexOf = ({ runner }: TestReplica): string =>
  Buffer.from(encodeSessions(runner.sessions)).toString('hex');

/** Replays the log on a new replica whose state already reflects the first `reflected` slots. */
function replay(values: readonly Value[], reflected = 0): TestReplica {
  const replica = createReplica(3, { stored: trustedThrough(reflected) });
  for (const [i, value] of values.entries()) replica.runner.execute(i + 1, value, false);
  return replica;
}

test(
  'each sequence of a session executes at most once, and callers receive the right outcome',
  async () => {
    await fc.assert(
      fc.property(slotSpecs, (specs) => {
        const history = new History();
        for (const spec of specs) history.run(spec);
        const { executed, sessionIds } = history.local.machine;
        const sessionCommands = executed.filter((_, i) => sessionIds[i] !== undefined);
        const sequences = sessionCommands.map((text) => text.split('/')[0]);
        assert.equal(new Set(sequences).size, sequences.length, 'a sequence executed twice');
        for (const [i, text] of executed.entries()) {
          assert.equal(sessionIds[i], text.startsWith('plain') ? undefined : text.split(':')[0]);
        }
        coverage.ended += history.local.machine.ended.length;
      }),
      propertyRuns(921, 250),
    );
    for (const [label, times] of Object.entries(coverage)) {
      expect(times, `occurrences of case "${label}"`).toBeGreaterThan(20);
    }
  },
  propertyTimeoutMs,
);

test(
  'a replica that replays the log executes the same commands and has the same sessions',
  async () => {
    await fc.assert(
      fc.property(slotSpecs, (specs) => {
        const history = new History();
        for (const spec of specs) history.run(spec);
        const replica = replay(history.values);
        assert.deepEqual(replica.machine, history.local.machine);
        assert.equal(sessionsHexOf(replica), sessionsHexOf(history.local));
      }),
      propertyRuns(922, 120),
    );
  },
  propertyTimeoutMs,
);

test(
  'a replica whose state already reflects some slots executes the same commands after them',
  async () => {
    // It does not know the results of those slots, which must not affect what executes later.
    await fc.assert(
      fc.property(slotSpecs, fc.nat({ max: 40 }), (specs, reflected) => {
        const history = new History();
        for (const spec of specs) history.run(spec);
        const { local, values } = history;
        const prefixMachine = replay(values.slice(0, reflected)).machine;
        const replica = replay(values, Math.min(reflected, values.length));
        for (const slot of replica.machine.slots) expect(slot).toBeGreaterThan(reflected);
        assert.deepEqual(
          replica.machine.executed,
          local.machine.executed.slice(prefixMachine.executed.length),
        );
        assert.deepEqual(
          replica.machine.ended,
          local.machine.ended.slice(prefixMachine.ended.length),
        );
        const summarizeSessions = ({ runner }: TestReplica) =>
          [...runner.sessions.all()].map((s) => [
            s.id,
            s.expiresAtMs,
            s.acknowledged,
            s.highestSequence,
            s.gaps,
          ]);
        assert.deepEqual(summarizeSessions(replica), summarizeSessions(local));
      }),
      propertyRuns(923, 250),
    );
  },
  propertyTimeoutMs,
);

/** Returns every command that a stream from slot 1 yields. */
async function readStream({ runner }: TestReplica): Promise<string[]> {
  const decode = (bytes: Uint8Array): string => Buffer.from(bytes).toString();
  const options = { clock, decode, from: 1, signal: undefined };
  const allCommands: string[] = [];
  if (runner.executedThrough === 0) return allCommands;
  for await (const { commands, slot } of streamExecutedSlots(runner.executedSlots, options)) {
    allCommands.push(...commands);
    if (slot === runner.executedThrough) break;
  }
  return allCommands;
}

test(
  'a stream yields each executed command once, including those that the state already reflected',
  async () => {
    await fc.assert(
      fc.asyncProperty(slotSpecs, fc.nat({ max: 40 }), async (specs, reflected) => {
        const history = new History();
        for (const spec of specs) history.run(spec);
        const { local, model, values } = history;
        assert.deepEqual(await readStream(local), model.executed);
        const replica = replay(values, Math.min(reflected, values.length));
        assert.deepEqual(await readStream(replica), model.executed);
      }),
      propertyRuns(924, 120),
    );
  },
  propertyTimeoutMs,
);
