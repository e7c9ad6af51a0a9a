/** Checks the code of one running machine against its group and its history; see `Release`. */
import {
  type Batch,
  type GroupSettings,
  type Heap,
  type Manifest,
  type RehearsalContext,
  type Release,
  RslError,
  type Slot,
  type StateMachine,
  StateMachineFailedError,
} from '@rsl/core';
import { messageOf } from '@rsl/core/protocol';
import type { AnyDefinition } from '../definition.ts';
import type { HandlerTable } from '../handler-table.ts';
import { type PendingWork, sessionHook } from '../work/pending-work.ts';
import { ActiveFeatures } from './active-features.ts';
import { DefinitionManifest, incompatible, offlineContext, upgradeGuide } from './manifest.ts';

type RehearsalCopy = StateMachine & { readonly release: MachineRelease };

/** The machine that a release belongs to. */
export interface ReleasedMachine extends Pick<StateMachine, 'save'> {
  /** Lets `edit` change a copy of a state in memory, which then replaces the state. */
  replaceState(edit: (state: unknown) => void): void;
  readonly work: PendingWork;
  /** The application version to which the state has been migrated. */
  readonly stateVersion: number;
  /** Returns a new instance with an initial state, for which every feature is active. */
  createRehearsalCopy(): RehearsalCopy;
}

const shownSuspectsMax = 12;
const auditedCallsPerCommand = 8;
/** A rehearsal needs a second copy of the state. It may fill this much of the heap. */
const heapShareMax = 0.75;

export class MachineRelease implements Release {
  readonly #machine: ReleasedMachine;
  readonly #definition: AnyDefinition;
  readonly #commands: HandlerTable;
  readonly #own: DefinitionManifest;
  readonly active = new ActiveFeatures();
  /** The last slot in which each hook and migration ran, by its name in a manifest. */
  readonly lastSlots = new Map<string, Slot>();
  slotChecksum = 0;

  constructor(machine: ReleasedMachine, definition: AnyDefinition, commands: HandlerTable) {
    this.#machine = machine;
    this.#definition = definition;
    this.#commands = commands;
    this.#own = new DefinitionManifest(definition);
  }

  manifestAt(version: number): Manifest {
    return this.#own.at(version);
  }

  onGroupSettings({ applicationVersion, manifest }: GroupSettings): void {
    const { active } = this;
    if (manifest !== undefined) this.#own.check(manifest, applicationVersion);
    active.setManifest(manifest);
    this.#machine.work.onManifest(manifest);
    for (const name of this.#commands.names)
      this.#commands.get(name).isActive = active.has(`command ${name}`);
  }

  onBlockedFeatures(reasons: ReadonlyMap<string, string>): void {
    this.active.setBlocked(reasons);
  }

  /** Makes the initial state the one that the group started from. False until it is known. */
  tryConformInitialState(): boolean {
    const { manifest } = this.active;
    const machine = this.#machine;
    if (manifest !== undefined && this.#definition.open === undefined)
      machine.replaceState((state) => this.#own.conform(state, manifest, machine.stateVersion));
    return manifest !== undefined;
  }

  startAudits(): void {
    this.active.needsAudit = true;
    for (const name of this.#commands.names)
      this.#commands.get(name).auditsLeft = auditedCallsPerCommand;
  }

  takeAuditRequest(): boolean {
    const { needsAudit } = this.active;
    this.active.needsAudit = false;
    return needsAudit;
  }

  describeSlotsAfter(slot: Slot): string {
    const commands = this.#commands.names.map(
      (name) => [`command ${name}`, this.#commands.get(name).lastSlot] as const,
    );
    const suspects = [...commands, ...this.lastSlots]
      .filter(([, last]) => last > slot)
      .sort(([, a], [, b]) => b - a)
      .map(([name]) => (name.startsWith('migration') ? name : `the ${name}`));
    const others = suspects.splice(shownSuspectsMax);
    if (others.length > 0) suspects.push(`${others.length} others`);
    return suspects.join(', ') || 'no command or hook';
  }

  async rehearseUpgrade({ heap, logger, slot, timeMs }: RehearsalContext): Promise<void> {
    this.#checkPendingWork();
    // A second `state()` could overwrite a state on disk. A replica without slots has no data.
    if (this.#definition.open !== undefined || slot === 0) return;
    const version = this.#definition.version ?? 1;
    if (this.#machine.stateVersion === version) return;
    const copy = this.#machine.createRehearsalCopy();
    try {
      if (!(await this.#tryLoadCopy(copy, { heap, logger }))) return;
      await rehearse(copy, createEmptyBatch(slot + 1, timeMs, version));
    } finally {
      await copy.close?.();
    }
  }

  async #tryLoadCopy(
    copy: RehearsalCopy,
    { heap, logger }: Pick<RehearsalContext, 'heap' | 'logger'>,
  ): Promise<boolean> {
    const version = this.#definition.version ?? 1;
    try {
      if (!(await hasRoomForCopy(heap))) throw new Error('the heap is too small for two states');
      await copy.load(toAsync(this.#machine.save(version)), version);
      return true;
    } catch (err) {
      logger.warn({ err }, 'cannot copy the state to try the upgrade on; try it with checkUpgrade');
      return false;
    }
  }

  #checkPendingWork(): void {
    const { commands, effects = {} } = this.#definition;
    const backlogs = this.#machine.work.describe();
    const lacking = [
      ...backlogs.effects.filter(({ name }) => !Object.hasOwn(effects, name)),
      ...backlogs.timers.filter(({ name }) => !Object.hasOwn(commands, name)),
    ].find(({ name, pending }) => pending > 0 && name !== sessionHook);
    if (lacking === undefined) return;
    const kind = 'failures' in lacking ? 'effect' : 'timer';
    const { name, pending } = lacking;
    const problem = `this code lacks the ${kind} ${name}, of which ${pending} are pending`;
    throw incompatible(problem, 'keep it until none is pending; its function may do nothing');
  }
}

/** Runs what the group would run first after adopting the release of `copy`. */
async function rehearse(copy: RehearsalCopy, batch: Batch): Promise<void> {
  try {
    copy.execute(batch, { isWanted: () => false, push: () => {}, recordError: () => {} });
    copy.endSlot?.(batch);
    for await (const _discarded of copy.save(batch.version));
  } catch (error) {
    // That error's advice is for a slot that has been decided.
    const cause = error instanceof StateMachineFailedError ? error.cause : error;
    const ran = copy.release.describeSlotsAfter(0);
    const problem = `the upgrade ran ${ran} on a copy of the state, and failed`;
    const advice = 'The data is intact; correct the code, or start the previous release again';
    const message = `${problem}: ${messageOf(cause)}. ${advice}; ${upgradeGuide}`;
    throw new RslError('RSL_UPGRADE_FAILED', message, { cause });
  }
}

const createEmptyBatch = (slot: Slot, timeMs: number, version: number): Batch => ({
  ...offlineContext(slot, timeMs, version),
  count: 0,
  bytes: new Uint8Array(0),
  start: () => 0,
  end: () => 0,
  session: () => undefined,
});

async function hasRoomForCopy(heap: Heap | undefined): Promise<boolean> {
  if (heap === undefined) return true;
  const fits = (): boolean => 2 * heap.measure().oldBytes < heapShareMax * heap.sizeBytes;
  if (!fits()) await heap.collectGarbage();
  return fits();
}

async function* toAsync(chunks: ReturnType<StateMachine['save']>): AsyncIterable<Uint8Array> {
  yield* chunks;
}
