/** `rsl skip`, which gets a group past a slot that stops every member. */
import { setTimeout as sleep } from 'node:timers/promises';
import { InvalidOptionError, isRslError, type ReplicaStatus, type RslError } from '@rsl/core';
import type { AdminConnection } from '@rsl/node';
import type { OperationResult } from '@rsl/node/internal';
import type { Command } from 'commander';
import { toPrintable } from '../common/format.ts';
import { collectReplicaId, parseBoundedInteger, timeoutOption } from '../common/option-parsers.ts';
import { printMessage, printToStderr, programName } from '../common/output.ts';
import * as remote from '../common/remote.ts';

type SkipFlags = remote.TimedFlags & { readonly without: readonly number[] };
type Member = ReplicaStatus['members'][number];

/** A member that hangs accepts connections, but answers nothing until it has been restarted. */
const answerMsMax = 3_000;
const repeatMs = 250;

export function addSkipCommand(root: Command): void {
  const parseSlot = (text: string): number => parseBoundedInteger(text, 1, Number.MAX_SAFE_INTEGER);
  const withoutHelp = 'give up this member, and what it alone has acknowledged; repeatable';
  remote
    .remoteCommand(root, 'skip')
    .description('Drops the calls of a slot, if every member proves that it never finished it.')
    .argument('[slot]', 'the slot (default: the one before which members wait)', parseSlot)
    .option('--without <id>', withoutHelp, collectReplicaId, [])
    .addOption(timeoutOption(180))
    .action((slot: number | undefined, flags: SkipFlags) => new Skip(flags).run(slot));
}

class Skip {
  readonly #flags: SkipFlags;
  readonly #deadlineMs: number;
  #members: readonly Member[] = [];
  /** The last notes that were printed, which say what the command is waiting for. */
  #notes: readonly string[] = [];

  constructor(flags: SkipFlags) {
    this.#flags = flags;
    this.#deadlineMs = performance.now() + 1_000 * flags.timeout;
  }

  async run(given: number | undefined): Promise<void> {
    const { handler, slot } = await this.#findSlot(given);
    const contents = await this.#askAll((node) => node.call('slot.read', { slot }).catch(toNull));
    const plan = describePlan(slot, contents.find(Boolean) ?? null, handler);
    const { without } = this.#flags;
    for (let isFirst = true; ; isFirst = false) {
      const answers = await this.#askAll((node) => node.call('slot.skip', { slot, without }));
      if (isFirst) printMessage(toPrintable(plan));
      // The other members learn an agreed skip by themselves.
      if (answers.some(({ isAgreed }) => isAgreed)) break;
      const objections = answers.flatMap((answer) => answer.objections);
      const final = objections.find(({ isFinal }) => isFinal);
      if (final !== undefined) throw new InvalidOptionError('skip', final.message);
      const notes = objections.map(({ message }) => message);
      await this.#wait(answers.length === 0 ? ['no member answers'] : notes);
    }
    printMessage(`The members have agreed to skip slot ${slot}. Deploy a fix, unless you have.`);
  }

  /** If members wait before different slots, some member has finished all but the last. */
  async #findSlot(given: number | undefined): Promise<{ slot: number; handler?: string }> {
    for (;;) {
      const statuses = await this.#askAll((node) => node.call('node.status'));
      const newest = statuses.toSorted((a, b) => b.configuration - a.configuration)[0];
      const isComplete = this.#members.length > 0;
      if (newest !== undefined) this.#members = newest.members;
      if (!isComplete && this.#members.length > 0) continue;
      const alarms = statuses.flatMap((status) => status.alarms);
      const slot = given ?? Math.max(0, ...alarms.map((alarm) => alarm.slot ?? 0));
      const handler = alarms.find((alarm) => alarm.slot === slot && alarm.handler)?.handler;
      if (isComplete && slot > 0) return { slot, ...(handler && { handler }) };
      // Health would prove nothing: restarted members look well until they reach the slot again.
      const reads = await this.#askAll((node) => node.call('group.barrier').catch(() => null));
      if (reads.some((read) => read !== null)) throw noSlotError();
      const note = 'no member waits before a slot yet. One does once it has ended there twice';
      await this.#wait([statuses.length === 0 ? 'no member answers' : note]);
    }
  }

  /** Returns the answers of the members that give one, or at first of the nodes at `--address`. */
  async #askAll<T>(ask: (node: AdminConnection) => Promise<T>): Promise<T[]> {
    const flags = this.#flags;
    const memberIds = this.#members.map(({ id }) => id);
    const targets = flags.address.map((address) => {
      const options = remote.connectOptionsOf(address, flags);
      return { ...options, timeoutMs: answerMsMax, ...(options.auth && { memberIds }) };
    });
    const askBriefly = (node: AdminConnection): Promise<T> => {
      const timer = setTimeout(() => node.close(), answerMsMax);
      return ask(node).finally(() => clearTimeout(timer));
    };
    const askMember = ({ addresses: { client }, id }: Member): Promise<T> => {
      const own = targets.slice(0, 1).map((target) => ({ ...target, address: client ?? '' }));
      const signal = AbortSignal.timeout(answerMsMax);
      return remote.withMember(id, client ? [...own, ...targets] : targets, askBriefly, signal);
    };
    const outcomes = await Promise.allSettled(
      this.#members.length > 0
        ? this.#members.map(askMember)
        : targets.map((target) => remote.withConnection(target, askBriefly)),
    );
    return outcomes.flatMap((outcome) => {
      if (outcome.status === 'fulfilled') return [outcome.value];
      if (remote.mayBeStarting(outcome.reason) || isRslError(outcome.reason, 'RSL_OUTCOME_UNKNOWN'))
        return [];
      throw outcome.reason;
    });
  }

  async #wait(notes: readonly string[]): Promise<void> {
    const distinct = [...new Set(notes)];
    if (performance.now() >= this.#deadlineMs) {
      const problem = `the members have not agreed on a skip within ${this.#flags.timeout} s`;
      throw new InvalidOptionError('skip', [problem, ...distinct].join('; '));
    }
    for (const note of distinct.filter((one) => !this.#notes.includes(one)))
      printToStderr(`${programName}: waiting: ${toPrintable(note)}`);
    this.#notes = [...new Set([...this.#notes, ...distinct])];
    await sleep(repeatMs);
  }
}

/** The commands of a byte-level machine may not be decodable. */
const toNull = (error: unknown): null | Promise<never> =>
  isRslError(error, 'RSL_INVALID_OPTION') ? null : Promise.reject(error);

const noSlotError = (): RslError =>
  new InvalidOptionError(
    'skip',
    'no member waits before a slot, and the group works. If a member keeps failing in a slot ' +
      'that the others have finished, give it as much memory and stack as they have',
  );

function describePlan(
  slot: number,
  content: OperationResult<'slot.read'>,
  handler?: string,
): string {
  if (content === null) return `Skipping slot ${slot} drops all of its calls.`;
  const calls = content.calls.map(([name, count]) => `${count} of ${name}`).join(', ') || 'none';
  const timers = content.timers.join(', ') || 'none';
  return (
    `Skipping slot ${slot} drops its calls (${calls}), and sets aside its timers (${timers}). ` +
    describeBlocks(handler)
  );
}

function describeBlocks(handler: string | undefined): string {
  if (handler?.startsWith('migration ') === true)
    return `The release of ${handler} is marked as failed, so the group stays on its old code.`;
  const lift = 'a deploy or `rsl unblock`';
  const until =
    handler === undefined
      ? `${lift}, unless a member knows which handler was running`
      : `the group has resumed, and those of ${handler} until ${lift}`;
  return `Their handlers are blocked, for all arguments, until ${until}.`;
}
