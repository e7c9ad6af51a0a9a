/** Opens one RDMA device, and routes the events of each lane (RDMA connection) to its socket. */
import { getSystemErrorMap } from 'node:util';
import { requires } from '@rsl/contracts';
import { RslError } from '@rsl/core';
import { listenError, realTimers } from '@rsl/core/protocol';
import { formatAddress, type HostPort } from '@rsl/peering';
import {
  type RdmaAddon,
  closeReasonPeerClosed,
  eventKinds,
  type NativeNetwork,
  type NativeNetworkOptions,
  closeReasons,
} from './native.ts';
import type { RdmaSettings } from './options.ts';
import { probeWithAddon } from './probe.ts';
import type { RdmaSocket } from './rdma-socket.ts';

/** An event consists of its kind, its lane, and two arguments that depend on the kind. */
const eventLength = 4;

/** Receives the events that do not belong to an existing socket. */
export interface LaneManagerOwner {
  onConnectRequest(lane: number): void;
  /**
   * Called if the device was removed, has failed or no longer has the address. Its sockets are
   * closed by then, and its resources released.
   */
  onDeviceLost(reason: string): void;
}

export class LaneManager {
  readonly network: NativeNetwork;
  readonly #owner: LaneManagerOwner;
  readonly #sockets = new Map<number, RdmaSocket>();
  #onAllClosed: (() => void) | undefined;
  /** The counter values at the time the device was released; undefined while it is open. */
  #finalCounters: Readonly<Record<string, number>> | undefined;

  /** Opens the device and listens. Throws RSL_LISTEN_FAILED or RSL_DEVICE_UNAVAILABLE. */
  constructor(
    addon: RdmaAddon,
    { host, port }: HostPort,
    { tuning }: RdmaSettings,
    owner: LaneManagerOwner,
  ) {
    this.#owner = owner;
    const options = { ...tuning, host, port };
    try {
      this.network = new addon.Network(options, (count) => this.#dispatchEvents(count));
    } catch (error) {
      throw diagnoseOpenError(addon, options, error);
    }
  }

  get openCount(): number {
    return [...this.#sockets.values()].filter(({ isClosed }) => !isClosed).length;
  }

  /** Routes the lane's events to the socket until the socket closes. */
  register(socket: RdmaSocket, lane: number): void {
    requires(
      () => socket.lane === undefined && !this.#sockets.has(lane),
      'rdma-manager-1: a lane has one socket, and a socket has one lane',
    );
    socket.lane = lane;
    this.#sockets.set(lane, socket);
    socket.once('close', () => {
      this.#sockets.delete(lane);
      if (this.#sockets.size === 0) this.#onAllClosed?.();
    });
  }

  /** Starts connecting. Throws if no lane is free or the device was lost. */
  dial(socket: RdmaSocket, { host, port }: HostPort, privateData: Uint8Array): void {
    if (this.#finalCounters !== undefined) throw new Error('there is no RDMA device');
    this.register(socket, this.network.dial(host, port, privateData));
  }

  /** Checks whether the device has failed. Call this regularly. */
  tick(): void {
    if (this.#finalCounters === undefined) this.network.checkDevice();
  }

  /** Waits for all sockets to close, then releases the device. */
  async close(): Promise<void> {
    if (this.#sockets.size > 0) {
      await new Promise<void>((resolve) => {
        this.#onAllClosed = resolve;
      });
    }
    // This code may be running inside the addon's event callback, where the addon defers closing.
    // Wait for the callback to return, so that the address is free when this method resolves.
    await realTimers.yieldToEvents();
    this.#releaseDevice();
  }

  counters(): Readonly<Record<string, number>> {
    return this.#finalCounters ?? this.network.counts();
  }

  #releaseDevice(): void {
    if (this.#finalCounters !== undefined) return;
    this.#finalCounters = this.network.counts();
    this.network.close();
  }

  #dispatchEvents(count: number): void {
    const { events } = this.network;
    const errors: unknown[] = [];
    for (let offset = 0; offset < count * eventLength; offset += eventLength) {
      try {
        this.#dispatchEvent(events, offset);
      } catch (error) {
        errors.push(error);
      }
    }
    // Rethrow after the loop, so that an exception on one lane does not drop other lanes' events.
    if (errors.length > 0) throw errors[0];
  }

  /**
   * Handles the event that starts at `offset`. If the socket keeps a message for later,
   * sets the event's kind to `retained`, which tells the addon not to reuse the message's buffer.
   */
  #dispatchEvent(events: Uint32Array, offset: number): void {
    const [kind = 0, lane = 0, arg1 = 0, arg2 = 0] = events.subarray(offset, offset + eventLength);
    if (kind === eventKinds.connectRequest) {
      this.#owner.onConnectRequest(lane);
      return;
    }
    if (kind === eventKinds.deviceLost) {
      this.#releaseDevice();
      this.#owner.onDeviceLost(closeReasons[arg1] ?? 'unknown');
      return;
    }
    const socket = this.#sockets.get(lane);
    if (socket === undefined) return;
    if (kind === eventKinds.message) {
      // The arguments are the message's offset and length in `slab`, the addon's buffer memory.
      const message = new Uint8Array(this.network.slab, arg1, arg2);
      if (socket.onMessage(message) === 'retained') events[offset] = eventKinds.retained;
    } else if (kind === eventKinds.writable) socket.onWritable();
    else if (kind === eventKinds.established) socket.onEstablished();
    else if (kind === eventKinds.remoteEnded) socket.onRemoteEnd();
    else if (kind === eventKinds.finished) socket.onFinish();
    else socket.onClose(arg1 === closeReasonPeerClosed ? undefined : createCloseError(arg1, arg2));
  }
}

/** `statusBits` is a signed number: a negated errno, a status code of the device, or 0 for none. */
function createCloseError(reason: number, statusBits: number): Error {
  const status = statusBits | 0;
  const text = closeReasons[reason] ?? 'unknown';
  if (status === 0) return new Error(text);
  return new Error(
    `${text} (${getSystemErrorMap().get(status)?.join(': ') ?? `status ${status}`})`,
  );
}

/** Converts a failure to open into an RSL error that identifies any missing prerequisite. */
function diagnoseOpenError(addon: RdmaAddon, options: NativeNetworkOptions, error: unknown): Error {
  const address = formatAddress(options);
  const isInUse = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
  const probe = isInUse ? undefined : probeWithAddon(addon, options);
  if (probe === undefined || probe.ok) return listenError(address, error);
  const message = `RDMA is unavailable on ${address}: ${probe.message}`;
  return new RslError('RSL_DEVICE_UNAVAILABLE', message, { cause: error });
}
