/** Tests void batches, replicated time and result delivery in `StateMachineRunner`. */
import { expect, test } from 'vitest';
import { DigestMachine, type ExecutedDigest } from '@rsl/testing';
import type { ResultListener } from '../api/api.ts';
import { sealBatch } from '../codec/batch.ts';
import { encodeSubBatch } from '../codec/sub-batch.ts';
import { RslError } from '../errors/errors.ts';
import { defaultLimits } from '../limits.ts';
import type { Ballot } from '../paxos/ballot.ts';
import { noOp, type Value } from '../paxos/value.ts';
import type { Batch, BatchResults } from '../ports/state-machine.ts';
import { StateMachineRunner } from './state-machine-runner.ts';
import { ProposalQueue } from '../proposals/proposal-queue.ts';

const ballot = (round: number): Ballot => ({ configuration: 1, round, proposer: 1 });
const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);

/** A batch of another replica's commands. */
function batch(round: number, stampMs: number, ...commands: string[]): Value {
  const header = { origin: 9, runId: 1, firstSequence: 1 };
  const subBatches = commands.length > 0 ? [encodeSubBatch(header, commands.map(bytesOf))] : [];
  return sealBatch(stampMs, ballot(round), subBatches);
}

function setUp(): {
  runner: StateMachineRunner;
  proposals: ProposalQueue;
  executed: ExecutedDigest[];
} {
  const executed: ExecutedDigest[] = [];
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits: defaultLimits });
  const machine = new DigestMachine((digest) => executed.push(digest));
  return { runner: new StateMachineRunner(machine, 1, proposals), proposals, executed };
}

test('compares a summary instead of a result, which is then not wanted for comparison', () => {
  const checksumsOf = (summary: number, result: string): unknown => {
    const proposals = new ProposalQueue({ self: 1, runId: 7, limits: defaultLimits });
    const execute = (_: Batch, results: BatchResults): void => {
      expect(results.isWanted(0)).toBe(true);
      results.summarize?.(summary);
      expect([results.isWanted(0), results.isWanted(1)]).toEqual([false, true]);
      results.push(bytesOf(result));
      results.push(bytesOf('second'));
    };
    const runner = new StateMachineRunner({ execute }, 1, proposals);
    runner.execute(1, batch(1, 10, 'a', 'b'), true);
    return runner.checksums.latest;
  };
  expect(checksumsOf(1, 'computed')).toEqual(checksumsOf(1, ''));
  expect(checksumsOf(1, '')).not.toEqual(checksumsOf(2, ''));
});

test('voids a batch of a lower ballot that follows one of a higher ballot', () => {
  // The leader of round 1 is partitioned and casts the only vote for a command, in slot 3. The
  // leader of round 2 never sees that vote, so the command is resent and executes in slot 2. The
  // leader of round 3 adopts the vote in slot 3, where executing it would apply it twice.
  const { runner, executed } = setUp();
  runner.execute(1, batch(2, 10), true);
  runner.execute(2, batch(2, 10, 'add 5'), true);
  runner.execute(3, batch(1, 99, 'add 5'), true);
  runner.execute(4, batch(3, 20, 'next'), true);
  expect(executed.map(({ slot, commands }) => [slot, ...commands])).toEqual([
    [1],
    [2, 'add 5'],
    [4, 'next'],
  ]);
  expect(runner.voidBatches).toBe(1);
  expect(runner.executedThrough).toBe(4);
  expect(runner.timeMs).toBe(20);
});

test('executes an earlier leader’s batch if no higher ballot precedes it', () => {
  const { runner, executed } = setUp();
  runner.execute(1, batch(1, 10, 'a'), true);
  runner.execute(2, batch(1, 11, 'b'), true);
  runner.execute(3, batch(2, 12, 'c'), true);
  expect(executed).toHaveLength(3);
});

test('replicated time never decreases, even if timestamps do (P10)', () => {
  const { runner, executed } = setUp();
  for (const [i, stampMs] of [50, 40, 60].entries()) {
    runner.execute(i + 1, batch(1, stampMs, 'x'), true);
  }
  expect(executed.map(({ timeMs }) => timeMs)).toEqual([50, 50, 60]);
});

test('a no-op only advances the executed slot', () => {
  const { runner, executed } = setUp();
  runner.execute(1, noOp, true);
  expect(runner.executedThrough).toBe(1);
  expect(executed).toEqual([]);
});

test('delivers results to local callers, ignoring commands from an earlier run', () => {
  const { runner, proposals } = setUp();
  const results: string[] = [];
  const sink: ResultListener = {
    result: (i, bytes) => results.push(`${i} ${new TextDecoder().decode(bytes)}`),
    error: () => {},
  };
  proposals.add([bytesOf('a'), bytesOf('b')], sink, 1e9);
  const current = proposals.takeSubBatch(ballot(1), 100, 1_000) as Uint8Array;
  const earlier = encodeSubBatch({ origin: 1, runId: 6, firstSequence: 1 }, [bytesOf('old')]);
  runner.execute(1, sealBatch(1, ballot(1), [earlier]), true);
  expect(results).toEqual([]);
  runner.execute(2, sealBatch(1, ballot(1), [earlier, current]), true);
  expect(results).toEqual(['0 2.1', '1 2.2']);
  expect(proposals.pending.count).toBe(0);
});

test('fails on a malformed batch', () => {
  const { runner } = setUp();
  const broken: Value = { bytes: Uint8Array.of(1, 1, 0, 0), checksum: 0 };
  expect(() => runner.execute(1, broken, true)).toThrowError(
    expect.objectContaining({ code: 'RSL_STATE_MACHINE_FAILED' }) as Error,
  );
});

test.each(['execute', 'endSlot', 'wakeAtMs'])(
  'passes on a fault of the store in %s, without the advice to skip the slot',
  (method) => {
    const fault = new RslError('RSL_STORAGE_FAILED', 'the disk is full');
    const fail = (): never => {
      throw fault;
    };
    const runner = new StateMachineRunner({ execute() {}, [method]: fail }, 1, setUp().proposals);
    expect(() => {
      runner.execute(1, batch(1, 1), true);
      return runner.wakeAtMs;
    }).toThrow(fault);
  },
);
