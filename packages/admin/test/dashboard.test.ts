/** Tests the dashboard's files and calculations. tools/cluster/integration runs it in a browser. */
import { expect, test } from 'vitest';
import type { DashboardData, DashboardResponse, MemberOverview } from '../dashboard/data.ts';
import { addToHistory, type GapCause } from '../dashboard/history.ts';
import { predictQuorum } from '../dashboard/membership.ts';
import { describeRelease, listDeploys } from '../dashboard/releases.ts';
import { findLeaderChanges, markGaps } from '../dashboard/samples.ts';
import { describeVersions } from '../dashboard/versions.ts';
import { assetPaths, loadAsset } from '../src/http/assets.ts';

const samplesAt = (...seconds: number[]) => seconds.map((s) => ({ atMs: s * 1_000, members: {} }));

test('the page refers to exactly the other assets, by relative URLs', async () => {
  const page = new TextDecoder().decode((await loadAsset('/')).body);
  const paths = [...page.matchAll(/(?:src|href)="(.+?)"/g)].map(([, name]) => `/${name}`);
  expect(new Set(['/', ...paths])).toEqual(new Set(assetPaths));
  for (const path of paths) expect((await loadAsset(path)).body.length).toBeGreaterThan(0);
});

function historyOf(...changes: { gap?: GapCause; [field: string]: unknown }[]): DashboardData {
  const health = { kind: 'healthy' };
  const members = [{ id: 1, role: 'voter' }];
  const initial = { atMs: 0, self: 1, leader: 1, configuration: 1, health, members };
  let history: DashboardData | undefined;
  for (const { gap, ...change } of changes) {
    const response = { overview: { ...initial, ...change } } as unknown as DashboardResponse;
    history = addToHistory(history, response, gap ? [gap] : []);
  }
  return history as DashboardData;
}

test.for([
  ['keeps five minutes, without duplicates', [1, 2, 301, 301, 302], [2, 301, 302]],
  ['continues on a member whose clock is behind', [1, 2, 4, 5, 3], [1, 2, 3]],
] as const)('the history %s', ([, polled, kept]) => {
  const history = historyOf(...polled.map((seconds) => ({ atMs: seconds * 1_000 })));
  expect(history.samples).toMatchObject(samplesAt(...kept));
});

test('the timeline has each change once, and frequent snapshots displace no election', () => {
  const withReport = (report: object, isReachable = true) => ({
    members: [{ id: 3, role: 'observer', isReachable, report: { alarms: [], ...report } }],
  });
  const alarming = withReport({ alarms: [{ kind: 'log-full', message: 'free some space' }] });
  const last = { ...withReport({}, false), leader: 2, configuration: 2 };
  const { events } = historyOf(withReport({}), alarming, alarming, withReport({}), last);
  expect(events.map(({ message }) => message).toReversed()).toEqual([
    'Member 1 is the leader.',
    'Member 3 raised the alarm log-full: free some space.',
    'Member 3 cleared the alarm log-full.',
    'Member 2 became the leader.',
    'Configuration 2 has the members 3 (observer).',
    'Member 3 became unreachable.',
  ]);
  const saves = Array.from({ length: 50 }, (_, slot) => withReport({ newestSnapshot: { slot } }));
  expect(historyOf(...saves).events.slice(20)).toMatchObject([{ kind: 'election' }]);
});

test.for([
  ['hidden', 5_000, 'No data for 3 s, because the page was hidden.'],
  ['failed', 32_000, 'No data for 30 s, because the page could not reach the group.'],
  [undefined, 62_000, 'No data for 1 min.'],
] as const)(
  'a change during a gap (%s) gets no exact time, line or marker',
  ([gap, atMs, message]) => {
    const { events, samples } = historyOf(
      { atMs: 2_000 },
      { atMs, leader: 2, ...(gap && { gap }) },
    );
    expect(events.slice(0, 2)).toMatchObject([
      { message: 'Member 2 became the leader.', sinceMs: 2_000, atMs },
      { message, sinceMs: 2_000, atMs },
    ]);
    expect(markGaps(samples).map((sample) => sample.atMs)).toEqual([2_000, 2_001, atMs]);
    expect(findLeaderChanges(samples)).toEqual([]);
  },
);

test('the timeline has the start and the end of an outage', () => {
  const { events } = historyOf({}, { health: { kind: 'unavailable' } }, {});
  expect(events.map(({ message }) => message).slice(0, 2)).toEqual([
    'The group became available.',
    'The group became unavailable.',
  ]);
});

test('a new group clears the history, but a replica that waits for its group does not', () => {
  const earlier = [{ groupId: 'a' }, { atMs: 1, leader: 2 }];
  expect(historyOf(...earlier, { atMs: 2, groupId: 'a' }).samples).toHaveLength(3);
  expect(historyOf(...earlier, { atMs: 2, groupId: 'b', gap: 'failed' })).toMatchObject({
    samples: [{ atMs: 2 }],
    events: [{ message: 'Member 1 is the leader.' }],
  });
});

test('the predicted quorum counts only voters that are voting', () => {
  const up = { role: 'voter', isVoting: true } as const;
  const down = { ...up, isVoting: false };
  expect(predictQuorum([up, up, up, up]).text).toMatch(/need 3 .* tolerate 1 failure/);
  expect(predictQuorum([up, up, down]).text).toContain('one more failure will stop it');
  expect(predictQuorum([up, down, { ...up, role: 'observer' }]).text).toContain('no quorum');
});

test("a member's release is marked as active, failed or not active", () => {
  const overview = { release: { active: 'a', failed: 'b', waitsFor: [] } };
  const texts = ['a', 'b', 'c', undefined].map((release) => describeRelease({ release }, overview));
  expect(texts).toEqual([
    'release a (active)',
    'release b (failed)',
    'release c (not active)',
    undefined,
  ]);
});

test('a deploy says what it is waiting for', () => {
  const deploysOf = (...waitsFor: number[]) => listDeploys({ release: { next: 'b', waitsFor } });
  expect([...deploysOf(2, 3), ...deploysOf(3), ...deploysOf()]).toMatchObject([
    { title: 'Deploying release b', detail: 'Waiting for members 2, 3 to start with it' },
    { detail: 'Waiting for member 3 to start with it' },
    { detail: 'Waiting for the leader to switch' },
  ]);
  expect(listDeploys({ release: { active: 'a', waitsFor: [] } })).toEqual([]);
});

test('a member shows first the versions that differ, and marks those of a minority', () => {
  const memberOf = (log: string, node: string, isReachable: boolean) => {
    const packages = { '@rsl/core': '1.4.0', '@rsl/log-file': log, '@rsl/node': node };
    const report = { version: '7', versions: { runtime: 'Node 22.11.0', packages } };
    return { isReachable, isStale: false, report } as unknown as MemberOverview;
  };
  const members = [
    memberOf('1.0.1', '1.2.0', true),
    memberOf('1.0.0', '1.2.0', true),
    memberOf('1.0.0', '1.2.0', true),
    memberOf('1.0.0', '1.1.0', false),
  ];
  const texts = members.map((member) =>
    describeVersions(member, { members }).map(({ isOutlier, text }) =>
      isOutlier ? `! ${text}` : text,
    ),
  );
  expect(texts).toEqual([
    ['! @rsl/log-file 1.0.1', '7', 'RSL 1.4.0', 'Node 22.11.0'],
    ['@rsl/log-file 1.0.0', '7', 'RSL 1.4.0', 'Node 22.11.0'],
    ['@rsl/log-file 1.0.0', '7', 'RSL 1.4.0', 'Node 22.11.0'],
    [],
  ]);
});
