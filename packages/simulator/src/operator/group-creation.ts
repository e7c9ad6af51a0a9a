/**
 * Creates the group as the operations guide describes, and later calls `createGroup` again by
 * mistake. Nodes may lose their disks at any point of the creation.
 */
import { type LogRecord, votersOf } from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { CallOutcome, OperatorContext } from './operator-context.ts';

/** The errors after which the guide says to call again, and those of a node that stops. */
const retryableCodes = ['RSL_CREATION_INCOMPLETE', 'RSL_CLOSED', 'RSL_STORAGE_FAILED'];

const hasGroup = ({ log }: SimProcess): boolean => log.configuration > 0;
const toleratedLossesOf = (voters: number): number => Math.floor((voters - 1) / 2);

export class GroupCreation {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  #founders: readonly SimProcess[] = [];
  /** The disks that were lost since the operator last started over. */
  #lossCount = 0;
  readonly #calledNodes = new WeakSet<object>();
  /** Prepares a node's empty data directory for the new group. */
  prepare: (process: SimProcess) => Promise<void> = async () => {};
  isDone = false;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('creation');
  }

  /** Starts the active processes, and creates a group of them. */
  start(): void {
    const context = this.#context;
    const random = this.#random;
    const founders = (this.#founders = [...context.processes]);
    for (const process of founders) {
      const others = founders.filter((other) => other !== process);
      process.peers = context.addressesOf(others.map(({ id }) => id));
      context.spawn(this.#startEmpty(process, random.nextInt(random.pick([1, 1, 50, 1_000]))));
    }
    const isCareless = context.plan.faultProfile.repeatedCreation > 0;
    for (let count = isCareless ? random.pick([1, 2, 3]) : 1; count > 0; count -= 1)
      context.spawn(this.#callUntilDone(isCareless ? [1, 30, 300, 3_000] : [3_000]));
  }

  async #startEmpty(process: SimProcess, delayMs: number): Promise<void> {
    process.isDisabled = true;
    await this.#context.sleep(delayMs);
    await this.prepare(process);
    this.#context.start(process);
  }

  async #callUntilDone(timeoutsMs: readonly number[]): Promise<void> {
    const random = this.#random;
    let caller = random.pick(this.#founders);
    while (!this.isDone) {
      if (random.chance(50)) caller = random.pick(this.#founders);
      const { error, value } = await this.#call(caller, random.pick(timeoutsMs));
      if (value !== undefined) return this.#onResolved(caller, value);
      if (error !== undefined) this.#context.count('creationsRepeated');
      if (error?.code === 'RSL_GROUP_EXISTS' && !this.isDone) this.#onConflict(error);
      await this.#context.sleep(random.pick([1, 20, 200]));
    }
  }

  async #call(caller: SimProcess, timeoutMs: number): Promise<CallOutcome<string>> {
    const outcome = await this.#context.call(caller, timeoutMs, (node) =>
      node.createGroup({ timeoutMs }),
    );
    const { error } = outcome;
    const isDocumented =
      error === undefined ||
      [...retryableCodes, 'RSL_GROUP_EXISTS', 'RSL_RETIRED'].includes(error.code) ||
      caller.replica?.ended.aborted !== false;
    check(isDocumented, () => `createGroup on node ${caller.id} failed with ${String(error)}`);
    return outcome;
  }

  /** Checks that the group would survive the loss of any minority, and lets faults try that. */
  #onResolved({ id }: SimProcess, result: string): void {
    const { decisions } = this.#context.checkers;
    const storedBy = [...decisions.foundersWithGroup];
    const isSafe = storedBy.length > toleratedLossesOf(this.#founders.length);
    check(isSafe || decisions.configurations.length > 1, () => {
      const holders = `only nodes [${storedBy.join()}] of ${this.#founders.length} have the group`;
      return `createGroup on node ${id} resolved with ${result}, but ${holders}`;
    });
    this.#finish();
  }

  #finish(): void {
    if (this.isDone) return;
    this.isDone = true;
    this.#context.count('creations');
    this.#context.faults.lossBudget.enable();
  }

  /** A node that restarts with the group refuses the call. So does one of a half-created group. */
  #onConflict(error: Error): void {
    const founders = this.#founders;
    if (founders.every(hasGroup)) return this.#finish();
    if (!founders.every((process) => process.node !== undefined && !hasGroup(process))) return;
    // The guide allows this only if a data directory was replaced after others had agreed.
    check(this.#lossCount > 0, () => `no node has a group, but createGroup says: ${error.message}`);
    this.#context.count('creationsStartedOver');
    this.#lossCount = 0;
    this.#context.checkers.decisions.forgetUnusedGroup();
    for (const process of founders) this.#wipe(process);
  }

  #wipe(process: SimProcess): void {
    process.kill();
    process.data.wipe();
    this.#context.spawn(this.#startEmpty(process, this.#random.nextInt(300)));
  }

  /** Interrupts the creation just after a node has agreed to the group, or has stored it. */
  onPersisted(process: SimProcess, { kind }: LogRecord): void {
    if (this.isDone || (kind !== 'creation' && kind !== 'configuration')) return;
    const { faults } = this.#context;
    const random = this.#random;
    const { crash, isolate, wipe } = faults.faultProfile;
    const percent = kind === 'creation' ? 10 : 30;
    if (!faults.isFaultPhase) return;
    const victim = random.chance(70) ? process : random.pick(this.#founders);
    const delayMs = random.pick([0, 0.2, 2]);
    if (wipe > 0 && random.chance(percent))
      faults.world.schedule(delayMs, () => this.#loseDisk(victim));
    else if (crash > 0 && random.chance(percent))
      faults.world.schedule(delayMs, () => faults.crash(victim, random.nextInt(500)));
    else if (isolate > 0 && random.chance(percent)) {
      const untilMs = faults.world.nowMs + random.nextInt(2_000);
      for (const { host } of this.#founders)
        if (host !== victim.host) faults.network.link(victim.host, host).cutUntilMs = untilMs;
    }
  }

  #loseDisk(victim: SimProcess): void {
    const { faults } = this.#context;
    const mayLose = this.#lossCount < toleratedLossesOf(this.#founders.length);
    if (this.isDone || !mayLose || victim.isDisabled || victim.log.store === undefined) return;
    this.#lossCount += 1;
    this.#context.count('wipesDuringCreation');
    faults.recordFault('wipe', victim.id);
    faults.lossBudget.recordLoss(victim.id);
    faults.lossBudget.recordWipe(victim.id);
    this.#wipe(victim);
  }

  /** Sometimes calls `createGroup` again, preferably on a node that has no group. */
  tick(): void {
    const { faults, processes } = this.#context;
    const random = this.#random;
    if (!this.isDone || faults.faultProfile.repeatedCreation === 0) return;
    // Limit these calls, because no data may be lost during one.
    const empty = processes.filter(
      (process) => process.node && !hasGroup(process) && !this.#calledNodes.has(process.node),
    );
    const isTempted = empty.length > 0 && random.chance(20);
    if (!isTempted && !faults.shouldInject('repeatedCreation', random)) return;
    const spares = faults.allProcesses.filter((process) => !processes.includes(process));
    const spare = isTempted || spares.length === 0 ? undefined : random.pick(spares);
    const isUnused = spare?.startCount === 0 && random.chance(30);
    const caller = isUnused ? spare : random.pick(isTempted ? empty : processes);
    if (caller.node !== undefined) this.#calledNodes.add(caller.node);
    this.#context.spawn(this.#callByMistake(caller));
  }

  async #callByMistake(caller: SimProcess): Promise<void> {
    const context = this.#context;
    const { faults, membership, processes } = context;
    if (!processes.includes(caller)) {
      processes.push(caller);
      caller.peers = context.currentPeersOf(caller);
      caller.start();
      await context.waitFor(() => caller.node !== undefined, 500);
    }
    // If no listed node has the group, the call creates a second one, as the guide warns.
    const voters = membership === undefined ? [] : votersOf(membership).map(({ id }) => id);
    const listed = faults.allProcesses.filter(
      (process) => process === caller || process.id in caller.startedPeers,
    );
    const wouldObject = (process: SimProcess): boolean =>
      hasGroup(process) && faults.lossBudget.isIntact(process.id) && voters.includes(process.id);
    if (caller.node === undefined || !(hasGroup(caller) || listed.some(wouldObject))) return;
    faults.recordFault('repeatedCreation', caller.id);
    context.count(hasGroup(caller) ? 'creationsByMistake' : 'creationsOnEmptyNodes');
    const allowLosses = faults.lossBudget.forbidLosses();
    const timeoutMs = this.#random.pick([30, 300, 3_000]);
    if (this.#random.chance(70)) await this.#call(caller, timeoutMs);
    else {
      // `replica.createGroup` takes a list of its own, from which members may be missing.
      const members = listed
        .filter((process) => process === caller || this.#random.chance(30))
        .map(({ address, id }) => ({ id, addresses: { tcp: address, client: address } }));
      await context.call(caller, timeoutMs, (node) =>
        node.replica.createGroup(members, { timeoutMs }),
      );
    }
    allowLosses();
  }
}
