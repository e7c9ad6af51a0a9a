/** Asks several servers about their group, and compares the answers. */
import type { GroupOverview } from '@rsl/node';
import { InvalidOptionError, type ReplicaStatus } from '@rsl/core';
import { formatAddress } from '@rsl/transport-tcp';
import {
  type AdminClient,
  type ServerAddress,
  withAdminClient,
} from '../common/admin-client.ts';
import { parseJsonReply } from '../common/admin-reply.ts';
import { describeError } from '../common/failure.ts';

export interface Answer {
  readonly endpoint: string;
  readonly status: ReplicaStatus;
  readonly overview: GroupOverview;
}

export type EndpointResult = Answer | { readonly endpoint: string; readonly error: string };

export interface GroupReport {
  /** The answer to display: the first that reports a working group, or else simply the first. */
  readonly shown: Answer | undefined;
  readonly endpoints: readonly EndpointResult[];
  readonly disagreements: readonly string[];
  /**
   * - 0: everything is healthy.
   * - 1: the group is unavailable, or the servers are in different groups.
   * - 3: there is a lesser problem.
   */
  readonly exitCode: 0 | 1 | 3;
}

const groupReplyVoteTimeouts = 5;
const groupReplyMsMax = 40_000;

/** Fetches one server's status. Errors are returned as text, except for RSL_INVALID_OPTION. */
export async function askEndpoint(
  address: ServerAddress,
  timeoutMs: number,
): Promise<EndpointResult> {
  const endpoint = formatAddress(address);
  const ask = async (server: AdminClient, extendTimeout: (ms: number) => void): Promise<Answer> => {
    // RSL.GROUP waits for a read and for new evidence, which takes longer in a slow group.
    const { timeouts } = await requestDocument<ReplicaStatus>(server, 'RSL.STATUS');
    const extraMs = groupReplyVoteTimeouts * timeouts?.voteMs;
    if (extraMs > 0) extendTimeout(Math.min(groupReplyMsMax, extraMs));
    const overview = await requestDocument<GroupOverview>(server, 'RSL.GROUP');
    const status = await requestDocument<ReplicaStatus>(server, 'RSL.STATUS');
    return { endpoint, overview, status };
  };
  return withAdminClient(address, ask, { timeoutMs }).catch((error: unknown) => {
    if (error instanceof InvalidOptionError) throw error;
    const reason = describeError(error).replace(/^Error: /, '');
    return { endpoint, error: reason.replace(`${endpoint}: `, '').trim() };
  });
}

/** Fetches a JSON document, and validates it just enough to detect the wrong kind of server. */
async function requestDocument<T extends GroupOverview | ReplicaStatus>(
  server: AdminClient,
  command: string,
): Promise<T> {
  // `askEndpoint` already has one timeout for the whole exchange.
  const document = parseJsonReply(await server.requestWithoutClientTimeout(command)) as T | null;
  if (Array.isArray(document?.members)) return document;
  throw new Error('the reply is not from an rsl-server; check --client');
}

export function compareAnswers(endpoints: readonly EndpointResult[]): GroupReport {
  const answers = endpoints.filter((result) => 'overview' in result);
  const shown = answers.find(isAvailable) ?? answers[0];
  if (shown === undefined) return { shown, endpoints, disagreements: [], exitCode: 1 };
  const disagreements = answers.flatMap((answer) => findDisagreements(answer, shown));
  const report = { shown, endpoints, disagreements };
  if (!isAvailable(shown) || !answers.every((answer) => isSameGroup(answer, shown))) {
    return { ...report, exitCode: 1 };
  }
  const healthy = answers.filter(({ overview }) => overview.health.kind === 'healthy');
  const isHealthy = healthy.length === endpoints.length && disagreements.length === 0;
  return { ...report, exitCode: isHealthy ? 0 : 3 };
}

const isAvailable = ({ overview }: Answer): boolean =>
  ['healthy', 'degraded'].includes(overview.health.kind);

/**
 * Returns whether two answers come from the same group. The name is not enough, as many groups are
 * named `default`. The member lists must also have a `store` (a log's random ID) in common.
 */
function isSameGroup({ status: a }: Answer, { status: b }: Answer): boolean {
  if (a.group !== b.group) return false;
  if (a.members.length === 0 || b.members.length === 0) return true;
  return a.members.some(({ store }) => b.members.some((member) => member.store === store));
}

function findDisagreements(answer: Answer, shown: Answer): readonly string[] {
  const endpointPair = `${shown.endpoint} and ${answer.endpoint}`;
  const valuesOf = (field: 'group' | 'leader' | 'configuration'): string =>
    `${shown.overview[field] ?? 'none'} and ${answer.overview[field] ?? 'none'}`;
  if (!isSameGroup(answer, shown)) {
    return [`${endpointPair} are in different groups, named ${valuesOf('group')}; check --client`];
  }
  return (['leader', 'configuration'] as const)
    .filter((field) => answer.overview[field] !== shown.overview[field])
    .map((field) => `${endpointPair} disagree about the ${field}: ${valuesOf(field)}`);
}
