/** The data that the page shows. */
import type { GroupOverview, Measurements } from '@rsl/node/src/monitor/overview.ts';
import type { ActionName } from '../src/dashboard-data.ts';

export type * from '@rsl/node/src/monitor/overview.ts';
export type * from '../src/dashboard-data.ts';

/** The body of `GET /api/dashboard`. `actions` lists what `user` may do. */
export interface DashboardResponse {
  readonly overview: GroupOverview;
  readonly user: { readonly name: string; readonly role: string };
  readonly actions: readonly ActionName[];
}

/** The last response, and the history that the page has derived from all of them. */
export interface DashboardData extends DashboardResponse {
  /** The last ID that the group reported. A replica that waits for its group reports none. */
  readonly groupId: string | undefined;
  /** The last five minutes, oldest first. */
  readonly samples: readonly Sample[];
  /** Newest first. */
  readonly events: readonly TimelineEvent[];
}

/** One point of the charts. */
export interface Sample {
  readonly atMs: number;
  /** True if the page has no data about the time since the previous sample. */
  readonly followsGap?: boolean;
  readonly leader?: number | undefined;
  /** The measurements by member ID. Members without a recent report are absent. */
  readonly members: Readonly<Record<number, Measurements>>;
}

/** An entry of the timeline. */
export interface TimelineEvent {
  /** When the page noticed the change. */
  readonly atMs: number;
  /** After a gap in the data, the start of the gap. The change happened between the two times. */
  readonly sinceMs?: number | undefined;
  readonly kind: 'election' | 'snapshot' | 'membership' | 'alarm' | 'connection' | 'health' | 'gap';
  readonly severity: 'info' | 'warning';
  /** A sentence that names the member, such as `Member 2 became the leader.` */
  readonly message: string;
}
