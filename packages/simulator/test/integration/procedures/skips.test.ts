/** Skips that meet with a membership change, step by step. */
import { type Batch, type BatchResults, RslError, type StateMachine } from '@rsl/core';
import { DigestMachine } from '@rsl/testing';
import { expect, test } from 'vitest';
import { withSimulatedSystem } from '../../../src/system/system-calls.ts';
import { OperatedGroup, three } from '../../procedures/operated-group.ts';

const poison = Buffer.from('poison');

/** Fails on `poison` unless it has enough memory. */
class HungryMachine extends DigestMachine {
  hasEnoughMemory = false;
  hasFinishedPoison = false;

  override execute(batch: Batch, results: BatchResults): void {
    const isPoison = Buffer.from(batch.bytes).includes(poison);
    if (isPoison && !this.hasEnoughMemory) throw new RangeError('out of memory');
    this.hasFinishedPoison ||= isPoison;
    super.execute(batch, results);
  }
}

const optionsOf = (machine: StateMachine, skip: number[] = []) => ({ machine, skip }) as never;

test('a removed member finishes no slot that the members can still skip', () =>
  withSimulatedSystem(async () => {
    // Member 3 still forwards commands for a while after its removal, but no skip asks it.
    const group = new OperatedGroup({});
    const machines = three.map(() => new HungryMachine());
    const removed = Object.assign(machines[2] as HungryMachine, { hasEnoughMemory: true });
    for (const id of three) await group.start(id, three, optionsOf(machines[id - 1] as never));
    await group.on(1, (node) => node.createGroup());
    await group.on(1, (node) => node.transferLeadership(1));
    await group.on(1, ({ replica }) => replica.propose(Buffer.from('first') as never));
    await group.on(1, ({ members }) => members.change({ remove: [3] }));
    await group.on(1, (node) => node.transferLeadership(1));
    await group.on(3, ({ replica }) => replica.propose(Buffer.from('forwarded') as never));

    // The leader holds the slot back instead of failing in it, and so can still serve its log.
    const slot = 1 + (await group.on(1, (node) => node.status().executedThrough));
    group.host(2).disk.hooks.latencyMs = () => 20;
    const call = group
      .begin(3, ({ replica }) => replica.propose(poison as never))
      .catch((error) => error);
    await group.pass(10);
    await group.on(1, ({ replica }) => replica.skipSlot(slot));
    await group.pass(500);
    group.kill(2);
    await group.start(2, [1], optionsOf(new HungryMachine(), [slot]));
    await group.pass(3_000);

    expect(await group.on(1, (node) => node.status().skippedSlots)).toEqual([slot]);
    expect(await group.finish(call)).toBeInstanceOf(RslError);
    expect(removed.hasFinishedPoison).toBe(false);
  }));
