/** Checks that the settings in deploy/ start a working group. */
import { expect, onTestFinished, test } from 'vitest';
import { DeployedGroup } from '../deployments.ts';

test.each(['systemd', 'compose', 'kubernetes'] as const)(
  'the settings for %s run a group whose probes need no credentials',
  async (deployment) => {
    const group = await DeployedGroup.create(deployment);
    onTestFinished(() => group.close());
    await group.start();
    await group.call(1, 'SET', 'greeting', 'hello');
    expect(await group.call(3, 'GET', 'greeting')).toBe('hello');
    expect(await group.get(2, '/livez')).toMatchObject({ status: 200 });
    // An unknown variable causes only a warning.
    expect(group.output).not.toMatch(/ignoring (RSL_|--)/);
  },
);
