/** What `bench compare` needs of each system that it measures. */
import type { Testbed } from '../../testbed.ts';
import type { Measurement } from '../../workload.ts';
import type { Host } from './hosts.ts';
import type { BankClient, Form } from './transfers.ts';

export interface RunningSystem {
  readonly version: string;
  /** Waits until there is a leader, and returns the host that it runs on. */
  findLeader(): Promise<Host>;
  /** Sends transfers from the leader's own process at a fixed rate, if the system allows that. */
  readonly measureOnLeader?: (perSecond: number, ms: number) => Promise<Measurement>;
  /** By account, the sum of the transfers that `measureOnLeader` had acknowledged. */
  readonly leaderBalances?: () => Promise<Float64Array>;
}

/** The module of a system. */
export interface System {
  readonly forms: readonly Form[];
  /** Starts a durable replica on each host. `secret` is for a system that needs a password. */
  start(testbed: Testbed, hosts: readonly Host[], secret: string): Promise<RunningSystem>;
  /** Runs in the client's process, and creates the accounts if they do not exist yet. */
  openBank(leader: Host, secret: string): Promise<BankClient>;
}
