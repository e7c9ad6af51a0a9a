/** A machine with pending work, in a fake database that only `commit` writes to. */
import type { StoredPosition } from '@rsl/core';
import { defineMachine, effect, timer } from '@rsl/machine';

export function createDisk() {
  const position: StoredPosition = { slot: 0, version: 1 };
  const data = { sent: 0, work: new Map<string, Uint8Array>() };
  return { position, data, openCount: 0, executions: 0 };
}

export const storedMailerOn = (disk: ReturnType<typeof createDisk>) =>
  defineMachine({
    state() {
      disk.openCount += 1;
      return { data: structuredClone(disk.data), saved: { sent: 0 } };
    },
    effects: { send: effect<string>() },
    timers: { send: timer<string>() },
    commands: {
      send({ data }, text: string, { effects }) {
        disk.executions += 1;
        data.sent += 1;
        effects.send(text);
      },
      sendLater: (_, text: string, { timers }) => void timers.after(0).send(text),
    },
    workStore: ({ data }) => data.work,
    open: () => disk.position,
    savepoints: {
      begin: ({ data, saved }) => void (saved.sent = data.sent),
      release() {},
      rollBack: ({ data, saved }) => void Object.assign(data, saved),
      isStoreFault: () => false,
    },
    commit: ({ data }, position) =>
      void Object.assign(disk, { position, data: structuredClone(data) }),
    // Like a second connection to a database, this sees only committed changes.
    *save() {
      yield disk.data.sent;
    },
    async load({ data }, items: AsyncIterable<number>) {
      for await (const sent of items) data.sent = sent;
    },
    close: () => void (disk.openCount -= 1),
  });
