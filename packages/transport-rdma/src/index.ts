/**
 * Frames between replicas over RDMA.
 *
 * @module @rsl/transport-rdma
 */
import type { Port, ProcessContext } from '@rsl/core';
import type { Transport } from '@rsl/core/protocol';
import { PeerTransport } from '@rsl/peering';
import { loadAddon } from '@rsl/addon';
import type { RdmaAddon } from './native.ts';
import { type RdmaOptions, parseRdmaOptions } from './options.ts';
import { RdmaBackend } from './rdma-backend.ts';

export type { RdmaOptions } from './options.ts';
export {
  probeRdma,
  type RdmaDevice,
  type RdmaProbeErrorCode,
  type RdmaProbeResult,
} from './probe.ts';

/** Between replicas. */
export interface RdmaTransport extends Transport {
  /** What happened since it was opened, by name; see the README. */
  counters(): Readonly<Record<string, number>>;
}

/**
 * Frames between replicas over queue pairs of one RDMA device (InfiniBand, RoCE). Listens when it
 * is opened. Throws RSL_INVALID_OPTION at once; opening rejects with RSL_DEVICE_UNAVAILABLE, which
 * says what is missing, or RSL_LISTEN_FAILED.
 */
export function rdma(options: RdmaOptions): Port<RdmaTransport, ProcessContext> {
  const settings = parseRdmaOptions(options);
  return {
    open: async (context) => {
      const addon = loadAddon<RdmaAddon>('@rsl/transport-rdma', import.meta.url);
      return PeerTransport.open(
        { ...settings, backend: new RdmaBackend(addon, settings) },
        context,
      );
    },
    remote: { module: import.meta.url, name: 'rdma', options: settings.rawOptions },
  };
}
