/** Measures raw network and disk bandwidth, with the access pattern of a snapshot transfer. */
import { open, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { tcpPeersOf } from '../../process-group.ts';
import { waitFor } from '../../wait-for.ts';
import { standaloneContext } from './standalone-context.ts';
import { routedTcp, routingOf } from './routed-tcp.ts';
import type { LargeStateReplicaOptions } from './types.ts';

const MiB = 1024 * 1024;
const frameBytes = 256 * 1024;
const syncEveryBytes = 8 * MiB;

export interface LinkBandwidthOptions {
  readonly from: number;
  readonly to: number;
  readonly ms: number;
}

/** Measures bytes per second from replica `from` to replica `to`. Both must call this function. */
export async function measureLinkBandwidth(
  options: LargeStateReplicaOptions,
  { from, ms, to }: LinkBandwidthOptions,
): Promise<number> {
  const { id } = options;
  const members = tcpPeersOf(options.members);
  const transport = await routedTcp(routingOf(options)).open(standaloneContext);
  const frame = new Uint8Array(frameBytes);
  let [bytes, isConnected, isFinished] = [0, false, false];
  const send = (): void => {
    while (!isFinished && id === from && endpoint.send(to, 'bulk', [frame])) bytes += frameBytes;
  };
  const endpoint = transport.open(
    { group: 'link', id, store: `000000000000000${id}`, instance: id },
    {
      frame: (_, { length }) => void (bytes += length),
      peer: (_, isUp) => void (isConnected = isUp),
      drain: send,
    },
  );
  try {
    endpoint.setPeers(members.filter((member) => member.id === (id === from ? to : from)));
    await waitFor(`replicas ${from} and ${to} to connect`, () => isConnected, { intervalMs: 2 });
    const startMs = performance.now();
    send();
    await sleep(ms);
    isFinished = true;
    return (1_000 * bytes) / (performance.now() - startMs);
  } finally {
    // Keep the connection open until the other end has finished measuring.
    await sleep(200);
    await transport.close();
  }
}

/** Writes a new file with periodic fsyncs and returns bytes per second. */
export async function measureDiskBandwidth(folder: string, bytes: number): Promise<number> {
  const path = join(folder, 'bandwidth');
  const file = await open(path, 'wx');
  try {
    const chunk = Buffer.alloc(frameBytes, 1);
    const startMs = performance.now();
    for (let offset = 0; offset < bytes; offset += frameBytes) {
      await file.write(chunk, 0, frameBytes, offset);
      if ((offset + frameBytes) % syncEveryBytes === 0) await file.sync();
    }
    await file.sync();
    return (1_000 * bytes) / (performance.now() - startMs);
  } finally {
    await file.close();
    await rm(path);
  }
}
