/** Defines the simulator's typed machine twice: with its state in memory, and with a store. */
import { ApplicationError, type StoredPosition } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import {
  type CommandContext,
  defineMachine,
  effect,
  type MachineInstance,
  onDisk,
  type Schema,
  type Store,
  timer,
} from '@rsl/machine';
import {
  effectLimits,
  initialState,
  type Publication,
  publicationOfId,
  resultOfAdd,
  type TopicState,
  updateTopic,
} from './publication.ts';

export const keyOfEffect = (label: number): number => label % 4;

type Context = CommandContext<{ notify: number }, { publish: Publication }>;

function publish(state: TopicState, publication: Publication, context: Context): void {
  const { effects, slot, timeMs, timers } = context;
  updateTopic(state, publication, slot);
  for (const label of publication.labels) effects.notify(label);
  if (publication.timer !== undefined) {
    const { delayMs, isRelative, key, publication: next } = publication.timer;
    timers.cancel(state.timerIds[key]);
    const scheduler = isRelative ? timers.after(delayMs) : timers.at(timeMs + delayMs);
    state.timerIds[key] = scheduler.publish(next);
  }
  if (publication.fails) throw new ApplicationError('failed', 'a command that fails');
}

function add(state: TopicState, id: number, { slot }: Context): string {
  updateTopic(state, publicationOfId(id), slot);
  return resultOfAdd(id, slot);
}

function reject(state: TopicState, id: number, context: Context): void {
  add(state, id, context);
  throw new ApplicationError('failed', 'a call that fails', id);
}

function crash(state: TopicState, id: number, context: Context): void {
  add(state, id, context);
  throw new TypeError('a call that throws');
}

const refusingSchema: Schema<number, number> = {
  '~standard': {
    version: 1,
    vendor: 'rsl',
    validate: () => ({ issues: [{ message: 'no argument is valid' }] }),
  },
};

const handlers = {
  effects: { notify: effect<number>(withInternalOptions({ ...effectLimits, key: keyOfEffect })) },
  timers: { publish: timer<Publication>() },
  schemas: { invalid: refusingSchema },
  commands: { publish, add, reject, crash, invalid: add },
  queries: { topic: ({ slots }: TopicState, topic: number) => slots.get(topic) },
};

const machineInMemory = defineMachine({ ...handlers, state: initialState });
const machineOnDisk = defineMachine({ ...handlers, state: onDisk<Store & TopicState>() });

export const createInMemory = (): MachineInstance => machineInMemory.create();

export const createOnDisk = (file?: TopicFile): MachineInstance =>
  machineOnDisk.create({ store: () => createStore(file) });

export interface StoreContents extends TopicState {
  readonly work: Map<string, Uint8Array>;
  readonly position: StoredPosition;
}

/** Where a store keeps its contents while its process is down. */
export interface TopicFile {
  readonly contents: StoreContents | undefined;
  commit(contents: StoreContents): void;
}

export const copyOfState = ({ digest, slots, timerIds }: TopicState): TopicState => ({
  slots: new Map(slots),
  timerIds: [...timerIds],
  digest,
});

function createStore(file?: TopicFile): Store & TopicState {
  const empty = { ...initialState(), work: new Map(), position: { slot: 0, version: 1 } };
  const contents: StoreContents = file?.contents ?? empty;
  let savepoint: TopicState;
  const store: Store & TopicState = {
    ...contents,
    open: () => contents.position,
    begin: () => {
      savepoint = copyOfState(store);
    },
    release() {},
    rollBack: () => void Object.assign(store, savepoint),
    isStoreFault: () => false,
    commit: (position) => file?.commit({ ...copyOfState(store), work: contents.work, position }),
    save: () => [copyOfState(store)],
    async load(items: AsyncIterable<TopicState>) {
      for await (const state of items) Object.assign(store, state);
    },
  };
  return store;
}
