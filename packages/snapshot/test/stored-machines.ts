/** State machines that keep a list of their commands in a simulated file. */
import type { StateMachine, StoredPosition } from '@rsl/core';
import { noSavepoints } from '@rsl/fixtures/core/no-savepoints.ts';
import { defineMachine, onDisk, type Store } from '@rsl/machine';

/** The content of a machine's storage. It survives restarts. */
export class StateFile {
  position: StoredPosition = { slot: 0, version: 1 };
  commands: string[] = [];
  /** Makes the next load fail after it has replaced the commands, but not the position. */
  interruptsLoad = false;
  loads = 0;

  copy(): StateFile {
    const { position, commands } = this;
    return Object.assign(new StateFile(), { position, commands: [...commands] });
  }

  load(commands: string[], position: StoredPosition): void {
    this.loads += 1;
    this.commands = commands;
    if (this.interruptsLoad) {
      this.interruptsLoad = false;
      throw new Error('injected crash');
    }
    this.position = position;
  }
}

export interface StoredMachineKind {
  readonly name: string;
  readonly storesHistory: boolean;
  create(file: StateFile): StateMachine;
  /** Returns the command that appends `text`. */
  command(text: string): Uint8Array;
}

const rawKind = (storesHistory: boolean): StoredMachineKind => ({
  name: `a StateMachine ${storesHistory ? 'with' : 'without'} a history`,
  storesHistory,
  command: (text) => Buffer.from(text),
  create: (file) => ({
    open: async () => (storesHistory ? file.position : file.position.slot),
    execute(batch, results) {
      for (let i = 0; i < batch.count; i += 1) {
        const command = batch.bytes.subarray(batch.start(i), batch.end(i));
        file.commands.push(Buffer.from(command).toString());
        results.push(new Uint8Array(0));
      }
      file.position = { slot: batch.slot, version: batch.version, history: batch.history };
    },
    save: () => [Buffer.from(JSON.stringify([file.commands, file.position.slot]))],
    async load(chunks, version) {
      const parts: Uint8Array[] = [];
      for await (const chunk of chunks) parts.push(chunk);
      const [commands, slot] = JSON.parse(Buffer.concat(parts).toString()) as [string[], number];
      file.load(commands, { slot, version });
    },
  }),
});

function definedKind(storesHistory: boolean): StoredMachineKind {
  const create = (file: StateFile) =>
    defineMachine({
      state: onDisk(),
      commands: { append: (_store, text: string) => void file.commands.push(text) },
    }).create({
      store: (): Store => ({
        ...noSavepoints,
        open: () => file.position,
        commit({ history, slot, version }) {
          file.position = storesHistory ? { slot, version, history } : { slot, version };
        },
        work: new Map(),
        save: () => [...file.commands],
        async load(items: AsyncIterable<string>) {
          const commands = [];
          for await (const text of items) commands.push(text);
          file.load(commands, file.position);
        },
      }),
    });
  const { codec } = create(new StateFile());
  return {
    name: `a defined machine ${storesHistory ? 'with' : 'without'} a history`,
    storesHistory,
    command: (args) => codec.encodeCommand({ name: 'append', args }),
    // Without its codec, the machine takes encoded commands, as the other kind does.
    create(file) {
      const machine: StateMachine = create(file);
      return {
        open: async () => (await machine.open?.()) ?? 0,
        execute: (batch, results) => machine.execute(batch, results),
        endSlot: (context) => machine.endSlot?.(context),
        save: (version) => machine.save(version),
        load: (chunks, version) => machine.load(chunks, version),
      };
    },
  };
}

export const storedMachineKinds = [true, false].flatMap((storesHistory) => [
  rawKind(storesHistory),
  definedKind(storesHistory),
]);
