/** Writes the snapshot that a new group starts from, with data that the user supplies or edits. */
import { type Batch, InvalidOptionError, isRslError, type StateMachine } from '@rsl/core';
import {
  applicationVersionMax,
  createEmptyImage,
  defaultMemoryBytesMax,
  OfflineState,
} from '@rsl/core/internal';
import { checkInteger, checkOptionNames, messageOf, type OptionNames } from '@rsl/core/protocol';
import { type RestoreBackupOptions, restoreAndRewrite } from './restore-backup.ts';
import { withMachine } from './with-machine.ts';
import {
  type RestoredBackup,
  type RestoreTarget,
  writeInitialState,
} from './write-initial-state.ts';

/** A serialized state, whole or in chunks, in the format that `StateMachine.load` expects. */
export type StateBytes = Uint8Array | Iterable<Uint8Array> | AsyncIterable<Uint8Array>;

/** A machine from `defineMachine`, and a function that edits its state. */
export interface EditedState<S> {
  /** The result of `defineMachine`. This package does not depend on `@rsl/machine`. */
  readonly machine: {
    /** Creates a state machine with the initial state. */
    create(options: { store?: () => S }): StateMachine & {
      readonly state: S;
      /** Calls `edit` with the state. */
      editOffline(edit: (state: S) => unknown): Promise<void>;
    };
  };
  /** For a state on disk: creates a store, which must be empty. */
  readonly store?: () => S;
  /** Changes the state in place. It may be asynchronous, for example to read a database. */
  readonly edit: (state: S) => unknown;
}

/** The content of a new snapshot: `data`, or `machine` and `edit`. */
export type NewContent<S = unknown> = (EditedState<S> | { readonly data: StateBytes }) & {
  /** The application version of `data`. Defaults to 1. */
  readonly version?: number;
  /** The initial value of the state machine's clock, in Unix milliseconds. Defaults to 0. */
  readonly timeMs?: number;
};

/** The change to an existing snapshot: `transform`, or `machine` and `edit`. */
export type ContentChange<S = unknown> =
  | EditedState<S>
  | {
      /** Returns the new state's bytes, given the saved bytes and their application version. */
      readonly transform: (
        chunks: AsyncIterable<Uint8Array>,
        version: number,
      ) => StateBytes | Promise<StateBytes>;
    };

/** Options for `createSnapshot`. `slot` defaults to 1. */
export type CreateSnapshotOptions<S = unknown> = RestoreTarget & NewContent<S>;

/** Options for `rewriteSnapshot`. */
export type RewriteSnapshotOptions<S = unknown> = RestoreBackupOptions & ContentChange<S>;

/** The slot of the empty state that `createSnapshot` starts from. */
const emptyStateSlot = 1;

const commonOptionNames: OptionNames<RestoreTarget & EditedState<unknown>> = {
  to: true,
  group: true,
  slot: true,
  machine: true,
  store: true,
  edit: true,
};

/**
 * Writes your own data to the snapshot directory of a new replica with an empty log. Replicas that
 * have the same snapshot can then create a group, which starts with that state. Create the
 * snapshot once, and copy it to each of the other members with `restoreBackup`.
 *
 * `edit` receives the machine's initial state, as a new group would have it. It must not delete a
 * top-level field.
 *
 * Rejects with RSL_INVALID_OPTION if the directory `to` is not empty, with RSL_WRONG_STATE if the
 * machine already has a state on disk, or with RSL_UNSUPPORTED_VALUE if the state cannot be saved.
 * An exception from `edit` or `data` becomes the `cause` of RSL_INVALID_OPTION. A failed call
 * leaves no snapshot behind.
 */
export async function createSnapshot<S>(
  options: CreateSnapshotOptions<S>,
): Promise<RestoredBackup> {
  checkOptionNames(options, { ...commonOptionNames, data: true, version: true, timeMs: true });
  const editOptions = editOptionsOf<S>(options, 'data');
  const instance = editOptions && createInstance(editOptions);
  return withMachine(instance, () => writeNewContent(options, editOptions, instance));
}

type EditedInstance<S> = ReturnType<EditedState<S>['machine']['create']>;

const createInstance = <S>({ machine, store }: EditedState<S>): EditedInstance<S> =>
  machine.create(store ? { store } : {});

async function writeNewContent<S>(
  options: CreateSnapshotOptions<S>,
  editOptions: EditedState<S> | undefined,
  instance: EditedInstance<S> | undefined,
): Promise<RestoredBackup> {
  const { slot = emptyStateSlot, timeMs = 0, version = instance?.version ?? 1 } = options;
  checkInteger('timeMs', timeMs, 0, Number.MAX_SAFE_INTEGER);
  checkInteger(
    'version',
    version,
    instance?.version ?? 1,
    instance?.version ?? applicationVersionMax,
  );
  if (instance !== undefined) await OfflineState.open(instance, options.group);
  // `image` supplies the library's part of the snapshot, and `body` the state machine's data.
  async function* image(): AsyncGenerator<Uint8Array> {
    yield createEmptyImage(emptyStateSlot, timeMs, version);
  }
  async function* body(): AsyncGenerator<Uint8Array> {
    if (editOptions === undefined || instance === undefined)
      return yield* chunksOf('data', () => (options as { readonly data: StateBytes }).data);
    startOwnRelease(instance, { slot, timeMs, version });
    const hasFields = editOptions.store === undefined && !Array.isArray(instance.state);
    const initialFields = hasFields ? Object.keys(instance.state as object) : [];
    await instance.editOffline(editOptions.edit);
    const deleted = initialFields.find((field) => !Object.hasOwn(instance.state as object, field));
    if (deleted !== undefined) throw deletedFieldError(deleted);
    yield* chunksOf('machine', () => instance.save(version));
  }
  const state = { from: undefined, slot: emptyStateSlot, isInitial: true, image, body };
  return writeInitialState(options, state);
}

/** A new group cannot tell such a field from one that newer code has added to `state()`. */
const deletedFieldError = (field: string): Error =>
  new InvalidOptionError(
    'edit',
    `deleted the field ${field}, which the new group would get again from state(); ` +
      'set it to undefined or null instead',
  );

/**
 * Like `restoreBackup`, but applies `transform` or `edit` to the state before writing it. The
 * backup is not modified. The result can only start a new group: a replica of an existing group
 * refuses it. `edit` receives the state in the application version of the backup. Rejects with
 * RSL_WRONG_STATE if `machine` already has a state on disk.
 */
export async function rewriteSnapshot<S>(
  options: RewriteSnapshotOptions<S>,
): Promise<RestoredBackup> {
  checkOptionNames(options, {
    ...commonOptionNames,
    backup: true,
    transform: true,
    onProgress: true,
  });
  const editOptions = editOptionsOf<S>(options, 'transform');
  if (editOptions === undefined) {
    const { transform } = options as Exclude<ContentChange, EditedState<unknown>>;
    if (typeof transform !== 'function')
      throw new InvalidOptionError('transform', 'expected a function');
    return restoreAndRewrite(options, {
      body: (chunks, { applicationVersion }) =>
        chunksOf('transform', () => transform(chunks, applicationVersion)),
    });
  }
  const instance = createInstance(editOptions);
  return withMachine(instance, () => writeEditedBackup(options, editOptions, instance));
}

async function writeEditedBackup<S>(
  options: RewriteSnapshotOptions<S>,
  editOptions: EditedState<S>,
  instance: EditedInstance<S>,
): Promise<RestoredBackup> {
  await OfflineState.open(instance, options.group);
  return restoreAndRewrite(options, {
    async *body(chunks, settings) {
      const version = settings.applicationVersion;
      if (version > (instance.version ?? 1)) {
        const problem = `has version ${instance.version}, but the backup has version ${version}`;
        throw new InvalidOptionError('machine', `${problem}; use the code that saved it`);
      }
      try {
        await instance.load(chunks, version);
      } catch (cause) {
        throw optionFailedError('machine', 'cannot load the backup', cause);
      }
      await instance.editOffline(editOptions.edit);
      yield* chunksOf('machine', () => instance.save(version));
    },
  });
}

/**
 * Returns `machine` and `edit`, or undefined if the caller passed the `alternative` option (`data`
 * or `transform`). Throws unless `options` uses exactly one of these two forms.
 */
function editOptionsOf<S>(options: object, alternative: string): EditedState<S> | undefined {
  const { edit, machine, store } = options as Partial<EditedState<S>>;
  const hasAlternative = Reflect.get(options, alternative) !== undefined;
  const hasMachineOrEdit = (machine ?? edit) !== undefined;
  const hasBothOrNeither = hasAlternative === hasMachineOrEdit;
  if (hasBothOrNeither)
    throw new InvalidOptionError(alternative, `pass either ${alternative}, or machine and edit`);
  if (hasAlternative) return undefined;
  if (typeof machine?.create !== 'function')
    throw new InvalidOptionError('machine', 'expected the result of defineMachine({ … })');
  if (typeof edit !== 'function') throw new InvalidOptionError('edit', 'expected a function');
  return { machine, edit, ...(store && { store }) };
}

/** Yields a copy of each chunk, because the source may reuse its buffer. */
async function* chunksOf(
  option: string,
  read: () => StateBytes | Promise<StateBytes>,
): AsyncGenerator<Uint8Array> {
  try {
    const bytes = await read();
    const isIterable = Symbol.iterator in Object(bytes) || Symbol.asyncIterator in Object(bytes);
    const chunks = bytes instanceof Uint8Array || !isIterable ? [bytes] : bytes;
    for await (const chunk of chunks) {
      if (!(chunk instanceof Uint8Array))
        throw new InvalidOptionError(option, `expected bytes (Uint8Array), got ${typeof chunk}`);
      yield new Uint8Array(chunk);
    }
  } catch (cause) {
    throw optionFailedError(option, 'threw', cause);
  }
}

const optionFailedError = (option: string, problem: string, cause: unknown): Error =>
  isRslError(cause)
    ? cause
    : new InvalidOptionError(option, `${problem}: ${messageOf(cause)}`, { cause });

/** Does what a new group's first slot does, which runs the migrations of a state on disk. */
function startOwnRelease(
  { releases }: StateMachine,
  slot: Pick<Batch, 'slot' | 'timeMs' | 'version'>,
): void {
  const memoryBytesMax = defaultMemoryBytesMax;
  const context = { ...slot, memoryBytesMax, live: false, requestSnapshot() {} };
  const failure = releases?.switchTo(releases.own, context);
  if (failure !== undefined) throw new InvalidOptionError('machine', failure);
}
