/**
 * Injects faults that affect who leads:
 *
 * - vetoes, which forbid a replica to lead;
 * - evictions, in which replicas refuse to accept one member as leader;
 * - changes of priorities and election timeouts;
 * - the loss of 2a messages from a leader or 2b messages to it, while its heartbeats still arrive.
 *
 * Also checks that the frames sent by replicas respect the vetoes and evictions.
 */
import type { Replica, ReplicaId, Timings } from '@rsl/core';
import { wireCodes, decodeMessage } from '@rsl/core/internal';
import { type MessageKind, readFrame } from '@rsl/core/protocol';
import type { SeededRandom } from '@rsl/testing';
import { check } from '../checkers/check.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { FaultContext } from './fault-context.ts';

/** A veto or an eviction on one process. It lasts at most until the process restarts. */
interface Refusal {
  /** The process's start count when the refusal was requested, to detect a restart. */
  readonly startCount: number;
  /** The member that is refused as leader. For a veto, the replica's own ID. */
  readonly target: ReplicaId;
  /** False until the replica has confirmed the request. */
  isInEffect: boolean;
}

/** Byte 2 of a frame is its channel, and byte 3 is the message kind within that channel. */
const hasKind = (frame: Uint8Array, kind: MessageKind): boolean =>
  frame[2] === wireCodes[kind][0] && frame[3] === wireCodes[kind][1];

export class ElectionFaults {
  readonly #context: FaultContext;
  readonly #timings: Timings;
  readonly #random: SeededRandom;
  readonly #onFailure: (error: unknown) => void;
  readonly #vetoes = new Map<SimProcess, Refusal>();
  readonly #evictions = new Map<SimProcess, Refusal>();
  /**
   * The processes whose `canLead` hook returns false, with their `startCount` when the veto began.
   */
  readonly #hookVetoes = new Map<SimProcess, number>();
  readonly #changedTimeouts = new Set<SimProcess>();
  #messageLoss: { id: ReplicaId; lost: '2a' | '2b'; untilMs: number } | undefined;

  constructor(
    context: FaultContext,
    timings: Timings,
    random: SeededRandom,
    onFailure: (error: unknown) => void,
  ) {
    this.#context = context;
    this.#timings = timings;
    this.#random = random;
    this.#onFailure = onFailure;
    if (context.faultProfile.veto === 0) return;
    for (const process of context.allProcesses)
      process.electionOptions = { canLead: () => !this.#hookVetoes.has(process) };
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (context.shouldInject('veto', random)) this.#veto();
    if (context.shouldInject('eviction', random)) this.#evict();
    if (context.shouldInject('priorityChange', random)) this.#changePriority();
    if (context.shouldInject('electionTimeoutChange', random)) this.#changeTimeout();
    if (context.shouldInject('stuckSlot', random)) this.#losePhase2Messages();
  }

  /**
   * Ends all faults except for changed priorities, because a group must work with any priorities.
   */
  heal(): void {
    this.#messageLoss = undefined;
    for (const process of this.#context.allProcesses) {
      this.#liftVeto(process);
      this.#liftEviction(process);
      if (!this.#changedTimeouts.delete(process)) continue;
      this.#callReplica(process, (r) => r.setElectionTimeout(this.#timings.electionTimeoutMsMin));
    }
  }

  shouldDropFrame(from: ReplicaId, to: ReplicaId, frame: Uint8Array): boolean {
    const loss = this.#messageLoss;
    if (loss === undefined || this.#context.world.nowMs >= loss.untilMs) return false;
    return (loss.lost === '2a' ? from : to) === loss.id && hasKind(frame, loss.lost);
  }

  /**
   * Checks that a frame respects its sender's veto and eviction settings. Messages that are sent
   * after a log write, such as 1b and 2b, are not checked: they may predate the setting.
   */
  checkFrame(sender: SimProcess, to: ReplicaId, frame: Uint8Array): void {
    const { id, startCount } = sender;
    const refuses = (refusal: Refusal | undefined, target: ReplicaId): boolean =>
      refusal?.isInEffect === true &&
      refusal.startCount === startCount &&
      refusal.target === target;
    if (refuses(this.#evictions.get(sender), to)) {
      const isSupport = hasKind(frame, 'heartbeat-reply') || hasKind(frame, 'pre-vote-granted');
      check(!isSupport, () => `replica ${id} supported ${to} while it withheld its votes`);
    }
    // A running replica polls the `canLead` hook, and so notices a new veto late. Check a veto from
    // the hook only if the replica has restarted since the veto began.
    const isVetoedSinceStart = (this.#hookVetoes.get(sender) ?? Infinity) < startCount;
    const refusesItself = [this.#vetoes, this.#evictions].some((m) => refuses(m.get(sender), id));
    if (!isVetoedSinceStart && !refusesItself) return;
    check(!hasKind(frame, 'pre-vote'), () => `replica ${id} campaigned while it was vetoed`);
    const message = hasKind(frame, 'heartbeat') ? decodeMessage(readFrame(frame)) : undefined;
    // A new leader numbers its heartbeats from 1.
    const startsTerm = message?.kind === 'heartbeat' && message.round === 1;
    check(!startsTerm, () => `replica ${id} began a term while it was vetoed`);
  }

  #veto(): void {
    const random = this.#random;
    const { processes } = this.#context;
    for (const process of random.chance(20) ? processes : [this.#pickVictim()]) {
      if (this.#vetoes.has(process) || this.#hookVetoes.has(process)) continue;
      this.#context.recordFault('veto', process.id);
      if (random.chance(50)) this.#hookVetoes.set(process, process.startCount);
      else this.#applyRefusal(this.#vetoes, process, process.id, (r) => r.setCanLead(false));
      this.#context.world.schedule(random.nextInt(4_000), () => this.#liftVeto(process));
    }
  }

  #liftVeto(process: SimProcess): void {
    this.#hookVetoes.delete(process);
    if (this.#vetoes.delete(process)) this.#callReplica(process, (r) => r.setCanLead(true));
  }

  /**
   * Makes a random subset of the replicas refuse to accept one member as leader. If the subset
   * includes that member, it refuses itself and so cannot campaign.
   */
  #evict(): void {
    const random = this.#random;
    const { id } = this.#pickVictim();
    this.#context.recordFault('eviction', id);
    const percent = random.pick([30, 70, 100]);
    for (const process of this.#context.processes) {
      if (!random.chance(percent) || this.#evictions.has(process)) continue;
      const from = process.id !== id && random.chance(20) ? 'all' : [id];
      this.#applyRefusal(this.#evictions, process, id, (r) => r.withholdVotes(from));
      this.#context.world.schedule(500 + random.nextInt(3_000), () => this.#liftEviction(process));
    }
  }

  #liftEviction(process: SimProcess): void {
    if (this.#evictions.delete(process)) this.#callReplica(process, (r) => r.withholdVotes([]));
  }

  #applyRefusal(
    refusals: Map<SimProcess, Refusal>,
    process: SimProcess,
    target: ReplicaId,
    apply: (replica: Replica) => Promise<void>,
  ): void {
    const refusal = { startCount: process.startCount, target, isInEffect: false };
    refusals.set(process, refusal);
    this.#callReplica(process, async (replica) => {
      await apply(replica);
      refusal.isInEffect = true;
    });
  }

  #changePriority(): void {
    const process = this.#random.pick(this.#context.processes);
    const priority = this.#random.nextInt(5) - 2;
    this.#context.recordFault('priorityChange', process.id);
    process.electionOptions = { ...process.electionOptions, priority };
    this.#callReplica(process, (r) => r.setPriority(priority));
  }

  #changeTimeout(): void {
    const { electionTimeoutMsMin, heartbeatMs, quiesceAfterMs } = this.#timings;
    // Stay within the range that `setElectionTimeout` accepts.
    const msMin = Math.max(3 * heartbeatMs, (this.#context.clocks.lease?.durationMs ?? 0) + 1);
    const msMax = Math.min(4 * electionTimeoutMsMin, quiesceAfterMs || Infinity);
    const timeoutMs = this.#random.pick([msMin, msMin + this.#random.nextInt(msMax - msMin + 1)]);
    const process = this.#pickVictim();
    this.#context.recordFault('electionTimeoutChange', process.id);
    this.#changedTimeouts.add(process);
    this.#callReplica(process, (r) => r.setElectionTimeout(timeoutMs));
  }

  #losePhase2Messages(): void {
    const { nowMs } = this.#context.world;
    const [leader] = this.#context.leaders();
    if (leader === undefined || nowMs < (this.#messageLoss?.untilMs ?? 0)) return;
    this.#context.recordFault('stuckSlot', leader.id);
    const lost = this.#random.pick(['2a', '2b'] as const);
    this.#messageLoss = {
      id: leader.id,
      lost,
      untilMs: nowMs + 1_000 + this.#random.nextInt(9_000),
    };
  }

  /** Keeps the leader's slots in flight for a while. */
  loseVotes(leader: SimProcess, forMs: number): void {
    this.#messageLoss = { id: leader.id, lost: '2b', untilMs: this.#context.world.nowMs + forMs };
  }

  #pickVictim(): SimProcess {
    const leaders = this.#context.leaders();
    const picksLeader = leaders.length > 0 && this.#random.chance(60);
    return this.#random.pick(picksLeader ? leaders : this.#context.processes);
  }

  #callReplica({ replica }: SimProcess, change: (replica: Replica) => Promise<void>): void {
    if (replica === undefined) return;
    change(replica).catch((error: unknown) => {
      if ((error as { code?: string }).code !== 'RSL_CLOSED') this.#onFailure(error);
    });
  }
}
