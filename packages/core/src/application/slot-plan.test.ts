/** Tests how session commands within a slot are executed. */
import { expect, test } from 'vitest';
import { sealBatch } from '../codec/batch.ts';
import { encodeSubBatch } from '../codec/sub-batch.ts';
import { defaultLimits } from '../limits.ts';
import type { Value } from '../paxos/value.ts';
import type { Batch, BatchResults, StateMachine } from '../ports/state-machine.ts';
import { type Control, type SessionControl, encodeControl } from '../sessions/control.ts';
import { initialGroupSettings } from '../codec/group-settings.ts';
import { sessionLimits } from '../sessions/session-limits.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';
import { trustedThrough } from '../../test/stored-state-fixture.ts';

const { sessionResultBytesMax } = sessionLimits;
const ballot = (round: number) => ({ configuration: 1, round, proposer: 1 });
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

/** Records what it executes. A `large` command returns the largest result a session may retain. */
class Machine implements StateMachine {
  readonly executed: string[] = [];
  readonly ended: string[] = [];
  wakes: number | undefined;

  execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const command = Buffer.from(batch.bytes.subarray(batch.start(i), batch.end(i))).toString();
      this.executed.push(`${batch.slot} ${command} of ${batch.session(i) ?? 'no session'}`);
      results.push(new Uint8Array(command.startsWith('large') ? sessionResultBytesMax : 1));
    }
  }

  sessionEnded(session: string): void {
    this.ended.push(session);
  }

  wakeAtMs(): number | undefined {
    return this.wakes;
  }

  save(): Uint8Array[] {
    return [];
  }

  async load(): Promise<void> {}
}

function setUp(appliedThrough = 0): { runner: StateMachineRunner; machine: Machine } {
  const machine = new Machine();
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits: defaultLimits });
  const runner = new StateMachineRunner(machine, 1, proposals, {
    stored: trustedThrough(appliedThrough),
  });
  return { runner, machine };
}

const header = { origin: 9, runId: 1, firstSequence: 1 };
const controlSubBatch = (...controls: Control[]): Uint8Array =>
  encodeSubBatch({ ...header, isControl: true }, controls.map(encodeControl));
const sessionSubBatch = (
  [slot, offset]: readonly [number, number],
  firstSequence: number,
  acknowledged: number,
  ...commands: string[]
): Uint8Array =>
  encodeSubBatch(
    { ...header, session: { slot, offset, firstSequence, acknowledged } },
    commands.map(bytesOf),
  );
const plainSubBatch = (...commands: string[]): Uint8Array =>
  encodeSubBatch(header, commands.map(bytesOf));
const open = (ttlMs = 1_000): SessionControl => ({ kind: 'open', ttlMs });
const batchAt = (stampMs: number, ...subBatches: Uint8Array[]): Value =>
  sealBatch(stampMs, ballot(1), subBatches);

function run(runner: StateMachineRunner, values: readonly Value[]): void {
  for (const [i, value] of values.entries()) runner.execute(i + 1, value, false);
}

test('identifies a session by the position of its open command in the slot', () => {
  const { runner, machine } = setUp();
  const opening = batchAt(1, plainSubBatch('a', 'b'), controlSubBatch(open(), open()));
  run(runner, [
    opening,
    batchAt(1, sessionSubBatch([1, 2], 1, 0, 'c'), sessionSubBatch([1, 3], 1, 0, 'd')),
  ]);
  expect(machine.executed.slice(2)).toEqual(['2 c of 1.2', '2 d of 1.3']);
});

test('executes the commands before a close in the same slot, but not those after it', () => {
  const { runner, machine } = setUp();
  const key = { slot: 1, offset: 0 };
  run(runner, [
    batchAt(1, controlSubBatch(open())),
    batchAt(
      1,
      sessionSubBatch([1, 0], 1, 0, 'before'),
      controlSubBatch({ kind: 'close', key }),
      sessionSubBatch([1, 0], 2, 0, 'after'),
    ),
  ]);
  expect(machine.executed).toEqual(['2 before of 1.0']);
  expect(machine.ended).toEqual(['1.0']);
  expect(runner.sessions.bytes).toBe(0);
});

test('a replica that lacks the results of some slots executes the same commands', () => {
  // The restarted machine has already applied slot 2, so that result cannot be reproduced. Other
  // replicas retain it, and its size must not lead to a different decision about the next command.
  const values = [
    batchAt(1, controlSubBatch(open())),
    batchAt(1, sessionSubBatch([1, 0], 1, 0, 'large')),
    batchAt(1, sessionSubBatch([1, 0], 2, 0, 'next')),
  ];
  const regular = setUp();
  run(regular.runner, values);
  const restarted = setUp(2);
  run(restarted.runner, values);
  const after = regular.machine.executed.filter((line) => !line.startsWith('2 '));
  expect(restarted.machine.executed).toEqual(after);
});

test('expires sessions by leader time, not by timestamps', () => {
  const { runner, machine } = setUp();
  const empty = (stampMs: number, round: number, leaderTimeMs: number): Value =>
    sealBatch(stampMs, ballot(round), [], leaderTimeMs);
  runner.execute(1, sealBatch(1_000, ballot(1), [controlSubBatch(open(1_000))]), false);
  // Neither a new ballot nor a clock jump counts as leader time.
  runner.execute(2, empty(90_000, 2, 0), false);
  runner.execute(3, empty(900_000, 2, 1_000), false);
  expect([machine.ended, runner.sessions.nextExpiryInMs]).toEqual([[], 1]);
  runner.execute(4, empty(900_001, 2, 1), false);
  expect(machine.ended).toEqual(['1.0']);
});

test('ignores the control commands of a void batch', () => {
  const { runner, machine } = setUp();
  const key = { slot: 1, offset: 0 };
  runner.execute(1, sealBatch(1, ballot(2), [controlSubBatch(open())]), false);
  runner.execute(
    2,
    sealBatch(1, ballot(1), [controlSubBatch(open(), { kind: 'close', key })]),
    false,
  );
  expect([...runner.sessions.all()].map(({ id }) => id)).toEqual(['1.0']);
  expect(machine.ended).toEqual([]);
});

test('a retained result does not keep the other results of its slot in memory', () => {
  // Otherwise a client that never acknowledges would pin a whole slot per result on every replica.
  const { runner } = setUp();
  const others = plainSubBatch(...Array.from({ length: 5_000 }, () => 'x'));
  run(runner, [
    batchAt(1, controlSubBatch(open())),
    batchAt(1, sessionSubBatch([1, 0], 1, 0, 'a'), others, controlSubBatch(open())),
  ]);
  const [session] = runner.sessions.all();
  expect(session?.resultOf(1)).toEqual(new Uint8Array(1));
  expect(session?.resultOf(1)?.buffer.byteLength).toBeLessThanOrEqual(8);
});

test('a memory limit applies to the sessions that open after it in the same slot', () => {
  const { runner } = setUp();
  const settings = { ...initialGroupSettings, memoryBytesMax: 1 };
  const opens = Array.from({ length: 5 }, () => open());
  run(runner, [batchAt(1, controlSubBatch({ kind: 'settings', settings }, ...opens))]);
  expect(runner.sessions.count).toBe(3);
});
