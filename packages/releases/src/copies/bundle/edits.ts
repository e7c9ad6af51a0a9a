/** Collects the text to add around the nodes of a file. Later text encloses earlier text. */
import type { AnyNode } from 'acorn';
import type { Insertion } from './insert-text.ts';

export class Edits {
  /** The text to add at each offset: first what closes a node, and then what opens one. */
  readonly #texts = new Map<number, { closing: string; opening: string }>();

  get insertions(): Insertion[] {
    const sorted = [...this.#texts].sort(([a], [b]) => a - b);
    return sorted.map(([offset, { closing, opening }]) => ({ offset, text: closing + opening }));
  }

  /** An added parenthesis could join a statement that has no semicolon with the next line. */
  endStatement({ end }: AnyNode): void {
    const text = this.#texts.get(end);
    if (text !== undefined && text.closing !== '') text.closing += ';';
  }

  wrap({ end, start }: AnyNode, opening: string, closing: string): void {
    this.open(start, opening);
    this.close(end, closing);
  }

  close(offset: number, closing: string): void {
    this.#textAt(offset).closing += closing;
  }

  open(offset: number, opening: string): void {
    const text = this.#textAt(offset);
    // Minified code may have no space after a keyword.
    text.opening = ` ${opening}${text.opening}`;
  }

  #textAt(offset: number): { closing: string; opening: string } {
    const text = this.#texts.get(offset) ?? { closing: '', opening: '' };
    this.#texts.set(offset, text);
    return text;
  }
}
