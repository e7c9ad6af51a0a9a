import type { Limits, Timings } from '../limits.ts';
import type { StateMachine } from '../ports/state-machine.ts';
import type { Workload } from './client-turn.ts';
import type { FaultProfile } from './faults/fault-profile.ts';
import type { ClockConfig } from './random-config.ts';
import type { SimLayerFactory } from './process.ts';
import type { SimulationReport } from './report.ts';

/** What is simulated. Only the seed is needed; it draws whatever is not given. */
export interface SimulationOptions {
  readonly seed: number;
  /** The program under test, one for each start of each replica; a `DigestMachine` unless given. */
  readonly stateMachine?: () => StateMachine;
  /** What a client does in one turn; proposes and reads unless given. */
  readonly workload?: Workload;
  /** The engines are apart from their applications, as on threads of their own. */
  readonly useWorker?: boolean;
  /** What decides around the protocol of each replica, such as snapshots; nothing unless given. */
  readonly layers?: SimLayerFactory;
  /** How many clients; every second one waits for its calls before it begins its next turn. */
  readonly clients?: number;
  /** Members; 3 or 5 by the seed unless given. */
  readonly replicas?: number;
  /** So many more replicas can become members, if a layer changes those; none unless given. */
  readonly spares?: number;
  /** How hard single kinds of faults are, whatever the seed says; or good weather only. */
  readonly faults?: Partial<FaultProfile> | 'none';
  /** More members than a group bears may lose what was durable: then only safety is demanded. */
  readonly safetyOnly?: boolean;
  /** Ends after the round in which this time has come; else after 60 s, 500 commands, 5 faults. */
  readonly durationMs?: number;
  /**
   * Asked where the seed would end: while it says no there is another round, up to 100 in all. Of
   * no effect with `durationMs`, without faults, or `beyond` what a group bears.
   */
  readonly canStop?: (soFar: SimulationReport) => boolean;
  /** How long faults last before everything must work again; drawn for each round unless given. */
  readonly faultPhaseMs?: number;
  /** After each round the group does its work for up to so long, see `Day`; not unless given. */
  readonly soakMsMax?: number;
  readonly limits?: Partial<Limits>;
  readonly timings?: Partial<Timings>;
  /** Leases and the clocks that they are built on; drawn for each seed unless given. */
  readonly clocks?: ClockConfig;
  /** Hears every line of the trace. */
  readonly onTrace?: (line: string) => void;
  /** See `SimWorld`. */
  readonly settle?: 'always' | 'as-needed';
}
