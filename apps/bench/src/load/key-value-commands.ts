import { randomBytes } from 'node:crypto';
import type { Client } from '@rsl/core/client';
import { bytesCodec, type CommandArgs } from '@rsl/server/codec';
import type { Workload } from '../workload.ts';
import type { RandomCommands } from './random-commands.ts';

const keysMax = 4_096;
/** They are in the memory of replicas that others use. */
const valuesBytesMax = 8 * 1024 * 1024;

/**
 * SET or GET on keys of an `rsl-server` that have names nobody else has, each with a value of its
 * own. They expire by themselves, so that nothing is left of a process that was killed.
 */
export class KeyValueCommands
  implements Pick<RandomCommands, 'sampledIdAt' | 'isExpectedResult' | 'take'>
{
  readonly #client: Client;
  readonly #names: readonly string[];
  readonly #values: readonly Buffer[];
  readonly #commands: readonly Uint8Array[];
  readonly #answers: readonly Buffer[];
  #next = 0;

  constructor(client: Client, { payloadBytes, reads }: Pick<Workload, 'payloadBytes' | 'reads'>) {
    const count = Math.min(keysMax, Math.floor(valuesBytesMax / payloadBytes));
    const mine = `rsl-bench:${randomBytes(8).toString('hex')}`;
    this.#client = client;
    this.#names = Array.from({ length: count }, (_, i) => `${mine}:${i}`);
    this.#values = this.#names.map(() => randomBytes(payloadBytes));
    const isReading = reads !== undefined;
    // A command that is late, as after a change of leaders, does not bring back a key that is gone.
    const options = ['XX', 'KEEPTTL'];
    this.#commands = this.#names.map((name, i) =>
      isReading ? asked('GET', name) : said('SET', name, this.#values[i] as Buffer, ...options),
    );
    this.#answers = this.#values.map((value) => (isReading ? bulk(value) : ok));
  }

  take(countMax: number): { readonly from: number; readonly commands: readonly Uint8Array[] } {
    const from = this.#next;
    const commands = this.#commands.slice(from, from + countMax);
    this.#next = (from + commands.length) % this.#commands.length;
    return { from, commands };
  }

  /** Nobody sees these from inside. */
  sampledIdAt(): undefined {
    return undefined;
  }

  isExpectedResult(at: number, result: Uint8Array, start = 0, end = result.length): boolean {
    return this.#answers[at]?.compare(result, start, end) === 0;
  }

  /** All of them, for so long; the replica that the client is connected to has them, too. */
  async createKeys(ttlMs: number, timeoutMs: number): Promise<void> {
    const results = await Promise.all(
      this.#names.map((name, i) => {
        const command = said('SET', name, this.#values[i] as Buffer, 'PX', String(ttlMs));
        return this.#client.propose(command, { timeoutMs });
      }),
    );
    const isServer = results.every((result) => ok.equals(result));
    if (!isServer) throw new Error('the group did not answer SET as rsl-server does');
    await this.#client.query(asked('GET', this.#names[0] ?? ''), { timeoutMs });
  }

  /** Gives how many had not the value that was written last. */
  async verifyAndDeleteKeys(timeoutMs: number): Promise<number> {
    const wrong = await this.#countWrong(timeoutMs);
    await this.#client.propose(said('DEL', ...this.#names), { timeoutMs });
    return wrong;
  }

  #countWrong(timeoutMs: number): Promise<number> {
    let answered = 0;
    let wrong = 0;
    return new Promise((resolve) => {
      const take = (isCorrect: boolean): void => {
        answered += 1;
        if (!isCorrect) wrong += 1;
        if (answered === this.#names.length) resolve(wrong);
      };
      const questions = this.#names.map((name) => asked('GET', name));
      const result = (i: number, bytes: Uint8Array): void =>
        take(bulk(this.#values[i] as Buffer).equals(bytes));
      this.#client.queryMany(questions, { result, error: () => take(false) }, { timeoutMs });
    });
  }
}

const ok = Buffer.from('+OK\r\n');
const lineEnd = Buffer.from('\r\n');
const bulk = (value: Buffer): Buffer =>
  Buffer.concat([Buffer.from(`$${value.length}\r\n`), value, lineEnd]);

/** Of their own size, and no Buffers: those are kept for as long as the load lasts. */
const said = (...words: CommandArgs): Uint8Array => new Uint8Array(bytesCodec.encodeCommand(words));
const asked = (...words: CommandArgs): Uint8Array =>
  new Uint8Array(bytesCodec.encodeQuery?.(words) ?? []);
