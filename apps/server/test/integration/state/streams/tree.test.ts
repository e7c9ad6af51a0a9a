/** Compares the tree with a sorted array, and checks its balance. */
import { expect, test } from 'vitest';
import { ReplicatedRandom } from '../../../../src/state/random.ts';
import {
  bytesOf,
  findItem,
  itemAt,
  itemsOf,
  sizeOf,
  spanBefore,
  type Tree,
  type TreeItem,
  withItems,
  withoutItems,
  withoutItemsBefore,
} from '../../../../src/state/streams/tree.ts';

function isBalanced(tree: Tree<TreeItem>): boolean {
  if (tree === undefined) return true;
  const weights = [sizeOf(tree.left) + 1, sizeOf(tree.right) + 1];
  const isEven = Math.max(...weights) <= 3 * Math.min(...weights);
  return isEven && isBalanced(tree.left) && isBalanced(tree.right);
}

test('random changes keep the tree balanced and exact, and leave older trees intact', () => {
  const random = new ReplicatedRandom();
  const keyOf = (number: number): string => String(number).padStart(5, '0');
  const sum = (items: readonly TreeItem[], field: 'span' | 'bytes'): number =>
    items.reduce((total, item) => total + item[field], 0);
  let tree: Tree<TreeItem>;
  let model: TreeItem[] = [];
  for (let step = 0; step < 1_000; step++) {
    const [oldTree, oldModel] = [tree, model];
    const [first, stride] = [random.below(2_000), 1 + random.below(4)];
    const batch = Array.from({ length: 1 + random.below(2 ** random.below(9)) }, (_, i) => ({
      key: keyOf(first + i * stride),
      span: 1 + random.below(3),
      bytes: step,
    }));
    const keys = new Set(batch.map(({ key }) => key));
    if (step % 50 === 49) {
      tree = withoutItemsBefore(tree, keyOf(first));
      model = model.filter(({ key }) => key >= keyOf(first));
    } else {
      const adds = random.below(3) > 0;
      tree = adds ? withItems(tree, batch) : withoutItems(tree, batch);
      model = [...model.filter(({ key }) => !keys.has(key)), ...(adds ? batch : [])];
      model.sort((a, b) => Number(a.key) - Number(b.key));
    }
    const key = keyOf(random.below(2_500));
    const before = model.filter((item) => item.key < key);
    const isSame = (items: Iterable<TreeItem>, expected: readonly TreeItem[]): boolean =>
      [...items, undefined].every((item, i) => item === expected[i]);
    expect(isBalanced(tree) && isSame(itemsOf(tree), model), `step ${step}`).toBe(true);
    expect(isSame(itemsOf(oldTree), oldModel)).toBe(true);
    expect(isSame(itemsOf(tree, key), model.slice(before.length))).toBe(true);
    expect(findItem(tree, key)).toBe(model.find((item) => item.key === key));
    expect(spanBefore(tree, key)).toBe(sum(before, 'span'));
    expect(itemAt(tree, sum(before, 'span') - 1)).toBe(before.at(-1));
    expect(bytesOf(tree)).toBe(sum(model, 'bytes'));
  }
});
