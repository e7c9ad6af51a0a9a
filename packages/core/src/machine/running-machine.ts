/** Runs a machine's definition as the byte-level `StateMachine` of one replica. */
import type { Replica } from '../api.ts';
import { ApplicationError, QueryFailedError, VersionNotActiveError } from '../errors/errors.ts';
import { checkInteger } from '../options.ts';
import type { Slot } from '../paxos/slot.ts';
import type { Batch, BatchResults, SlotContext } from '../ports/state-machine.ts';
import type { SessionId } from '../sessions/session-key.ts';
import { type ClassTable, UnknownClassError } from '../values/class-table.ts';
import { saveState, StateLoader } from '../values/state-codec.ts';
import { copyValue } from '../values/value-codec.ts';
import { callsByName } from './calls.ts';
import { pushApplicationError, pushException, pushUnreadable } from './command-errors.ts';
import { ExecutionContext } from './context.ts';
import type { MachineInstance } from './define-machine.ts';
import type { AnyDefinition, CommandContext, QueryCallOptions } from './definition.ts';
import { HandlerTable } from './handler-table.ts';
import {
  applicationErrorOf,
  type Invocation,
  MachineCodec,
  resultKinds,
  viewOf,
} from './machine-codec.ts';

const emptyBytes = new Uint8Array(0);

export class RunningMachine implements MachineInstance {
  readonly version: number;
  readonly codec: MachineCodec;
  /** Defined only if the definition has it, because it tells the replica where the state is. */
  declare readonly open?: () => Promise<Slot>;
  readonly #definition: AnyDefinition;
  readonly #classes: ClassTable;
  readonly #commands: HandlerTable;
  readonly #queries: HandlerTable;
  #state: unknown;
  /** The application version whose migration the state has had. */
  #stateVersion = 1;
  /** The last slot that the machine has seen, and the number of hooks that have run in it. */
  #slot: Slot = 0;
  #hookCount = 0;

  constructor(definition: AnyDefinition, classes: ClassTable) {
    this.#definition = definition;
    this.#classes = classes;
    this.version = definition.version ?? 1;
    this.#commands = new HandlerTable(definition, 'command');
    this.#queries = new HandlerTable(definition, 'query');
    this.codec = new MachineCodec(classes, this.#commands);
    this.#state = definition.state();
    if (definition.open !== undefined) this.open = () => this.#open();
    // An initial state that cannot be saved must fail now, not at the first snapshot.
    if (definition.save === undefined) for (const _ of this.save());
  }

  get state(): unknown {
    return this.#state;
  }

  async #open(): Promise<Slot> {
    const { slot = Number.NaN, version = Number.NaN } = {
      ...(await this.#definition.open?.(this.#state)),
    };
    checkInteger('open().slot', slot, 0, Number.MAX_SAFE_INTEGER);
    checkInteger('open().version', version, 1, this.version);
    this.#stateVersion = version;
    this.#slot = slot;
    return slot;
  }

  // ---- commands

  commands(proposer: Pick<Replica<Invocation, unknown>, 'propose'>): object {
    return callsByName(this.#commands.names, (call, options) => proposer.propose(call, options));
  }

  commandVersion(bytes: Uint8Array, start: number, end: number): number | undefined {
    return this.#commands.findEncoded(bytes, start, end)?.version;
  }

  execute(batch: Batch, results: BatchResults): void {
    const definition = this.#definition;
    this.#migrate(batch);
    definition.beginSlot?.(this.#state, this.#hookContext(batch));
    const view = viewOf(batch.bytes);
    for (let i = 0, count = batch.count; i < count; i += 1)
      this.#executeCommand(batch, view, i, results);
    definition.endSlot?.(this.#state, this.#hookContext(batch));
  }

  #migrate(slot: SlotContext): void {
    while (this.#stateVersion < slot.version) {
      this.#stateVersion += 1;
      this.#definition.migrate?.[this.#stateVersion]?.(this.#state, this.#hookContext(slot));
    }
    this.#enter(slot);
  }

  #enter({ slot }: SlotContext): void {
    if (slot !== this.#slot) this.#hookCount = 0;
    this.#slot = slot;
  }

  #hookContext(slot: SlotContext): CommandContext {
    this.#enter(slot);
    this.#hookCount += 1;
    return new ExecutionContext(slot, -this.#hookCount);
  }

  #executeCommand(batch: Batch, view: Uint8Array, i: number, results: BatchResults): void {
    let call: Invocation;
    try {
      call = this.codec.decodeCall(view, batch.start(i), batch.end(i));
    } catch (exception) {
      if (exception instanceof UnknownClassError) throw otherCodeError(exception.message);
      return pushUnreadable(exception, this.codec, results);
    }
    const handler = this.#commands.find(call.name);
    if (handler === undefined) throw otherCodeError(`no command is named ${call.name}`);
    let result: unknown;
    try {
      result = handler.run(
        this.#state,
        call.args,
        new ExecutionContext(batch, i, batch.session(i)),
      );
      if (typeof result === 'object') rejectPromise(result, call.name);
    } catch (exception) {
      if (pushApplicationError(exception, i, this.codec, results)) return;
      if (this.#definition.onException === 'stop') throw exception;
      return pushException(exception, batch.slot, this.codec, results);
    }
    // A result that cannot be encoded is not recorded as an error: other replicas may not try.
    const isWanted = results.isWanted(i);
    results.push(isWanted ? this.codec.encodeResult(resultKinds.value, result) : emptyBytes);
  }

  wakeAtMs(): number | undefined {
    return this.#definition.wakeAtMs?.(this.#state);
  }

  sessionEnded(session: SessionId, slot: SlotContext): void {
    this.#definition.sessionEnded?.(this.#state, session, this.#hookContext(slot));
  }

  timeReset(previousTimeMs: number, slot: SlotContext): void {
    this.#migrate(slot);
    this.#definition.timeReset?.(this.#state, previousTimeMs, this.#hookContext(slot));
  }

  // ---- queries

  queries(replica: Pick<Replica, 'barrier'>): object {
    const invoke = async ({ name, args }: Invocation, options: QueryCallOptions = {}) => {
      const { consistency = 'linearizable', ...callOptions } = options;
      const call = { name, args: copyValue(args, 'args', this.#classes) };
      await replica.barrier(consistency, callOptions);
      // The caller gets a copy, so that it can neither change the state nor see it change.
      return copyValue(this.#runQuery(call), 'result', this.#classes);
    };
    return callsByName(this.#queries.names, invoke);
  }

  query(bytes: Uint8Array): Uint8Array {
    const call = this.codec.decodeCommand(bytes);
    try {
      return this.codec.encodeResult(resultKinds.value, this.#runQuery(call));
    } catch (error) {
      const fields = applicationErrorOf(error);
      if (fields === undefined) throw error;
      return this.codec.encodeResult(resultKinds.applicationError, fields);
    }
  }

  #runQuery({ name, args }: Invocation): unknown {
    const { run, version } = this.#queries.get(name);
    if (version > this.#stateVersion) {
      throw new VersionNotActiveError(
        `the query ${name} needs application version ${version}, but the group runs version ` +
          `${this.#stateVersion}; retry once every voter has been upgraded`,
      );
    }
    try {
      const result = (run as (state: unknown, args: unknown) => unknown)(this.#state, args);
      rejectPromise(result, name);
      return result;
    } catch (cause) {
      const fields = applicationErrorOf(cause);
      if (fields === undefined)
        throw new QueryFailedError(`the query ${name} threw ${String(cause)}`, { cause });
      const data = copyValue(fields.data, 'error.data', this.#classes);
      throw new ApplicationError(fields.code, fields.message, data);
    }
  }

  // ---- snapshots

  save(): Iterable<Uint8Array> {
    const { save } = this.#definition;
    const state = save === undefined ? this.#state : { slot: this.#slot, saved: save(this.#state) };
    return saveState({ state, version: this.#stateVersion }, this.#classes);
  }

  async load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const loader = new StateLoader(this.#classes);
    for await (const chunk of chunks) loader.add(chunk);
    const { state, version } = loader.end();
    const { load } = this.#definition;
    if (load === undefined) this.#state = state;
    else {
      const { slot, saved } = state as { slot: Slot; saved: never };
      load(this.#state, saved, { slot, version });
      this.#slot = slot;
    }
    this.#stateVersion = version;
  }
}

/**
 * The replica that proposed the command knew it, so this replica runs different code. Failing the
 * command here would silently drop a write that may have been acknowledged.
 */
const otherCodeError = (reason: string): Error =>
  new Error(
    `the log holds a command that this code cannot execute (${reason}). Run the code that defines ` +
      'it. A new command needs `version` and `introducedIn`, and an old one must stay defined',
  );

function rejectPromise(result: unknown, name: string): void {
  if (!(result instanceof Promise)) return;
  // An unhandled rejection would end the process of every replica.
  result.catch(() => {});
  throw new TypeError(`${name} returned a promise, but a handler must be synchronous`);
}
