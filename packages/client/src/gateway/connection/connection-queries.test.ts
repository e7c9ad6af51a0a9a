/** Tests that a client learns of a query's start even if the query never returns. */
import { systemClock } from '@rsl/core/protocol';
import { expect, test } from 'vitest';
import { type ClientRequest, readClientMessage } from '../../protocol/client-messages.ts';
import { encodeQueries } from '../../protocol/query-batch.ts';
import { WorkShare } from '../budgets/work-share.ts';
import { ConnectionQueries } from './connection-queries.ts';
import { Outbox } from './outbox.ts';
import { Replies } from './replies.ts';

test.each(['TCP', 'TLS'])('over %s, each notice is written before its query runs', async (mode) => {
  const events: string[] = [];
  const queued: string[] = [];
  let isWriting = false;
  const connection = {
    get queuedBytes() {
      return queued.length + Number(isWriting);
    },
    send: (parts: Uint8Array[]) => queued.push(readClientMessage(Buffer.concat(parts)).kind) > 0,
    flush() {
      if (isWriting || queued.length === 0) return;
      events.push(...queued.splice(0));
      if (mode === 'TCP') return;
      isWriting = true;
      setImmediate(() => {
        isWriting = false;
        connection.flush();
      });
    },
  };
  const context = {
    connection,
    budget: { bytesMax: 2 ** 20 },
    share: new WorkShare(systemClock),
    replica: { barrier: async () => 1, executedThrough: 1 },
    query: (bytes: Uint8Array) => (events.push('query'), bytes),
  };
  const load = { account: { reserveMore() {}, release() {} }, update() {} };
  const outbox = new Outbox(connection as never, () => {});
  const replies = new Replies(context as never, outbox, load as never);
  const queries = new ConnectionQueries({ context, load, outbox, replies } as never);
  const bytes = encodeQueries([new Uint8Array(1)]);
  for (const number of [1, 2])
    queries.add({ bytes, number, timeoutMs: 60_000 } as ClientRequest, 'local', performance.now());
  await expect.poll(() => events.join()).toBe('starting,query,response,starting,query,response');
});
