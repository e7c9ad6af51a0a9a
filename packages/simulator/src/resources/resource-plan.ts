/**
 * Decides whether a simulation run has extreme (boundary) limits and finite bandwidth, and picks
 * the limits.
 */
import { InvalidOptionError, type Limits } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import type { LogBounds } from '../checkers/bounds.ts';
import type { FaultProfile } from '../faults/fault-profile.ts';
import { randomLimits } from '../random-config.ts';
import {
  type GroupSizes,
  scaledLogBounds,
  randomBoundaryLimits,
  randomGroupSizes,
} from './boundary-limits.ts';

/** The options of a `Simulation` that concern scarce resources. */
export interface ResourceOptions {
  /**
   * Sets the configurable limits to extreme values, and proposes bursts of commands with sizes
   * around `commandBytesMax`. Needs the default state machine and workload. If unset, it is enabled
   * for a fifth of the seeds, unless the run has the `limits` option or the `limitsChange` fault.
   */
  readonly boundaryLimits?: boolean;
  /**
   * Limits the bandwidth between replicas, and checks for needless resends. Needs the default state
   * machine and workload. If unset, it is enabled for a fifth of the seeds.
   */
  readonly finiteBandwidth?: boolean;
  /** Overrides limits on every replica, including limits that are normally computed from others. */
  readonly limits?: Partial<Limits>;
}

const enabledPercent = 20;

export class ResourcePlan {
  readonly #overrides: Partial<Limits> | undefined;
  /** The size settings that all replicas share. Set only if the run tests extreme limits. */
  readonly sizes: GroupSizes | undefined;
  readonly finiteBandwidth: boolean;
  readonly logBounds: LogBounds;

  /**
   * Throws RSL_INVALID_OPTION if `boundaryLimits` or `finiteBandwidth` is requested with a custom
   * state machine or workload.
   */
  constructor(
    options: ResourceOptions & { readonly faults?: Partial<FaultProfile> | 'none' },
    hasDefaultMachineAndWorkload: boolean,
    parentRandom: SeededRandom,
  ) {
    const random = parentRandom.fork('resources');
    for (const name of ['boundaryLimits', 'finiteBandwidth'] as const) {
      if (options[name] === true && !hasDefaultMachineAndWorkload)
        throw new InvalidOptionError(name, 'needs the default state machine and workload');
    }
    const faults = options.faults === 'none' ? {} : (options.faults ?? {});
    const hasCustomLimits = options.limits !== undefined || (faults.limitsChange ?? 0) > 0;
    const defaultsToBoundaryLimits = random.chance(enabledPercent) && !hasCustomLimits;
    const defaultsToFiniteBandwidth =
      random.chance(enabledPercent) || (faults.bandwidthDrop ?? 0) > 0;
    const { boundaryLimits = hasDefaultMachineAndWorkload && defaultsToBoundaryLimits } = options;
    this.finiteBandwidth =
      options.finiteBandwidth ?? (hasDefaultMachineAndWorkload && defaultsToFiniteBandwidth);
    this.sizes = boundaryLimits ? randomGroupSizes(random) : undefined;
    this.logBounds = scaledLogBounds(this.sizes?.scale ?? 1);
    this.#overrides = options.limits;
  }

  get boundaryLimits(): boolean {
    return this.sizes !== undefined;
  }

  get hasBoundaryLimitsOrFiniteBandwidth(): boolean {
    return this.boundaryLimits || this.finiteBandwidth;
  }

  /** Returns the limits for one replica. */
  pickLimits(random: SeededRandom): Partial<Limits> {
    const { sizes } = this;
    if (sizes !== undefined) return { ...randomBoundaryLimits(random, sizes), ...this.#overrides };
    const drawn = randomLimits(random);
    // A replica drops proposals while its queue of log writes is full. With finite bandwidth, a
    // tiny queue would drop most of a burst, so make room for at least four commands.
    const bytesMin = this.finiteBandwidth ? 4 * (drawn.commandBytesMax ?? 0) : 0;
    const logQueueBytesMax = Math.max(bytesMin, drawn.logQueueBytesMax ?? 0);
    return { ...drawn, logQueueBytesMax, ...this.#overrides };
  }
}
