/** `testMachine`: runs a machine in a unit test, without a cluster. */
import {
  type CallOptions,
  defaultLimits,
  InvalidOptionError,
  RslError,
  type SessionId,
} from '@rsl/core';
import {
  abortedError,
  checkInteger,
  checkOptionNames,
  commandTooLargeError,
  type OptionNames,
  systemClock,
} from '@rsl/core/protocol';
import { callsByName } from '../definition/calls.ts';
import type { Machine, State } from '../define-machine.ts';
import type { Invocation, QueryCallOptions } from '../definition/definition.ts';
import { type Subscriber, Watchers } from '../definition/watchers.ts';
import { checkEffectHandlers } from '../effects/effect-runner.ts';
import type { EffectHandlers } from '../definition/effect.ts';
import { createSetAside, type FailedWorkReplica, type SetAside } from '../execution/failed-work.ts';
import {
  encodeReport,
  FollowUp,
  type Update,
  updateKinds,
  updatesPerReportMax,
} from '../work/work-commands.ts';
import { effectIdsOf, isSetAside, payloadOf, type WorkItem } from '../work/work-item.ts';
import type { TestMachine, TestMachineOptions, TestTimer } from './api.ts';
import { withModuleChecks } from './module-checks.ts';
import { SlotExecutor, type TestBackup } from './slot-executor.ts';

type Calls = Record<string, (args: unknown, options?: QueryCallOptions) => Promise<unknown>>;

const optionNames: OptionNames<TestMachineOptions> = {
  timeMs: true,
  edit: true,
  store: true,
};
const defaultTimeMs = Date.UTC(2030, 0, 1);
/** The latest time that a `Date` can hold. */
const timeMsMax = 8.64e15;

/**
 * Starts a machine for a unit test. It runs the code that a node runs, including the schemas, the
 * encoding of values and the timers, but uses no timers, files or ports. The same
 * calls always have the same results, including `context.random` and the IDs of effects. See
 * docs/guide/testing.md.
 *
 * Rejects with RSL_INVALID_OPTION, or with the error of a machine that fails to start. Only a
 * state on disk needs to be closed.
 */
export function testMachine<M extends Machine>(
  machine: M,
  options?: TestMachineOptions<State<M>>,
): Promise<TestMachine<M>>;
export async function testMachine(
  machine: Machine,
  options: TestMachineOptions = {},
): Promise<unknown> {
  return testMachineFrom(machine, options, /* backup */ undefined);
}

/** Like `testMachine`, but starts from `backup` if there is one. @rsl/node reads the file. */
export async function testMachineFrom(
  machine: Machine,
  options: TestMachineOptions,
  backup: TestBackup | undefined,
): Promise<unknown> {
  checkArguments(machine, options);
  if (backup !== undefined && options.timeMs !== undefined)
    throw new InvalidOptionError('timeMs', 'comes from the backup; remove it, and use advanceTime');
  const tested = new TestedMachine(withModuleChecks(machine), options, backup?.group ?? 'test');
  await tested.start(backup);
  return tested;
}

function checkArguments(machine: Machine, options: TestMachineOptions): void {
  if (typeof machine?.create !== 'function')
    throw new InvalidOptionError('machine', 'expected the result of defineMachine({ … })');
  if (Reflect.get(Object(options), 'backup') !== undefined)
    throw new InvalidOptionError('backup', 'needs the testMachine of @rsl/node; import that one');
  checkOptionNames(options, optionNames);
  if (options.timeMs !== undefined) checkInteger('timeMs', options.timeMs, 0, timeMsMax);
  if (options.edit !== undefined && typeof options.edit !== 'function')
    throw new InvalidOptionError('edit', `expected a function, got ${typeof options.edit}`);
}

class TestedMachine {
  readonly commands: object;
  readonly queries: object;
  readonly watch: object;
  readonly setAside: SetAside;
  readonly #definition: Machine;
  readonly #options: TestMachineOptions;
  readonly #idOf: (effect: WorkItem) => string;
  readonly #openSessions = new Set<SessionId>();
  readonly #closed = new AbortController();
  /** The encoded query of each watch that has started. */
  readonly #watched = new Map<Subscriber, Uint8Array>();
  readonly #watchers = new Watchers({
    subscribe: (query, subscriber) => {
      this.#ready();
      subscriber.onResult(this.#resultOf(query));
      this.#watched.set(subscriber, query);
      return () => void this.#watched.delete(subscriber);
    },
    encodeQuery: (call) => this.#executor.machine.codec.encodeQuery(call as Invocation),
    decodeResult: (result) => this.#executor.machine.codec.decodeQueryResult(result),
    clock: systemClock,
  });
  #executor: SlotExecutor;
  #restarting: Promise<void> | undefined;
  /** Set if a restart has failed after it closed the previous instance. */
  #restartFailure: { readonly error: unknown } | undefined;

  constructor(definition: Machine, options: TestMachineOptions, group: string) {
    this.#idOf = effectIdsOf(group);
    this.#definition = definition;
    this.#options = options;
    this.#executor = this.#createExecutor(options.timeMs ?? defaultTimeMs);
    this.commands = this.#commandsIn(undefined);
    const replica: FailedWorkReplica = {
      limits: defaultLimits,
      barrier: async () => this.#ready().slot,
      confirm: () => undefined,
      proposeMany: ([command], listener) =>
        listener.result(0, this.#ready().execute({ command: command as Uint8Array }).bytes),
    };
    const names = Object.keys(this.#executor.machine.queries(replica));
    this.queries = callsByName(names, (call, callOptions) => this.#query(call, callOptions));
    this.watch = callsByName(names, (call, given) => this.#watchers.open(call, given), 'watch');
    this.setAside = createSetAside(replica, () => this.#executor.machine.work);
  }

  #createExecutor(timeMs: number): SlotExecutor {
    return new SlotExecutor(this.#definition, this.#options, timeMs, () => this.#updateWatches());
  }

  async start(backup: TestBackup | undefined): Promise<void> {
    const { edit } = this.#options;
    const executor = this.#executor;
    try {
      executor.slot = (await executor.machine.open?.())?.slot ?? 0;
      if (backup === undefined) executor.start();
      else await executor.startFrom(backup);
      if (edit === undefined) return;
      await executor.machine.editOffline(edit);
      // Continue from a snapshot, as a group that starts from an edited state does.
      await this.restart();
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  /** Throws unless the machine can take a call. */
  #ready(): SlotExecutor {
    this.#closed.signal.throwIfAborted();
    if (this.#restarting !== undefined)
      throw new RslError('RSL_CLOSED', 'the machine is restarting; await restart() first');
    if (this.#restartFailure !== undefined) throw this.#restartFailure.error;
    this.#executor.throwIfFailed();
    return this.#executor;
  }

  get state(): unknown {
    return this.#executor.machine.state;
  }

  // ---- commands, queries, watches and sessions

  #commandsIn(session: SessionId | undefined, { isFollowUp = false } = {}): object {
    const propose = async (call: Invocation, options?: CallOptions): Promise<unknown> => {
      const executor = this.#ready();
      checkCallOptions(options);
      if (session !== undefined && !this.#openSessions.has(session))
        throw new RslError('RSL_SESSION_EXPIRED', 'the session has ended; open a new one');
      const { codec } = executor.machine;
      const command = codec.encodeCommand(isFollowUp ? new FollowUp(call) : call);
      const { commandBytesMax } = defaultLimits;
      if (command.length > commandBytesMax)
        throw commandTooLargeError(command.length, commandBytesMax);
      const result = executor.execute({ command, session });
      if (result.error !== undefined) throw result.error;
      return codec.decodeResult(result.bytes);
    };
    return this.#executor.machine.commands({ propose });
  }

  async #query(call: Invocation, options?: QueryCallOptions): Promise<unknown> {
    const executor = this.#ready();
    const barrier = async (): Promise<number> => {
      checkCallOptions(options);
      return executor.slot;
    };
    const queries = executor.machine.queries({ barrier, confirm: () => undefined }) as Calls;
    return await queries[call.name]?.(call.args, options);
  }

  /** Returns a copy, because the machine reuses the buffer for its next result. */
  #resultOf(query: Uint8Array): Uint8Array {
    return new Uint8Array(this.#executor.machine.query(query));
  }

  #updateWatches(): void {
    for (const [subscriber, query] of this.#watched) {
      try {
        subscriber.onResult(this.#resultOf(query));
      } catch (error) {
        subscriber.onError(error);
      }
    }
  }

  async openSession(): Promise<object> {
    const executor = this.#ready();
    executor.execute({});
    const id: SessionId = `${executor.slot}.0`;
    this.#openSessions.add(id);
    const close = async (): Promise<void> => {
      if (!this.#openSessions.has(id) || this.#closed.signal.aborted) return;
      const current = this.#ready();
      current.advanceTo(current.timeMs);
      this.#openSessions.delete(id);
      current.execute({ endedSession: id });
    };
    return { id, commands: this.#commandsIn(id), close };
  }

  // ---- time

  get timeMs(): number {
    return this.#executor.timeMs;
  }

  async advanceTime(ms: number): Promise<void> {
    checkInteger('ms', ms, 0, timeMsMax - this.timeMs);
    this.#ready().advanceTo(this.timeMs + ms);
  }

  async resetTime(timeMs: number): Promise<void> {
    const executor = this.#ready();
    const previousTimeMs = executor.timeMs;
    checkInteger('timeMs', timeMs, 0, previousTimeMs - 1);
    executor.timeMs = timeMs;
    executor.execute({ previousTimeMs });
  }

  // ---- timers and effects

  #pending(kind: WorkItem['kind']): WorkItem[] {
    const { items } = this.#executor.machine.work;
    return [...items.values()].filter((item) => item.kind === kind && !isSetAside(item));
  }

  get timers(): TestTimer[] {
    return this.#pending('timer')
      .map((item) => ({
        id: item.id,
        name: item.name,
        args: payloadOf(item),
        dueAtMs: item.dueAtMs,
      }))
      .sort((a, b) => a.dueAtMs - b.dueAtMs);
  }

  get effects(): object[] {
    return this.#pending('effect').map((effect) => ({
      name: effect.name,
      payload: payloadOf(effect),
      id: this.#idOf(effect),
    }));
  }

  async runEffects(handlers: EffectHandlers<Record<string, unknown>>): Promise<void> {
    this.#ready();
    checkEffectHandlers(this.#definition.effects, handlers);
    const errors: unknown[] = [];
    const commands = this.#commandsIn(undefined, { isFollowUp: true });
    for (const effect of this.#pending('effect')) {
      const { id, name, status, timeMs: recordedAtMs } = effect;
      if (!this.#executor.machine.work.items.has(id)) continue;
      const attempt = status.started + 1;
      const { signal } = this.#closed;
      const context = { id: this.#idOf(effect), attempt, recordedAtMs, signal, commands };
      let outcome: number = updateKinds.succeeded;
      try {
        await handlers[name]?.(payloadOf(effect), context);
      } catch (error) {
        errors.push(error);
        outcome = updateKinds.failed;
      }
      this.#report([[outcome, id, attempt]]);
    }
    if (errors.length > 0) throw errors[0];
  }

  async completeEffects(effects?: readonly { readonly id: string }[]): Promise<void> {
    if (effects !== undefined && !Array.isArray(effects))
      throw new InvalidOptionError('effects', 'expected an array of items from `effects`');
    const ids = new Map(this.#pending('effect').map((effect) => [this.#idOf(effect), effect.id]));
    const chosen = effects?.map((effect, i) => {
      const id = ids.get(effect?.id);
      if (id !== undefined) return id;
      throw new InvalidOptionError(`effects.${i}`, 'is not pending; pass an item from `effects`');
    });
    this.#report((chosen ?? [...ids.values()]).map((id) => [updateKinds.succeeded, id, 0]));
  }

  #report(updates: readonly Update[]): void {
    const executor = this.#ready();
    for (let i = 0; i < updates.length; i += updatesPerReportMax)
      executor.execute({ command: encodeReport(updates.slice(i, i + updatesPerReportMax)) });
  }

  // ---- lifecycle

  async restart(): Promise<void> {
    this.#restarting = this.#restart(this.#ready());
    try {
      await this.#restarting;
    } finally {
      this.#restarting = undefined;
    }
  }

  async #restart({ machine: previous, memoryBytesMax, slot, timeMs }: SlotExecutor): Promise<void> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of previous.save(previous.version)) chunks.push(chunk);
    try {
      await previous.close?.();
      this.#executor = this.#createExecutor(timeMs);
      this.#executor.slot = slot;
      this.#executor.memoryBytesMax = memoryBytesMax;
      await this.#executor.machine.open?.();
      await this.#executor.machine.load(replay(chunks));
    } catch (error) {
      this.#restartFailure = { error };
      throw error;
    }
  }

  async close(): Promise<void> {
    this.#closed.abort(new RslError('RSL_CLOSED', 'the test machine is closed; start a new one'));
    this.#watchers.close();
    await Promise.allSettled([this.#restarting]);
    await this.#executor.machine.close?.();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}

/** Nothing waits, so a timeout never expires. It is checked only because a node checks it. */
function checkCallOptions({ signal, timeoutMs }: CallOptions = {}): void {
  if (timeoutMs !== undefined) checkInteger('timeoutMs', timeoutMs, 1, 2 ** 31 - 1);
  if (signal?.aborted === true) throw abortedError(signal.reason);
}

async function* replay(chunks: readonly Uint8Array[]): AsyncIterable<Uint8Array> {
  yield* chunks;
}
