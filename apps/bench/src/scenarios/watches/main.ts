/**
 * `bench watches`: measures the time from a write until the watches that it affects have its
 * result. Three nodes and the watchers are child processes, and this process sends the writes.
 */
import { randomInt } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect, type RslClient } from '@rsl/node';
import type { ChildRpc } from '../../child.ts';
import { findFreeAddresses } from '../../free-ports.ts';
import { startFixedRate } from '../../load/fixed-rate.ts';
import { ProcessGroup } from '../../process-group.ts';
import { withTestbed } from '../../testbed.ts';
import { clockOffsetMs, nowMs } from './clock.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import {
  type Counters,
  callOptions,
  type Setup,
  type WatchedNode,
  type Watchers,
  watchesPerCounter,
} from './processes.ts';

interface Load {
  readonly perSecond: number;
  /** In seconds. */
  readonly warmUp: number;
  readonly seconds: number;
}

interface Options extends Partial<Load>, Pick<Setup, 'connectTo' | 'queries'> {
  readonly small?: boolean;
  readonly profile?: string;
}

const fullSize = { counters: 1_000, connections: 100, perSecond: 1_000, warmUp: 10, seconds: 20 };
const smallSize = { counters: 20, connections: 10, perSecond: 100, warmUp: 0.5, seconds: 1 };
const p99MsMax = 100;
/** How long after the last write a missing result counts as undelivered. */
const drainMs = 30_000;

/** Writes at a fixed rate, and calls `onWarm` as the warm-up ends. Awaits all replies. */
async function write(
  { commands }: RslClient<Counters>,
  { counters, perSecond, seconds, warmUp }: Load & Pick<Setup, 'counters'>,
  onWarm: () => void,
) {
  const dueMsByCounter = Array.from({ length: counters }, (): number[] => []);
  const warmUpWrites = Math.round(warmUp * perSecond);
  const total = warmUpWrites + Math.ceil(seconds * perSecond);
  const errors: string[] = [];
  let [sent, finished, measureFromMs] = [0, 0, Infinity];
  const send = async (dueMs: number): Promise<void> => {
    const counter = randomInt(counters);
    const expected = dueMsByCounter[counter]?.push(dueMs);
    const value = await commands.increment(counter, callOptions).catch(String);
    // The latencies rely on the writes executing in the order in which they were sent.
    if (value !== expected) errors.push(`a write returned ${value} instead of ${expected}`);
    finished += 1;
  };
  const schedule = startFixedRate(perSecond, (count, dueMs) => {
    for (const end = Math.min(total, sent + count); sent < end; sent += 1) {
      if (sent === warmUpWrites) {
        measureFromMs = dueMs + clockOffsetMs;
        onWarm();
      }
      void send(dueMs + clockOffsetMs);
    }
  });
  const timeoutMs = 1_000 * (warmUp + seconds) + 2 * callOptions.timeoutMs;
  await waitFor('the writes', () => finished === total, { timeoutMs }).finally(() =>
    schedule.stop(),
  );
  const writes = dueMsByCounter.flat().filter((dueMs) => dueMs >= measureFromMs).length;
  return { dueMsByCounter, measureFromMs, writes, errors };
}

async function measure(
  nodes: ProcessGroup<WatchedNode>,
  watchers: ChildRpc<Watchers>,
  client: RslClient<Counters>,
  options: Setup & Load & Pick<Options, 'profile'>,
) {
  const { profile } = options;
  await nodes.get(1).rpc.createGroup();
  const roles = Object.entries({ ...(await nodes.findRoles()), watchers });
  await watchers.rpc.start();

  let beginning: Promise<unknown> | undefined;
  const { errors, writes, ...schedule } = await write(client, options, () => {
    const calls = roles.map(async ([, { probe }]) => {
      if (profile !== undefined) await probe.beginProfile();
      await probe.resetCpu();
    });
    beginning = Promise.all(calls).catch((error: unknown) => error);
  });
  const failure = await beginning;
  if (failure instanceof Error) throw failure;
  const cores: Record<string, number> = {};
  for (const [role, { probe }] of roles) cores[role] = await probe.coresUsed();

  const finalValues = schedule.dueMsByCounter.map(({ length }) => length);
  const deadlineMs = nowMs() + drainMs;
  while (nowMs() < deadlineMs && !(await watchers.rpc.haveReached(finalValues))) await sleep(100);
  if (profile !== undefined)
    for (const [role, { probe }] of roles) await probe.endProfile(profile, role);
  const summary = await watchers.rpc.summarize(schedule);
  return { writes, ...summary, cores, errors: [...errors, ...summary.errors] };
}

export function run({ small = false, ...given }: Options): Promise<Verdict> {
  return withTestbed(async (testbed) => {
    const addresses = await findFreeAddresses(3);
    const workload = { ...(small ? smallSize : fullSize), ...given };
    const nodes = new ProcessGroup<WatchedNode>(testbed, 'watched-node', addresses, {});
    const setup = { ...workload, members: nodes.members };
    const watchers = testbed.start<Watchers>('watchers', { setup });
    const client = connect<Counters>({ addresses });
    try {
      const { cores, errors, ...results } = await measure(nodes, watchers, client, setup);
      console.table([results]);
      console.table({ cores });
      if (errors.length > 0) console.log(`first error: ${errors[0]}`);
      const isCorrect = errors.length === 0 && results.undelivered === 0;
      const verdict = { isCorrect, isFast: results.p99Ms <= p99MsMax };
      const watches = workload.counters * watchesPerCounter;
      const report = { watches, ...workload, ...results, cores, errors: errors.length, p99MsMax };
      console.log(JSON.stringify({ ...report, ...verdict }));
      return verdict;
    } finally {
      await client.close();
    }
  });
}
