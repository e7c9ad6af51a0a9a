/** Mutants of the rules that bound replicated time by the clocks of a quorum. */
import { inFile, type Mutant } from '../mutant.ts';

const clockTests = ['packages/core/test/members/clocks.test.ts'];
const transferTests = [
  'packages/core/src/paxos/election/leadership-transfer.test.ts',
  ...clockTests,
];

export const clockMutants: readonly Mutant[] = [
  ...inFile('packages/core/src/engine/members/quorum-clock.ts', clockTests, [
    {
      name: 'lets a single clock confirm itself',
      rule: 'P10',
      find: 'return count >= quorum.size;',
      replace: 'return count >= 1;',
    },
    {
      name: 'counts a peer that is behind as agreeing',
      rule: 'P10',
      find: 'if (offset.offsetMsMin - other.offsetMsMax <= skewMsMax) count += 1;',
      replace: 'count += 1;',
    },
    {
      name: 'counts a peer that is ahead as agreeing',
      rule: 'P10',
      find: ' || other.offsetMsMin - offset.offsetMsMax > skewMsMax',
      replace: '',
    },
    {
      name: 'ignores the delay of a clock reading',
      rule: 'P10',
      find: 'offsetMsMax: peerWallMs - sentAtMs,',
      replace: 'offsetMsMax: peerWallMs - this.#options.clock.nowMs(),',
    },
    {
      name: 'uses clock readings of any age',
      rule: 'P10',
      find: 'sentAtMs > readingAgeMsMax',
      replace: 'sentAtMs > Infinity * readingAgeMsMax',
    },
    {
      name: 'uses clock readings from before a suspend',
      rule: 'P10',
      find: 'return isValid ? reading : undefined;',
      replace: 'return isValid || true ? reading : undefined;',
    },
    {
      name: 'discards every reading if the wall clock keeps jumping',
      rule: 'L6',
      find: 'reading.followsJump || !this',
      replace: '!this',
    },
    {
      name: 'sends a wall clock that a status cannot hold',
      rule: 'P10',
      find: 'wallMs >= 0 && wallMs <= wallMsMax ? wallMs',
      replace: 'wallMs >= 0 || wallMs <= wallMsMax ? wallMs',
    },
  ]),
  ...inFile('packages/core/src/engine/members/member-monitor.ts', clockTests, [
    {
      name: 'follows the first peer that replies with its clock',
      rule: 'P10',
      find: 'if (this.#isAwaitingReadings(nowMs, wallMs)) return undefined;',
      replace: '',
    },
    {
      name: 'ends clock alarms whenever the group wakes',
      rule: 'L3',
      find: 'isClockCheckDue && !this.#isAwaitingReadings(nowMs, wallMs)',
      replace: 'isClockCheckDue',
    },
    {
      name: "times a quiescent leader's timers by its wall clock alone",
      rule: 'P10',
      find: 'this.#monotonicOffsetMs = timeMs - nowMs;',
      replace: '',
    },
  ]),
  ...inFile('packages/core/src/engine/batcher.ts', clockTests, [
    {
      name: "timestamps batches with the leader's own clock",
      rule: 'P10',
      find: 'const timestampMs = group.timestampMs();',
      replace: 'const timestampMs = group.timestampMs() && this.#options.clock.wallMs();',
    },
  ]),
  ...inFile('packages/core/src/application/slot-plan.ts', clockTests, [
    {
      name: 'resets the time while no quorum of clocks agrees',
      rule: 'P10',
      find: "if (this.#reader.isTimeDisputed) return 'clocks-disagree';",
      replace: '',
    },
  ]),
  ...inFile('packages/core/src/application/state-machine-runner.ts', clockTests, [
    {
      name: 'ignores a reset of the time',
      rule: 'P10',
      find: 'this.timeMs = this.#reader.timestampMs;',
      replace: '',
    },
    {
      name: 'does not report a reset of the time to the state machine',
      rule: 'P10',
      find: 'this.timeMs < previousMs && !isApplied',
      replace: 'this.timeMs > previousMs && !isApplied',
    },
  ]),
  ...inFile('packages/core/src/paxos/election/leadership-transfer.ts', transferTests, [
    {
      name: 'keeps leading with a skewed clock',
      rule: 'L3',
      find: 'if (!cannotProgress && !isOwnClockSkewed) return;',
      replace: 'if (!cannotProgress) return;',
    },
    {
      name: 'transfers leadership to a member with a skewed clock',
      rule: 'L3',
      find: 'candidates.find((id) => !skewed.includes(id))',
      replace: 'candidates.find((id) => id > 0)',
    },
  ]),
  ...inFile('packages/core/src/paxos/multi-paxos.ts', clockTests, [
    {
      name: 'campaigns without delay despite a skewed clock',
      rule: 'L3',
      find: 'campaignDelayMs(hasSkewedClock, nowMs)',
      replace: 'campaignDelayMs(hasSkewedClock && nowMs < 0, nowMs)',
    },
  ]),
];
