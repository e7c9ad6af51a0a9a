/**
 * Checks a machine from `defineMachine` during one simulation. A *step* executes one slot's
 * commands or calls one hook. The checker records the outcome on the first replica that runs a
 * step, and requires the same outcome on every other replica. A failed check throws a `Finding`.
 */
import { InvalidOptionError, isRslError, type Slot, type StoredPosition } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import type { Machine, MachineInstance } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import { withNewEvaluation, withReleases } from '../releases.ts';
import { Finding, show, showError } from './failure.ts';
import { generateQuery, type GeneratorInput } from './generators.ts';
import type { AnyMachine, AnyOptions } from './options.ts';
import { SavedState, snapshotFailureFinding } from './saved-state.ts';
import {
  checkResult,
  decodeCall,
  exceptionFinding,
  isCall,
  type Result,
  runStep,
  showEncodedCall,
  showResult,
  type Step,
} from './step.ts';

/** An instance of the machine under test. A replica gets a new instance at every start. */
export interface InstanceUnderTest {
  readonly instance: MachineInstance;
  readonly replica: number;
  /** True if the state comes from a snapshot. */
  readonly isRestored: boolean;
  /** True if the state is that of the machine under test, and not of the previous release. */
  readonly isUpToDate: boolean;
}

/** A value, and the replica that produced it. */
interface Observed<T> {
  readonly value: T;
  readonly replica: number;
  readonly isRestored: boolean;
}

export interface StepRecord {
  readonly step: Step;
  results?: Observed<readonly Result[]>;
  /** Covers the writes, results, effects and timers of the slot that this step ends. */
  slotChecksum?: Observed<number>;
  state?: Observed<SavedState>;
  /** True if every replica compares its state after this step. */
  comparesState?: boolean;
  query?: { readonly call: Uint8Array; readonly answer: Observed<Uint8Array> };
}

/**
 * How many bytes of state to compare per slot on average. Larger states are compared less often.
 */
const comparedBytesPerSlot = 1_024;
/** The percentage of slots after which a random query is run. */
const queryPercent = 50;
const shownCommandsMax = 10;

export class MachineChecker {
  readonly options: AnyOptions;
  readonly machine: AnyMachine;
  readonly #random: SeededRandom;
  /** The steps in execution order, keyed by slot and by the step's number within that slot. */
  readonly #records = new Map<string, StepRecord>();
  /**
   * States are compared only while this is positive. Each slot adds `comparedBytesPerSlot`, and
   * each compared slot subtracts the size of the state.
   */
  #comparisonBudgetBytes = 64 * comparedBytesPerSlot;
  /** Reading `instance.state` copies all of it, so generators share a copy until the next step. */
  readonly #states = new WeakMap<MachineInstance, unknown>();
  /** The instances that have a `close` method. A simulated crash does not call it. */
  readonly #openInstances: MachineInstance[] = [];
  queryCount = 0;

  constructor(machine: AnyMachine, options: AnyOptions, random: SeededRandom) {
    this.machine = machine;
    this.options = options;
    this.#random = random;
  }

  /** Without `deployed`, returns an instance of the machine under test that can run any release. */
  createInstance(deployed?: Machine): MachineInstance {
    const { previous, store } = this.options;
    const pair = previous && { previous: previous.machine, next: this.machine };
    const machine =
      deployed ?? (pair && withReleases(pair, 'next', new Set(['previous', 'failing'])));
    try {
      const instance = (machine ?? withNewEvaluation(this.machine)).create(
        withInternalOptions({ comparesWholeSaves: true, ...(store && { store }) }),
      );
      if (instance.close !== undefined) this.#openInstances.push(instance);
      return instance;
    } catch (cause) {
      if (isRslError(cause, 'RSL_UNSUPPORTED_VALUE')) throw snapshotFailureFinding(cause);
      if (cause instanceof InvalidOptionError && cause.option.startsWith('store')) throw cause;
      throw exceptionFinding('Creating the initial state', cause, 'No replica can start.');
    }
  }

  /** Runs `use`, and then closes all instances. A failure to close does not hide another error. */
  async closeInstancesAfter<T>(use: () => T | Promise<T>): Promise<T> {
    let closings: Promise<void>[] = [];
    let result: T;
    try {
      result = await use();
    } finally {
      closings = this.#openInstances.splice(0).map(async (instance) => instance.close?.());
      await Promise.allSettled(closings);
    }
    await Promise.all(closings);
    return result;
  }

  inputOf(instance: MachineInstance, machine: Machine = this.machine): GeneratorInput {
    const state = this.#states.get(instance) ?? instance.state;
    this.#states.set(instance, state);
    return { machine, state };
  }

  /** Runs and checks a step on one replica. Returns the step's record and results. */
  runAndCheckStep(subject: InstanceUnderTest, key: string, step: Step): [StepRecord, Result[]] {
    const record = this.#records.get(key) ?? { step };
    const isFirstRun = record.results === undefined;
    this.#records.set(key, record);
    this.#states.delete(subject.instance);
    const results = runStep(step, subject.instance);
    this.#compareResults(subject, record, results);
    // Check the state only at the end of a slot, because queries and snapshots see it only then.
    if (step.hook === 'endSlot') this.#checkSlot(subject, record, isFirstRun);
    return [record, results];
  }

  #checkSlot(subject: InstanceUnderTest, record: StepRecord, isFirstRun: boolean): void {
    if (isFirstRun) {
      this.#comparisonBudgetBytes += comparedBytesPerSlot;
      record.comparesState = this.#comparisonBudgetBytes > 0;
    }
    const saved =
      record.comparesState === true ? this.saveAndCompareState(subject, record) : undefined;
    if (isFirstRun) this.#comparisonBudgetBytes -= saved?.byteLength ?? 0;
    this.#compareSlotChecksum(subject, record);
    if (!subject.isUpToDate) return;
    const when = `after slot ${record.step.context.slot}`;
    // The invariant gets a copy of a state in memory, but it could change a store.
    const isStore = subject.instance.open !== undefined;
    this.#checkInvariant(subject, when, isFirstRun && isStore ? saved : undefined);
    if (isFirstRun) this.#recordQuery(subject, record);
    else this.#repeatQuery(subject, record);
  }

  #compareResults(
    subject: InstanceUnderTest,
    record: StepRecord,
    results: readonly Result[],
  ): void {
    const { instance } = subject;
    const isFirstRun = record.results === undefined;
    const first = (record.results ??= observe(subject, results));
    for (const [i, { bytes }] of results.entries()) {
      const call = record.step.commands[i];
      if (call === undefined || !isCall(call)) continue;
      if (isFirstRun) checkResult(instance, call, bytes);
      else
        this.#compareCallResult(
          subject,
          record,
          call,
          { ...first, value: first.value[i]?.bytes },
          bytes,
        );
    }
  }

  #compareCallResult(
    subject: InstanceUnderTest,
    record: StepRecord,
    call: Uint8Array,
    first: Observed<Uint8Array | undefined>,
    result: Uint8Array,
  ): void {
    const { instance } = subject;
    const { value: expected = new Uint8Array(0) } = first;
    if (Buffer.compare(expected, result) === 0) return;
    throw this.#mismatchFinding(subject, record, first, ([onFirst, onThis]) => {
      const [value, other] = [expected, result].map((bytes) => showResult(instance, bytes));
      const source = showEncodedCall(instance, call);
      return `the result of ${source} is ${value} ${onFirst}, but ${other} ${onThis}`;
    });
  }

  /**
   * Saves and returns the state of a replica whose latest step is `record`. Checks that it equals
   * the state that other replicas had after that step.
   */
  saveAndCompareState(subject: InstanceUnderTest, record: StepRecord): SavedState {
    const saved = SavedState.of(subject.instance);
    const first = (record.state ??= observe(subject, saved));
    if (first.value.equals(saved)) return saved;
    throw this.#mismatchFinding(subject, record, first, (labels) =>
      first.value.describeDifference(saved, labels),
    );
  }

  /** Finds a difference before the replicas do, because their checksums cannot say where it is. */
  #compareSlotChecksum(subject: InstanceUnderTest, record: StepRecord): void {
    const { slotChecksum } = subject.instance.releases;
    const first = (record.slotChecksum ??= observe(subject, slotChecksum));
    if (first.value === slotChecksum) return;
    throw this.#mismatchFinding(subject, record, first, ([onFirst, onThis]) => {
      const problem = `the writes ${onFirst} differ from those ${onThis}`;
      // The first replica has moved on, so a replay stands in for its state.
      const replayed = this.#replay(record)?.state;
      const state = SavedState.of(subject.instance);
      if (replayed === undefined || replayed.equals(state)) return problem;
      return `${problem}: ${replayed.describeDifference(state, ['in a replay', onThis])}`;
    });
  }

  /** Runs the user's invariant. If `before` is given, also checks that the state did not change. */
  #checkInvariant(
    { instance, replica }: InstanceUnderTest,
    when: string,
    before?: SavedState,
  ): void {
    // Renamed because the production build must contain no call to `invariant`, which is also the
    // name of a development-only assertion.
    const { invariant: checkState } = this.options;
    if (checkState === undefined) return;
    const prefix = `The invariant failed on replica ${replica} ${when}`;
    const { state } = instance;
    let verdict: unknown;
    try {
      verdict = checkState(state);
    } catch (cause) {
      throw new Finding('invariant', `${prefix}: ${showError(cause)}`, { cause });
    }
    if (verdict === false)
      throw new Finding('invariant', `${prefix}: it returned false for ${show(instance.state)}`);
    if (verdict instanceof Promise) {
      verdict.catch(() => {});
      throw new Finding('test', 'The invariant returned a promise, but it must be synchronous.');
    }
    const change = describeChange(instance, before);
    if (change !== undefined)
      throw new Finding('test', `The invariant changed the state: ${change}. It may only read.`);
  }

  #recordQuery(subject: InstanceUnderTest, record: StepRecord): void {
    const { instance } = subject;
    const { query } = this.options;
    if (query === undefined || !this.#random.chance(queryPercent)) return;
    const call = generateQuery(query, this.#random, this.inputOf(instance));
    const answer = runQuery(instance, call);
    checkResult(instance, call, answer);
    record.query = { call, answer: observe(subject, answer) };
    this.queryCount += 1;
  }

  #repeatQuery(subject: InstanceUnderTest, record: StepRecord): void {
    if (record.query === undefined) return;
    const { answer, call } = record.query;
    this.#compareCallResult(subject, record, call, answer, runQuery(subject.instance, call));
  }

  /** Checks that a replica's state equals `loaded`, the snapshot that it has just restored. */
  checkRestore(subject: InstanceUnderTest, loaded: SavedState): void {
    this.#states.delete(subject.instance);
    const restored = SavedState.of(subject.instance);
    if (!restored.equals(loaded)) {
      const difference = loaded.describeDifference(restored, ['in the snapshot', 'once restored']);
      throw new Finding('snapshot', `The state does not survive a snapshot: ${difference}.`);
    }
  }

  checkRestoredInvariant(subject: InstanceUnderTest): void {
    if (!subject.isUpToDate) return;
    try {
      this.#checkInvariant(subject, 'after it restored a snapshot');
    } catch (error) {
      const { cause, message } = error as Finding;
      const advice = 'It held before the save, so the state does not survive a snapshot.';
      throw new Finding('snapshot', `${message}\n${advice}`, { cause });
    }
  }

  /** Returns the last slot after which a replica had this state. */
  slotOf(saved: SavedState): Slot | undefined {
    const records = [...this.#records.values()];
    return records.findLast(({ state }) => state?.value.equals(saved))?.step.context.slot;
  }

  /** Returns a `Finding` that attributes a mismatch to a snapshot or to nondeterminism. */
  #mismatchFinding(
    subject: InstanceUnderTest,
    record: StepRecord,
    first: Observed<unknown>,
    describe: (labels: readonly [string, string]) => string,
  ): Finding {
    const { slot } = record.step.context;
    const onFirst = labelOf(first);
    const onThis = labelOf(subject) + (subject.replica === first.replica ? ' after a restart' : '');
    const difference = `at slot ${slot}, ${describe([onFirst, onThis])}`;
    if ((first.isRestored || subject.isRestored) && this.#isRepeatable(record))
      return new Finding(
        'snapshot',
        `The state does not survive a snapshot: ${difference}.\n${snapshotAdvice}`,
      );
    return new Finding(
      'nondeterminism',
      `The machine is not deterministic: ${difference}.\n${determinismAdvice}`,
    );
  }

  /**
   * Tests whether the machine is deterministic when no snapshot is involved. Replays all steps
   * through `last` on two new instances, and returns true if they behave identically.
   */
  #isRepeatable(last: StepRecord): boolean {
    const [one, other] = [this.#replay(last), this.#replay(last)];
    return one !== undefined && one.checksum === other?.checksum;
  }

  /**
   * Runs all steps through `last` on a new instance. Returns its state, and a checksum of all that
   * it has produced. Returns undefined if a step throws, which it did not do in its first run.
   */
  #replay(last: StepRecord): { readonly state: SavedState; readonly checksum: number } | undefined {
    try {
      const instance = this.createInstance();
      // A replay cannot wait. If the steps need asynchronous work of `open`, they throw.
      instance.open?.().catch(() => {});
      const output = new SavedState();
      instance.releases.activate(undefined);
      for (const record of this.#records.values()) {
        for (const { bytes } of runStep(record.step, instance)) output.add(bytes);
        if (record.query !== undefined) output.add(runQuery(instance, record.query.call));
        if (record === last) break;
      }
      if (last.step.hook !== 'endSlot') instance.endSlot?.(last.step.context);
      const state = SavedState.of(instance);
      output.add(Buffer.from(String(state.checksum)));
      return { state, checksum: output.checksum };
    } catch {
      return undefined;
    }
  }

  /** Yields the name of every executed command, and the code of its error if it failed. */
  *outcomes(instance: MachineInstance): Generator<[name: string, errorCode: string | undefined]> {
    for (const { step, results } of this.#records.values())
      for (const [i, { errorCode }] of results?.value.entries() ?? []) {
        const command = step.commands[i];
        if (command !== undefined && isCall(command))
          yield [decodeCall(instance, command).name, errorCode];
      }
  }

  /** Describes the most recent commands and hooks up to slot `through`, one per line. */
  lastCommands(instance: MachineInstance, through: Slot = Infinity): string[] {
    const lines: string[] = [];
    for (const { step, results } of [...this.#records.values()].reverse()) {
      const { slot } = step.context;
      if (slot > through) continue;
      if (lines.length >= shownCommandsMax) break;
      const calls = step.commands.map((call, i) => {
        if (!isCall(call)) return '(side effects completed)';
        const result = results?.value[i];
        const text = showEncodedCall(instance, call);
        return result === undefined ? text : `${text} → ${showResult(instance, result.bytes)}`;
      });
      const texts = step.hook === undefined || step.hook === 'endSlot' ? calls : [`(${step.hook})`];
      lines.unshift(...texts.map((text) => `slot ${slot}: ${text}`));
    }
    return lines;
  }
}

const determinismAdvice =
  'Handlers and hooks may depend only on the state, their argument and their context. Look for a ' +
  'variable outside the state (in a module or a closure), an object that replicas share, a clock ' +
  'or random source other than context.now and context.random, an order that comes from outside ' +
  'the state, and an object of the state that a handler keeps for a later call.';

const snapshotAdvice =
  'Replicas that execute all commands from the start agree, so a snapshot lacks something that ' +
  'the machine uses. Look for a field that `save` or `load` omits, and a variable or WeakMap ' +
  'outside the state.';

function observe<T>({ isRestored, replica }: InstanceUnderTest, value: T): Observed<T> {
  return { value, replica, isRestored };
}

const labelOf = ({
  isRestored,
  replica,
}: Pick<InstanceUnderTest, 'isRestored' | 'replica'>): string =>
  `on replica ${replica}${isRestored ? ' (restored from a snapshot)' : ''}`;

function describeChange(instance: MachineInstance, before?: SavedState): string | undefined {
  if (before === undefined) return undefined;
  const after = SavedState.of(instance);
  return before.equals(after) ? undefined : before.describeDifference(after, ['before', 'after']);
}

/** Opens the store of a state on disk. Throws a `Finding` unless the store is empty. */
export async function openEmptyStore(instance: MachineInstance): Promise<StoredPosition> {
  let position: StoredPosition;
  try {
    position = (await instance.open?.()) as StoredPosition;
  } catch (exception) {
    throw exceptionFinding('open', exception, 'No replica can start.');
  }
  if (position.slot === 0) return position;
  throw new Finding(
    'test',
    `\`open\` returned slot ${position.slot}, but the simulator cannot crash real storage. ` +
      'Pass a `store` that creates an empty store, such as a database in memory.',
  );
}

function runQuery(instance: MachineInstance, call: Uint8Array): Uint8Array {
  try {
    return new Uint8Array(instance.query?.(call) as Uint8Array);
  } catch (error) {
    const cause = error instanceof Error ? (error.cause ?? error) : error;
    const source = `The query ${showEncodedCall(instance, call)}`;
    throw exceptionFinding(source, cause, 'To reject a query, throw an ApplicationError.');
  }
}
