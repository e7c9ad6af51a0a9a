import { isSampled } from '../tracing/tracer.ts';
import { expectedResultOf } from '../checksum-state-machine.ts';

/** More than may be on their way in one session, also where large ones are fewer. */
const drawnMax = 16_384;
/** Of all sessions of a process: with more, its own garbage collector would be measured. */
const drawnInAllMax = 65_536;
const drawnBytesMax = 64 * 1024 * 1024;

/** Commands that do not compress, the same ones for the same seed, and what each must give. */
export class RandomCommands {
  readonly #commands: Uint8Array[];
  readonly #answers: Uint32Array;
  readonly #followed: ReadonlyMap<number, number>;
  #next = 0;

  constructor(payloadBytes: number, { oneIn = 1_024, seed = 1, sessions = 1 } = {}) {
    const share = Math.ceil(drawnInAllMax / sessions);
    const drawn = Math.min(drawnMax, share, Math.floor(drawnBytesMax / payloadBytes));
    let state = seed;
    const word = (): number => {
      state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
      return state;
    };
    const first = new Uint32Array(drawn).map(word);
    this.#commands = [...first].map((begin) => {
      const bytes = Buffer.alloc(payloadBytes);
      bytes.writeUInt32LE(begin, 0);
      for (let at = 4; at + 4 <= payloadBytes; at += 4) bytes.writeUInt32LE(word(), at);
      return new Uint8Array(bytes);
    });
    this.#answers = first.map(expectedResultOf);
    this.#followed = new Map([...first.entries()].filter(([, begin]) => isSampled(begin, oneIn)));
  }

  /** The next ones, and where they are; fewer at the end of the ring. */
  take(countMax: number): { readonly from: number; readonly commands: readonly Uint8Array[] } {
    const from = this.#next;
    const commands = this.#commands.slice(from, from + countMax);
    this.#next = (from + commands.length) % this.#commands.length;
    return { from, commands };
  }

  /** The word of that command, if it is followed on its way. */
  sampledIdAt(at: number): number | undefined {
    return this.#followed.get(at);
  }

  /** Whether this is the result of the command at that place. */
  isExpectedResult(at: number, result: Uint8Array, start = 0, end = result.length): boolean {
    const low = (result[start] ?? 0) | ((result[start + 1] ?? 0) << 8);
    const high = (result[start + 2] ?? 0) | ((result[start + 3] ?? 0) << 8);
    return end - start === 4 && (low | (high << 16)) >>> 0 === this.#answers[at];
  }
}
