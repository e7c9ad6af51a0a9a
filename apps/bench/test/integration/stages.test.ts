/** Injects a delay into one part of a group in this process, and checks which stage shows it. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { connectClient, serveClients } from '@rsl/client';
import { type Batch, type BatchResults, type Replica, silentLogger, startReplica } from '@rsl/core';
import { MemoryDisk, memoryLog, MemoryNetwork, memoryTransport } from '@rsl/testing';
import { tcpConnector, tcpListener } from '@rsl/transport-tcp';
import { expect, onTestFinished, test } from 'vitest';
import { ChecksumStateMachine } from '../../src/checksum-state-machine.ts';
import { sum } from '../../src/math.ts';
import { probeFunctions } from '../../src/processes/probe.ts';
import { type Trace, traceRun } from '../../src/stages/breakdown.ts';
import { toTraceEvents } from '../../src/stages/trace-events.ts';
import { measureCallers } from '../../src/typed/callers.ts';

type Part = 'all logs' | "followers' logs" | 'peer network' | 'requests' | 'replies' | 'handler';
type Call = 'command' | 'local command' | 'query';

const delayMs = 50;
const callsPerRun = 7;
const members = [1, 2, 3].map((id) => ({ id, addresses: { memory: `memory:${id}` } }));

class SlowMachine extends ChecksumStateMachine {
  delayMs = 0;

  override execute(batch: Batch, results: BatchResults): void {
    this.#block();
    super.execute(batch, results);
  }

  override query(query: Uint8Array): Uint8Array {
    this.#block();
    return super.query(query);
  }

  #block(): void {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, this.delayMs);
  }
}

const runAfter = (ms: number, run: () => void): void => {
  if (ms === 0) setImmediate(run);
  else setTimeout(run, ms);
};

/** Returns the address of a proxy for `address`, which delays the bytes in each direction. */
async function startProxy(address: string, delayMsOf: (part: Part) => number): Promise<string> {
  const relay = (from: Socket, to: Socket, part: Part): void => {
    from.setNoDelay().on('data', (bytes) => runAfter(delayMsOf(part), () => to.write(bytes)));
    from.on('close', () => to.destroy()).on('error', () => {}); // Either side may close first.
  };
  const server = createServer((client) => {
    const replica = connect(Number(address.split(':')[1]), '127.0.0.1');
    relay(client, replica, 'requests');
    relay(replica, client, 'replies');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function traceWithDelay(call: Call, slowPart: Part): Promise<Trace> {
  let leader: Replica | undefined;
  const delayMsOf = (part: Part): number => (leader && part === slowPart ? delayMs : 0);
  const deliveryDelays = () => [delayMsOf('peer network')];
  const network = new MemoryNetwork({ schedule: runAfter, deliveryDelays });
  const machines = members.map(() => new SlowMachine());
  const replicas = await Promise.all(
    machines.map(async (stateMachine, i) => {
      const self = i + 1;
      const disk = new MemoryDisk();
      const voteMs = () =>
        delayMsOf('all logs') + (self === leader?.id ? 0 : delayMsOf("followers' logs"));
      // Only votes are slow, because a vote that queued behind another write would wait twice.
      const hasVote = () => disk.pending.some((a) => a.records.some(({ kind }) => kind === 'vote'));
      const scheduleWrite = (run: () => void) => runAfter(hasVote() ? voteMs() : 0, run);
      const log = memoryLog({ disk, scheduleWrite });
      const transport = memoryTransport(network, `memory:${self}`);
      const options = { group: 'traced', self, stateMachine, log, transport };
      const replica = await startReplica({ ...options, logger: silentLogger });
      onTestFinished(() => replica.close());
      return replica;
    }),
  );
  const elected = new Promise<Replica>((resolve) => {
    for (const replica of replicas) replica.on('recovered', () => resolve(replica));
  });
  await replicas[0]?.createGroup(members);
  const replica = (leader = await elected);
  const stateMachine = machines[replica.id - 1] as SlowMachine;
  stateMachine.delayMs = delayMsOf('handler');
  const server = await serveClients(replica, { listen: tcpListener('127.0.0.1:0'), stateMachine });
  onTestFinished(() => server.close());
  const addresses = [await startProxy(server.address, delayMsOf)];
  const connector = tcpConnector();
  const client = connectClient({ group: 'traced', addresses, connectTo: 'any', connector });
  onTestFinished(() => client.close());
  const bytes = new Uint8Array(8);
  const send = (): Promise<unknown> =>
    call === 'query' ? client.query(bytes) : (call === 'command' ? client : replica).propose(bytes);
  return traceRun([{ probe: probeFunctions }], 0, () => {
    let count = 0;
    return measureCallers([0], 0, send, { canStop: () => ++count === callsPerRun });
  });
}

test.each<[Call, Part, string]>([
  ['command', 'requests', 'way to the leader'],
  ['command', 'all logs', "leader's append"],
  ['command', "followers' logs", "followers' round trip"],
  ['command', 'peer network', "followers' round trip"],
  ['command', 'handler', 'execution'],
  ['command', 'replies', 'reply'],
  ['local command', 'all logs', "leader's append"],
  ['query', 'requests', 'way to the replica'],
  ['query', 'peer network', 'read barrier'],
  ['query', 'handler', 'execution'],
])('for a %s, a delay in %j appears in the stage "%s"', async (call, part, expected) => {
  const { breakdown } = await traceWithDelay(call, part);
  const { completeCount, latencyMeanUs, stages, sumUs } = breakdown;
  expect(completeCount).toBe(callsPerRun);
  // Queries get only a share of a replica's time, so a slow one also makes the next one wait.
  const slowStages =
    call === 'query' && part === 'handler' ? [expected, 'wait for execution'] : [expected];
  const othersUs = sum(
    stages.flatMap(({ name, p50Us }) => (slowStages.includes(name) ? [] : p50Us)),
  );
  expect(stages.find(({ name }) => name === expected)?.p50Us).toBeGreaterThan(othersUs);
  expect(sumUs / latencyMeanUs).toBeCloseTo(1, 2);
});

interface TraceEvent {
  readonly name: string;
  readonly pid: number;
  readonly ts: number;
  readonly dur: number;
  readonly args: { readonly name?: string; readonly slot?: number; readonly slots?: number[] };
}

test('the trace file shows the stages of a call, and the appends of a quorum', async () => {
  const trace = await traceWithDelay('command', "followers' logs");
  const { traceEvents } = JSON.parse(toTraceEvents({ load: trace })) as {
    traceEvents: TraceEvent[];
  };
  const slot = trace.paths[0]?.slot ?? expect.unreachable();
  const [call, ...stages] = traceEvents.filter(({ args }) => args.slot === slot);
  expect(stages.map(({ name }) => name)).toEqual(trace.breakdown.stages.map(({ name }) => name));
  expect(stages[0]?.ts).toBe(call?.ts);
  expect(sum(stages.map(({ dur }) => dur))).toBe(call?.dur);
  const appends = traceEvents.filter(({ args }) => args.slots?.includes(slot));
  expect(new Set(appends.map(({ pid }) => pid)).size).toBeGreaterThanOrEqual(2);
});
