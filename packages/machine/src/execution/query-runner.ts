/** Runs a machine's queries on its current state, for local callers and for remote clients. */
import { ApplicationError, processHeap, QueryFailedError, type Replica } from '@rsl/core';
import { readConfirmed } from '@rsl/core/internal';
import { withArgument } from '@rsl/core/protocol';
import { handlerOfCall } from '../codec/call-format.ts';
import {
  applicationErrorOf,
  type ErrorFields,
  type Invocation,
  type MachineCodec,
  resultKinds,
  withoutErrorData,
} from '../codec/machine-codec.ts';
import { validateArgument } from '../codec/schemas.ts';
import { callsByName, consistencyOf } from '../definition/calls.ts';
import type { QueryCallOptions } from '../definition/definition.ts';
import { checkArgument, type Handler } from '../definition/handler-table.ts';
import { checkSynchronous } from '../definition/synchronous.ts';
import { withPatchedGlobals } from '../patches/global-patches.ts';
import { extendTimeLimit } from '../patches/time-limit.ts';
import { setReflectionGuards, withReflectionGuards } from '../guards/frozen-objects.ts';
import { findLimitError } from '../guards/runtime-limits.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import type { MachineParts } from './machine-releases.ts';
import type { ReadSet } from '../state/read-sets.ts';
import { Scan, type ScanOptions } from '../state/scan.ts';
import type { Transactions } from '../state/transactions.ts';
import type { StateStorage } from '../storage/state-storage.ts';
import { packTokens, packTokensIntoScratch } from '../values/tokens.ts';
import { copyValue, readValue, tokensOf } from '../values/value-codec.ts';
import { mapStack, mistakeOf } from './command-errors.ts';

/** An encoded query that may have hung another replica. For `@rsl/client`. */
export interface ResentQuery {
  readonly query: Uint8Array;
  /** Records the reads of a watch. */
  readonly reads?: ReadSet;
}

/** A replica, or a test's stand-in for one. */
export type Reader = Pick<Replica, 'barrier' | 'confirm'> & Partial<Pick<Replica, 'internals'>>;

export class QueryRunner {
  readonly #active: ActiveRelease;
  readonly #changes: MachineParts['changes'];
  readonly #codec: MachineCodec;
  readonly #state: Transactions;
  readonly #storage: StateStorage;
  /** A query runs only here, so its limit is this node's share of its heap, and not the group's. */
  readonly #memoryBytesMax = (processHeap()?.sizeBytes ?? 2 ** 32) / 3;
  /** The queries that have had to run again, because they could tell frozen copies from views. */
  readonly #needingViews = new WeakSet<Handler>();
  readonly #scanOptions: ScanOptions = {
    isRecordingReads: () => this.#changes.recording?.isPrecise === true,
    isAllowed: () => this.#isScanAllowed(),
    onCopied: extendTimeLimit,
  };

  constructor(parts: MachineParts, state: Transactions, storage: StateStorage) {
    this.#active = parts.active;
    this.#changes = parts.changes;
    this.#codec = parts.codec;
    this.#state = state;
    this.#storage = storage;
  }

  /** Returns one function per query. Each waits until the state of `replica` is recent enough. */
  functionsFor(replica: Reader): object {
    const { internals } = replica;
    const invoke = async ({ name, args }: Invocation, options: QueryCallOptions = {}) => {
      const level = consistencyOf(options);
      const { consistency: _, ...callOptions } = options;
      const handler = this.#active.queries.find(name);
      if (handler !== undefined) checkArgument(handler, args);
      const call = repeatable({ name, args });
      // The caller gets a copy, so that it can neither change the state nor see it change.
      const run = () => this.#runQuery(call, (result) => copyValue(result, 'result'));
      if (internals !== undefined) return internals.query(level, callOptions, run);
      await replica.barrier(level, callOptions);
      return level === 'local' ? run() : readConfirmed(replica, callOptions, run);
    };
    return callsByName(Object.keys(this.#active.own.definition.queries ?? {}), invoke);
  }

  /** Runs a query of the active release at once, and returns a copy of its result. */
  queryNow(call: Invocation): unknown {
    return this.#runQuery(repeatable(call), (result) => copyValue(result, 'result'));
  }

  query(bytes: Uint8Array): Uint8Array {
    return packTokensIntoScratch(this.#tokensOfResult(bytes));
  }

  #tokensOfResult(bytes: Uint8Array): unknown[] {
    handlerOfCall(this.#active.queries, bytes); // Refuses an unknown name before decoding.
    const call = () => this.#codec.decodeCommand(bytes);
    const encode = (result: unknown) => this.#codec.tokensOfResult(resultKinds.value, result);
    try {
      return this.#runQuery(call, encode);
    } catch (error) {
      const fields = applicationErrorOf(error);
      if (fields === undefined) throw error;
      return this.#codec.tokensOfResult(resultKinds.applicationError, fields);
    }
  }

  /** See `MachineInstance.runResent`. */
  runResent(queryAt: (index: number) => ResentQuery | undefined): (() => Uint8Array)[] {
    const callAt = (index: number) => {
      const { query, reads } = queryAt(index) ?? {};
      if (query === undefined) return undefined;
      const run = (): unknown[] => this.#tokensOfResult(query);
      return reads === undefined ? run : () => reads.record(run);
    };
    try {
      const outcomes = this.#withPatches(() => this.#active.timeLimit.runResent(callAt));
      // Pack afterwards, because msgpackr would not recover from an interruption.
      return outcomes.map((outcome) => () => packTokens(outcome()));
    } finally {
      setReflectionGuards(/* turnsOn */ false);
      this.#changes.stopRecording();
      this.#state.endInterruptedRead();
    }
  }

  /** Imported code is guarded only to tell a watch that its query reads a clock. */
  #withPatches<T>(run: () => T): T {
    const { kind } = this.#active.code;
    const isGuarded = kind === 'copy' || this.#changes.recording !== undefined;
    return withPatchedGlobals(isGuarded ? kind : 'unguarded', run);
  }

  /**
   * `readCall` must return a new argument each time, because a query may change it, and then run
   * again. `detach` must turn the result into a value that holds no part of the state.
   */
  #runQuery<T>(readCall: () => Invocation, detach: (result: unknown) => T): T {
    const call = readCall();
    const { code, queries, timeLimit } = this.#active;
    const handler = queries.get(call.name);
    if (code.throwsOnFrozenWrites === undefined || this.#needingViews.has(handler))
      return this.#runOnce(handler, call.args, detach);
    const scan = new Scan(this.#scanOptions, timeLimit.extensionMsMax);
    try {
      const result = this.#runOnce(handler, call.args, detach, scan);
      if (!scan.needsViews) return result;
    } catch (error) {
      // Only a view can say which part of the state the query has tried to change.
      const mayHaveWritten = scan.hasStarted && error instanceof QueryFailedError;
      if (!mayHaveWritten && !scan.needsViews) throw error;
    }
    if (scan.needsViews) this.#needingViews.add(handler);
    const result = this.#runOnce(handler, readCall().args, detach);
    this.#needingViews.add(handler);
    return result;
  }

  #runOnce<T>(handler: Handler, input: unknown, detach: (result: unknown) => T, scan?: Scan): T {
    const { name } = handler;
    const { timeLimit } = this.#active;
    const args = validateArgument(handler, input, this.#active);
    const run = handler.run as (state: unknown, args: unknown) => unknown;
    this.#storage.checkReadable();
    return this.#state.read(
      (state) => {
        const runGuarded = () => withReflectionGuards(scan !== undefined, () => run(state, args));
        const runInTime = (): unknown => timeLimit.run(handler.label, runGuarded);
        let result: unknown;
        try {
          result = checkSynchronous(name, this.#withPatches(runInTime));
        } catch (cause) {
          throw withArgument(this.#queryErrorOf(name, cause), args);
        }
        try {
          return detach(result);
        } catch (cause) {
          throw findLimitError(cause) === undefined ? cause : this.#queryErrorOf(name, cause);
        }
      },
      this.#memoryBytesMax,
      scan,
    );
  }

  #isScanAllowed(): boolean {
    const startMs = performance.now();
    const isAllowed = this.#active.code.throwsOnFrozenWrites?.() === true;
    extendTimeLimit(performance.now() - startMs);
    return isAllowed;
  }

  #queryErrorOf(query: string, cause: unknown): Error {
    if (mistakeOf(cause) === 'timeout') return cause as Error;
    mapStack(this.#active, cause);
    const fields = applicationErrorOf(cause);
    if (fields === undefined)
      return new QueryFailedError(`the query ${query} threw ${textOf(cause)}`, { cause, query });
    const { code, message, data } = this.#copyError(fields);
    return new ApplicationError(code, message, data);
  }

  #copyError(fields: ErrorFields): ErrorFields {
    try {
      return { ...fields, data: copyValue(fields.data, 'error.data') };
    } catch (error) {
      return withoutErrorData(fields, (error as Error).message);
    }
  }
}

/** Copies the argument now, and returns a function that gives a new copy each time. */
function repeatable({ args, name }: Invocation): () => Invocation {
  const tokens = tokensOf('unused header', args, 'args');
  return () => ({ name, args: readValue(tokens, /* position */ 1) });
}

function textOf(exception: unknown): string {
  try {
    return String(exception);
  } catch {
    return 'a value that cannot be printed';
  }
}
