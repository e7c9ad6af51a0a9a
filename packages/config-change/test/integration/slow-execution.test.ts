/** Checks that a change waits for the log of a new voter, and not for its execution. */
import type { Batch, BatchResults } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { DigestMachine } from '@rsl/testing';
import { expect, onTestFinished, test } from 'vitest';
import { clock, Group, memberAt, until } from '../group.ts';

class SlowMachine extends DigestMachine {
  override execute(batch: Batch, results: BatchResults): void {
    clock.block(20);
    super.execute(batch, results);
  }
}

test('a member is replaced by one whose execution never catches up with the load', async () => {
  const limits = withInternalOptions({ batchCommandsMax: 1 });
  const group = await new Group({ limits }).createGroup([1, 2, 3]);
  onTestFinished(() => group.close());
  const leaderId = await group.leader([1, 2, 3]);
  const leader = group.replica(leaderId);
  await group.proposeCommands(leaderId, 500);
  let isLoaded = true;
  const callers = Array.from({ length: 16 }, async () => {
    while (isLoaded) {
      await leader.propose(Uint8Array.of(1));
      await new Promise<void>((resolve) => clock.schedule(100, resolve));
    }
  });
  const stateMachine = new SlowMachine();
  group.overrides.set(4, { stateMachine });
  const added = await group.start(4);
  const edit = { add: [memberAt(4)], remove: [leaderId === 1 ? 2 : 1] };
  await group.configChangeOf(leaderId).change(edit);
  expect(added.executedThrough).toBeLessThan(500);
  isLoaded = false;
  await Promise.all(callers);
  await until('the catch-up', () => stateMachine.digest === group.digest(leaderId));
});
