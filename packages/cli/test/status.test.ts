/** How `rsl status` compares the answers of several nodes, and formats them. */
import type { GroupOverview, MemberReport } from '@rsl/node/internal';
import type { ReplicaStatus } from '@rsl/core';
import { expect, test } from 'vitest';
import { type Answer, compareAnswers } from '../src/status/group-report.ts';
import { formatStatus } from '../src/status/status-table.ts';

const healthOf = (kind: GroupOverview['health']['kind']) => ({
  kind,
  failuresTolerated: 0,
  message: 'Why.',
});

function answerOf(self: number, changes: Partial<GroupOverview> = {}, groupId = 'a'): Answer {
  const overview: GroupOverview = {
    group: 'shop',
    groupId,
    self,
    state: 'follower',
    atMs: 0,
    effects: [],
    timers: [],
    health: healthOf('healthy'),
    timeouts: { electionMs: 300, voteMs: 400, roundTripMs: 1, writeMs: 99 },
    leader: 1,
    configuration: 1,
    members: [],
    ...changes,
  };
  return { endpoint: `h:${self}`, overview, status: {} as ReplicaStatus };
}

const dead = { endpoint: 'h:9', error: 'refused' };
const cutOff = answerOf(3, { health: healthOf('unavailable'), leader: undefined });

test.for([
  ['healthy servers', [answerOf(1), answerOf(2)], 0, /^$/],
  ['a degraded group', [answerOf(1, { health: healthOf('degraded') })], 3, /^$/],
  ['one dead endpoint', [dead, answerOf(1)], 3, /^$/],
  ['a server that is cut off', [cutOff, answerOf(1)], 3, /h:1 and h:3 .* leader: 1 and none/],
  ['two configurations', [answerOf(1), answerOf(2, { configuration: 2 })], 3, /configuration/],
  ['no answer', [dead], 1, /^$/],
  ['no quorum', [cutOff], 1, /^$/],
  ['two groups', [answerOf(1), answerOf(2, { group: 'x' })], 1, /named shop and x/],
  ['two groups of the same name', [answerOf(1), answerOf(2, {}, 'b')], 1, /different groups/],
] as const)('gives the exit code and the disagreements for %s', ([, results, code, pattern]) => {
  const { disagreements, exitCode } = compareAnswers(results);
  expect(exitCode).toBe(code);
  expect(disagreements.join()).toMatch(pattern);
});

test('prefers the answer of a member that has the release of the group', () => {
  const lacking = { ...answerOf(1), status: { release: { missing: 'a' } } as ReplicaStatus };
  const serving = answerOf(2);
  expect(compareAnswers([lacking, serving]).shown).toBe(serving);
  expect(compareAnswers([cutOff, lacking]).shown).toBe(lacking);
});

test('shows alarms and progress, but does not present a stale report as current', () => {
  const report: MemberReport = {
    state: 'follower',
    version: '1.2.3',
    versions: { runtime: 'Bun 1.2.0', packages: { '@rsl/core': '1.4.0' } },
    startedAtMs: 0,
    slots: { first: 1, executedThrough: 4, decidedThrough: 4, proposedThrough: 4, inFlightMax: 1 },
    disk: { usedBytes: 2 ** 20, freeBytes: 2 ** 30 },
    certificateExpiresAtMs: 3 * 86_400_000,
    snapshotOperations: [{ kind: 'copying', slot: 8, bytes: 1_024, bytesTotal: 2_048 }],
    alarms: [{ kind: 'log-full', message: 'no\u001Broom' }],
  };
  const common = {
    role: 'voter',
    address: 'h:1',
    executedThrough: 4,
    lagSlots: 5,
    release: 'abc',
    report,
  } as const;
  const catchUp = { fromSlot: 0, targetSlot: 9 };
  const answer = answerOf(1, {
    members: [
      { ...common, id: 1, isVoting: true, isReachable: true, isStale: false, catchUp },
      {
        ...common,
        id: 2,
        isVoting: false,
        isReachable: false,
        isStale: true,
        lastError: 'timed out',
      },
    ],
  });
  const lines = formatStatus(answer.overview, compareAnswers([answer])).split('\n');
  expect(lines.slice(2)).toEqual([
    'leader 1, configuration 1, election timeout 300 ms, vote timeout 400 ms',
    '',
    'id  role   state        voting  address  executed  lag ' +
      ' release  version  rsl    runtime    log    free   certificate',
    '1   voter  follower     yes     h:1      4         5   ' +
      ' abc      1.2.3    1.4.0  Bun 1.2.0  1 MiB  1 GiB  3 days',
    '2   voter  unreachable  no      h:1      4         5   ' +
      ' abc      -        -      -          -      -      3 days',
    '',
    'member 1: alarm log-full: no room',
    'member 1: copying the snapshot of slot 8, 1 KiB of 2 KiB',
    'member 1: catching up, at slot 4 of 9',
    'member 2: timed out',
  ]);
});

test('names the packages in which the reachable members differ', () => {
  const memberOf = (id: number, core: string, log: string) => {
    const packages = { '@rsl/core': core, '@rsl/log-file': log };
    const versions: MemberReport['versions'] = { runtime: 'Node 22.11.0', packages };
    const report = { versions, disk: { usedBytes: 0, freeBytes: 0 } } as MemberReport;
    const isReachable = id !== 4;
    return { id, role: 'voter', isVoting: true, isReachable, isStale: false, report } as const;
  };
  const members = [
    memberOf(1, '1.4.0', '1.0.1'),
    memberOf(2, '1.4.0', '1.0.0'),
    memberOf(3, '1.4.0', '1.0.0'),
    memberOf(4, '1.3.0', '1.0.0'),
  ];
  const answer = answerOf(1, { members });
  const lines = formatStatus(answer.overview, compareAnswers([answer])).split('\n');
  expect(lines.slice(3, 5)).toEqual([
    '@rsl/log-file is 1.0.1 on member 1, and 1.0.0 on members 2, 3',
    '',
  ]);
});

test('shows an unfinished deploy, and the work that is pending or set aside', () => {
  const idle = { name: 'idle', pending: 0, failing: 0, setAside: 0, backlogMax: 500 };
  const answer = answerOf(1, {
    atMs: 300_000,
    members: [
      {
        id: 1,
        role: 'voter',
        isVoting: true,
        isReachable: true,
        isStale: false,
        executedThrough: 4,
      },
    ],
    release: { active: 'a', next: 'b', waitsFor: [2, 3] },
    effects: [idle, { ...idle, name: 'mail', pending: 200, failing: 7, oldestAtMs: 0 }],
    timers: [{ name: 'expire', pending: 1, setAside: 2, dueAtMs: 400_000 }],
  });
  const lines = formatStatus(answer.overview, compareAnswers([answer])).split('\n');
  expect([...lines.slice(3, 5), ...lines.slice(-3)]).toEqual([
    'as of slot 4, the group runs release a',
    'a deploy is unfinished: no report of release b from members 2, 3',
    'work          pending  failing  set aside  longest wait',
    'effect mail   200      7        0          5 min',
    'timer expire  1        -        2          -',
  ]);
});

test('names no slot if the node that answers is missing from its list of members', () => {
  const answer = answerOf(1, { release: { active: 'a', waitsFor: [] } });
  const lines = formatStatus(answer.overview, compareAnswers([answer])).split('\n');
  expect(lines[3]).toBe('the group runs release a');
});
