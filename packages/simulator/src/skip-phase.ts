/**
 * The phase of the `fatalSlot` fault. A slot ends the processes of all members, some or none. The
 * operator first tries skips at right and wrong moments, under faults that aim at their steps.
 * Then those faults end, and the operator follows the guide until the group works again.
 */
import type { ReplicaId, Slot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import type { SkipSituation } from './checkers/skips.ts';
import type { Death } from './faults/fatal-slot-faults.ts';
import type { SimProcess } from './nodes/process.ts';
import type { OperatorContext } from './operator/operator-context.ts';
import { type SkipAttempt, type SkipResult, SlotSkips } from './operator/slot-skips.ts';
import type { SimGroup, SkipObserver } from './sim-group.ts';

const deathMixes: readonly (readonly Death[])[] = [
  ['kill'],
  ['kill'],
  ['overflow'],
  ['quick'],
  ['kill', 'power'],
  ['kill', 'power', 'quick', 'overflow'],
];
/** Long enough for members to restart twice, and for connections to recover from a partition. */
const waitMsMax = 8_000;
/** One for each slot that the operator may have left held, and one to find the group working. */
const repairRoundsMax = 5;

export class SkipPhase implements SkipObserver {
  readonly #group: SimGroup;
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  readonly #skips: SlotSkips;
  /** The chance of a fault at each step of a skip. */
  #faultPercent: number;
  readonly #changesMembers: boolean;
  #fatalSlot: Slot | undefined;
  #isFirstRecord = true;
  /** The members that an override has named. They must not be the first to finish the slot. */
  readonly #givenUp = new Set<ReplicaId>();
  /** The slots that each process has last stored as about to be skipped. */
  readonly #records = new Map<SimProcess, readonly Slot[]>();
  /** For each skipped slot, the logs that existed when it was agreed. */
  readonly #storesAtAgreement = new Map<Slot, readonly (string | undefined)[]>();
  #awaited: { readonly kind: LogRecord['kind']; resolve(record: LogRecord): void } | undefined;

  constructor(group: SimGroup, random: SeededRandom) {
    this.#group = group;
    this.#context = group.operator.context;
    this.#random = random;
    this.#skips = new SlotSkips(this.#context, random);
    this.#faultPercent = random.pick([0, 10, 30, 50]);
    const { membershipChange } = this.#context.plan.faultProfile;
    this.#changesMembers = random.chance(25 * membershipChange);
    this.#skips.onRequested = (process) => {
      const hasRecord = (this.#records.get(process) ?? []).length > 0;
      if (!hasRecord && random.chance(30)) this.#disturb(process, 'crashesAfterRequest');
    };
  }

  /** The caller must run a recovery phase afterwards. */
  async run(clients: readonly { loadDivisor: number }[]): Promise<void> {
    const { environment, faults } = this.#group;
    this.#group.skipPhase = this;
    faults.fatalSlots.isActive = true;
    const loadDivisor = this.#random.pick([1, 4, 4, 4]);
    for (const client of clients) client.loadDivisor = loadDivisor;
    let isDone = false;
    this.#context.spawn(this.#operate().then(() => (isDone = true)));
    // Each of the operator's steps has a time limit.
    await environment.timeline.runUntil('the skips to end', () => isDone, Infinity);
    faults.fatalSlots.isActive = false;
    for (const client of clients) client.loadDivisor = 1;
  }

  async #operate(): Promise<void> {
    const { faults, processes } = this.#group;
    const random = this.#random;
    if (this.#changesMembers) await this.#beginChange();
    if (random.chance(65)) await this.#strike();
    for (let count = 1 + random.nextInt(3); count > 0; count -= 1) await this.#attemptAnySkip();
    this.#faultPercent = 0;
    faults.fatalSlots.cancelNext();
    faults.heal();
    const [slot = 0, mayWipe] = [this.#fatalSlot, this.#context.plan.faultProfile.wipe > 0];
    if (mayWipe && !this.#isFinished(slot) && random.chance(15)) this.#wipe();
    for (let round = 0; round < repairRoundsMax; round += 1) {
      const { acknowledged } = this.#group.checkers.outcomes;
      const works = (): boolean =>
        this.#group.checkers.outcomes.acknowledged > acknowledged &&
        processes.every(({ node }) => node !== undefined) &&
        this.#heldSlots.length === 0;
      // After the longer wait, the members have forgotten an abandoned request.
      await this.#context.waitFor(works, random.pick([3_000, 3_000, 12_000]));
      if (works() && round > 0) break;
      for (const held of new Set([...this.#heldSlots, slot].filter(Boolean).sort((a, b) => a - b)))
        await this.#repair(held);
    }
    // No operator watches over the later phases, in which spares and removed members may start.
    for (const [fatalSlot, fatal] of faults.fatalSlots.slots) {
      if (this.#isFinished(fatalSlot)) faults.fatalSlots.slots.delete(fatalSlot);
      else faults.fatalSlots.slots.set(fatalSlot, { ...fatal, deaths: ['kill'] });
    }
    if (mayWipe && this.#storesAtAgreement.size > 0 && random.chance(60)) this.#wipe();
  }

  #wipe(): void {
    this.#group.faults.dataLoss.wipe(this.#random.pick(this.#context.runningMembers));
  }

  /** Returns at some point of a membership change, or just after it. */
  async #beginChange(): Promise<void> {
    this.#group.operator.membership.requestRandomChange();
    if (this.#random.chance(50)) await this.#awaitRecord('configuration');
    else await this.#context.sleep(this.#random.nextInt(this.#random.pick([5, 50, 500])));
  }

  #awaitRecord(kind: LogRecord['kind']): Promise<LogRecord | undefined> {
    const record = new Promise<LogRecord>((resolve) => (this.#awaited = { kind, resolve }));
    return Promise.race([record, this.#context.sleep(2_000).then(() => undefined)]);
  }

  async #strike(): Promise<void> {
    const { allProcesses, faults, processes } = this.#group;
    const random = this.#random;
    const scope = random.pick(['all', 'all', 'all', 'all but one', 'some', 'replay']);
    const victims = new Set(allProcesses.filter(() => scope !== 'some' || random.chance(50)));
    if (scope === 'all but one') victims.delete(random.pick(processes));
    if (scope === 'all') this.#count('fatalForAll');
    const sparesFirstAttempt = scope === 'replay';
    const fatal = { victims, deaths: random.pick(deathMixes), sparesFirstAttempt };
    faults.fatalSlots.strikeNext(fatal, (slot) => (this.#fatalSlot = slot));
    // For an engine on another thread, this is the same as a hang in the next slot.
    if (random.chance(30)) for (const victim of victims) victim.block(random.nextInt(1_500));
    await this.#context.waitFor(() => this.#fatalSlot !== undefined, 3_000);
    if (this.#fatalSlot === undefined) return faults.fatalSlots.cancelNext();
    await this.#context.sleep(random.nextInt(random.pick([300, 4_000, 4_000])));
  }

  async #attemptAnySkip(): Promise<void> {
    const { runningMembers } = this.#context;
    const random = this.#random;
    if (this.#changesMembers && random.chance(50)) await this.#beginChange();
    const slot = await this.#pickSlot();
    const isAbandoned = random.chance(35);
    const forMs = isAbandoned ? random.nextInt(random.pick([1, 1_000])) : waitMsMax / 2;
    const omitted = runningMembers.filter(() => isAbandoned && random.chance(20));
    const { victims } = this.#group.faults.fatalSlots.slots.get(slot) ?? {};
    const finishers = this.#group.checkers.skips.finishersOf(slot);
    // Any override also gives up the members that were removed since the slot.
    const mayGiveUp = slot === this.#fatalSlot && !this.#changesMembers && random.chance(20);
    const without = runningMembers
      .filter((process) => mayGiveUp && victims?.has(process) && !finishers.includes(process.id))
      .map(({ id }) => id)
      .slice(0, 1);
    const way = random.chance(75) ? 'runCommand' : 'useOption';
    await this.#attempt(way, { slot, without, forMs, omitted });
  }

  async #pickSlot(): Promise<Slot> {
    const { checkers, faults, processes } = this.#group;
    const random = this.#random;
    const { lastSlot } = checkers.agreement;
    const fatalSlot = this.#fatalSlot;
    if (fatalSlot !== undefined && !checkers.skips.isSkipped(fatalSlot) && random.chance(80))
      return fatalSlot;
    const kind = random.pick(['finished', 'in no log', 'in flight', 'in flight', 'in flight']);
    if (kind === 'finished') return Math.max(1, lastSlot - random.nextInt(3));
    if (kind === 'in no log') return lastSlot + 1_000_000;
    const vote = await this.#awaitRecord('vote');
    // The slot stays in flight for as long as the leader receives no votes.
    const leader = processes.find(({ isLeader }) => isLeader);
    if (leader && random.chance(75)) faults.election.loseVotes(leader, random.nextInt(1_500));
    await this.#context.sleep(random.nextInt(10));
    return vote?.kind === 'vote' ? vote.slot : lastSlot + 1;
  }

  async #attempt(way: 'runCommand' | 'useOption', attempt: SkipAttempt): Promise<SkipResult> {
    const { slot, without } = attempt;
    const wasSkipped = this.#group.checkers.skips.isSkipped(slot);
    for (const id of without) this.#givenUp.add(id);
    const result = await this.#skips[way](attempt);
    const { firstSlot = 0, members = [] } = this.#context.membership ?? {};
    const isFatal = slot === this.#fatalSlot;
    if (result.kind !== 'refused' && slot < firstSlot && !wasSkipped)
      this.#count('askedDuringChange');
    if (result.kind === 'abandoned') this.#count('abandoned');
    if (result.kind === 'unproven') this.#count('refusedAsUnproven');
    if (result.kind === 'refused' && /has (finished|executed) slot/.test(result.reason))
      this.#count(isFatal ? 'refusedAsFinishedByOne' : 'refusedAsFinished');
    if (result.kind === 'refused' && result.reason.includes("in no member's log"))
      this.#count('refusedAsInNoLog');
    if (result.kind !== 'agreed' || wasSkipped) return result;
    if (without.length > 0) this.#count('agreedByOverride');
    else this.#count(way === 'runCommand' ? 'agreedByCommand' : 'agreedByOption');
    if (members.some(({ role }) => role === 'observer')) this.#count('agreedWithObserver');
    if (!isFatal && without.length === 0) this.#count('agreedInFlight');
    return result;
  }

  /** The slots that a running node has an alarm about. */
  get #heldSlots(): Slot[] {
    return this.#group.processes.flatMap((process) => heldSlotsOf(process));
  }

  #isFinished(slot: Slot): boolean {
    return this.#group.checkers.skips.finishersOf(slot).length > 0;
  }

  /** Tries the remedies in the order of the guide. */
  async #repair(slot: Slot): Promise<void> {
    const { allProcesses, faults, processes } = this.#group;
    const skips = this.#skips;
    const { slots } = faults.fatalSlots;
    const isOpen = (): boolean => !this.#isFinished(slot) && !skips.isAgreed(slot);
    const attempt = { slot, without: [], forMs: waitMsMax, omitted: [] };
    if (processes.some((process) => heldSlotsOf(process, 'slot-stuck').includes(slot)))
      this.#count('stuckMembers');
    const isNeeded = slots.has(slot) || [...this.#records.values()].flat().includes(slot);
    if (isOpen() && isNeeded) await this.#attempt('runCommand', attempt);
    if (isOpen() && isNeeded) {
      // An override promises that no member that it gives up finishes the slot.
      const deaths = slots.get(slot)?.deaths ?? ['kill'];
      slots.set(slot, { victims: new Set(allProcesses), deaths, sparesFirstAttempt: false });
      const { members = [], previous = [] } = this.#context.membership ?? {};
      const removed = previous.filter(({ store }) => members.every((m) => m.store !== store));
      const without = [...new Set([...skips.objectors, ...idsOf(removed)])];
      await this.#attempt('runCommand', { ...attempt, without });
      const everyone = [...new Set(idsOf([...members, ...removed]))];
      if (isOpen()) await this.#attempt('useOption', { ...attempt, without: everyone });
    }
    if (skips.isAgreed(slot)) {
      // A member that was given up, and leaves no marker, ends before it can learn of the skip.
      for (const process of processes) if (!process.isUp) process.nextSkip = () => [slot];
      return;
    }
    // More memory takes a restart, but a member that waits goes on once another is past the slot.
    if (this.#isFinished(slot) && slots.delete(slot)) this.#count('fatalForSome');
    const isPassed = processes.some(({ node }) => (node?.status().executedThrough ?? 0) >= slot);
    for (const process of processes)
      if (!isPassed && heldSlotsOf(process).includes(slot)) skips.restart(process);
  }

  onAppending(process: SimProcess, records: readonly LogRecord[]): void {
    const awaited = records.find(({ kind }) => kind === this.#awaited?.kind);
    if (awaited !== undefined) this.#awaited?.resolve(awaited);
    const record = records.find(({ kind }) => kind === 'skipped-slots');
    if (record?.kind !== 'skipped-slots') return;
    const isFirst = this.#isFirstRecord;
    this.#isFirstRecord = false;
    if (isFirst && this.#random.chance(this.#faultPercent)) return this.#leaveAlone(process);
    this.#disturb(process, record.pending ? 'crashesAfterRequest' : 'crashesAfterRecord');
  }

  onPersisted(process: SimProcess, record: LogRecord): void {
    if (record.kind !== 'skipped-slots') return;
    const { pending = [], slots } = record;
    const ended = (this.#records.get(process) ?? []).filter((slot) => !pending.includes(slot));
    if (ended.some((slot) => !slots.includes(slot))) this.#count('recordsWithdrawn');
    this.#records.set(process, pending);
    const stores = this.#group.allProcesses.map(({ log }) => log.store);
    for (const slot of slots)
      if (!this.#storesAtAgreement.has(slot)) this.#storesAtAgreement.set(slot, stores);
    if (pending.length > 0) this.#disturb(process, 'crashesAfterRecord');
    else if (ended.some((slot) => slots.includes(slot)))
      this.#disturb(process, 'crashesAfterAgreement');
  }

  onSkipped({ log }: SimProcess, slot: Slot): void {
    if (this.#storesAtAgreement.get(slot)?.includes(log.store) === false)
      this.#count('learnedByEmptyDisk');
  }

  /** May crash the process or cut it off, or crash another, at once or a moment later. */
  #disturb(process: SimProcess, situation: SkipSituation): void {
    const { faults, operator, processes } = this.#group;
    const random = this.#random;
    if (!random.chance(this.#faultPercent)) return;
    const downMs = (): number => 20 + random.nextInt(random.pick([300, 3_000]));
    const kind = random.pick(['crash', 'crash', 'crash', 'cut', 'cut', 'other', 'all', 'change']);
    faults.context.world.schedule(random.nextInt(random.pick([1, 10, 1_000])) / 10, () => {
      if (this.#faultPercent === 0 || !process.isUp) return;
      if (kind === 'change' && this.#changesMembers) operator.membership.requestRandomChange();
      if (kind === 'other') faults.context.crash(random.pick(processes), downMs());
      if (kind === 'cut') faults.network.isolate(process, downMs(), random.pick(directions));
      if (kind === 'cut') this.#count('partitions');
      if (kind !== 'crash' && kind !== 'all') return;
      this.#count(situation);
      for (const victim of kind === 'all' ? processes : [process])
        faults.context.crash(victim, downMs());
      if (random.chance(50)) this.#addMemory(process);
    });
  }

  /** Cuts off a member that has all proofs. The others forget the request, and try the slot. */
  #leaveAlone(process: SimProcess): void {
    const { faults, processes } = this.#group;
    faults.network.isolate(process, 3_000, 'both');
    for (const other of processes.filter((one) => one !== process)) {
      faults.context.crash(other, 20 + this.#random.nextInt(100));
      this.#addMemory(other);
    }
  }

  #addMemory(process: SimProcess): void {
    const fatal = this.#group.faults.fatalSlots.slots.get(this.#fatalSlot ?? 0);
    if (!this.#givenUp.has(process.id)) fatal?.victims.delete(process);
  }

  #count(situation: SkipSituation): void {
    this.#group.checkers.skips.count(situation);
  }
}

const directions = ['in', 'out', 'both'] as const;

const idsOf = (members: readonly { readonly id: ReplicaId }[]): ReplicaId[] =>
  members.map(({ id }) => id);

function heldSlotsOf({ node }: SimProcess, only?: 'slot-stuck'): Slot[] {
  const kinds = only ? [only] : ['slot-stuck', 'skip-unconfirmed'];
  const alarms = node?.status().alarms ?? [];
  return alarms.flatMap(({ kind, slot }) => (kinds.includes(kind) && slot) || []);
}
