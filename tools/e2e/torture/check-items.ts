/** Checks that a list of unique items has lost, duplicated and invented none. */
import { TortureFailure } from './check-history.ts';

export class ItemLog {
  /** The items that may be stored, including those whose outcome is unknown. */
  readonly sent = new Set<string>();
  /** The items that must be stored. */
  readonly acknowledged: string[] = [];
  #next = 1;

  create(): string {
    const item = String(this.#next++);
    this.sent.add(item);
    return item;
  }
}

/** `count` is the value of a counter that was raised with each item. Throws TortureFailure. */
export function checkItems(
  subject: string,
  { sent, acknowledged }: Pick<ItemLog, 'sent' | 'acknowledged'>,
  stored: readonly string[],
  count = stored.length,
): void {
  const fail = (problem: string): never => {
    throw new TortureFailure('safety', `${subject}: ${problem}`);
  };
  const unmatched = new Set<string>();
  for (const item of stored) {
    if (!sent.has(item)) fail(`item ${item} is stored, but was refused or never sent`);
    if (unmatched.has(item)) fail(`item ${item} is stored twice`);
    unmatched.add(item);
  }
  for (const item of acknowledged) {
    if (unmatched.delete(item)) continue;
    fail(`item ${item} was ${stored.includes(item) ? 'delivered twice' : 'lost'}`);
  }
  if (count !== stored.length) fail(`the count is ${count} after ${stored.length} writes`);
}
