/** A process with either a node of the shop or some clients. Its parent calls `operations`. */
import { createServer } from 'node:http';
import { adminHandler } from '@rsl/admin';
import { connect, type MemberAddresses, startNode } from '@rsl/node';
import { Callers } from './callers.ts';
import { shop } from './shop.ts';

export interface NodeSettings {
  readonly id: number;
  readonly members: MemberAddresses;
  readonly listen: string;
  readonly dataDir: string;
  readonly adminPort: number;
  /** The cost of an order or a search. */
  readonly costMs: number;
}

export interface ClientSettings {
  /** Differs from the IDs of all other processes. */
  readonly id: number;
  readonly addresses: readonly string[];
  readonly clients: number;
  readonly sessionTtlMs: number;
}

const cell = new Int32Array(new SharedArrayBuffer(4));
// The clocks are refused while a command runs, unless they were looked up before.
const readClockNs = process.hrtime.bigint.bind(undefined);
/** Time that the thread has spent on other things counts as work, up to this much. */
const creditMsMax = 40;
let busyUntilMs = 0;
let costlyCalls = 0;

/**
 * Sleeps instead of computing, as if each node had a core of its own. The capacity therefore stays
 * the same during a run, even if the speed of the computer does not.
 */
function occupyThread(ms: number): void {
  costlyCalls += 1;
  const nowMs = Number(readClockNs()) / 1e6;
  busyUntilMs = Math.max(busyUntilMs, nowMs - creditMsMax) + ms;
  if (busyUntilMs > nowMs) Atomics.wait(cell, 0, 0, busyUntilMs - nowMs);
}

async function startShop({ adminPort, costMs, ...options }: NodeSettings) {
  Object.assign(Atomics, { occupyThread: (ms = costMs) => occupyThread(ms) });
  const node = await startNode({
    machine: shop,
    effects: { sendReceipt() {}, callStep: (_, { commands }) => commands.step() },
    ...options,
  });
  createServer(adminHandler(node)).listen(adminPort, '127.0.0.1');
  return Object.assign(new Callers(options.id, [node]), {
    createGroup: async () => {
      await node.createGroup();
    },
    countCostlyCalls: () => costlyCalls,
    status: () => node.status(),
  });
}
export type NodeOperations = Awaited<ReturnType<typeof startShop>>;

function startClients({ clients, id, ...options }: ClientSettings): Callers {
  const targets = Array.from({ length: clients }, () => connect<typeof shop>(options));
  return new Callers(id, targets);
}

const settings = JSON.parse(process.argv[2] ?? '') as ClientSettings | NodeSettings;
const operations = 'clients' in settings ? startClients(settings) : await startShop(settings);
process.on('disconnect', () => process.exit(0));
process.on('message', ([callId, name, args]: [number, string, unknown[]]) => {
  const result: unknown = Reflect.apply(Reflect.get(operations, name), operations, args);
  void Promise.resolve(result).then((value) => process.send?.([callId, value]));
});
process.send?.([0]);
