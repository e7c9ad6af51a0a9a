/**
 * Encodes the calls and results of a machine from `defineMachine`. Each is a MessagePack array of
 * *tokens*: the primitive values and byte arrays into which a value is flattened.
 * - A call is its name, followed by the tokens of its argument.
 * - A result is one of `resultKinds`, followed by the tokens of a value.
 * - A multicall holds many calls, and its result holds their results; see multicalls/.
 */
import {
  ApplicationError,
  type CommandCodec,
  InvalidOptionError,
  isRslError,
  RslError,
} from '@rsl/core';
import { commandExceptionError, commandUnreadableError } from '@rsl/core/protocol';
import { ClassTable, type Classes, UnknownClassError } from './values/class-table.ts';
import { propertyPath } from './values/contents.ts';
import { firstTokenAt, packTokens, packTokensIntoScratch, unpackTokens } from './values/tokens.ts';
import { readValue, tokensOf } from './values/value-codec.ts';
import { type LabeledValues, readValueList } from './multicalls/value-lists.ts';
import type { Invocation } from './definition.ts';
import { checkArgument, type Handler, type HandlerTable } from './handler-table.ts';
import { discardIfPromise } from './synchronous.ts';

export type { Invocation };

/**
 * The maximum nesting depth of an argument. With deeper nesting, a recursive handler might overflow
 * the stack on some replicas but not on others.
 */
export const argumentDepthMax = 256;

export const resultKinds = {
  value: 0,
  applicationError: 1, // The value is { code, message, data }.
  exception: 2, // The value is the slot. Error messages are omitted: they vary by Node version.
  unreadable: 3, // The command could not be decoded.
  unsupportedResult: 4, // The value says why the result could not be encoded.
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
 * Returns the name of an encoded call. Decodes the call just as execution does: matching the raw
 * bytes would be unreliable, because several byte sequences can decode to the same name.
 */
export function callNameOf(bytes: Uint8Array): string {
  const [name] = unpackTokens(bytes, 0, bytes.length);
  if (typeof name !== 'string') throw new Error('the call has no name');
  return name;
}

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

  constructor(classes: ClassTable, commands?: HandlerTable) {
    this.#classes = classes;
    this.#commands = commands;
  }

  encodeCommand(call: Invocation): Uint8Array {
    const { name, args } = call;
    const handler = call instanceof ValidatedCall ? undefined : this.#commands?.get(name);
    const validArgs = handler === undefined ? args : validateArgument(handler, args);
    return packTokens(this.tokenizeCall(name, validArgs));
  }

  /** Validates a remote client's command, and returns the bytes to propose. */
  validateCommand(bytes: Uint8Array): Uint8Array {
    let command: Invocation;
    try {
      command = this.decodeCommand(bytes);
    } catch (cause) {
      throw commandUnreadableError(cause);
    }
    const handler = this.#commands?.get(command.name);
    if (handler !== undefined) checkArgument(handler, command.args);
    const schema = handler?.schema;
    return schema === undefined ? bytes : this.encodeCommand(command);
  }

  decodeCommand(bytes: Uint8Array): Invocation {
    return this.#readCall(unpackTokens(bytes, 0, bytes.length));
  }

  decodeCommands(bytes: Uint8Array): Invocation[] {
    const decoded = this.decodeCallOrMulticall(bytes, 0, bytes.length);
    if (!Array.isArray(decoded)) return [decoded];
    return decoded.flatMap(({ label, values }) => values.map((args) => ({ name: label, args })));
  }

  decodeCallOrMulticall(
    bytes: Uint8Array,
    start: number,
    end: number,
  ): Invocation | CoalescedCalls {
    const tokens = unpackTokens(bytes, start, end);
    if (tokens[0] !== multicallHeader) return this.#readCall(tokens);
    const calls = readValueList(tokens, this.#classes, argumentDepthMax);
    if (calls.some(({ label }) => typeof label !== 'string')) throw new Error('a call has no name');
    return calls as CoalescedCalls;
  }

  #readCall(tokens: readonly unknown[]): Invocation {
    const name = tokens[0];
    if (typeof name !== 'string') throw new Error('the call has no name');
    return { name, args: readValue(tokens, 1, this.#classes, argumentDepthMax) };
  }

  encodeQuery(query: unknown): Uint8Array {
    const { name, args } = query as Invocation;
    return packTokens(this.tokenizeCall(name, args));
  }

  /** Returns the tokens of a call, which stay the same if `args` is modified later. */
  tokenizeCall(name: string, args: unknown): unknown[] {
    return tokensOf(name, args, 'args', this.#classes, argumentDepthMax);
  }

  /** Returns the tokens of a successful result. Throws RSL_UNSUPPORTED_VALUE. */
  tokenizeResult(value: unknown): unknown[] {
    return tokensOf(resultKinds.value, value, 'result', this.#classes);
  }

  /**
   * Decodes each call's result, labeled with one of `resultKinds`. `firstIndex` is the first call's
   * index within its slot.
   */
  decodeMulticallResult(bytes: Uint8Array): { firstIndex: number; results: LabeledValues[] } {
    const tokens = unpackTokens(bytes, 0, bytes.length);
    return { firstIndex: tokens[0] as number, results: readValueList(tokens, this.#classes) };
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
      value = readValue(tokens, 1, this.#classes);
    } catch (cause) {
      const reason = (cause as Error).message;
      if (kind !== resultKinds.applicationError || !(cause instanceof UnknownClassError))
        throw createError(reason, { cause });
      // The error's `data` contains an unknown class. Decode again to get the code and message.
      const tokens = unpackTokens(bytes, start, end);
      value = withoutErrorData(readValue(tokens, 1, new AnyClassTable()) as ErrorFields, reason);
    }
    if (kind === resultKinds.value) return value;
    if (kind === resultKinds.exception) throw commandExceptionError(value as number);
    if (kind === resultKinds.unreadable) throw commandUnreadableError();
    if (kind !== resultKinds.applicationError) throw createError(String(value));
    const { code, message, data } = value as ErrorFields;
    throw new ApplicationError(code, message, data);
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

/** Checks `args`, and returns the argument to propose: `args` itself, or its schema's output. */
export function validateArgument(handler: Handler, args: unknown): unknown {
  checkArgument(handler, args);
  return handler.schema === undefined ? args : applySchema(handler, args);
}

const shownIssuesMax = 5;

/** Returns the schema's output. Throws RSL_INVALID_ARGUMENT. */
function applySchema({ name, schema }: Handler, args: unknown): unknown {
  let result;
  try {
    result = schema?.['~standard'].validate(args) ?? { value: args };
  } catch (cause) {
    throw new RslError('RSL_INVALID_ARGUMENT', `the schema of ${name} threw ${String(cause)}`, {
      cause,
    });
  }
  if (discardIfPromise(result)) {
    // Even a synchronous zod schema returns a promise if a transform or a refinement throws.
    const reason =
      'is asynchronous, or one of its functions threw; a schema must be synchronous to keep ' +
      'commands in order, and must report invalid input without throwing';
    throw new InvalidOptionError(`schemas.${name}`, reason);
  }
  if (result.issues === undefined) return result.value;
  const issues = result.issues.slice(0, shownIssuesMax).map(({ message, path = [] }) => {
    const keys = path.map((step) => (typeof step === 'object' ? step.key : step));
    const steps = keys.map((key) =>
      typeof key === 'string' ? propertyPath(key) : `[${String(key)}]`,
    );
    return `args${steps.join('')}: ${message.slice(0, 200)}`;
  });
  throw new RslError('RSL_INVALID_ARGUMENT', `invalid argument for ${name}: ${issues.join('; ')}`);
}
