/** A session client and a real replica over an unreliable TCP connection. */
import { startReplica } from '@rsl/core';
import { defineMachine } from '@rsl/machine';
import { connectClient, serveClients } from '@rsl/client';
import { memoryLog } from '@rsl/testing';
import { afterEach, expect, test } from 'vitest';
import { tcp, tcpConnector, tcpListener } from '../../src/index.ts';
import { closeAll, FaultyProxy } from '../peer-helpers.ts';

const opened: { close(): Promise<unknown> }[] = [];

afterEach(async () => {
  for (const resource of opened.splice(0).toReversed()) await resource.close();
  await closeAll();
});

function closeAfterTest<T extends { close(): Promise<unknown> }>(resource: T): T {
  opened.push(resource);
  return resource;
}

test('each command executes exactly once although the connection keeps dropping', async () => {
  let dropConnections = (): void => {};
  const stateMachine = defineMachine({
    state: (): number[] => [],
    commands: {
      append(executed, n: number) {
        // Drop the connection before the result is sent, so the client cannot know the outcome.
        if (n % 30 === 15) dropConnections();
        return executed.push(n);
      },
    },
  }).create();
  const transport = tcp('127.0.0.1:0');
  const replica = closeAfterTest(
    await startReplica({ group: 'alone', self: 1, stateMachine, log: memoryLog(), transport }),
  );
  await replica.createGroup([{ id: 1, addresses: { tcp: '127.0.0.1:1' } }]);
  const server = closeAfterTest(
    await serveClients(replica, { listen: tcpListener('127.0.0.1:0') }),
  );
  const proxy = await FaultyProxy.start(server.address);
  const connector = tcpConnector();
  const client = closeAfterTest(
    connectClient({
      group: 'alone',
      addresses: [proxy.address],
      connector,
      codec: stateMachine.codec,
    }),
  );
  dropConnections = () => proxy.dropConnections();
  const { append } = stateMachine.commands(client);
  const results: number[] = [];
  for (let wave = 0; wave < 300; wave += 30) {
    const commands = Array.from({ length: 30 }, (_, i) => wave + i);
    const proposed = commands.map((command) => append(command, { timeoutMs: 20_000 }));
    results.push(...(await Promise.all(proposed)));
  }
  expect(stateMachine.state).toEqual([...Array.from({ length: 300 }).keys()]);
  expect(results).toEqual(stateMachine.state.map((command) => command + 1));
  expect(connector.counters()['dials']).toBeGreaterThanOrEqual(11);
});
