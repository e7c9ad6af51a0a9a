/** The client: proposes commands to a group and queries it, from a process outside the group. */
import type { CallOptions, ResultListener, ReadLevel, ReplicaStatus } from '../api.ts';
import { ProposalApi } from '../proposals/proposal-api.ts';
import { GuardedResultListener } from '../proposals/guarded-results.ts';
import { systemClock } from '../ports/system-clock.ts';
import { systemRandom } from '../ports/system-random.ts';
import { checkInteger } from '../options.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Logger } from '../ports/logger.ts';
import { resolveLogger } from '../ports/stderr-logger.ts';
import type { CommandCodec } from '../ports/state-machine.ts';
import { rawCodec } from '../raw-codec.ts';
import type { SessionId } from '../sessions/session-key.ts';
import type { ClientResponse, RequestBody } from './client-messages.ts';
import {
  validateClientOptions,
  type ClientLimits,
  type ClientOptions,
  type QueryOptions,
} from './client-options.ts';
import { RequestDispatcher } from './request-dispatcher.ts';
import { sendQueryBatch } from './query-batch.ts';

/** A connection to a group. Call its methods only from the thread that created it. */
export interface Client<C = Uint8Array, R = Uint8Array> {
  /**
   * Executes a command once and resolves with its result. The client resends the command across
   * leader changes and reconnects, and its session prevents duplicates. Rejects with
   * RSL_OUTCOME_UNKNOWN on a timeout after the command was sent, RSL_SESSION_EXPIRED if the session
   * ends first, or RSL_OVERLOADED if too many commands are pending (`pendingCommandsMax`).
   */
  propose(command: C, options?: CallOptions): Promise<R>;
  /** Like `propose`, but takes encoded commands and a listener. If it throws, nothing is sent. */
  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options?: { readonly timeoutMs?: number },
  ): void;
  /** Runs `StateMachine.query` on the connected replica. */
  query<Q = Uint8Array, A = Uint8Array>(query: Q, options?: QueryOptions): Promise<A>;
  /**
   * Like `query`, but takes encoded queries and passes the encoded results to a listener. A large
   * call is split into several requests, so later queries may see a later state than earlier ones.
   * Throws only for invalid options, before sending anything.
   */
  queryMany(queries: readonly Uint8Array[], results: ResultListener, options?: QueryOptions): void;
  /**
   * The highest slot reflected by any query result so far, or 0. Pass it as `level: { atLeast }` to
   * get monotonic reads across replicas. To read your own writes, make the state machine include
   * the slot number in each command's result, and pass that slot instead.
   */
  readonly seenThrough: Slot;
  /** Fetches the status of the connected replica. */
  status(options?: CallOptions): Promise<ReplicaStatus>;
  /** Calls `listener` periodically with the replica's status. Returns an unsubscribe function. */
  watch(listener: (status: ReplicaStatus) => void): () => void;
  /** The address of the connected replica, or undefined while disconnected. */
  readonly connectedTo: string | undefined;
  /** The session's ID. The first command opens a session, and an expired session is replaced. */
  readonly session: SessionId | undefined;
  /** Closes the session if connected (waiting up to 1 s), then fails pending calls. Idempotent. */
  close(): Promise<void>;
  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

const closeTimeoutMs = 1_000;
const emptyBytes = new Uint8Array(0);

/**
 * Creates a client. It connects in the background and keeps reconnecting until it is closed. Throws
 * RSL_INVALID_OPTION for invalid options.
 */
export function connectClient<C = Uint8Array, R = Uint8Array>(
  options: ClientOptions<C, R>,
): Client<C, R> {
  return new RunningClient(options);
}

class RunningClient<C, R> implements Client<C, R> {
  readonly #proposalApi: ProposalApi<C, R>;
  readonly #codec: CommandCodec<C, R>;
  readonly #dispatcher: RequestDispatcher;
  readonly #limits: ClientLimits;
  readonly #logger: Logger;
  readonly #stopTicks: () => void;
  readonly #watchers = new Set<(status: ReplicaStatus) => void>();
  #closing: Promise<void> | undefined;
  #seenThrough: Slot = 0;

  constructor(options: ClientOptions<C, R>) {
    const resolved = validateClientOptions(options);
    const { clock = systemClock, random = systemRandom } = options;
    const logger = resolveLogger(options.logger, options.group, 'client');
    const { addresses, connector, group } = options;
    this.#codec = options.codec ?? rawCodec<C, R>();
    this.#limits = resolved.limits;
    this.#logger = logger;
    const onStatus = (bytes: Uint8Array): void => this.#onStatus(bytes);
    const context = { addresses, connector, group, clock, logger, random, onStatus };
    this.#dispatcher = new RequestDispatcher({ ...resolved, ...context });
    this.#proposalApi = new ProposalApi({
      target: this.#dispatcher,
      codec: this.#codec,
      clock,
      logger,
    });
    this.#stopTicks = clock.everyMs(resolved.timings.tickMs, () => this.#dispatcher.onTick());
  }

  get connectedTo(): string | undefined {
    return this.#dispatcher.connectedTo;
  }

  get session(): SessionId | undefined {
    return this.#dispatcher.session;
  }

  get seenThrough(): Slot {
    return this.#seenThrough;
  }

  propose(command: C, options: CallOptions = {}): Promise<R> {
    return this.#proposalApi.propose(command, options);
  }

  proposeMany(
    commands: readonly Uint8Array[],
    results: ResultListener,
    options: { readonly timeoutMs?: number } = {},
  ): void {
    this.#proposalApi.proposeMany(commands, results, options);
  }

  async query<Q, A>(query: Q, options: QueryOptions = {}): Promise<A> {
    const bytes = this.#codec.encodeQuery?.(query) ?? (query as Uint8Array);
    const body = { what: 'query', level: levelOf(options) } as const;
    const response = await this.#request(body, options, bytes);
    this.#seenThrough = Math.max(this.#seenThrough, response.slot);
    return (this.#codec.decodeQueryResult?.(response.bytes) ?? response.bytes) as A;
  }

  queryMany(queries: readonly Uint8Array[], results: ResultListener, options: QueryOptions = {}) {
    const { frameCommandBytesMax, frameCommandsMax } = this.#limits;
    const body = { what: 'queries', level: levelOf(options) } as const;
    const deadlineMs = this.#proposalApi.computeDeadline(options.timeoutMs);
    const request = async (bytes: Uint8Array): Promise<Uint8Array> => {
      const response = await this.#dispatcher.request(body, bytes, deadlineMs, options.signal);
      this.#seenThrough = Math.max(this.#seenThrough, response.slot);
      return response.bytes;
    };
    const guarded = new GuardedResultListener(results, undefined, this.#logger);
    const batch = { queries, results: guarded, request };
    void sendQueryBatch(batch, frameCommandsMax, frameCommandBytesMax);
  }

  async status(options: CallOptions = {}): Promise<ReplicaStatus> {
    return parseStatus((await this.#request({ what: 'status' }, options)).bytes);
  }

  watch(listener: (status: ReplicaStatus) => void): () => void {
    this.#watchers.add(listener);
    if (this.#watchers.size === 1) this.#dispatcher.setWatching(true);
    return () => {
      if (this.#watchers.delete(listener) && this.#watchers.size === 0)
        this.#dispatcher.setWatching(false);
    };
  }

  close(): Promise<void> {
    this.#closing ??= this.#close();
    return this.#closing;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    const { session } = this;
    if (session !== undefined && this.connectedTo !== undefined) {
      const options = { timeoutMs: closeTimeoutMs };
      await this.#request({ what: 'close', session }, options).catch(() => undefined);
    }
    this.#stopTicks();
    this.#dispatcher.close();
  }

  async #request(
    body: RequestBody,
    options: CallOptions,
    bytes: Uint8Array = emptyBytes,
  ): Promise<ClientResponse> {
    const deadlineMs = this.#proposalApi.computeDeadline(options.timeoutMs);
    return this.#dispatcher.request(body, bytes, deadlineMs, options.signal);
  }

  #onStatus(bytes: Uint8Array): void {
    const status = parseStatus(bytes);
    for (const listener of this.#watchers) {
      try {
        listener(status);
      } catch (error) {
        this.#logger.error({ err: error }, 'a status listener threw');
      }
    }
  }
}

function levelOf({ level = 'linearizable' }: QueryOptions): ReadLevel {
  // Validate here: JSON cannot encode NaN, so the replica would reject the frame as malformed.
  if (typeof level === 'object') checkInteger('atLeast', level.atLeast, 0, Number.MAX_SAFE_INTEGER);
  return level;
}

const parseStatus = (bytes: Uint8Array): ReplicaStatus =>
  JSON.parse(Buffer.from(bytes).toString()) as ReplicaStatus;
