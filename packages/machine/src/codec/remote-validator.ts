/**
 * Validates a remote client's commands before they enter the log. A command is encoded again only
 * if a schema has changed an argument, or if a call was removed from a multicall.
 *
 * A refused call is replaced with its error code, and the rest of its multicall enters the log. If
 * the client had to resend those calls one by one, later calls could overtake them.
 */
import { type CallGate, isRslError, type Role, RslError } from '@rsl/core';
import { commandUnreadableError } from '@rsl/core/protocol';
import type { ActiveRelease } from '../releases/active-release.ts';
import { withPatchedGlobals } from '../patches/global-patches.ts';
import { callNameOf, handlerOfCall, readCall, unpackCall } from './call-format.ts';
import type { Handler } from '../definition/handler-table.ts';
import {
  type CoalescedCalls,
  isMulticall,
  multicallHeader,
  readMulticall,
  refusedLabel,
} from './multicall-format.ts';
import { ValueListWriter } from './value-lists.ts';
import { encodeRefusal, isDeferred } from './refusals.ts';
import { validateArgument } from './schemas.ts';
import { ValidatedCommands } from './validated-commands.ts';
import { argumentTokensMax, tooManyTokensProblem } from '../values/argument-limits.ts';
import { packTokens } from '../values/tokens.ts';
import { tokensOf } from '../values/value-codec.ts';
import { isFollowUp, isReport } from '../work/work-commands.ts';

type SimilarCalls = CoalescedCalls[number];

export class RemoteValidator {
  readonly validated = new ValidatedCommands();
  readonly #active: ActiveRelease;
  /** The handlers of the calls in the last multicall that `validateMulticall` has returned. */
  #last: { readonly bytes: Uint8Array; readonly handlers: Handler[] } | undefined;

  constructor(active: ActiveRelease) {
    this.#active = active;
  }

  /** Returns the bytes to propose for a single call. See `RelayOptions.isResent`. */
  validateCall(bytes: Uint8Array, isResent: boolean): Uint8Array {
    try {
      return this.#validateCall(bytes, isResent);
    } catch (error) {
      if (isDeferred(error, this.#active)) return encodeRefusal(error);
      throw error;
    }
  }

  #validateCall(bytes: Uint8Array, isResent: boolean): Uint8Array {
    const [handler, tokens, call] = decodeOrRefuse(() => {
      const found = handlerOfCall(this.#active.commands, bytes);
      const unpacked = unpackCall(bytes, 0, bytes.length);
      return [found, unpacked, readCall(unpacked)] as const;
    });
    const validate = (): unknown => this.#validateArgument(handler, call.args);
    const args =
      isResent && handler.schema !== undefined
        ? this.#active.timeLimit.runResent((i) => [validate][i])[0]?.()
        : validate();
    if (handler.schema === undefined) {
      this.validated.add(bytes, tokens.length, returning(call));
      return bytes;
    }
    const validTokens = tokensOf(handler.name, args, 'args');
    if (!areSameTokens(validTokens, tokens)) return packTokens(validTokens);
    // The schema may still refer to the objects that it has seen, so build new ones.
    this.validated.add(bytes, tokens.length, readCall.bind(undefined, validTokens));
    return bytes;
  }

  /**
   * Returns the bytes to propose for a multicall, whose number of calls `countCalls` could read.
   * Reports each refused call to `gate`, and throws if no call is left.
   */
  validateMulticall(bytes: Uint8Array, gate: CallGate, isResent: boolean): Uint8Array {
    const tokens = decodeOrRefuse(() => unpackCall(bytes, 0, bytes.length));
    const calls = decodeOrRefuse(() => readMulticall(tokens));
    const handlers: Handler[] = [];
    let result = bytes;
    if (calls.every((similar) => this.#passesUnchanged(similar, gate))) {
      for (const { label } of calls) handlers.push(this.#active.commands.get(label as string));
      this.validated.add(bytes, tokens.length, returning(calls));
    } else {
      const rewrite = (): unknown[] => this.#rewrite(calls, gate, handlers, isResent);
      // Patch the globals of a copy once for all of the schemas.
      const isCopy = this.#active.code.kind === 'copy';
      const validTokens = isCopy ? withPatchedGlobals('copy', rewrite) : rewrite();
      if (!areSameTokens(validTokens, tokens)) result = packTokens(validTokens);
      else this.validated.add(bytes, tokens.length, readMulticall.bind(undefined, validTokens));
    }
    this.#last = { bytes: result, handlers };
    return result;
  }

  roleOf(command: Uint8Array): Role | undefined {
    const { commands, definition } = this.#active;
    if (definition.roles === undefined) return undefined; // Avoid decoding the name.
    if (!isMulticall(command, 0, command.length)) return commands.find(callNameOf(command))?.role;
    const needsAdmin = this.#handlersOf(command).some(({ role }) => role === 'admin');
    return needsAdmin ? 'admin' : undefined;
  }

  freesMemory(command: Uint8Array): boolean {
    if (isMulticall(command, 0, command.length))
      return this.#handlersOf(command).every(({ freesMemory }) => freesMemory);
    // These two drain the pending effects.
    if (isReport(command, 0, command.length) || isFollowUp(command, 0, command.length)) return true;
    return this.#active.commands.findEncoded(command, 0, command.length)?.freesMemory === true;
  }

  /** Returns the handlers that a multicall's calls need. Throws if that is unknown. */
  #handlersOf(multicall: Uint8Array): readonly Handler[] {
    if (this.#last?.bytes === multicall) return this.#last.handlers;
    const calls = readMulticall(unpackCall(multicall, 0, multicall.length));
    return calls.flatMap(({ label }) =>
      label === refusedLabel ? [] : this.#active.commands.get(label),
    );
  }

  /** True if `#rewrite` would accept these calls as they are. */
  #passesUnchanged({ isUndecodable, label, values }: SimilarCalls, gate: CallGate): boolean {
    const handler = label === refusedLabel ? undefined : this.#active.commands.find(label);
    if (handler === undefined || isUndecodable) return false;
    if (handler.schema !== undefined || handler.isInternal) return false;
    // `checkArgument` looks only at objects. The values have the same shape, so one stands for all.
    if (handler.ignoresArgument && typeof values[0] === 'object') return false;
    return gate.refusalOf(handler.role, handler.freesMemory) === undefined;
  }

  /** Validates each call. Returns the tokens to propose, and fills `handlers`. */
  #rewrite(
    calls: CoalescedCalls,
    gate: CallGate,
    handlers: Handler[],
    isResent: boolean,
  ): unknown[] {
    const writer = new ValueListWriter(multicallHeader);
    let firstError: RslError | undefined;
    let hasDeferred = false;
    const outcomes = isResent ? this.#checkResent(calls, gate) : [];
    for (const similar of calls) {
      for (const args of similar.values) {
        try {
          const outcome = outcomes[writer.count];
          const validArgs = outcome ? outcome() : this.#checkCall(similar, args, gate);
          const handler = this.#active.commands.get(similar.label as string);
          const { name } = handler;
          if (!writer.tryAddToRun(name, validArgs)) writer.add(tokensOf(name, validArgs, 'args'));
          if (handler !== handlers.at(-1)) handlers.push(handler);
        } catch (cause) {
          const error = cause instanceof RslError ? cause : commandUnreadableError(cause);
          firstError ??= error;
          hasDeferred ||= isDeferred(error, this.#active);
          gate.onRefused(writer.count, error);
          writer.add([refusedLabel, error.code]);
        }
        // Schemas can add tokens, and execution would refuse the multicall as unreadable.
        if (writer.tokens.length > argumentTokensMax)
          throw new RslError('RSL_COMMAND_TOO_LARGE', `the multicall${tooManyTokensProblem}`);
      }
    }
    if (firstError !== undefined && handlers.length === 0 && !hasDeferred) throw firstError;
    return writer.end();
  }

  /** A timeout for each call would cost more than the calls. */
  #checkResent(calls: CoalescedCalls, gate: CallGate): (() => unknown)[] {
    const checks = calls.flatMap((similar) =>
      similar.values.map((args) => () => this.#checkCall(similar, args, gate)),
    );
    const outcomes: (() => unknown)[] = [];
    while (outcomes.length < checks.length)
      for (const outcome of this.#active.timeLimit.runResent((i) => checks[outcomes.length + i]))
        outcomes.push(outcome);
    return outcomes;
  }

  /** Returns the valid argument of one of the `similar` calls, or throws its refusal. */
  #checkCall({ isUndecodable, label }: SimilarCalls, args: unknown, gate: CallGate): unknown {
    if (label === refusedLabel) throw new Error('the call has no name');
    const handler = this.#active.commands.get(label);
    const refusal = gate.refusalOf(handler.role, handler.freesMemory);
    if (refusal !== undefined) throw refusal;
    if (isUndecodable) throw commandUnreadableError(args);
    return this.#validateArgument(handler, args);
  }

  /** Returns the schema's output, if any. */
  #validateArgument(handler: Handler, args: unknown): unknown {
    if (handler.isInternal) {
      const message = `the command ${handler.name} is internal, so no client may call it`;
      throw new RslError('RSL_PERMISSION_DENIED', message);
    }
    return validateArgument(handler, args, this.#active);
  }
}

/** A closure in a method would also refer to the validator. */
function returning<T>(value: T): () => T {
  return () => value;
}

function decodeOrRefuse<T>(decode: () => T): T {
  try {
    return decode();
  } catch (cause) {
    throw isRslError(cause, 'RSL_VERSION_NOT_ACTIVE') ? cause : commandUnreadableError(cause);
  }
}

function areSameTokens(a: readonly unknown[], b: readonly unknown[]): boolean {
  if (a.length !== b.length) return false;
  for (let i = 0; i < a.length; i += 1) {
    const x = a[i];
    const y = b[i];
    // Unlike `===`, `Object.is` tells 0 from a -0 that a client has sent without its tag.
    if (Object.is(x, y)) continue;
    if (!(x instanceof Uint8Array && y instanceof Uint8Array && Buffer.compare(x, y) === 0))
      return false;
  }
  return true;
}
