/** Mutants of leader leases, suspend detection and `atLeast` reads. */
import { inFile, type Mutant } from '../mutant.ts';

const leasesTest = 'packages/core/test/paxos/leases.test.ts';
const leasesPropertyTest = 'packages/core/test/properties/leases.test.ts';
const leaseGrantorTest = 'packages/core/src/paxos/reads/lease-grantor.test.ts';
const multiPaxosSource = 'packages/core/src/paxos/multi-paxos.ts';
const suspendDetectorTest = 'packages/core/src/engine/suspend-detector.test.ts';
const localEngineTest = 'packages/core/src/engine/local-engine.test.ts';

const lease = inFile(
  'packages/core/src/paxos/reads/lease.ts',
  ['packages/core/src/paxos/reads/lease.test.ts', leasesTest],
  [
    {
      name: 'ignores clock drift in the lease duration',
      rule: 'Q2',
      find: '(durationMs * (1 - drift)) / (1 + drift) - suspendMarginMs',
      replace: 'durationMs - suspendMarginMs',
      killers: [leasesPropertyTest],
    },
    {
      name: 'allows for the drift of only one clock in the lease duration',
      rule: 'Q2',
      find: '(durationMs * (1 - drift)) / (1 + drift)',
      replace: 'durationMs * (1 - drift)',
      killers: [leasesPropertyTest],
    },
    {
      name: 'leaves no margin in the lease for an undetected suspend',
      rule: 'Q2',
      find: '/ (1 + drift) - suspendMarginMs',
      replace: '/ (1 + drift)',
    },
    {
      name: 'relies on a relinquished lease',
      rule: 'Q2',
      find: 'if (this.#terms === undefined || this.#isRelinquished) return -Infinity;',
      replace: 'if (this.#terms === undefined) return -Infinity;',
    },
    {
      name: 'requests a new lease after relinquishing it',
      rule: 'Q2',
      find: 'return this.#isRelinquished ? 0 : (this.#terms?.durationMs ?? 0);',
      replace: 'return this.#terms?.durationMs ?? 0;',
    },
    {
      name: 'holds a lease with a single grant instead of a quorum',
      rule: 'Q2, P5',
      find: 'return this.#quorum.highestReached(grantStartOf) +',
      replace: 'return Math.max(...this.#grantStartMs.values(), -Infinity) +',
      killers: ['packages/core/src/paxos/reads/lease.test.ts'],
    },
    {
      name: 'lets a late lease grant replace a newer one',
      rule: 'Q2, L6',
      find: 'Math.max(this.#grantStartMs.get(from) ?? -Infinity, sentAtMs)',
      replace: 'sentAtMs',
    },
  ],
);

const leaseholder = [
  ...inFile(
    'packages/core/src/paxos/reads/leader-reads.ts',
    [leasesTest, leasesPropertyTest],
    [
      {
        name: 'dates a lease grant from the latest heartbeat instead of the answered one',
        rule: 'Q2',
        find: 'this.lease.onGrant(from, this.#sentAtMsByRound.get(round) ?? -Infinity);',
        replace: 'this.lease.onGrant(from, this.#sentAtMsByRound.get(this.#round) ?? -Infinity);',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/proposer.ts',
    [leasesTest],
    [
      {
        name: 'retains the lease after proposing a stop',
        rule: 'Q2, R10',
        find: 'this.#reads?.lease.relinquish();',
        replace: '',
      },
      {
        name: 'counts lease grants from another ballot',
        rule: 'Q2',
        find: `onLeaseGrant(from: ReplicaId, { ballot, round }: LeaseGrant): void {
    if (this.#reads === undefined || !sameBallot(ballot, this.#ballot)) return;`,
        replace: `onLeaseGrant(from: ReplicaId, { round }: LeaseGrant): void {
    if (this.#reads === undefined) return;`,
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/election/transfer-attempt.ts',
    [leasesTest],
    [
      {
        name: 'retains the lease during a leadership transfer',
        rule: 'Q2, L4',
        find: 'proposer.reads?.lease.relinquish();',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/paxos/reads/read-index.ts',
    [leasesTest],
    [
      {
        name: 'serves lease reads before the leader has recovered',
        rule: 'Q2',
        find: 'if (hasRecovered && reads?.lease.isHeld(nowMs)) {',
        replace: 'if (reads?.lease.isHeld(nowMs)) {',
      },
      {
        name: 'serves a lease read without waiting for the decided slots',
        rule: 'Q2',
        find: 'for (const { from, number } of requests) this.#reply(from, number, target, out);',
        replace:
          'for (const { from, number } of requests) this.#reply(from, number, barrier, out);',
      },
    ],
  ),
];

const leaseGrantor = inFile(
  'packages/core/src/paxos/reads/lease-grantor.ts',
  [leaseGrantorTest, leasesTest],
  [
    {
      name: 'does not persist the duration of a granted lease',
      rule: 'Q2, P2',
      find: "if (leaseMs > this.#persistedLeaseMs) records.push({ kind: 'lease', leaseMs });",
      replace: '',
    },
    {
      name: 'does not wait out granted leases after a restart',
      rule: 'Q2, S2',
      find: 'if (nowMs < this.#restartWaitUntilMs) return false;',
      replace: '',
    },
    {
      name: 'grants a deposed leader the lease held by its successor',
      rule: 'Q2',
      find: 'if (compareBallots(ballot, this.#ballot) < 0) return;',
      replace: '',
    },
    {
      name: 'lets a shorter lease cut a longer one short',
      rule: 'Q2',
      find: 'Math.max(this.#untilMs, nowMs + leaseMs)',
      replace: 'nowMs + leaseMs',
    },
    {
      name: 'grants a lease of any duration',
      rule: 'L6',
      find: 'if (leaseMs === 0 || leaseMs >= this.#options.timings.electionTimeoutMsMin) return;',
      replace: 'if (leaseMs === 0) return;',
    },
    {
      name: 'releases the current lease when an earlier ballot’s lease is released',
      rule: 'L4',
      find: 'if (sameBallot(ballot, this.#ballot)) this',
      replace: 'if (ballot.round > 0) this',
    },
    {
      name: 'refuses to promise a new ballot to the leaseholder',
      rule: 'L1',
      find: 'return nowMs >= this.#untilMs || this.#ballot.proposer === proposer;',
      replace: 'return nowMs >= this.#untilMs;',
    },
  ],
);

const grantEnforcement = inFile(
  multiPaxosSource,
  [leasesTest],
  [
    {
      name: 'promises another candidate while a granted lease is valid',
      rule: 'Q2',
      find: `if (!this.leaseGrantor.canPromise(from, nowMs)) return;
    if (!this.acceptor.on1a`,
      replace: 'if (!this.acceptor.on1a',
    },
    {
      name: 'campaigns while a granted lease is valid',
      rule: 'Q2',
      find: `if (!this.leaseGrantor.canPromise(this.#settings.self, nowMs)) return;
    this.#follow`,
      replace: 'this.#follow',
    },
    {
      name: 'grants a pre-vote while a granted lease is valid',
      rule: 'Q2, L1',
      find: 'if (!this.#mayVoteFor(from) || !this.leaseGrantor.canPromise(from, nowMs)) return;',
      replace: 'if (!this.#mayVote()) return;',
    },
    {
      name: 'does not release the old leader’s lease on timeout-now',
      rule: 'L4',
      find: 'this.leaseGrantor.release(releasedLeaseBallot);',
      replace: '',
    },
    {
      name: 'omits the released lease from the next leader’s 1a',
      rule: 'L4',
      find: 'this.proposer.startPhase1(this.#maxRound, nowMs, this.#out, releasedLeaseBallot);',
      replace: 'this.proposer.startPhase1(this.#maxRound, nowMs, this.#out);',
    },
    {
      name: 'retains the lease after a suspend',
      rule: 'Q2',
      find: 'return this.proposer.reads?.lease.relinquish();',
      replace: 'return;',
    },
    {
      name: 'grants a lease to a ballot below the promised one',
      rule: 'Q2',
      find: `if (!this.#isAtOrAbovePromise(ballot)) {
      if (!this.#mayVote()) return;`,
      replace: `if (!this.#isAtOrAbovePromise(ballot)) {
      this.leaseGrantor.onHeartbeat(message, nowMs, this.#out);
      if (!this.#mayVote()) return;`,
    },
  ],
);

const suspendDetection = [
  ...inFile(
    'packages/core/src/engine/suspend-detector.ts',
    [suspendDetectorTest],
    [
      {
        name: 'misses short suspends that add up to a long one',
        rule: 'Q2',
        find: 'this.#referenceOffsetMs = hasJumped ? offsetMs : Math.min(referenceMs, offsetMs);',
        replace: 'this.#referenceOffsetMs = offsetMs;',
      },
      {
        name: 'reads the wall clock before the monotonic clock',
        rule: 'Q2',
        find: `const nowMs = this.#clock.nowMs();
      const offsetMs = this.#clock.wallMs() - nowMs;`,
        replace: `const wallMs = this.#clock.wallMs();
      const nowMs = this.#clock.nowMs();
      const offsetMs = wallMs - nowMs;`,
      },
      {
        name: 'mistakes a preempted thread for a suspend',
        rule: 'L6',
        find: 'if (hasJumped && attempt < attemptsMax) continue;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/engine/local-engine.ts',
    [localEngineTest],
    [
      {
        name: 'does not report a suspend to the protocol',
        rule: 'Q2',
        find: 'if (suspendDetector?.consumeSuspend()) {',
        replace: 'if (nowMs < 0) {',
      },
    ],
  ),
];

const persistence = [
  ...inFile(
    'packages/core/src/engine/recovery.ts',
    ['packages/core/test/engine/log-recovery.test.ts'],
    [
      {
        name: 'recovers the latest lease duration instead of the longest',
        rule: 'Q2, S2',
        find: 'this.leaseMs = Math.max(this.leaseMs, record.leaseMs);',
        replace: 'this.leaseMs = record.leaseMs;',
      },
    ],
  ),
  ...inFile(
    'packages/storage/src/metadata-records.ts',
    ['packages/log-file/test/leases.test.ts'],
    [
      {
        name: 'drops the lease record when deleting a segment',
        rule: 'Q2, P11',
        find: 'if (this.#lease !== undefined) records.push(this.#lease);',
        replace: '',
      },
      {
        name: 'retains the latest lease record instead of the longest',
        rule: 'Q2, P11',
        find: 'if (record.leaseMs >= (this.#lease?.leaseMs ?? 0)) this.#lease = record;',
        replace: 'this.#lease = record;',
      },
    ],
  ),
];

const atLeastReads = [
  ...inFile(
    'packages/core/src/application/read-barriers.ts',
    ['packages/core/src/application/read-barriers.test.ts'],
    [
      {
        name: 'leaks the waiter of a cancelled atLeast read',
        rule: 'Q3, L6',
        find: 'this.#removeFromSlot(waiter.awaitedSlot, waiter);',
        replace: '{}',
      },
      {
        name: 'never times out an atLeast read',
        rule: 'Q3',
        find: 'for (const waiters of this.#waitersBySlot.values()) yield* waiters;',
        replace: '',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/application/local-application.ts',
    ['packages/core/src/application/local-application.test.ts'],
    [
      {
        name: 'does not wake an atLeast read when its slot executes',
        rule: 'Q3',
        find: 'this.#barriers.onExecuted(slot);',
        replace: '',
      },
      {
        name: 'resolves an atLeast read before its slot executes',
        rule: 'Q3',
        find: 'this.#runner.execute(slot, value, live);',
        replace: `this.#barriers.onExecuted(slot);
    this.#runner.execute(slot, value, live);`,
      },
    ],
  ),
  ...inFile(
    'packages/core/src/application/local-application.ts',
    ['packages/core/test/read-levels.test.ts'],
    [
      {
        name: 'makes an atLeast read wait for a slot that has already executed',
        rule: 'Q3',
        find: 'if (executedThrough >= target) return executedThrough;',
        replace: '',
      },
    ],
  ),
];

export const leaseMutants: readonly Mutant[] = [
  ...lease,
  ...leaseholder,
  ...leaseGrantor,
  ...grantEnforcement,
  ...suspendDetection,
  ...persistence,
  ...atLeastReads,
];
