/** Opens the transport of a `tcpEndpoint` the way that a replica does. */
import { remoteTcp, type TcpEndpoint, type TcpTransport } from '../src/factories.ts';
import { createPortContext } from './context.ts';

/** A `relayed` transport is recreated from cloned options, as it is on a worker thread. */
export const modes = ['direct', 'relayed'] as const;
export type Mode = (typeof modes)[number];

const opened: { close(): Promise<unknown> }[] = [];

export function closeAfterTest<T extends { close(): Promise<unknown> }>(resource: T): T {
  opened.push(resource);
  return resource;
}

export async function openTransport(
  { transport }: TcpEndpoint,
  mode: Mode,
  context = createPortContext(),
): Promise<TcpTransport> {
  const factory =
    mode === 'direct' ? transport : remoteTcp(structuredClone(transport.remote?.options));
  return closeAfterTest(await factory.open(context));
}

export async function closeEndpoints(): Promise<void> {
  for (const resource of opened.splice(0).toReversed()) await resource.close();
}
