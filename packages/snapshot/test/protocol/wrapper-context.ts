/** Creates a `WrapperContext` for protocol tests. */
import { defaultLimits, defaultTimings, type ReplicaId } from '@rsl/core';
import type { WrapperContext } from '@rsl/core/protocol';
import { zeroDelayLinks } from '@rsl/core/src/paxos/links/link-view.ts';

/** By default, every random choice picks the first candidate. */
export const createWrapperContext = (
  self: ReplicaId,
  randomInt: WrapperContext['randomInt'] = () => 0,
): WrapperContext => ({
  self,
  store: '5107e00000000001',
  isNewStore: true,
  limits: defaultLimits,
  timings: defaultTimings,
  randomInt,
  links: () => zeroDelayLinks,
  logUsage: () => ({ bytesUsed: 0, bytesFree: Number.MAX_SAFE_INTEGER }),
  pollUnfitness: () => undefined,
  capabilitiesOf: () => undefined,
  groupSettings: () => ({
    protocolVersion: 1,
    applicationVersion: 1,
    payloadBytesMax: 2 ** 20,
    memoryBytesMax: 2 ** 30,
  }),
});
