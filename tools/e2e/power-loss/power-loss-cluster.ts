/** The cluster of the power-loss suite. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import { localHosts } from '../../cluster/hosts.ts';
import type { Endpoint } from '../../cluster/connection.ts';
import { type ServerProcess, createGroup, createServers } from '../../cluster/servers.ts';
import type { ClusterUnderTest } from '../torture/cluster.ts';
import { FlakeyDisks } from './flakey-disk.ts';

const diskBytes = 512 * 1024 * 1024;
const replicas = 3;

/** Three servers with separate disks that all lose power at the same moment. */
export class PowerLossCluster implements ClusterUnderTest {
  readonly endpoints: readonly Endpoint[];
  readonly sessionAddresses: readonly string[] = [];
  readonly #disks = new FlakeyDisks(replicas, diskBytes);
  readonly #servers: readonly ServerProcess[];
  #hasPower = false;
  #created: Promise<void> | undefined;

  constructor(environment: Readonly<Record<string, string>>) {
    const directory = '/mnt/servers';
    mkdirSync(directory, { recursive: true });
    const hosts = localHosts(replicas);
    this.#servers = createServers({ hosts, directory, firstPort: 27_900, environment }).map(
      (server, i) => server.withDirectory(`${this.#disks.mountPoints[i]}/data`),
    );
    this.endpoints = this.#servers.map(({ endpoint }) => endpoint);
  }

  get admins(): readonly ServerProcess[] {
    return this.#servers;
  }

  get unexpectedExits(): readonly string[] {
    return this.#servers.flatMap(({ unexpectedExits }) => unexpectedExits);
  }

  start(): Promise<void> {
    if (!this.#hasPower) this.#disks.powerOn();
    this.#hasPower = true;
    for (const server of this.#servers) if (!server.isRunning) server.start();
    this.#created ??= createGroup(this.#servers);
    return this.#created;
  }

  heal(): Promise<void> {
    return this.start();
  }

  /** Makes everything written so far durable, even if the servers do not sync. */
  sync(): void {
    execFileSync('sync');
  }

  /**
   * Freezes the disks, kills the servers, and only then drops the pending writes. In this order, no
   * server can mistake a dropped write for a durable one and acknowledge it to a client.
   */
  async cutPower(): Promise<void> {
    this.#disks.freeze();
    const exits = this.#servers.map((server) => server.kill());
    this.#disks.dropWrites();
    await Promise.all(exits);
    this.#disks.powerOff();
    this.#hasPower = false;
  }

  async close(): Promise<void> {
    await Promise.all(this.#servers.map((server) => server.kill()));
  }

  /** Returns the last lines of each server's log, for diagnosing a failure. */
  logs(): string {
    return this.#servers
      .map(({ options }) =>
        execFileSync('tail', ['-n', '8', options.logFile], { encoding: 'utf8' }),
      )
      .join('\n');
  }
}
