/**
 * Checks, in constant memory, that no write of one writer is lost or doubled. The writer appends
 * the numbers 1, 2, 3, … to a list, one at a time, and each reply is the end of that list.
 */

/** The list is trimmed to this many numbers. */
export const tailLength = 32;

export class Sequence {
  readonly name: string;
  /** The last number that was acknowledged, or 0. */
  acknowledged = 0;
  #sent = 0;
  /** The numbers that got no reply and have not appeared yet. Each may appear once, at any time. */
  readonly #unknown = new Set<number>();

  constructor(name: string) {
    this.name = name;
  }

  /** `write` appends the number and returns the list. If it throws, the outcome is unknown. */
  async append(write: (number: number) => Promise<readonly number[]>): Promise<void> {
    const number = ++this.#sent;
    this.#unknown.add(number);
    const tail = await write(number);
    const fail = (problem: string): never => {
      throw new Error(`${this.name}: ${problem}. The list ends with ${tail.join(', ')}.`);
    };
    if (tail.at(-1) !== number) fail(`write ${number} is missing from its own reply`);
    const index = tail.indexOf(this.acknowledged);
    const added = tail.slice(index + 1);
    const mayBeTrimmed = tail.length === tailLength && added.every((n) => n > this.acknowledged);
    if (index === -1 && this.acknowledged > 0 && !mayBeTrimmed)
      fail(`acknowledged write ${this.acknowledged} was lost`);
    for (const n of added) if (!this.#unknown.delete(n)) fail(`write ${n} was executed twice`);
    this.acknowledged = number;
  }
}
