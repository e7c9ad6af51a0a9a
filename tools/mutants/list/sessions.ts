/** Mutants of sessions: at-most-once execution, retained results and expiry. */
import { inFile, type Mutant } from '../mutant.ts';

const sessionStateTest = 'packages/core/src/sessions/session-state.test.ts';
const sessionTableTest = 'packages/core/src/sessions/session-table.test.ts';
const sessionsPropertyTest = 'packages/core/test/properties/sessions.test.ts';
const slotPlanPropertyTest = 'packages/core/test/properties/slot-plan.test.ts';
const sessionsTest = 'packages/core/test/sessions.test.ts';
const segmentTest = 'packages/core/src/codec/segment.test.ts';

const sessionState = inFile(
  'packages/core/src/sessions/session-state.ts',
  [sessionStateTest, sessionsPropertyTest],
  [
    {
      name: 'executes a session command twice',
      rule: 'P9',
      find: "if (state !== stateNew) return 'executed';",
      replace: '',
    },
    {
      name: 'treats every sequence below the highest executed one as executed',
      rule: 'P9',
      find: "if (state !== stateNew) return 'executed';",
      replace: "return 'executed';",
    },
    {
      name: 'executes a sequence that the client has already acknowledged',
      rule: 'P9',
      find: "if (sequence <= this.acknowledged) return 'gone';",
      replace: '',
    },
    {
      name: 'does not limit the session window',
      rule: 'bounds',
      find: "return sequence - this.acknowledged <= sessionWindowMax ? 'new' : 'window-full';",
      replace: "return 'new';",
    },
    {
      killers: [slotPlanPropertyTest],
      name: 'treats the sequences after a new one as new without checking them',
      rule: 'P9',
      find: 'sequence > this.#highestSequence ? Math.min(countMax, windowRemaining) : 1;',
      replace: 'Math.min(countMax, windowRemaining);',
    },
    {
      killers: [slotPlanPropertyTest],
      name: 'lets a run of sequences exceed the session window',
      rule: 'bounds',
      find: 'Math.min(countMax, windowRemaining)',
      replace: 'countMax',
    },
    {
      name: 'retains acknowledged results',
      rule: 'bounds',
      find: 'for (let s = this.acknowledged + 1; s <= last; s += 1) this.#dropResult(s, stateNew);',
      replace: '',
    },
    {
      name: 'loses the sequence states when a session’s buffer is resized',
      rule: 'P9',
      find: 'states[to] = this.#states[from] as number;',
      replace: 'states[to] = stateNew;',
    },
    {
      name: 'executes a command again after its result was evicted',
      rule: 'P9',
      find: '=== stateExecuted) this.#dropResult(s, stateGone);',
      replace: '=== stateExecuted) this.#dropResult(s, stateNew);',
    },
  ],
);

const sessionTable = inFile(
  'packages/core/src/sessions/session-table.ts',
  [sessionTableTest, sessionsPropertyTest],
  [
    {
      name: 'does not limit the number of sessions',
      rule: 'bounds',
      find: 'if (this.#byId.size >= sessionsMax) return undefined;',
      replace: '',
    },
    {
      name: 'does not renew a session when it is used',
      rule: 'P9',
      find: 'session.lastUsedMs = this.leaderTimeMs;',
      replace: '',
    },
    {
      name: 'does not move a used session to the end of the eviction order',
      rule: 'bounds',
      find: 'if (this.#withResults.delete(session.id)) this.#withResults.set(session.id, session);',
      replace: '',
    },
    {
      name: 'does not limit the result bytes of one session',
      rule: 'bounds',
      find: 'if (session.bytes > sessionResultBytesMax) this.#evict(session);',
      replace: '',
    },
    {
      killers: ['packages/core/src/sessions/session-table-limits.test.ts'],
      name: 'does not limit the result bytes of all sessions',
      rule: 'bounds',
      find: 'while (this.bytes > resultBytesMax) this.#evictOldest();',
      replace: '',
    },
    {
      killers: [slotPlanPropertyTest],
      name: 'lets packed results exceed the limits',
      rule: 'bounds',
      find: 'if (addedBytes <= freeBytes &&',
      replace: 'if (',
    },
    {
      killers: [slotPlanPropertyTest],
      name: 'retains packed results that were acknowledged in their own slot',
      rule: 'bounds',
      find: '&& firstSequence > session.acknowledged) {',
      replace: ') {',
    },
    {
      killers: [sessionTableTest],
      name: 'never evicts packed results to make space for other sessions',
      rule: 'bounds',
      find: 'if (session.bytes === 0) this.#withResults.set(session.id, session);',
      replace: '',
    },
    {
      name: 'expires a session early',
      rule: 'P9',
      find: 'if (next.expiresAtMs >= this.leaderTimeMs) break;',
      replace: 'if (next.expiresAtMs - 1 >= this.leaderTimeMs) break;',
    },
    {
      name: 'still counts the result bytes of a closed session',
      rule: 'bounds',
      find: 'this.bytes -= session.bytes;',
      replace: '',
    },
  ],
);

const slotPlan = inFile(
  'packages/core/src/application/slot-plan.ts',
  [slotPlanPropertyTest, sessionsTest],
  [
    {
      name: 'creates an unknown session on first use',
      rule: 'P9',
      find: 'const session = this.#sessions.touch(header);',
      replace:
        'const session = this.#sessions.touch(header) ?? this.#sessions.open(header, 1_000);',
    },
    {
      name: 'ignores the acknowledgement in a session segment',
      rule: 'P9',
      find: 'this.#sessions.acknowledge(session, header.acknowledged, count);',
      replace: '',
    },
    {
      name: 'executes a sequence twice if it occurs twice in one slot',
      rule: 'P9',
      find: "const isNew = status === 'new';",
      replace: "const isNew = status === 'new' || !session.resultOf(sequence);",
    },
    {
      name: 'does not report a closed session to the state machine',
      rule: 'P9',
      find: 'this.closedSessions.push(session);',
      replace: '',
    },
    {
      name: 'does not retain session results',
      rule: 'P9',
      find: 'if (!this.#sessions.isOpen(session)) return;',
      replace: 'if (this.#sessions.isOpen(session)) return;',
    },
    {
      name: 'retains the results of a closed session',
      rule: 'bounds',
      find: 'if (!this.#sessions.isOpen(session)) return;',
      replace: '',
    },
    {
      name: 'returns no result for a repeated command',
      rule: 'P9',
      find: 'this.#outcomes.set(run.position, this.#outcomeOfDuplicate(run));',
      replace: 'continue;',
    },
    {
      name: 'retains a result only on the replica whose caller awaits it',
      rule: 'P9',
      find: 'return !this.#executesAll && this.#runNumbers[this.positionOf(i)] !== 0;',
      replace: 'return false;',
    },
    {
      name: 'derives a session key from its position among the executed commands only',
      rule: 'P9',
      find: 'this.#sessions.open({ slot: this.slot, offset: position }, control.ttlMs);',
      replace: 'this.#sessions.open({ slot: this.slot, offset: this.count }, control.ttlMs);',
    },
  ],
);

const slotResults = inFile(
  'packages/core/src/application/slot-results.ts',
  ['packages/core/src/application/slot-results.test.ts', slotPlanPropertyTest],
  [
    {
      name: 'lets the next slot overwrite retained results',
      rule: 'P9',
      find: 'bytes: copyBytes(this.#bytes, from, to)',
      replace: 'bytes: this.#bytes.subarray(from, to)',
    },
    {
      name: 'packs a slot’s results without a size limit',
      rule: 'bounds',
      find: 'if (end > packedBytesMax && count > 0) break;',
      replace: '',
    },
  ],
);

const stateMachineRunner = inFile(
  'packages/core/src/application/state-machine-runner.ts',
  [slotPlanPropertyTest, sessionsTest],
  [
    {
      name: 'never advances the time of sessions',
      rule: 'P9',
      find: 'this.sessions.advanceTime(reader.leaderTimeMs);',
      replace: 'this.sessions.advanceTime(0);',
    },
    {
      name: 'does not report an expired session to the state machine',
      rule: 'P9',
      find: 'this.#notifySessionsEnded(this.sessions.expire());',
      replace: 'this.sessions.expire();',
    },
    {
      name: 'never expires sessions',
      rule: 'P9',
      find: 'this.#notifySessionsEnded(this.sessions.expire());',
      replace: '',
    },
    {
      name: 'does not update sessions for slots that the state machine has already applied',
      rule: 'P9',
      find: 'this.#plan.finish(/* didMachineRun */ false);',
      replace: '',
    },
  ],
);

const batcher = inFile(
  'packages/core/src/engine/batcher.ts',
  ['packages/core/test/engine/batcher.test.ts'],
  [
    {
      name: 'ages sessions while the leader cannot propose',
      rule: 'P9, S5',
      find: 'if (canPropose) this.#leaderTimeMs +=',
      replace: 'if (nowMs > 0) this.#leaderTimeMs +=',
    },
    {
      name: 'ages sessions by the full length of a leader stall',
      rule: 'P9',
      find: 'Math.min(leaderTimeStepMsMax, nowMs - this.#lastTickMs)',
      replace: 'nowMs - this.#lastTickMs',
    },
    {
      name: 'ages sessions by time accumulated before the ballot',
      rule: 'P9',
      find: 'const leaderTimeMs = isFirst ? 0 : Math.floor(this.#leaderTimeMs);',
      replace: 'const leaderTimeMs = Math.floor(this.#leaderTimeMs);',
    },
    {
      name: 'counts leader time twice',
      rule: 'P9',
      find: 'this.#leaderTimeMs = isFirst ? 0 : this.#leaderTimeMs - leaderTimeMs;',
      replace: '',
    },
    {
      name: 'does not propose a batch when a session is due to expire',
      rule: 'P9',
      find: 'Math.min(nextExpiryInMs - Math.floor(this.#leaderTimeMs), timerDueInMs)',
      replace: 'timerDueInMs',
    },
  ],
);

const localSession = inFile(
  'packages/core/src/application/local-session.ts',
  ['packages/core/src/application/local-session.test.ts', sessionsTest],
  [
    {
      name: 'sends no keep-alive for an idle local session',
      rule: 'P9',
      find: 'if (this.#clock.nowMs() - this.#lastUsedMs < this.#ttlMs / 3) return;',
      replace: 'if (this.#lastUsedMs > 0) return;',
    },
    {
      name: 'acknowledges session commands that are still pending',
      rule: 'P9',
      find: 'while (this.#finished.delete(this.#session.acknowledged + 1))',
      replace: 'while (this.#session.acknowledged < sequence)',
    },
    {
      name: 'does not end a local session that has expired',
      rule: 'P9',
      find: 'if (isExpired(error)) this.end(error as RslError);',
      replace: '',
    },
    {
      name: 'does not limit the pending commands of a local session',
      rule: 'bounds',
      find: 'if (first + count - 1 - this.#session.acknowledged > sessionWindowMax) {',
      replace: 'if (first < 0) {',
    },
  ],
);

const proposalQueue = inFile(
  'packages/core/src/proposals/proposal-queue.ts',
  ['packages/core/src/proposals/proposal-queue-sessions.test.ts'],
  [
    {
      name: 'puts commands of two sessions in one segment',
      rule: 'P9',
      find: 'if (session !== next.session) return false;',
      replace: '',
    },
    {
      name: 'puts non-consecutive session sequences in one segment',
      rule: 'P9',
      find: 'if (session === undefined || session === controlMarker) return true;',
      replace: 'if (session === next.session) return true;',
    },
  ],
);

const segment = inFile(
  'packages/core/src/codec/segment.ts',
  [segmentTest],
  [
    {
      name: 'accepts a session segment that starts at sequence 0',
      rule: 'P12',
      find: 'if (firstSequence === 0 || ',
      replace: 'if (',
    },
    {
      name: 'accepts a segment of an unknown kind',
      rule: 'P12',
      find: "if (kind === undefined) throw new FrameError('unknown segment kind');",
      replace: '',
    },
  ],
);

export const sessionMutants: readonly Mutant[] = [
  ...sessionState,
  ...sessionTable,
  ...slotPlan,
  ...slotResults,
  ...stateMachineRunner,
  ...batcher,
  ...localSession,
  ...proposalQueue,
  ...segment,
];
