/** What `bench compare` needs of each system that it measures. */
import type { Testbed } from '../../testbed.ts';
import type { OrderCommands } from '../../typed/shop.ts';
import type { Measurement } from '../../workload.ts';
import type { Host } from './hosts.ts';
import type { BankClient, Form } from './transfers.ts';

export const workloadNames = ['orders', 'transfers'] as const;
export type WorkloadName = (typeof workloadNames)[number];

/** A system's client for orders, connected to the leader. */
export interface ShopClient {
  /** Returns the commands of each connection of `form`. */
  connect(form: Form): Promise<OrderCommands[]>;
  /** Returns the same as the query `totals` of the shop's machine. */
  readTotals(): Promise<ReadonlyMap<string, number>>;
  /** Sends some pending receipts, and returns their number. Absent if the leader sends them. */
  readonly sendReceipts?: () => Promise<number>;
}

/** What the replicas' processes have done, which the client cannot know. */
export interface ReplicaActivity {
  /** By account, the sum of the transfers that `measureOnLeader` had acknowledged. */
  readonly balances?: Float64Array;
  readonly receiptsSent?: number;
}

export interface RunningSystem {
  readonly version: string;
  /** Waits until there is a leader, and returns the host that it runs on. */
  findLeader(): Promise<Host>;
  /** Sends transfers from the leader's own process at a fixed rate, if the system allows that. */
  readonly measureOnLeader?: (perSecond: number, ms: number) => Promise<Measurement>;
  readonly readActivity?: () => Promise<ReplicaActivity>;
  /** Waits until the leader has sent all receipts. */
  readonly waitForReceipts?: () => Promise<unknown>;
  /** Returns how many snapshots the replicas have saved in all. */
  readonly countSnapshots?: () => Promise<number>;
}

/** The module of a system. */
export interface System {
  /** A system is not measured on a workload for which it has no forms. */
  readonly forms: Readonly<Record<WorkloadName, readonly Form[]>>;
  /** How long the system and its client need to reach their full speed. */
  readonly warmUpMs: number;
  /** With `--small`, the loads with more callers than this are skipped. */
  readonly smallCallersMax?: number;
  /** Starts a durable replica on each host. `secret` is for a system that needs a password. */
  start(
    testbed: Testbed,
    hosts: readonly Host[],
    secret: string,
    workload: WorkloadName,
  ): Promise<RunningSystem>;
  /** Runs in the client's process, and creates the accounts if they do not exist yet. */
  openBank(leader: Host, secret: string): Promise<BankClient>;
  /** Likewise for the items and the customers. */
  openShop?(leader: Host, secret: string): Promise<ShopClient>;
}
