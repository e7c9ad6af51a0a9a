/** Binds the conformance suites to the in-memory adapters, which a test may alter first. */
import { defaultLimits, RslError, silentLogger } from '@rsl/core';
import {
  type ClientConnection,
  type ClientConnectionEvents,
  createOpenContext,
  type Endpoint,
  type LogStore,
  type SnapshotStore,
  type TransportEvents,
} from '@rsl/core/protocol';
import {
  clientTransportCases,
  type ConformanceCase,
  corruptSnapshotCases,
  failingLogStoreCases,
  fullDiskLogCases,
  fullDiskSnapshotCases,
  logStoreCases,
  lostTailLogCases,
  MemoryClientNetwork,
  MemoryDisk,
  memoryLog,
  MemoryNetwork,
  MemorySnapshotDisk,
  memorySnapshots,
  memoryTransport,
  snapshotStoreCases,
  type StoreOwner,
  transportCases,
} from '@rsl/testing';

export interface BoundCase {
  readonly name: string;
  readonly run: () => Promise<void>;
}

/** Returns the methods to replace in a store that has just been opened. */
export type LogChange = (log: LogStore, disk: MemoryDisk) => Partial<LogStore>;
export type SnapshotChange = (
  store: SnapshotStore,
  disk: MemorySnapshotDisk,
) => Partial<SnapshotStore>;

/** Replaces methods of each endpoint, or intercepts its events. */
export interface TransportChange {
  readonly endpoint?: (endpoint: Endpoint, frameBytesMax: number) => Partial<Endpoint>;
  readonly events?: (events: TransportEvents) => Partial<TransportEvents>;
}

/** Returns the methods to replace in each end of a client connection. */
export type ClientChange = (
  connection: ClientConnection,
  events: () => ClientConnectionEvents,
) => Partial<ClientConnection>;

const context = createOpenContext({ group: 'conformance', self: 1, logger: silentLogger });

/** Returns a view of `target` in which some members are replaced. */
export const override = <T extends object>(target: T, members: Partial<T> = {}): T =>
  new Proxy(target, {
    get(_, key) {
      const member: unknown = Reflect.get(key in members ? members : target, key);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });

const bind = <Open>(
  cases: readonly ConformanceCase<Open>[],
  create: () => Open | Promise<Open>,
): BoundCase[] => cases.map(({ name, run }) => ({ name, run: async () => run(await create()) }));

export function logSuite(change?: LogChange): BoundCase[] {
  const create = (disk = new MemoryDisk()) => ({
    async open(this: void, owner?: StoreOwner) {
      const log = await memoryLog({ disk }).open({ ...context, ...owner });
      return override(log, change?.(log, disk));
    },
    mustRepair: change === undefined,
    prepareTailLoss: () => {
      const earlier = new Set(disk.records);
      return () => disk.loseTail(disk.records.filter((record) => !earlier.has(record)).length);
    },
    fail: () => void (disk.failure = new RslError('RSL_STORAGE_FAILED', 'injected failure')),
    fill: () => void (disk.isFull = true),
    free: () => void (disk.isFull = false),
  });
  const openFaulty = async (harness = create()) => ({ ...harness, log: await harness.open() });
  return [
    ...bind(logStoreCases, () => create().open),
    ...bind(lostTailLogCases, create),
    ...bind(failingLogStoreCases, () => openFaulty),
    ...bind(fullDiskLogCases, () => openFaulty),
  ];
}

export function snapshotSuite(change?: SnapshotChange): BoundCase[] {
  const openerOf = (disk: MemorySnapshotDisk) => async (owner?: StoreOwner) => {
    const store = await memorySnapshots(disk).open({ ...context, ...owner });
    return override(store, change?.(store, disk));
  };
  const openFaulty = async (disk = new MemorySnapshotDisk()) => ({
    store: await openerOf(disk)(),
    fill: () => void (disk.bytesFree = 100_000),
    free: () => void (disk.bytesFree = Infinity),
    corrupt: ({ slot }: { slot: number }) => void disk.damage(slot, 1_000_000),
  });
  return [
    ...bind(snapshotStoreCases, () => openerOf(new MemorySnapshotDisk())),
    ...bind(fullDiskSnapshotCases, () => openFaulty),
    ...bind(corruptSnapshotCases, openFaulty),
  ];
}

export function transportSuite(change?: TransportChange): BoundCase[] {
  return bind(transportCases, () => {
    let network: MemoryNetwork | undefined;
    let openedCount = 0;
    return async (overrides = {}, guestTimeoutMs = 5_000) => {
      network ??= new MemoryNetwork({ guestTimeoutMs });
      openedCount += 1;
      const memory = `memory:${openedCount}`;
      const limits = { ...defaultLimits, ...overrides };
      const base = await memoryTransport(network, memory).open({ ...context, limits });
      const transport = override(base, {
        open(local, events) {
          const endpoint = base.open(local, override(events, change?.events?.(events)));
          return override(endpoint, change?.endpoint?.(endpoint, limits.frameBytesMax));
        },
      });
      return { transport, addresses: { memory }, isReliable: change === undefined };
    };
  });
}

export function clientSuite(change?: ClientChange): BoundCase[] {
  const alter: (...args: Parameters<ClientChange>) => ClientConnection = (connection, events) =>
    override(connection, change?.(connection, events));
  return bind(clientTransportCases, () => (overrides) => {
    const network = new MemoryClientNetwork();
    const limits = { ...defaultLimits, ...overrides };
    const connector = network.connector(context.clock, limits);
    let openedCount = 0;
    return {
      async listen(address = `memory:${(openedCount += 1)}`) {
        const listener = await network.listener(address).open({ ...context, limits });
        return override(listener, {
          serve: (accept) =>
            listener.serve((connection) => {
              const events: ClientConnectionEvents = accept(alter(connection, () => events));
              return events;
            }),
        });
      },
      connector: {
        connect: (address, events) => alter(connector.connect(address, events), () => events),
      },
    };
  });
}
