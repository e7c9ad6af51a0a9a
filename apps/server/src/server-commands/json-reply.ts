/** Replies with a value as UTF-8 JSON. `bulk` takes a latin1 string, one character per byte. */
import type { DeferredReply } from './command-types.ts';

export const jsonReply =
  (value: unknown): DeferredReply =>
  (reply) =>
    reply.bulk(Buffer.from(JSON.stringify(value)).toString('latin1'));
