/**
 * Encodes the calls and results of a machine from `defineMachine`. Each is a MessagePack array of
 * *tokens*: the primitive values and byte arrays into which a value is flattened.
 * - A call is its name, followed by the tokens of its argument.
 * - A result is one of `resultKinds`, followed by the tokens of a value.
 * - A multicall holds many calls, and its result holds their results; see multicalls/.
 * - A completion is the library's own command, which removes side effects; see effects/.
 * - A follow-up is a call that a side effect's function has made; see effects/.
 */
import {
  ApplicationError,
  type CommandCodec,
  CommandExceptionError,
  InvalidOptionError,
  isRslError,
  RslError,
} from '@rsl/core';
import { commandUnreadableError } from '@rsl/core/protocol';
import { argumentTokensMax, tooManyTokensProblem } from './values/argument-limits.ts';
import { ClassTable, type Classes, UnknownClassError } from './values/class-table.ts';
import {
  firstTokenAt,
  packTokens,
  packTokensIntoScratch,
  tokenCountAt,
  unpackFirstToken,
  unpackTokens,
} from './values/tokens.ts';
import { readValue, tokensOf } from './values/value-codec.ts';
import { type LabeledValues, readValueList } from './multicalls/value-lists.ts';
import type { Invocation } from './definition.ts';
import { Completion, FollowUp } from './effects/effect-codec.ts';
import { backlogFullError } from './effects/outbox.ts';
import { checkArgument, type Handler, type HandlerTable } from './handler-table.ts';
import { type ActiveFeatures, notActiveError } from './release/active-features.ts';
import { applySchemaWithinLimits, validateArgument } from './schemas.ts';

export type { Invocation };

export const resultKinds = {
  value: 0,
  applicationError: 1, // The value is { code, message, data }.
  exception: 2, // The value is { command, slot }. The message is omitted: it varies by runtime.
  unreadable: 3, // The command could not be decoded.
  unsupportedResult: 4, // The value says why the result could not be encoded.
  notActive: 5, // The value names the command or class that the group does not have.
  backlogFull: 6, // The value names the effect whose backlog has refused the command.
} as const;

/** The first token of a multicall, in place of a call's name. */
export const multicallHeader = true;
const multicallHeaderByte = 0xc3; // `true` in MessagePack.

/** The arguments of the calls in a multicall, in order, labeled with their command names. */
export type CoalescedCalls = LabeledValues<string>[];

/** Returns whether the encoded command is a multicall. Throws if it is not an array of tokens. */
export const isMulticall = (bytes: Uint8Array, start: number, end: number): boolean => {
  const position = firstTokenAt(bytes, start);
  return position < end && bytes[position] === multicallHeaderByte;
};

/**
 * Returns the name of an encoded call, without decoding its argument. Decodes the name just as
 * execution does: matching the raw bytes would be unreliable, because several byte sequences can
 * decode to the same name.
 */
export function callNameOf(bytes: Uint8Array): string {
  const name = unpackFirstToken(bytes);
  if (typeof name !== 'string') throw new Error('the call has no name');
  return name;
}

function checkInvocation(option: string, call: unknown): Invocation {
  if (typeof (call as Partial<Invocation> | undefined)?.name === 'string')
    return call as Invocation;
  throw new InvalidOptionError(option, 'expected { name, args }, where name is a string');
}

/** Unpacks a call or a multicall, unless it has too many tokens. */
function unpackCall(bytes: Uint8Array, start: number, end: number): unknown[] {
  if (tokenCountAt(bytes, start) > argumentTokensMax)
    throw new Error(`the argument${tooManyTokensProblem}`);
  return unpackTokens(bytes, start, end);
}

/** Like `handlers.get(callNameOf(bytes))`, but faster if the name is encoded as usual. */
export const handlerOfCall = (handlers: HandlerTable, bytes: Uint8Array): Handler =>
  handlers.findEncoded(bytes, 0, bytes.length) ?? handlers.get(callNameOf(bytes));

/** A call whose argument is already the output of its schema, which must not be applied twice. */
export class ValidatedCall implements Invocation {
  readonly name: string;
  readonly args: unknown;

  constructor(name: string, args: unknown) {
    this.name = name;
    this.args = args;
  }
}

export class MachineCodec implements CommandCodec<Invocation, unknown> {
  readonly #classes: ClassTable;
  /** The command handlers. Undefined in a client, which does not have the machine's definition. */
  readonly #commands: HandlerTable | undefined;
  readonly #active: ActiveFeatures | undefined;

  constructor(classes: ClassTable, commands?: HandlerTable, active?: ActiveFeatures) {
    this.#active = active;
    this.#classes = classes;
    this.#commands = commands;
  }

  encodeCommand(call: Invocation): Uint8Array {
    const { name, args } = checkInvocation('command', call);
    const handler = call instanceof ValidatedCall ? undefined : this.#commands?.get(name);
    const validArgs = handler === undefined ? args : validateArgument(handler, args);
    return this.#packCommand(handler, this.tokenizeCall(name, validArgs), call);
  }

  #packCommand(handler: Handler | undefined, tokens: unknown[], call?: Invocation): Uint8Array {
    this.#active?.admitCall(handler, tokens);
    return packTokens(call instanceof FollowUp ? [null, ...tokens] : tokens);
  }

  /** Validates a remote client's command, and returns the bytes to propose. */
  validateCommand(bytes: Uint8Array): Uint8Array {
    let handler: Handler | undefined;
    let tokens: unknown[];
    let command: Invocation;
    try {
      handler = this.#commands && handlerOfCall(this.#commands, bytes);
      tokens = unpackCall(bytes, 0, bytes.length);
      command = this.#readCall(tokens);
    } catch (cause) {
      if (cause instanceof UnknownClassError)
        throw notActiveError(
          `class ${cause.className}`,
          'this replica does not list it in `classes`',
        );
      throw isRslError(cause, 'RSL_VERSION_NOT_ACTIVE') ? cause : commandUnreadableError(cause);
    }
    const { name, args } = command;
    if (handler !== undefined) checkArgument(handler, args);
    if (handler?.schema === undefined) {
      this.#active?.admitCall(handler, tokens);
      return bytes;
    }
    const validArgs = applySchemaWithinLimits(handler, args, tokens, this.#classes);
    return this.#packCommand(handler, this.tokenizeCall(name, validArgs));
  }

  decodeCommand(bytes: Uint8Array): Invocation {
    return this.#readCall(unpackCall(bytes, 0, bytes.length));
  }

  decodeCommands(bytes: Uint8Array): Invocation[] {
    const decoded = this.decodeAny(bytes, 0, bytes.length);
    if (decoded instanceof Completion) return [];
    if (!Array.isArray(decoded)) return [{ name: decoded.name, args: decoded.args }];
    return decoded.flatMap(({ label, values }) => values.map((args) => ({ name: label, args })));
  }

  decodeAny(
    bytes: Uint8Array,
    start: number,
    end: number,
    classes = this.#classes,
  ): Invocation | CoalescedCalls | Completion {
    const tokens = unpackCall(bytes, start, end);
    if (tokens[0] === false) return new Completion(tokens);
    if (tokens[0] === null) return new FollowUp(this.#readCall(tokens.slice(1), classes));
    if (tokens[0] !== multicallHeader) return this.#readCall(tokens, classes);
    const calls = readValueList(tokens, classes, /* isArgument */ true);
    if (calls.some(({ label }) => typeof label !== 'string')) throw new Error('a call has no name');
    return calls as CoalescedCalls;
  }

  #readCall(tokens: readonly unknown[], classes = this.#classes): Invocation {
    const name = tokens[0];
    if (typeof name !== 'string') throw new Error('the call has no name');
    return { name, args: readValue(tokens, 1, classes, /* isArgument */ true) };
  }

  encodeQuery(query: unknown): Uint8Array {
    const { name, args } = checkInvocation('query', query);
    return packTokens(this.tokenizeCall(name, args));
  }

  /** Returns the tokens of a call, which stay the same if `args` is modified later. */
  tokenizeCall(name: string, args: unknown): unknown[] {
    return tokensOf(name, args, 'args', this.#classes);
  }

  /** Returns the tokens of a successful result. Throws RSL_UNSUPPORTED_VALUE. */
  tokenizeResult(value: unknown): unknown[] {
    return tokensOf(resultKinds.value, value, 'result', this.#classes);
  }

  /**
   * Decodes each call's result, labeled with one of `resultKinds`. `firstIndex` is the first call's
   * index within `slot`.
   */
  decodeMulticallResult(bytes: Uint8Array) {
    const tokens = unpackTokens(bytes, 0, bytes.length);
    const [slot = 0, firstIndex = 0] = String(tokens[0]).split('.').map(Number);
    return { slot, firstIndex, results: readValueList(tokens, this.#classes) };
  }

  /**
   * Encodes a result, and never throws: a value that cannot be encoded becomes an error result. All
   * codecs share the output buffer, so the bytes are valid only until the next result is encoded.
   */
  encodeResult(kind: number, value: unknown): Uint8Array {
    try {
      const name = kind === resultKinds.value ? 'result' : 'error';
      return packTokensIntoScratch(tokensOf(kind, value, name, this.#classes));
    } catch (error) {
      const reason = isRslError(error, 'RSL_UNSUPPORTED_VALUE')
        ? error.message
        : 'reading it failed';
      if (kind === resultKinds.applicationError && (value as ErrorFields).data !== undefined)
        return this.encodeResult(kind, withoutErrorData(value as ErrorFields, reason));
      return this.encodeResult(resultKinds.unsupportedResult, reason);
    }
  }

  decodeResult(bytes: Uint8Array): unknown {
    return this.decodeResultRange(bytes, 0, bytes.length);
  }

  decodeResultRange(bytes: Uint8Array, start: number, end: number): unknown {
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
      value =
        kind === resultKinds.applicationError
          ? this.#readError(tokens)
          : readValue(tokens, 1, this.#classes);
    } catch (cause) {
      throw createError((cause as Error).message, { cause });
    }
    if (kind === resultKinds.value) return value;
    if (kind === resultKinds.applicationError) throw value as ApplicationError;
    if (kind === resultKinds.unreadable) throw commandUnreadableError();
    if (kind === resultKinds.notActive) throw notActiveError(String(value));
    if (kind === resultKinds.backlogFull) throw backlogFullError(String(value));
    const { command, slot } = (value ?? {}) as Record<string, unknown>;
    if (kind === resultKinds.exception && typeof command === 'string' && typeof slot === 'number')
      throw new CommandExceptionError(command, slot);
    throw createError(typeof value === 'string' ? value : 'the encoded result is malformed');
  }

  #readError(tokens: readonly unknown[]): ApplicationError {
    let fields: ErrorFields;
    try {
      fields = checkErrorFields(readValue(tokens, 1, this.#classes));
    } catch (cause) {
      if (!(cause instanceof UnknownClassError)) throw cause;
      // The error's `data` contains an unknown class. Decode again to get the code and message.
      const withPlainData = checkErrorFields(readValue(tokens, 1, new AnyClassTable()));
      fields = withoutErrorData(withPlainData, cause.message);
    }
    return new ApplicationError(fields.code, fields.message, fields.data);
  }
}

const lostResultError = (reason: string, options?: ErrorOptions): Error =>
  new RslError(
    'RSL_RESULT_GONE',
    `the command executed, but its result is unusable: ${reason}`,
    options,
  );

const unsupportedResultError = (reason: string, options?: ErrorOptions): Error =>
  new RslError('RSL_UNSUPPORTED_VALUE', reason, options);

/** The codec for `connectClient`. `classes` must list the classes in arguments and results. */
export const machineCodec = (classes?: Classes): CommandCodec<Invocation, unknown> =>
  new MachineCodec(new ClassTable(classes));

export type ErrorFields = Pick<ApplicationError, 'code' | 'message' | 'data'>;

function checkErrorFields(value: unknown): ErrorFields {
  const { code, message, data } = (value ?? {}) as Record<string, unknown>;
  if (typeof code === 'string' && typeof message === 'string') return { code, message, data };
  throw new Error('the encoded error has no code or no message');
}

/** Returns an ApplicationError's fields, or undefined for any other value or if a getter throws. */
export function applicationErrorOf(exception: unknown): ErrorFields | undefined {
  try {
    if (!(exception instanceof ApplicationError)) return undefined;
    const { code, message, data } = exception;
    return { code: String(code), message: String(message), data };
  } catch {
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

/** Decodes all class instances as plain objects, so that unknown classes cause no error. */
class AnyClassTable extends ClassTable {
  override instantiate(): object {
    return {};
  }
}
