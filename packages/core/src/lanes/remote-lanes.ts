import { remotePort } from '../worker/remote-port.ts';
import type { RemotePortSpec } from '../worker/messages.ts';
import type { Port, ProcessContext } from '../ports/port.ts';
import type { Transport } from '../ports/transport.ts';
import { lanes, type LanesTransport } from './lanes.ts';

/** What `lanes` is on another thread; see `Port.remote`. */
export function remoteLanes({
  votes,
  bulk,
}: {
  readonly votes: RemotePortSpec;
  readonly bulk: RemotePortSpec;
}): Port<LanesTransport, ProcessContext> {
  return lanes({
    votes: remotePort<Transport, ProcessContext>(votes),
    bulk: remotePort<Transport, ProcessContext>(bulk),
  });
}
