// Three replicas that accept clients, and a client that connects to them over TCP.
import { startReplica } from '@rsl/core';
import { connectClient, serveClients } from '@rsl/core/client';
import { MemoryNetwork, memoryLog, memoryTransport } from '@rsl/core/testing';
import { tcpConnector, tcpListener } from '@rsl/transport-tcp';

const encode = (text) => new TextEncoder().encode(text);
const decode = (bytes) => new TextDecoder().decode(bytes);

/** A key-value store that works on raw bytes. A command is `key=value`, and a query is a key. */
function createStore() {
  const values = new Map();
  return {
    execute(batch, results) {
      for (let i = 0; i < batch.count; i += 1) {
        const [key, value] = decode(batch.bytes.subarray(batch.start(i), batch.end(i))).split('=');
        values.set(key, value);
        results.push(encode(`${key} is ${value}`));
      }
    },
    query: (key) => encode(values.get(decode(key)) ?? ''),
    // This example takes no snapshots. A real state machine must implement both of these.
    save: () => [],
    load: async () => {},
  };
}

const network = new MemoryNetwork();
const members = [1, 2, 3].map((id) => ({
  id,
  addresses: { memory: `replica-${id}`, client: `127.0.0.1:${7200 + id}` },
}));
const nodes = await Promise.all(
  members.map(async ({ id, addresses }) => {
    const stateMachine = createStore();
    const log = memoryLog();
    const transport = memoryTransport(network, addresses.memory);
    const replica = await startReplica({ group: 'store', self: id, stateMachine, log, transport });
    return { replica, stateMachine, address: addresses.client };
  }),
);
await nodes[0].replica.bootstrap(members);
const servers = await Promise.all(
  nodes.map(({ replica, stateMachine, address }) =>
    serveClients(replica, { listen: tcpListener(address), stateMachine }),
  ),
);

const client = connectClient({
  group: 'store',
  addresses: members.map(({ addresses }) => addresses.client),
  connector: tcpConnector(),
});
console.log('propose:', decode(await client.propose(encode('greeting=hello'))));
console.log('query:', decode(await client.query(encode('greeting'))));

await client.close();
await Promise.all(servers.map((server) => server.close()));
await Promise.all(nodes.map(({ replica }) => replica.close()));
