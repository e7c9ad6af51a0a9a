/**
 * Keeps a client connected to one replica at a time, preferably the leader. No call waits for an
 * address that may be unreachable: a slow dial continues while the next one starts, and the client
 * leaves a replica only once the leader has welcomed it on a second connection.
 */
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
  leaderCondition,
  noLeaderCondition,
  readClientMessage,
  type GroupIdentity,
  type LeaderHint,
  type Welcome,
  type WireError,
} from '../../protocol/client-messages.ts';
import { fromWireError } from '../../protocol/wire-error.ts';
import type { ClientTimings } from '../client-options.ts';
import { AddressBackoff } from './address-backoff.ts';
import { AddressLog } from './address-log.ts';
import { isSafeToDial, type CredentialOptions, exposedPasswordError } from './check-credentials.ts';
import { KnownMembers } from './known-members.ts';

/** A longer ticket could make every later hello too large for any replica to accept. */
const ticketBytes = 32;

export interface ReplicaConnectionEvents {
  /** The handshake completed. The replica's welcome arrived `roundTripMs` after our hello. */
  up(welcome: Welcome, roundTripMs: number): void;
  /** The connection was lost. Outstanding requests will get no response. */
  down(reason: string): void;
  /** True while a response is outstanding. The client waits briefly for it before it moves. */
  isBusy?(): boolean;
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

/** A connection, from its dial on. */
interface Dial {
  readonly address: string;
  readonly connection: ClientConnection;
  /** True if a replica named the address, which may mean something else on the client's network. */
  readonly isRedirect: boolean;
  /** These two are readings of `runningMs`. */
  readonly startedAtMs: number;
  helloSentAtMs: number;
}

/** A connection to the leader that is ready to replace the current one. */
interface Move {
  readonly dial: Dial;
  readonly welcome: Welcome;
  readonly roundTripMs: number;
  readonly drainUntilMs: number;
}

const backoffExponentMax = 16;
/** Each unfinished dial delays the next one by this much. */
const dialDelayMs = 500;
/** How long a client waits for outstanding responses before it moves, besides two round trips. */
const drainMs = 100;
/**
 * A load balancer leads to another server on each dial. Calls therefore fail only after this many
 * refusals, and a replica without a leader is passed over until this many dials have failed.
 */
const refusalsMax = 20;
const leaderlessDialsMax = 4;
/** The client pauses after this many refusals, so that failing calls cannot flood the servers. */
const refusalsPerBurst = 5;

/** True if the error shows a protocol or TLS mismatch between this client and the other side. */
export const isOtherProtocol = (error: Error): boolean =>
  error instanceof ConnectError
    ? ['not-rsl', 'incompatible', 'peer-port', 'other-account', 'tls'].includes(error.reason)
    : isRslError(error, 'RSL_FRAME_INVALID');

export class ReplicaConnection {
  readonly #options: ReplicaConnectionOptions;
  /** The connection that carries the calls. */
  #current: Dial | undefined;
  /** The other connections. While there is a current one, only a redirect can be among them. */
  readonly #dials = new Set<Dial>();
  #move: Move | undefined;
  #isClosed = false;
  #nextIndex: number; // The index of the configured address to dial next.
  #failureCount = 0;
  #refusalCount = 0;
  /** True from when the calls have failed because of a refusal until the next call or welcome. */
  #isRefused = false;
  #retryAtMs = 0;
  #fallbackAtMs = 0;
  #upSinceMs = 0;
  #downSinceMs = 0;
  #leaderAddress = ''; // As reported by the connected replica, unless it leads.
  readonly #backoff: AddressBackoff;
  readonly #addressLog: AddressLog;
  /** The ID of the connected replica. */
  #replicaId = 0;
  /** A phrase for error messages that describes the replica, such as "is the leader". */
  #replicaDescription = '';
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
    this.#addressLog = new AddressLog(options.group, options.addresses);
    this.#knownMembers = new KnownMembers(options.addresses);
  }

  get address(): string | undefined {
    return this.#current?.address;
  }

  get groupId(): string | undefined {
    return this.#groupId;
  }

  get knownMembers(): KnownMembers {
    return this.#knownMembers;
  }

  get isUp(): boolean {
    return this.#current !== undefined;
  }

  /** While true, send nothing, so that the move to the leader leaves no call to be resent. */
  get isDraining(): boolean {
    return this.#move !== undefined && this.#options.clock.nowMs() < this.#move.drainUntilMs;
  }

  get partialFrameBytes(): number {
    return this.#current?.connection.partialFrameBytes ?? 0;
  }

  /** True if connected, or if a replica answered the latest dial of any configured address. */
  get hasReachedReplica(): boolean {
    return this.isUp || this.#addressLog.hasReachedReplica;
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
    if (!this.#isRefused) return;
    this.#isRefused = false;
    this.#loginError = undefined;
    this.#addressLog.expireRefusals();
    this.#failureCount = this.#refusalCount = 0;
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
    if (this.#current !== undefined)
      this.#addressLog.record(this.#current.address, { kind: 'replica', description, error });
  }

  /** Returns false, and sends nothing, if the connection is down or its send queue is full. */
  send(message: ClientMessage): boolean {
    return this.#current?.connection.send(encodeClientMessage(message)) ?? false;
  }

  /** Times out handshakes, and reconnects or dials the leader if that is due. */
  onTick(): void {
    const { clock, runningMs, timings } = this.#options;
    for (const dial of this.#dials) {
      if (dial !== this.#move?.dial && runningMs() >= dial.startedAtMs + timings.connectTimeoutMs)
        this.#fail(dial, `handshake timed out after ${timings.connectTimeoutMs} ms`);
    }
    if (this.isUp) return this.#dialLeader();
    if (clock.nowMs() >= this.#retryAtMs) this.#dialNext();
    if (clock.nowMs() >= this.#fallbackAtMs) this.#dialFallbacks();
  }

  onLeaderHint({ address, condition }: Omit<LeaderHint, 'kind'>): void {
    this.#replicaDescription = condition;
    this.#recordReplicaReached();
    this.#leaderAddress = condition === leaderCondition ? '' : address;
    for (const dial of this.#dials)
      if (dial.address !== this.#leaderAddress) this.#fail(dial, 'no longer leads');
    this.#dialLeader();
  }

  #dialLeader(): void {
    const leader = this.#leaderAddress;
    if (this.#options.connectTo === 'any' || this.#dials.size > 0) return;
    if (leader === '' || leader === this.address) return;
    if (!this.#backoff.isAvailable(leader, this.#options.clock.nowMs())) return;
    if (isSafeToDial(leader, this.#options)) this.#dial(leader, { isRedirect: true });
    else this.#warnPlaintextLeader(leader);
  }

  /** Moves to the leader, if it has welcomed this client and the current connection has drained. */
  moveIfReady(): void {
    if (this.#move === undefined) return;
    if (this.#options.on.isBusy?.() !== true || !this.isDraining)
      this.disconnect('moving to the leader');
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
    this.#closeDials();
    this.#current?.connection.close();
    this.#current = undefined;
    this.#leaderAddress = '';
  }

  #closeDials(): void {
    for (const { connection } of this.#dials) connection.close();
    this.#dials.clear();
    this.#move = undefined;
  }

  #dialNext(): void {
    if (this.#isClosed) return;
    const { addresses, clock } = this.#options;
    const address = addresses[this.#nextIndex] as string;
    this.#nextIndex = (this.#nextIndex + 1) % addresses.length;
    this.#knownMembers.onDial();
    this.#loginError = undefined;
    this.#addressLog.onDial(address);
    this.#dial(address, { isRedirect: false });
    this.#retryAtMs = clock.nowMs() + dialDelayMs * this.#configuredDialCount;
  }

  /** Dials the members' own addresses. Their failures neither delay other dials nor fail calls. */
  #dialFallbacks(): void {
    if (this.#isClosed || this.#loginError !== undefined) return;
    const { clock, timings } = this.#options;
    for (const address of this.#knownMembers.fallbackAddresses) {
      const isDialing = [...this.#dials].some((dial) => dial.address === address);
      if (isDialing || !isSafeToDial(address, this.#options)) continue;
      this.#dial(address, { isRedirect: true });
      this.#fallbackAtMs = clock.nowMs() + timings.cooldownMsMin;
    }
  }

  get #configuredDialCount(): number {
    return [...this.#dials].filter(({ isRedirect }) => !isRedirect).length;
  }

  #dial(address: string, { isRedirect }: Pick<Dial, 'isRedirect'>): void {
    const { connector, group, on, runningMs } = this.#options;
    const isPasswordSafe = isSafeToDial(address, this.#options);
    const events: Parameters<ClientConnector['connect']>[1] = {
      open: () => {
        if (this.#dials.has(dial)) this.#sendHello(dial, isPasswordSafe);
      },
      frame: (bytes) => {
        if (dial === this.#current) this.#onMessage(readClientMessage(bytes));
        else if (this.#dials.has(dial)) this.#onHandshake(dial, readClientMessage(bytes));
      },
      drain: () => {
        if (dial === this.#current) on.drain();
      },
      closed: (error) => this.#onClosed(dial, error),
    };
    const connection = connector.connect(address, events, group);
    const dial = { address, connection, isRedirect, startedAtMs: runningMs(), helloSentAtMs: 0 };
    this.#dials.add(dial);
  }

  /**
   * Starts the handshake, unless the server is not a member, or the password would travel
   * unencrypted. The latter is checked both at dial time and now, because the connector's TLS
   * settings may have changed in between.
   */
  #sendHello(dial: Dial, wasSafeAtDial: boolean): void {
    const { auth, clock, group, runningMs, timings } = this.#options;
    if (!wasSafeAtDial || !isSafeToDial(dial.address, this.#options))
      return this.#failLogin(dial, exposedPasswordError(dial.address));
    const objection = this.#knownMembers.findObjection(dial.connection.memberIdsIn?.(group) ?? []);
    if (objection) return this.#fail(dial, objection.text, { isRefusal: objection.isFinal });
    const hello = { kind: 'hello', group, version: clientProtocolVersion } as const;
    const frame = encodeClientMessage(
      auth === undefined ? hello : { ...hello, auth: { ...auth, ticket: this.#ticket } },
    );
    dial.helloSentAtMs = runningMs();
    // The server is alive, and logins are costly, so postpone the next dial.
    if (!dial.isRedirect)
      this.#retryAtMs = Math.max(this.#retryAtMs, clock.nowMs() + timings.responseTimeoutMsMin);
    try {
      dial.connection.send(frame);
    } catch (error) {
      // `send` throws RangeError if the hello exceeds the frame size limit.
      if (!(error instanceof RangeError)) throw error;
      this.#fail(dial, `frameBytesMax is too small for the hello: ${error.message}`, { error });
    }
  }

  #onClosed(dial: Dial, cause: Error | undefined): void {
    const { addresses, clock, timings } = this.#options;
    const error = cause ?? new Error('the other side closed the connection');
    // Strip the address, because `AddressLog` already prefixes each reason with it.
    const reason = error.message.replace(`${dial.address}: `, '');
    if (this.#dials.has(dial))
      this.#fail(dial, reason, { error, isRefusal: isOtherProtocol(error) });
    if (dial !== this.#current) return;
    const wasStable = clock.nowMs() - this.#upSinceMs >= timings.retryMsMin;
    this.disconnect(reason, error);
    if (!wasStable || this.isUp) return;
    // A replica that closes a working connection is probably restarting, and the others are up.
    if (addresses[this.#nextIndex] === dial.address)
      this.#nextIndex = (this.#nextIndex + 1) % addresses.length;
    if (addresses[this.#nextIndex] !== dial.address) this.#dialNext();
  }

  #onMessage(message: ClientMessage): void {
    if (message.kind === 'leader') {
      if (!this.#tryAdoptGroup(message)) return this.disconnect(this.#describeOtherGroup(message));
      if (message.members !== undefined) this.#knownMembers.onReported(message.members);
    }
    this.#options.on.message(message);
  }

  #onHandshake(dial: Dial, message: ClientMessage): void {
    const { clock, runningMs } = this.#options;
    if (dial === this.#move?.dial) return this.#fail(dial, 'may no longer lead');
    if (message.kind === 'refused') return this.#fail(dial, message.reason, { isRefusal: true });
    if (message.kind === 'denied') return this.#onLoginDenied(dial, message.error);
    if (message.kind !== 'welcome') throw frameError(`received ${message.kind} before a welcome`);
    const { condition, groupId, replica } = message;
    const description = `reached replica ${replica}, which ${condition}`;
    const roundTripMs = runningMs() - dial.helloSentAtMs;
    if (this.isUp) {
      if (groupId !== this.#groupId || condition !== leaderCondition)
        return this.#fail(dial, `${description}, in group ${groupId}`);
      const drainUntilMs = clock.nowMs() + drainMs + 2 * roundTripMs;
      this.#move = { dial, welcome: message, roundTripMs, drainUntilMs };
      return this.moveIfReady();
    }
    // A replica without a group may be about to join another group of the same name, in which this
    // client's session ID belongs to someone else.
    if (groupId === undefined && this.#groupId !== undefined) return this.#fail(dial, description);
    // On the client's network, an address from a replica may lead to a test copy of the group.
    const isOtherGroup =
      dial.isRedirect && this.#groupId !== undefined && groupId !== this.#groupId;
    if (isOtherGroup || !this.#tryAdoptGroup(message))
      return this.#fail(dial, this.#describeOtherGroup(message), { isRefusal: true });
    if (message.members === undefined && this.#knownMembers.wasRemoved(replica))
      return this.#fail(dial, `${description}, and has been removed from the group`);
    const isStillLeaderless = replica === this.#replicaId && condition === noLeaderCondition;
    if (!isStillLeaderless || this.#failureCount >= leaderlessDialsMax)
      return this.#use(dial, message, roundTripMs);
    this.#fail(dial, description);
    this.#addressLog.record(dial.address, { kind: 'replica', description });
  }

  #use(dial: Dial, welcome: Welcome, roundTripMs: number): void {
    this.#dials.delete(dial);
    this.#closeDials();
    this.#current = dial;
    if (welcome.members !== undefined) this.#knownMembers.onReported(welcome.members);
    // Copy the ticket, because it may be a view of a much larger buffer.
    if (welcome.ticket?.length === ticketBytes) this.#ticket = Uint8Array.from(welcome.ticket);
    this.#upSinceMs = this.#options.clock.nowMs();
    this.#failureCount = this.#refusalCount = 0;
    this.#hasLoggedLoginError = this.#isRefused = false;
    this.#replicaId = welcome.replica;
    this.#addressLog.expireRefusals();
    this.#options.on.up(welcome, roundTripMs);
    // Until the client moves to the leader, the connected replica forwards commands for it.
    this.onLeaderHint({ address: welcome.leader, condition: welcome.condition });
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
      this.#knownMembers = new KnownMembers(this.#options.addresses);
    }
    this.#groupId = groupId;
    return true;
  }

  #describeOtherGroup({ groupId }: GroupIdentity): string {
    return (
      `belongs to group ${groupId}, but this client has used group ${this.#groupId}, which has ` +
      'the same name and other data. If the group was replaced on purpose, create a new client'
    );
  }

  #onLoginDenied(dial: Dial, wireError: WireError): void {
    const message = `${dial.address} refused the login: ${wireError.message}`;
    const error = fromWireError({ ...wireError, message });
    const isFinal = error.code === 'RSL_AUTH_FAILED' || error.code === 'RSL_PERMISSION_DENIED';
    if (isFinal) this.#failLogin(dial, error);
    else this.#fail(dial, wireError.message, { error });
  }

  #failLogin(dial: Dial, error: RslError): void {
    const { clock, logger, on, timings } = this.#options;
    this.#fail(dial, error.message, { error });
    if (dial.isRedirect) return;
    this.#closeDials();
    // Back off, as the same credentials would fail again. `redialIfRefused` shortens the wait.
    this.#retryAtMs = clock.nowMs() + timings.cooldownMsMax;
    this.#loginError = error;
    // Log the error too, because there may be no pending call through which to report it.
    if (!this.#hasLoggedLoginError) logger?.warn({ event: 'login-refused' }, error.message);
    this.#hasLoggedLoginError = this.#isRefused = true;
    on.refused();
  }

  /** Ends a dial. The failure of a redirect only starts the cooldown of its address. */
  #fail(dial: Dial, reason: string, { error = new Error(reason), isRefusal = false } = {}): void {
    const { clock, logger, on } = this.#options;
    const { address } = dial;
    this.#dials.delete(dial);
    this.#move = undefined;
    dial.connection.close();
    this.#backoff.onDisconnect(address, /* connectedMs */ 0, clock.nowMs());
    if (dial.isRedirect && this.isUp)
      return logger?.debug({ address, reason }, 'not moving to the leader');
    const kind = isRefusal ? 'refusal' : 'no-answer';
    this.#addressLog.record(address, { kind, description: reason, error });
    if (dial.isRedirect) return;
    if (isRefusal && (this.#refusalCount += 1) < refusalsMax) {
      this.#retryAtMs = clock.nowMs() + this.#options.timings.retryMsMin;
      return this.#refusalCount % refusalsPerBurst === 0 ? undefined : this.#dialNext();
    }
    const haveAllRefused = isRefusal && this.#addressLog.isRefusedEverywhere;
    // After a refusal, try the remaining addresses with the shortest delay, so that calls fail
    // quickly if every address refuses.
    const retryAtMs = this.#nextRetryAtMs(isRefusal && !haveAllRefused ? 0 : this.#failureCount);
    const isDialing = this.#configuredDialCount > 0;
    this.#retryAtMs = Math.min(retryAtMs, isDialing ? this.#retryAtMs : Infinity);
    if (!haveAllRefused || isDialing) return;
    // Wait only briefly for the members' own addresses, because they may be unreachable.
    const downMs = clock.nowMs() - this.#downSinceMs;
    if (this.#dials.size > 0 && downMs < this.#options.timings.responseTimeoutMsMin) return;
    this.#isRefused = true;
    on.refused();
  }

  /** Counts a failure, and returns the end of its backoff. */
  #nextRetryAtMs(exponent: number): number {
    const { clock, random, timings } = this.#options;
    const halfMs = Math.ceil(Math.min(timings.retryMsMax, timings.retryMsMin * 2 ** exponent) / 2);
    this.#failureCount = Math.min(backoffExponentMax, this.#failureCount + 1);
    return clock.nowMs() + halfMs + random.nextInt(halfMs);
  }

  /** Leaves the current replica. Moves to the leader if possible, and otherwise redials soon. */
  disconnect(reason: string, error = new Error(reason)): void {
    const dial = this.#current;
    if (dial === undefined) return;
    const { address, connection } = dial;
    const nowMs = this.#options.clock.nowMs();
    this.#backoff.onDisconnect(address, nowMs - this.#upSinceMs, nowMs);
    this.#recordReplicaReached(reason, error);
    this.#leaderAddress = '';
    this.#current = undefined;
    this.#downSinceMs = this.#fallbackAtMs = nowMs;
    connection.close();
    this.#retryAtMs = this.#nextRetryAtMs(/* exponent */ 0);
    this.#options.on.down(reason);
    const move = this.#move;
    if (move !== undefined) this.#use(move.dial, move.welcome, move.roundTripMs);
  }
}
