import type { TransportBackend } from '@rsl/peering';
import { dial } from './dial.ts';
import { SocketListener } from './socket-listener.ts';

/** Links between processes whose lanes are TCP connections. */
export const tcpBackend: TransportBackend = {
  name: 'tcp',
  createListener: (around, greeter) => new SocketListener(around, greeter),
  dial,
};
