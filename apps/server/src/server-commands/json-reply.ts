/**
 * Replies with a value as JSON. The UTF-8 bytes are passed as a latin1 string, because `reply.bulk`
 * writes one byte per character.
 */
import type { DeferredReply } from './command-types.ts';

export const jsonReply =
  (value: unknown): DeferredReply =>
  (reply) =>
    reply.bulk(Buffer.from(JSON.stringify(value)).toString('latin1'));
