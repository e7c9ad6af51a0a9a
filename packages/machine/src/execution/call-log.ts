/**
 * Follows the *calls* of each slot: its commands, timers, hooks and migration. It always notes what
 * the log lacks for `Replica.executed`. An offline tool may also set an observer of every call.
 */
import type { SessionId, Slot, SlotContext, SlotNotes } from '@rsl/core';
import type { MachineCodec } from '../codec/machine-codec.ts';
import type { WorkItem } from '../work/work-item.ts';
import { CallNotes } from './call-notes.ts';

/** A call that is about to run. */
export interface ObservedCall {
  readonly kind: 'call' | 'timer' | 'hook' | 'migration';
  readonly slot: Slot;
  /** The position among the slot's calls. The call's ID is `${slot}.${index}`. */
  readonly index: number;
  /** The handler's `context.offset`, which also seeds its random numbers. */
  readonly offset: number;
  readonly name: string;
  /** The handler may change it. */
  readonly args: unknown;
  /** For kind `call`, the index of its command in the batch. */
  readonly command: number | undefined;
  readonly session: SessionId | undefined;
  /** The pending item, for a timer and for a hook that has had to wait. */
  readonly timer: WorkItem | undefined;
}

/** Why a call has had no effect. */
export interface CallError {
  readonly code: string;
  readonly message: string;
  /** That of an `ApplicationError`. */
  readonly data?: unknown;
}

/** Each `onStart` is followed by `onResult` or `onError`, unless the slot itself fails. */
export interface CallObserver {
  onStart(call: ObservedCall): void;
  /** Follows the commit. The result may hold views of the state. A store counts no writes. */
  onResult(result: unknown, writeCount?: number): void;
  /** Follows the rollback. */
  onError(error: CallError): void;
}

/** Makes a replay run other calls than the group did. */
export interface CallChooser {
  /** Replaces the slot's due timers. Each is yielded with its `context.offset`. */
  dueTimers(timeMs: number): Iterable<{ readonly timer: WorkItem; readonly offset: number }>;
  /** The `context.offset` of the slot's first command. */
  readonly firstOffset: number;
  /** Replaces `CallLog.hookNumber` for the hook that has started. */
  readonly hookNumber: number | undefined;
  /** Follows `onStart` of a command's call. If it returns false, the call ends without a trace. */
  mayRun(): boolean;
}

type Details = Partial<Pick<ObservedCall, 'command' | 'session' | 'timer'>>;

export class CallLog {
  observer: CallObserver | undefined;
  chooser: CallChooser | undefined;
  /** The `context.offset` of the latest slot's first command. */
  firstOffset = 0;
  /** The position of the latest hook among those of its slot, which seeds its random numbers. */
  hookNumber = 0;
  readonly #codec: MachineCodec;
  #slot: Slot = 0;
  #count = 0;
  #notes: CallNotes | undefined;
  #finishedNotes: CallNotes | undefined;

  constructor(codec: MachineCodec) {
    this.#codec = codec;
  }

  /** The notes of the current slot. */
  get notes(): CallNotes {
    return (this.#notes ??= new CallNotes());
  }

  endSlot(): void {
    this.#finishedNotes = this.#notes;
    this.#notes = undefined;
  }

  takeNotes(): SlotNotes | undefined {
    const notes = this.#finishedNotes;
    this.#finishedNotes = undefined;
    return notes?.pack(this.#codec);
  }

  start(
    { slot }: SlotContext,
    { args, kind, name, offset }: Pick<ObservedCall, 'args' | 'kind' | 'name' | 'offset'>,
    { command, session, timer }: Details = {},
  ): void {
    const index = slot === this.#slot ? this.#count : 0;
    this.#slot = slot;
    this.#count = index + 1;
    this.observer?.onStart({ kind, slot, index, offset, name, args, command, session, timer });
  }
}
