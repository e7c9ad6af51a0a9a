/** Moves the payloads of plug-in layers, such as snapshot chunks, between threads with no copy. */
import type { WorkerRequest, WorkerResponse } from './messages.ts';

/** A payload's `bytes` are transferred only if they occupy their entire buffer. */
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
