import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Child } from '../child.ts';
import type { Seen, Workload } from '../workload.ts';
import type { PipeAnswers } from './pipe.ts';
import type { WriterAnswers } from './writer.ts';

/**
 * What the machine can do at this minute: the same bytes by way of as many processes, as many of
 * them on their way, as durable, and nothing else.
 */
export async function yardstick(workload: Workload, directory: string): Promise<Seen> {
  const { measureMs, replicas, store, warmUpMs } = workload;
  const pipes = Array.from({ length: replicas }, () => new Child<PipeAnswers>('pipe'));
  const writer = new Child<WriterAnswers>('pipe-writer');
  try {
    const ports = await Promise.all(
      pipes.map((pipe, i) => {
        const folder = join(directory, `pipe-${i + 1}`);
        mkdirSync(folder, { recursive: true });
        return pipe.rpc.open({ folder, store });
      }),
    );
    await pipes[0]?.rpc.lead(ports.slice(1));
    await writer.rpc.open({ port: ports[0] as number, workload });
    await sleep(warmUpMs);
    await writer.rpc.begin();
    await sleep(measureMs);
    return await writer.rpc.seen();
  } finally {
    await Promise.all([writer, ...pipes].map((child) => child.kill()));
  }
}
