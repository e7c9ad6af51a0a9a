/**
 * Chooses the generator for a replica's next command, and gives it a state of the shape that it
 * expects. During a deploy, clients of both the previous and the next release send commands.
 */
import { isRslError, type Slot } from '@rsl/core';
import type { MachineInstance } from '@rsl/machine';
import type { SeededRandom } from '@rsl/testing';
import { type CheckedMachine, toAsync } from './checked-machine.ts';
import { type GeneratedCommand, generateCommand } from './generators.ts';
import { type MachineChecker, openEmptyStore } from './machine-checker.ts';
import { chunksOf } from './saved-state.ts';
import { runStep, stepOfSwitch } from './step.ts';

/** Copying a state is slow, so a copy is used until it is this many slots old. */
const copyAgeSlotsMax = 10;

export class CommandSource {
  readonly #checker: MachineChecker;
  /** An instance of the next release, with a migrated copy of some replica's state. */
  #copy: MachineInstance | undefined;
  #nextCopySlot: Slot = 0;
  /** The number of commands that a replica refused with RSL_VERSION_NOT_ACTIVE before sending. */
  refusedCount = 0;

  constructor(checker: MachineChecker) {
    this.#checker = checker;
  }

  /** Returns a command for `target` to propose, or undefined if there is none or it is refused. */
  next(random: SeededRandom, target: CheckedMachine): GeneratedCommand | undefined {
    try {
      return this.#generate(random, target);
    } catch (error) {
      if (!isRslError(error, 'RSL_VERSION_NOT_ACTIVE')) throw error;
      this.refusedCount += 1;
      return undefined;
    }
  }

  #generate(random: SeededRandom, target: CheckedMachine): GeneratedCommand | undefined {
    const checker = this.#checker;
    const { command, previous } = checker.options;
    const { instance, release, releases } = target;
    const { codec } = instance;
    const isOldClient = release === 'previous' && (releases.own === release || random.chance(50));
    if (isOldClient && previous?.command !== undefined) {
      const input = checker.inputOf(instance, previous.machine);
      return generateCommand(previous.command, random, input, codec);
    }
    // A state in memory has the current shape even before the group's first switch.
    const isNew = release === undefined && previous === undefined && instance.open === undefined;
    const source = target.isUpToDate || isNew ? instance : this.#copy;
    return source && generateCommand(command, random, checker.inputOf(source), codec);
  }

  /** Migrates a copy of the state of `target`, if `next` needs one. Does not wait for any event. */
  async prepare({ context, instance, release, releases }: CheckedMachine): Promise<void> {
    if (release !== 'previous' || context === undefined) return;
    if (releases.own === release && this.#checker.options.previous?.command !== undefined) return;
    if (context.slot < this.#nextCopySlot) return;
    this.#nextCopySlot = context.slot + copyAgeSlotsMax;
    const chunks = Array.from(chunksOf(instance), (chunk) => new Uint8Array(chunk));
    const copy = this.#checker.createInstance();
    if (copy.open !== undefined) await openEmptyStore(copy);
    await copy.load(toAsync(chunks), context.version);
    copy.releases.activate(release);
    const switchContext = { ...context, slot: context.slot + 1 };
    runStep(stepOfSwitch('next', switchContext), copy);
    copy.endSlot?.(switchContext);
    this.#copy = copy;
  }
}
