/** A machine with pending work, in a fake database that only `commit` writes to. */
import type { StoredPosition } from '@rsl/core';
import { defineMachine, effect, onDisk, type Store, timer } from '@rsl/machine';

export function createDisk() {
  const position: StoredPosition = { slot: 0, version: 1 };
  const data = { sent: 0, work: new Map<string, Uint8Array>() };
  return { position, data, openCount: 0, executions: 0 };
}
export type Disk = ReturnType<typeof createDisk>;

export class MailStore implements Store {
  readonly disk: Disk;
  readonly work: Disk['data']['work'];
  sent: number;
  #sentAtSavepoint = 0;

  constructor(disk: Disk) {
    this.disk = disk;
    ({ sent: this.sent, work: this.work } = structuredClone(disk.data));
    disk.openCount += 1;
  }

  open(): StoredPosition {
    return this.disk.position;
  }

  begin(): void {
    this.#sentAtSavepoint = this.sent;
  }

  release(): void {}

  rollBack(): void {
    this.sent = this.#sentAtSavepoint;
  }

  isStoreFault(): boolean {
    return false;
  }

  commit(position: StoredPosition): void {
    Object.assign(this.disk, { position, data: { sent: this.sent, work: new Map(this.work) } });
  }

  /** Like a second connection to a database, this sees only committed changes. */
  *save(): Generator<number> {
    yield this.disk.data.sent;
  }

  async load(items: AsyncIterable<number>): Promise<void> {
    for await (const sent of items) this.sent = sent;
  }

  close(): void {
    this.disk.openCount -= 1;
  }
}

/** Returns the options of `create` or `testMachine`. */
export const storeOn = (disk: Disk) => ({ store: () => new MailStore(disk) });

export const storedMailer = defineMachine({
  state: onDisk<MailStore>(),
  effects: { send: effect<string>() },
  timers: { send: timer<string>() },
  commands: {
    send(store, text: string, { effects }) {
      store.disk.executions += 1;
      store.sent += 1;
      effects.send(text);
    },
    sendLater: (_, text: string, { timers }) => void timers.after(0).send(text),
  },
});
