/** Encodes bundles: consecutive Redis commands of one client, proposed or executed as a unit. */
import type { Args } from '../args.ts';
import { varintLength, writeVarint } from '../encoding.ts';
import type { RespVersion } from '../resp/reply-writer.ts';
import { stateCommandById } from '../state-commands/state-commands.ts';
import { execCommandId } from './framing.ts';

export type WatchedKey = readonly [key: string, version: number];

const capacityMin = 256;
const isScriptingById = stateCommandById.map((command) => command?.group === 'scripting');

/**
 * Bundles are stored in the log, so the layout and the command IDs must never change. Lengths,
 * counts and key versions are varints.
 *
 *     bundle   RESP version of the replies (2 or 3), optional `WaiterHeader`, commands
 *     command  length of the rest, command ID, (length, bytes) per argument
 *     EXEC     length of the rest, command ID 1, watched key count,
 *              (length, key, version) per watched key, command count, commands
 */
export class BundleWriter {
  readonly version: RespVersion;
  count = 0; // The number of commands. A transaction counts as one.
  /** The totals of all commands, including those in transactions. */
  commandCount = 0;
  argumentCount = 0;
  /** The lowest state machine version that supports every command in the bundle. */
  applicationVersion = 1;
  hasTransaction = false;
  /** Whether a command has the kind `write`, so that the bundle must go through the log. */
  hasWrites = false;
  /** The number of scripting commands, including those in transactions. */
  scriptCount = 0;
  #bytes: Buffer;
  #offset = 1; // Byte 0 holds the RESP version.

  constructor(version: RespVersion, capacity = capacityMin) {
    this.version = version;
    this.#bytes = Buffer.allocUnsafe(Math.max(capacityMin, capacity));
    this.#bytes[0] = version;
  }

  get length(): number {
    return this.#offset;
  }

  get capacity(): number {
    return this.#bytes.length;
  }

  /** The encoded bundle, as a view that is valid until the next command is added. */
  get bytes(): Buffer {
    return this.#bytes.subarray(0, this.#offset);
  }

  add(id: number, args: Args): void {
    const length = commandLength(args);
    this.#reserve(length + varintLength(length));
    let offset = writeVarint(this.#bytes, this.#offset, length);
    this.#bytes[offset++] = id;
    for (let i = 0; i < args.count; i++) {
      offset = writeVarint(this.#bytes, offset, args.length(i));
      args.bytes.copy(this.#bytes, offset, args.start(i), args.end(i));
      offset += args.length(i);
    }
    this.#offset = offset;
    this.applicationVersion = Math.max(this.applicationVersion, stateCommandById[id]?.version ?? 1);
    this.hasWrites ||= stateCommandById[id]?.kind === 'write';
    if (isScriptingById[id] === true) this.scriptCount++;
    this.commandCount++;
    this.argumentCount += args.count;
    this.count++;
  }

  /** Adds a transaction that runs `queued` only if each watched key still has the given version. */
  addExec(watched: readonly WatchedKey[], queued: BundleWriter): void {
    const length = execLength(watched, queued);
    this.#reserve(length + varintLength(length));
    let offset = writeVarint(this.#bytes, this.#offset, length);
    this.#bytes[offset++] = execCommandId;
    offset = writeVarint(this.#bytes, offset, watched.length);
    for (const [key, version] of watched) {
      offset = writeVarint(this.#bytes, offset, key.length);
      offset += this.#bytes.write(key, offset, 'latin1');
      offset = writeVarint(this.#bytes, offset, version);
    }
    offset = writeVarint(this.#bytes, offset, queued.count);
    this.#offset = offset + queued.#bytes.copy(this.#bytes, offset, 1, queued.#offset);
    this.applicationVersion = Math.max(this.applicationVersion, queued.applicationVersion);
    this.hasTransaction = true;
    this.hasWrites ||= queued.hasWrites;
    this.scriptCount += queued.scriptCount;
    this.commandCount += 1 + queued.commandCount;
    this.argumentCount += queued.argumentCount;
    this.count++;
  }

  #reserve(extra: number): void {
    if (this.#offset + extra <= this.#bytes.length) return;
    const larger = Buffer.allocUnsafe(Math.max(2 * this.#bytes.length, this.#offset + extra));
    this.#bytes.copy(larger, 0, 0, this.#offset);
    this.#bytes = larger;
  }
}

/** The encoded size of a command, excluding its length prefix. */
export function commandLength(args: Args): number {
  let length = 1; // The command ID.
  for (let i = 0; i < args.count; i++) length += varintLength(args.length(i)) + args.length(i);
  return length;
}

function execLength(watched: readonly WatchedKey[], queued: BundleWriter): number {
  // Add a byte for the command ID, and subtract the RESP version byte of `queued`.
  let length = 1 + varintLength(watched.length) + varintLength(queued.count) + queued.length - 1;
  for (const [key, version] of watched) {
    length += varintLength(key.length) + key.length + varintLength(version);
  }
  return length;
}
