/**
 * `bench tracker`: measures the queries and the live boards of an issue tracker. The three nodes
 * are child processes, and this process makes the calls and holds the watches.
 */
import { connect } from '@rsl/node';
import { findFreeAddresses } from '../../free-ports.ts';
import { ProcessGroup } from '../../process-group.ts';
import { profileDuring } from '../../processes/probe.ts';
import { type Testbed, withTestbed } from '../../testbed.ts';
import type { Verdict } from '../../verdict.ts';
import { type BoardLoad, type BoardSetup, measureBoards } from './boards.ts';
import { type CallCost, indexedPage, measureCalls, postgresqlPage } from './calls.ts';
import type { tracker } from './issues.ts';
import type { TrackerNode } from './node.ts';
import { startPostgresql } from './postgresql.ts';
import type { Setup } from './setup.ts';

interface Options extends Partial<Pick<BoardSetup, 'boards' | 'perSecond' | 'seconds'>> {
  readonly load: readonly ('calls' | BoardLoad)[];
  readonly postgresql?: boolean;
  readonly profile?: string;
  readonly small?: boolean;
}

const fullSize = { issueCount: 100_000, boards: 1_000, perSecond: 200, seconds: 5 };
const smallSize = { issueCount: 2_000, boards: 40, perSecond: 100, seconds: 0.1 };
const issuesPerFill = 100;
const p99MsMax = 100;
/** The CPU time of an indexed page, relative to PostgreSQL's. */
const pageCpuRatioMax = 1.5;

async function fill({ client, issueCount, nodes }: Setup): Promise<void> {
  await nodes.get(1).rpc.createGroup();
  for (let from = 0; from < issueCount; from += issuesPerFill)
    await client.commands.fill({ from, before: from + issuesPerFill }, { timeoutMs: 120_000 });
  // Save now, so that the snapshot that the fill makes due does not fall into a measurement.
  await nodes.callAll(({ rpc }) => rpc.save());
}

async function measure(testbed: Testbed, setup: BoardSetup, options: Options) {
  const { load: loads, profile } = options;
  const withProfile = async <T>(load: string, run: () => Promise<T>): Promise<T> =>
    profile === undefined
      ? run()
      : profileDuring(
          await setup.nodes.findRoles(),
          { directory: profile, prefix: `${load}-` },
          run,
        );
  let calls: Record<string, CallCost> = {};
  // The calls come first, because PostgreSQL has the issues as they are before any move.
  if (loads.includes('calls')) {
    const server = options.postgresql
      ? await startPostgresql(testbed, setup.issueCount)
      : undefined;
    calls = await withProfile('calls', () => measureCalls(setup, server));
    console.table(calls);
  }
  const live: Record<string, Awaited<ReturnType<typeof measureBoards>>> = {};
  for (const load of loads.filter((name) => name !== 'calls'))
    live[load] = await withProfile(load, () => measureBoards(load, setup));
  if (Object.keys(live).length > 0) console.table(live);
  return { calls, live };
}

export function run(options: Options): Promise<Verdict> {
  return withTestbed(async (testbed) => {
    const workload = { ...(options.small ? smallSize : fullSize), ...options };
    const addresses = await findFreeAddresses(3);
    const nodes = new ProcessGroup<TrackerNode>(testbed, 'tracker-node', addresses, {
      nodeFlags: [],
    });
    const setup = { ...workload, nodes, client: connect<typeof tracker>({ addresses }) };
    try {
      await fill(setup);
      const { calls, live } = await measure(testbed, setup, options);
      const postgresqlUs = calls[postgresqlPage]?.cpuUs ?? Infinity;
      const rows = Object.values(live);
      const verdict = {
        isCorrect: rows.every(({ refusals, undelivered }) => refusals + undelivered === 0),
        isFast:
          (calls[indexedPage]?.cpuUs ?? 0) <= pageCpuRatioMax * postgresqlUs &&
          (live['moves']?.p99Ms ?? 0) <= p99MsMax &&
          (live['comments']?.evaluationsPerWrite ?? 0) === 0,
      };
      const targets = { p99MsMax, pageCpuRatioMax };
      console.log(JSON.stringify({ ...workload, calls, live, ...targets, ...verdict }));
      return verdict;
    } finally {
      await setup.client.close();
    }
  });
}
