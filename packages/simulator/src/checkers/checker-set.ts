/** Passes every executed batch, durable record and sent frame of one group to the checkers. */
import type { Membership, Slot } from '@rsl/core';
import type { LogRecord } from '@rsl/core/protocol';
import { AgreementChecker, type ExecutedBatch } from './agreement.ts';
import { CallChecker } from './calls.ts';
import { check } from './check.ts';
import { DecisionChecker } from './decisions.ts';
import { EffectChecker } from './effects.ts';
import { MulticallCounter } from './multicalls.ts';
import { type CommandPosition, OutcomeChecker } from './outcomes.ts';
import { PlacementChecker } from './placement.ts';
import { ReadChecker } from './reads.ts';
import { DurabilityChecker } from './durability.ts';
import { SkipChecker } from './skips.ts';
import { SnapshotChecker } from './snapshots.ts';
import { TimeChecker } from './time.ts';
import { VersionChecker } from './versions.ts';
import { WastedBytesChecker } from './wasted-bytes.ts';
import { WatchChecker } from './watches.ts';
import type { SimProcess } from '../nodes/process.ts';

/** What the checkers must know about the state from which a restored or recovered group starts. */
export interface InheritedState {
  /** The old group's last slot with a batch, and the replicated time and version in that slot. */
  readonly slot: Slot;
  readonly timeMs: number;
  readonly version: number;
  readonly commands: ReadonlyMap<number, CommandPosition>;
  /** The checksums of the saved state; see `SnapshotChecker`. */
  readonly checksums: ReadonlyMap<string, number>;
}

export class CheckerSet {
  readonly agreement = new AgreementChecker();
  readonly outcomes = new OutcomeChecker();
  readonly skips = new SkipChecker(this.outcomes);
  readonly multicalls = new MulticallCounter();
  readonly exclusiveCommands = new PlacementChecker();
  readonly reads = new ReadChecker();
  readonly watches = new WatchChecker();
  readonly effects = new EffectChecker();
  readonly calls = new CallChecker();
  readonly decisions = new DecisionChecker();
  readonly time = new TimeChecker();
  readonly versions = new VersionChecker();
  readonly wastedBytes = new WastedBytesChecker();
  readonly snapshots = new SnapshotChecker((id, { membership, slot }) =>
    this.decisions.checkSnapshotMembership(id, slot, membership),
  );
  readonly #durability = new DurabilityChecker(this.decisions);
  /** The checksums of the decided values that a fault has altered to make a replica diverge. */
  readonly alteredChecksums = new Set<number>();
  /** Called once per configuration, with the first process that persists it. */
  onNewConfiguration: (process: SimProcess) => void = () => {};
  readonly #onFailure: (error: unknown) => void;

  constructor(onFailure: (error: unknown) => void) {
    this.#onFailure = onFailure;
  }

  /** Describes a snapshot that a replica has saved after slot `through`. */
  stateAt(through: Slot): InheritedState {
    const { slot = 0, timeMs = 0, version = 1 } = this.agreement.lastBatchThrough(through) ?? {};
    const commands = this.outcomes.commandsThrough(slot);
    return { slot, timeMs, version, commands, checksums: this.snapshots.checksumsAt(slot) };
  }

  /** Requires this group to continue from `state`, whose version is at most `versionMax`. */
  inherit(state: InheritedState, versionMax: number): void {
    this.outcomes.inherit(state.commands);
    this.snapshots.inherit(state.checksums);
    this.reads.onAcknowledged(state.slot);
    this.time.timeMs = state.timeMs;
    this.versions.version = state.version;
    this.versions.inheritedVersionMax = versionMax;
    this.decisions.isRestored = true;
  }

  onPersisted(process: SimProcess, record: LogRecord): void {
    this.runGuarded(() => this.#onRecord(process, process.log.store, record));
  }

  onExecuted(id: number, executed: ExecutedBatch, commands: readonly number[]): void {
    this.runGuarded(() => {
      this.skips.onFinished(id, executed.slot);
      this.versions.checkVersionSupported(id, executed);
      if (!this.alteredChecksums.has(executed.checksum))
        this.decisions.onExecuted(id, executed.slot, executed.checksum);
      // Stop comparing digests once a fault has changed a value, because that alters all later
      // digests of the replica.
      const comparesDigests = this.alteredChecksums.size === 0;
      const isFirstToExecuteSlot = this.agreement.onExecuted(id, executed, { comparesDigests });
      if (!isFirstToExecuteSlot) return;
      const quorum = this.decisions.quorumAt(executed.slot);
      this.time.onExecuted(executed, quorum);
      this.versions.onExecuted(executed, quorum);
      this.exclusiveCommands.onExecuted(executed.slot, commands);
      for (const [offset, command] of commands.entries()) {
        const isRefusal = executed.refusedIds.includes(command);
        this.outcomes.onExecuted(command, { slot: executed.slot, offset, isRefusal });
      }
    });
  }

  onFrame(process: SimProcess, frame: Uint8Array): void {
    this.runGuarded(() => this.#durability.onFrame(process.id, process.data, frame));
  }

  /** True if the replica has sent a leader's heartbeat at some point of the run. */
  hasEverLed(id: number): boolean {
    return this.#durability.leaders.has(id);
  }

  /** Runs a check. A failure goes to `onFailure`, and is not thrown into the code under test. */
  runGuarded(run: () => void): void {
    try {
      run();
    } catch (error) {
      this.#onFailure(error);
    }
  }

  #onRecord(process: SimProcess, store: string | undefined, record: LogRecord): void {
    const { id } = process;
    if (record.kind === 'decided' && this.alteredChecksums.has(record.value.checksum)) return;
    if (record.kind === 'skipped-slots')
      for (const slot of record.slots) this.skips.onSkipped(id, slot);
    const isNewConfiguration =
      record.kind === 'configuration' &&
      record.membership.number > this.decisions.configurations.length;
    if (record.kind === 'promise') this.decisions.checkIsVoter(id, store, record.ballot);
    if (record.kind === 'vote') this.decisions.checkIsVoter(id, store, record.vote.ballot);
    if (record.kind === 'vote') this.exclusiveCommands.onVote(record.slot, record.vote);
    this.decisions.onPersisted(id, record);
    if (record.kind === 'promise' || record.kind === 'configuration') this.outcomes.forgetOrder();
    if (record.kind !== 'configuration') return;
    this.decisions.onGroupStored(id, store);
    this.#checkVoterReachedStop(process, record.membership);
    if (isNewConfiguration) this.onNewConfiguration(process);
  }

  /**
   * Checks that a voter stays in its configuration until the stop (R2). Leaving early does visible
   * harm only if the replicas that know the stop are then lost, which happens in few seeds. A voter
   * that has just restarted is exempt, because its `GroupCreator` may skip ahead. So is one
   * that lacks a release.
   */
  #checkVoterReachedStop({ id, log, node }: SimProcess, { firstSlot, number }: Membership): void {
    if (!log.isVoting || node?.status().release?.missing !== undefined) return;
    const reached = Math.max(log.decidedThrough, this.snapshots.highestSlotOf(id));
    check(reached >= firstSlot - 1, () => {
      return `voter ${id} entered configuration ${number} before reaching slot ${firstSlot - 1}`;
    });
  }
}
