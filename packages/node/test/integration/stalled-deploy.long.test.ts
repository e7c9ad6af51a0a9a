/** The alarm `deploy-unfinished`, over several minutes of simulated time. */
import { wait } from '@rsl/fixtures/core/cluster.ts';
import { DeployedGroup } from '@rsl/fixtures/node/deployed-group.ts';
import { defineMachine } from '@rsl/machine';
import { expect, test } from 'vitest';

const build = () => defineMachine({ state: () => ({}), commands: { run() {} } });
const releases = { a: build(), b: build(), c: build() };

test('a deploy raises an alarm only while it does not advance', async () => {
  const group = await new DeployedGroup(releases, { usesWorker: true }).create('a');
  const alarms = () =>
    group.ids.map((id) =>
      group
        .status(id)
        .alarms.map(({ kind }) => kind)
        .join(),
    );
  await group.restart(1, 'b');
  await wait(20_000);
  await group.restart(2, 'c');
  await wait(110_000);
  expect(alarms()).toEqual(['', '', '']);
  await group.restart(3, 'a');
  await wait(15_000);
  expect(alarms()).toEqual(['deploy-unfinished', 'deploy-unfinished', '']);
  expect(await group.member(3).replica.checkHealth()).toMatchObject({ kind: 'degraded' });
  expect(await group.member(3).replica.canStop()).toMatchObject({ canStop: true });

  for (const id of [2, 3]) await group.restart(id, 'b');
  await group.untilActive('b');
  await wait(125_000);
  expect(alarms()).toEqual(['', '', '']);
});
