/** Builds the `postMessage` transfer list, so that payloads like snapshot chunks are not copied. */
import type { MessageToEngine, MessageFromEngine } from './messages.ts';

/**
 * Returns the ArrayBuffer behind a message's `bytes` field. Only the requests and responses of
 * the snapshots service are considered. The list is empty if `bytes` is only part of its buffer.
 */
export function transferListOf(message: MessageToEngine | MessageFromEngine): ArrayBuffer[] {
  const { bytes } = snapshotPayloadOf(message) as { readonly bytes?: unknown };
  if (!(bytes instanceof Uint8Array) || !(bytes.buffer instanceof ArrayBuffer)) return [];
  const ownsBuffer = bytes.length > 0 && bytes.length === bytes.buffer.byteLength;
  return ownsBuffer ? [bytes.buffer] : [];
}

function snapshotPayloadOf(message: MessageToEngine | MessageFromEngine): object {
  if (message.kind === 'snapshot-request') return message.request;
  return message.kind === 'snapshot-response' ? message.response : {};
}
