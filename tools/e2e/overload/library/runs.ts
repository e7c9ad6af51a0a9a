/** The runs against the library: overloads, and loads under which no call may be refused. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { Load } from './callers.ts';
import { type Conditions, ShopGroup } from './group.ts';
import { costMsOf, type Overload, overload } from './overload.ts';
import { Report } from './report.ts';
import { Source } from './source.ts';
import { jobs, takeTurns } from './turns.ts';

type Scenario = (group: ShopGroup, report: Report) => Promise<void>;

/** At this cost, 1,000 waiting callers need well under half of the default timeout. */
const defaults: Conditions = { costMs: 3, roundTripMs: 0 };

const defineRun =
  (scenario: Scenario, changes: Partial<Conditions> = {}) =>
  () =>
    ShopGroup.run({ ...defaults, ...changes }, async (group) => {
      const report = new Report();
      await scenario(group, report);
      assert.ok(report.failures === 0, `${report.failures} checks have failed`);
    });

/** The timeout is short, so that an overload of some seconds lasts for many timeouts. */
function defineOverload(changes: Partial<Overload>, roundTripMs = 0) {
  const options: Overload = { call: 'order', from: 1, factor: 3, timeoutMs: 2_000, ...changes };
  const costMs = costMsOf(options);
  return defineRun((group, report) => overload(group, report, options), { costMs, roundTripMs });
}

/** Orders with the default timeout, and without retries. */
const patient: Load = { call: 'order', timeoutMs: 10_000, attempts: 1 };

async function startSources(group: ShopGroup, nodes = group.nodes) {
  return { client: new Source([await group.startClients(1)]), node: new Source(nodes) };
}

const burst: Scenario = async (group, report) => {
  const sources = await startSources(group);
  const capacity = await sources.client.measureCapacity('order');
  const calls = Math.round((0.4 * patient.timeoutMs * capacity) / 1_000);
  for (const [name, source] of Object.entries(sources)) {
    await source.sumUp();
    await source.callInTurn(patient, calls, calls);
    report.checkNoErrors(`a burst from a ${name} gets results`, await source.sumUp());
  }
};

const waitingCallers: Scenario = async (group, report) => {
  for (const [name, source] of Object.entries(await startSources(group))) {
    await source.sumUp();
    await source.callInTurn(patient, 1_000, 3_000);
    report.checkNoErrors(`1,000 callers on a ${name} get results`, await source.sumUp());
  }
};

/** Pauses a follower too, so that the first calls wait for over half of their timeout. */
const failover: Scenario = async (group, report) => {
  const leaderIndex = (await group.statuses()).findIndex(({ state }) => state === 'leader');
  const [leader, paused, survivor] = [0, 1, 2].map((i) => group.nodes[(leaderIndex + i) % 3]);
  assert.ok(leaderIndex >= 0 && leader && paused && survivor, 'the group has a leader');
  const sources = Object.entries(await startSources(group, [survivor]));
  for (const [, source] of sources) {
    await source.callInTurn(patient, 100, 100);
    await source.offer(patient, 25);
  }
  paused.process.kill('SIGSTOP');
  leader.process.kill('SIGKILL');
  await delay(0.55 * patient.timeoutMs);
  paused.process.kill('SIGCONT');
  await delay(0.2 * patient.timeoutMs);
  for (const [name, source] of sources) {
    await source.stop();
    report.checkNoErrors(`calls from a ${name} wait through a failover`, await source.sumUp());
  }
};

const origins = { client: 1, '200-clients': 200, node: 'node' } as const;

export const libraryRuns: Readonly<Record<string, () => Promise<void>>> = {
  ...Object.fromEntries(
    Object.entries(origins).flatMap(([name, from]) =>
      [1.5, 3, 10].map((factor) => [
        `library/${name}/${factor}x`,
        // The longer timeout halves the capacity, so that the callers can offer ten times as much.
        defineOverload({ from, factor, timeoutMs: factor === 10 ? 4_000 : 2_000 }),
      ]),
    ),
  ),
  // A call takes two round trips, which must be well below half of its timeout.
  'library/round-trip': defineOverload({ timeoutMs: 4_000 }, 300),
  'library/queries': defineOverload({ call: 'search' }),
  ...Object.fromEntries(
    Object.entries(jobs).flatMap(([name, job]) =>
      [0, 60].map((roundTripMs) => [
        `library/turns/${name}/${roundTripMs}ms`,
        defineRun((group, report) => takeTurns(group, report, job), { roundTripMs }),
      ]),
    ),
  ),
  'library/no-refusals/burst': defineRun(burst),
  'library/no-refusals/waiting-callers': defineRun(waitingCallers),
  'library/no-refusals/failover': defineRun(failover),
};
