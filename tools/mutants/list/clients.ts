import { inFile, type Mutant } from '../mutant.ts';

const courierTest = 'packages/core/src/client/request-dispatcher.test.ts';
const elsewhereTest = 'packages/core/src/client/request-dispatcher-failover.test.ts';
const gatewayTest = 'packages/core/src/client/gateway-connection.test.ts';
const linkTest = 'packages/core/src/client/replica-connection.test.ts';
const queueTest = 'packages/core/src/client/result-queue.test.ts';

const couriers = inFile(
  'packages/core/src/client/request-dispatcher.ts',
  [courierTest],
  [
    {
      name: 'a client sends nothing again on another connection',
      rule: 'P9',
      find: 'this.#proposals.resendBelow(this.#connection);',
      replace: '',
    },
    {
      name: 'a client sends again as if nothing had been executed',
      rule: 'P9',
      find: 'this.#proposals.resendBelow(this.#connection);',
      replace: 'this.#proposals.requeueBelow(this.#connection);',
    },
    {
      name: 'a client acknowledges what it has no results of',
      rule: 'P9',
      find: 'this.#under.acknowledged = this.#proposals.doneThrough;',
      replace: 'this.#under.acknowledged = this.#proposals.nextSequence - 1;',
    },
    {
      name: 'questions are not asked again on another connection',
      rule: 'L6',
      find: 'this.#questions.requeueAll();',
      replace: '',
    },
    {
      name: 'an idle client does not keep its session',
      rule: 'P9',
      find: 'nowMs - this.#usedMs >= this.#options.ttlMs / 3) this.#use();',
      replace: 'nowMs < 0) this.#use();',
    },
    {
      name: 'what a replica could not do is not tried again',
      rule: 'P9, L6',
      find: 'if (!passing.has(error.code)) {',
      replace: 'if (error.code !== undefined) {',
    },
    {
      name: 'a client does not go to the leader',
      rule: 'L6',
      find: 'return this.#link.onLeaderHint(message.address);',
      replace: 'return;',
    },
    {
      name: 'an answer to what was not sent is believed',
      rule: 'P9',
      find: 'if (this.#proposals.isUnsent(sequence)) throw',
      replace: 'if (sequence < 0) throw',
    },
    {
      name: 'a client outlives its session without a word',
      rule: 'P9',
      find: 'this.#proposals.rejectSent(error);',
      replace: '',
    },
  ],
);

const waits = inFile(
  'packages/core/src/client/response-timeout.ts',
  [elsewhereTest],
  [
    {
      name: 'a client waits for ever for a replica that is silent',
      rule: 'L6',
      find: 'if (nowMs - this.#sinceMs < this.#waitMs) return false;',
      replace: 'if (nowMs > 0) return false;',
    },
    {
      name: 'a client leaves a replica that owes it nothing',
      rule: 'L6',
      find: 'isOwed ? Math.min(this.#sinceMs, nowMs) : Infinity;',
      replace: 'Math.min(this.#sinceMs, nowMs);',
    },
    {
      name: 'a client leaves silent replicas as soon each time',
      rule: 'L6',
      find: 'this.#waitMs = Math.min(this.#timings.responseTimeoutMsMax, 2 * this.#waitMs);',
      replace: '',
    },
  ],
);

const rests = inFile(
  'packages/core/src/client/address-backoff.ts',
  [linkTest, 'packages/core/src/client/address-backoff.test.ts'],
  [
    {
      name: 'an address that was never reached rests no longer each time',
      rule: 'L6',
      find: 'Math.min(cooldownMsMax, 2 * last);',
      replace: 'cooldownMsMin;',
    },
    {
      name: 'a long stay does not count',
      rule: 'L6',
      find: 'last === undefined || stayedMs > longStay * last;',
      replace: 'last === undefined;',
    },
    {
      name: 'any stay is a long one',
      rule: 'L6',
      find: 'stayedMs > longStay * last;',
      replace: 'stayedMs > last;',
    },
    {
      name: 'addresses that were left are remembered without a bound',
      rule: 'bounds',
      find: 'if (this.#left.size > addressesMax) this.#left.delete(oldest);',
      replace: '',
    },
  ],
);

const tooLarge = [
  ...inFile(
    'packages/core/src/client/request-dispatcher.ts',
    [elsewhereTest],
    [
      {
        name: 'a client does not know what its replica takes',
        rule: 'bounds',
        find: 'Math.min(this.#options.limits.commandBytesMax, commandBytesMax);',
        replace: 'this.#options.limits.commandBytesMax + 0 * commandBytesMax;',
      },
      {
        name: 'a command that was sent before is said not to be executed',
        rule: 'P9',
        find: 'if (this.#connections > 1) return new OutcomeUnknownError(why);',
        replace: '',
      },
      {
        name: 'a command that fits in no frame ends the process',
        rule: 'bounds',
        find: 'if (!(error instanceof RangeError)) throw error;',
        replace: 'throw error;',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/client/pending-requests.ts',
    [elsewhereTest],
    [
      {
        name: 'a question that fits in no frame ends the process',
        rule: 'bounds',
        find: 'if (!(error instanceof RangeError)) throw error;',
        replace: 'throw error;',
      },
    ],
  ),
];

const links = inFile(
  'packages/core/src/client/replica-connection.ts',
  [linkTest],
  [
    {
      name: 'a client waits for a welcome for ever',
      rule: 'L6',
      find: '} else if (nowMs >= this.#giveUpMs) {',
      replace: '} else if (nowMs < 0) {',
    },
    {
      name: 'a client tries one address only',
      rule: 'L6',
      find: "if (this.#hint === '') this.#next = (this.#next + 1) % addresses.length;",
      replace: '',
    },
    {
      name: 'a client dials without a pause',
      rule: 'L6',
      find: 'this.#dueMs = nowMs + Math.ceil(waitMs / 2) +',
      replace: 'this.#dueMs = nowMs + 0 *',
    },
    {
      name: 'a client goes to and fro between two leaders',
      rule: 'L6',
      find: `|| !this.#rests.isAvailable(leader, nowMs))
      return;`,
      replace: ') return;',
    },
    {
      name: 'a client sends commands before it is welcome',
      rule: 'P9',
      find: 'return this.#isUp && (this.#connection?.send(parts) ?? false);',
      replace: 'return this.#connection?.send(parts) ?? false;',
    },
    {
      name: 'an old connection is still heard',
      rule: 'P9',
      find: 'if (!isOver && this.#connection === connection) run();',
      replace: 'run();',
    },
  ],
);

const gateways = inFile(
  'packages/core/src/client/gateway-connection.ts',
  [gatewayTest],
  [
    {
      name: 'a client of another group is let in',
      rule: 'S8',
      find: 'if (group !== ours || version !== clientProtocolVersion) {',
      replace: 'if (version !== clientProtocolVersion) {',
    },
    {
      name: 'a query does not wait for its level',
      rule: 'Q1',
      find: 'await replica.barrier(levelOf(level), { ...options, signal: this.#gone.signal });',
      replace: "await replica.barrier('local', options);",
    },
    {
      name: 'a client may have any number of commands in a replica',
      rule: 'bounds',
      find: 'this.#waiting >= commandsMax || ',
      replace: '',
    },
    {
      name: 'a client that reads nothing is taken more in from',
      rule: 'bounds',
      find: ' || this.#left.length > 0 || this.#isBehind;',
      replace: ' || this.#isBehind;',
    },
    {
      name: 'a client that takes no results is taken more in from',
      rule: 'bounds',
      find: ' || this.#left.length > 0 || this.#isBehind;',
      replace: ' || this.#left.length > 0;',
    },
    {
      name: 'a client is not told what failed',
      rule: 'P9',
      find: "this.#say({ kind: 'failed', slot, offset, sequence, error: toWireError(error) });",
      replace: 'toWireError(error);',
    },
  ],
);

const largeAnswers = inFile(
  'packages/core/src/client/gateway-connection.ts',
  [gatewayTest],
  [
    {
      name: 'an answer that fits in no frame ends the replica',
      rule: 'bounds',
      find: "if (!(error instanceof RangeError) || message.kind !== 'response') throw error;",
      replace: 'if (message.kind !== undefined) throw error;',
    },
  ],
);

const queues = inFile(
  'packages/core/src/client/result-queue.ts',
  [queueTest],
  [
    {
      name: 'results that found no room are lost',
      rule: 'P9',
      find: 'this.#runs.splice(0, sent);',
      replace: 'this.#runs = [];',
    },
    {
      name: 'results of two sessions share a frame',
      rule: 'P9',
      find: 'session.slot === slot && session.offset === offset && next === sequence',
      replace: 'next === sequence',
    },
    {
      name: 'a frame of results has no bound',
      rule: 'bounds',
      find: `&&
      last.usedBytes + end - start <= frameResultBytesMax;`,
      replace: ';',
    },
  ],
);

const manyQueries = inFile(
  'packages/core/src/client/query-batch.ts',
  ['packages/core/src/client/query-batch.test.ts'],
  [
    {
      name: 'questions that had no room in an answer are given up',
      rule: 'Q1',
      find: 'while (next < to) {',
      replace: 'if (next < to) {',
    },
    {
      name: 'a question that failed takes the place of the next answer',
      rule: 'Q1',
      find: 'answers.add(nothing, 0, 0);',
      replace: '',
    },
    {
      name: 'a frame of answers has no bound',
      rule: 'bounds',
      find: 'if (answers.count >= answersMax || bytes >= answerBytesMax) break;',
      replace: 'void bytes;',
    },
  ],
);

export const clientMutants: readonly Mutant[] = [
  ...couriers,
  ...waits,
  ...rests,
  ...tooLarge,
  ...links,
  ...gateways,
  ...largeAnswers,
  ...queues,
  ...manyQueries,
];
