/**
 * Keeps what a replica has decoded while validating remote commands, so that it need not decode
 * the same bytes again when they execute. Commands are recognized by their bytes. All machines of a
 * process share one limit, since a command that never executes stays until others displace it.
 */
import { copyBytes } from '@rsl/bytes';
import { processHeap } from '@rsl/core';
import type { Invocation } from '../definition/definition.ts';
import type { CoalescedCalls } from './multicall-format.ts';

/**
 * Must return exactly what decoding the command returns, in objects that nothing else refers to,
 * because the other replicas decode the command. Called at most once. It can outlive its machine,
 * so it must not refer to the machine.
 */
type TakeDecoded = () => Invocation | CoalescedCalls;

/** Decoding a smaller command costs no more than keeping and finding it. */
const commandBytesMin = 256;
const entriesMax = 64;
const heapShareMax = 1 / 64;
/** The heap that a token takes once it is decoded, apart from its characters. */
const bytesPerToken = 128;

interface Entry {
  readonly bytes: Uint8Array;
  readonly take: TakeDecoded;
  readonly heapBytes: number;
  /** The entries of the same machine, oldest first. */
  readonly list: Entry[];
}

/** The entries of all machines, oldest first. */
const allEntries = new Set<Entry>();
let allHeapBytes = 0;

function addHeapBytes(bytes: number): void {
  const heap = processHeap();
  allHeapBytes += bytes;
  if (heap !== undefined) heap.clientBytes = (heap.clientBytes ?? 0) + bytes;
}

function dropOldest(list: Entry[]): void {
  const entry = list.shift() as Entry;
  allEntries.delete(entry);
  addHeapBytes(-entry.heapBytes);
}

export class ValidatedCommands {
  readonly #entries: Entry[] = [];

  add(command: Uint8Array, tokenCount: number, take: TakeDecoded): void {
    if (command.length < commandBytesMin) return;
    const heapBytes = 2 * command.length + bytesPerToken * tokenCount;
    const heapBytesMax = heapShareMax * (processHeap()?.sizeBytes ?? 2 ** 30);
    if (heapBytes > heapBytesMax) return;
    // Copy the bytes, which would otherwise keep the client's whole frame in memory.
    const bytes = copyBytes(command, 0, command.length);
    const entry = { bytes, take, heapBytes, list: this.#entries };
    if (this.#entries.push(entry) > entriesMax) dropOldest(this.#entries);
    allEntries.add(entry);
    addHeapBytes(heapBytes);
    for (const oldest of allEntries) {
      if (allHeapBytes <= heapBytesMax) break;
      dropOldest(oldest.list);
    }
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
    for (let i = 0; i <= index; i += 1) dropOldest(this.#entries);
    return entry?.take();
  }
}
