/** Each way in which a slot can stop three supervised processes ends with one `rsl skip`. */
import { SupervisedGroup } from '@rsl/fixtures/node/supervised-group.ts';
import { expect, test } from 'vitest';
import {
  connectTo,
  fixedWork,
  keepCalling,
  machineSource,
  skipAndDeploy,
} from '@rsl/fixtures/node/stuck-slot.ts';

const timeoutMs = 600_000;
const workOf = (statement: string, head = ''): string =>
  `${head}\nexport function work(n) { if (n === 1) ${statement}; }`;
const fillHeap = (megabytes: number): string =>
  `Array.from({ length: ${megabytes} }, () => new Array(131_072).fill(0.5))`;

const spinPackage = {
  'node_modules/spin/package.json': '{ "name": "spin", "version": "1.0.0" }',
  'node_modules/spin/index.js': 'module.exports = function spin() { for (;;); };',
};

test.each([
  ['a loop, with the default timeout', 'pack', workOf('for (;;)'), undefined],
  ['a loop in a package', 'pack', workOf('spin()', "import spin from 'spin';"), 2_000],
  ['a slow pattern', 'pack', workOf("/^(a+)+$/.test('a'.repeat(64) + '!')"), 2_000],
  ['endless recursion', 'pack', workOf('work(n)'), undefined],
  ['a full heap', 'pack', workOf(fillHeap(10_000)), undefined],
  ['a looping timer', 'packLater', workOf('for (;;)'), 2_000],
] as const)(
  '%s',
  async (_, handler, work, slotTimeoutMs) => {
    const group = await SupervisedGroup.create();
    group.app.write({ ...spinPackage, 'machine.js': machineSource, 'work.js': work });
    for (const id of group.ids) group.flags[id] = ['--max-old-space-size=256'];
    await group.start({ slotTimeoutMs });
    await skipAndDeploy(group, handler);
    if (handler !== 'packLater') return;
    await group.rsl('set-aside', 'retry', '--all');
    await expect.poll(() => group.rsl('status'), { timeout: 60_000 }).toBeDefined();
  },
  timeoutMs,
);

test(
  'if every argument loops, a restart with the fix and then one skip are enough',
  async () => {
    const group = await SupervisedGroup.create();
    const work = 'export function work(n) { for (;;); }';
    group.app.write({ 'machine.js': machineSource, 'work.js': work });
    await group.start({ slotTimeoutMs: 2_000 });
    const { commands } = connectTo(group);
    const pack = async (n: number) => commands['pack']?.(n, { timeoutMs: 2_000 });
    const stopCalling = keepCalling(pack);
    await Promise.any(group.ids.map((id) => group.pollOutput(id).toContain('slot-stuck')));
    group.app.write({ 'work.js': fixedWork });
    await group.deploy();
    const { stdout } = await group.rsl('skip');
    expect(stdout).toContain('Their handlers are blocked, for all arguments');
    await expect.poll(() => pack(-1), { timeout: 60_000 }).toBeTypeOf('number');
    await stopCalling();
  },
  timeoutMs,
);

test(
  'with one small heap, `rsl skip` refuses, and more memory helps',
  async () => {
    const group = await SupervisedGroup.create();
    group.app.write({ 'machine.js': machineSource, 'work.js': workOf(fillHeap(400)) });
    group.flags[3] = ['--max-old-space-size=256'];
    await group.start();
    await group.rsl('leader', 'transfer', '1');
    const { commands } = connectTo(group);
    expect(await commands['pack']?.(1, { timeoutMs: 60_000 })).toBe(1);
    await group.pollOutput(3).toContain('another member has finished the slot');
    const [, slot = ''] = /has ended in slot (\d+)/.exec(group.output[3] ?? '') ?? [];
    await expect(group.rsl('skip')).rejects.toThrow('as much memory');
    await expect(group.rsl('skip', slot, '--without=1')).rejects.toThrow('has finished slot');
    group.flags[3] = [];
    await expect.poll(() => group.rsl('status'), { timeout: 60_000 }).toBeDefined();
  },
  timeoutMs,
);
