/**
 * RDMA transport (InfiniBand or RoCE) for traffic between replicas.
 *
 * @module @rsl/transport-rdma
 */
import type { Factory } from '@rsl/core';
import {
  coreModuleUrl,
  type ProcessContext,
  resolveWorkerModule,
  type Transport,
} from '@rsl/core/protocol';
import { PeerTransport } from '@rsl/peering';
import { loadAddon } from '@rsl/addon';
import type { RdmaAddon } from './native.ts';
import { type RdmaOptions, parseRdmaOptions } from './options.ts';
import { RdmaBackend } from './rdma-backend.ts';

export type { RdmaOptions } from './options.ts';
export { probeRdma, type RdmaDevice, type RdmaProbeResult } from './probe.ts';

/** An open RDMA transport. {@link rdma} returns a factory for one. */
export interface RdmaTransport extends Transport {
  /** Returns cumulative event counters. The package README lists their names. */
  counters(): Readonly<Record<string, number>>;
}

/**
 * Returns a factory for an RDMA transport on one device. Throws RSL_INVALID_OPTION for invalid
 * options. The factory's `open` method starts listening. It can reject with RSL_LISTEN_FAILED, or
 * with RSL_DEVICE_UNAVAILABLE and a message that says which prerequisite is missing.
 */
export function rdma(options: RdmaOptions): Factory<RdmaTransport, ProcessContext> {
  const settings = parseRdmaOptions(options);
  return {
    coreModuleUrl,
    open: async (context) => {
      const addon = loadAddon<RdmaAddon>('@rsl/transport-rdma', import.meta.url);
      const backend = new RdmaBackend(addon, settings);
      const { listen, peering } = settings;
      return PeerTransport.open({ listen, settings: peering, backend }, context);
    },
    remote: {
      module: resolveWorkerModule('./remote.js', import.meta.url).href,
      name: 'rdma',
      options: settings.workerOptions,
    },
  };
}
