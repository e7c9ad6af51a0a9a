/** The store of `itemsMachine`. It is empty at each start, and no command needs to be undone. */
import type { Store } from '@rsl/node';

export class ItemsStore implements Store {
  items: unknown[] = [];
  readonly work = new Map<string, Uint8Array>();

  open() {
    return { slot: 0, version: 1 };
  }

  begin(): void {}
  release(): void {}
  rollBack(): void {}
  commit(): void {}

  isStoreFault(): boolean {
    return false;
  }

  save(): unknown[] {
    return [...this.items];
  }

  async load(items: AsyncIterable<unknown>): Promise<void> {
    this.items = [];
    for await (const item of items) this.items.push(item);
  }
}
