/**
 * A list of pseudorandom, incompressible commands and their expected results. Each client session
 * cycles through its own list.
 */
import { expectedResultOf } from '../checksum-state-machine.ts';

/** The limits on one list, in commands and in bytes. */
const commandsPerSessionMax = 16_384;
const bytesPerSessionMax = 64 * 1024 * 1024;
/** Limits all lists together, so that garbage collection does not distort the results. */
const commandsPerProcessMax = 65_536;

export class RandomCommands {
  readonly #commands: Uint8Array[];
  readonly #expectedResults: Uint32Array;
  #next = 0;

  constructor(payloadBytes: number, { seed = 1, sessions = 1 } = {}) {
    const sessionShare = Math.ceil(commandsPerProcessMax / sessions);
    const count = Math.min(
      commandsPerSessionMax,
      sessionShare,
      Math.floor(bytesPerSessionMax / payloadBytes),
    );
    // A linear congruential generator, with the constants from Numerical Recipes.
    let state = seed;
    const nextRandom = (): number => {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return state;
    };
    const ids = new Uint32Array(count).map(nextRandom);
    this.#commands = [...ids].map((id) => {
      const bytes = Buffer.alloc(payloadBytes);
      bytes.writeUInt32LE(id, 0);
      for (let i = 4; i + 4 <= payloadBytes; i += 4) bytes.writeUInt32LE(nextRandom(), i);
      return new Uint8Array(bytes);
    });
    this.#expectedResults = ids.map(expectedResultOf);
  }

  /** Returns the next commands and the index of the first. Stops at the end of the list. */
  nextBatch(countMax: number): { readonly from: number; readonly commands: readonly Uint8Array[] } {
    const from = this.#next;
    const commands = this.#commands.slice(from, from + countMax);
    this.#next = (from + commands.length) % this.#commands.length;
    return { from, commands };
  }

  isExpectedResult(index: number, result: Uint8Array, start = 0, end = result.length): boolean {
    const low = (result[start] ?? 0) | ((result[start + 1] ?? 0) << 8);
    const high = (result[start + 2] ?? 0) | ((result[start + 3] ?? 0) << 8);
    return end - start === 4 && (low | (high << 16)) >>> 0 === this.#expectedResults[index];
  }
}
