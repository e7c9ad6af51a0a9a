/** Measures the latency of commands in simulated time, on three nodes with the default options. */
import { silentLogger, type StateMachine } from '@rsl/core';
import { connect, defineMachine, type RslNode } from '@rsl/node';
import { type Launch, launchers, type NodeMode } from '../../src/nodes/modes.ts';
import { groupName } from '../../src/nodes/data-directory.ts';
import { Host, type HostProcess } from '../../src/system/host.ts';
import { createHosts } from '../system/fixture.ts';

const machine = defineMachine({
  state: () => ({ total: 0 }),
  commands: { add: (state) => (state.total += 1) },
});

export interface LatencyScenario {
  /** Between any two nodes. */
  readonly roundTripMs: number;
  /** Commands are sent at this rate, whether or not earlier ones have finished. */
  readonly perSecond: number;
  /** A `client` runs on the leader's host. */
  readonly caller?: 'client' | 'follower' | 'leader';
  readonly mode?: NodeMode;
  readonly isOneFollowerDown?: boolean;
}

const syncMs = 1;
const members = { 1: '127.0.1.1:7000', 2: '127.0.1.2:7000', 3: '127.0.1.3:7000' };

const sleep = (process: HostProcess, ms: number): Promise<void> =>
  new Promise((resolve) => process.schedule(ms, resolve));

async function startMember(host: Host, id: 1 | 2 | 3, mode: NodeMode) {
  const running = host.spawn();
  const launch: Launch = {
    running,
    address: members[id],
    shared: { id, members, logger: silentLogger },
    node: { machine: machine as unknown as StateMachine, reports: false },
    log: {},
    observeLog: (log) => log,
    observeTransport: (transport) => transport,
    onHostOpened() {},
    onHostFailed() {},
  };
  const node = (await running.call(() => launchers[mode](launch))) as RslNode<typeof machine>;
  return { host, node, running };
}

/** Returns the latencies of the commands that follow a warm-up of two round trips. */
export async function measureLatenciesMs(scenario: LatencyScenario): Promise<number[]> {
  const { caller = 'leader', mode = 'inline', roundTripMs } = scenario;
  const { finish, host, network } = createHosts();
  const { random } = host;
  network.latencyMs = () => 0.01;
  const start = (id: 1 | 2 | 3) =>
    startMember(new Host(network, `127.0.1.${id}`, random.fork(`${id}`)), id, mode);
  const nodes = await finish(Promise.all([start(1), start(2), start(3)]));
  const [leader, follower, third] = nodes;
  for (const from of nodes) {
    from.host.disk.hooks.latencyMs = () => syncMs;
    for (const to of nodes.filter((other) => other !== from)) {
      const link = network.link(from.host, to.host);
      link.slowUntilMs = Infinity;
      link.extraLatencyMs = roundTripMs / 2;
    }
  }
  await finish(leader.running.call(() => leader.node.createGroup()));
  await finish(leader.running.call(() => leader.node.transferLeadership(1)));
  if (scenario.isOneFollowerDown) third.host.losePower();

  const local = caller === 'leader' ? leader : follower;
  const process = caller === 'client' ? leader.host.spawn() : local.running;
  const options = { addresses: [members[1]], group: groupName, logger: silentLogger, random };
  const measure = () => {
    const { commands } =
      caller === 'client' ? connect<typeof machine>({ ...options, clock: process }) : local.node;
    return sendCommands(process, () => commands.add(), scenario);
  };
  return finish(process.call(measure));
}

async function sendCommands(
  process: HostProcess,
  send: () => Promise<unknown>,
  { perSecond, roundTripMs }: LatencyScenario,
): Promise<number[]> {
  await send();
  const fromMs = process.nowMs() + 2 * roundTripMs;
  const calls: Promise<unknown>[] = [];
  const latenciesMs: number[] = [];
  while (process.nowMs() < fromMs + 2 * roundTripMs) {
    const sentMs = process.nowMs();
    const record = () => sentMs >= fromMs && latenciesMs.push(process.nowMs() - sentMs);
    calls.push(send().then(record));
    await sleep(process, 1_000 / perSecond);
  }
  await Promise.all(calls);
  return latenciesMs;
}
