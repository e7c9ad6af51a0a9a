/** A cluster of real server processes, with fault injection by signals and network namespaces. */
import { readFileSync } from 'node:fs';
import type { Credentials } from '@rsl/certificates';
import type { NamespaceHosts } from '../../cluster/hosts.ts';
import type { Endpoint } from '../../cluster/connection.ts';
import type { ServerProcess } from '../../cluster/servers.ts';
import type { TestCluster } from '../../cluster/test-cluster.ts';
import type { ClusterUnderTest } from './cluster.ts';
import { type Fault, type FaultInjector, isPartition } from './fault-schedule.ts';

export class ProcessCluster implements ClusterUnderTest, FaultInjector {
  readonly endpoints: readonly Endpoint[];
  readonly sessionAddresses: readonly string[];
  readonly sessionTls: Credentials | undefined;
  readonly faultCounts: Record<string, number> = {};
  readonly #cluster: TestCluster;
  readonly #servers: readonly ServerProcess[];
  readonly #namespaces: NamespaceHosts | undefined;
  /** Reference counts of overlapping faults with the same effect. The last to end reverts it. */
  readonly #refCounts = new Map<string, number>();

  constructor(cluster: TestCluster) {
    this.#cluster = cluster;
    this.#servers = cluster.servers;
    this.#namespaces = cluster.network;
    this.endpoints = cluster.servers.map(({ endpoint }) => endpoint);
    this.sessionAddresses = cluster.servers.map(({ address }) => address);
    this.sessionTls = cluster.certificates?.application;
  }

  get admins(): readonly ServerProcess[] {
    return this.#servers;
  }

  get unexpectedExits(): readonly string[] {
    return this.#cluster.unexpectedExits;
  }

  /** Counts the snapshot events in the servers' logs. */
  get snapshotCounts(): Readonly<Record<'saved' | 'copied' | 'loaded', number>> {
    const logs = this.#servers.map(({ options }) => readFileSync(options.logFile, 'utf8')).join();
    const countMessages = (message: string): number => logs.split(`"msg":"${message}"`).length - 1;
    return {
      saved: countMessages('snapshot saved'),
      copied: countMessages('snapshot copied from a peer'),
      loaded: countMessages('snapshot loaded'),
    };
  }

  start(): Promise<void> {
    return this.#cluster.start();
  }

  inject(fault: Fault): void {
    if (isPartition(fault) && this.#namespaces === undefined) return;
    const affectsAll = fault.replicas.length === this.#servers.length;
    const name = affectsAll ? `${fault.kind} all` : fault.kind;
    this.faultCounts[name] = (this.faultCounts[name] ?? 0) + 1;
    switch (fault.kind) {
      case 'kill':
        return this.#signal(fault, 'SIGKILL');
      case 'pause':
        return this.#signal(fault, 'SIGSTOP');
      case 'terminate':
        return this.#signal(fault, 'SIGTERM');
      default:
        return this.#updatePartition(fault, 1);
    }
  }

  revert(fault: Fault): void {
    if (isPartition(fault)) {
      if (this.#namespaces !== undefined) this.#updatePartition(fault, -1);
      return;
    }
    for (const i of fault.replicas) {
      const isLast = this.#updateRefCount(`${fault.kind} ${i}`, -1) === 0;
      if (!isLast) continue;
      if (fault.kind === 'pause') this.#servers[i]?.signal('SIGCONT');
      else void this.#restart(i);
    }
  }

  /** Resumes paused servers and restarts stopped ones. The schedule has reverted all partitions. */
  async heal(): Promise<void> {
    for (const server of this.#servers) server.signal('SIGCONT');
    await Promise.all(this.#servers.map((_, i) => this.#restart(i)));
  }

  #signal(fault: Fault, signal: NodeJS.Signals): void {
    for (const i of fault.replicas) {
      this.#updateRefCount(`${fault.kind} ${i}`, 1);
      this.#servers[i]?.signal(signal);
    }
  }

  /** Kills the server first if it has been signalled but has not exited yet. */
  async #restart(i: number): Promise<void> {
    const server = this.#servers[i];
    if (server === undefined) return;
    if (server.isStopping) await server.kill();
    if (!server.isRunning) server.start();
  }

  #updatePartition({ kind, replicas }: Fault, delta: 1 | -1): void {
    if (kind === 'partition') {
      for (const i of replicas) this.#updateIsolation(i, delta);
      return;
    }
    const affected = new Set(replicas);
    for (const a of this.#servers.keys()) {
      for (const b of this.#servers.keys()) {
        if (a !== b && isDropped(kind, affected.has(a), affected.has(b))) {
          this.#updateTrafficBlock(a, b, delta);
        }
      }
    }
  }

  #updateIsolation(i: number, delta: 1 | -1): void {
    const count = this.#updateRefCount(`isolate ${i}`, delta);
    if (delta === 1 && count === 1) this.#namespaces?.isolate(i);
    if (delta === -1 && count === 0) this.#namespaces?.reconnect(i);
  }

  #updateTrafficBlock(from: number, to: number, delta: 1 | -1): void {
    const count = this.#updateRefCount(`drop ${from} to ${to}`, delta);
    if (delta === 1 && count === 1) this.#namespaces?.blockTraffic(from, to);
    if (delta === -1 && count === 0) this.#namespaces?.unblockTraffic(from, to);
  }

  #updateRefCount(effect: string, delta: 1 | -1): number {
    const count = (this.#refCounts.get(effect) ?? 0) + delta;
    this.#refCounts.set(effect, count);
    return count;
  }
}

/** Whether a partition drops traffic, given whether it affects the sender and the receiver. */
function isDropped(kind: Fault['kind'], affectsSender: boolean, affectsReceiver: boolean): boolean {
  switch (kind) {
    case 'partition-peers':
      return affectsSender !== affectsReceiver;
    case 'partition-inbound':
      return !affectsSender && affectsReceiver;
    case 'partition-outbound':
      return affectsSender && !affectsReceiver;
    case 'partition-pair':
      return affectsSender && affectsReceiver;
    default:
      return false;
  }
}
