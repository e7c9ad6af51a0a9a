/** `rsl status`, `rsl effects` and `rsl set-aside` on a node whose work fails. */
import { rsl, rslJson } from '@rsl/fixtures/cli/run.ts';
import { patiently, TestGroup } from '@rsl/fixtures/node/test-group.ts';
import { defineMachine, effect, silentLogger as logger, startNode, timer } from '@rsl/node';
import { expect, onTestFinished, test } from 'vitest';

const pollOptions = { timeout: patiently.timeoutMs };
const timerCount = 1_100; // More than a page of a list.

const machine = defineMachine({
  state: () => ({ isFixed: false, fired: 0 }),
  effects: { mail: effect<string>(), ship: effect<string>() },
  timers: { fire: timer() },
  commands: {
    buy(_, to: string, { effects }) {
      effects.mail(to);
      effects.ship(to);
    },
    schedule(_, count: number, { timers }) {
      for (let i = 0; i < count; i += 1) timers.after(1).fire();
    },
    fix: (state) => void (state.isFixed = true),
    fire(state) {
      if (!state.isFixed) throw new Error('broken');
      state.fired += 1;
    },
  },
  queries: { fired: ({ fired }) => fired },
});

async function start() {
  const group = await TestGroup.create(1);
  const listen = group.address(1);
  const fail = () => Promise.reject(new Error('the key has expired'));
  const effects = { mail: fail, ship: fail };
  const node = await startNode({ machine, dataDir: group.dataDir(1), listen, logger, effects });
  onTestFinished(() => node.close());
  onTestFinished(() => void (process.exitCode = undefined));
  return { at: `--address=${listen}`, node };
}

test('failing effects are shown and listed, and dropped only with --force', async () => {
  const { at, node } = await start();
  await node.commands.buy('ann');
  await expect.poll(() => rsl('effects', at), pollOptions).toMatch(/expired.*expired/s);
  expect(await rsl('status', at)).toMatch(/effect mail +1 +1 +0 /);
  await expect(rsl('effects', 'drop', '--all', at)).rejects.toThrow('(1 of mail, 1 of ship)');
  for (const selection of [[], ['1', '--all']])
    await expect(rsl('effects', 'drop', ...selection, '--force', at)).rejects.toThrow(
      'exactly one',
    );
  expect(await rslJson('set-aside', 'drop', '--all', '--force', at)).toEqual({ count: 0 });
  expect(await rslJson('effects', 'drop', '--name=mail', '--force', at)).toEqual({ count: 1 });
  expect(await rslJson('effects', 'list', at)).toMatchObject({ name: 'ship', args: 'ann' });
});

test('--all retries everything that is set aside once, even if it fails again', async () => {
  const { at, node } = await start();
  const retryAll = async (): Promise<void> => {
    await expect.poll(() => node.status().timers[0]?.setAside, pollOptions).toBe(timerCount);
    expect(await rslJson('set-aside', 'retry', '--all', at)).toEqual({ count: timerCount });
  };
  await node.commands.schedule(timerCount);
  await retryAll();
  await expect.poll(() => node.status().timers[0]?.pending, pollOptions).toBe(0);
  await node.commands.fix();
  await retryAll();
  await expect.poll(() => node.queries.fired(), pollOptions).toBe(timerCount);
});
