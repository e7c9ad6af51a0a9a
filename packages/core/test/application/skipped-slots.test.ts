/** Tests how StateMachineRunner handles the slots listed in the `skip` option. */
import { expect, test } from 'vitest';
import type { StateMachine } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { sealBatch } from '../../src/codec/batch.ts';
import { encodeSubBatch } from '../../src/codec/sub-batch.ts';
import { OfflineState } from '../../src/application/offline-state.ts';
import {
  type RunnerOptions,
  StateMachineRunner,
} from '../../src/application/state-machine-runner.ts';
import { ProposalQueue } from '../../src/proposals/proposal-queue.ts';
import { defaultLimits as limits } from '../../src/limits.ts';
import { encodeControl } from '../../src/sessions/control.ts';
import { sessionIdOf } from '../../src/sessions/session-key.ts';
import { ballot } from '../paxos/fixture.ts';
import { trustedThrough } from '../stored-state-fixture.ts';

const command = (text: string): Uint8Array => Buffer.from(text);

function createFixture(skip: readonly number[], options: RunnerOptions = {}) {
  const executed: string[] = [];
  const outcomes: string[] = [];
  const machine = new DigestMachine(({ slot, commands }) =>
    executed.push([slot, ...commands].join(' ')),
  );
  const hooks: string[] = [];
  Object.assign(machine, {
    sessionEnded: (session) => void hooks.push(`sessionEnded ${session}`),
    endSlot: ({ slot }) => void hooks.push(`endSlot ${slot}`),
    timeReset: (_, { slot }) => void hooks.push(`timeReset ${slot}`),
    slotSkipped: (sessions, { slot, timeMs }) =>
      void hooks.push(`slotSkipped ${slot} at ${timeMs}: ${sessions.join(' ')}`),
  } satisfies Partial<StateMachine>);
  const proposals = new ProposalQueue({ self: 1, runId: 7, limits });
  const runner = new StateMachineRunner(machine, 1, proposals, { ...options, skip: new Set(skip) });
  const listener = {
    result: (i: number) => outcomes.push(`${i} result`),
    error: (i: number, { code, outcome }: { code: string; outcome: string }) =>
      outcomes.push(`${i} ${code} ${outcome}`),
  };
  return { executed, hooks, machine, runner, proposals, listener, outcomes };
}

const remoteSubBatch = (text: string): Uint8Array =>
  encodeSubBatch({ origin: 2, runId: 3, firstSequence: 1 }, [command(text)]);

test('executes every slot except the skipped one', () => {
  const { executed, runner } = createFixture([2]);
  for (const [i, text] of ['a', 'poison', 'b'].entries()) {
    runner.execute(i + 1, sealBatch(10 * i, ballot(1, 2), [remoteSubBatch(text)]), true);
  }
  expect(executed).toEqual(['1 a', '3 b']);
  const { executedThrough, skippedBatches, commandsExecuted } = runner;
  expect([executedThrough, skippedBatches, commandsExecuted]).toEqual([3, 1, 2]);
});

test('a skipped slot still advances replicated time and the highest batch ballot', () => {
  // Otherwise, skipping a slot would change which of the later batches are void.
  const { executed, runner } = createFixture([1]);
  runner.execute(1, sealBatch(50, ballot(3, 2), [remoteSubBatch('poison')]), true);
  runner.execute(2, sealBatch(10, ballot(2, 1), [remoteSubBatch('void')]), true);
  runner.execute(3, sealBatch(20, ballot(3, 2), [remoteSubBatch('b')]), true);
  expect(executed).toEqual(['3 b']);
  expect([runner.timeMs, runner.voidBatches]).toEqual([50, 1]);
});

test('rejects a pending command in a skipped slot as not executed', () => {
  const { runner, proposals, listener, outcomes } = createFixture([1]);
  proposals.add([command('a'), command('b')], listener, Infinity);
  const localSubBatch = proposals.takeSubBatch(ballot(1, 1), 1, 100) as Uint8Array;
  runner.execute(1, sealBatch(0, ballot(1, 1), [remoteSubBatch('x'), localSubBatch]), true);
  expect(outcomes).toEqual(['0 RSL_SLOT_SKIPPED not-executed']);
  expect([proposals.pending.count, proposals.pending.queuedCount]).toEqual([1, 1]);
});

test('reports an unknown outcome for a resent session command from a skipped slot', () => {
  // The session counts the command as executed, so that a retry cannot bring it back.
  const { executed, runner, proposals, listener, outcomes } = createFixture([2]);
  const open = encodeControl({ kind: 'open', ttlMs: 60_000 });
  const openHeader = { origin: 2, runId: 3, firstSequence: 1, isControl: true };
  runner.execute(1, sealBatch(0, ballot(1, 2), [encodeSubBatch(openHeader, [open])]), false);
  const session = { slot: 1, offset: 0, firstSequence: 1, acknowledged: 0 };
  const header = { origin: 2, runId: 3, firstSequence: 2, session };
  runner.execute(2, sealBatch(0, ballot(1, 2), [encodeSubBatch(header, [command('a')])]), false);
  proposals.add([command('a')], listener, Infinity, { session });
  const resent = proposals.takeSubBatch(ballot(1, 2), 1, 100) as Uint8Array;
  runner.execute(3, sealBatch(0, ballot(1, 2), [resent]), true);
  expect(executed.filter((text) => text.includes('a'))).toEqual([]);
  expect(outcomes).toEqual(['0 RSL_OUTCOME_UNKNOWN unknown']);
});

test.each(['a replica', 'an offline tool'])(
  '%s calls slotSkipped with the sessions that ended, in place of the other hooks',
  async (host) => {
    const { hooks, machine, runner } = createFixture([2]);
    const offline = await OfflineState.open(machine, 'tested', { skip: new Set([2]) });
    const execute = (slot: number, value: ReturnType<typeof sealBatch>) =>
      host === 'a replica' ? runner.execute(slot, value, true) : offline.execute(slot, value);
    const header = { origin: 2, runId: 3, firstSequence: 1, isControl: true };
    const controls = (...list: Parameters<typeof encodeControl>[0][]) => [
      encodeSubBatch(header, list.map(encodeControl)),
    ];
    const [expiring, closing] = [
      { slot: 1, offset: 0 },
      { slot: 1, offset: 1 },
    ];
    const opens = controls({ kind: 'open', ttlMs: 1_000 }, { kind: 'open', ttlMs: 60_000 });
    execute(1, sealBatch(90, ballot(1, 2), opens));
    const ends = controls({ kind: 'close', key: closing }, { kind: 'reset-time' });
    execute(2, sealBatch(50, ballot(1, 2), ends, /* leaderTimeMs */ 5_000));
    expect(hooks).toEqual([
      'endSlot 1',
      'timeReset 2',
      `slotSkipped 2 at 50: ${sessionIdOf(closing)} ${sessionIdOf(expiring)}`,
    ]);
  },
);

test('does not count a slot as skipped if the state machine has already applied it', () => {
  const { hooks, runner } = createFixture([1], { stored: trustedThrough(1) });
  runner.execute(1, sealBatch(0, ballot(1, 1), [remoteSubBatch('a')]), false);
  expect(runner.skippedBatches).toBe(0);
  expect(hooks).toEqual([]);
});
