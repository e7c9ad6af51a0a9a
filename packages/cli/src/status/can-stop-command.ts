/** `rsl can-stop`, which asks whether the group stays writable if a member is stopped. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { StopVerdict } from '@rsl/core';
import type { AdminConnection } from '@rsl/node';
import type { Command } from 'commander';
import { toPrintable } from '../common/format.ts';
import { parseBoundedInteger, parseReplicaId } from '../common/option-parsers.ts';
import { printJson, printLine } from '../common/output.ts';
import * as remote from '../common/remote.ts';

/** `wait` is how long to keep asking, in seconds. */
type CanStopFlags = remote.RemoteFlags & { readonly wait: number };

/** A node gathers evidence for at most 20 s. */
const callOptions = { timeoutMs: 20_000 };
const retryIntervalMs = 250;

export function addCanStopCommand(root: Command): void {
  const parseSeconds = (text: string): number => parseBoundedInteger(text, 0, 86_400);
  remote
    .remoteCommand(root, 'can-stop')
    .description('Exits with 0 if a member can be stopped safely, 3 if not, 1 without an answer.')
    .argument('[id]', 'the member (default: the node at --address)', parseReplicaId)
    .option('--wait <seconds>', 'keep asking for this long until it is safe', parseSeconds, 0)
    .action(async (id: number | undefined, flags: CanStopFlags) => {
      const verdict = await waitForVerdict(id, flags);
      if (flags.json) printJson(verdict);
      else printLine(toPrintable(verdict.message));
      process.exitCode = verdict.canStop ? 0 : 3;
    });
}

/** Resolves with the first positive verdict, or with the last verdict once the time is up. */
async function waitForVerdict(id: number | undefined, flags: CanStopFlags): Promise<StopVerdict> {
  const deadlineMs = performance.now() + 1_000 * flags.wait;
  const isTimeUp = (): boolean => performance.now() + retryIntervalMs >= deadlineMs;
  while (true) {
    try {
      const verdict = await requestVerdict(id, flags);
      if (verdict.canStop || isTimeUp()) return verdict;
    } catch (error) {
      if (!remote.mayBeStarting(error) || isTimeUp()) throw error;
    }
    await sleep(retryIntervalMs);
  }
}

function requestVerdict(id: number | undefined, flags: CanStopFlags): Promise<StopVerdict> {
  const ask = (node: AdminConnection) => node.call('group.can-stop', { id }, callOptions);
  if (id !== undefined) return remote.withAnyNode(flags, ask);
  return remote.withOneNode(flags, ask, '`can-stop ID`');
}
