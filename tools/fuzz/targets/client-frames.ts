/** Frames between a client and a replica, and the queries, results and errors inside them. */
import { deepStrictEqual, ok } from 'node:assert';
import {
  type ClientMessage,
  encodeClientMessage,
  readClientFrame,
  type RequestBody,
} from '../../../packages/client/src/client-messages.ts';
import {
  encodeQueries,
  executeQueryBatch,
  readResponse,
} from '../../../packages/client/src/query-batch.ts';
import { fromWireError, toWireError } from '../../../packages/client/src/wire-error.ts';
import { DivergedError, OverloadedError, RslError } from '../../../packages/core/src/index.ts';
import { subBatch } from '../../../packages/core/test/frame-samples.ts';
import { frameDecoder } from '../frames.ts';
import { assertRoundTrip, type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

const errors = [
  new RslError('RSL_QUERY_FAILED', 'no such key'),
  new OverloadedError('pendingReadsMax', 'too many pending reads'),
  new DivergedError({ slot: 7, verdict: 'unknown', others: [2], subject: 'state' }),
];
const queries = encodeQueries(['one', '', 'three'].map((text) => Buffer.from(text)));
const bodies: RequestBody[] = [
  { what: 'open', ttlMs: 30_000 },
  { what: 'use', session: '6.7', acknowledged: 8 },
  { what: 'close', session: '6.7' },
  { what: 'queries', consistency: 'linearizable' },
  { what: 'queries', consistency: 'local' },
  { what: 'queries', consistency: { atLeast: 9 } },
  { what: 'status' },
  { what: 'ping' },
];
const hint = { condition: 'is the leader', groupId: 'ab'.repeat(8), restoredFrom: undefined };
const limits = {
  commandBytesMax: 1,
  multicallBytesMax: 4,
  pendingBytesMax: 2,
  pendingCommandsMax: 3,
};

const messages: ClientMessage[] = [
  { kind: 'hello', version: 1, group: 'bank' },
  { kind: 'hello', version: 1, group: 'bank', auth: { username: 'ann', password: 'secret' } },
  { kind: 'commands', timeoutMs: 5, subBatch },
  ...bodies.map(
    (body) => ({ kind: 'request', number: 1, timeoutMs: 5, body, bytes: queries }) as const,
  ),
  { kind: 'welcome', replica: 1, leader: 'db1:7001', ...hint, ...limits },
  { kind: 'refused', reason: 'another group' },
  { kind: 'leader', address: 'db1:7001', ...hint },
  { kind: 'results', subBatch },
  { kind: 'failed', slot: 6, offset: 7, sequence: 8, error: toWireError(errors[0]) },
  { kind: 'failed', slot: 6, offset: 7, sequence: 8, call: 9, error: toWireError(errors[0]) },
  { kind: 'piece', bytes: queries },
  { kind: 'response', number: 1, slot: 2, bytes: queries },
  ...errors.map((error) => ({ kind: 'denied', number: 1, error: toWireError(error) }) as const),
  { kind: 'watch', removed: [1], added: [2, 3, 4], bytes: queries },
  { kind: 'changes', slot: 9, isConfirmed: true, ids: [2, 3, 4], bytes: queries },
];

const frames = frameDecoder({
  samples: messages,
  read(frame) {
    const message = readClientFrame(frame);
    // A client does this with every such message.
    if ('error' in message) fromWireError(message.error);
    return message;
  },
  encode: (message) => new Uint8Array(Buffer.concat(encodeClientMessage(message))),
});

/** Each query returns itself, so the response must repeat the request. */
const queryBatches: Decoder = {
  seeds: () => [queries],
  run(input, measure) {
    const received: Uint8Array[] = [];
    const echo = (query: Uint8Array): Uint8Array => received[received.push(query) - 1] ?? query;
    const bytes = measure(() => executeQueryBatch(input, echo));
    const { offsets } = readResponse(bytes, received.length);
    for (const [i, query] of received.entries()) {
      deepStrictEqual(Buffer.compare(bytes.subarray(offsets[i], offsets[i + 1]), query), 0);
    }
  },
};

const responseOf = (failures: readonly RslError[]): Uint8Array => {
  const remaining = [...failures];
  return executeQueryBatch(queries, (query) => {
    const failure = remaining.pop();
    if (failure !== undefined) throw failure;
    return query;
  });
};

const responses: Decoder = {
  seeds: () => [responseOf([]), responseOf(errors.slice(0, 1)), responseOf(errors)],
  run(input, measure) {
    const { count, failures } = measure(() => readResponse(input, /* countMax */ 4_096));
    for (const [at, error] of failures) {
      ok(error instanceof RslError && at >= 0 && at < count);
      assertRoundTrip(toWireError(error), fromWireError, toWireError);
    }
  },
};

export const target: FuzzTarget = {
  files: ['client-messages', 'query-batch', 'wire-error'].map(
    (name) => `packages/client/src/${name}.ts`,
  ),
  isRefusal: hasCode('RSL_FRAME_INVALID'),
  ...oneOf(frames, queryBatches, responses),
};
