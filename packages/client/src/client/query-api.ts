/** Implements `Client.query` and `Client.queryMany` by creating a `PendingQuery` for each query. */
import { isUint8Array } from 'node:util/types';
import {
  type CommandCodec,
  InvalidOptionError,
  type ResultListener,
  type RslError,
} from '@rsl/core';
import { abortedError, checkInteger, checkOptionNames } from '@rsl/core/protocol';
import { copyBytes } from '@rsl/bytes';
import { suggestName } from '@rsl/core/internal';
import { type QueryOptions, queryOptionNames } from './client-options.ts';
import type { Consistency, PendingQuery } from './pending-queries.ts';

export type QueryCodec = Pick<CommandCodec<unknown, unknown>, 'decodeQueryResult' | 'encodeQuery'>;

export interface QueryApiOptions {
  readonly target: {
    /** Throws unless the client is open and has space for the queries. */
    checkRoomForQueries(count: number, bytes: number): void;
    addQuery(query: PendingQuery): void;
  };
  readonly codec: QueryCodec;
  /** The handling of timeouts and listeners, which queries share with commands. */
  readonly calls: {
    computeDeadline(timeoutMs: number | undefined): number;
    guardListener(results: ResultListener): Required<ResultListener>;
  };
}

export class QueryApi {
  readonly #options: QueryApiOptions;

  constructor(options: QueryApiOptions) {
    this.#options = options;
  }

  query(query: unknown, options: QueryOptions | undefined): Promise<unknown> {
    return new Promise((resolve, reject) => {
      const { calls, codec, target } = this.#options;
      const consistency = checkQueryOptions(options);
      const deadlineMs = calls.computeDeadline(options?.timeoutMs);
      const bytes = encodeQuery(codec, query);
      target.checkRoomForQueries(1, bytes.length);
      const signal = options?.signal;
      target.addQuery(
        new AwaitedQuery(bytes, consistency, deadlineMs, signal, codec, resolve, reject),
      );
    });
  }

  queryMany(queries: readonly Uint8Array[], results: ResultListener, options: QueryOptions): void {
    const { calls, target } = this.#options;
    const consistency = checkQueryOptions(options);
    const deadlineMs = calls.computeDeadline(options.timeoutMs);
    if (!Array.isArray(queries as unknown))
      throw new InvalidOptionError('queries', 'expected an array of Uint8Array');
    let bytes = 0;
    for (const query of queries) bytes += checkBytes(query).length;
    target.checkRoomForQueries(queries.length, bytes);
    const listener = calls.guardListener(results);
    for (let i = 0; i < queries.length; i += 1) {
      const query = queries[i] as Uint8Array;
      target.addQuery(
        new ListenerQuery(query, consistency, deadlineMs, options.signal, listener, i),
      );
    }
  }
}

/** Copies a raw query, because it is sent later and the caller may reuse its buffer meanwhile. */
export const encodeQuery = (codec: QueryCodec, query: unknown): Uint8Array =>
  codec.encodeQuery === undefined
    ? Buffer.from(checkBytes(query))
    : checkBytes(codec.encodeQuery(query));

/** Returns a value that the caller may change. */
export const decodeQueryResult = (codec: QueryCodec, result: Uint8Array): unknown =>
  codec.decodeQueryResult === undefined ? copyBytes(result) : codec.decodeQueryResult(result);

/** A query whose caller awaits a promise. */
class AwaitedQuery implements PendingQuery {
  readonly bytes: Uint8Array;
  readonly consistency: Consistency;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  container: PendingQuery['container'] = undefined;
  wait: PendingQuery['wait'] = undefined;
  readonly #codec: QueryCodec;
  readonly #resolve: (result: unknown) => void;
  readonly onError: (error: unknown) => void;

  constructor(
    bytes: Uint8Array,
    consistency: Consistency,
    deadlineMs: number,
    signal: AbortSignal | undefined,
    codec: QueryCodec,
    resolve: (result: unknown) => void,
    reject: (error: unknown) => void,
  ) {
    this.bytes = bytes;
    this.consistency = consistency;
    this.deadlineMs = deadlineMs;
    this.signal = signal;
    this.#codec = codec;
    this.#resolve = resolve;
    this.onError = reject;
  }

  onResult(bytes: Uint8Array, start: number, end: number): void {
    const codec = this.#codec;
    if (codec.decodeQueryResult === undefined) return this.#resolve(copyBytes(bytes, start, end));
    try {
      this.#resolve(codec.decodeQueryResult(bytes.subarray(start, end)));
    } catch (error) {
      this.onError(error);
    }
  }
}

/** One query of a `queryMany` call. Its result goes to `listener`, together with its `index`. */
class ListenerQuery implements PendingQuery {
  readonly bytes: Uint8Array;
  readonly consistency: Consistency;
  readonly deadlineMs: number;
  readonly signal: AbortSignal | undefined;
  container: PendingQuery['container'] = undefined;
  wait: PendingQuery['wait'] = undefined;
  readonly #listener: Required<ResultListener>;
  readonly #index: number;

  constructor(
    bytes: Uint8Array,
    consistency: Consistency,
    deadlineMs: number,
    signal: AbortSignal | undefined,
    listener: Required<ResultListener>,
    index: number,
  ) {
    this.bytes = bytes;
    this.consistency = consistency;
    this.deadlineMs = deadlineMs;
    this.signal = signal;
    this.#listener = listener;
    this.#index = index;
  }

  onResult(bytes: Uint8Array, start: number, end: number): void {
    this.#listener.resultRange(this.#index, bytes, start, end);
  }

  onError(error: RslError): void {
    this.#listener.error(this.#index, error);
  }
}

/**
 * Returns the consistency level, with `{ atLeast: slot }` reduced to the slot number. Throws
 * RSL_INVALID_OPTION, or RSL_ABORTED if the signal has already aborted.
 */
function checkQueryOptions(options: QueryOptions | undefined): Consistency {
  if (options === undefined) return 'linearizable';
  checkOptionNames(options, queryOptionNames);
  const { consistency = 'linearizable', signal } = options;
  if (signal?.aborted) throw abortedError(signal.reason);
  if (consistency === 'linearizable' || consistency === 'local') return consistency;
  if (typeof consistency !== 'object') {
    const advice = suggestName(String(consistency), ['linearizable', 'local', '{ atLeast }']);
    throw new InvalidOptionError('consistency', `got ${String(consistency)}; ${advice}`);
  }
  checkOptionNames(consistency, atLeastNames, 'consistency.');
  checkInteger('consistency.atLeast', consistency.atLeast, 0, Number.MAX_SAFE_INTEGER);
  return consistency.atLeast;
}

const atLeastNames = { atLeast: true };

function checkBytes(query: unknown): Uint8Array {
  // `instanceof` is faster, but is false for an array from another `vm` context.
  if (query instanceof Uint8Array || isUint8Array(query)) return query;
  const advice = 'encode it, or give the client a codec with `encodeQuery`';
  throw new InvalidOptionError('query', `expected a Uint8Array, got ${typeof query}; ${advice}`);
}
