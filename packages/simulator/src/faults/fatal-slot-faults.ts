/** Makes a slot *fatal*: it ends the process of each of its *victims* that attempts it. */
import type { Slot } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import type { CheckerSet } from '../checkers/checker-set.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { HostProcess } from '../system/host.ts';
import type { FaultContext } from './fault-context.ts';

/**
 * - `kill`: the watchdog marks the slot, and the process is killed.
 * - `power`: the same, but the host loses power, and perhaps the marker with it.
 * - `quick`: the process ends before the watchdog has noticed the slot.
 * - `overflow`: the state machine throws, as for a stack overflow.
 */
export type Death = 'kill' | 'power' | 'quick' | 'overflow';

export interface FatalSlot {
  readonly victims: Set<SimProcess>;
  /** Each attempt ends in one of these ways. */
  readonly deaths: readonly Death[];
  /** If true, the first attempt succeeds even on a victim, as if its cache were warm. */
  readonly sparesFirstAttempt: boolean;
}

export class FatalSlotFaults {
  readonly #context: FaultContext;
  readonly #checkers: CheckerSet;
  readonly #random: SeededRandom;
  readonly slots = new Map<Slot, FatalSlot>();
  #next: { readonly fatal: FatalSlot; readonly onChosen: (slot: Slot) => void } | undefined;
  /** The slot that each process had marked when its host lost power. */
  readonly #unsyncedMarkers = new Map<SimProcess, Slot>();
  /** While true, some slots are slow enough to be marked, and finish all the same. */
  isActive = false;

  constructor(context: FaultContext, checkers: CheckerSet) {
    this.#context = context;
    this.#checkers = checkers;
    this.#random = context.random.fork('fatal slots');
  }

  /** Applies `fatal` to the next slot that no replica has attempted yet. */
  strikeNext(fatal: FatalSlot, onChosen: (slot: Slot) => void): void {
    this.#next = { fatal, onChosen };
  }

  cancelNext(): void {
    this.#next = undefined;
  }

  /** Throws if the process does not finish the slot. */
  onAttempt(process: SimProcess, slot: Slot, running: HostProcess): void {
    const { agreement, skips } = this.#checkers;
    // A process that is killed in the middle of a callback still runs to the end of that callback.
    if (running.isKilled && this.isActive) throw new Error('the process has ended');
    if (running.isKilled) return;
    const next = this.#next;
    const isFirstAttempt = next !== undefined && slot > agreement.lastSlot && !this.slots.has(slot);
    if (isFirstAttempt) {
      this.#next = undefined;
      this.slots.set(slot, next.fatal);
      next.onChosen(slot);
    }
    const fatal = this.slots.get(slot);
    const { unfinished } = process.watchdog ?? {};
    if (fatal?.victims.has(process) && !(isFirstAttempt && fatal.sparesFirstAttempt))
      return this.#die(process, slot, this.#random.pick(fatal.deaths));
    if (unfinished?.isStuck === true && unfinished.slot === slot)
      skips.count('stuckMembersResumed');
    if (!this.isActive) return;
    const random = this.#random;
    if (random.chance(fatal ? 50 : 5)) process.watchdog?.markSlot();
    if (fatal === undefined || random.chance(50)) return;
    // The log of a member that ends now may have no trace of its success.
    const crash = (): void => this.#context.crash(process, 20 + random.nextInt(2_000));
    running.schedule(random.nextInt(random.pick([3, 30])) / 10, crash);
  }

  #die(process: SimProcess, slot: Slot, death: Death): never {
    const { skips } = this.#checkers;
    const { id, watchdog } = process;
    const hadMarker = watchdog?.unfinished?.slot === slot;
    this.#context.recordFault('fatalSlot', id);
    if (skips.finishersOf(slot).includes(id)) skips.count('fatalInReplay');
    if (!hadMarker && this.#unsyncedMarkers.get(process) === slot) skips.count('markersLost');
    if (!hadMarker && death === 'quick') skips.count('deathsWithoutMarker');
    this.#unsyncedMarkers.set(process, death === 'power' ? slot : 0);
    if (death === 'kill' || death === 'power') watchdog?.markSlot();
    if (death === 'overflow') process.expectedErrorCodes.add('RSL_STATE_MACHINE_FAILED');
    else this.#context.crash(process, 20 + this.#random.nextInt(600), death === 'power');
    throw new RangeError(`slot ${slot} is fatal`);
  }
}
