/**
 * `bench archiver`: measures the lag of an archive and of its feed at a fixed rate of calls, and
 * then the rate of orders without an archiver, with a running one and with a frozen one.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { connect, type RslClient } from '@rsl/node';
import { openArchive } from '@rsl/snapshot/archive';
import { findFreeAddresses } from '../../free-ports.ts';
import { median, roundTo, sum } from '../../math.ts';
import { ProcessGroup } from '../../process-group.ts';
import { type Testbed, withTestbed } from '../../testbed.ts';
import type { shop } from '../../typed/machines/shop.ts';
import type { NodeProcess } from '../../typed/processes.ts';
import { RandomOrders } from '../../typed/shop.ts';
import type { Verdict } from '../../verdict.ts';
import { waitFor } from '../../wait-for.ts';
import type { Arrival, FeedArrival, Reader } from './readers.ts';

const fullSize = { perSecond: 5_000, callers: 256, lagMs: 12_000, rounds: 4, rateMs: 1_500 };
const smallSize = { perSecond: 200, callers: 8, lagMs: 500, rounds: 1, rateMs: 100 };
const targets = { frozenRatioMin: 0.95, archiveP99MsMax: 1_500, feedP99MsMax: 2_000 };
const workload = { typedLoad: 'orders', store: 'file', isolation: 'inline', inFlight: 1 };

type Setup = typeof fullSize & {
  readonly testbed: Testbed;
  readonly addresses: readonly string[];
  readonly client: RslClient<typeof shop>;
};

/** Returns the calls per second. */
async function placeOrders({ callers, client }: Setup, ms: number, perSecond?: number) {
  const all = Array.from({ length: callers }, () => client.commands);
  const measurement = await new RandomOrders().measure(all, { ms, perSecond, withReceipt: true });
  if (measurement.errors > 0) throw new Error(`a call has failed: ${measurement.firstError}`);
  return (1_000 * measurement.completed) / measurement.ms;
}

/** Starts an archiver on a new folder, and waits until it has caught up. */
export async function startArchiver({
  addresses,
  client,
  testbed,
}: Omit<Setup, keyof typeof fullSize>) {
  const directory = mkdtempSync(join(testbed.directory, 'archive-'));
  const server = dirname(createRequire(import.meta.url).resolve('@rsl/server/package.json'));
  const args = ['backup', '--follow', `--to=${directory}`, `--address=${addresses.join()}`];
  const child = spawn(process.execPath, [join(server, 'dist/production/main.js'), ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  const exited = once(child, 'exit');
  const kill = (): Promise<unknown> => (child.kill('SIGKILL'), exited);
  testbed.adopt({ kill });
  const catchUp = async (): Promise<void> => {
    const { executedThrough } = await client.status();
    await waitFor('the archiver to catch up', async () => {
      const archive = await openArchive(directory).catch(() => undefined);
      return archive !== undefined && archive.decidedThrough >= executedThrough;
    });
  };
  await catchUp();
  return { directory, catchUp, kill, freeze: () => child.kill('SIGSTOP') };
}

/** Each call counts once, whatever the size of its slot. */
function p99Of(slots: readonly FeedArrival[], arrivalMsOf: (slot: FeedArrival) => number): number {
  const lags = slots.flatMap((one) => Array(one.calls).fill(arrivalMsOf(one) - one.timeMs));
  return lags.sort((a, b) => a - b)[Math.floor(0.99 * lags.length)] as number;
}

async function measureLag(setup: Setup) {
  const { client, lagMs, perSecond, testbed } = setup;
  const { directory, kill } = await startArchiver(setup);
  const archive = testbed.start<Reader<Arrival>>('archive-watcher', { setup: { directory } });
  const feed = testbed.start<Reader<FeedArrival>>('archive-feed', { setup: { directory } });
  const catchUp = async (): Promise<number> => {
    const { executedThrough } = await client.status();
    for (const { rpc } of [archive, feed])
      await waitFor('the readers', async () => (await rpc.lastSlot()) >= executedThrough);
    return executedThrough;
  };
  await placeOrders(setup, lagMs / 4, perSecond);
  const after = await catchUp();
  const callsPerSecond = Math.round(await placeOrders(setup, lagMs, perSecond));
  const through = await catchUp();
  const files = await archive.rpc.arrivals();
  const slots = (await feed.rpc.arrivals()).filter(({ slot }) => slot > after && slot <= through);
  await Promise.all([kill(), archive.kill(), feed.kill()]);
  return {
    callsPerSecond,
    calls: sum(slots.map(({ calls }) => calls)),
    archiveP99Ms: p99Of(slots, (one) => files.find(({ slot }) => slot >= one.slot)?.atMs ?? NaN),
    feedP99Ms: p99Of(slots, ({ atMs }) => atMs),
  };
}

/** Each round compares neighboring measurements, because the machine's speed drifts. */
async function measureRates(setup: Setup) {
  const rounds: Record<'without' | 'running' | 'frozen' | 'catchUpMs', number>[] = [];
  await placeOrders(setup, setup.rateMs);
  while (rounds.length < setup.rounds) {
    const archiver = await startArchiver(setup);
    const running = await placeOrders(setup, setup.rateMs);
    const endMs = performance.now();
    await archiver.catchUp();
    const catchUpMs = performance.now() - endMs;
    await placeOrders(setup, setup.rateMs / 5);
    archiver.freeze();
    const frozen = await placeOrders(setup, setup.rateMs);
    await archiver.kill();
    rounds.push({ running, frozen, catchUpMs, without: await placeOrders(setup, setup.rateMs) });
  }
  const medianOf = (pick: (round: (typeof rounds)[number]) => number, decimals = 0): number =>
    roundTo(median(rounds.map(pick)), decimals);
  return {
    withoutPerSecond: medianOf(({ without }) => without),
    frozenPerSecond: medianOf(({ frozen }) => frozen),
    frozenRatio: medianOf(({ frozen, without }) => frozen / without, 3),
    runningRatio: medianOf(({ running, without }) => running / without, 3),
    catchUpAfterPeakMs: medianOf(({ catchUpMs }) => catchUpMs),
  };
}

export function run({ small }: { readonly small?: boolean }): Promise<Verdict> {
  return withTestbed(async (testbed) => {
    const addresses = await findFreeAddresses(3);
    const options = { setup: { workload } };
    await new ProcessGroup<NodeProcess>(testbed, 'typed-node', addresses, options).findLeader();
    const client = connect<typeof shop>({ addresses });
    const setup = { ...(small ? smallSize : fullSize), addresses, client, testbed };
    await placeOrders(setup, 0);
    const lag = await measureLag(setup);
    const rates = await measureRates(setup);
    await client.close();
    const isFast =
      rates.frozenRatio >= targets.frozenRatioMin &&
      lag.callsPerSecond >= 0.95 * setup.perSecond &&
      lag.archiveP99Ms <= targets.archiveP99MsMax &&
      lag.feedP99Ms <= targets.feedP99MsMax;
    // A failed call, or a replay that differs in the feed, has already thrown.
    const verdict = { isCorrect: lag.calls > 0, isFast: small === true || isFast };
    console.log(JSON.stringify({ lag, rates, targets, ...verdict }));
    return verdict;
  });
}
