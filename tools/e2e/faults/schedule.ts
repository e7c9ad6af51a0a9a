/** What a schedule of faults declares to the suite, and what it receives. */
import type { TestCluster, TestClusterOptions } from '../../cluster/test-cluster.ts';

export interface ScheduleOptions {
  /** Each schedule has its own default. */
  readonly rounds: number | undefined;
  readonly commands: number;
  readonly perSecond: number;
  readonly queueMs: number;
  /** Reports a missed speed target. Does nothing without `--check-speed`. */
  readonly reportSlow: (message: string) => void;
}

export interface Schedule {
  readonly cluster?: Pick<TestClusterOptions, 'initialMemberIds' | 'size' | 'snapshotEverySlots'>;
  readonly electionTimeoutMs?: number;
  /** Whether the schedule cannot run without network namespaces, or only omits its partitions. */
  readonly namespaces?: 'required' | 'optional';
  /** Injects the faults under load, and prints a JSON summary. Throws if a check fails. */
  run(cluster: TestCluster, options: ScheduleOptions): Promise<void>;
}
