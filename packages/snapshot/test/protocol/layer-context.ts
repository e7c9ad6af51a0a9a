/** Creates a `LayerContext` for protocol tests. */
import { defaultLimits, defaultTimings, type ReplicaId } from '@rsl/core';
import { zeroDelayLinks } from '../../../core/src/paxos/links/link-view.ts';
import type { LayerContext } from '@rsl/core/protocol';

/** By default, every random choice picks the first candidate. */
export const createLayerContext = (
  self: ReplicaId,
  randomInt: LayerContext['randomInt'] = () => 0,
): LayerContext => ({
  self,
  store: '5107e00000000001',
  isNewStore: true,
  limits: defaultLimits,
  timings: defaultTimings,
  randomInt,
  links: () => zeroDelayLinks,
  logUsage: () => ({ bytesUsed: 0, bytesFree: Number.MAX_SAFE_INTEGER }),
  pollUnfitness: () => undefined,
  runtimeDifferenceTo: () => undefined,
  capabilitiesOf: () => undefined,
  groupSettings: () => ({
    protocolVersion: 1,
    applicationVersion: 1,
    payloadBytesMax: 2 ** 20,
    memoryBytesMax: 2 ** 30,
  }),
});
