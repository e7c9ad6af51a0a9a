import { DeviceUnavailableError, ListenError } from '@rsl/core';
import { formatAddress, type HostPort } from '@rsl/peering';
import {
  type RdmaAddon,
  closeReasonDisconnected,
  eventKinds,
  type NativeNetwork,
  type NativeNetworkOptions,
  closeReasons,
} from './native.ts';
import type { RdmaSettings } from './options.ts';
import { probeWithAddon } from './probe.ts';
import type { RdmaSocket } from './rdma-socket.ts';

/** Who hears of what is no wire's. */
export interface LaneManagerOwner {
  /** Somebody dials. */
  onConnectRequest(lane: number): void;
  /** The device was removed, and let go; every wire is over. */
  onDeviceRemoved(): void;
}

/** The network of one transport on one device, and the wire on each of its lanes. */
export class LaneManager {
  readonly network: NativeNetwork;
  readonly #owner: LaneManagerOwner;
  readonly #wires = new Map<number, RdmaSocket>();
  #whenEmpty: (() => void) | undefined;
  /** Once it is closed. */
  #lastCounts: Readonly<Record<string, number>> | undefined;

  /** RSL_LISTEN_FAILED; RSL_DEVICE_UNAVAILABLE. */
  constructor(
    addon: RdmaAddon,
    { host, port }: HostPort,
    { lanes, libraryFolder }: RdmaSettings,
    owner: LaneManagerOwner,
  ) {
    this.#owner = owner;
    const wanted = { ...lanes, host, port, libraryFolder };
    try {
      this.network = new addon.Network(wanted, (count) => this.#heard(count));
    } catch (error) {
      throw openingError(addon, wanted, error);
    }
  }

  /** A wire on a lane, until either is over. */
  register(wire: RdmaSocket, lane: number): void {
    wire.lane = lane;
    this.#wires.set(lane, wire);
    wire.once('close', () => {
      this.#wires.delete(lane);
      if (this.#wires.size === 0) this.#whenEmpty?.();
    });
  }

  /** Begins to connect. Throws if there is no lane, or no device any more. */
  dial(wire: RdmaSocket, { host, port }: HostPort, greeting: Uint8Array): void {
    if (this.#lastCounts !== undefined) throw new Error('there is no RDMA device');
    this.register(wire, this.network.dial(host, port, greeting));
  }

  /** Lets the device go when the last lane is over. */
  async close(): Promise<void> {
    if (this.#wires.size > 0) {
      await new Promise<void>((resolve) => {
        this.#whenEmpty = resolve;
      });
    }
    // Never while the network tells something: it would end only after that, and its address be in
    // use for whoever waits for this.
    await new Promise((resolve) => setImmediate(resolve));
    this.#letGo();
  }

  /** What happened on all lanes, by name. */
  counters(): Readonly<Record<string, number>> {
    return this.#lastCounts ?? this.network.counts();
  }

  #letGo(): void {
    if (this.#lastCounts !== undefined) return;
    this.#lastCounts = this.network.counts();
    this.network.close();
  }

  /** Everything that happened since the loop last turned. */
  #heard(count: number): void {
    const { events } = this.network;
    const thrown: unknown[] = [];
    for (let at = 0; at < count * 4; at += 4) {
      try {
        this.#happened(events, at);
      } catch (error) {
        thrown.push(error);
      }
    }
    // One receiver's fault is not another lane's.
    if (thrown.length > 0) throw thrown[0];
  }

  #happened(events: Uint32Array, at: number): void {
    const [kind = 0, lane = 0, first = 0, second = 0] = events.subarray(at, at + 4);
    if (kind === eventKinds.connectRequest) {
      this.#owner.onConnectRequest(lane);
      return;
    }
    if (kind === eventKinds.deviceRemoved) {
      this.#letGo();
      this.#owner.onDeviceRemoved();
      return;
    }
    const wire = this.#wires.get(lane);
    if (wire === undefined) return;
    if (kind === eventKinds.message) {
      const message = new Uint8Array(this.network.slab, first, second);
      if (wire.onMessage(message) === 'retained') events[at] = eventKinds.retained;
    } else if (kind === eventKinds.writable) wire.onWritable();
    else if (kind === eventKinds.established) wire.onEstablished();
    else if (kind === eventKinds.remoteEnded) wire.onRemoteEnd();
    else if (kind === eventKinds.finished) wire.onFinish();
    else wire.onClose(first === closeReasonDisconnected ? undefined : closedError(first, second));
  }
}

function closedError(why: number, status: number): Error {
  return new Error(`${closeReasons[why] ?? 'unknown'} (status ${status})`);
}

/** What a probe finds says why, unless the address is in use. */
function openingError(addon: RdmaAddon, wanted: NativeNetworkOptions, error: unknown): Error {
  const address = formatAddress(wanted);
  const isInUse = error instanceof Error && 'code' in error && error.code === 'address-in-use';
  const found = isInUse ? undefined : probeWithAddon(addon, wanted);
  if (found === undefined || found.ok) return new ListenError(address, error);
  return new DeviceUnavailableError(`no RDMA on ${address}: ${found.message}`, { cause: error });
}
