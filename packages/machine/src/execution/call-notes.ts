/** What a slot has run apart from its commands, and which calls have failed; see `SlotNotes`. */
import type { ExecutedHook, SlotNotes } from '@rsl/core';
import type { ExecutedCall, MachineCodec } from '../codec/machine-codec.ts';
import { payloadOf, type WorkItem } from '../work/work-item.ts';

/** The approximate memory of one note, without a timer's argument. */
const noteBytes = 128;

export class CallNotes implements SlotNotes {
  bytes = 0;
  readonly #codec: MachineCodec;
  readonly #timers: { readonly timer: WorkItem; readonly error: string | undefined }[] = [];
  readonly #hooks: ExecutedHook[] = [];
  /** The codes of the errors, by the index of the command and then by that of its call. */
  #errors: Map<number, Map<number, string>> | undefined;

  constructor(codec: MachineCodec) {
    this.#codec = codec;
  }

  addTimer(timer: WorkItem, error: string | undefined): void {
    this.bytes += noteBytes + timer.payload.length;
    this.#timers.push({ timer, error });
  }

  addHook(name: ExecutedHook['name'], args: unknown, error: string | undefined): void {
    this.bytes += noteBytes;
    this.#hooks.push({ name, args, ...(error !== undefined && { error }) });
  }

  addError(command: number, call: number, error: string): void {
    const errors = (this.#errors ??= new Map<number, Map<number, string>>());
    this.bytes += errors.has(command) ? noteBytes / 2 : 2 * noteBytes;
    errors.set(command, (errors.get(command) ?? new Map<number, string>()).set(call, error));
  }

  describe(commands: readonly Uint8Array[]): ReturnType<SlotNotes['describe']> {
    const calls = this.#timers.map(({ error, timer }): ExecutedCall => {
      const call = { name: timer.name, args: payloadOf(timer), isTimer: true };
      return error === undefined ? call : { ...call, error };
    });
    for (const [i, command] of commands.entries()) {
      try {
        for (const call of this.#codec.decodeCommands(command, this.#errors?.get(i)))
          calls.push(call);
      } catch {
        // The command has failed with RSL_COMMAND_UNREADABLE, and has no name to show.
      }
    }
    return { commands: calls, ...(this.#hooks.length > 0 && { hooks: [...this.#hooks] }) };
  }
}
