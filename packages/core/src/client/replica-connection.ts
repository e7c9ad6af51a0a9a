/** Keeps a client connected to one replica at a time, preferably the leader. */
import { readFrame } from '../codec/frame.ts';
import { FrameError } from '../errors/errors.ts';
import type { ClientConnection, ClientConnector } from '../ports/client-transport.ts';
import type { Clock } from '../ports/clock.ts';
import type { Random } from '../ports/random.ts';
import {
  encodeClientMessage,
  type ClientMessage,
  clientProtocolVersion,
  readClientMessage,
  type Welcome,
} from './client-messages.ts';
import type { ClientTimings } from './client-options.ts';
import { AddressBackoff } from './address-backoff.ts';

export interface ReplicaConnectionEvents {
  /** The handshake completed. */
  up(welcome: Welcome): void;
  /** The connection was lost. Outstanding requests will get no response. */
  down(reason: string): void;
  message(message: ClientMessage): void;
  /** The send queue has space again. */
  drain(): void;
}

export interface ReplicaConnectionOptions {
  readonly group: string;
  readonly addresses: readonly string[];
  readonly connector: ClientConnector;
  readonly connectTo: 'leader' | 'any';
  readonly timings: ClientTimings;
  readonly clock: Clock;
  readonly random: Random;
  readonly on: ReplicaConnectionEvents;
}

export class ReplicaConnection {
  readonly #options: ReplicaConnectionOptions;
  #connection: ClientConnection | undefined;
  #isUp = false;
  #isClosed = false;
  #address = '';
  /** If not empty, the leader's address, which is dialed next instead of a configured address. */
  #redirect = '';
  #nextIndex: number; // The index of the configured address to dial next.
  #failureCount = 0;
  #retryAtMs = 0;
  #handshakeDeadlineMs = Infinity;
  #upSinceMs = 0;
  #leaderAddress = ''; // As reported by the connected replica.
  readonly #backoff: AddressBackoff;
  #lastError: Error | undefined;

  constructor(options: ReplicaConnectionOptions) {
    this.#options = options;
    this.#nextIndex = options.random.nextInt(options.addresses.length);
    this.#backoff = new AddressBackoff(options.timings);
  }

  get address(): string | undefined {
    return this.#isUp ? this.#address : undefined;
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  get disconnectReason(): Error | undefined {
    return this.#isUp ? undefined : this.#lastError;
  }

  /** Returns false, and sends nothing, if the connection is down or its send queue is full. */
  send(message: ClientMessage): boolean {
    return this.#isUp && (this.#connection?.send(encodeClientMessage(message)) ?? false);
  }

  /** Reconnects, times out the handshake, or switches to the leader, whichever is due. */
  onTick(): void {
    const nowMs = this.#options.clock.nowMs();
    if (this.#isClosed) return;
    if (this.#connection === undefined) {
      if (nowMs >= this.#retryAtMs) this.#dial(nowMs);
    } else if (nowMs >= this.#handshakeDeadlineMs) {
      this.disconnect('handshake timed out');
    } else if (this.#isUp) {
      this.#switchToLeader(nowMs);
    }
  }

  /** `address` is empty if the leader is unknown. */
  onLeaderHint(address: string): void {
    this.#leaderAddress = address;
    this.#switchToLeader(this.#options.clock.nowMs());
  }

  #switchToLeader(nowMs: number): void {
    const leader = this.#leaderAddress;
    if (this.#options.connectTo === 'any') return;
    if (leader === '' || leader === this.#address || !this.#backoff.isAvailable(leader, nowMs))
      return;
    this.#redirect = leader;
    this.disconnect('moving to the leader');
    this.#retryAtMs = nowMs;
    this.#dial(nowMs);
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
    this.#connection = undefined;
    this.#isUp = false;
  }

  #dial(nowMs: number): void {
    const { addresses, connector, group, timings } = this.#options;
    this.#address = this.#redirect === '' ? (addresses[this.#nextIndex] as string) : this.#redirect;
    if (this.#redirect === '') this.#nextIndex = (this.#nextIndex + 1) % addresses.length;
    this.#redirect = '';
    this.#handshakeDeadlineMs = nowMs + timings.connectTimeoutMs;
    const hello = { kind: 'hello', group, version: clientProtocolVersion } as const;
    let hasClosed = false;
    const ifCurrent = (run: () => void): void => {
      if (!hasClosed && this.#connection === connection) run();
    };
    const connection = connector.connect(this.#address, {
      open: () => ifCurrent(() => connection.send(encodeClientMessage(hello))),
      frame: (bytes) => ifCurrent(() => this.#onFrame(bytes)),
      drain: () => ifCurrent(() => this.#options.on.drain()),
      closed: (error) =>
        ifCurrent(() => {
          hasClosed = true;
          this.disconnect(error?.message ?? 'the replica closed the connection');
        }),
    });
    this.#connection = connection;
  }

  #onFrame(bytes: Uint8Array): void {
    const message = readClientMessage(readFrame(bytes));
    if (message.kind === 'refused') return this.disconnect(`refused: ${message.reason}`);
    if (message.kind !== 'welcome') {
      if (!this.#isUp) throw new FrameError(`received ${message.kind} before a welcome`);
      return this.#options.on.message(message);
    }
    this.#isUp = true;
    this.#upSinceMs = this.#options.clock.nowMs();
    this.#handshakeDeadlineMs = Infinity;
    this.#failureCount = 0;
    this.#options.on.up(message);
    // Until the client switches to the leader, the connected replica forwards commands for it.
    this.onLeaderHint(message.leader);
  }

  /** Closes the connection and schedules the next attempt, with backoff. */
  disconnect(reason: string): void {
    const { clock, on, random, timings } = this.#options;
    const nowMs = clock.nowMs();
    const wasUp = this.#isUp;
    this.#backoff.onDisconnect(this.#address, wasUp ? nowMs - this.#upSinceMs : 0, nowMs);
    this.#lastError = new Error(`${this.#address}: ${reason}`);
    this.#leaderAddress = '';
    this.#connection?.close();
    this.#connection = undefined;
    this.#isUp = false;
    this.#handshakeDeadlineMs = Infinity;
    const waitMs = Math.min(timings.retryMsMax, timings.retryMsMin * 2 ** this.#failureCount);
    this.#failureCount = Math.min(16, this.#failureCount + 1);
    this.#retryAtMs = nowMs + Math.ceil(waitMs / 2) + random.nextInt(Math.ceil(waitMs / 2));
    if (wasUp) on.down(reason);
  }
}
