/** Builds the `postMessage` transfer list, so that payloads like snapshot chunks are not copied. */
import type { WorkerRequest, WorkerResponse } from './messages.ts';

/**
 * If `message` is for a layer (a plug-in) and its `bytes` field spans a whole ArrayBuffer, returns
 * that buffer. Otherwise returns an empty list.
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
