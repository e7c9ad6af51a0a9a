/** Tests which members' delays set the timeouts, and the alarm about timeouts that have grown. */
import { expect, test } from 'vitest';
import { group } from '../../../test/paxos/fixture.ts';
import type { Alarm } from '../../ports/alarm.ts';
import { defaultTimings } from '../../limits.ts';
import { zeroDelayLinks } from '../../paxos/links/link-view.ts';
import type { Protocol } from '../../paxos/protocol.ts';
import { Quorum } from '../../paxos/quorum.ts';
import type { Contact } from '../members/status-poller.ts';
import { DelayMonitor } from './delay-monitor.ts';

interface Peer {
  readonly roundTripMs?: number;
  readonly writeMs?: number;
  readonly unansweredSinceMs?: number;
  /** Set on a leader. */
  readonly lateMembers?: readonly number[];
}

/** Member 1 measures. The peers are members 2 and up, and an undefined one is disconnected. */
function setUp(peers: (Peer | undefined)[], ownWriteMs = 0) {
  let alarms: readonly Alarm[] = [];
  let nowMs = 0;
  const contactWith = (id: number): Contact | undefined => {
    const peer = peers[id - 2];
    if (peer === undefined) return undefined;
    const { lateMembers, roundTripMs = 0, unansweredSinceMs, writeMs = 0 } = peer;
    const reply = { evidence: { writeMs, lateMembers } } as Contact['reply'];
    const shortestRoundTripMs = roundTripMs;
    return { roundTripMs, shortestRoundTripMs, intervalMs: 500, unansweredSinceMs, reply };
  };
  const application = { heapBytes: 0 };
  const view = { role: 'follower' };
  const monitor = new DelayMonitor({
    self: 1,
    timings: defaultTimings,
    application,
    lifecycle: { protocol: { view } as unknown as Protocol },
    links: { delays: zeroDelayLinks.delays },
    writes: { writeMs: ownWriteMs },
    poller: { contactWith },
    tracker: { quorum: new Quorum(group(peers.length + 1)) },
    alarms: { set: (_, next) => void (alarms = next) },
  });
  /** Lets time pass, and returns the alarms. */
  const run = (forMs: number): readonly Alarm[] => {
    for (const endMs = nowMs + forMs; nowMs < endMs;) monitor.onTick((nowMs += 100));
    return alarms;
  };
  return { application, monitor, peers, run, view };
}

const far = { roundTripMs: 450 };
const slow = { writeMs: 500 };
const silent = { unansweredSinceMs: 0 };

test.each<[string, (Peer | undefined)[], number, [electionMs: number, voteMs: number]]>([
  ['a fast group', [{ roundTripMs: 1, writeMs: 5 }, {}], 5, [300, 300]],
  ['one follower with a slow disk', [{}, { writeMs: 9_000 }], 0, [300, 300]],
  ['a slow disk on this replica only', [{}, {}], 9_000, [300, 300]],
  ['a silent peer', [{}, silent], 0, [300, 300]],
  ['only silent and disconnected peers', [{ ...silent, ...slow }, undefined], 0, [300, 300]],
  ['one distant voter of five', [{}, {}, {}, far], 0, [300, 300]],
  // A leader needs the distant voter as soon as the near one fails.
  ['one distant voter of three', [{}, far], 0, [1_800, 1_800]],
  ['a slow disk that a quorum needs', [silent, slow], 0, [300, 2_000]],
  ['slow disks everywhere', [slow, slow], 500, [300, 2_000]],
  ['a single voter with a slow disk', [], 500, [300, 2_000]],
  ['slow disks far away', [{ ...far, ...slow }, undefined], 0, [1_800, 3_800]],
  ['extreme delays', [{ roundTripMs: 1e6 }, { roundTripMs: 1e6 }], 1e6, [20_000, 60_000]],
])('derives the timeouts for %s', (_, peers, ownWriteMs, [electionMs, voteMs]) => {
  const { monitor, run } = setUp(peers, ownWriteMs);
  run(10_000);
  expect(monitor.status).toMatchObject({ electionMs, voteMs });
});

const MiB = 1024 * 1024;
const leader = { lateMembers: [] };

test.each<[string, number, (Peer | undefined)[], number]>([
  ['a small heap', 300, [leader, {}], 300],
  ['a large heap', 756, [leader, {}], 2_000],
  ['a huge heap', 100_000, [leader, {}], 3_000],
  ['a large heap and a silent leader', 756, [{ ...leader, ...silent }, {}], 2_000],
  ['a large heap and a disconnected follower', 756, [leader, undefined], 2_000],
  ['a large heap and a disconnected leader', 756, [undefined, {}], 300],
  ['a large heap and no member that leads', 756, [{}, {}], 300],
  ['a large heap and no quorum', 756, [leader, undefined, undefined, undefined], 300],
])('derives the election timeout for %s, without an alarm', (_, heapMiB, peers, electionMs) => {
  const { application, monitor, run } = setUp(peers);
  application.heapBytes = heapMiB * MiB;
  expect(run(10_000)).toEqual([]);
  expect(monitor.status.electionMs).toBe(electionMs);
});

test('allows for a large heap while this replica leads', () => {
  const { application, monitor, run, view } = setUp([{}, {}]);
  application.heapBytes = 756 * MiB;
  view.role = 'phase2';
  run(100);
  expect(monitor.status.electionMs).toBe(2_000);
});

test('raises the alarm after 3 s of long timeouts, and ends it 3 s after they have shrunk', () => {
  const { monitor, peers, run } = setUp([far, far]);
  expect(run(3_000)).toEqual([]);
  expect(run(100)).toMatchObject([{ kind: 'timeouts-grown', member: 1 }]);
  peers.fill({});
  expect(run(100)).toHaveLength(1);
  expect(monitor.status).toMatchObject({ electionMs: 300, voteMs: 300 });
  expect(run(2_800)).toHaveLength(1);
  expect(run(100)).toEqual([]);
});

test('raises no alarm for brief delays, or for timeouts that have less than doubled', () => {
  const { peers, run } = setUp([{}, {}]);
  for (const peer of [far, {}, far, {}, far, {}]) {
    peers.fill(peer);
    expect(run(2_000)).toEqual([]);
  }
  peers.fill({ roundTripMs: 149 });
  expect(run(10_000)).toEqual([]);
});

test.each<[Peer[], string]>([
  [[{}, far], 'because the round trip to member 3 takes 450 ms;'],
  [[slow, { writeMs: 900 }], 'because a durable write on member 2 takes 500 ms;'],
  [[{ ...far, ...slow }], 'member 2 takes 450 ms, and a durable write on member 2 takes 500 ms;'],
])('the alarm names the cause: %j', (peers, cause) => {
  expect(setUp(peers).run(5_000)[0]?.message).toContain(cause);
});

test("a command's round trip is the way to the leader, plus the vote of a quorum", () => {
  const { monitor, run } = setUp([
    { ...far, lateMembers: [] },
    { roundTripMs: 20, writeMs: 5 },
  ]);
  run(100);
  expect(monitor.commandRoundTripMs).toBe(450 + 25);
});
