/**
 * Derives a replica's timeouts from the delays that it measures. The configured timings are their
 * minimums. These timeouts affect only liveness: leases use the configured values alone.
 */
import type { Timings } from '../../limits.ts';
import type { LinkView } from './link-view.ts';

/** What the timeouts are derived from. Without `links`, they have their configured values. */
export interface TimeoutSources {
  readonly timings: Pick<Timings, 'electionTimeoutMsMin'>;
  readonly links?: Pick<LinkView, 'delays'> | undefined;
}

/** A timeout is this many times the usual delay. A write may wait for another, and both vary. */
const delayFactor = 4;

/** How long a follower may go without contact with its leader. Heartbeats need no disk. */
export const electionTimeoutOf = ({ links, timings }: TimeoutSources): number =>
  Math.max(
    timings.electionTimeoutMsMin,
    delayFactor * (links?.delays.roundTripMs ?? 0),
    links?.delays.pauseMs ?? 0,
  );

/** How long a quorum may take to make a promise or a vote durable and to deliver it. */
export const voteTimeoutOf = (sources: TimeoutSources): number =>
  Math.max(electionTimeoutOf(sources), delayFactor * (sources.links?.delays.voteMs ?? 0));

/** How long a replica may make no progress before it counts as slower than a quorum. */
export const stallTimeoutOf = ({
  links,
  timings,
}: TimeoutSources & { readonly timings: Pick<Timings, 'leaderStallMs'> }): number =>
  Math.max(
    timings.leaderStallMs,
    delayFactor * (links?.delays.voteMs ?? 0),
    links?.delays.pauseMs ?? 0,
  );
