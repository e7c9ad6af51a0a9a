/**
 * Gives the timers and effects of a call the IDs that they had in the group, so that the later
 * reports in the log apply to them: an effect that was delivered is not sent again.
 */
import type { PendingWork } from '../work/pending-work.ts';
import { changedItem, type WorkItem } from '../work/work-item.ts';

/** New work is numbered from this far above the group's IDs, which are not all known yet. */
const newIdDistance = 10 ** 12;

export class WorkIds {
  readonly #work: PendingWork;
  readonly #original: PendingWork;
  /** The items that the current call has added in the group, and whose IDs are still free. */
  #unmatched: WorkItem[] = [];
  /** The call's effects. Until it ends, they have negative IDs, which no handler sees. */
  #effects: WorkItem[] = [];
  #nextNewId = 0;

  constructor(work: PendingWork, original: PendingWork) {
    this.#work = work;
    this.#original = original;
  }

  get nextId(): number {
    return Math.max(this.#nextNewId, this.#original.nextId);
  }

  beginCall(originalItems: readonly WorkItem[]): void {
    this.#unmatched = originalItems.toReversed();
    this.#effects = [];
  }

  idFor(item: WorkItem): number {
    if (item.kind === 'effect') return -this.#effects.push(item);
    return this.#takeEqual(item) ?? this.#takeSimilar(item);
  }

  /** Call after the commit. Equal effects get their IDs first, wherever they now stand. */
  endCall(): void {
    const equalIds = this.#effects.map((effect) => this.#takeEqual(effect));
    for (const [i, effect] of this.#effects.entries()) {
      const id = equalIds[i] ?? this.#takeSimilar(effect);
      const pending = this.#work.items.get(-(i + 1));
      if (pending === undefined) continue; // A migration has canceled it.
      this.#work.remove(pending.id);
      this.#work.put(changedItem(pending, { id }));
    }
  }

  #takeEqual(item: WorkItem): number | undefined {
    return this.#take(item, ({ payload }) => payload === item.payload);
  }

  #takeSimilar(item: WorkItem): number {
    const id = this.#take(item, () => true);
    if (id !== undefined) return id;
    this.#nextNewId ||= this.#original.nextId + newIdDistance;
    return this.#nextNewId++;
  }

  /** The list is reversed, so that items that come in their original order are found at once. */
  #take({ kind, name }: WorkItem, isMatch: (item: WorkItem) => boolean): number | undefined {
    const items = this.#unmatched;
    const at = items.findLastIndex((one) => one.kind === kind && one.name === name && isMatch(one));
    return at < 0 ? undefined : items.splice(at, 1)[0]?.id;
  }
}
