import { inFile, type Mutant } from '../mutant.ts';

const session = 'packages/core/src/sessions/session-state.test.ts';
const table = 'packages/core/src/sessions/session-table.test.ts';
const model = 'packages/core/test/properties/sessions.test.ts';
const slots = 'packages/core/test/properties/slot-plan.test.ts';
const cluster = 'packages/core/test/sessions.test.ts';
const segments = 'packages/core/src/codec/segment.test.ts';

/** One client's sequences. */
const sequences = inFile(
  'packages/core/src/sessions/session-state.ts',
  [session, model],
  [
    {
      name: 'a sequence of a session executes again',
      rule: 'P9',
      find: "if (state !== isNew) return 'executed';",
      replace: '',
    },
    {
      name: 'whatever lies below the highest executed sequence counts as executed',
      rule: 'P9',
      find: "if (state !== isNew) return 'executed';",
      replace: "return 'executed';",
    },
    {
      name: 'what a client has given up may still execute',
      rule: 'P9',
      find: "if (sequence <= this.acknowledged) return 'gone';",
      replace: '',
    },
    {
      name: 'a session has no window',
      rule: 'bounds',
      find: "return sequence - this.acknowledged <= sessionWindowMax ? 'new' : 'refused';",
      replace: "return 'new';",
    },
    {
      killers: [slots],
      name: 'what comes behind a new sequence is taken for new',
      rule: 'P9',
      find: 'sequence > this.#through ? Math.min(countMax, inWindow) : 1;',
      replace: 'Math.min(countMax, inWindow);',
    },
    {
      killers: [slots],
      name: 'sequences that begin together pass the window',
      rule: 'bounds',
      find: 'Math.min(countMax, inWindow)',
      replace: 'countMax',
    },
    {
      name: 'acknowledged results are kept',
      rule: 'bounds',
      find: 'for (let s = this.acknowledged + 1; s <= last; s += 1) this.#forget(s, isNew);',
      replace: '',
    },
    {
      name: 'a ring that grows forgets what it held',
      rule: 'P9',
      find: 'states[to] = this.#states[from] as number;',
      replace: 'states[to] = isNew;',
    },
    {
      name: 'a forgotten result may execute again',
      rule: 'P9',
      find: '=== isExecuted) this.#forget(s, isGone);',
      replace: '=== isExecuted) this.#forget(s, isNew);',
    },
  ],
);

/** All sessions. */
const sessions = inFile(
  'packages/core/src/sessions/session-table.ts',
  [table, model],
  [
    {
      name: 'there may be any number of sessions',
      rule: 'bounds',
      find: 'if (this.#open.size >= sessionsMax) return undefined;',
      replace: '',
    },
    {
      name: 'use does not keep a session open',
      rule: 'P9',
      find: 'session.lastUsedMs = this.leaderTimeMs;',
      replace: '',
    },
    {
      name: 'the results used last are forgotten first',
      rule: 'bounds',
      find: 'if (this.#holding.delete(session.id)) this.#holding.set(session.id, session);',
      replace: '',
    },
    {
      name: 'the results of a session may grow without end',
      rule: 'bounds',
      find: 'if (session.bytes > sessionResultBytesMax) this.#forget(session);',
      replace: '',
    },
    {
      killers: ['packages/core/src/sessions/session-table-limits.test.ts'],
      name: 'results of all sessions may grow without end',
      rule: 'bounds',
      find: 'while (this.bytes > resultBytesMax) this.#forgetOldest();',
      replace: '',
    },
    {
      killers: [slots],
      name: 'results that are kept together pass the bounds',
      rule: 'bounds',
      find: 'if (more <= room && ',
      replace: 'if (',
    },
    {
      killers: [slots],
      name: 'results are kept together that were acknowledged in their own slot',
      rule: 'bounds',
      find: ' && first > session.acknowledged) {',
      replace: ') {',
    },
    {
      killers: [table],
      name: 'results that are kept together are never forgotten for others',
      rule: 'bounds',
      find: 'if (session.bytes === 0) this.#holding.set(session.id, session);',
      replace: '',
    },
    {
      name: 'a session ends before its time',
      rule: 'P9',
      find: 'if (next.expiresAtMs >= this.leaderTimeMs) break;',
      replace: 'if (next.expiresAtMs - 1 >= this.leaderTimeMs) break;',
    },
    {
      name: 'a session that ends keeps its bytes',
      rule: 'bounds',
      find: 'this.bytes -= session.bytes;',
      replace: '',
    },
  ],
);

/** What becomes of the commands of one slot. */
const plans = inFile(
  'packages/core/src/application/slot-plan.ts',
  [slots, cluster],
  [
    {
      name: 'an unknown session is made by use',
      rule: 'P9',
      find: 'const session = this.#sessions.touch(part);',
      replace: 'const session = this.#sessions.touch(part) ?? this.#sessions.open(part, 1_000);',
    },
    {
      name: 'what a client has acknowledged is not taken in',
      rule: 'P9',
      find: 'this.#sessions.acknowledge(session, part.acknowledged, count);',
      replace: '',
    },
    {
      name: 'a sequence that comes twice in one slot executes twice',
      rule: 'P9',
      find: "const isFirst = standing === 'new';",
      replace: "const isFirst = standing === 'new' || !session.resultOf(sequence);",
    },
    {
      name: 'a closed session is not told of',
      rule: 'P9',
      find: 'this.closedSessions.push(session);',
      replace: '',
    },
    {
      name: 'results are not kept',
      rule: 'P9',
      find: 'if (!this.#sessions.isOpen(session)) return;',
      replace: 'if (this.#sessions.isOpen(session)) return;',
    },
    {
      name: 'the results of a closed session are kept',
      rule: 'bounds',
      find: 'if (!this.#sessions.isOpen(session)) return;',
      replace: '',
    },
    {
      name: 'a repeated command has no answer',
      rule: 'P9',
      find: 'this.#answers.set(run.place, this.#resultOf(run));',
      replace: 'continue;',
    },
    {
      name: 'a result is kept only where a caller waits for it',
      rule: 'P9',
      find: 'return !this.#isWhole && this.#runOf[this.positionOf(i)] !== 0;',
      replace: 'return false;',
    },
    {
      name: 'a session is named by its place among the commands that execute',
      rule: 'P9',
      find: 'this.#sessions.open({ slot: this.slot, offset: place }, word.ttlMs);',
      replace: 'this.#sessions.open({ slot: this.slot, offset: this.count }, word.ttlMs);',
    },
  ],
);

/** The results of one slot. */
const results = inFile(
  'packages/core/src/application/slot-results.ts',
  ['packages/core/src/application/slot-results.test.ts', slots],
  [
    {
      name: 'the next slot writes into results that are kept',
      rule: 'P9',
      find: 'bytes: copyBytes(this.#bytes, from, to)',
      replace: 'bytes: this.#bytes.subarray(from, to)',
    },
    {
      name: 'whoever keeps one result keeps all of its slot',
      rule: 'bounds',
      find: 'if (end > togetherBytesMax && count > 0) break;',
      replace: '',
    },
  ],
);

const executions = inFile(
  'packages/core/src/application/state-machine-runner.ts',
  [slots, cluster],
  [
    {
      name: 'no time passes for sessions',
      rule: 'P9',
      find: 'this.sessions.advanceTime(reader.leaderTimeMs);',
      replace: 'this.sessions.advanceTime(0);',
    },
    {
      name: 'the state machine does not hear of sessions that end',
      rule: 'P9',
      find: 'this.#end(this.sessions.expire());',
      replace: 'this.sessions.expire();',
    },
    {
      name: 'sessions never end',
      rule: 'P9',
      find: `    this.#end(this.sessions.expire());
`,
      replace: '',
    },
    {
      name: 'sessions forget the slots that the state has by itself',
      rule: 'P9',
      find: 'this.#plan.finish(false);',
      replace: '',
    },
  ],
);

/** A leader's count of the time in which it could propose. */
const ledTime = inFile(
  'packages/core/src/engine/batcher.ts',
  ['packages/core/test/engine/batcher.test.ts'],
  [
    {
      name: 'time in which nothing can be proposed ends sessions',
      rule: 'P9, S5',
      find: 'if (canPropose) this.#leaderTimeMs +=',
      replace: 'if (nowMs > 0) this.#leaderTimeMs +=',
    },
    {
      name: 'a stall of the leader ends sessions',
      rule: 'P9',
      find: 'Math.min(ledStepMsMax, nowMs - this.#tickMs)',
      replace: 'nowMs - this.#tickMs',
    },
    {
      name: 'time before a ballot ends sessions',
      rule: 'P9',
      find: 'const leaderTimeMs = isFirst ? 0 : Math.floor(this.#leaderTimeMs);',
      replace: 'const leaderTimeMs = Math.floor(this.#leaderTimeMs);',
    },
    {
      name: 'led time is counted twice',
      rule: 'P9',
      find: 'this.#leaderTimeMs = isFirst ? 0 : this.#leaderTimeMs - leaderTimeMs;',
      replace: '',
    },
    {
      name: 'nobody brings the time at which a session ends',
      rule: 'P9',
      find: `if (nextExpiryInMs !== undefined && Math.floor(this.#leaderTimeMs) >= nextExpiryInMs)
      return true;`,
      replace: '',
    },
  ],
);

/** Where commands of sessions come from. */
const callers = inFile(
  'packages/core/src/application/local-session.ts',
  ['packages/core/src/application/local-session.test.ts', cluster],
  [
    {
      name: 'an idle session is not used',
      rule: 'P9',
      find: 'if (this.#clock.nowMs() - this.#usedMs < this.#ttlMs / 3) return;',
      replace: 'if (this.#usedMs > 0) return;',
    },
    {
      name: 'a session acknowledges what waits',
      rule: 'P9',
      find: 'while (this.#done.delete(this.#under.acknowledged + 1))',
      replace: 'while (this.#under.acknowledged < number)',
    },
    {
      name: 'a session that has ended does not say so',
      rule: 'P9',
      find: 'if (isExpired(error)) this.end(error as RslError);',
      replace: '',
    },
    {
      name: 'a session may have any number of commands that wait',
      rule: 'bounds',
      find: 'if (first + count - 1 - this.#under.acknowledged > sessionWindowMax) {',
      replace: 'if (first < 0) {',
    },
  ],
);

const pending = inFile(
  'packages/core/src/proposals/proposal-queue.ts',
  ['packages/core/src/proposals/proposal-queue-sessions.test.ts'],
  [
    {
      name: 'commands of two sessions share a segment',
      rule: 'P9',
      find: 'if (under !== this.#ring.sessions[first]) return false;',
      replace: '',
    },
    {
      name: 'a segment skips sequences of its session',
      rule: 'P9',
      find: 'if (under === undefined || under === controlMarker) return true;',
      replace: 'if (from > 0) return true;',
    },
  ],
);

const layout = inFile(
  'packages/core/src/codec/segment.ts',
  [segments],
  [
    {
      name: 'a session without a first sequence is read',
      rule: 'P12',
      find: 'if (firstSequence === 0 || ',
      replace: 'if (',
    },
    {
      name: 'a segment of no known kind is read',
      rule: 'P12',
      find: "if (kind === undefined) throw new FrameError('a segment of no known kind');",
      replace: '',
    },
  ],
);

export const sessionMutants: readonly Mutant[] = [
  ...sequences,
  ...sessions,
  ...plans,
  ...results,
  ...executions,
  ...ledTime,
  ...callers,
  ...pending,
  ...layout,
];
