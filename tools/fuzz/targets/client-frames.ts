/** Frames between a client and a replica, and the queries, results and errors inside them. */
import { deepStrictEqual, ok } from 'node:assert';
import { encodeClientMessage, readClientFrame } from '@rsl/client/src/protocol/client-messages.ts';
import {
  decodeQueries,
  executeQueries,
  readResponse,
} from '@rsl/client/src/protocol/query-batch.ts';
import { fromWireError, toWireError } from '@rsl/client/src/protocol/wire-error.ts';
import { DivergedError, OverloadedError, RslError } from '@rsl/core/src/index.ts';
import { clientMessages, queries } from '../../formats/samples/messages.ts';
import { frameDecoder } from '../frames.ts';
import { assertRoundTrip, type Decoder, type FuzzTarget, hasCode, oneOf } from '../target.ts';

const errors = [
  new RslError('RSL_QUERY_FAILED', 'no such key'),
  new OverloadedError('pendingReadsMax', 'too many pending reads'),
  new DivergedError({ slot: 7, verdict: 'unknown', others: [2], subject: 'state' }),
];
const denials = errors.map(
  (error) => ({ kind: 'denied', number: 1, error: toWireError(error) }) as const,
);

const frames = frameDecoder({
  samples: [...clientMessages, ...denials],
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
    const bytes = measure(() => executeQueries(decodeQueries(input), echo));
    const { offsets } = readResponse(bytes, received.length);
    for (const [i, query] of received.entries()) {
      deepStrictEqual(Buffer.compare(bytes.subarray(offsets[i], offsets[i + 1]), query), 0);
    }
  },
};

const responseOf = (failures: readonly RslError[]): Uint8Array => {
  const remaining = [...failures];
  return executeQueries(decodeQueries(queries), (query) => {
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
  isBeforeLogin: true,
  files: ['client-messages', 'query-batch', 'wire-error'].map(
    (name) => `packages/client/src/protocol/${name}.ts`,
  ),
  isRefusal: hasCode('RSL_FRAME_INVALID'),
  ...oneOf(frames, queryBatches, responses),
};
