/**
 * Generates SET or GET commands for an external `rsl-server` group. The keys have a random prefix,
 * to avoid collisions with other data. They also have a TTL, in case the benchmark is killed.
 */
import { randomBytes } from 'node:crypto';
import type { Client } from '@rsl/client';
import { bytesCodec, type CommandArgs } from '@rsl/server/codec';
import type { Workload } from '../workload.ts';
import type { CommandSource } from './load-generator.ts';

const keysMax = 4_096;
/** Limits the total size of all values, because the group may also be serving other users. */
const valuesBytesMax = 8 * 1024 * 1024;

export class KeyValueCommands implements CommandSource {
  readonly #client: Client;
  readonly #keys: readonly string[];
  readonly #values: readonly Buffer[];
  readonly #commands: readonly Uint8Array[];
  readonly #expectedResults: readonly Buffer[];
  #next = 0;

  constructor(client: Client, { payloadBytes, reads }: Pick<Workload, 'payloadBytes' | 'reads'>) {
    const count = Math.min(keysMax, Math.floor(valuesBytesMax / payloadBytes));
    const prefix = `rsl-bench:${randomBytes(8).toString('hex')}`;
    this.#client = client;
    this.#keys = Array.from({ length: count }, (_, i) => `${prefix}:${i}`);
    this.#values = this.#keys.map(() => randomBytes(payloadBytes));
    const isReading = reads !== undefined;
    // XX writes only existing keys, so a delayed SET cannot recreate a key after the final DEL.
    const flags = ['XX', 'KEEPTTL'];
    this.#commands = this.#keys.map((key, i) =>
      isReading
        ? encodeRead('GET', key)
        : encodeWrite('SET', key, this.#values[i] as Buffer, ...flags),
    );
    this.#expectedResults = this.#values.map((value) => (isReading ? bulkString(value) : okReply));
  }

  nextBatch(countMax: number): { readonly from: number; readonly commands: readonly Uint8Array[] } {
    const from = this.#next;
    const commands = this.#commands.slice(from, from + countMax);
    this.#next = (from + commands.length) % this.#commands.length;
    return { from, commands };
  }

  isExpectedResult(index: number, result: Uint8Array, start = 0, end = result.length): boolean {
    return this.#expectedResults[index]?.compare(result, start, end) === 0;
  }

  /** Writes all keys, and waits until they are readable on the client's replica. */
  async createKeys(ttlMs: number, timeoutMs: number): Promise<void> {
    const results = await Promise.all(
      this.#keys.map((key, i) => {
        const command = encodeWrite('SET', key, this.#values[i] as Buffer, 'PX', String(ttlMs));
        return this.#client.propose(command, { timeoutMs });
      }),
    );
    const areAllOk = results.every((result) => okReply.equals(result));
    if (!areAllOk) throw new Error('unexpected reply to SET; the group must be run by rsl-server');
    await this.#client.query(encodeRead('GET', this.#keys[0] ?? ''), { timeoutMs });
  }

  /** Reads back and deletes all keys. Returns how many reads failed or found a wrong value. */
  async verifyAndDeleteKeys(timeoutMs: number): Promise<number> {
    const mismatches = await this.#countMismatches(timeoutMs);
    await this.#client.propose(encodeWrite('DEL', ...this.#keys), { timeoutMs });
    return mismatches;
  }

  #countMismatches(timeoutMs: number): Promise<number> {
    let completed = 0;
    let mismatches = 0;
    return new Promise((resolve) => {
      const recordOutcome = (isCorrect: boolean): void => {
        completed += 1;
        if (!isCorrect) mismatches += 1;
        if (completed === this.#keys.length) resolve(mismatches);
      };
      const queries = this.#keys.map((key) => encodeRead('GET', key));
      const result = (i: number, bytes: Uint8Array): void =>
        recordOutcome(bulkString(this.#values[i] as Buffer).equals(bytes));
      this.#client.queryMany(
        queries,
        { result, error: () => recordOutcome(/* isCorrect */ false) },
        { timeoutMs },
      );
    });
  }
}

const okReply = Buffer.from('+OK\r\n');
const lineEnd = Buffer.from('\r\n');
const bulkString = (value: Buffer): Buffer =>
  Buffer.concat([Buffer.from(`$${value.length}\r\n`), value, lineEnd]);

/** Encodes a command and copies it, so that it does not keep the encoder's larger buffer alive. */
const encodeWrite = (...args: CommandArgs) => new Uint8Array(bytesCodec.encodeCommand(args));
const encodeRead = (...args: CommandArgs) => new Uint8Array(bytesCodec.encodeQuery?.(args) ?? []);
