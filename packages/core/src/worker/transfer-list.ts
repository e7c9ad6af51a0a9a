/** Builds the `postMessage` transfer list, so that payloads like snapshot chunks are not copied. */
import type { WorkerRequest, WorkerResponse } from './messages.ts';

/**
 * Returns the ArrayBuffer of the `bytes` in a request to or response from a layer (protocol
 * plug-in). Returns an empty list for other messages, or if `bytes` is only part of its buffer.
 */
export function transferListOf(message: WorkerRequest | WorkerResponse): ArrayBuffer[] {
  const { bytes } = layerPayloadOf(message) as { readonly bytes?: unknown };
  if (!(bytes instanceof Uint8Array) || !(bytes.buffer instanceof ArrayBuffer)) return [];
  const ownsBuffer = bytes.length > 0 && bytes.length === bytes.buffer.byteLength;
  return ownsBuffer ? [bytes.buffer] : [];
}

function layerPayloadOf(message: WorkerRequest | WorkerResponse): object {
  if (message.kind === 'layer-request') return message.request;
  return message.kind === 'layer-response' ? message.response : {};
}
