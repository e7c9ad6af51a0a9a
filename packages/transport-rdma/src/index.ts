/**
 * RDMA transport (InfiniBand or RoCE) for traffic between replicas.
 *
 * @module @rsl/transport-rdma
 */
import type { Factory, ProcessContext } from '@rsl/core';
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

/** The transport that the factory returned by {@link rdma} opens. */
export interface RdmaTransport extends Transport {
  /** Returns cumulative event counters. The package README lists their names. */
  counters(): Readonly<Record<string, number>>;
}

/**
 * Returns a factory for a transport between replicas over one RDMA device. Throws
 * RSL_INVALID_OPTION. The factory's `open` starts listening. It rejects with RSL_LISTEN_FAILED, or
 * with RSL_DEVICE_UNAVAILABLE and a message that names the missing prerequisite.
 */
export function rdma(options: RdmaOptions): Factory<RdmaTransport, ProcessContext> {
  const settings = parseRdmaOptions(options);
  return {
    open: async (context) => {
      const addon = loadAddon<RdmaAddon>('@rsl/transport-rdma', import.meta.url);
      const backend = new RdmaBackend(addon, settings);
      return PeerTransport.open({ ...settings, backend }, context);
    },
    remote: { module: import.meta.url, name: 'rdma', options: settings.rawOptions },
  };
}
