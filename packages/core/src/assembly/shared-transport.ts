/** Lets the replicas of many groups in one process share a transport. */
import { checkNoDuplicateCore, coreModuleUrl } from '../errors/duplicate-core.ts';
import type { CloseOptions, Replica } from '../api/api.ts';
import type { ReplicaOptions } from '../api/replica-options.ts';
import { InvalidOptionError, RslError } from '../errors/errors.ts';
import { systemClock } from '../system/system-clock.ts';
import { systemRandom } from '../system/system-random.ts';
import type { PrimaryLimits } from '../limits.ts';
import { resolveLimits } from '../options/options.ts';
import type { Clock } from '../ports/clock.ts';
import type { LogStore } from '../ports/log-store.ts';
import type { Logger } from '../ports/logger.ts';
import { resolveLogger } from '../system/stderr-logger.ts';
import type { Factory, ProcessContext } from '../ports/factory.ts';
import type { Random } from '../ports/random.ts';
import type { Endpoint, LocalIdentity, Transport, TransportEvents } from '../ports/transport.ts';
import { checkOptionNames, type OptionNames } from '../options/suggest.ts';

/** Options for `openSharedTransport`. Only `transport` is required. */
export interface SharedTransportOptions<T extends Transport = Transport> {
  /** A factory for the transport, which is opened once and shared by all groups. */
  readonly transport: Factory<T, ProcessContext>;
  /** The default log factory, opened once per replica. With `sharedFileLog`, groups share files. */
  readonly log?: Factory<LogStore>;
  /** The default limits of each replica. */
  readonly limits?: Partial<PrimaryLimits>;
  /** The transport's logger, and the default logger of each replica. Defaults to `stderrLogger`. */
  readonly logger?: Logger;
  /** For tests: simulated time and randomness. */
  readonly clock?: Clock;
  readonly random?: Random;
}

const optionNames: OptionNames<SharedTransportOptions> = {
  transport: true,
  log: true,
  limits: true,
  logger: true,
  clock: true,
  random: true,
};

/** Options that a replica on a shared transport cannot override. */
const sharedOptions = ['transport', 'clock', 'random'] as const;

/** Options for starting a replica on a shared transport. */
export interface SharedTransportReplicaOptions<C, R>
  extends Omit<ReplicaOptions<C, R>, (typeof sharedOptions)[number] | 'log' | 'sharedTransport'> {
  readonly sharedTransport: SharedTransport;
  /** Defaults to the `log` that was passed to `openSharedTransport`. */
  readonly log?: Factory<LogStore>;
}

/**
 * Opens a transport for many groups. Start replicas on it with
 * `startReplica({ sharedTransport, … })`. Rejects with RSL_INVALID_OPTION or the transport's error.
 */
export function openSharedTransport<T extends Transport>(
  options: SharedTransportOptions<T>,
): Promise<SharedTransport<T>> {
  return SharedTransport.open(options);
}

/** Runs the replicas of many groups on one transport. Create it with `openSharedTransport`. */
export class SharedTransport<T extends Transport = Transport> {
  /** The underlying transport, for diagnostics such as TCP's `counters()`. Do not close it. */
  readonly transport: T;
  /** Where `@rsl/core` was loaded from, to detect an application that mixes two copies of it. */
  readonly coreModuleUrl = coreModuleUrl;
  readonly #options: SharedTransportOptions<T>;
  readonly #context: ProcessContext;
  /** Groups whose replica is using the shared transport or is about to. */
  readonly #groups = new Set<string>();
  readonly #replicas = new Set<Promise<Pick<Replica, 'close'>>>();
  #closing: Promise<void> | undefined;

  private constructor(options: SharedTransportOptions<T>, context: ProcessContext, transport: T) {
    this.#options = options;
    this.#context = context;
    this.transport = transport;
  }

  static async open<T extends Transport>(
    options: SharedTransportOptions<T>,
  ): Promise<SharedTransport<T>> {
    checkOptionNames(options, optionNames);
    checkNoDuplicateCore({ transport: options.transport });
    const { transport, clock = systemClock, random = systemRandom } = options;
    if (typeof transport !== 'object' || transport === null) {
      throw new InvalidOptionError('transport', 'is required');
    }
    const limits = resolveLimits(options.limits);
    const logger = resolveLogger(options.logger);
    const context: ProcessContext = { limits, clock, random, logger };
    return new SharedTransport(options, context, await transport.open(context));
  }

  /** The address at which other processes reach the replicas on this transport. */
  get address(): string {
    return this.transport.address;
  }

  /** The names of the groups that have a replica on this transport. */
  get groups(): readonly string[] {
    return [...this.#groups];
  }

  /** Used by `startReplica`: calls `start` with the shared options filled in. */
  async addReplica<C, R>(
    replicaOptions: SharedTransportReplicaOptions<C, R>,
    start: (options: ReplicaOptions<C, R>) => Promise<Replica<C, R>>,
  ): Promise<Replica<C, R>> {
    const { group } = replicaOptions;
    if (this.#closing !== undefined)
      throw new RslError('RSL_CLOSED', 'the shared transport was closed');
    if (this.#groups.has(group)) {
      const reason = `this shared transport already has a replica of '${group}'`;
      throw new InvalidOptionError('group', reason);
    }
    const options = this.#withSharedOptions(replicaOptions);
    this.#groups.add(group);
    const starting = start(options);
    this.#replicas.add(starting);
    try {
      const replica = await starting;
      replica.ended.addEventListener('abort', () => {
        const forget = () => this.#replicas.delete(starting);
        replica.close().then(forget, forget);
      });
      return replica;
    } catch (error) {
      this.#groups.delete(group);
      this.#replicas.delete(starting);
      throw error;
    }
  }

  /** Closes every replica with `options`, then the transport. Idempotent. */
  close(options?: CloseOptions): Promise<void> {
    this.#closing ??= this.#close(options);
    return this.#closing;
  }

  /** Calls `close`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(options: CloseOptions | undefined): Promise<void> {
    const replicas = [...this.#replicas].map((starting) => starting.catch(() => undefined));
    const closings = replicas.map(async (replica) => (await replica)?.close(options));
    // Close the transport even if the disk of a replica hangs, and report that error afterwards.
    await Promise.allSettled(closings);
    await this.transport.close();
    await Promise.all(closings);
  }

  #withSharedOptions<C, R>(options: SharedTransportReplicaOptions<C, R>): ReplicaOptions<C, R> {
    const { clock, random } = this.#context;
    const { logger } = this.#options;
    const values = new Map<string, unknown>(Object.entries(options));
    for (const name of sharedOptions) {
      if (values.get(name) === undefined) continue;
      throw new InvalidOptionError(name, 'is shared by all groups; pass it to openSharedTransport');
    }
    if (options.isolation === 'thread') {
      const reason = "must be 'inline' on a shared transport, which runs on this thread";
      throw new InvalidOptionError('isolation', reason);
    }
    const transport = { open: async () => this.#transportFor(options.group) };
    const log = options.log ?? this.#options.log;
    const mergedLimits = { ...this.#options.limits, ...options.limits };
    const merged = { clock, random, logger, ...options, limits: mergedLimits };
    // If `log` is still undefined, `resolveOptions` rejects the options later.
    return { ...merged, sharedTransport: undefined, transport, log } as ReplicaOptions<C, R>;
  }

  /** Returns one group's view of the transport. Closing the view does not affect other groups. */
  #transportFor(group: string): Transport {
    const shared = this.transport;
    let endpoint: Endpoint | undefined;
    return {
      get address() {
        return shared.address;
      },
      open(local: LocalIdentity, events: TransportEvents): Endpoint {
        endpoint = shared.open(local, events);
        return endpoint;
      },
      close: async () => {
        endpoint?.close();
        this.#groups.delete(group);
      },
    };
  }
}
