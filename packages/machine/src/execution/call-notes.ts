/** What a slot has run apart from its commands, and which calls have failed; see `SlotNotes`. */
import { copyBytes } from '@rsl/bytes';
import type { ExecutedHook, SlotNotes } from '@rsl/core';
import type { ExecutedCall, MachineCodec } from '../codec/machine-codec.ts';
import { errorTextLengthMax } from '../codec/result-meter.ts';
import { packTokens, unpackTokens } from '../values/tokens.ts';
import { readValue, tokensOf } from '../values/value-codec.ts';
import { payloadOf, type WorkItem } from '../work/work-item.ts';

const kinds = { timer: 0, hook: 1, failure: 2 } as const;

/** An `error` is the code with which the call has failed. */
type Note =
  | [kind: typeof kinds.timer, name: string, payload: string, error: string | undefined]
  | [kind: typeof kinds.hook, name: ExecutedHook['name'], args: unknown, error: string | undefined]
  | [kind: typeof kinds.failure, command: number, call: number, error: string];

const itemsPerNote: Note['length'] = 4;

/** A handler can throw a code of any length, and each note holds its own copy. */
const shortenCode = (code: string | undefined): string | undefined =>
  code?.slice(0, errorTextLengthMax);

/** Collects the notes while the slot executes. */
export class CallNotes {
  /** The items of all notes in one array, which encodes faster than an array per note. */
  readonly #items: unknown[] = [];

  addTimer({ name, payload }: WorkItem, error: string | undefined): void {
    this.#items.push(kinds.timer, name, payload, shortenCode(error));
  }

  addHook(name: ExecutedHook['name'], args: unknown, error: string | undefined): void {
    this.#items.push(kinds.hook, name, args, shortenCode(error));
  }

  /** `command` is an index in the slot's batch, and `call` an index in that command. */
  addError(command: number, call: number, error: string): void {
    this.#items.push(kinds.failure, command, call, error);
  }

  /**
   * The replica retains the notes of many slots, and no command can free them. As bytes they are
   * outside the heap, so they do not count towards the limit on the state.
   */
  pack(codec: MachineCodec): SlotNotes {
    const packed = packTokens(tokensOf('unused header', this.#items, 'result'));
    return new PackedNotes(copyBytes(packed), codec);
  }
}

/** The approximate heap of a `PackedNotes` and its typed array. */
const overheadBytes = 256;

class PackedNotes implements SlotNotes {
  readonly #packed: Uint8Array;
  readonly #codec: MachineCodec;

  constructor(packed: Uint8Array, codec: MachineCodec) {
    this.#packed = packed;
    this.#codec = codec;
  }

  get bytes(): number {
    return overheadBytes + this.#packed.length;
  }

  describe(commands: readonly Uint8Array[]): ReturnType<SlotNotes['describe']> {
    const tokens = unpackTokens(this.#packed, 0, this.#packed.length);
    const items = readValue(tokens, /* position */ 1) as unknown[];
    const calls: ExecutedCall[] = [];
    const hooks: ExecutedHook[] = [];
    const errors: Map<number, string>[] = [];
    for (let at = 0; at < items.length; at += itemsPerNote) {
      const [kind, subject, detail, error] = items.slice(at, at + itemsPerNote) as Note;
      const failure = error !== undefined && { error };
      if (kind === kinds.timer)
        calls.push({
          name: subject,
          args: payloadOf({ payload: detail }),
          isTimer: true,
          ...failure,
        });
      else if (kind === kinds.hook) hooks.push({ name: subject, args: detail, ...failure });
      else (errors[subject] ??= new Map()).set(detail, error);
    }
    for (const [i, command] of commands.entries()) {
      try {
        for (const call of this.#codec.decodeCommands(command, errors[i])) calls.push(call);
      } catch {
        // The command has failed with RSL_COMMAND_UNREADABLE, and has no name to show.
      }
    }
    return { commands: calls, ...(hooks.length > 0 && { hooks }) };
  }
}
