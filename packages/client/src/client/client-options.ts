/** The options of a client, with their defaults and validation. */
import {
  type CallOptions,
  type Clock,
  type CommandCodec,
  defaultLimits,
  InvalidOptionError,
  type Logger,
  type Random,
  type ReadLevel,
  sessionLimits,
} from '@rsl/core';
import {
  checkInteger,
  checkOptionNames,
  type ClientConnector,
  messageOf,
  type OptionNames,
} from '@rsl/core/protocol';
import { callOptionNames, checkGroup, resolveNumericOptions } from '@rsl/core/internal';
import type { Credentials } from '../protocol/credentials.ts';
import { checkCredentials } from './connection/check-credentials.ts';

const KiB = 1024;
const MiB = 1024 * KiB;

/** The defaults of a client's `limits` option. */
export const defaultClientLimits = {
  /**
   * The maximum number of commands that are queued or in flight. A finished command still counts
   * until all older commands have finished. Whatever this limit, at most 4,096 are in flight. The
   * same limit applies separately to queries.
   */
  pendingCommandsMax: 65_536,
  /** The maximum total size of pending commands. The same limit applies separately to queries. */
  pendingBytesMax: 16 * MiB,
  /**
   * The maximum size of an encoded command. If the replica has a lower limit, that limit applies.
   */
  commandBytesMax: 1 * MiB,
} as const;

export const fixedClientLimits = {
  /** The maximum number of pending requests other than commands and queries, such as `status`. */
  pendingCallsMax: defaultLimits.pendingCallsMax,
  /**
   * The maximum count and total size of the commands or queries in one frame. A command or query
   * that exceeds the size limit is sent in a frame by itself.
   */
  frameCommandsMax: 1_024,
  frameCommandBytesMax: 256 * KiB,
};

export type ClientLimits = Readonly<
  Record<keyof typeof defaultClientLimits | keyof typeof fixedClientLimits, number>
>;

/** The timings of a client, in milliseconds. Only tests can change them. */
export const defaultClientTimings = {
  /** How often the client checks its timers. */
  tickMs: 20,
  /** The time allowed for connecting, including the handshake. Other dials do not wait for it. */
  connectTimeoutMs: 16_000,
  /** The delay between connection attempts: exponential backoff with jitter, up to the maximum. */
  retryMsMin: 50,
  retryMsMax: 2_000,
  /**
   * The client switches to another replica if it waits this long without any response. The timeout
   * doubles with each switch, up to the maximum, and resets on a response.
   */
  responseTimeoutMsMin: 2_000,
  responseTimeoutMsMax: 8_000,
  /**
   * After disconnecting from an address, the client ignores redirects to that address for a
   * cooldown period. Each disconnect doubles the cooldown, up to the maximum. A stable connection
   * (one that lasts more than 4 cooldown periods) resets the cooldown to the minimum.
   */
  cooldownMsMin: 1_000,
  cooldownMsMax: 60_000,
} as const;

export type ClientTimings = { readonly [K in keyof typeof defaultClientTimings]: number };

/** Options for `connectClient`. Only the first three are required. */
export interface ClientOptions<C = Uint8Array, R = Uint8Array> {
  /** The name of the replica group. */
  readonly group: string;
  /**
   * 1 to 64 client addresses of replicas, which need not lead, or of TCP load balancers. A client
   * also learns the current members' addresses, and dials those if these fail.
   */
  readonly addresses: readonly string[];
  readonly connector: ClientConnector;
  /** The user name and password to log in with. Replicas without `users` ignore the password. */
  readonly auth?: Credentials;
  /**
   * Allows sending the password to a non-loopback address without TLS. By default, the client
   * rejects such addresses in `addresses`, and does not follow redirects to them.
   */
  readonly allowPlaintext?: boolean;
  /**
   * The client starts on the first replica that it reaches, which forwards commands to the leader.
   * With `leader`, the default, it then moves to the leader if it can reach it. With `any`, it
   * stays, which spreads queries and watches across the replicas.
   */
  readonly connectTo?: 'leader' | 'any';
  /** The state machine's codec, such as `machineCodec()`. Defaults to raw bytes. */
  readonly codec?: CommandCodec<C, R>;
  /** Idle timeout of the session that deduplicates commands: 1 s to 24 h. Defaults to 30 s. */
  readonly sessionTtlMs?: number;
  /** Integers from 1 to 2^31. See `defaultClientLimits`. */
  readonly limits?: { readonly [K in keyof typeof defaultClientLimits]?: number };
  readonly logger?: Logger;
  /** For tests: simulated time and randomness. */
  readonly clock?: Clock;
  readonly random?: Random;
}

/** Options for `Client.query` and `Client.queryMany`. */
export interface QueryOptions extends CallOptions {
  /**
   * Defaults to `linearizable`. `local` and `atLeast` read the connected replica's state. `atLeast`
   * first waits for the given slot to execute, and fails with RSL_SLOT_NOT_REACHED on timeout.
   */
  readonly consistency?: ReadLevel;
}

export const queryOptionNames: OptionNames<QueryOptions> = {
  ...callOptionNames,
  consistency: true,
};

const clientOptionNames: OptionNames<ClientOptions> = {
  group: true,
  addresses: true,
  connector: true,
  auth: true,
  allowPlaintext: true,
  connectTo: true,
  codec: true,
  sessionTtlMs: true,
  limits: true,
  logger: true,
  clock: true,
  random: true,
};

export interface ResolvedClientOptions {
  readonly limits: ClientLimits;
  readonly timings: ClientTimings;
  readonly ttlMs: number;
  readonly connectTo: 'leader' | 'any';
  readonly auth?: Credentials | undefined;
  readonly allowPlaintext?: boolean | undefined;
}

/** Fills in defaults. Throws InvalidOptionError if an option is invalid. */
export function validateClientOptions<C, R>(options: ClientOptions<C, R>): ResolvedClientOptions {
  checkOptionNames(options, clientOptionNames, '', { timings: true });
  const { addresses, connectTo = 'leader', group, sessionTtlMs: ttlMs = 30_000 } = options;
  checkGroup(group);
  if (!Array.isArray(addresses) || addresses.length < 1 || addresses.length > 64) {
    throw new InvalidOptionError('addresses', 'expected an array of 1 to 64 addresses');
  }
  if (!addresses.every((address) => typeof address === 'string' && address !== '')) {
    throw new InvalidOptionError('addresses', "expected strings such as '127.0.0.1:7001'");
  }
  if (typeof options.connector?.connect !== 'function') {
    throw new InvalidOptionError('connector', 'expected a connector, such as tcpConnector()');
  }
  checkCredentials(addresses, options);
  if (connectTo !== 'leader' && connectTo !== 'any') {
    throw new InvalidOptionError(
      'connectTo',
      `expected 'leader' or 'any', got ${messageOf(connectTo)}`,
    );
  }
  const { sessionTtlMsMax, sessionTtlMsMin } = sessionLimits;
  checkInteger('sessionTtlMs', ttlMs, sessionTtlMsMin, sessionTtlMsMax);
  const limits = resolveNumericOptions('limits', options.limits, {
    defaults: defaultClientLimits,
    derive: (primary) => ({ ...fixedClientLimits, ...primary }),
  });
  // After an outage, the client must be back in time to renew its session.
  const retryMsMax = Math.min(defaultClientTimings.retryMsMax, ttlMs / 6);
  const timings = { ...defaultClientTimings, retryMsMax, ...Reflect.get(options, 'timings') };
  const { allowPlaintext, auth } = options;
  return { limits, timings, ttlMs, connectTo, auth: auth && { ...auth }, allowPlaintext };
}
