/** The client: proposes commands to a group and queries it, from a process outside the group. */
import { tracingChannel } from 'node:diagnostics_channel';
import {
  type CallOptions,
  type CommandCodec,
  InvalidOptionError,
  type ProposeOptions,
  type ReadMessage,
  type ReplicaStatus,
  type ResultListener,
  type SessionId,
  type Slot,
} from '@rsl/core';
import {
  callOptionNames,
  checkNoDuplicateCore,
  type MulticallTarget,
  systemRandom,
} from '@rsl/core/internal';
import {
  checkRealTimers,
  checkOptionNames,
  jsRuntime,
  resolveLogger,
  systemClock,
} from '@rsl/core/protocol';
import type { Watch } from '@rsl/machine';
import { Watchers } from '@rsl/machine/internal';
import { confirmIntervalMs, parseJsonObject } from '../protocol/client-messages.ts';
import { largeResultBytes } from '../protocol/query-batch.ts';
import { type ClientOptions, type QueryOptions, validateClientOptions } from './client-options.ts';
import { decodeQueryResult, encodeQuery, QueryApi } from './query-api.ts';
import { RequestDispatcher } from './request-dispatcher.ts';

const readChannel = tracingChannel<ReadMessage>('rsl:read');

/**
 * A connection to a group. Call its methods only from the thread that created it. Like a socket, a
 * client keeps the process alive until it is closed.
 *
 * A call can reject with:
 * - RSL_UNREACHABLE if it times out without reaching a replica.
 * - RSL_NOT_LEADER if it times out after reaching a replica. For a command that may still execute,
 *   the error is RSL_OUTCOME_UNKNOWN instead.
 * - RSL_CLIENT_REFUSED, without waiting, if every address belongs to another group or protocol.
 * - RSL_AUTH_FAILED if a replica refuses the login. The next call tries to log in again.
 * - RSL_PERMISSION_DENIED if the client's role, such as `read-only`, does not allow the call.
 *
 * In the first three cases, the error says what each address answered.
 */
export interface Client<C = Uint8Array, R = Uint8Array> {
  /**
   * Executes a command once and resolves with its result. The client resends the command across
   * leader changes and reconnects, and its session prevents duplicates. Rejects with:
   * - RSL_OUTCOME_UNKNOWN if the call times out after the command was sent.
   * - RSL_OUTCOME_UNKNOWN if a retry is refused while an earlier attempt may still execute. The
   *   error's `cause` is the refusal.
   * - RSL_SESSION_EXPIRED if the session ends before the result arrives.
   * - RSL_OVERLOADED if too many commands are pending (`pendingCommandsMax`).
   */
  propose(command: C, options?: Omit<ProposeOptions, 'last'>): Promise<R>;
  /**
   * Like `propose`, but takes encoded commands and a listener. If this method throws, nothing is
   * sent.
   */
  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options?: { readonly timeoutMs?: number },
  ): void;
  /**
   * Runs `StateMachine.query` on the connected replica. Calls made in the same pass of the event
   * loop are batched. Do not modify a query given as bytes until the call ends. Rejects with
   * RSL_OVERLOADED if too many queries are pending (`pendingCommandsMax`).
   */
  query<Q = Uint8Array, A = Uint8Array>(query: Q, options?: QueryOptions): Promise<A>;
  /**
   * Like `query`, but takes encoded queries and passes the encoded results to a listener. A large
   * call is split into several requests, so later queries may see a later state than earlier ones.
   * If this method throws, nothing is sent.
   */
  queryMany(queries: readonly Uint8Array[], results: ResultListener, options?: QueryOptions): void;
  /** Yields the result of a query, and then each changed one, across failovers; see `Watch`. */
  watch<Q = Uint8Array, A = Uint8Array>(query: Q, options?: CallOptions): Watch<A>;
  /**
   * The highest slot reflected by any query result so far, or 0. Pass it as
   * `consistency: { atLeast }` to get monotonic reads across replicas. To be sure to see a write,
   * use a linearizable query, or have the command return its slot and pass that slot as `atLeast`.
   */
  readonly seenThrough: Slot;
  /** Fetches the status of the connected replica. */
  status(options?: CallOptions): Promise<ReplicaStatus>;
  /** The address of the connected replica, or undefined while disconnected. */
  readonly connectedTo: string | undefined;
  /** The session's ID. The first command opens a session, and an expired session is replaced. */
  readonly session: SessionId | undefined;
  /**
   * Rejects new calls, ends the watches, closes the session if connected (waiting up to 1 s), and
   * then fails the calls that are still pending. Idempotent.
   */
  close(): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/**
 * Creates a client. It connects in the background and keeps reconnecting until it is closed. Throws
 * RSL_INVALID_OPTION for invalid options.
 */
export function connectClient<C = Uint8Array, R = Uint8Array>(
  options: ClientOptions<C, R>,
): Client<C, R> {
  checkNoDuplicateCore({ ...options });
  return new RunningClient(options);
}

export class RunningClient<C, R> implements Client<C, R> {
  /** Not public. `machineCalls` uses this and `multicallTarget` to coalesce calls. */
  readonly codec: CommandCodec<C, R> | undefined;
  readonly #queryApi: QueryApi;
  readonly #dispatcher: RequestDispatcher<C, R>;
  readonly #stopTicks: () => void;
  readonly #watchers: Watchers;
  #closing: Promise<void> | undefined;

  constructor(options: ClientOptions<C, R>) {
    const resolved = validateClientOptions(options);
    const { clock = systemClock, random = systemRandom } = options;
    if (typeof clock?.nowMs !== 'function')
      throw new InvalidOptionError('clock', 'expected a Clock');
    if (typeof random?.nextInt !== 'function')
      throw new InvalidOptionError('random', 'expected a Random');
    jsRuntime.checkVersion();
    checkRealTimers();
    const logger = resolveLogger(options.logger, options.group, 'client');
    const { addresses, codec, connector, group } = options;
    this.codec = codec;
    const onWatchesConfirmed = (ageMs: number, smallAgeMs?: number): void =>
      this.#watchers.onConfirmed(ageMs, smallAgeMs);
    const context = {
      addresses,
      codec,
      connector,
      group,
      clock,
      logger,
      random,
      onWatchesConfirmed,
    };
    // Use `Object.assign`, because a spread would give each client's options a different V8 hidden
    // class, which slows down property access.
    this.#dispatcher = new RequestDispatcher(Object.assign(context, resolved));
    const target = this.#dispatcher;
    this.#queryApi = new QueryApi({ target, codec: codec ?? {}, calls: target.calls });
    this.#watchers = new Watchers({
      subscribe: (query, subscriber) => target.addWatch(query, subscriber),
      encodeQuery: (query) => encodeQuery(codec ?? {}, query),
      decodeResult: (result) => decodeQueryResult(codec ?? {}, result),
      confirmation: {
        intervalMs: confirmIntervalMs,
        largeResultBytes,
        timeoutError: () => target.timeoutError(),
      },
      clock,
    });
    this.#stopTicks = clock.everyMs(resolved.timings.tickMs, () => this.#dispatcher.onTick());
  }

  get multicallTarget(): MulticallTarget {
    return { ...this.#dispatcher.multicallTarget, propose: this.propose.bind(this) };
  }

  get connectedTo(): string | undefined {
    return this.#dispatcher.connectedTo;
  }

  get session(): SessionId | undefined {
    return this.#dispatcher.session;
  }

  get seenThrough(): Slot {
    return this.#dispatcher.seenThrough;
  }

  propose(command: C, options?: ProposeOptions): Promise<R> {
    if (options?.last === true) {
      const reason = 'not available on a client; propose the command on a member of the group';
      return Promise.reject(new InvalidOptionError('last', reason));
    }
    return this.#dispatcher.calls.propose(command, options);
  }

  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options?: { readonly timeoutMs?: number },
  ): void {
    this.#dispatcher.calls.proposeMany(commands, results, options);
  }

  query<Q, A>(query: Q, options?: QueryOptions): Promise<A> {
    if (!readChannel.hasSubscribers) return this.#queryApi.query(query, options) as Promise<A>;
    const level = options?.consistency ?? 'linearizable';
    const message = { ...this.#dispatcher.calls.describeCall(query), level };
    return readChannel.tracePromise(
      () => this.#queryApi.query(query, options),
      message,
    ) as Promise<A>;
  }

  queryMany(queries: readonly Uint8Array[], results: ResultListener, options: QueryOptions = {}) {
    this.#queryApi.queryMany(queries, results, options);
  }

  async status(options: CallOptions = {}): Promise<ReplicaStatus> {
    checkOptionNames(options, callOptionNames);
    const deadlineMs = this.#dispatcher.calls.computeDeadline(options.timeoutMs);
    const response = await this.#dispatcher.request({ what: 'status' }, deadlineMs, options.signal);
    return parseJsonObject(response.bytes) as unknown as ReplicaStatus;
  }

  watch<Q, A>(query: Q, options?: CallOptions): Watch<A> {
    return this.#watchers.open(query, options) as Watch<A>;
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#watchers.close();
    await this.#dispatcher.closeSession();
    this.#stopTicks();
    this.#dispatcher.close();
  }
}
