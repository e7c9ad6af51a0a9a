/** `rsl backup --follow`: runs an archiver until a signal stops it. */
import { setTimeout as sleep } from 'node:timers/promises';
import { RslError } from '@rsl/core';
import { openArchiveWriter } from '@rsl/snapshot/archive';
import type { HostPort } from '@rsl/transport-tcp';
import { mayBeStarting, type RemoteFlags, withAnyNode } from '../common/remote.ts';
import { Archiver } from './archiver.ts';
import { serveLagMetric } from './lag-metric.ts';
import { isArchiveFull, Reporter } from './reporter.ts';
import { SourceFinder } from './source-finder.ts';

export interface FollowFlags extends RemoteFlags {
  readonly to: string;
  /** In milliseconds. */
  readonly keep: number;
  readonly metrics?: HostPort | undefined;
}

const stopSignals = ['SIGINT', 'SIGTERM'] as const;
const retryDelayMs = 1_000;

export async function followUntilStopped(flags: FollowFlags): Promise<void> {
  const controller = new AbortController();
  const stop = (): void => controller.abort();
  for (const signal of stopSignals) process.once(signal, stop);
  try {
    await follow(flags, controller.signal);
  } finally {
    for (const signal of stopSignals) process.off(signal, stop);
  }
}

/** Resolves once `signal` has aborted, and the archive is closed. */
export async function follow(flags: FollowFlags, signal: AbortSignal): Promise<void> {
  const reporter = new Reporter(flags.to);
  let completeAtMs: number | undefined;
  const onComplete = (atMs: number): void => void (completeAtMs = atMs);
  const server = flags.metrics && (await serveLagMetric(flags.metrics, () => completeAtMs));
  try {
    const opened = await openWhenReady(flags, reporter, signal);
    if (opened === undefined) return;
    const archiver = new Archiver({ ...opened, keepMs: flags.keep, onComplete, reporter, signal });
    try {
      await archiver.run();
    } finally {
      await opened.writer.close();
    }
  } finally {
    server?.close().closeAllConnections();
  }
}

/** Waits for the group, because a service may start before it. */
async function openWhenReady(flags: FollowFlags, reporter: Reporter, signal: AbortSignal) {
  while (!signal.aborted) {
    try {
      const status = await withAnyNode(flags, (node) => node.call('node.status'));
      const { group: name, groupId: group, self } = status;
      if (group === undefined)
        throw new RslError('RSL_UNREACHABLE', `member ${self} has no group yet`);
      const finder = new SourceFinder(flags, group);
      finder.learn(status);
      return { finder, writer: await openArchiveWriter(flags.to, { group, name }) };
    } catch (error) {
      if (!mayBeStarting(error) && !isArchiveFull(error)) throw error;
      reporter.fail('archive', error);
    }
    await sleep(retryDelayMs, undefined, { signal }).catch(() => {});
  }
  return undefined;
}
