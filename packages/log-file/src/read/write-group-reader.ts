/**
 * Reads write groups (the records of one atomic append) at known offsets in a segment (log file).
 * The reads are small and usually hit the page cache, so synchronous I/O is ten times faster than
 * asynchronous I/O.
 */
import fs from 'node:fs';
import { CorruptionError } from '@rsl/core';
import { type ByteView, byteViewOf } from '@rsl/storage';
import {
  writeGroupHeaderBytes,
  readWriteGroupHeader,
  type WriteGroupHeader,
} from '../format/record.ts';
import type { Segment } from './segment.ts';
import { findDamage, noCorruptRecords, shiftOffsets } from './segment-reader.ts';

/** Each read fetches at least this much, so that nearby write groups share one read. */
const readBytesMin = 16 * 1024;

/** A write group at offset `at` of `memory`. Valid until the next call of `loadWriteGroup`. */
export interface LoadedWriteGroup {
  readonly memory: ByteView;
  readonly at: number;
  readonly header: WriteGroupHeader;
  /** The offsets in `memory` of the records whose values fail their checksum. */
  readonly corruptRecords: ReadonlySet<number>;
}

export class WriteGroupReader {
  readonly segment: Segment;
  /** The number of file reads so far. The caller may reset it. */
  readCount = 0;
  readonly #fd: number;
  #memory: ByteView = byteViewOf(new Uint8Array(readBytesMin));
  /** The range of the file that is in `#memory`. */
  #from = 0;
  #to = 0;

  constructor(segment: Segment) {
    this.segment = segment;
    this.#fd = fs.openSync(segment.file, 'r');
  }

  /** Reads the write group at `offset`. Throws on any damage other than corrupt slot values. */
  loadWriteGroup(offset: number): LoadedWriteGroup {
    this.#load(offset, writeGroupHeaderBytes);
    const { checksumSeed, file, size } = this.segment;
    const header = readWriteGroupHeader(this.#memory, offset - this.#from, offset, checksumSeed);
    if (header === undefined || offset + header.length > size)
      throw new CorruptionError(file, offset, 'no valid write group');
    this.#load(offset, header.length);
    const at = offset - this.#from;
    const damage = findDamage(this.#memory, at, header);
    if (damage === undefined)
      return { memory: this.#memory, at, header, corruptRecords: noCorruptRecords };
    if (!damage.corruptRecords)
      throw new CorruptionError(file, offset + damage.offset, damage.problem);
    return {
      memory: this.#memory,
      at,
      header,
      corruptRecords: shiftOffsets(damage.corruptRecords, at),
    };
  }

  close(): void {
    fs.closeSync(this.#fd);
  }

  #load(offset: number, bytes: number): void {
    if (this.#from <= offset && offset + bytes <= this.#to) return;
    const { size, file } = this.segment;
    const length = Math.min(Math.max(bytes, readBytesMin), size - offset);
    if (this.#memory.bytes.length < length) this.#memory = byteViewOf(new Uint8Array(length));
    this.#from = offset;
    this.#to = offset;
    while (this.#to < offset + length) {
      const at = this.#to - offset;
      const bytesRead = fs.readSync(this.#fd, this.#memory.bytes, at, length - at, this.#to);
      if (bytesRead === 0) throw new CorruptionError(file, this.#to, 'unexpected end of file');
      this.#to += bytesRead;
    }
    this.readCount += 1;
  }
}
