/**
 * A *shape* is a value of plain data without its *leaves*, which are the strings, numbers, bigints,
 * booleans and times at any depth. Values of one shape have the same property names and array
 * lengths, and the same tokens apart from the leaves; see values/tokens.ts.
 */
import { isObject, readContents } from '../values/contents.ts';
import { notPlain, PlainReader, plainNameOf } from '../values/plain-data.ts';
import { isSingleToken, tags } from '../values/tokens.ts';

/** A value with more tokens has no shape. This is part of the format. */
export const shapeTokensMax = 1_024;
/** A leaf may take one byte. These limits keep a few leaves from decoding to a large value. */
const tokensPerLeafMax = 6;
const nameLengthPerLeafMax = 32;

/** A value that starts with a tag. Undefined stands for a leaf. */
interface Node {
  readonly tag: number;
  readonly names: string[];
  readonly children: (Node | undefined)[];
}

export class Shape {
  /** The positions of the leaves among the tokens of a value. */
  readonly #leafPositions: number[] = [];
  readonly #tokens: readonly unknown[];
  readonly #root: Node | undefined;
  #nameLength = 0;
  /** The next token to parse, or the next leaf to build a value from. */
  #position = 1;
  /** The number of leaves. A value without any gets a 0, so that it still takes a byte. */
  readonly width: number;

  /** `tokens` are a label and a value. Returns undefined if the value has no usable shape. */
  static of(tokens: readonly unknown[]): Shape | undefined {
    if (tokens.length > shapeTokensMax) return undefined;
    if (new PlainReader(tokens, /* isArgument */ true).read(1) === notPlain) return undefined;
    const shape = new Shape(tokens);
    if (tokens.length > tokensPerLeafMax * shape.width) return undefined;
    return shape.#nameLength > nameLengthPerLeafMax * shape.width ? undefined : shape;
  }

  private constructor(tokens: readonly unknown[]) {
    this.#tokens = tokens;
    this.#root = this.#parse();
    this.width = Math.max(1, this.#leafPositions.length);
  }

  #parse(): Node | undefined {
    const tokens = this.#tokens;
    if (tokens[this.#position++] !== null) {
      this.#leafPositions.push(this.#position - 1);
      return;
    }
    const tag = tokens[this.#position++] as number;
    const node: Node = { tag, names: [], children: [] };
    if (tag < tags.date) return node;
    const itemCount = tag === tags.date ? 1 : (tokens[this.#position++] as number);
    for (let i = 0; i < itemCount; i += 1) {
      if (tag === tags.object && i % 2 === 0) {
        const name = plainNameOf(tokens[this.#position++]) as string;
        this.#nameLength += name.length;
        node.names.push(name);
      } else node.children.push(this.#parse());
    }
    return node;
  }

  /** Given a label and the tokens of a value, returns the leaves if the value has this shape. */
  leavesOfTokens(other: readonly unknown[]): unknown[] | undefined {
    const tokens = this.#tokens;
    const positions = this.#leafPositions;
    if (other.length !== tokens.length) return undefined;
    const leaves = this.#createLeaves();
    for (let i = 1, count = 0; i < tokens.length; i += 1) {
      const isLeaf = count < positions.length && positions[count] === i;
      if (isLeaf ? typeof other[i] === 'object' : other[i] !== tokens[i]) return undefined;
      if (isLeaf) leaves[count++] = other[i];
    }
    return leaves;
  }

  /** Like `leavesOfTokens`, without encoding the value. A repeated object counts as a copy. */
  leavesOf(value: unknown): unknown[] | undefined {
    const leaves = this.#createLeaves();
    try {
      return collect(this.#root, value, leaves, 0) === mismatch ? undefined : leaves;
    } catch {
      return undefined; // A Proxy threw.
    }
  }

  #createLeaves(): unknown[] {
    const leaves = new Array<unknown>(this.width);
    leaves[0] = 0;
    return leaves;
  }

  /** Returns the value whose untrusted leaves begin at `start`. Throws if one is malformed. */
  build(leaves: readonly unknown[], start: number): unknown {
    this.#position = start;
    return this.#buildItem(this.#root, leaves);
  }

  #buildItem(node: Node | undefined, leaves: readonly unknown[]): unknown {
    if (node !== undefined) return this.#buildNode(node, leaves);
    const leaf = leaves[this.#position++];
    if (typeof leaf === 'object' || Number.isNaN(leaf)) throw malformed();
    return leaf;
  }

  #buildNode({ children, names, tag }: Node, leaves: readonly unknown[]): unknown {
    if (tag === tags.object) {
      const object: Record<string, unknown> = {};
      for (let i = 0; i < names.length; i += 1)
        object[names[i] as string] = this.#buildItem(children[i], leaves);
      return object;
    }
    if (tag === tags.array) {
      const array = new Array<unknown>(children.length);
      for (let i = 0; i < children.length; i += 1) array[i] = this.#buildItem(children[i], leaves);
      return array;
    }
    if (tag !== tags.date) return tag === tags.null ? null : undefined;
    const timeMs = this.#buildItem(undefined, leaves);
    if (typeof timeMs !== 'number') throw malformed();
    return new Date(timeMs);
  }
}

const mismatch = -1;

/** Stores the leaves of `value` from `start` on. Returns their end, or `mismatch`. */
function collect(node: Node | undefined, value: unknown, leaves: unknown[], start: number): number {
  if (node === undefined) {
    leaves[start] = value;
    return isSingleToken(value) ? start + 1 : mismatch;
  }
  if (node.tag < tags.date)
    return value === (node.tag === tags.null ? null : undefined) ? start : mismatch;
  if (!isObject(value)) return mismatch;
  return node.tag === tags.object
    ? collectProperties(node, value, leaves, start)
    : collectItems(node, value, leaves, start);
}

function collectProperties(node: Node, object: object, leaves: unknown[], start: number): number {
  if (Object.getPrototypeOf(object) !== Object.prototype) return mismatch;
  const names = Object.getOwnPropertyNames(object);
  if (names.length !== node.names.length) return mismatch;
  let end = start;
  for (let i = 0; i < names.length; i += 1) {
    const name = names[i] as string;
    if (name !== node.names[i]) return mismatch;
    const descriptor = Object.getOwnPropertyDescriptor(object, name) as PropertyDescriptor;
    if (descriptor.writable === undefined || descriptor.enumerable !== true) return mismatch;
    end = collect(node.children[i], descriptor.value, leaves, end);
    if (end === mismatch) return mismatch;
  }
  return Object.getOwnPropertySymbols(object).length === 0 ? end : mismatch;
}

/** Handles an array or a date. */
function collectItems(node: Node, object: object, leaves: unknown[], start: number): number {
  const { children } = node;
  if (Array.isArray(object) && object.length !== children.length) return mismatch;
  const { items, problem, tag } = readContents(object);
  if (problem !== undefined || tag !== node.tag) return mismatch;
  let end = start;
  for (let i = 0; i < children.length && end !== mismatch; i += 1)
    end = collect(children[i], items[i], leaves, end);
  return end;
}

export const malformed = (): Error => new Error('the multicall is malformed');
