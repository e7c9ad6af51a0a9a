/** Replies with a value as UTF-8 JSON. `reply.bulk` expects latin1, one character per byte. */
import type { DeferredReply } from './command-types.ts';

export const jsonReply =
  (value: unknown): DeferredReply =>
  (reply) =>
    reply.bulk(Buffer.from(JSON.stringify(value)).toString('latin1'));
