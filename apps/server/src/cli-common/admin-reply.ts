/** Parses a server's replies to the subcommands, within limits on their size and shape. */
import { toPrintable } from './format.ts';

/** No valid reply to an admin command comes close to these limits. */
const replyBytesMax = 4 * 1024 * 1024;
const lineBytesMax = 4_096;
const depthMax = 16;
const membersMax = 1_024;

type NeededBytes = number;

export class InvalidReplyError extends Error {}

/**
 * Returns the reply, or undefined if it is invalid. If the reply is incomplete, returns the minimum
 * number of bytes that the whole reply needs.
 */
export function parseReply(bytes: Buffer): Buffer | Error | NeededBytes | undefined {
  const lineEnd = bytes.indexOf('\r\n');
  if (lineEnd < 0) return bytes.length < lineBytesMax ? bytes.length + 1 : undefined;
  const text = bytes.toString('utf8', 1, lineEnd);
  switch (String.fromCharCode(bytes[0] ?? 0)) {
    case '-':
      return new Error(toPrintable(text));
    case '+':
    case ':':
      return bytes.subarray(1, lineEnd);
    case '$': {
      if (!/^\d{1,9}$/.test(text)) return undefined;
      const length = Number(text);
      if (length > replyBytesMax) return undefined;
      const end = lineEnd + 2 + length;
      return bytes.length < end + 2 ? end + 2 : bytes.subarray(lineEnd + 2, end);
    }
    default:
      return undefined;
  }
}

/**
 * Parses a reply that holds JSON, or throws InvalidReplyError. Limits the nesting and the lists of
 * members, because the cost of printing and comparing them grows with the square of their size.
 */
export function parseJsonReply(reply: Buffer): unknown {
  try {
    const document: unknown = JSON.parse(reply.toString());
    if (isWithinLimits(document, depthMax)) return document;
  } catch {
    // Reported below. The error of `JSON.parse` would quote the reply, which may be unprintable.
  }
  throw new InvalidReplyError('the reply is not from an rsl-server; check --client');
}

function isWithinLimits(value: unknown, depthLeft: number): boolean {
  if (typeof value !== 'object' || value === null) return true;
  if (depthLeft === 0) return false;
  if ('members' in value && Array.isArray(value.members) && value.members.length > membersMax)
    return false;
  return Object.values(value).every((item) => isWithinLimits(item, depthLeft - 1));
}
