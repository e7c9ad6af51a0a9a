/** Remembers which commands and hooks have run in which slots, to name them in an error. */
import type { Slot } from '@rsl/core';

/** Members compare their checksums twice a second, and each slot adds one entry per name. */
const entriesMax = 4_096;
const shownNamesMax = 12;

export class HandlerHistory {
  /** Two parallel ring buffers. They grow on demand, because most groups of a host are idle. */
  readonly #slots: Slot[] = [];
  readonly #names: string[] = [];
  #next = 0;
  /** For each name, the last slot whose entry has been overwritten. */
  readonly #forgotten = new Map<string, Slot>();

  /** `name` is that of a command, or else a phrase in parentheses, such as `(the hook x)`. */
  add(name: string, slot: Slot): void {
    const i = this.#next;
    const oldest = this.#names[i];
    if (oldest !== undefined) this.#forgotten.set(oldest, this.#slots[i] as Slot);
    this.#slots[i] = slot;
    this.#names[i] = name;
    this.#next = (i + 1) % entriesMax;
  }

  /** Lists what may have run in the slots `(after, through]`, newest first. */
  describe(after: Slot, through: Slot): string {
    const entries = this.#names.map((name, i) => [name, this.#slots[i] as Slot] as const);
    const ran = [...this.#forgotten, ...entries.filter(([, slot]) => slot <= through)]
      .filter(([, slot]) => slot > after)
      .sort(([, a], [, b]) => b - a)
      .map(([name]) => /^\((.*)\)$/.exec(name)?.[1] ?? `the command ${name}`);
    const names = [...new Set(ran)];
    const others = names.splice(shownNamesMax);
    if (others.length > 0) names.push(`${others.length} others`);
    return names.join(', ') || 'no command or hook since its start';
  }
}
