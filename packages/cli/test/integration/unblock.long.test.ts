/** What stays blocked after `rsl skip` on three supervised processes. */
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { expect, test } from 'vitest';
import { controlsOf, machineSource, poll } from '@rsl/fixtures/node/stuck-slot.ts';

test('an innocent command runs again by itself, and the guilty one once unblocked', async () => {
  const group = await SupervisedGroup.create();
  const work = 'export function work(n) { while (n > 0); }';
  group.app.write({ 'machine.js': machineSource, 'work.js': work });
  await group.start({ slotTimeoutMs: 2_000 });
  const { call, callPatiently, readStatus } = controlsOf(group);
  const callMany = (name: string) => Array.from({ length: 20 }, () => call(name, 0));

  for (const n of [1, 2]) {
    // Calls share a command in the log only once they are known to be cheap.
    for (let i = 0; i < 5; i += 1)
      await poll(() => Promise.all([...callMany('add'), ...callMany('pack')])).toHaveLength(40);
    await Promise.allSettled([...callMany('add'), call('pack', n), ...callMany('add')]);
    await poll(readStatus).toContain('slot-stuck');
    // Some calls of the burst may have had a slot of their own.
    const skipped = /\((\d+ of add, 1 of pack|1 of pack, \d+ of add)\)/;
    expect((await group.rsl('skip')).stdout).toMatch(skipped);
    await poll(() => call('add', 7)).toBeTypeOf('number');

    await expect(callPatiently('pack', 0)).rejects.toThrow('run `rsl unblock pack`');
    await poll(readStatus).toMatch(/\(command pack in slot \d+\).*unblock NAME/);
    await expect(group.rsl('unblock', 'add')).rejects.toThrow('the blocked ones are: pack');
    const { stdout } = await group.rsl('unblock', 'pack');
    expect(stdout).toMatch(/^Unblocked pack: its calls since slot \d+\./);
  }

  expect(await callPatiently('pack', 0)).toBeTypeOf('number');
  await poll(readStatus).not.toContain('calls-blocked');
}, 300_000);
