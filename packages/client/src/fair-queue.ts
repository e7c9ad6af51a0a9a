/** A queue in which several parties, such as users, take turns of equal length. */

/** A party's turn ends with the first item that finishes after this time. */
export const turnMs = 1;

export class FairQueue<Item> {
  /** The parties in the order of their turns, each with its items, oldest first. */
  readonly #itemsByParty = new Map<unknown, Item[]>();
  /** The items of the party whose turn it is. */
  #current: Item[] | undefined;
  #turnEndMs = 0;

  get isEmpty(): boolean {
    return this.#itemsByParty.size === 0;
  }

  hasOtherThan(party: unknown): boolean {
    return this.#itemsByParty.size > Number(this.#itemsByParty.has(party));
  }

  push(party: unknown, item: Item): void {
    const items = this.#itemsByParty.get(party);
    if (items === undefined) this.#itemsByParty.set(party, [item]);
    else items.push(item);
  }

  shift(nowMs: number): Item | undefined {
    for (const [party, items] of this.#itemsByParty) {
      if (items !== this.#current) {
        this.#current = items;
        this.#turnEndMs = nowMs + turnMs;
      } else if (nowMs >= this.#turnEndMs) {
        // Move the party to the end, where the loop reaches it again if there is no other.
        this.#current = undefined;
        this.#itemsByParty.delete(party);
        this.#itemsByParty.set(party, items);
        continue;
      }
      if (items.length === 1) this.#itemsByParty.delete(party);
      return items.shift();
    }
    return undefined;
  }
}
