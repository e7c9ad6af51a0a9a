/** `rsl can-stop`, which asks whether the group stays writable if a member is stopped. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { StopVerdict } from '@rsl/core';
import type { Command } from 'commander';
import { mayBeStarting, type ServerAddress, withAdminClient } from '../common/admin-client.ts';
import { InvalidReplyError, parseJsonReply } from '../common/admin-reply.ts';
import { toPrintable } from '../common/format.ts';
import { clientOption, parseBoundedInteger, parseReplicaId } from '../common/option-parsers.ts';
import { printLine } from '../common/output.ts';

interface CanStopOptions {
  readonly client: ServerAddress;
  /** How long to keep asking, in seconds. */
  readonly wait: number;
}

/** A server gathers evidence for at most 20 s. */
const replyTimeoutMs = 25_000;
const retryIntervalMs = 250;

export function addCanStopCommand(root: Command): void {
  const parseSeconds = (text: string): number => parseBoundedInteger(text, 0, 86_400);
  root
    .command('can-stop')
    .description('Exits with 0 if a member can be stopped safely, 3 if not, 1 without an answer.')
    .argument('[id]', 'the member (default: the server at --client)', parseReplicaId)
    .addOption(clientOption('client address of any server in the group'))
    .option('--wait <seconds>', 'keep asking for this long until it is safe', parseSeconds, 0)
    .action(async (id: number | undefined, options: CanStopOptions) => {
      const { canStop, message } = await waitForVerdict(id, options);
      printLine(toPrintable(message));
      process.exitCode = canStop ? 0 : 3;
    });
}

/** Resolves with the first positive verdict, or with the last verdict once the time is up. */
export async function waitForVerdict(
  id: number | undefined,
  { client, wait }: CanStopOptions,
): Promise<StopVerdict> {
  const deadlineMs = performance.now() + 1_000 * wait;
  const isTimeUp = (): boolean => performance.now() + retryIntervalMs >= deadlineMs;
  while (true) {
    try {
      const verdict = await requestVerdict(id, client);
      if (verdict.canStop || isTimeUp()) return verdict;
    } catch (error) {
      if (!mayBeStarting(error) || isTimeUp()) throw error;
    }
    await sleep(retryIntervalMs);
  }
}

async function requestVerdict(id: number | undefined, client: ServerAddress): Promise<StopVerdict> {
  const reply = await withAdminClient(
    client,
    (server) => server.requestWithoutClientTimeout('RSL.CAN-STOP', ...(id ? [id] : [])),
    { timeoutMs: replyTimeoutMs },
  );
  const { canStop, message } = (parseJsonReply(reply) ?? {}) as Record<string, unknown>;
  if (typeof canStop === 'boolean' && typeof message === 'string') return { canStop, message };
  throw new InvalidReplyError('the reply is not from an rsl-server; check --client');
}
