import type { WorkerRequest, WorkerResponse } from './messages.ts';

/**
 * What goes to the other thread itself and not as a copy: the `bytes` of a layer's order or answer,
 * if they have their memory for themselves. Pieces of snapshots are many, and large.
 */
export function transferListOf(word: WorkerRequest | WorkerResponse): ArrayBuffer[] {
  const { bytes } = wordOfLayer(word) as { readonly bytes?: unknown };
  if (!(bytes instanceof Uint8Array) || !(bytes.buffer instanceof ArrayBuffer)) return [];
  const isAlone = bytes.length > 0 && bytes.length === bytes.buffer.byteLength;
  return isAlone ? [bytes.buffer] : [];
}

function wordOfLayer(word: WorkerRequest | WorkerResponse): object {
  if (word.kind === 'layer-request') return word.request;
  return word.kind === 'layer-response' ? word.response : {};
}
