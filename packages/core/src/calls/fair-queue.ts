/** A queue in which several users take turns of equal length. */

/** A user's turn ends with the first item that finishes after this time. */
export const turnMs = 1;

export class FairQueue<Item> {
  /** The users in the order of their turns, each with its items, oldest first. */
  readonly #itemsByUser = new Map<unknown, Item[]>();
  /** The items of the user whose turn it is. */
  #current: Item[] | undefined;
  #turnEndMs = 0;

  get isEmpty(): boolean {
    return this.#itemsByUser.size === 0;
  }

  hasOtherThan(user: unknown): boolean {
    return this.#itemsByUser.size > Number(this.#itemsByUser.has(user));
  }

  push(user: unknown, item: Item): void {
    const items = this.#itemsByUser.get(user);
    if (items === undefined) this.#itemsByUser.set(user, [item]);
    else items.push(item);
  }

  shift(nowMs: number): Item | undefined {
    for (const [user, items] of this.#itemsByUser) {
      if (items !== this.#current) {
        this.#current = items;
        this.#turnEndMs = nowMs + turnMs;
      } else if (nowMs >= this.#turnEndMs) {
        // Move the user to the end, where the loop reaches it again if there is no other.
        this.#current = undefined;
        this.#itemsByUser.delete(user);
        this.#itemsByUser.set(user, items);
        continue;
      }
      if (items.length === 1) this.#itemsByUser.delete(user);
      return items.shift();
    }
    return undefined;
  }
}
