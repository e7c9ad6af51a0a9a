/** Tests a client of a node on a simulated network whose round trips are long. */
import { silentLogger } from '@rsl/core';
import { connect, defineMachine, startNode } from '@rsl/node';
import { expect, test } from 'vitest';
import { dataDir } from '../../src/nodes/data-directory.ts';
import type { HostProcess } from '../../src/system/host.ts';
import { createHosts } from '../system/fixture.ts';

const machine = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state, amount: number) => (state.total += amount) },
  queries: { total: (state) => state.total },
});
const address = '10.0.0.1:7000';
const logger = silentLogger;

const sleep = (process: HostProcess, ms: number): Promise<void> =>
  new Promise((resolve) => process.schedule(ms, resolve));

test.each([0, 5])(
  'a client keeps one connection if round trips take 2 s from call %i',
  async (first) => {
    const { finish, host, network, otherHost } = createHosts();
    const clock = host.spawn();
    await finish(
      clock.call(async () => {
        const options = { id: 1, members: { 1: address }, dataDir, allowPlaintext: true };
        await (
          await startNode({ machine: machine.create(), logger, clock, ...options })
        ).createGroup();
      }),
    );
    const process = otherHost.spawn();
    const ports = new Set<number>();
    const total = await finish(
      process.call(async () => {
        const client = connect<typeof machine>({ addresses: [address], logger, clock: process });
        for (let call = 0; call < 15; call += 1) {
          if (call === first) network.latencyMs = () => 1_000;
          // The second response follows the first closely, which must not shorten the timeout.
          const earlier = client.commands.add(1, { timeoutMs: 30_000 });
          await sleep(process, 100);
          await Promise.all([earlier, client.commands.add(1, { timeoutMs: 30_000 })]);
          for (const { dialer, listener } of network.connections)
            if (call >= first && listener.host === host && dialer.events) ports.add(dialer.port);
        }
        return client.queries.total();
      }),
    );
    expect([total, ports.size]).toEqual([30, 1]);
  },
);
