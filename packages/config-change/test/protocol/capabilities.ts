/** The capabilities of replicas in protocol tests, where all replicas are compatible. */
import { defaultLimits } from '@rsl/core';
import type { WrapperContext } from '@rsl/core/protocol';
import type { CompatibilityContext } from '../../src/protocol/compatibility-rule.ts';

const supported = {
  protocolVersion: 1,
  applicationVersion: 1,
  payloadBytesMax: 1024 * 1024,
  memoryBytesMax: 2 ** 30,
};
const { membersMax } = defaultLimits;
const capabilities = { supported, membersMax, hasSnapshots: false, hasConfigChange: true };

export const allCompatible: CompatibilityContext &
  Pick<WrapperContext, 'logUsage' | 'pollUnfitness'> = {
  capabilitiesOf: () => capabilities,
  groupSettings: () => supported,
  pollUnfitness: () => undefined,
  logUsage: () => ({ bytesUsed: 0, bytesFree: Number.MAX_SAFE_INTEGER }),
};
