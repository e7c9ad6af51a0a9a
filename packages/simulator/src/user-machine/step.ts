/**
 * A *step* is one call that may change a machine's state: it executes a slot's commands, calls a
 * hook, or switches releases. Every replica takes the same steps in the same order.
 */
import {
  ApplicationError,
  type Batch,
  type BatchResults,
  isRslError,
  RslError,
  type SlotContext,
} from '@rsl/core';
import type { Invocation, MachineInstance } from '@rsl/machine';
import { isReport, NondeterminismError, payloadOf, workOf } from '@rsl/machine/internal';
import { Finding, show, showCall, showError } from './failure.ts';

export interface Step {
  readonly context: SlotContext;
  /** The encoded commands. */
  readonly commands: readonly Uint8Array[];
  /** The hook that the step calls, if it executes no commands. */
  readonly hook?: 'endSlot' | 'sessionEnded' | 'slotSkipped' | 'switch' | 'timeReset';
  /** Runs the step. May be called again later, on any instance of the machine. */
  readonly run: (instance: MachineInstance, results: BatchResults) => void;
}

/**
 * Copies a slot's context. The copy's `requestSnapshot` does nothing, because the step may be
 * replayed later.
 */
export function contextOf(context: SlotContext): SlotContext {
  const { live, memoryBytesMax, protocolVersion, quotas, slot, timeMs, version } = context;
  const settings = { memoryBytesMax, protocolVersion, version };
  return { ...settings, live, quotas, slot, timeMs, requestSnapshot: () => {} };
}

/**
 * Returns the step that executes `batch`. Copies the batch's fields, because a `Batch` is valid
 * only during the call that received it.
 */
export function stepOfBatch(batch: Batch): Step {
  const { bytes, count, reportProgress } = batch;
  const context = contextOf(batch);
  const starts = Array.from({ length: count }, (_, i) => batch.start(i));
  const ends = starts.map((_, i) => batch.end(i));
  const sessions = starts.map((_, i) => batch.session(i));
  const copy: Batch = {
    ...context,
    bytes,
    count,
    reportProgress,
    start: (i) => starts[i] as number,
    end: (i) => ends[i] as number,
    session: (i) => sessions[i],
  };
  return {
    context,
    commands: starts.map((start, i) => bytes.subarray(start, ends[i])),
    run: (instance, results) => instance.execute(copy, results),
  };
}

/**
 * Returns the step that switches to release `id`. Only the simulator's `failing` release may fail,
 * and the step then has one result, whose error code is the reason.
 */
export function stepOfSwitch(id: string, context: SlotContext): Step {
  const run: Step['run'] = ({ releases }, results) => {
    const failure = releases.switchTo(id, context);
    if (failure === undefined) return;
    if (id !== 'failing') {
      const isNext = id === 'next';
      const message = `The ${isNext ? 'next release' : 'machine'} cannot take over the state`;
      const kind = isNext ? 'upgrade' : 'exception';
      const finding = new Finding(kind, `${message} in slot ${context.slot}: ${failure}`);
      throw Object.assign(finding, { slot: context.slot });
    }
    results.recordError(failure);
    results.push(new Uint8Array(0));
  };
  return { context, commands: [], hook: 'switch', run };
}

/** The encoded result of a command, and the error code if the command threw an ApplicationError. */
export interface Result {
  readonly bytes: Uint8Array;
  readonly errorCode: string | undefined;
}

/**
 * Runs a step and returns the results of its commands. On an unexpected exception, throws a
 * `Finding`: an error that the simulation reports to the user.
 */
export function runStep(step: Step, instance: MachineInstance): Result[] {
  const results: Result[] = [];
  let errorCode: string | undefined;
  let finding: Finding | undefined;
  const collector: BatchResults = {
    isWanted: () => true,
    push(bytes) {
      results.push({ bytes: new Uint8Array(bytes), errorCode });
      errorCode = undefined;
    },
    recordError(code, exception) {
      errorCode = code;
      if (exception === undefined) return;
      const call = showEncodedCall(instance, step.commands[results.length] as Uint8Array);
      finding ??= exceptionFinding(`The command ${call}`, exception, commandAdvice);
    },
  };
  workOf(instance).listener = {
    onEffectAdded() {},
    onLoaded() {},
    onFailed(item, exception) {
      if (exception instanceof ApplicationError || isRefusal(exception)) return;
      const call = showCall({ name: item.name, args: payloadOf(item) });
      const source = `The ${item.kind === 'timer' ? 'timer' : 'hook'} ${call}`;
      finding ??= exceptionFinding(source, exception, setAsideAdvice);
    },
  };
  try {
    step.run(instance, collector);
  } catch (exception) {
    if (exception instanceof Finding) throw exception;
    const { slot } = step.context;
    const source = `${step.hook ?? 'A hook or command'}, in slot ${slot},`;
    const ran = `The slot ran ${instance.releases.describeSlotsAfter(slot - 1)}.`;
    throw finding ?? exceptionFinding(source, exception, `This stops every replica. ${ran}`);
  }
  if (finding !== undefined) throw finding;
  return results;
}

const refusalCodes: readonly string[] = [
  'RSL_VERSION_NOT_ACTIVE',
  'RSL_INVALID_ARGUMENT',
  'RSL_EFFECT_BACKLOG_FULL',
  'RSL_TIMER_BACKLOG_FULL',
];

const isRefusal = (error: unknown): boolean =>
  isRslError(error) && refusalCodes.includes(error.code);

const setAsideAdvice =
  'The call was undone and set aside, where it stays until an operator retries or drops it.';

const commandAdvice =
  'To reject a command, throw an ApplicationError. Any other exception counts as a bug.';

/** Returns the user's exception. The machine wraps those of commands, hooks and `state()`. */
function unwrap(error: unknown): unknown {
  const codes = ['RSL_COMMAND_EXCEPTION', 'RSL_STATE_MACHINE_FAILED', 'RSL_INVALID_OPTION'];
  const isWrapper = isRslError(error) && codes.includes(error.code) && 'cause' in error;
  return isWrapper ? error.cause : error;
}

export function exceptionFinding(source: string, error: unknown, advice: string): Finding {
  const cause = unwrap(error);
  if (cause instanceof NondeterminismError)
    return new Finding('nondeterminism', `The machine is not deterministic: ${cause.message}.`, {
      cause,
    });
  if (isRslError(cause, 'RSL_INVALID_MACHINE') && cause.message.startsWith('cannot change '))
    return new Finding('query', `${source} tried to change the state: ${cause.message}.`, {
      cause,
    });
  if (isRslError(cause, 'RSL_UNSUPPORTED_VALUE'))
    return new Finding('exception', `${source} used an unsupported value: ${cause.message}`, {
      cause,
    });
  return new Finding('exception', `${source} threw ${showError(cause)}\n${advice}`, { cause });
}

export const decodeCall = ({ codec }: MachineInstance, bytes: Uint8Array): Invocation =>
  codec.decodeCommand?.(bytes) as Invocation;

export const showEncodedCall = (instance: MachineInstance, bytes: Uint8Array): string =>
  showCall(decodeCall(instance, bytes));

/** Returns false for the library's own command, which completes side effects and has no result. */
export const isCall = (command: Uint8Array): boolean => !isReport(command, 0, command.length);

export function showResult({ codec }: MachineInstance, bytes: Uint8Array): string {
  try {
    return show(codec.decodeResult(bytes));
  } catch (error) {
    if (!(error instanceof ApplicationError)) return showError(error);
    const data = error.data === undefined ? [] : [error.data];
    return `ApplicationError(${[error.code, error.message, ...data].map(show).join(', ')})`;
  }
}

/**
 * Throws a `Finding` if decoding `result` throws an RslError. An ApplicationError is not an
 * RslError, and counts as a valid result. So does the refusal of a command that the group's release
 * rejects, or whose backlog of side effects or timers is full.
 */
export function checkResult(instance: MachineInstance, call: Uint8Array, result: Uint8Array): void {
  try {
    instance.codec.decodeResult(result);
  } catch (cause) {
    if (!(cause instanceof RslError) || isRefusal(cause)) return;
    const source = showEncodedCall(instance, call);
    const message = `The result of ${source} cannot be sent to its caller: ${cause.message}`;
    throw new Finding('exception', message, { cause });
  }
}
