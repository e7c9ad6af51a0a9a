/** `rsl skip` on three supervised processes. */
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { expect, test } from 'vitest';
import { connectTo, machineSource, skipAndDeploy } from '@rsl/fixtures/node/stuck-slot.ts';

test("an endless loop in the user's file is named, skipped and fixed", async () => {
  const group = await SupervisedGroup.create();
  const work = 'export function work(n) {\n  while (n === 1);\n}';
  group.app.write({ 'machine.js': machineSource, 'work.js': work });
  await group.start({ slotTimeoutMs: 2_000 });
  // A new group has no slot until it has elected a leader.
  await connectTo(group).commands['add']?.(0, { timeoutMs: 60_000 });
  await expect(group.rsl('skip', '1')).rejects.toThrow(/member \d has finished slot 1/);
  await expect(group.rsl('skip', '1000')).rejects.toThrow("in no member's log");
  const firstMessage = /slot \d+, in pack, is still running[^\n]*\n +at work \(\S+work\.js:2:/;
  await Promise.all([
    skipAndDeploy(group, 'pack'),
    Promise.any(group.ids.map((id) => group.pollOutput(id).toMatch(firstMessage))),
  ]);
}, 240_000);
