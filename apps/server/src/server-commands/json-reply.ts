import type { DeferredReply } from './command-types.ts';

/** Any value as one bulk string. */
export const jsonReply =
  (value: unknown): DeferredReply =>
  (reply) =>
    reply.bulk(Buffer.from(JSON.stringify(value)).toString('latin1'));
