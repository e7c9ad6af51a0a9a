/**
 * A sorted set: a table of members, and a tree that orders them by score and then by name.
 *
 * The tree comes from functional-red-black-tree, which finds an item's rank, or the item at a rank,
 * in O(log n). The tree is immutable, so a snapshot need not copy it. The tree's shape differs
 * after a snapshot is loaded, so no result may depend on that shape.
 */
import createTree from 'functional-red-black-tree';
import { ItemTable } from './item-table.ts';

export interface ScoredMember {
  readonly member: string;
  readonly score: number;
}

export function compareScored(a: ScoredMember, b: ScoredMember): number {
  if (a.score !== b.score) return a.score < b.score ? -1 : 1;
  return a.member < b.member ? -1 : a.member === b.member ? 0 : 1;
}

/** Sorts after every member, because members are latin1. */
export const afterAllMembers = '\u0100';

/** `_count` is the size of the node's subtree. */
interface TreeNode {
  readonly key: ScoredMember;
  readonly left: TreeNode | null;
  readonly right: TreeNode | null;
  readonly _count: number;
}

export class SortedSet extends ItemTable<ScoredMember> {
  readonly type = 'zset';
  #tree = createTree<ScoredMember, undefined>(compareScored);

  /** Sets a member's score and returns its previous entry. Stores a score of −0 as 0. */
  override put(name: string, { score }: Pick<ScoredMember, 'score'>): ScoredMember | undefined {
    const previous = this.get(name);
    // Reusing the stored name avoids holding two copies of it.
    const item = { member: previous?.member ?? name, score: score === 0 ? 0 : score };
    if (previous !== undefined) this.#tree = this.#tree.remove(previous);
    this.#tree = this.#tree.insert(item, undefined);
    return super.put(name, item);
  }

  override remove(name: string): ScoredMember | undefined {
    const item = super.remove(name);
    if (item !== undefined) this.#tree = this.#tree.remove(item);
    return item;
  }

  override cloneForWriting(): this {
    const clone = super.cloneForWriting();
    clone.#tree = this.#tree;
    return clone;
  }

  /** Returns a function that restores the current tree, in constant time. */
  undoOfTreeChanges(): () => void {
    const tree = this.#tree;
    return () => {
      this.#tree = tree;
    };
  }

  /** The number of members that sort before `item`, which need not be in the set. */
  rankOf(item: ScoredMember): number {
    return this.#tree.ge(item).index;
  }

  /**
   * Returns the number of members whose names sort before `name`, assuming that all scores are
   * equal. If scores differ, the result is arbitrary, but must still be the same on all replicas.
   * This method therefore does a binary search by rank, which does not depend on the tree's shape.
   */
  rankOfName(name: string): number {
    let [low, high] = [0, this.size];
    while (low < high) {
      const middle = (low + high) >> 1;
      if (this.#itemAt(middle).member < name) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Several times faster than the tree's own `at`, which builds an iterator. */
  #itemAt(rank: number): ScoredMember {
    let node = this.#tree.root as unknown as TreeNode;
    for (let rest = rank; ;) {
      const leftCount = node.left?.['_count'] ?? 0;
      if (rest === leftCount) return node.key;
      node = (rest < leftCount ? node.left : node.right) as TreeNode;
      if (rest > leftCount) rest -= leftCount + 1;
    }
  }

  /** Returns `count` members in ascending order, starting at rank `first`. The range must exist. */
  range(first: number, count: number): ScoredMember[] {
    const items: ScoredMember[] = [];
    if (count === 0) return items;
    for (const cursor = this.#tree.at(first); items.length < count; cursor.next()) {
      items.push(cursor.key as ScoredMember);
    }
    return items;
  }
}
