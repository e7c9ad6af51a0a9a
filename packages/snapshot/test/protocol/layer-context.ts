import { defaultLimits, defaultTimings } from '@rsl/core';
import type { LayerContext, ReplicaId } from '@rsl/core/protocol';

/** Of a replica whose choices are these, the first unless given. */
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
});
