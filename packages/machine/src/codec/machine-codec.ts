/**
 * Encodes the calls and results of a machine from `defineMachine`. Each is a MessagePack array of
 * *tokens*: the primitive values and byte arrays into which a value is flattened.
 * - A call is its name, followed by the tokens of its argument.
 * - A result is one of `resultKinds`, followed by the tokens of a value.
 * - A multicall holds many calls, and its result holds their results; see multicalls/.
 * - A report updates pending work, and a follow-up is a call from a side effect; see work/.
 */
import {
  ApplicationError,
  type CallGate,
  type CommandCodec,
  CommandExceptionError,
  InvalidOptionError,
  isRslError,
  OverloadedError,
  RslError,
} from '@rsl/core';
import { commandUnreadableError } from '@rsl/core/protocol';
import {
  packTokens,
  packTokensIntoScratch,
  unpackFirstToken,
  unpackTokens,
} from '../values/tokens.ts';
import { copyValue, readValue, tokensOf } from '../values/value-codec.ts';
import { adviceFor } from '../guards/guard-error.ts';
import type { ActiveRelease } from '../releases/active-release.ts';
import { readCall, unpackCall } from './call-format.ts';
import {
  type CoalescedCalls,
  countCalls,
  forEachCall,
  multicallHeader,
  readMulticall,
  refusedLabel,
} from './multicall-format.ts';
import { RecentFailures } from './recent-failures.ts';
import { type LabeledValues, readValueList } from './value-lists.ts';
import type { AnyDefinition, Invocation } from '../definition/definition.ts';
import { encodeRefusal, errorOfRefusal, isDeferred, refusalName } from './refusals.ts';
import { RemoteValidator } from './remote-validator.ts';
import { validateArgument } from './schemas.ts';
import { backlogFullError } from '../work/limits.ts';
import { FollowUp, isReport, Report } from '../work/work-commands.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';

export type { Invocation };

/** A call in the stream of executed slots. */
export interface ExecutedCall extends Invocation {
  /** True if a timer has made the call. */
  readonly isTimer?: boolean;
  /** If the call has failed, and so changed nothing: the code of its error. */
  readonly error?: string;
}

export const resultKinds = {
  value: 0,
  applicationError: 1, // The value is { code, message, data }.
  exception: 2, // The value is { command, slot }. The message is omitted: it varies by runtime.
  unreadable: 3, // The command could not be decoded.
  unsupportedResult: 4, // The value says why the result could not be encoded.
  refused: 5, // The value is a `Refusal`.
  backlogFull: 6, // The value names the effect whose backlog is full, or is null for timers.
  unsupportedValue: 7, // The value says what the command could not store. It was undone.
  resultsFull: 8, // The value is `memoryBytesMax`. The command has had no effect.
  blocked: 9, // The value is the message of an RSL_SLOT_SKIPPED.
} as const;

/** Stops the encoding of a query's result that holds one large value many times. */
const resultWeightMax = 256 * 1024 * 1024;

function checkInvocation(option: string, call: unknown): Invocation {
  if (typeof (call as Partial<Invocation> | undefined)?.name === 'string')
    return call as Invocation;
  throw new InvalidOptionError(option, 'expected { name, args }, where name is a string');
}

/** A call with its tokens. Its argument has passed its schema, which must not be applied twice. */
export class ValidatedCall implements Invocation {
  readonly name: string;
  readonly args: unknown;
  readonly tokens: readonly unknown[];

  constructor(name: string, args: unknown, tokens: readonly unknown[]) {
    this.name = name;
    this.args = args;
    this.tokens = tokens;
  }
}

export class MachineCodec implements CommandCodec<Invocation, unknown> {
  /** Undefined in a client, which does not have the machine's definition. */
  readonly #active: ActiveRelease | undefined;
  /** The calls as they were made, by their encoded commands, while a switch is expected. */
  readonly #originals = new WeakMap<Uint8Array, Invocation>();
  readonly forEachCall = forEachCall;
  readonly failures = new RecentFailures();
  /** Undefined in a client. */
  readonly validator: RemoteValidator | undefined;
  /** Defined only with a `validator`, without which a replica cannot accept multicalls. */
  declare readonly countCalls?: typeof countCalls;

  constructor(active?: ActiveRelease) {
    this.#active = active;
    this.validator = active && new RemoteValidator(active);
    if (this.validator !== undefined) this.countCalls = countCalls;
  }

  setCommandBytesMax(bytes: number): void {
    if (this.#active !== undefined) this.#active.argumentBytesMax = bytes;
  }

  encodeCommand(call: Invocation): Uint8Array {
    checkInvocation('command', call);
    const active = this.#active;
    if (active?.awaitsSwitch !== true) return this.#checkAndEncode(call);
    const original = copyOfCall(call); // The caller may change its argument, and so may a schema.
    let command: Uint8Array;
    try {
      command = this.#checkAndEncode(call);
    } catch (error) {
      if (!isDeferred(error, active)) throw error;
      command = encodeRefusal(error);
    }
    this.#originals.set(command, original);
    return command;
  }

  #checkAndEncode(call: Invocation): Uint8Array {
    if (call instanceof ValidatedCall) return packTokens(call.tokens);
    const { name, args } = call;
    const active = this.#active;
    const validArgs = active ? validateArgument(active.commands.get(name), args, active) : args;
    const tokens = this.tokenizeCall(name, validArgs);
    return packTokens(call instanceof FollowUp ? [null, ...tokens] : tokens);
  }

  /** See `Releases.recheck`. */
  recheck(command: Uint8Array): Uint8Array {
    const original = this.#originals.get(command);
    if (original !== undefined) return this.encodeCommand(original);
    if (isReport(command, 0, command.length)) return command;
    // The call was checked by this replica's own release. Without a schema, that changed nothing.
    const decoded = this.decodeAny(command, 0, command.length);
    const calls = this.decodeCommands(command);
    const hasSchema = ({ schemas = {} }: AnyDefinition): boolean =>
      calls.some(({ name }) => Object.hasOwn(schemas, name));
    const { definition, own } = this.#active as ActiveRelease;
    // A multicall stays as it is, and so cannot pass through a schema of the active release either.
    if (hasSchema(own.definition) || (Array.isArray(decoded) && hasSchema(definition))) {
      const problem = "the group has left this member's release before the call could execute";
      throw new RslError('RSL_VERSION_NOT_ACTIVE', `${problem}; send the call again`);
    }
    return Array.isArray(decoded) ? command : this.encodeCommand(decoded as Invocation);
  }

  validateCommand(bytes: Uint8Array, gate?: CallGate, isResent = false): Uint8Array {
    const { validator } = this;
    if (validator === undefined) {
      this.decodeCommand(bytes);
      return bytes;
    }
    // Without a gate, nothing would check the roles of a multicall's calls. It has no name, so
    // `validateCall` refuses it.
    if (gate === undefined || countCalls(bytes, 0, bytes.length) === undefined)
      return validator.validateCall(bytes, isResent);
    return validator.validateMulticall(bytes, gate, isResent);
  }

  decodeCommand(bytes: Uint8Array): Invocation {
    return readCall(unpackCall(bytes, 0, bytes.length));
  }

  /** `errors` has the codes of the calls that have failed, by their index in the command. */
  decodeCommands(bytes: Uint8Array, errors?: ReadonlyMap<number, string>): ExecutedCall[] {
    const decoded = this.decodeAny(bytes, 0, bytes.length);
    if (decoded instanceof Report) return [];
    let index = 0;
    const toCall = (name: string, args: unknown): ExecutedCall => {
      const error = errors?.get(index++);
      return error === undefined ? { name, args } : { name, args, error };
    };
    if (!Array.isArray(decoded))
      return decoded.name === refusalName ? [] : [toCall(decoded.name, decoded.args)];
    return decoded.flatMap(({ isUndecodable, label, values }) => {
      if (label !== refusedLabel && !isUndecodable)
        return values.map((args) => toCall(label, args));
      index += isUndecodable ? 1 : values.length;
      return [];
    });
  }

  decodeAny(bytes: Uint8Array, start: number, end: number): Invocation | CoalescedCalls | Report {
    const tokens = unpackCall(bytes, start, end);
    if (tokens[0] === false) return new Report(tokens);
    if (tokens[0] === null) return new FollowUp(readCall(tokens.slice(1)));
    return (tokens[0] === multicallHeader ? readMulticall : readCall)(tokens);
  }

  encodeQuery(query: unknown): Uint8Array {
    const { name, args } = checkInvocation('query', query);
    return packTokens(this.tokenizeCall(name, args));
  }

  /** Returns the tokens of a call, which stay the same if `args` is modified later. */
  tokenizeCall(name: string, args: unknown): unknown[] {
    return tokensOf(name, args, 'args');
  }

  /**
   * Decodes each call's outcome; see multicall-results.ts. Throws the error of a multicall that has
   * failed as a whole.
   */
  decodeMulticallResult(bytes: Uint8Array): LabeledValues[] {
    const tokens = unpackTokens(bytes, 0, bytes.length);
    if (typeof tokens[0] !== 'string') this.decodeResult(bytes);
    return readValueList(tokens);
  }

  callErrorsOf(result: Uint8Array): Iterable<[number, RslError]> {
    const header = this.failures.isEmpty ? undefined : unpackFirstToken(result);
    return typeof header === 'string' ? this.failures.errorsOf(header) : [];
  }

  /**
   * Encodes a result. A value that cannot be encoded becomes an error result, so this throws only
   * at a limit of the runtime. All codecs share the output buffer, so the bytes are valid only
   * until the next result is encoded.
   */
  encodeResult(kind: number, value: unknown): Uint8Array {
    return packTokensIntoScratch(this.tokensOfResult(kind, value));
  }

  tokensOfResult(kind: number, value: unknown): unknown[] {
    try {
      const name = kind === resultKinds.value ? 'result' : 'error';
      return tokensOf(kind, value, name, resultWeightMax);
    } catch (error) {
      throwIfLimit(error);
      const reason = reasonOf(error);
      if (kind === resultKinds.applicationError && (value as ErrorFields).data !== undefined)
        return this.tokensOfResult(kind, withoutErrorData(value as ErrorFields, reason));
      return this.tokensOfResult(resultKinds.unsupportedResult, reason);
    }
  }

  decodeResult(bytes: Uint8Array): unknown {
    return this.decodeResultRange(bytes, 0, bytes.length);
  }

  decodeResultRange(bytes: Uint8Array, start: number, end: number): unknown {
    if (this.#active !== undefined) this.#active.hasCaughtUp = true;
    return this.#decodeResult(bytes, start, end, lostResultError);
  }

  decodeQueryResult(bytes: Uint8Array): unknown {
    return this.#decodeResult(bytes, 0, bytes.length, unsupportedResultError);
  }

  #decodeResult(
    bytes: Uint8Array,
    start: number,
    end: number,
    createError: (reason: string, options?: ErrorOptions) => Error,
  ): unknown {
    let kind: unknown;
    let value: unknown;
    try {
      const tokens = unpackTokens(bytes, start, end);
      kind = tokens[0];
      value = readValue(tokens, 1);
      if (kind === resultKinds.applicationError) value = toApplicationError(value);
    } catch (cause) {
      throw createError((cause as Error).message, { cause });
    }
    if (kind === resultKinds.value) return value;
    if (kind === resultKinds.applicationError) throw value as ApplicationError;
    if (kind === resultKinds.unreadable) throw commandUnreadableError();
    if (kind === resultKinds.refused) throw errorOfRefusal(value);
    if (kind === resultKinds.unsupportedValue) throw unsupportedResultError(String(value));
    if (kind === resultKinds.blocked && typeof value === 'string')
      throw new RslError('RSL_SLOT_SKIPPED', value);
    if (kind === resultKinds.resultsFull)
      throw resultsFullError(typeof value === 'number' ? value : 0);
    if (kind === resultKinds.backlogFull)
      throw backlogFullError(typeof value === 'string' ? value : null);
    const { command, mistake, slot } = (value ?? {}) as Record<string, unknown>;
    if (kind === resultKinds.exception && typeof command === 'string' && typeof slot === 'number')
      throw new CommandExceptionError(command, slot, { advice: adviceFor(mistake) });
    throw createError(typeof value === 'string' ? value : 'the encoded result is malformed');
  }
}

/** An argument that cannot be copied is kept as it is. A schema may turn it into plain data. */
function copyOfCall(call: Invocation): Invocation {
  const copy = { name: call.name, args: call.args };
  try {
    copy.args = copyValue(call.args, 'args');
  } catch {
    // Without such a schema, encoding the call reports the problem.
  }
  return call instanceof FollowUp ? new FollowUp(copy) : copy;
}

/** Says why a value could not be encoded, in the same words on all replicas. */
export const reasonOf = (error: unknown): string =>
  isRslError(error, 'RSL_UNSUPPORTED_VALUE') ? error.message : 'reading it failed';

export const resultsFullError = (memoryBytesMax: number): OverloadedError =>
  new OverloadedError(
    'memoryBytesMax',
    'the results of the calls that ran together with this one are too large ' +
      `(memoryBytesMax = ${memoryBytesMax}) or have over a million items, ` +
      'so it has had no effect; send it again',
  );

export const lostResultError = (reason: string, options?: ErrorOptions): Error =>
  new RslError(
    'RSL_RESULT_GONE',
    `the command executed, but its result is unusable: ${reason}`,
    options,
  );

const unsupportedResultError = (reason: string, options?: ErrorOptions): Error =>
  new RslError('RSL_UNSUPPORTED_VALUE', reason, options);

/** The codec for `connectClient`. */
export const machineCodec = (): CommandCodec<Invocation, unknown> => new MachineCodec();

export type ErrorFields = Pick<ApplicationError, 'code' | 'message' | 'data'>;

function toApplicationError(value: unknown): ApplicationError {
  const { code, message, data } = (value ?? {}) as Record<string, unknown>;
  if (typeof code === 'string' && typeof message === 'string')
    return new ApplicationError(code, message, data);
  throw new Error('the encoded error has no code or no message');
}

/** Returns an ApplicationError's fields, or undefined for any other value or if a getter throws. */
export function applicationErrorOf(exception: unknown): ErrorFields | undefined {
  try {
    if (!(exception instanceof ApplicationError)) return undefined;
    const { code, message, data } = exception;
    return { code: String(code), message: String(message), data };
  } catch (error) {
    throwIfLimit(error);
    return undefined;
  }
}

/**
 * Returns an error's fields without `data`, for use when `data` cannot be encoded or decoded.
 * Otherwise the whole error would be lost, and the caller would learn only that the command
 * executed, not that it failed.
 */
export const withoutErrorData = ({ code, message }: ErrorFields, reason: string): ErrorFields => ({
  code,
  message: `${message} (the error's data was left out: ${reason})`,
  data: undefined,
});
