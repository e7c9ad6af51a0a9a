/** Builds the `postMessage` transfer list, so that payloads like snapshot chunks are not copied. */
import type { WorkerRequest, WorkerResponse } from './messages.ts';

/** Lists the buffer behind `bytes` in a layer's (plug-in's) message, if `bytes` spans all of it. */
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
