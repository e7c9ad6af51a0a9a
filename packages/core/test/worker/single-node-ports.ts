/** Ports for a single-replica group that can be opened on another thread. */
import type { Factory } from '@rsl/core';
import type { LogStore, Transport } from '@rsl/core/protocol';
import { memoryLog } from '@rsl/testing';

const remoteExport = (name: string, options: unknown) => ({
  remote: { module: import.meta.url, name, options },
});

/** An in-memory log, which is lost when its thread exits. */
export function singleNodeLog(): Factory<LogStore> {
  return { ...memoryLog(), ...remoteExport('singleNodeLog', undefined) };
}

/** `open` fails to open. `exit` and `throw` kill the thread 300 ms after the engine starts. */
export type TransportFault = 'none' | 'open' | 'exit' | 'throw';

/** A transport without peers, with an optional injected fault. */
export function singleNodeTransport(fault: TransportFault = 'none'): Factory<Transport> {
  return {
    open: async () => {
      if (fault === 'open') throw new Error('injected open failure');
      const endpoint = { setPeers() {}, send: () => false, queuedBytes: () => 0, close() {} };
      return {
        address: 'nowhere',
        open: () => {
          if (fault === 'exit') setTimeout(() => process.exit(7), 300);
          if (fault === 'throw')
            setTimeout(() => {
              throw new Error('injected transport failure');
            }, 300);
          return endpoint;
        },
        close: async () => undefined,
      };
    },
    ...remoteExport('singleNodeTransport', fault),
  };
}
