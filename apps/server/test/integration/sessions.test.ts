/** A session client (@rsl/client) against three server processes. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Client, connectClient } from '@rsl/client';
import { freePort } from '@rsl/fixtures/free-port.ts';
import { ServerProcess } from '@rsl/fixtures/server/server-process.ts';
import { type Command, type Reply, textCodec } from '@rsl/server/codec';
import { tcpConnector } from '@rsl/transport-tcp';
import { afterEach, assert, beforeEach, expect, test, vi } from 'vitest';

vi.setConfig({ testTimeout: 120_000 });

interface MemberAddresses {
  readonly id: number;
  readonly peerAddress: string;
  readonly sessionAddress: string;
}

let folder: string;
let members: readonly MemberAddresses[];
let client: Client<Command, Reply>;
const running = new Map<number, ServerProcess>();

beforeEach(async () => {
  folder = mkdtempSync(join(tmpdir(), 'rsl-sessions-'));
  members = await Promise.all(
    [1, 2, 3].map(async (id) => ({
      id,
      peerAddress: `127.0.0.1:${await freePort()}`,
      sessionAddress: `127.0.0.1:${await freePort()}`,
    })),
  );
  for (const { id } of members) start(id);
  await running.get(1)?.createGroup();
});

afterEach(async () => {
  await client.close();
  for (const id of running.keys()) await kill(id);
  rmSync(folder, { recursive: true });
});

function start(id: number): void {
  const list = members.map(
    (member) => `${member.id}=${member.peerAddress}/${member.sessionAddress}`,
  );
  const options = ['--id', `${id}`, '--members', list.join()];
  options.push('--client', '127.0.0.1:0', '--data', join(folder, `${id}`));
  // Processes that start at the same time may stall for a while.
  options.push('--election-timeout-ms', '1000');
  running.set(id, new ServerProcess('start', ...options));
}

async function kill(id: number): Promise<void> {
  const server = running.get(id);
  running.delete(id);
  server?.signal('SIGKILL');
  await server?.exitCode;
}

const until = (description: string, condition: () => Promise<boolean> | boolean): Promise<void> =>
  vi.waitFor(async () => assert(await condition(), description), { timeout: 60_000 });

test('a client finds the leader at its address in --members, and survives a failover', async () => {
  client = connectClient({
    group: 'default',
    addresses: members.map(({ sessionAddress }) => sessionAddress),
    connector: tcpConnector(),
    codec: textCodec,
  });
  expect(await client.propose(['INCR', 'n'], { timeoutMs: 60_000 })).toBe(1);
  const isConnectedToLeader = async (): Promise<boolean> => {
    const { leader = 0 } = await client.status({ timeoutMs: 30_000 });
    return client.connectedTo === members[leader - 1]?.sessionAddress;
  };
  await until('the client is connected to the leader', isConnectedToLeader);
  const leader =
    members.find(({ sessionAddress }) => sessionAddress === client.connectedTo)?.id ?? 0;
  const pending = Promise.all(
    Array.from({ length: 100 }, () => client.propose(['INCR', 'n'], { timeoutMs: 60_000 })),
  );
  await kill(leader);
  const replies = await pending;
  expect(new Set(replies)).toEqual(new Set(Array.from({ length: 100 }, (_, i) => i + 2)));
  await until('the client is connected to the new leader', isConnectedToLeader);
  expect(await client.query(['GET', 'n'])).toBe('101');
});
