/**
 * Reports the pieces of an encoded value in order, without building it, so that a value need not
 * fit in the heap. See tokens.ts for the format.
 */
import { tags } from './tokens.ts';
import { readValue } from './value-codec.ts';

export type ContainerKind = 'array' | 'set' | 'map' | 'object';

/** Objects are numbered from 0 in order of appearance, through all values of one walker. */
export interface ValueVisitor {
  /** Receives a primitive, including a property's name. A hole in an array is `undefined`. */
  onPrimitive(value: unknown): void;
  /** Receives a date or binary data. */
  onLeaf(object: object, number: number): void;
  /** The container's items follow. In a map or an object, keys and values alternate. */
  onOpen(kind: ContainerKind, number: number): void;
  onClose(): void;
  /** Stands for an object that has appeared before, and may still be open. */
  onReference(number: number): void;
}

const containerKinds: ReadonlyMap<unknown, ContainerKind> = new Map([
  [tags.array, 'array'],
  [tags.set, 'set'],
  [tags.map, 'map'],
  [tags.object, 'object'],
  [tags.nullPrototypeObject, 'object'],
] as const);

/** How many tokens follow each tag. For the other tags, none do. */
const contentTokens: ReadonlyMap<unknown, number> = new Map([
  [tags.bigint, 1],
  [tags.utf16, 1],
  [tags.reference, 1],
  [tags.date, 1],
  [tags.binary, 2],
  ...[...containerKinds.keys()].map((tag) => [tag, 1] as [unknown, number]),
]);

export class ValueWalker {
  readonly #visitor: ValueVisitor;
  readonly #open: { readonly hasNames: boolean; remaining: number }[] = [];
  #objectCount = 0;
  /** The number of the current value's first object. A reference in its tokens counts from it. */
  #firstNumber = 0;
  #hasValue = false;

  constructor(visitor: ValueVisitor) {
    this.#visitor = visitor;
  }

  get isComplete(): boolean {
    return this.#hasValue && this.#open.length === 0;
  }

  /** Walks one part of a value, from `position` on. A complete value is followed by a new one. */
  read(tokens: readonly unknown[], position: number): void {
    const open = this.#open;
    const names: unknown[] = [];
    if (open.length === 0) this.#firstNumber = this.#objectCount;
    this.#hasValue = true;
    for (let at = position; at < tokens.length;) {
      const parent = open.at(-1);
      const isName = parent?.hasNames === true && parent.remaining % 2 === 0;
      if (parent !== undefined) parent.remaining -= 1;
      const end = tokens[at] === null ? at + 2 + (contentTokens.get(tokens[at + 1]) ?? 0) : at + 1;
      if (end > tokens.length) throw new Error('the encoded value has an incomplete item');
      if (isName) {
        const name = tokens[at] ?? readValue(tokens.slice(at, end), /* position */ 0);
        if (typeof name === 'string') names.push(name);
        this.#visitor.onPrimitive(typeof name === 'number' ? names[name] : name);
      } else if (tokens[at] === null) this.#visitTagged(tokens.slice(at, end));
      else this.#visitor.onPrimitive(tokens[at]);
      at = end;
      while (open.at(-1)?.remaining === 0) {
        open.pop();
        this.#visitor.onClose();
      }
    }
  }

  #visitTagged(item: readonly unknown[]): void {
    const [, tag, content] = item;
    const kind = containerKinds.get(tag);
    if (kind !== undefined) {
      this.#open.push({ hasNames: kind === 'object', remaining: content as number });
      this.#visitor.onOpen(kind, this.#objectCount++);
    } else if (tag === tags.reference)
      this.#visitor.onReference(this.#firstNumber + (content as number));
    else if (tag === tags.date || tag === tags.binary)
      this.#visitor.onLeaf(readValue(item, /* position */ 0) as object, this.#objectCount++);
    else if (tag === tags.hole) this.#visitor.onPrimitive(undefined);
    else this.#visitor.onPrimitive(readValue(item, /* position */ 0));
  }
}
