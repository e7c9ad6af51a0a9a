/**
 * Keeps what a replica has decoded while validating remote commands, so that it need not decode
 * the same bytes again when they execute. Commands are recognized by their bytes.
 */
import { copyBytes } from '@rsl/bytes';
import type { Invocation } from './definition.ts';
import type { CoalescedCalls } from './multicalls/multicall-format.ts';

/**
 * Must return exactly what decoding the command returns, in objects that nothing else refers to,
 * because the other replicas decode the command. Called at most once.
 */
type TakeDecoded = () => Invocation | CoalescedCalls;

/** Decoding a smaller command costs no more than keeping and finding it. */
const commandBytesMin = 256;
const entriesMax = 64;
const bytesMax = 1024 * 1024;

export class ValidatedCommands {
  /** Oldest first. A command that never executes stays until a later one displaces it. */
  readonly #entries: { readonly bytes: Uint8Array; readonly take: TakeDecoded }[] = [];
  #bytes = 0;

  add(command: Uint8Array, take: TakeDecoded): void {
    if (command.length < commandBytesMin || command.length > bytesMax) return;
    // Copy the bytes, which would otherwise keep the client's whole frame in memory.
    this.#entries.push({ bytes: copyBytes(command, 0, command.length), take });
    this.#bytes += command.length;
    while (this.#entries.length > entriesMax || this.#bytes > bytesMax) this.#dropOldest();
  }

  /** Removes and returns the decoded form of the command in [start, end), if it was kept. */
  take(bytes: Uint8Array, start: number, end: number): Invocation | CoalescedCalls | undefined {
    if (this.#entries.length === 0 || end - start < commandBytesMin) return undefined;
    const command = bytes.subarray(start, end);
    const index = this.#entries.findIndex(
      (entry) =>
        entry.bytes.length === command.length && Buffer.compare(entry.bytes, command) === 0,
    );
    const entry = this.#entries[index];
    // Commands usually execute in the order of their validation, so older ones never will.
    for (let i = 0; i <= index; i += 1) this.#dropOldest();
    return entry?.take();
  }

  #dropOldest(): void {
    this.#bytes -= this.#entries.shift()?.bytes.length ?? 0;
  }
}
