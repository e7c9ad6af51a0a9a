/** Describes each run of a handler for the history: its argument, its outcome and its changes. */
import type { MachineInstance } from '../define-machine.ts';
import type { Invocation } from '../definition/definition.ts';
import type { CallError, CallObserver, ObservedCall } from '../execution/call-log.ts';
import type { RunningMachine } from '../execution/running-machine.ts';
import { throwIfLimit } from '../guards/runtime-limits.ts';
import { isObject } from '../values/contents.ts';
import { copyValue } from '../values/value-codec.ts';
import { ChangeRecorder } from './change-recorder.ts';
import type { Path } from './stored-values.ts';

/** Its values are copies, except for `call.args`. */
export interface RecordedCall {
  readonly call: ObservedCall;
  readonly args: unknown;
  readonly result: unknown;
  readonly error: CallError | undefined;
  readonly changed: readonly Path[];
}

/** A value that cannot be copied has reached no caller either, as with the result of a timer. */
function tryCopy(value: unknown): unknown {
  if (!isObject(value)) return value;
  try {
    return copyValue(value, 'value');
  } catch (error) {
    throwIfLimit(error);
    return undefined;
  }
}

/** Bounds the fast way to copy, which would follow a cycle forever. */
const copiedObjectsMax = 256;
let objectsLeft = 0;

/** Like `tryCopy`, but faster for a value that was just decoded, and so has no views or getters. */
function copyDecoded(value: unknown): unknown {
  if (!isObject(value)) return value;
  objectsLeft = copiedObjectsMax;
  return copyPlainTree(value) ?? tryCopy(value);
}

/** Returns undefined unless `object` is a small tree of plain objects and arrays. */
function copyPlainTree(object: object): object | undefined {
  if ((objectsLeft -= 1) < 0) return undefined;
  if (Array.isArray(object)) {
    const copy: unknown[] = object.slice();
    for (let i = 0; i < copy.length; i += 1) {
      const item = copy[i];
      if (isObject(item) && (copy[i] = copyPlainTree(item)) === undefined) return undefined;
    }
    return copy;
  }
  if (Reflect.getPrototypeOf(object) !== Object.prototype) return undefined;
  const copy: Record<string, unknown> = { ...object };
  for (const key in copy) {
    const item = copy[key];
    if (isObject(item) && (copy[key] = copyPlainTree(item)) === undefined) return undefined;
  }
  return copy;
}

export class CallRecorder implements CallObserver {
  /** Undefined for a state on disk. */
  readonly changes: ChangeRecorder | undefined;
  readonly #machine: RunningMachine;
  readonly #onCall: (recorded: RecordedCall) => void;
  #call: ObservedCall | undefined;
  #args: unknown;

  /** `onCall` runs right after each call, in the middle of its slot. */
  constructor(instance: MachineInstance, onCall: (recorded: RecordedCall) => void) {
    const machine = (this.#machine = instance as RunningMachine);
    this.changes = machine.tracker && new ChangeRecorder(machine.tracker);
    this.#onCall = onCall;
    machine.calls.observer = this;
  }

  /** False until the group's first release has created the state. */
  get hasState(): boolean {
    return this.#machine.hasState;
  }

  /** Runs a query of the active release at once. */
  query(call: Invocation): unknown {
    return this.#machine.queryNow(call);
  }

  onStart(call: ObservedCall): void {
    this.#call = call;
    this.#args = copyDecoded(call.args);
  }

  onResult(result: unknown): void {
    const call = this.#call as ObservedCall;
    const outcome = call.kind === 'migration' ? 'migrated' : 'committed';
    const changed = this.changes?.endCall(outcome) ?? [[]];
    this.#onCall({ call, args: this.#args, result: tryCopy(result), error: undefined, changed });
  }

  onError({ code, data, message }: CallError): void {
    const call = this.#call as ObservedCall;
    const changed = this.changes?.endCall('undone') ?? [];
    const error = data === undefined ? { code, message } : { code, message, data: tryCopy(data) };
    this.#onCall({ call, args: this.#args, result: undefined, error, changed });
  }
}
