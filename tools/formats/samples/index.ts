/** All samples, as this code produces them. See sample.ts. */
import { archiveSamples } from './archives.ts';
import { commandSamples } from './machines.ts';
import type { Samples } from './sample.ts';
import { storageSamples } from './storage.ts';
import { wireSamples } from './wire.ts';

export { interfaceSamples } from './interfaces.ts';

export const formatSamples = (): Samples => ({
  ...storageSamples(),
  ...archiveSamples(),
  ...commandSamples(),
  ...wireSamples(),
});
