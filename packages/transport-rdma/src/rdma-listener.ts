import { FrameError } from '@rsl/core';
import {
  Backoff,
  formatAddress,
  type HandshakeHandler,
  type Handshake,
  type HostPort,
  PendingHandshakes,
  type PeerListener,
  type TransportContext,
} from '@rsl/peering';
import type { Authenticator } from './authenticator.ts';
import { LaneManager } from './lane-manager.ts';
import type { RdmaAddon } from './native.ts';
import type { RdmaSettings } from './options.ts';
import { RdmaSocket } from './rdma-socket.ts';

/** What both who dials and who listens need. */
export interface RdmaDeps {
  readonly addon: RdmaAddon;
  readonly settings: RdmaSettings;
  readonly authenticator: Authenticator;
}

/**
 * Listens on the device that has the address. When that was removed, all its lanes are over and it
 * is let go; then the address is tried, after growing waits, until a device has it again.
 */
export class RdmaListener implements PeerListener {
  readonly #parts: RdmaDeps;
  readonly #around: TransportContext;
  readonly #lobby: PendingHandshakes<Handshake>;
  readonly #backoff: Backoff;
  /** Those of a device that was removed stay until there are others: nobody can be dialed. */
  #lanes: LaneManager | undefined;
  /** The port is what was taken first: peers know it. */
  #address: HostPort | undefined;
  #triesAgainMs = Infinity;
  #countsBefore: Readonly<Record<string, number>> = {};
  #isClosed = false;

  constructor(parts: RdmaDeps, around: TransportContext, greeter: HandshakeHandler<Handshake>) {
    this.#parts = parts;
    this.#around = around;
    this.#lobby = new PendingHandshakes(around, greeter);
    const { reconnectDelayMsMin, reconnectDelayMsMax } = around.settings;
    this.#backoff = new Backoff(reconnectDelayMsMin, reconnectDelayMsMax, around.random);
  }

  get lanes(): LaneManager {
    if (this.#lanes === undefined) throw new Error('dialed before it listened');
    return this.#lanes;
  }

  async listen(address: HostPort): Promise<HostPort> {
    const lanes = this.#open(address);
    this.#lanes = lanes;
    this.#address = { host: address.host, port: lanes.network.port };
    return this.#address;
  }

  tick(): void {
    this.#lobby.tick();
    if (this.#around.time.nowMs >= this.#triesAgainMs && !this.#isClosed) this.#listenAgain();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#lobby.close();
    await this.#lanes?.close();
  }

  /** What all devices and their lanes have counted; nothing before it listens. */
  counters(): Readonly<Record<string, number>> {
    return sumOf(this.#countsBefore, this.#lanes?.counters() ?? {});
  }

  #open(address: HostPort): LaneManager {
    const { addon, settings } = this.#parts;
    return new LaneManager(addon, address, settings, {
      onConnectRequest: (lane) => this.#asked(lane),
      onDeviceRemoved: () => this.#gone(),
    });
  }

  #gone(): void {
    const { counters, log, time } = this.#around;
    counters.increment('deviceRemovals');
    log.rateLimited(
      'warn',
      'device',
      { address: this.#listensOn },
      'the RDMA device was removed; listening again once there is one',
    );
    this.#triesAgainMs = time.nowMs + this.#backoff.nextDelayMs();
  }

  #listenAgain(): void {
    const { counters, log, time } = this.#around;
    if (this.#address === undefined) return;
    try {
      const lanes = this.#open(this.#address);
      this.#countsBefore = this.counters();
      this.#lanes = lanes;
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error);
      log.rateLimited('warn', 'no device', { why }, 'there is no RDMA device yet; trying again');
      this.#triesAgainMs = time.nowMs + this.#backoff.nextDelayMs();
      return;
    }
    this.#triesAgainMs = Infinity;
    this.#backoff.reset();
    counters.increment('deviceReturns');
    log.info({ address: this.#listensOn }, 'listening on an RDMA device again');
  }

  /** Somebody dials us. */
  #asked(lane: number): void {
    const { lanes } = this;
    const { network } = lanes;
    if (this.#isClosed) {
      network.closeLane(lane);
      return;
    }
    const remote = network.remote(lane);
    const wire = new RdmaSocket(network, remote.slice(0, remote.lastIndexOf(':')));
    lanes.register(wire, lane);
    const connection = this.#lobby.admit(wire, remote);
    if (connection === undefined) return;
    wire.reader = connection;
    try {
      this.#parts.authenticator.acceptInbound(wire, network, lane);
    } catch (error) {
      if (!(error instanceof FrameError)) throw error;
      connection.reportViolation(error);
    }
  }

  get #listensOn(): string {
    return this.#address === undefined ? '' : formatAddress(this.#address);
  }
}

function sumOf(
  one: Readonly<Record<string, number>>,
  other: Readonly<Record<string, number>>,
): Readonly<Record<string, number>> {
  const names = Object.keys({ ...one, ...other });
  return Object.fromEntries(names.map((name) => [name, (one[name] ?? 0) + (other[name] ?? 0)]));
}
