/** Mutants of the client library and of the gateway that serves it. */
import { inFile, type Mutant } from '../mutant.ts';

const requestDispatcherTest = 'packages/core/src/client/request-dispatcher.test.ts';
const requestDispatcherFailoverTest =
  'packages/core/src/client/request-dispatcher-failover.test.ts';
const gatewayConnectionTest = 'packages/core/src/client/gateway-connection.test.ts';
const replicaConnectionTest = 'packages/core/src/client/replica-connection.test.ts';
const pendingQueriesTest = 'packages/core/src/client/pending-queries.test.ts';
const machineClientTest = 'packages/core/test/machine-client.test.ts';
const resultQueueTest = 'packages/core/src/client/result-queue.test.ts';

const requestDispatcher = inFile(
  'packages/core/src/client/request-dispatcher.ts',
  [requestDispatcherTest],
  [
    {
      name: 'does not resend commands after reconnecting',
      rule: 'P9',
      find: 'this.#proposals.resendFromOlderBallots(this.#connectionBallot);',
      replace: '',
    },
    {
      name: 'treats commands resent after reconnecting as never sent',
      rule: 'P9',
      find: 'this.#proposals.resendFromOlderBallots(this.#connectionBallot);',
      replace: 'this.#proposals.abandonOlderBallots(this.#connectionBallot);',
    },
    {
      name: 'acknowledges results that the client has not received',
      rule: 'P9',
      find: 'this.#sessionRef.acknowledged = this.#proposals.doneThrough;',
      replace: 'this.#sessionRef.acknowledged = this.#proposals.nextSequence - 1;',
    },
    {
      name: 'does not resend requests after reconnecting',
      rule: 'L6',
      find: 'this.#requests.requeueAll();',
      replace: '',
    },
    {
      name: 'does not resend queries after reconnecting',
      rule: 'L6',
      find: 'this.#queries.requeueAll();',
      replace: '',
    },
    {
      name: 'sends commands beyond the session window',
      rule: 'bounds',
      find: 'Math.min(sessionLimits.sessionWindowMax, pendingCommandsMax',
      replace: 'Math.min(2 * sessionLimits.sessionWindowMax, pendingCommandsMax',
    },
    {
      name: 'sends no keep-alive from an idle client',
      rule: 'P9',
      find: 'nowMs - this.#sessionUsedAtMs >= this.#options.ttlMs / 3) this.#keepAlive();',
      replace: 'nowMs < 0) this.#keepAlive();',
    },
    {
      name: 'does not retry a command after a retryable error',
      rule: 'P9, L6',
      find: 'if (!retryableCodes.has(error.code)) {',
      replace: 'if (error.code !== undefined) {',
    },
    {
      name: 'ignores the leader hint',
      rule: 'L6',
      find: 'return this.#connection.onLeaderHint(message);',
      replace: 'return;',
    },
    {
      name: 'accepts a response to a command that was never sent',
      rule: 'P9',
      find: 'if (!this.#proposals.isUnsent(sequence)) return;',
      replace: 'if (sequence >= 0) return;',
    },
    {
      name: 'does not fail sent commands when the client’s session expires',
      rule: 'P9',
      find: 'this.#proposals.rejectSent(error);',
      replace: '',
    },
  ],
);

const responseTimeout = inFile(
  'packages/core/src/client/response-timeout.ts',
  [requestDispatcherFailoverTest],
  [
    {
      name: 'never times out an unresponsive replica',
      rule: 'L6',
      find: 'if (this.#waitedMs < Math.max(this.#timeoutMs, this.#transferMs)) return false;',
      replace: 'if (nowMs > 0) return false;',
    },
    {
      name: 'times out a replica when no response is pending',
      rule: 'L6',
      find: 'isAwaitingResponse ? Math.min(this.#waitingSinceMs, nowMs) : notWaiting;',
      replace: 'Math.min(this.#waitingSinceMs, nowMs);',
    },
    {
      name: 'does not back off the response timeout',
      rule: 'L6',
      find: 'this.#timeoutMs = Math.min(this.#timings.responseTimeoutMsMax, 2 * this.#timeoutMs);',
      replace: '',
    },
  ],
);

const addressBackoff = inFile(
  'packages/core/src/client/address-backoff.ts',
  [replicaConnectionTest, 'packages/core/src/client/address-backoff.test.ts'],
  [
    {
      name: 'does not back off the cooldown of an unreachable address',
      rule: 'L6',
      find: 'Math.min(cooldownMsMax, 2 * previousMs);',
      replace: 'cooldownMsMin;',
    },
    {
      name: 'does not reset the cooldown after a long-lived connection',
      rule: 'L6',
      find: 'previousMs === undefined || connectedMs > resetFactor * previousMs;',
      replace: 'previousMs === undefined;',
    },
    {
      name: 'resets the cooldown after a short-lived connection',
      rule: 'L6',
      find: 'connectedMs > resetFactor * previousMs;',
      replace: 'connectedMs > previousMs;',
    },
    {
      name: 'tracks address cooldowns without a limit',
      rule: 'bounds',
      find: 'if (this.#cooldowns.size > addressesMax) this.#cooldowns.delete(oldest);',
      replace: '',
    },
  ],
);

const oversizedRequests = [
  ...inFile(
    'packages/core/src/client/request-dispatcher.ts',
    [requestDispatcherFailoverTest],
    [
      {
        name: 'ignores the replica’s command size limit',
        rule: 'bounds',
        find: `Math.min(
      this.#options.limits.commandBytesMax,
      commandBytesMax,
    );`,
        replace: 'this.#options.limits.commandBytesMax + 0 * commandBytesMax;',
      },
      {
        name: 'reports a rejection as not executed after an attempt with an unknown outcome',
        rule: 'P9',
        find: 'else this.#proposals.requeuePossiblyExecuted(message.sequence);',
        replace: 'else this.#proposals.requeueNotExecuted(message.sequence);',
        killers: ['packages/core/src/client/request-dispatcher.test.ts'],
      },
      {
        name: 'throws an uncaught error for a command too large for a frame',
        rule: 'bounds',
        find: 'if (!(error instanceof RangeError)) throw error;',
        replace: 'throw error;',
      },
    ],
  ),
  ...inFile(
    'packages/core/src/client/pending-queries.ts',
    [pendingQueriesTest],
    [
      {
        name: 'throws an uncaught error for a query too large for a frame',
        rule: 'bounds',
        find: 'if (!(error instanceof RangeError)) throw error;',
        replace: 'throw error;',
      },
    ],
  ),
];

const replicaConnection = inFile(
  'packages/core/src/client/replica-connection.ts',
  [replicaConnectionTest],
  [
    {
      name: 'never times out the client handshake',
      rule: 'L6',
      find: '} else if (nowMs >= this.#handshakeDeadlineMs) {',
      replace: '} else if (nowMs < 0) {',
    },
    {
      name: 'dials only the first address',
      rule: 'L6',
      find:
        "if (this.#redirectAddress === '') this.#nextIndex = " +
        '(this.#nextIndex + 1) % addresses.length;',
      replace: '',
    },
    {
      name: 'redials without a delay',
      rule: 'L6',
      find: 'this.#retryAtMs = nowMs + Math.ceil(waitMs / 2) +',
      replace: 'this.#retryAtMs = nowMs + 0 *',
    },
    {
      name: 'follows a leader hint during that address’s cooldown',
      rule: 'L6',
      find: `|| !this.#backoff.isAvailable(leader, nowMs))
      return;`,
      replace: ') return;',
    },
    {
      name: 'sends commands before the handshake completes',
      rule: 'P9',
      find: 'return this.#isUp && (this.#connection?.send(',
      replace: 'return (this.#connection?.send(',
    },
    {
      name: 'handles events from a replaced connection',
      rule: 'P9',
      find: 'if (!hasClosed && this.#connection === connection) run();',
      replace: 'run();',
    },
  ],
);

const gatewayConnection = inFile(
  'packages/core/src/client/gateway-connection.ts',
  [gatewayConnectionTest],
  [
    {
      name: 'accepts a client of another group',
      rule: 'S8',
      find: 'if (group !== localGroup || version !== clientProtocolVersion) {',
      replace: 'if (version !== clientProtocolVersion) {',
    },
    {
      name: 'runs a query without waiting for its read level',
      rule: 'Q1',
      find: 'await replica.barrier(consistency, barrierOptions);',
      replace: "await replica.barrier('local', options);",
    },
    {
      name: 'does not limit a client’s pending commands',
      rule: 'bounds',
      find: 'this.#pendingCount >= commandsMax * share.fraction ||',
      replace: 'commandsMax < 0 ||',
    },
    {
      name: 'keeps reading from a client that does not read its messages',
      rule: 'bounds',
      find: 'this.#unsent.length > 0 ||\n      this.#hasUnsentResults;',
      replace: 'this.#hasUnsentResults;',
    },
    {
      name: 'keeps reading from a client that does not read its results',
      rule: 'bounds',
      find: 'this.#unsent.length > 0 ||\n      this.#hasUnsentResults;',
      replace: 'this.#unsent.length > 0;',
    },
    {
      name: 'does not report a failed command to the client',
      rule: 'P9',
      find:
        "this.#sendOrQueue({ kind: 'failed', slot, " +
        'offset, sequence, error: toWireError(error) });\n  }\n\n  async',
      replace: `toWireError(error);
  }

  async`,
    },
  ],
);

const oversizedResponses = inFile(
  'packages/core/src/client/gateway-connection.ts',
  [gatewayConnectionTest],
  [
    {
      name: 'throws an uncaught error for a response too large for a frame',
      rule: 'bounds',
      find: 'if (!(error instanceof RangeError)) throw error;',
      replace:
        "if (!(error instanceof RangeError) || 'isQueryBatch' in Object(message)) throw error;",
    },
    {
      name: "throws an uncaught error if a client's frame limit is too small for a refusal",
      rule: 'bounds',
      find: 'this.end();\n        return true;',
      replace: 'throw error;',
    },
  ],
);

const resultQueue = inFile(
  'packages/core/src/client/result-queue.ts',
  [resultQueueTest],
  [
    {
      name: 'drops results when the send queue is full',
      rule: 'P9',
      find: 'this.#runs.splice(0, sent)',
      replace: 'this.#runs.splice(0)',
    },
    {
      name: 'puts results of two sessions in one frame',
      rule: 'P9',
      find: 'session.slot === slot && session.offset === offset && next === sequence',
      replace: 'next === sequence',
    },
    {
      name: 'does not limit the size of a results frame',
      rule: 'bounds',
      find: `&&
      last.usedBytes + end - start <= frameResultBytesMax;`,
      replace: ';',
    },
  ],
);

const queryBatch = inFile(
  'packages/core/src/client/query-batch.ts',
  ['packages/core/src/client/query-batch.test.ts'],
  [
    {
      name: 'shifts later results after a failed query',
      rule: 'Q1',
      find: 'this.#results.add(emptyBytes, 0, 0);',
      replace: '',
    },
    {
      name: 'does not limit the size of a query response',
      rule: 'bounds',
      find: 'i < header.count && !response.isFull;',
      replace: 'i < header.count;',
    },
  ],
);

const pendingQueries = inFile(
  'packages/core/src/client/pending-queries.ts',
  [pendingQueriesTest],
  [
    {
      name: 'drops the queries that did not fit in one response',
      rule: 'Q1',
      find: 'this.#requeue(batch, count);',
      replace: '',
    },
    {
      name: 'adds a query to a batch of another consistency level',
      rule: 'Q1',
      find: 'let unsent = this.#unsent.get(query.consistency);',
      replace: 'let unsent = this.#unsent.values().next().value;',
    },
    {
      name: 'does not limit a client’s pending queries',
      rule: 'bounds',
      find: 'this.count + count > pendingQueriesMax',
      replace: 'count > pendingQueriesMax',
    },
  ],
);

const resentCommands = inFile(
  'packages/core/src/proposals/proposal-queue.ts',
  [requestDispatcherTest, 'packages/core/src/proposals/proposal-queue-sessions.test.ts'],
  [
    {
      name: 'reports a resent command as not executed if its latest copy is rejected',
      rule: 'P9',
      find: 'isLatestAttemptOnly && this.#possiblyExecuted.has(sequence);',
      replace: 'isLatestAttemptOnly && sequence < 0;',
    },
    {
      name: 'forgets the earlier copy of a command when it requeues the latest one',
      rule: 'P9',
      find: 'this.#possiblyExecuted.has(sequence) ? stateResend : stateQueued;',
      replace: 'state;',
    },
  ],
);

const admission = inFile(
  'packages/core/src/application/session-relay.ts',
  [machineClientTest],
  [
    {
      name: 'proposes a client’s argument instead of the output of its schema',
      rule: 'P7',
      find: 'else range.push(validated);',
      replace: 'else range.push(commandAt(commands, i));',
    },
    {
      name: 'reuses session sequence numbers after a rejected command',
      rule: 'P9',
      find: 'firstSessionSequence: firstSequence + from',
      replace: 'firstSessionSequence: firstSequence',
    },
  ],
);

export const clientMutants: readonly Mutant[] = [
  ...requestDispatcher,
  ...responseTimeout,
  ...addressBackoff,
  ...oversizedRequests,
  ...replicaConnection,
  ...gatewayConnection,
  ...oversizedResponses,
  ...resultQueue,
  ...queryBatch,
  ...pendingQueries,
  ...resentCommands,
  ...admission,
];
