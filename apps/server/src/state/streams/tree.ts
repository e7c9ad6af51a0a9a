/**
 * An immutable search tree, from which streams are built. A change returns a new tree that shares
 * most nodes with the old one, so neither a snapshot nor a rollback has to copy anything.
 *
 * The tree is weight-balanced, and all changes are built on `join` (Blelloch, Ferizovic and Sun,
 * "Just Join for Parallel Ordered Sets"). Unlike the tree of a sorted set, it therefore drops a
 * prefix in O(log n), and changes m items in O(m log(n/m + 1)). Its shape differs after a snapshot
 * is loaded, so no result may depend on that shape.
 */

export interface TreeItem {
  readonly key: string;
  /** The number of consecutive *positions* that the item occupies in its tree. At least 1. */
  readonly span: number;
  /** An upper estimate of the heap that the item takes. */
  readonly bytes: number;
}

/** `size`, `span` and `bytes` are totals over the node's item and both subtrees. */
interface Node<Item> {
  readonly left: Tree<Item>;
  readonly item: Item;
  readonly right: Tree<Item>;
  readonly size: number;
  readonly span: number;
  readonly bytes: number;
}

/** The empty tree is undefined. */
export type Tree<Item> = Node<Item> | undefined;

export const sizeOf = (tree: Tree<unknown>): number => tree?.size ?? 0;
export const spanOf = (tree: Tree<unknown>): number => tree?.span ?? 0;
export const bytesOf = (tree: Tree<unknown>): number => tree?.bytes ?? 0;

export function findItem<Item extends TreeItem>(tree: Tree<Item>, key: string): Item | undefined {
  let node = tree;
  while (node !== undefined && node.item.key !== key)
    node = key < node.item.key ? node.left : node.right;
  return node?.item;
}

/** Returns the item that occupies `position`, if any. Positions start at 0. */
export function itemAt<Item extends TreeItem>(
  tree: Tree<Item>,
  position: number,
): Item | undefined {
  let rest = position;
  for (let node = tree; node !== undefined;) {
    const end = spanOf(node.left) + node.item.span;
    if (rest < spanOf(node.left)) node = node.left;
    else if (rest < end) return node.item;
    else {
      rest -= end;
      node = node.right;
    }
  }
  return undefined;
}

/** Returns the number of positions that the items with keys below `key` occupy. */
export function spanBefore(tree: Tree<TreeItem>, key: string): number {
  let span = 0;
  for (let node = tree; node !== undefined;) {
    if (node.item.key < key) {
      span += spanOf(node.left) + node.item.span;
      node = node.right;
    } else node = node.left;
  }
  return span;
}

/** Yields the items in ascending order, starting at the first key that is at least `firstKey`. */
export function* itemsOf<Item extends TreeItem>(
  tree: Tree<Item>,
  firstKey = '',
): Generator<Item, void, undefined> {
  const ancestors: Node<Item>[] = [];
  for (let node = tree; node !== undefined;) {
    if (node.item.key < firstKey) node = node.right;
    else {
      ancestors.push(node);
      node = node.left;
    }
  }
  for (let next = ancestors.pop(); next !== undefined; next = ancestors.pop()) {
    yield next.item;
    for (let node = next.right; node !== undefined; node = node.left) ancestors.push(node);
  }
}

/** Adds `items`, whose keys must ascend. Each replaces an item with the same key. */
export function withItems<Item extends TreeItem>(
  tree: Tree<Item>,
  items: readonly Item[],
  start = 0,
  end = items.length,
): Tree<Item> {
  if (start === end) return tree;
  const pivot = tree?.item ?? (items[(start + end) >> 1] as Item);
  const index = tree === undefined ? (start + end) >> 1 : bisect(items, pivot.key, start, end);
  const isReplaced = index < end && (items[index] as Item).key === pivot.key;
  return join(
    withItems(tree?.left, items, start, index),
    isReplaced ? (items[index] as Item) : pivot,
    withItems(tree?.right, items, isReplaced ? index + 1 : index, end),
  );
}

/** Removes the items that have the keys of `items`, which must ascend. */
export function withoutItems<Item extends TreeItem>(
  tree: Tree<Item>,
  items: readonly Item[],
  start = 0,
  end = items.length,
): Tree<Item> {
  if (tree === undefined || start === end) return tree;
  const index = bisect(items, tree.item.key, start, end);
  const isRemoved = index < end && (items[index] as Item).key === tree.item.key;
  const left = withoutItems(tree.left, items, start, index);
  const right = withoutItems(tree.right, items, isRemoved ? index + 1 : index, end);
  if (!isRemoved) return join(left, tree.item, right);
  if (left === undefined || right === undefined) return left ?? right;
  const successor = itemAt(right, 0) as Item;
  return join(left, successor, withoutItems(right, [successor]));
}

/** Removes the items with keys below `key`. */
export function withoutItemsBefore<Item extends TreeItem>(
  tree: Tree<Item>,
  key: string,
): Tree<Item> {
  if (tree === undefined) return undefined;
  if (tree.item.key < key) return withoutItemsBefore(tree.right, key);
  return join(withoutItemsBefore(tree.left, key), tree.item, tree.right);
}

/** Returns the first index from `start` whose key is at least `key`, or `end`. */
function bisect(items: readonly TreeItem[], key: string, start: number, end: number): number {
  let low = start;
  for (let high = end; low < high;) {
    const middle = (low + high) >> 1;
    if ((items[middle] as TreeItem).key < key) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** The factors 3 and 2 are from Hirai and Yamamoto, "Balancing weight-balanced trees". */
const outweighs = (a: Tree<unknown>, b: Tree<unknown>): boolean =>
  sizeOf(a) + 1 > 3 * (sizeOf(b) + 1);
const needsDoubleRotation = (inner: Tree<unknown>, outer: Tree<unknown>): boolean =>
  sizeOf(inner) + 1 >= 2 * (sizeOf(outer) + 1);

/** Builds a balanced tree. The keys must ascend from `left` through `item` to `right`. */
function join<Item extends TreeItem>(left: Tree<Item>, item: Item, right: Tree<Item>): Node<Item> {
  if (right !== undefined && outweighs(right, left))
    return rotate(join(left, item, right.left), right.item, right.right);
  if (left !== undefined && outweighs(left, right))
    return rotate(left.left, left.item, join(left.right, item, right));
  return createNode(left, item, right);
}

/** Like `join`, for subtrees that one single or double rotation can balance. */
function rotate<Item extends TreeItem>(
  left: Tree<Item>,
  item: Item,
  right: Tree<Item>,
): Node<Item> {
  if (right !== undefined && outweighs(right, left)) {
    const { left: inner, right: outer } = right;
    if (inner === undefined || !needsDoubleRotation(inner, outer))
      return createNode(createNode(left, item, inner), right.item, outer);
    const lower = createNode(left, item, inner.left);
    return createNode(lower, inner.item, createNode(inner.right, right.item, outer));
  }
  if (left !== undefined && outweighs(left, right)) {
    const { left: outer, right: inner } = left;
    if (inner === undefined || !needsDoubleRotation(inner, outer))
      return createNode(outer, left.item, createNode(inner, item, right));
    const lower = createNode(outer, left.item, inner.left);
    return createNode(lower, inner.item, createNode(inner.right, item, right));
  }
  return createNode(left, item, right);
}

const createNode = <Item extends TreeItem>(
  left: Tree<Item>,
  item: Item,
  right: Tree<Item>,
): Node<Item> => ({
  left,
  item,
  right,
  size: sizeOf(left) + 1 + sizeOf(right),
  span: spanOf(left) + item.span + spanOf(right),
  bytes: bytesOf(left) + item.bytes + bytesOf(right),
});
