/** The report that a simulation returns. */
import type { MulticallCounts } from './checkers/multicalls.ts';
import type { SkipSituation } from './checkers/skips.ts';
import type { SnapshotCounts } from './checkers/snapshots.ts';
import type { DivergenceCounts } from './faults/divergence-faults.ts';

/** A step that the simulated operator has completed. See docs/guide/simulation.md. */
export type OperatorStep =
  | 'creations'
  | 'creationsRepeated'
  | 'creationsStartedOver'
  | 'creationsByMistake'
  | 'creationsOnEmptyNodes'
  | 'wipesDuringCreation'
  | 'growths'
  | 'changesRepeated'
  | 'changesConfirmed'
  | 'removalsWhileDown'
  | 'returnsWithOldData'
  | 'renewals'
  | 'listsCorrected'
  | 'rollingRestarts'
  | 'upgrades'
  | 'rollbacks'
  | 'sessionsRefused'
  | 'failedSwitches'
  | 'switchesWithDeadMembers'
  | 'disksLostInDeploys'
  | 'checkedStops'
  | 'exitsOnHungDisks'
  | 'duplicateStartsRefused'
  | 'skipsRefused'
  | 'offlineSkipsRefused'
  | 'skipsWithdrawn'
  | 'needlessRenewals'
  | 'movesByRestart'
  | 'movesOfSeveral'
  | 'movesByHand'
  | 'backups'
  | 'restores'
  | 'restoresRepeated'
  | 'recoveries'
  | 'toolsInterrupted'
  | 'oldNodesReturned';

/** Statistics of a simulation that passed. */
export interface SimulationReport {
  readonly seed: number;
  readonly simulatedMs: number;
  /** The number of simulation events. */
  readonly steps: number;
  /** The number of cycles of faults and recovery. */
  readonly rounds: number;
  /** True if a majority was allowed to lose data, so that liveness was not checked. */
  readonly safetyOnly: boolean;
  readonly slots: number;
  /** The number of commands executed. Each call in a multicall counts as one. */
  readonly executed: number;
  /** `acknowledged`, `unknown` and `notExecuted` count the outcomes that callers saw. */
  readonly acknowledged: number;
  readonly unknown: number;
  readonly notExecuted: number;
  readonly reads: number;
  /** The number of results that watches yielded. */
  readonly watchResults: number;
  /** The number of side effects that were completed. */
  readonly effects: number;
  /** The number of side effects that were set aside, because leaders died while they ran. */
  readonly effectsSetAside: number;
  /** Session commands that succeeded after more than one attempt. */
  readonly retried: number;
  /** All zero with a custom state machine or workload, and in half of the other runs. */
  readonly multicalls: MulticallCounts;
  /** How many times a replica was found idle, with its heartbeats suspended. */
  readonly quiescentSamples: number;
  /** Membership changes that completed. */
  readonly membershipChanges: number;
  /** Calls of `transferLeadership` and `campaign` that succeeded. */
  readonly transfers: number;
  /** The number of executed commands that were required to be alone in their slot. */
  readonly exclusiveCommands: number;
  /** The number of voters in each configuration, oldest first. */
  readonly voterCounts: readonly number[];
  /** The group's application version at the end. */
  readonly version: number;
  /** How many times a replica stopped because its application version was too low. */
  readonly incompatibleStops: number;
  /** How many times a replica stopped because edited code changed the outcomes of a slot. */
  readonly replayMismatches: number;
  /** How often `resetTime` corrected the group's time after a quorum of clocks ran ahead. */
  readonly timeResets: number;
  /** How many replicas diverged, and in what way. All zero without the `divergence` fault. */
  readonly divergence: DivergenceCounts;
  /** In the mode `host`, the slots that the second group on the hosts executed. */
  readonly neighborSlots: number;
  readonly frames: number;
  /**
   * The payload bytes that replicas sent during fault-free bursts of commands. `sentBytes` includes
   * resends, and `distinctBytes` does not.
   */
  readonly burst: { readonly sentBytes: number; readonly distinctBytes: number };
  readonly faults: Readonly<Record<string, number>>;
  /** How often the operator completed each step. Omits the steps that it never completed. */
  readonly operator: Readonly<Partial<Record<OperatorStep, number>>>;
  /** How often the `fatalSlot` fault reached each situation. May omit the others. */
  readonly skips: Readonly<Partial<Record<SkipSituation, number>>>;
  /** Counts of snapshot activity. All zero unless the replicas save snapshots. */
  readonly snapshots: SnapshotCounts;
  /** A hash of every frame, execution and fault. Identical on every machine and build. */
  readonly traceHash: string;
}
