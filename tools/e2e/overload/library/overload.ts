/** Offers the shop more than its capacity from callers that retry, and checks what still works. */
import { setTimeout as delay } from 'node:timers/promises';
import { connect, type RslClient } from '@rsl/node';
import pWaitFor from 'p-wait-for';
import { hangTimeoutMs, waitOptions } from '../../../cluster/deadline.ts';
import type { Load } from './callers.ts';
import type { Child, ShopGroup } from './group.ts';
import type { Report } from './report.ts';
import type { shop } from './shop.ts';
import { Source } from './source.ts';

export interface Overload {
  readonly call: 'order' | 'search';
  /** The number of clients, or `node` for calls on all three nodes. */
  readonly from: number | 'node';
  /** The rate of new requests, as a multiple of the capacity. */
  readonly factor: number;
  readonly timeoutMs: number;
}

/** The cost is tied to the timeout, so that each of 200 clients has room for a few calls in one. */
export const costMsOf = ({ timeoutMs }: Overload): number => timeoutMs / 500;
/** The load before and after the overload, as a multiple of the capacity. */
const normalFactor = 0.3;
const growthMiBMax = 20;

interface Run extends Overload {
  readonly group: ShopGroup;
  readonly report: Report;
  /** A client that takes no part in the overload. */
  readonly observer: RslClient<typeof shop>;
  readonly children: readonly Child[];
  readonly measuredMs: number;
}

export async function overload(group: ShopGroup, report: Report, options: Overload): Promise<void> {
  const { call, factor, from, timeoutMs } = options;
  // The measurement leaves out the start of the overload, when the queues are still filling.
  const [fillingMs, measuredMs, normalMs] = [2 * timeoutMs, 3.5 * timeoutMs, 0.75 * timeoutMs];
  const clients = from === 'node' ? [] : [await group.startClients(from)];
  const otherClient = await group.startClients(1);
  const observer = connect<typeof shop>({ addresses: group.addresses });
  group.onClose(() => observer.close());
  const children = [...group.nodes, ...clients, otherClient];
  const run = { ...options, group, report, observer, children, measuredMs };
  const source = new Source(from === 'node' ? group.nodes : clients);
  const load: Load = { call, timeoutMs, attempts: 3 };

  const capacity = await source.measureCapacity(call);
  // With a lower capacity, 1.5 times as much would be no overload, and 0.8 of it no achievement.
  const capacityMax = 1_000 / costMsOf(options);
  report.check('the handlers limit the capacity', capacity > 0.7 * capacityMax, {
    capacity,
    capacityMax,
  });
  const ballots = await readBallots(group);
  await source.offer(load, normalFactor * capacity);
  const normal = await source.measure(normalMs);
  const executedBefore = (await readCallIds(run)).length;

  await source.offer(load, factor * capacity);
  await delay(fillingMs);
  await source.sumUp();
  const costlyCallsBefore = await countCostlyCalls(group);
  await Promise.all([
    checkMemory(run),
    checkOtherCalls(run, new Source([otherClient])),
    checkWatch(run),
    checkMembers(run),
    delay(measuredMs - 1_000).then(() => checkCommandLine(run)),
  ]);
  const during = await source.sumUp();
  // This figure shows whether a group with few results is idle, or works for callers who have left.
  const resultsPerExecution =
    during.results / ((await countCostlyCalls(group)) - costlyCallsBefore);
  await source.offer(load, normalFactor * capacity);
  await delay(2 * timeoutMs);
  const after = await source.measure(normalMs);
  await source.stop();

  const resultRatio = during.perSecond / capacity;
  report.check('results reach 0.8 of the capacity', resultRatio >= 0.8, {
    resultRatio,
    resultsPerExecution,
  });
  const { RSL_OVERLOADED: refused = 0, ...otherErrors } = during.errors;
  const failed = Object.values(otherErrors).reduce((sum, count) => sum + count, 0);
  report.check('the excess is refused', refused > 0 && failed < during.results / 100, during);
  const isNormal = after.medianMs <= normal.medianMs + timeoutMs / 20;
  report.check('latency is normal after two timeouts', isNormal, { normal, after });
  report.checkNoErrors('no call fails after two timeouts', after);
  const ballotsAfter = await readBallots(group);
  report.check('there is no election', ballotsAfter === ballots, { ballots, ballotsAfter });
  await checkOutcomes(run, executedBefore);
}

const readCallIds = ({ observer }: Run): Promise<readonly number[]> =>
  observer.queries.callIds(undefined, { timeoutMs: hangTimeoutMs });

async function countCostlyCalls({ nodes }: ShopGroup): Promise<number> {
  return Math.max(...(await Promise.all(nodes.map((node) => node.call('countCostlyCalls')))));
}

const readBallots = async (group: ShopGroup): Promise<string> =>
  (await group.statuses()).map(({ ballot }) => Object.values(ballot).join('.')).join();

async function checkMemory({ children, measuredMs, report }: Run): Promise<void> {
  const measure = async (): Promise<number[]> => {
    const sizesMiB = [];
    // One at a time, because concurrent garbage collections can last for an election timeout.
    for (const child of children) sizesMiB.push(await child.call('measureLiveMiB'));
    return sizesMiB;
  };
  const beforeMiB = await measure();
  await delay(measuredMs);
  const growthMiB = (await measure()).map((mib, i) => mib - (beforeMiB[i] as number));
  report.check('memory is bounded', Math.max(...growthMiB) < growthMiBMax, { growthMiB });
}

/** Makes queries during an overload of commands, and commands during an overload of queries. */
async function checkOtherCalls(run: Run, source: Source): Promise<void> {
  const { call, measuredMs, report, timeoutMs } = run;
  await source.offer({ call: call === 'order' ? 'sold' : 'order', timeoutMs, attempts: 1 }, 10);
  await delay(measuredMs);
  await source.stop();
  const calls = call === 'order' ? 'queries' : 'commands';
  report.checkNoErrors(`another client's ${calls} get results`, await source.sumUp());
}

async function checkWatch({ measuredMs, observer, report, timeoutMs }: Run): Promise<void> {
  const signal = AbortSignal.timeout(measuredMs);
  const timesMs = [performance.now()];
  let failure: string | undefined;
  try {
    for await (const _ of observer.watch.sold('apple', { signal })) timesMs.push(performance.now());
  } catch (error) {
    if (!signal.aborted) failure = String(error);
  }
  const gapMs = Math.max(...timesMs.map((ms, i) => (timesMs[i + 1] ?? performance.now()) - ms));
  report.check('a watch goes on', failure === undefined && gapMs < timeoutMs, { gapMs, failure });
}

async function checkMembers({ group, measuredMs, report, timeoutMs }: Run): Promise<void> {
  const reasons = new Set<string>();
  let [timerMs, effectMs] = [0, 0];
  for (const endMs = Date.now() + measuredMs; Date.now() < endMs; await delay(500)) {
    const probe = async (port: number): Promise<void> => {
      const response = await fetch(`http://127.0.0.1:${port}/readyz`);
      const text = await response.text();
      if (!response.ok) reasons.add(text);
    };
    await Promise.all(group.adminPorts.map(probe));
    for (const { effects, timers } of await group.statuses()) {
      timerMs = Math.max(timerMs, Date.now() - (timers[0]?.dueAtMs ?? Infinity));
      effectMs = Math.max(effectMs, Date.now() - (effects[0]?.oldestTimeMs ?? Infinity));
    }
  }
  report.check('every member is ready', reasons.size === 0, [...reasons]);
  report.check('timers run on time', timerMs < timeoutMs, { timerMs });
  // An effect waits for two slots: the one that records it, and the one with its report.
  report.check('effects are completed', effectMs < 2 * timeoutMs, { effectMs });
}

async function checkCommandLine({ group, report }: Run): Promise<void> {
  // The milder the overload, the later the first refusal, and so the alarm.
  const hasAlarm = async (): Promise<boolean> =>
    (await group.statuses()).some(({ alarms }) => alarms.some(({ kind }) => kind === 'overloaded'));
  await pWaitFor(hasAlarm, waitOptions('the alarm `overloaded`'));
  const [status, canStop] = await Promise.all([
    group.runRsl('status'),
    group.runRsl('can-stop', '1'),
  ]);
  const showsAlarm = status.exitCode === 3 && status.output.includes('alarm overloaded: ');
  report.check('rsl status shows the alarm', showsAlarm, showsAlarm ? undefined : status);
  report.check('rsl can-stop allows a deploy', canStop.exitCode === 0, canStop);
}

/** Compares what the callers were told with what the shop has executed. */
async function checkOutcomes(run: Run, executedBefore: number): Promise<void> {
  const { children, report } = run;
  const reported = await Promise.all(children.map((child) => child.call('outcomes')));
  const outcomes = new Map(reported.flatMap((map) => [...map]));
  const callIds = await readCallIds(run);
  const executedIds = new Set(callIds);
  const wrong = {
    refusedButExecuted: callIds.filter((id) => !outcomes.has(id)).length,
    executedTwice: callIds.length - executedIds.size,
    lost: [...outcomes].filter(([id, told]) => told === 'executed' && !executedIds.has(id)).length,
  };
  report.check('every outcome is true', Math.max(...Object.values(wrong)) === 0, wrong);
  const executed = callIds.length - executedBefore;
  const unknown = callIds.filter((id) => outcomes.get(id) === 'unknown').length;
  report.check('under 1% of the outcomes are unknown', unknown < executed / 100, {
    executed,
    unknown,
  });
}
