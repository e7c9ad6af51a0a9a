/**
 * The file `recent-outcomes`, in which the only voter of a group notes what each slot has produced.
 * It starts with the runtime as text, padded with zeros to 256 bytes. A ring of notes follows, each
 * with the slot (f64), the checksum of its value (u32) and that of its outcomes (u32), in
 * little-endian order. The file is never synced, and a failure only leaves slots unverified.
 */
import fs from 'node:fs';
import { join } from 'node:path';
import type { Logger, RecentOutcome, RecentOutcomes } from '@rsl/core';

const headerBytes = 256;
const noteBytes = 16;
/** More than the slots of 500 ms, after which the log has its own record. */
const notesMax = 16_384;
/** A host may run thousands of groups, so only the files that were opened last stay open. */
const openFilesMax = 16;

const offsetOf = (slot: number): number => headerBytes + (slot % notesMax) * noteBytes;

class RecentOutcomesFile implements RecentOutcomes {
  readonly #path: string;
  readonly #logger: Logger;
  readonly #openFiles: Set<RecentOutcomesFile>;
  readonly #note = Buffer.alloc(noteBytes);
  #descriptor: number | undefined;
  #exists = false;
  #hasHeader = false;
  #hasWarned = false;

  /** `openFiles` is shared by the groups of a host. */
  constructor(dataDir: string, logger: Logger, openFiles = new Set<RecentOutcomesFile>()) {
    this.#path = join(dataDir, 'recent-outcomes');
    this.#logger = logger;
    this.#openFiles = openFiles;
  }

  read(): ReturnType<RecentOutcomes['read']> {
    let bytes: Buffer;
    try {
      bytes = fs.readFileSync(this.#path);
    } catch {
      return { runtime: '', outcomes: [] };
    }
    this.#exists = true;
    const outcomes: RecentOutcome[] = [];
    for (let at = headerBytes; at + noteBytes <= bytes.length; at += noteBytes) {
      const slot = bytes.readDoubleLE(at);
      if (slot < 1 || offsetOf(slot) !== at) continue;
      const valueChecksum = bytes.readUInt32LE(at + 8);
      outcomes.push({ slot, valueChecksum, outcomesChecksum: bytes.readUInt32LE(at + 12) });
    }
    return { runtime: bytes.toString('utf8', 0, headerBytes).replaceAll('\0', ''), outcomes };
  }

  write({ outcomesChecksum, slot, valueChecksum }: RecentOutcome, runtime: string): void {
    const note = this.#note;
    note.writeDoubleLE(slot, 0);
    note.writeUInt32LE(valueChecksum, 8);
    note.writeUInt32LE(outcomesChecksum, 12);
    try {
      const descriptor = this.#descriptor ?? this.#open();
      if (!this.#hasHeader) {
        const header = Buffer.alloc(headerBytes);
        header.write(runtime);
        fs.writeSync(descriptor, header, 0, headerBytes, 0);
        this.#hasHeader = true;
      }
      fs.writeSync(descriptor, note, 0, noteBytes, offsetOf(slot));
    } catch (error) {
      this.#warn(error);
    }
  }

  #open(): number {
    const [oldest] = this.#openFiles;
    if (this.#openFiles.size >= openFilesMax) oldest?.close();
    const descriptor = fs.openSync(this.#path, this.#exists ? 'r+' : 'w', 0o600);
    this.#exists = true;
    this.#openFiles.add(this);
    return (this.#descriptor = descriptor);
  }

  clear(): void {
    if (!this.#exists) return;
    this.close();
    this.#exists = this.#hasHeader = false;
    try {
      fs.unlinkSync(this.#path);
    } catch (error) {
      this.#warn(error);
    }
  }

  close(): void {
    const descriptor = this.#descriptor;
    this.#descriptor = undefined;
    this.#openFiles.delete(this);
    try {
      if (descriptor !== undefined) fs.closeSync(descriptor);
    } catch (error) {
      this.#warn(error);
    }
  }

  #warn(err: unknown): void {
    if (this.#hasWarned) return;
    this.#hasWarned = true;
    const risk = 'so a start on another runtime after a crash may change the last results';
    this.#logger.warn({ err }, `cannot write ${this.#path}, ${risk}`);
  }
}

const openFilesOfHosts = new WeakMap<object, Set<RecentOutcomesFile>>();

/** `host` is the same object for all groups of a host. */
export function recentOutcomesIn(dataDir: string, logger: Logger, host?: object): RecentOutcomes {
  if (host === undefined) return new RecentOutcomesFile(dataDir, logger);
  if (!openFilesOfHosts.has(host)) openFilesOfHosts.set(host, new Set());
  return new RecentOutcomesFile(dataDir, logger, openFilesOfHosts.get(host));
}
