/**
 * Chooses the generator for a replica's next command, and gives it a state of the shape that it
 * expects. During an upgrade, clients of both the previous and the next release send commands.
 */
import { type Batch, isRslError, type Slot } from '@rsl/core';
import { type Invocation, type MachineInstance, machineCodec } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import { type CheckedMachine, toAsync } from './checked-machine.ts';
import { Finding, showError } from './failure.ts';
import { generateCommand } from './generators.ts';
import { type MachineChecker, openEmptyStore } from './machine-checker.ts';
import { chunksOf } from './saved-state.ts';
import { type Step, unwrap } from './step.ts';

/** Copying a state is slow, so a copy is used until it is this many slots old. */
const copyAgeSlotsMax = 10;

export class CommandSource {
  readonly #checker: MachineChecker;
  /** The last instance of the previous release that was seen. Its replica may have restarted. */
  #previous: MachineInstance | undefined;
  /** An instance of the next release, with a migrated copy of some replica's state. */
  #copy: MachineInstance | undefined;
  #nextCopySlot: Slot = 0;
  /** The number of commands that a replica refused with RSL_VERSION_NOT_ACTIVE before sending. */
  refusedCount = 0;

  constructor(checker: MachineChecker) {
    this.#checker = checker;
  }

  /** Returns a command for `target` to propose, or undefined if there is none or it is refused. */
  next(random: SeededRandom, target: CheckedMachine): Uint8Array | undefined {
    try {
      return this.#generate(random, target);
    } catch (error) {
      if (!isRslError(error, 'RSL_VERSION_NOT_ACTIVE')) throw error;
      this.refusedCount += 1;
      return undefined;
    }
  }

  #generate(random: SeededRandom, target: CheckedMachine): Uint8Array | undefined {
    const checker = this.#checker;
    const { command, previous } = checker.options;
    const { codec } = target.instance;
    if (target.isUpToDate)
      return generateCommand(command, random, checker.inputOf(target.instance), (call) =>
        codec.encodeCommand(call),
      );
    if (target.isPrevious && target.isMigrated) this.#previous = target.instance;
    const oldCommand = target.isPrevious || random.chance(50) ? previous?.command : undefined;
    const source = oldCommand === undefined ? this.#copy : this.#previous;
    if (source === undefined) return undefined;
    // The target's release may lack the command, so take the same path as a remote client's.
    const encode = (call: Invocation): Uint8Array =>
      codec.validateCommand?.(machineCodec().encodeCommand(call)) as Uint8Array;
    return generateCommand(oldCommand ?? command, random, checker.inputOf(source), encode);
  }

  /** Migrates a copy of the state of `target`, if `next` needs one. Does not wait for any event. */
  async prepare(target: CheckedMachine): Promise<void> {
    const { previous } = this.#checker.options;
    const { context, instance, settings } = target;
    if (previous === undefined || context === undefined || settings === undefined) return;
    if (target.isUpToDate || (target.isPrevious && previous.command !== undefined)) return;
    if (context.slot < this.#nextCopySlot) return;
    this.#nextCopySlot = context.slot + copyAgeSlotsMax;
    const chunks = Array.from(chunksOf(instance), (chunk) => new Uint8Array(chunk));
    const copy = this.#checker.createInstance();
    if (copy.open !== undefined) await openEmptyStore(copy);
    const { version = 1 } = copy;
    try {
      if (version < context.version)
        throw new RangeError(`its version is ${version}, but the group runs ${context.version}`);
      copy.release.onGroupSettings(settings);
      await copy.load(toAsync(chunks), context.version);
      const batch = createEmptyBatch({ ...context, slot: context.slot + 1, version });
      copy.execute(batch, { isWanted: () => false, push() {}, recordError() {} });
      copy.endSlot?.(batch);
    } catch (error) {
      const cause = unwrap(error);
      const problem = `The next release cannot take over the state after slot ${context.slot}`;
      const ran = `It had run ${copy.release.describeSlotsAfter(context.slot)}.`;
      const finding = new Finding('upgrade', `${problem}: ${showError(cause)}\n${ran}`, { cause });
      throw Object.assign(finding, { slot: context.slot });
    }
    this.#copy = copy;
  }
}

const createEmptyBatch = (context: Step['context']): Batch => ({
  ...context,
  count: 0,
  bytes: new Uint8Array(0),
  start: () => 0,
  end: () => 0,
  session: () => undefined,
});
