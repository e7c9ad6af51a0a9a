/** Keeps a client connected to one replica at a time, preferably the leader. */
import {
  type Clock,
  ConnectError,
  isRslError,
  type Logger,
  type Random,
  type RslError,
} from '@rsl/core';
import { type ClientConnection, type ClientConnector, frameError } from '@rsl/core/protocol';
import {
  encodeClientMessage,
  type ClientMessage,
  clientProtocolVersion,
  closingCondition,
  noLeaderCondition,
  readClientMessage,
  type GroupIdentity,
  type LeaderHint,
  type Welcome,
  type WireError,
} from './client-messages.ts';
import type { ClientTimings } from './client-options.ts';
import { AddressBackoff } from './address-backoff.ts';
import { AddressLog } from './address-log.ts';
import {
  isSafeToDial,
  type CredentialOptions,
  exposedPasswordError,
} from './access/credentials.ts';
import { ConnectTimeout } from './connect-timeout.ts';
import { KnownMembers } from './known-members.ts';
import { fromWireError } from './wire-error.ts';

/** A longer ticket could make every later hello too large for any replica to accept. */
const ticketBytes = 32;

export interface ReplicaConnectionEvents {
  /** The handshake completed. The replica's welcome arrived `roundTripMs` after our hello. */
  up(welcome: Welcome, roundTripMs: number): void;
  /**
   * The connection was lost. Outstanding requests will get no response. `lostRun` is defined if the
   * replica may have crashed or may hang. It is the same number as last time, unless this is
   * another replica, or the replica was unreachable in between and so may have restarted.
   */
  down(reason: string, lostRun: number | undefined): void;
  /** While this returns true, the client does not move to the leader. */
  mustStay?(): boolean;
  /** A replica refused the login, or every address belongs to another group or protocol. */
  refused(): void;
  message(message: ClientMessage): void;
  /** The send queue has space again. */
  drain(): void;
}

export interface ReplicaConnectionOptions extends CredentialOptions {
  readonly group: string;
  readonly addresses: readonly string[];
  readonly connectTo: 'leader' | 'any';
  readonly timings: ClientTimings;
  readonly clock: Clock;
  /** Reads a clock that stops while this process is blocked. It times the handshake. */
  readonly runningMs: () => number;
  readonly random: Random;
  readonly logger?: Logger;
  readonly on: ReplicaConnectionEvents;
}

const backoffExponentMax = 16;

/** True if the error shows a protocol or TLS mismatch between this client and the other side. */
export const isOtherProtocol = (error: Error): boolean =>
  error instanceof ConnectError
    ? ['not-rsl', 'incompatible', 'peer-port', 'tls'].includes(error.reason)
    : isRslError(error, 'RSL_FRAME_INVALID');

export class ReplicaConnection {
  readonly #options: ReplicaConnectionOptions;
  #connection: ClientConnection | undefined;
  #isUp = false;
  #isClosed = false;
  #address = '';
  /** If not empty, the leader's address, which is dialed next instead of a configured address. */
  #redirectAddress = '';
  #nextIndex: number; // The index of the configured address to dial next.
  #failureCount = 0;
  #retryAtMs = 0;
  /** These two are readings of `runningMs`. */
  #dialedAtMs = 0;
  #helloSentAtMs = 0;
  readonly #connectTimeout: ConnectTimeout;
  #upSinceMs = 0;
  #leaderAddress = ''; // As reported by the connected replica.
  readonly #backoff: AddressBackoff;
  readonly #addressLog: AddressLog;
  /** The ID of the connected replica. */
  #replicaId = 0;
  /** A phrase for error messages that describes the replica, such as "is the leader". */
  #replicaDescription = '';
  /** True if the replica has announced that it is closing the connection. */
  #isReplicaClosing = false;
  /** The replica that was lost last, until a dial of its address fails. */
  #lostReplica: { readonly id: number; readonly address: string } | undefined;
  #lostRunCount = 0;
  /** The error with which the last login was refused. Cleared before the next attempt. */
  #loginError: RslError | undefined;
  #hasLoggedLoginError = false;
  #lastLeaderWarnedAbout = '';
  /** The ID of the group that this client uses, once a replica has reported one. */
  #groupId: string | undefined;
  #knownMembers: KnownMembers;
  /** Makes logins cheap, so that all clients can fail over at once. See `Welcome.ticket`. */
  #ticket: Uint8Array | undefined;

  constructor(options: ReplicaConnectionOptions) {
    this.#options = options;
    this.#nextIndex = options.random.nextInt(options.addresses.length);
    this.#backoff = new AddressBackoff(options.timings);
    const { connectTimeoutMs } = options.timings;
    this.#connectTimeout = new ConnectTimeout(connectTimeoutMs, options.addresses.length);
    this.#addressLog = new AddressLog(options.group, options.addresses);
    this.#knownMembers = new KnownMembers(options.addresses.length);
  }

  get address(): string | undefined {
    return this.#isUp ? this.#address : undefined;
  }

  get groupId(): string | undefined {
    return this.#groupId;
  }

  get isUp(): boolean {
    return this.#isUp;
  }

  /** False if the connected replica has reported that it knows no leader. */
  get hasLeader(): boolean {
    return this.#replicaDescription !== noLeaderCondition;
  }

  get partialFrameBytes(): number {
    return this.#connection?.partialFrameBytes ?? 0;
  }

  /** True if connected, or if a replica answered the latest dial of any configured address. */
  get hasReachedReplica(): boolean {
    return this.#isUp || this.#addressLog.hasReachedReplica;
  }

  /** Returns an error that says what each address answered. */
  timeoutError(mayExecute: boolean): RslError {
    return this.#addressLog.timeoutError(mayExecute, this.hasReachedReplica);
  }

  refusalError(mayExecute: boolean): RslError {
    if (this.#loginError !== undefined)
      return this.#addressLog.loginError(mayExecute, this.#loginError);
    return this.#addressLog.refusalError(mayExecute);
  }

  /** Forgets earlier refusals, so that they do not fail a new call, and redials soon. */
  redialIfRefused(): void {
    if (this.#isUp || (this.#loginError === undefined && !this.#addressLog.isRefusedEverywhere))
      return;
    this.#loginError = undefined;
    this.#addressLog.expireRefusals();
    this.#failureCount = 0;
    const { clock, timings } = this.#options;
    this.#retryAtMs = Math.min(this.#retryAtMs, clock.nowMs() + timings.retryMsMin);
  }

  /** Records an error that the client retries, so that a later timeout can report it. */
  onRetryableError(error: RslError): void {
    this.#recordReplicaReached(`it last answered: ${error.message}`, error);
  }

  #recordReplicaReached(detail?: string, error?: Error): void {
    const replica = `reached replica ${this.#replicaId}, which ${this.#replicaDescription}`;
    const description = detail === undefined ? replica : `${replica}; ${detail}`;
    this.#addressLog.record(this.#address, { kind: 'replica', description, error });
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
      if (nowMs >= this.#retryAtMs) this.#dial();
    } else if (this.#isUp) {
      this.#switchToLeader(nowMs);
    } else if (this.#options.runningMs() >= this.#dialedAtMs + this.#connectTimeout.timeoutMs) {
      this.disconnect(`handshake timed out after ${this.#connectTimeout.timeoutMs} ms`);
      this.#connectTimeout.onTimeout();
    }
  }

  onLeaderHint({ address, condition }: Omit<LeaderHint, 'kind'>): void {
    this.#isReplicaClosing = condition === closingCondition;
    if (this.#isReplicaClosing) return;
    this.#replicaDescription = condition;
    this.#recordReplicaReached();
    this.#leaderAddress = address;
    this.#switchToLeader(this.#options.clock.nowMs());
  }

  #switchToLeader(nowMs: number): void {
    const leader = this.#leaderAddress;
    if (this.#options.connectTo === 'any' || this.#options.on.mustStay?.() === true) return;
    if (leader === '' || leader === this.#address || !this.#backoff.isAvailable(leader, nowMs))
      return;
    if (!isSafeToDial(leader, this.#options)) return this.#warnPlaintextLeader(leader);
    this.#redirectAddress = leader;
    this.disconnect('moving to the leader');
    this.#retryAtMs = nowMs;
    this.#dial();
  }

  /**
   * Warns once that the client cannot switch to `leader` without exposing its password. The client
   * stays with the connected replica, which forwards its commands.
   */
  #warnPlaintextLeader(leader: string): void {
    if (leader === this.#lastLeaderWarnedAbout) return;
    this.#lastLeaderWarnedAbout = leader;
    this.#options.logger?.warn(
      { event: 'plaintext-redirect', leader },
      'not moving to the leader, because the password would travel unencrypted; ' +
        'use TLS, or pass allowPlaintext: true',
    );
  }

  close(): void {
    this.#isClosed = true;
    this.#connection?.close();
    this.#connection = undefined;
    this.#isUp = false;
  }

  #dial(): void {
    const { addresses, connector, group } = this.#options;
    this.#address =
      this.#redirectAddress === '' ? (addresses[this.#nextIndex] as string) : this.#redirectAddress;
    if (this.#redirectAddress === '') {
      this.#nextIndex = (this.#nextIndex + 1) % addresses.length;
      this.#knownMembers.onDial();
    }
    this.#redirectAddress = '';
    this.#loginError = undefined;
    this.#addressLog.onDial(this.#address);
    this.#dialedAtMs = this.#options.runningMs();
    const isPasswordSafe = isSafeToDial(this.#address, this.#options);
    let hasClosed = false;
    const ifCurrent = (run: () => void): void => {
      if (!hasClosed && this.#connection === connection) run();
    };
    const events: Parameters<ClientConnector['connect']>[1] = {
      open: () => ifCurrent(() => this.#sendHello(isPasswordSafe)),
      frame: (bytes) => ifCurrent(() => this.#onFrame(bytes)),
      drain: () => ifCurrent(() => this.#options.on.drain()),
      closed: (error) =>
        ifCurrent(() => {
          hasClosed = true;
          this.#onClosed(error);
        }),
    };
    const connection = connector.connect(this.#address, events, group);
    this.#connection = connection;
  }

  /**
   * Starts the handshake, unless the server is not a member, or the password would travel
   * unencrypted. The latter is checked both at dial time and now, because the connector's TLS
   * settings may have changed in between.
   */
  #sendHello(wasSafeAtDial: boolean): void {
    const { auth, group } = this.#options;
    if (!wasSafeAtDial || !isSafeToDial(this.#address, this.#options))
      return this.#failLogin(exposedPasswordError(this.#address));
    const serverIds = this.#connection?.memberIdsIn?.(group) ?? [];
    const objection = this.#knownMembers.findObjection(serverIds);
    if (objection) return this.disconnect(objection.text, { isRefusal: objection.isFinal });
    const hello = { kind: 'hello', group, version: clientProtocolVersion } as const;
    const frame = encodeClientMessage(
      auth === undefined ? hello : { ...hello, auth: { ...auth, ticket: this.#ticket } },
    );
    this.#helloSentAtMs = this.#options.runningMs();
    try {
      this.#connection?.send(frame);
    } catch (error) {
      // `send` throws RangeError if the hello exceeds the frame size limit.
      if (!(error instanceof RangeError)) throw error;
      this.disconnect(`frameBytesMax is too small for the hello: ${error.message}`, { error });
    }
  }

  #onClosed(error: Error | undefined): void {
    const { clock, timings } = this.#options;
    const wasStable = this.#isUp && clock.nowMs() - this.#upSinceMs >= timings.retryMsMin;
    const isReplicaGone = !this.#isReplicaClosing;
    if (error === undefined)
      this.disconnect('the other side closed the connection', { isReplicaGone });
    else {
      // Strip the address, because `AddressLog` already prefixes each reason with it.
      const reason = error.message.replace(`${this.#address}: `, '');
      this.disconnect(reason, {
        error,
        isRefusal: !this.#isUp && isOtherProtocol(error),
        isReplicaGone,
      });
    }
    if (wasStable) this.#dialAnother();
  }

  /**
   * Dials a different address immediately. A replica that closes a working connection is probably
   * restarting, and the other replicas are probably still up.
   */
  #dialAnother(): void {
    const { addresses, clock } = this.#options;
    if (addresses[this.#nextIndex] === this.#address)
      this.#nextIndex = (this.#nextIndex + 1) % addresses.length;
    if (!this.#isClosed && addresses[this.#nextIndex] !== this.#address) this.#dial();
  }

  #onFrame(bytes: Uint8Array): void {
    const message = readClientMessage(bytes);
    if (message.kind === 'refused') return this.disconnect(message.reason, { isRefusal: true });
    if (message.kind === 'denied' && !this.#isUp) return this.#onLoginDenied(message.error);
    // A replica without a group may be about to join another group of the same name, in which this
    // client's session ID belongs to someone else.
    if (message.kind === 'welcome' && message.groupId === undefined && this.#groupId !== undefined)
      return this.disconnect(`reached replica ${message.replica}, which ${message.condition}`);
    if (message.kind === 'welcome' || (message.kind === 'leader' && this.#isUp)) {
      if (!this.#tryAdoptGroup(message)) return this.#refuseOtherGroup(message);
      if (message.members !== undefined) this.#knownMembers.onReported(message.members);
    }
    if (message.kind !== 'welcome') {
      if (!this.#isUp) throw frameError(`received ${message.kind} before a welcome`);
      return this.#options.on.message(message);
    }
    this.#isUp = true;
    // Copy the ticket, because it may be a view of a much larger buffer.
    if (message.ticket?.length === ticketBytes) this.#ticket = Uint8Array.from(message.ticket);
    this.#upSinceMs = this.#options.clock.nowMs();
    this.#connectTimeout.onConnected(this.#options.runningMs() - this.#dialedAtMs);
    this.#failureCount = 0;
    this.#hasLoggedLoginError = false;
    this.#replicaId = message.replica;
    this.#addressLog.expireRefusals();
    this.#options.on.up(message, this.#options.runningMs() - this.#helloSentAtMs);
    // Until the client switches to the leader, the connected replica forwards commands for it.
    this.onLeaderHint({ address: message.leader, condition: message.condition });
  }

  /**
   * Returns whether the client may use the replica's group. A client stays with the first group
   * that it reaches, because a group with other data could lack the client's earlier writes, and
   * could have given the client's session ID to someone else. It does follow a restore, one way.
   */
  #tryAdoptGroup({ groupId, restoredFrom }: GroupIdentity): boolean {
    const previous = this.#groupId;
    if (groupId === undefined || groupId === previous) return true;
    if (previous !== undefined) {
      if (restoredFrom !== previous) return false;
      this.#options.logger?.warn(
        { event: 'group-restored', previous, groupId },
        'moving to a group that was restored from a backup; it may lack recent commands',
      );
      this.#knownMembers = new KnownMembers(this.#options.addresses.length);
    }
    this.#groupId = groupId;
    return true;
  }

  #refuseOtherGroup({ groupId }: GroupIdentity): void {
    const reason =
      `belongs to group ${groupId}, but this client has used group ${this.#groupId}, which has ` +
      'the same name and other data. If the group was replaced on purpose, create a new client';
    this.disconnect(reason, { isRefusal: true });
  }

  #onLoginDenied(wireError: WireError): void {
    const message = `${this.#address} refused the login: ${wireError.message}`;
    const error = fromWireError({ ...wireError, message });
    const isFinal = error.code === 'RSL_AUTH_FAILED' || error.code === 'RSL_PERMISSION_DENIED';
    if (isFinal) this.#failLogin(error);
    else this.disconnect(wireError.message, { error });
  }

  #failLogin(error: RslError): void {
    const { clock, logger, on, timings } = this.#options;
    this.disconnect(error.message, { error });
    // Back off, as the same credentials would fail again. `redialIfRefused` shortens the wait.
    this.#retryAtMs = clock.nowMs() + timings.cooldownMsMax;
    this.#loginError = error;
    // Log the error too, because there may be no pending call through which to report it.
    if (!this.#hasLoggedLoginError) logger?.warn({ event: 'login-refused' }, error.message);
    this.#hasLoggedLoginError = true;
    on.refused();
  }

  /** Closes the connection and schedules the next attempt, with backoff. */
  disconnect(
    reason: string,
    { error = new Error(reason), isRefusal = false, isReplicaGone = false } = {},
  ): void {
    const { clock, on, random, timings } = this.#options;
    const nowMs = clock.nowMs();
    const wasUp = this.#isUp;
    this.#backoff.onDisconnect(this.#address, wasUp ? nowMs - this.#upSinceMs : 0, nowMs);
    const kind = isRefusal ? 'refusal' : 'no-answer';
    if (wasUp) this.#recordReplicaReached(reason, error);
    else this.#addressLog.record(this.#address, { kind, description: reason, error });
    const haveAllRefused = isRefusal && this.#addressLog.isRefusedEverywhere;
    this.#leaderAddress = '';
    this.#connection?.close();
    this.#connection = undefined;
    this.#isUp = false;
    // After a refusal, try the remaining addresses with the shortest delay, so that calls fail
    // quickly if every address refuses.
    const exponent = isRefusal && !haveAllRefused ? 0 : this.#failureCount;
    const waitMs = Math.min(timings.retryMsMax, timings.retryMsMin * 2 ** exponent);
    this.#failureCount = Math.min(backoffExponentMax, this.#failureCount + 1);
    this.#retryAtMs = nowMs + Math.ceil(waitMs / 2) + random.nextInt(Math.ceil(waitMs / 2));
    if (wasUp) on.down(reason, isReplicaGone ? this.#recordLostRun() : undefined);
    else if (this.#address === this.#lostReplica?.address) this.#lostReplica = undefined;
    if (haveAllRefused) on.refused();
  }

  #recordLostRun(): number {
    if (this.#lostReplica?.id !== this.#replicaId) this.#lostRunCount += 1;
    this.#lostReplica = { id: this.#replicaId, address: this.#address };
    return this.#lostRunCount;
  }
}
