/** Has one source offer a long job of slow handlers, while another client makes cheap calls. */
import { setTimeout as delay } from 'node:timers/promises';
import { connect, type RslClient } from '@rsl/node';
import { hangTimeoutMs, waitUntil } from '../../../cluster/deadline.ts';
import type { ShopGroup } from './group.ts';
import type { Report } from './report.ts';
import { jobStepMs, type shop } from './shop.ts';
import { Source } from './source.ts';

const jobMs = 30_000;
const steps = jobMs / jobStepMs;
const sessionTtlMs = 5_000;

/** Starts a job. Its promise may settle at once, or when the job has ended. */
type Start = () => Promise<unknown>;
/** Prepares a job. Only one source may be at work once it has started. */
type Job = (group: ShopGroup, client: RslClient<typeof shop>) => Promise<Start>;

const burstOn =
  (state: 'follower' | 'leader'): Job =>
  async (group) => {
    const index = (await group.statuses()).findIndex((status) => status.state === state);
    return async () => group.nodes[index]?.call('burst', 'step', steps);
  };

export const jobs = {
  async client(group) {
    const caller = await group.startClients(1);
    return () => caller.call('burst', 'step', steps);
  },
  leader: burstOn('leader'),
  follower: burstOn('follower'),
  timers: async (_, client) => () => client.commands.planTimers(steps),
  effects: async (_, client) => () => client.commands.planEffects(steps),
  async sessions(group) {
    const holders = await group.startClients(steps, sessionTtlMs);
    await holders.call('burst', 'hold', steps);
    // A client that reconnects while it opens its session leaves an unused one. Let those expire,
    // or the job would be a handler that is fast at first and then turns slow.
    await delay(2 * sessionTtlMs);
    return async () => holders.process.kill('SIGKILL');
  },
} satisfies Record<string, Job>;

export async function takeTurns(group: ShopGroup, report: Report, job: Job): Promise<void> {
  const observer = connect<typeof shop>({ addresses: group.addresses });
  group.onClose(() => observer.close());
  const other = new Source([await group.startClients(1)]);
  const load = { call: 'ping', timeoutMs: 10_000, attempts: 1 } as const;
  await other.callInTurn(load, 1, 1);
  const countSteps = (): Promise<number> =>
    observer.queries.steps(undefined, { timeoutMs: hangTimeoutMs });
  const start = await job(group, observer);
  await other.offer(load, 10);
  const ending = start();
  ending.catch(() => {}); // It is awaited below.
  await waitUntil('the job to begin', async () => (await countSteps()) > 0);
  const startMs = performance.now();
  const isOverdue = (): boolean => performance.now() - startMs > 2 * jobMs;
  while ((await countSteps()) < steps && !isOverdue()) await delay(500);
  const tookMs = Math.round(performance.now() - startMs);
  await Promise.all([ending, other.stop()]);
  const summary = await other.sumUp();
  report.checkNoErrors("another client's commands get results", summary);
  report.check('their p99 is under 1 s', summary.p99Ms < 1_000, { p99Ms: summary.p99Ms });
  report.check('the job takes under twice its own time', tookMs <= 2 * jobMs, { tookMs });
}
