/** End-to-end tests of library clients against a cluster. */
import { withInternalOptions } from '@rsl/core/internal';
import {
  bytesOf,
  clock,
  Cluster,
  type ClusterOptions,
  textOf,
  until,
} from '@rsl/fixtures/core/cluster.ts';
import { MemoryClientNetwork } from '@rsl/testing';
import {
  type Batch,
  type BatchResults,
  type RslError,
  silentLogger,
  type StateMachine,
} from '@rsl/core';
import { type Client, type ClientOptions, serveClients } from '@rsl/client';
import { afterEach, expect, test } from 'vitest';

let network: MemoryClientNetwork;
let cluster: Cluster;
let clients: Client[] = [];

afterEach(async () => {
  await Promise.all(clients.map((client) => client.close()));
  clients = [];
  await cluster.close();
});

async function startCluster(options: ClusterOptions = {}): Promise<Cluster> {
  network = new MemoryClientNetwork();
  cluster = await new Cluster({ clientNetwork: network, ...options }).createGroup();
  return cluster;
}

function connect(options: Partial<ClientOptions> = {}): Client {
  const client = cluster.client(options);
  clients.push(client);
  return client;
}

/** Counts how often each command has executed. Results and queries return the count. */
class CountingMachine implements StateMachine {
  readonly counts = new Map<string, number>();
  readonly sessions = new Set<string | undefined>();

  execute(batch: Batch, results: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) {
      const command = textOf(batch.bytes.subarray(batch.start(i), batch.end(i)));
      const count = (this.counts.get(command) ?? 0) + 1;
      this.counts.set(command, count);
      this.sessions.add(batch.session(i));
      results.push(bytesOf(`${command}: ${count}`));
    }
  }

  query(query: Uint8Array): Uint8Array {
    const command = textOf(query);
    if (command === '') throw new Error('empty query');
    return bytesOf(`${this.counts.get(command) ?? 0}`);
  }

  save(): Uint8Array[] {
    return [];
  }

  load(): Promise<void> {
    return Promise.resolve();
  }
}

const startCountingCluster = (): Promise<Cluster> =>
  startCluster({ machine: () => new CountingMachine() });
const machineOf = (id: number): CountingMachine => cluster.machines.get(id) as CountingMachine;

test('proposes commands, runs queries and reads the status', async () => {
  await startCountingCluster();
  const client = connect();
  expect(textOf(await client.propose(bytesOf('a')))).toBe('a: 1');
  expect(textOf(await client.propose(bytesOf('a')))).toBe('a: 2');
  expect(textOf(await client.query(bytesOf('a')))).toBe('2');
  expect(textOf(await client.query(bytesOf('b'), { consistency: 'local' }))).toBe('0');
  expect(await client.status()).toMatchObject({ group: 'tested', configuration: 1 });
  expect(client.session).toMatch(/^\d+\.\d+$/);
  expect([...machineOf(1).sessions]).toEqual([client.session]);
});

test('an atLeast query on another replica never returns an older state (Q3)', async () => {
  await startCountingCluster();
  const [client1, client2] = [
    connect({ addresses: ['client:1'] }),
    connect({ addresses: ['client:2'] }),
  ];
  expect(client1.seenThrough).toBe(0);
  for (let i = 1; i < 20; i += 1) {
    await client1.propose(bytesOf('a'));
    const firstRead = Number(textOf(await client1.query(bytesOf('a'))));
    const atLeast = client1.seenThrough;
    expect(atLeast).toBeGreaterThanOrEqual(i);
    const secondRead = Number(
      textOf(await client2.query(bytesOf('a'), { consistency: { atLeast } })),
    );
    expect([firstRead, secondRead >= firstRead]).toEqual([i, true]);
    expect(client2.seenThrough).toBeGreaterThanOrEqual(atLeast);
  }
});

test('rejects an atLeast query for an unreached or invalid slot', async () => {
  await startCountingCluster();
  const unreached = connect().query(bytesOf('a'), {
    consistency: { atLeast: 1_000 },
    timeoutMs: 50,
  });
  await expect(unreached).rejects.toMatchObject({ code: 'RSL_SLOT_NOT_REACHED', outcome: 'none' });
  for (const atLeast of [-1, 0.5, Number.NaN]) {
    const invalid = connect().query(bytesOf('a'), { consistency: { atLeast } });
    await expect(invalid).rejects.toMatchObject({ code: 'RSL_INVALID_OPTION' });
  }
});

test('a failed query reports the error from the state machine', async () => {
  await startCountingCluster();
  const failed = connect().query(bytesOf(''));
  await expect(failed).rejects.toMatchObject({
    code: 'RSL_QUERY_FAILED',
    message: expect.stringContaining('empty query') as string,
  });
});

test('queryMany returns a result or an error for each query', async () => {
  await startCountingCluster();
  const client = connect({ limits: withInternalOptions({ frameCommandsMax: 3 }) });
  await client.propose(bytesOf('a'));
  const outcomes: string[] = [];
  const listener = {
    result: (i: number, result: Uint8Array) => void (outcomes[i] = textOf(result)),
    error: (i: number, { code, message }: RslError) => void (outcomes[i] = `${code} ${message}`),
  };
  client.queryMany(['a', 'b', '', 'a', 'c', 'a', ''].map(bytesOf), listener);
  await until('all outcomes', () => outcomes.filter(Boolean).length === 7);
  const failed = expect.stringContaining('RSL_QUERY_FAILED Error: empty query') as string;
  expect(outcomes).toEqual(['1', '0', failed, '1', '0', '1', failed]);
  expect(client.seenThrough).toBeGreaterThan(0);
});

test('queryMany fails every query if the slot is not reached', async () => {
  await startCountingCluster();
  const outcomes: string[] = [];
  const result = (): void => void outcomes.push('a result');
  const error = (i: number, { code }: RslError): void => void outcomes.push(`${i} ${code}`);
  const options = { consistency: { atLeast: 1_000 }, timeoutMs: 50 };
  connect().queryMany([bytesOf('a'), bytesOf('b')], { result, error }, options);
  await until('both outcomes', () => outcomes.length === 2);
  expect(outcomes).toEqual(['0 RSL_SLOT_NOT_REACHED', '1 RSL_SLOT_NOT_REACHED']);
});

test('with connectTo "any", stays on a follower, which forwards the commands', async () => {
  await startCountingCluster();
  const leader = await cluster.leader();
  const followerId = cluster.ids.find((id) => id !== leader.id) as number;
  const client = connect({ addresses: [`client:${followerId}`], connectTo: 'any' });
  for (let i = 1; i <= 20; i += 1) {
    expect(textOf(await client.propose(bytesOf('a')))).toBe(`a: ${i}`);
  }
  expect(client.connectedTo).toBe(`client:${followerId}`);
});

test('moves to the leader by default', async () => {
  await startCluster();
  const leader = await cluster.leader();
  const followerId = cluster.ids.find((id) => id !== leader.id) as number;
  const client = connect({ addresses: [`client:${followerId}`] });
  await client.propose(bytesOf('a'));
  await until('a connection to the leader', () => client.connectedTo === `client:${leader.id}`);
});

test('executes every command exactly once when the leader stops', async () => {
  await startCountingCluster();
  const client = connect();
  const leader = await cluster.leader();
  const pending = Promise.all(
    Array.from({ length: 300 }, (_, i) => client.propose(bytesOf(`command ${i}`))),
  );
  await until('some commands to execute', () => machineOf(leader.id).counts.size > 20);
  await cluster.stop(leader.id);
  const results = (await pending).map(textOf);
  expect(results).toEqual(Array.from({ length: 300 }, (_, i) => `command ${i}: 1`));
  const { id } = await cluster.leader();
  expect([...machineOf(id).counts.values()].every((count) => count === 1)).toBe(true);
});

test('executes every command exactly once despite repeated connection resets', async () => {
  const limits = { batchCommandsMax: 4, slotsInFlightMax: 1 };
  await startCluster({ machine: () => new CountingMachine(), limits });
  const timings = { tickMs: 2, retryMsMin: 1, retryMsMax: 5 };
  const client = connect(
    withInternalOptions({ timings, limits: withInternalOptions({ frameCommandsMax: 4 }) }),
  );
  let remaining = 250;
  const results: string[] = [];
  const done = Array.from({ length: remaining }, (_, i) =>
    client.propose(bytesOf(`command ${i}`)).then((result) => {
      remaining -= 1;
      results[i] = textOf(result);
    }),
  );
  let resets = 0;
  while (remaining > 0) {
    await until('a connection', () => client.connectedTo !== undefined || remaining === 0);
    const before = remaining;
    const { connectedTo } = client;
    await until('progress', () => remaining < before || client.connectedTo !== connectedTo);
    if (client.connectedTo !== undefined) network.resetConnections(client.connectedTo);
    resets += 1;
  }
  await Promise.all(done);
  expect(resets).toBeGreaterThan(1);
  expect(results).toEqual(Array.from({ length: 250 }, (_, i) => `command ${i}: 1`));
});

test('a timeout has an unknown outcome only if the command was sent', async () => {
  await startCluster();
  const client = connect();
  await client.propose(bytesOf('a'));
  const leader = await cluster.leader();
  const others = cluster.ids.filter((id) => id !== leader.id);
  for (const id of others) await cluster.stop(id);
  await until('a connection to the leader', () => client.connectedTo === `client:${leader.id}`);
  const sent = client.propose(bytesOf('b'), { timeoutMs: 300 });
  await expect(sent).rejects.toMatchObject({ code: 'RSL_OUTCOME_UNKNOWN' });
  await cluster.stop(leader.id);
  await until('the client to disconnect', () => client.connectedTo === undefined);
  const unsent = client.propose(bytesOf('c'), { timeoutMs: 1_000 });
  await expect(unsent).rejects.toMatchObject({ code: 'RSL_UNREACHABLE', outcome: 'not-executed' });
});

test('an AbortSignal that fires before or just after propose rejects the command', async () => {
  await startCluster();
  const client = connect();
  await client.propose(bytesOf('a'));
  const signal = AbortSignal.abort('cancelled');
  await expect(client.propose(bytesOf('b'), { signal })).rejects.toMatchObject({
    code: 'RSL_ABORTED',
  });
  const controller = new AbortController();
  const unsent = client.propose(bytesOf('c'), { signal: controller.signal });
  controller.abort();
  await expect(unsent).rejects.toMatchObject({ code: 'RSL_ABORTED' });
});

test('RSL_OVERLOADED names the limit that was reached', async () => {
  await startCluster();
  const client = connect({
    limits: withInternalOptions({ pendingCommandsMax: 2, pendingCallsMax: 1 }),
  });
  const pending = [client.propose(bytesOf('a')), client.propose(bytesOf('b'))];
  const limit = 'pendingCommandsMax';
  await expect(client.propose(bytesOf('c'))).rejects.toMatchObject({
    code: 'RSL_OVERLOADED',
    limit,
  });
  await Promise.all(pending);
  const status = client.status();
  await expect(client.status()).rejects.toMatchObject({ limit: 'pendingCallsMax' });
  await status;
});

test('commands beyond the session window wait for their turn', async () => {
  await startCountingCluster();
  const client = connect();
  const results = Array.from({ length: 5_000 }, () => client.propose(bytesOf('a')));
  expect((await Promise.all(results)).map(textOf)).toEqual(results.map((_, i) => `a: ${i + 1}`));
});

test('close lets a command that was just submitted finish', async () => {
  await startCountingCluster();
  const client = connect();
  await client.propose(bytesOf('a'));
  const [result] = await Promise.all([client.propose(bytesOf('a')), client.close()]);
  expect(textOf(result)).toBe('a: 2');
});

test('an idle client keeps its session alive beyond the TTL', async () => {
  await startCountingCluster();
  const client = connect({ sessionTtlMs: 1_000 });
  await client.propose(bytesOf('a'));
  const { session } = client;
  const { timeMs } = cluster.replica(1).status();
  await until('twice the TTL to pass', () => {
    return cluster.replica(1).status().timeMs > timeMs + 2_000;
  });
  expect(textOf(await client.propose(bytesOf('a')))).toBe('a: 2');
  expect(client.session).toBe(session);
});

test('a closed client rejects later calls', async () => {
  await startCountingCluster();
  const client = connect();
  await client.propose(bytesOf('a'));
  await client.close();
  await expect(client.propose(bytesOf('b'))).rejects.toMatchObject({ code: 'RSL_CLOSED' });
  await expect(client.status()).rejects.toMatchObject({ code: 'RSL_CLOSED' });
});

test('connectClient rejects an invalid option and names it', async () => {
  await startCluster();
  for (const [option, overrides] of [
    ['group', { group: '' }],
    ['addresses', { addresses: [] }],
    ['sessionTtlMs', { sessionTtlMs: 999 }],
    ['limits.pendingCommandsMax', { limits: { pendingCommandsMax: 0 } }],
    ['addresses', { addresses: [7001 as never] }],
    ['connector', { connector: {} as never }],
    ['adresses', { adresses: [] } as object],
    ['limits.noSuchLimit', { limits: { noSuchLimit: 1 } as never }],
    ['timings', { timings: { retryMsMax: 100 } } as never],
  ] as const) {
    expect(() => cluster.client(overrides)).toThrowError(
      expect.objectContaining({ code: 'RSL_INVALID_OPTION', option }) as Error,
    );
  }
});

test('serveClients rejects an unknown option', async () => {
  await startCluster();
  const listen = network.listener('client:elsewhere');
  const misspelt = serveClients(cluster.replica(1), { listen, statemachine: {} } as never);
  await expect(misspelt).rejects.toThrow('did you mean stateMachine?');
});

test('a caller may reuse the buffer of a command or query once the call returns', async () => {
  await startCountingCluster();
  const client = connect();
  const withReusedBuffer = async (call: (bytes: Uint8Array) => Promise<Uint8Array>) => {
    const bytes = bytesOf('a');
    const result = call(bytes);
    bytes.set(bytesOf('b'));
    return textOf(await result);
  };
  expect(await withReusedBuffer((bytes) => cluster.replica(1).propose(bytes))).toBe('a: 1');
  expect(await withReusedBuffer((bytes) => client.propose(bytes))).toBe('a: 2');
  expect(await withReusedBuffer((bytes) => client.query(bytes))).toBe('2');
});

test('refuses another group that has taken over the name and the addresses', async () => {
  await startCountingCluster();
  const client = connect();
  await client.propose(bytesOf('a'));
  await cluster.close();
  const machine = (): CountingMachine => new CountingMachine();
  cluster = await new Cluster({ clientNetwork: network, machine }).createGroup();
  await expect(client.query(bytesOf('a'))).rejects.toMatchObject({
    code: 'RSL_CLIENT_REFUSED',
    message: expect.stringContaining('the same name and other data'),
  });
  expect(textOf(await connect().query(bytesOf('a')))).toBe('0');
});

test('logs that its session has expired, even if no command is pending', async () => {
  await startCountingCluster();
  const warnings: string[] = [];
  const warn = (_: object, message: string): void => void warnings.push(message);
  const client = connect({ sessionTtlMs: 1_000, logger: { ...silentLogger, warn } });
  await client.propose(bytesOf('a'));
  await cluster.replica(1).relay.close(client.session as string);
  await until('the warning', () => warnings.length > 0);
  expect(warnings).toEqual([expect.stringContaining('the session has expired')]);
});

test.each(['leader', 'follower'] as const)(
  "a client's costly commands on the %s barely delay another client",
  async (role) => {
    let slowId = 0;
    // All replicas share one simulated thread, so only one of them spends the time.
    const machine = (id: number): StateMachine =>
      new (class extends CountingMachine {
        override execute(batch: Batch, results: BatchResults): void {
          for (let i = 0; i < batch.count; i += 1)
            if (id === slowId && batch.bytes[batch.start(i)] === 0x21) clock.block(4);
          super.execute(batch, results);
        }
      })();
    await startCluster({ machine });
    slowId = (await cluster[role]()).id;
    const addresses = [`client:${slowId}`];
    const options = { addresses, connectTo: 'any', sessionTtlMs: 1_000 } as const;
    const [busy, other] = [connect(options), connect(options)];
    await Promise.all([busy, other].map((client) => client.propose(bytesOf('a'))));
    const { session } = busy;
    const costlyCount = (): number => machineOf(slowId).counts.get('!') ?? 0;
    const backlog = Promise.all(Array.from({ length: 1_000 }, () => busy.propose(bytesOf('!'))));
    await until('the first costly commands', () => costlyCount() >= 200);
    const countBefore = costlyCount();
    await other.propose(bytesOf('a'));
    // The busy client keeps about 250 ms in flight, of the 3,200 ms that it has left.
    expect(costlyCount() - countBefore).toBeLessThan(100);
    await backlog;
    expect(costlyCount()).toBe(1_000);
    expect([busy.session, busy.connectedTo]).toEqual([session, addresses[0]]);
  },
);
