/**
 * Makes some replicas *deviate*: a result, error or decided value differs from that of the correct
 * replicas. Then checks that no two replicas keep serving different states, and that a correct
 * replica stops only if a quorum has the same deviation. The group may be unusable afterwards, so
 * these faults are injected in a separate round at the end of a run.
 */
import type { ReplicaId, Slot, StateMachine } from '@rsl/core';
import { crc32 } from '@rsl/bytes';
import { Quorum } from '@rsl/core/internal';
import type { StoredValue } from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import { eraseStore } from '../application/store-file.ts';
import { check } from '../checkers/check.ts';
import type { CheckerSet } from '../checkers/checker-set.ts';
import type { Workload } from '../client-turn.ts';
import type { ObservedLog } from '../nodes/observed-log.ts';
import type { SimProcess } from '../nodes/process.ts';
import {
  type Deviation,
  injectedDeviationOf,
  encodeInstruction,
  SimMachine,
} from '../sim-machine.ts';
import type { FaultContext, RunUntil } from './fault-context.ts';

export interface DivergenceFaultsOptions {
  readonly faultContext: FaultContext;
  readonly checkers: CheckerSet;
  /** Lets any number of replicas deviate, not just a minority, and skips the check for progress. */
  readonly safetyOnly: boolean;
  readonly statusIntervalMs: number;
  readonly isMember: (process: SimProcess) => boolean;
  /** Runs `workload` once against a replica. */
  readonly runWorkload: (process: SimProcess, workload: Workload) => void;
  readonly advance: (forMs: number) => Promise<void>;
  readonly runUntil: RunUntil;
  readonly endFaults: () => void;
}

/** What happened in the round in which replicas were made to diverge. */
export interface DivergenceCounts {
  /**
   * `results`, `errors` and `values` count the replicas whose first deviation was a wrong result, a
   * wrong error and a wrong decided value, respectively.
   */
  readonly results: number;
  readonly errors: number;
  readonly values: number;
  /** The number of replicas that had stopped with RSL_DIVERGED by the end of the run. */
  readonly stopped: number;
  /** The number of replicas that were refusing reads at the end of the run. */
  readonly refusing: number;
}

/** The time allowed to catch up, and then again to detect divergence, in status intervals. */
const waitIntervals = 8;

const deviationKeyOf = (deviation: Deviation | undefined): string =>
  deviation === undefined ? '' : `${deviation.source} ${deviation.slot}`;

const refusesReads = ({ id, replica }: SimProcess): boolean =>
  replica?.status().alarms.some(({ kind, member }) => kind === 'diverged' && member === id) ??
  false;

/** A state on disk has no checksums of the slots before its last restart or load. */
const hasChecksumOf = (machine: StateMachine | undefined, slot: Slot): boolean =>
  !(machine instanceof SimMachine && machine.open !== undefined && slot <= machine.resumedAfter);

export class DivergenceFaults {
  readonly #options: DivergenceFaultsOptions;
  readonly #random: SeededRandom;
  /** For each deviation, the replicas that have had it at some time. */
  readonly #replicasByDeviation = new Map<string, Set<ReplicaId>>();
  readonly #firstDeviationKinds = new Map<ReplicaId, Deviation['kind']>();
  /** The replicas that stopped with RSL_DIVERGED after fault injection ended. They stay down. */
  readonly stopped = new Set<SimProcess>();
  /** True once the divergence round has started. */
  hasStarted = false;

  constructor(options: DivergenceFaultsOptions) {
    this.#options = options;
    this.#random = options.faultContext.random.fork('divergence');
  }

  get counts(): DivergenceCounts {
    const count = (kind: Deviation['kind']): number =>
      [...this.#firstDeviationKinds.values()].filter((other) => other === kind).length;
    return {
      results: count('other-result'),
      errors: count('other-error'),
      values: count('value'),
      stopped: this.stopped.size,
      refusing: this.#options.faultContext.processes.filter(refusesReads).length,
    };
  }

  /**
   * Records that a command made a replica deviate. From now on, RSL_DIVERGED is an expected error
   * on every replica.
   */
  onDeviation(id: ReplicaId, { kind }: Deviation): void {
    const { faultContext } = this.#options;
    faultContext.recordFault('divergence', id);
    if (!this.#firstDeviationKinds.has(id)) this.#firstDeviationKinds.set(id, kind);
    for (const process of faultContext.allProcesses) process.expectedErrorCodes.add('RSL_DIVERGED');
  }

  /** Records a replica's current deviation, which may have come from a peer's snapshot. */
  observe({ id, stateMachine }: SimProcess): void {
    const key = deviationKeyOf(injectedDeviationOf(stateMachine));
    if (key !== '')
      this.#replicasByDeviation.set(key, (this.#replicasByDeviation.get(key) ?? new Set()).add(id));
  }

  /**
   * Handles a replica that stopped with RSL_DIVERGED. Returns false if it had no reason to stop.
   */
  handleStop(process: SimProcess): boolean {
    const { checkers, faultContext } = this.#options;
    for (const other of faultContext.processes) this.observe(other);
    const hasQuorumDeviated = [...this.#replicasByDeviation.values()].some((ids) =>
      checkers.decisions.configurations.some((membership) => new Quorum(membership).isMetBy(ids)),
    );
    if (injectedDeviationOf(process.stateMachine) === undefined && !hasQuorumDeviated) return false;
    // A diverged replica stops using its snapshots. Tell the snapshot checker to allow that loss.
    process.data.isSnapshotLossExpected = true;
    if (!faultContext.isFaultPhase) this.stopped.add(process);
    return true;
  }

  async run(): Promise<void> {
    const { advance, endFaults, faultContext, runUntil, statusIntervalMs } = this.#options;
    const intensity = faultContext.faultProfile.divergence;
    if (intensity === 0) return;
    this.hasStarted = true;
    const victims = this.#pickVictims();
    if (victims.length === 0) return;
    const kind = this.#random.pick(['other-result', 'other-error', 'value'] as const);
    if (kind === 'value') await this.#changeDecidedValue(victims);
    faultContext.isFaultPhase = true;
    for (let i = 0; i < 2 * intensity; i += 1) {
      if (kind !== 'value') this.#proposeDeviation(kind, victims);
      await advance(this.#random.nextInt(1_000));
    }
    endFaults();
    // Give the replicas time to restart and to execute the slots that they have missed.
    await advance(waitIntervals * statusIntervalMs);
    const findDivergentPair = (): string | undefined => this.#findDivergentPair();
    await runUntil(
      'the divergence to be detected',
      () => !findDivergentPair(),
      waitIntervals * statusIntervalMs,
    );
    check(
      findDivergentPair() === undefined,
      () => `replicas ${findDivergentPair()} keep serving different states`,
    );
    await this.#checkReadsAreRefused();
    await this.#checkProgress();
  }

  get #members(): SimProcess[] {
    return this.#options.faultContext.processes.filter(this.#options.isMember);
  }

  #pickVictims(): SimProcess[] {
    const members = this.#members;
    const minority = Math.floor((members.length - 1) / 2);
    const countMax = this.#options.safetyOnly ? members.length : minority;
    const count = Math.min(countMax, 1 + this.#random.nextInt(countMax));
    while (members.length > count) members.splice(this.#random.nextInt(members.length), 1);
    return members;
  }

  #proposeDeviation(kind: 'other-result' | 'other-error', victims: readonly SimProcess[]): void {
    const running = this.#members.filter(({ replica }) => replica !== undefined);
    if (running.length === 0) return;
    const origin = this.#random.pick(running);
    const ids = victims.map(({ id }) => id);
    const command = encodeInstruction({ kind, victims: ids, origin: origin.id });
    this.#options.runWorkload(origin, async (turn) => {
      await turn.propose(command);
    });
  }

  /** Crashes the victims and alters a decided value in their logs, keeping its checksum valid. */
  async #changeDecidedValue(victims: readonly SimProcess[]): Promise<void> {
    const { checkers, faultContext, runUntil, runWorkload } = this.#options;
    const command = encodeInstruction({ kind: 'value', copy: 0 });
    runWorkload(this.#random.pick(this.#members), async (turn) => {
      await turn.propose(command);
    });
    await runUntil('a decision', () => victims.every((v) => findDecided(v.log, command)), 1_000);
    for (const victim of victims) {
      const downMs = 20;
      faultContext.crash(victim, downMs);
      const stored = findDecided(victim.log, command);
      if (stored === undefined) continue;
      eraseStore(victim.host.disk); // A state on disk would not execute the slot again.
      // Give each victim its own version of the command. A single digit keeps the length the same.
      const digit = 1 + ((victim.id - 1) % 9);
      const changed = encodeInstruction({ kind: 'value', copy: digit });
      const bytes = Buffer.from(stored.value.bytes);
      bytes.set(changed, bytes.indexOf(command));
      const value = { bytes, checksum: crc32(bytes) };
      checkers.alteredChecksums.add(value.checksum);
      victim.log.alteredValues.set(stored.slot, value);
    }
  }

  /**
   * Looks for two members that both serve reads although they executed some slot differently.
   * Returns their IDs as text.
   */
  #findDivergentPair(): string | undefined {
    const serving = this.#members.filter((process) => process.replica && !refusesReads(process));
    for (const a of serving) {
      const deviation = injectedDeviationOf(a.stateMachine);
      if (deviation === undefined || !hasChecksumOf(a.stateMachine, deviation.slot)) continue;
      // Find a replica that has executed the slot in which `a` deviated, with a different outcome.
      const b = serving.find(
        ({ recorder, stateMachine }) =>
          (recorder?.slot ?? 0) >= deviation.slot &&
          hasChecksumOf(stateMachine, deviation.slot) &&
          deviationKeyOf(injectedDeviationOf(stateMachine)) !== deviationKeyOf(deviation),
      );
      if (b !== undefined) return `${a.id} and ${b.id}`;
    }
    return undefined;
  }

  /** Checks that a replica with a `diverged` alarm about itself refuses even local reads. */
  async #checkReadsAreRefused(): Promise<void> {
    for (const { id, replica } of this.#members.filter(refusesReads)) {
      const slot = await replica?.barrier('local').catch(() => undefined);
      check(slot === undefined, () => `replica ${id} served a read despite its divergence alarm`);
    }
  }

  /** Checks that the group makes progress if a quorum of voters has never deviated or lost data. */
  async #checkProgress(): Promise<void> {
    const { checkers, faultContext, runUntil, safetyOnly } = this.#options;
    const { decisions, outcomes } = checkers;
    const deviating = [...this.#replicasByDeviation.values()].flatMap((ids) => [...ids]);
    const correct = this.#members
      .filter((process) => !deviating.includes(process.id) && !this.stopped.has(process))
      .filter((process) => !this.#needsDisputedSnapshot(process))
      // A state on disk that restarts during a dispute can never prove that it was right.
      .filter((process) => process.stateMachine?.open === undefined || !refusesReads(process))
      .map(({ id }) => id)
      .filter((id) => faultContext.lossBudget.isIntact(id));
    const latestSlot = Infinity;
    if (safetyOnly || !decisions.quorumAt(latestSlot).isMetBy(new Set(correct))) return;
    const target = outcomes.acknowledged + 5;
    await runUntil('the correct replicas to continue', () => outcomes.acknowledged >= target);
  }

  /**
   * Returns true if the replica could catch up only from the snapshot of a member that may have
   * diverged. Such members serve no snapshots, so the replica stays behind and cannot help to
   * decide which state is correct.
   */
  #needsDisputedSnapshot({ replica }: SimProcess): boolean {
    const executedThrough = replica?.executedThrough ?? Infinity;
    const ahead = this.#members.filter((p) => (p.replica?.executedThrough ?? 0) > executedThrough);
    const cannotSupplySlots = (p: SimProcess): boolean =>
      refusesReads(p) && p.log.firstSlot > executedThrough + 1;
    return ahead.length > 0 && ahead.every(cannotSupplySlots);
  }
}

/** Returns the value that contains `command`, if the log records that the value is decided. */
function findDecided(
  { decidedThrough, values }: ObservedLog,
  command: Buffer,
): StoredValue | undefined {
  return [...values.values()].findLast(
    ({ slot, value }) => slot <= decidedThrough && Buffer.from(value.bytes).includes(command),
  );
}
