/** Asks several nodes about their group, and compares the answers. */
import { InvalidOptionError, type ReplicaStatus } from '@rsl/core';
import type { AdminConnection } from '@rsl/node';
import type { ConnectAdminOptions, GroupOverview } from '@rsl/node/internal';
import { describeError } from '../common/failure.ts';
import { toPrintable } from '../common/format.ts';
import { connectOptionsOf, type TimedFlags, withConnection } from '../common/remote.ts';

export interface Answer {
  readonly endpoint: string;
  readonly status: ReplicaStatus;
  readonly overview: GroupOverview;
}

export type EndpointResult = Answer | { readonly endpoint: string; readonly error: string };

export interface GroupReport {
  /** The answer to display: the first from a node that can serve, if there is one. */
  readonly shown: Answer | undefined;
  readonly endpoints: readonly EndpointResult[];
  readonly disagreements: readonly string[];
  /**
   * - 0: everything is healthy.
   * - 1: the group is unavailable, or the nodes are in different groups.
   * - 3: there is a lesser problem.
   */
  readonly exitCode: 0 | 1 | 3;
}

/** A node waits up to 20 s for new evidence, and as long again for reports. */
const overviewMsMax = 40_000;

export async function askEndpoints(flags: TimedFlags): Promise<EndpointResult[]> {
  const timeoutMs = 1_000 * flags.timeout;
  const targets = flags.address.map((each) => ({ ...connectOptionsOf(each, flags), timeoutMs }));
  const results: EndpointResult[] = [];
  let memberIds: number[] = [];
  // The certificate of a removed member stays valid. To keep the password from such a member, ask
  // one node at a time until a working member has said who the others are.
  for (const target of targets.filter(({ auth, tls }) => auth && tls)) {
    const result = await askEndpoint(target);
    results.push(result);
    if ('status' in result && isAvailable(result))
      memberIds = result.status.members.map(({ id }) => id);
    if (memberIds.length > 0) break;
  }
  const rest = targets.slice(results.length).map((target) => askEndpoint({ ...target, memberIds }));
  return [...results, ...(await Promise.all(rest))];
}

/** Errors are returned as text, except for RSL_INVALID_OPTION. */
function askEndpoint(target: ConnectAdminOptions & { timeoutMs: number }): Promise<EndpointResult> {
  const { address: endpoint, timeoutMs } = target;
  const ask = async (node: AdminConnection): Promise<Answer> => {
    // New evidence takes longer in a slow group.
    const { timeouts } = await node.call('node.status', {}, { timeoutMs });
    const slow = { timeoutMs: timeoutMs + Math.min(overviewMsMax, Math.ceil(3 * timeouts.voteMs)) };
    const overview = await node.call('group.overview', { evidence: 'new' }, slow);
    return { endpoint, overview, status: await node.call('node.status', {}, { timeoutMs }) };
  };
  return withConnection(target, ask).catch((error: unknown) => {
    if (error instanceof InvalidOptionError) throw error;
    return {
      endpoint,
      error: toPrintable(describeError(error)).replace(`${endpoint}: `, '').trim(),
    };
  });
}

export function compareAnswers(endpoints: readonly EndpointResult[]): GroupReport {
  const answers = endpoints.filter((result) => 'overview' in result);
  const shown = answers.find(canServe) ?? answers.find(isAvailable) ?? answers[0];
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

/** A node that lacks a release executes nothing, so its releases and pending work are outdated. */
const canServe = (answer: Answer): boolean =>
  isAvailable(answer) && answer.status.release?.missing === undefined;

/** The name is not enough, as many groups are named `default`. A waiting node has no ID yet. */
const isSameGroup = ({ overview: a }: Answer, { overview: b }: Answer): boolean =>
  a.group === b.group && (!a.groupId || !b.groupId || a.groupId === b.groupId);

function findDisagreements(answer: Answer, shown: Answer): readonly string[] {
  const endpointPair = `${shown.endpoint} and ${answer.endpoint}`;
  const valuesOf = (field: 'group' | 'leader' | 'configuration'): string =>
    `${shown.overview[field] ?? 'none'} and ${answer.overview[field] ?? 'none'}`;
  if (!isSameGroup(answer, shown)) {
    return [`${endpointPair} are in different groups, named ${valuesOf('group')}; check --address`];
  }
  return (['leader', 'configuration'] as const)
    .filter((field) => answer.overview[field] !== shown.overview[field])
    .map((field) => `${endpointPair} disagree about the ${field}: ${valuesOf(field)}`);
}
