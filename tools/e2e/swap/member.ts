/**
 * One member's process in the swap suite. It starts with the parts that its argument names, as
 * docs/guide/swapping-parts.md shows them, and then answers its parent's requests.
 */
import { join } from 'node:path';
import { serveClients } from '@rsl/client';
import { configChange } from '@rsl/config-change';
import { type Addresses, lanes, silentLogger, startReplica } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { fileLog } from '@rsl/log-file';
import { nvmLog } from '@rsl/log-nvm';
import { startNode } from '@rsl/node';
import { keepReleases } from '@rsl/releases';
import { fileSnapshots, snapshots } from '@rsl/snapshot';
import { rdma } from '@rsl/transport-rdma';
import { tcpEndpoint, tcpListener } from '@rsl/transport-tcp';
import { hangTimeoutMs } from '../../cluster/deadline.ts';
import { journal } from '../combinations/journal.ts';
import { emulatedLinks, emulatedTimings } from '../vm/emulated-timings.ts';

/** The parts that a swap replaces. */
export interface Parts {
  /** A log with a name that has been used before still has its old contents. */
  readonly log: 'first files' | 'NVM' | 'second files';
  readonly transport: 'TCP' | 'RDMA and TCP' | 'RDMA';
}

export interface MemberOptions extends Parts {
  readonly entry: 'startNode' | 'startReplica';
  readonly id: number;
  readonly members: Readonly<Record<number, Addresses>>;
  readonly folder: string;
  /** A folder on persistent memory. Set only in the virtual machine. */
  readonly pmemFolder: string | undefined;
}

export type Requests = typeof requests;

const options = JSON.parse(process.argv[2] ?? '') as MemberOptions;
const { folder, id, members, pmemFolder } = options;
const isEmulated = pmemFolder !== undefined;
const dataDir = join(folder, `${id} ${options.log}`);
const peers = Object.entries(members).map(([key, addresses]) => ({ id: Number(key), addresses }));
const patiently = { timeoutMs: hangTimeoutMs };
/** The log is truncated as early as possible, so that a new log needs a snapshot from a peer. */
const schedule = { everySlots: 100, retainSlots: 0 };
const timeouts = isEmulated ? emulatedLinks : {};
const logger = silentLogger;
const common = {
  logger,
  limits: { commandBytesMax: 16 * 1024, batchBytesMax: 32 * 1024 },
  timings: isEmulated ? emulatedTimings : {},
};

function createLog() {
  if (options.log !== 'NVM') return fileLog(join(dataDir, 'log'), { segmentBytes: 256 * 1024 });
  const path = join(pmemFolder ?? folder, `${options.entry}-${id}.log`);
  return nvmLog(path, { bytes: 2 ** 23, requirePmem: isEmulated });
}

function createNetwork() {
  const { rdma: rdmaAddress = '', tcp: listen = '' } = members[id] ?? {};
  const endpoint = tcpEndpoint({ listen, ...timeouts, clients: timeouts });
  if (options.transport === 'TCP') return endpoint;
  const votes = rdma(
    withInternalOptions({ listen: rdmaAddress, sharedKey: 'known to all members', ...timeouts }),
  );
  if (options.transport === 'RDMA')
    return { transport: votes, clients: tcpListener(listen, timeouts) };
  return { transport: lanes({ votes, bulk: endpoint.transport }), clients: endpoint.clients };
}

async function startComposed() {
  const { clients, transport } = createNetwork();
  const changes = configChange();
  const store = fileSnapshots(join(dataDir, 'snapshots'));
  const saves = snapshots({ ...schedule, store });
  const stateMachine = (await keepReleases(journal, { dataDir, logger })).create();
  const replica = await startReplica({
    ...common,
    group: 'default',
    self: id,
    peers: peers.filter((peer) => peer.id !== id),
    stateMachine,
    log: createLog(),
    transport,
    snapshots: saves,
    configChange: changes,
  });
  const server = await serveClients(replica, { listen: clients, stateMachine, logger });
  return {
    replica,
    saveSnapshot: async () => {
      await saves.saveNow();
    },
    entries: () => stateMachine.queries(replica).entries(undefined, patiently),
    renew: (renewed: number) => changes.change({ renew: [renewed] }, patiently),
    storeAddresses: () => changes.change({ move: peers }, patiently),
    close: () => server.close().then(() => replica.close()),
  };
}

async function startWholeNode() {
  const node = await startNode({
    ...common,
    machine: journal,
    id,
    members,
    dataDir,
    allowMemoryStorage: true,
    log: createLog(),
    snapshots: schedule,
    // A node starts out with its default transport, which also serves its clients.
    ...(options.transport === 'TCP' ? { transport: timeouts, clients: timeouts } : createNetwork()),
    renewsLostStores: false, // Lets the parent examine the group before each renewal.
  });
  return {
    replica: node.replica,
    saveSnapshot: async () => {
      await node.snapshots.saveNow();
    },
    entries: () => node.queries.entries(undefined, patiently),
    renew: (renewed: number) => node.members.renew(renewed, patiently),
    storeAddresses: () => node.members.move(members, patiently),
    close: () => node.close(),
  };
}

const { replica, ...calls } = await (options.entry === 'startNode'
  ? startWholeNode()
  : startComposed());
const requests = {
  ...calls,
  createGroup: () => replica.createGroup(peers, patiently),
  canStop: (stopped: number) => replica.canStop(stopped),
  status: async () => replica.status(),
};

// A request that fails ends this process, and thereby the suite.
process.on('message', ([name, argument]: [keyof Requests, number]) => {
  void requests[name](argument).then((result: unknown) => process.send?.({ result }));
});
process.once('disconnect', () => process.exit());
process.send?.({});
