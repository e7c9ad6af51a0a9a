/**
 * Writes a saved state as JSON while it streams by; the README describes the format. It takes two
 * passes, because how an object is written depends on what follows its start.
 */
import {
  type ContainerKind,
  payloadOf,
  type StateVisitor,
  type WorkItem,
} from '@rsl/machine/internal';
import { toTaggedJson } from '@rsl/node/internal';

const pageLength = 1_024;

/** Maps object numbers to numbers, by default 0. It stays outside the heap, whatever its size. */
class NumberTable {
  readonly #pages = new Map<number, Float64Array>();

  get(key: number): number {
    return this.#pages.get(Math.floor(key / pageLength))?.[key % pageLength] ?? 0;
  }

  set(key: number, value: number): void {
    const index = Math.floor(key / pageLength);
    const page = this.#pages.get(index) ?? new Float64Array(pageLength);
    this.#pages.set(index, page);
    page[key % pageLength] = value;
  }
}

const marks = {
  isShared: 1,
  /** The object's keys could be taken for a tag, so it must be wrapped in `$object`. */
  looksTagged: 2,
  isDate: 4,
} as const;

interface OpenContainer {
  readonly kind: ContainerKind;
  readonly number: number;
  /** The items so far. A key counts as an item. */
  count: number;
}

/** The first pass. It finds the objects that appear more than once, or that look like tags. */
export class ObjectSurvey implements StateVisitor {
  readonly #marks = new NumberTable();
  readonly #open: (OpenContainer & { hasDollarKey: boolean })[] = [];

  has(number: number, mark: number): boolean {
    return (this.#marks.get(number) & mark) !== 0;
  }

  mark(number: number, mark: number): void {
    this.#marks.set(number, this.#marks.get(number) | mark);
  }

  onWork(): void {}

  onPrimitive(value: unknown): void {
    const parent = this.#open.at(-1);
    if (parent?.kind === 'object' && parent.count % 2 === 0) {
      parent.hasDollarKey ||= (value as string).startsWith('$');
      if (value === '$id') this.mark(parent.number, marks.looksTagged);
    }
    this.#countItem();
  }

  onLeaf(): void {
    this.#countItem();
  }

  onOpen(kind: ContainerKind, number: number): void {
    this.#countItem();
    this.#open.push({ kind, number, count: 0, hasDollarKey: false });
  }

  onClose(): void {
    const closed = this.#open.pop();
    if (closed?.hasDollarKey && closed.count === 2) this.mark(closed.number, marks.looksTagged);
  }

  onReference(number: number): void {
    this.mark(number, marks.isShared);
    this.#countItem();
  }

  #countItem(): void {
    const parent = this.#open.at(-1);
    if (parent !== undefined) parent.count += 1;
  }
}

/** The state's fields and their items each start a line, so that line-based tools can be used. */
const lineDepthMax = 2;

/**
 * Until a string is used, V8 keeps each piece that was appended to it, at several times the size
 * of a short piece. So text of this length moves out of the heap.
 */
const textLengthMax = 16_384;

const stringify = (value: unknown): string => JSON.stringify(toTaggedJson(value));

/** The second pass. */
export class JsonWriter implements StateVisitor {
  readonly #survey: ObjectSurvey;
  /** A shared date is repeated, as in `createdAt` and `updatedAt`, instead of referred to. */
  readonly #sharedDatesMs = new NumberTable();
  readonly #open: (OpenContainer & { readonly closing: string; readonly hasId: boolean })[] = [];
  readonly #buffers: Buffer[] = [];
  #text: string;
  #workCount = 0;

  /** The fields of `header` come first. */
  constructor(header: object, survey: ObjectSurvey) {
    this.#survey = survey;
    this.#text = `${JSON.stringify(header).slice(0, -1)},"work":[`;
  }

  /** Returns the output since the previous call. */
  take(): Buffer {
    this.#moveText();
    return Buffer.concat(this.#buffers.splice(0));
  }

  end(): Buffer {
    this.#write('}\n');
    return this.take();
  }

  onWork(item: WorkItem): void {
    const { dueAtMs, id, kind, name, status } = item;
    const args = toTaggedJson(payloadOf(item));
    const fields = { id, kind, name, args, dueAtMs, setAside: status.error ?? undefined };
    this.#write(`${this.#workCount++ === 0 ? '' : ','}\n${JSON.stringify(fields)}`);
  }

  onPrimitive(value: unknown): void {
    this.#startItem(stringify(value));
  }

  onLeaf(object: object, number: number): void {
    if (!this.#survey.has(number, marks.isShared)) return this.#startItem(stringify(object));
    if (!(object instanceof Date))
      return this.#startItem(`{"$id":${number},${stringify(object).slice(1)}`);
    this.#survey.mark(number, marks.isDate);
    this.#sharedDatesMs.set(number, object.getTime());
    this.#startItem(stringify(object));
  }

  onReference(number: number): void {
    if (!this.#survey.has(number, marks.isDate)) return this.#startItem(`{"$ref":${number}}`);
    this.#startItem(stringify(new Date(this.#sharedDatesMs.get(number))));
  }

  onOpen(kind: ContainerKind, number: number): void {
    const isShared = this.#survey.has(number, marks.isShared);
    const [opening, closing] = kind === 'object' ? ['{', '}'] : ['[', ']'];
    const isBare =
      kind === 'object'
        ? !this.#survey.has(number, marks.looksTagged)
        : kind === 'array' && !isShared;
    const id = isShared ? `"$id":${number}` : '';
    if (isBare) this.#startItem(opening + id);
    else this.#startItem(`{${id && `${id},`}"$${kind}":${opening}`);
    const end = isBare ? closing : `${closing}}`;
    this.#open.push({ kind, number, count: 0, closing: end, hasId: isBare && isShared });
  }

  onClose(): void {
    const { closing = '', count = 0, kind } = this.#open.pop() ?? {};
    this.#write(kind === 'map' && count > 0 ? `]${closing}` : closing);
  }

  /** Writes what separates an item from the one before it, and then `text`. */
  #startItem(text: string): void {
    const parent = this.#open.at(-1);
    if (parent === undefined) return this.#write(`],\n"state":${text}`);
    const { count, hasId, kind } = parent;
    parent.count += 1;
    const newline = this.#open.length <= lineDepthMax ? '\n' : '';
    const isValue = count % 2 === 1;
    if (kind === 'map') this.#write(isValue ? ',' : `${count > 0 ? '],' : ''}${newline}[`);
    else if (kind === 'object' && isValue) this.#write(':');
    else this.#write(count > 0 || hasId ? `,${newline}` : newline);
    this.#write(text);
  }

  #write(text: string): void {
    this.#text += text;
    if (this.#text.length >= textLengthMax) this.#moveText();
  }

  #moveText(): void {
    this.#buffers.push(Buffer.from(this.#text));
    this.#text = '';
  }
}
