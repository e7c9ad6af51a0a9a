/**
 * Listens on the RDMA device that owns an address, and accepts *lanes* (RDMA queue pairs). If the
 * device is removed, fails or loses the address, the listener releases it and retries with backoff
 * until it can listen again.
 */
import { isRslError } from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import {
  Backoff,
  formatAddress,
  type PeerHandler,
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

export interface RdmaDeps {
  readonly addon: RdmaAddon;
  readonly settings: RdmaSettings;
  readonly authenticator: Authenticator;
}

const lanesPerPeer = 2;

export class RdmaListener implements PeerListener {
  readonly #deps: RdmaDeps;
  readonly #context: TransportContext;
  readonly #handshakes: PendingHandshakes<Handshake>;
  readonly #handler: PeerHandler;
  readonly #backoff: Backoff;
  /**
   * Manages the open device. If the device is lost, outgoing connections fail until
   * `#listenAgain` succeeds.
   */
  #laneManager: LaneManager | undefined;
  /** The address that was first bound. Peers know its port, so `#listenAgain` must reuse it. */
  #address: HostPort | undefined;
  #retryAtMs = Infinity;
  #removedDeviceCounters: Readonly<Record<string, number>> = {};
  #isClosed = false;

  constructor(deps: RdmaDeps, context: TransportContext, handler: PeerHandler) {
    this.#deps = deps;
    this.#context = context;
    this.#handler = handler;
    this.#handshakes = new PendingHandshakes(context, handler, context.settings.handshakesMax);
    const { reconnectDelayMsMin, reconnectDelayMsMax } = context.settings;
    this.#backoff = new Backoff(reconnectDelayMsMin, reconnectDelayMsMax, context.random);
  }

  get laneManager(): LaneManager {
    if (this.#laneManager === undefined) throw new Error('dial called before listen');
    return this.#laneManager;
  }

  async listen(address: HostPort): Promise<HostPort> {
    const laneManager = this.#open(address);
    this.#laneManager = laneManager;
    this.#address = { host: address.host, port: laneManager.network.port };
    return this.#address;
  }

  tick(): void {
    this.#handshakes.tick();
    this.#laneManager?.tick();
    if (this.#context.time.nowMs >= this.#retryAtMs && !this.#isClosed) this.#listenAgain();
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    this.#handshakes.close();
    await this.#laneManager?.close();
  }

  /** Totals over the current device and all removed ones. */
  counters(): Readonly<Record<string, number>> {
    return addCounters(this.#removedDeviceCounters, this.#laneManager?.counters() ?? {});
  }

  #open(address: HostPort): LaneManager {
    const { addon, settings } = this.#deps;
    return new LaneManager(addon, address, settings, {
      onConnectRequest: (lane) => this.#onConnectRequest(lane),
      onDeviceLost: (reason) => this.#onDeviceLost(reason),
    });
  }

  #onDeviceLost(reason: string): void {
    const { counters, log, time } = this.#context;
    counters.increment('deviceRemovals');
    const message = 'lost the RDMA device; trying to listen again';
    log.writeLimited('warn', 'device', { address: this.#addressText, reason }, message);
    this.#retryAtMs = time.nowMs + this.#backoff.nextDelayMs();
  }

  #listenAgain(): void {
    const { counters, log, time } = this.#context;
    if (this.#address === undefined) return;
    try {
      const laneManager = this.#open(this.#address);
      this.#removedDeviceCounters = this.counters();
      this.#laneManager = laneManager;
    } catch (error) {
      const reason = messageOf(error);
      log.writeLimited('warn', 'no device', { reason }, 'there is no RDMA device yet; retrying');
      this.#retryAtMs = time.nowMs + this.#backoff.nextDelayMs();
      return;
    }
    this.#retryAtMs = Infinity;
    this.#backoff.reset();
    counters.increment('deviceReturns');
    log.info({ address: this.#addressText }, 'listening on an RDMA device again');
  }

  #onConnectRequest(lane: number): void {
    const { laneManager } = this;
    const { network } = laneManager;
    if (this.#isClosed) {
      network.closeLane(lane);
      return;
    }
    const remote = network.remote(lane);
    const socket = new RdmaSocket(network, remote.slice(0, remote.lastIndexOf(':')));
    laneManager.register(socket, lane);
    this.#context.counters.increment('accepts');
    const connection = this.#handshakes.accept(socket, remote);
    this.#keepLanesFree();
    socket.reader = connection;
    try {
      this.#deps.authenticator.acceptInbound(socket, network, lane);
    } catch (error) {
      if (!isRslError(error, 'RSL_FRAME_INVALID')) throw error;
      connection.reportViolation(error);
    }
  }

  /**
   * Keeps enough lanes free for one more peer, because the addon rejects connect requests when no
   * lane is free. Closes a pending handshake if possible, or else the connection of an unknown
   * peer.
   */
  #keepLanesFree(): void {
    const freeLanes = this.#deps.settings.tuning.lanesMax - this.laneManager.openCount;
    if (freeLanes >= lanesPerPeer) return;
    // Always spare as many connections as one peer needs.
    if (!this.#handshakes.evictConnectionIfMoreThan(lanesPerPeer))
      this.#handler.evictConnectionIfMoreThan(lanesPerPeer);
  }

  get #addressText(): string {
    return this.#address === undefined ? '' : formatAddress(this.#address);
  }
}

type CounterValues = Readonly<Record<string, number>>;

function addCounters(a: CounterValues, b: CounterValues): CounterValues {
  const names = Object.keys({ ...a, ...b });
  return Object.fromEntries(names.map((name) => [name, (a[name] ?? 0) + (b[name] ?? 0)]));
}
