/** Which slots of a machine from `defineMachine` a replay may skip. */
import { defaultLimits } from '@rsl/core';
import { StateMachineRunner } from '@rsl/core/src/application/state-machine-runner.ts';
import { sealBatch } from '@rsl/core/src/codec/batch.ts';
import { encodeSubBatch } from '@rsl/core/src/codec/sub-batch.ts';
import { ProposalQueue } from '@rsl/core/src/proposals/proposal-queue.ts';
import { encodeControl } from '@rsl/core/src/sessions/control.ts';
import { StandaloneLog } from '@rsl/fixtures/core/standalone-machine.ts';
import { defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';
import { replay } from '../../src/offline/index.ts';
import { toDecidedLog } from './decided-log.ts';

const machine = defineMachine({ state: () => ({}), commands: {} });

/** Returns a log of four slots, of which the first two have executed. */
function createLog() {
  const [instance, slots] = [machine.create(), new StandaloneLog()];
  const proposals = new ProposalQueue({ self: 1, runId: 1, limits: defaultLimits });
  const runner = new StateMachineRunner(instance, 1, proposals);
  const id = instance.releases?.own ?? '';
  const control = encodeControl({ kind: 'switch', number: 0, id, version: 1 });
  const header = { origin: 9, runId: 1, firstSequence: 1, isControl: true };
  for (const subBatches of [[encodeSubBatch(header, [control])], [], [], []]) {
    const value = sealBatch(1, { configuration: 1, round: 1, proposer: 1 }, subBatches);
    if (slots.append(value) <= 2) runner.execute(slots.lastSlot, value, true);
  }
  return { ...toDecidedLog(slots), outcomes: runner.journal.take() };
}

test('a slot that has never finished can be skipped', async () => {
  const result = await replay({ log: createLog(), stateMachine: machine.create(), skip: [3] });
  expect(result).toMatchObject({ slot: 4, verifiedSlots: 2, unverifiedSlots: 2 });
});

test('an executed slot cannot be skipped, even if the mismatch is accepted', async () => {
  const options = { skip: [2], acceptMismatchAt: 2 };
  const replaying = replay({ log: createLog(), stateMachine: machine.create(), ...options });
  await expect(replaying).rejects.toThrow('--without');
});
