/** Runs an archiver in the test's process, and compares its archive with the group. */
import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { patiently, type TestGroup } from '@rsl/fixtures/node/test-group.ts';
import type { RslNode } from '@rsl/node';
import { loadStoredMachine } from '@rsl/releases/internal';
import { type Archive, openArchive } from '@rsl/snapshot/archive';
import { replay } from '@rsl/snapshot/offline';
import { expect, onTestFinished, vi } from 'vitest';
import { follow } from '../src/archiver/follow.ts';
import { Reporter } from '../src/archiver/reporter.ts';
import { parseHostPort } from '../src/common/option-parsers.ts';

export const eventually = { timeout: patiently.timeoutMs };

/** Replays with nothing but the archive's own copies of the code. */
export async function replayArchive(log: Archive, options: { startThrough?: number } = {}) {
  const machine = await loadStoredMachine(dirname(log.releasesDirectory));
  assert(machine, 'the archive has no release');
  return replay({ stateMachine: machine.create(), log, ...options });
}

export function startArchiver(group: TestGroup, ids: readonly number[], name = 'default') {
  const lines: string[] = [];
  for (const method of ['say', 'warn'] as const) {
    const spy = vi.spyOn(Reporter.prototype, method);
    spy.mockImplementation((line) => void lines.push(line));
    onTestFinished(() => spy.mockRestore());
  }
  const to = join(group.folder, 'archive');
  const address = ids.map((id) => parseHostPort(group.address(id)));
  const controller = new AbortController();
  const done = follow(
    { address, to, group: name, json: false, keep: 3_600_000 },
    controller.signal,
  );
  done.catch(() => {});
  const stop = (): Promise<void> => (controller.abort(), done);
  onTestFinished(() => stop().catch(() => {}));
  /** Resolves with the archive, once it has what `node` has executed. */
  async function catchUp(node: Pick<RslNode, 'status'>) {
    const { executedThrough } = node.status();
    const lastSlot = async () => (await openArchive(to)).decidedThrough;
    const poll = expect.poll(lastSlot, eventually).toBeGreaterThanOrEqual(executedThrough);
    await Promise.race([done, poll]);
    return openArchive(to);
  }
  return { catchUp, done, stop, to, output: () => lines.join('\n') };
}
