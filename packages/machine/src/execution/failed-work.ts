/** Lets an operator manage the work that is set aside, failing side effects, and blocks. */
import { type CallOptions, InvalidOptionError, type Replica, type Slot } from '@rsl/core';
import { readConfirmed } from '@rsl/core/internal';
import { checkInteger, checkOptionNames } from '@rsl/core/protocol';
import { machineCodec } from '../codec/machine-codec.ts';
import type { PendingWork } from '../work/pending-work.ts';
import {
  firstReportOf,
  proposeReport,
  type ReportTarget,
  type Update,
  updateKinds,
  updatesPerReportMax,
} from '../work/work-commands.ts';
import { failuresOf, isFailing, isSetAside, payloadOf, type WorkItem } from '../work/work-item.ts';

/** Work that has failed. It stays, and does not run, until it is retried or dropped. */
export interface SetAsideWork {
  /** For a timer, its `TimerId`. */
  readonly id: number;
  /** A `session` is a call of the `sessionEnded` hook. */
  readonly kind: 'timer' | 'session' | 'effect';
  /** The name of the command, hook or effect. */
  readonly name: string;
  /** The command's argument, the session's ID, or the effect's payload. */
  readonly args: unknown;
  /**
   * The code of an ApplicationError or an RslError, or the name of another exception. It is
   * RSL_SLOT_SKIPPED for work in a skipped slot, and `leader-died` for an effect.
   */
  readonly error: string;
  /** The start of the error's message. Only 1,000 items at a time keep theirs. */
  readonly message: string | undefined;
}

/** A pending side effect with a failed attempt. The leader keeps trying it. */
export interface FailingEffect {
  readonly id: number;
  readonly name: string;
  /** The effect's payload. */
  readonly args: unknown;
  /** The replicated time at which the effect was recorded, in Unix milliseconds. */
  readonly recordedAtMs: number;
  /** The attempts that have failed, or that a change of leader has interrupted. */
  readonly failures: number;
  /** The start of the last error's message. Only 1,000 effects at a time keep theirs. */
  readonly message: string | undefined;
}

/** Selects from the items that `list` has when a call starts: by ID, by name, or all of them. */
export type WorkSelection = readonly number[] | { readonly name: string } | 'all';

/** Options for `SetAside.drop` and `FailingEffects.drop`. */
export interface DropWorkOptions {
  /**
   * Accepts that work which acknowledged commands have recorded never runs. Without it, a call that
   * selects any item rejects with RSL_INVALID_OPTION, and says what would be lost.
   */
  readonly force?: boolean;
}

/** Options for `SetAside.list` and `FailingEffects.list`. */
export interface ListWorkOptions extends CallOptions {
  /** Lists only the items with a higher ID. Default: 0. */
  readonly after?: number;
  /** The number of items to list at most: 1 to 10,000, default 1,000. */
  readonly limit?: number;
}

/**
 * The work that is set aside. `retry` and `drop` ignore the IDs of other work, so a call that has
 * failed can be repeated. Both resolve with the number of items that they have changed.
 */
export interface SetAside {
  /** Lists the items in the order of their IDs. It reads as a linearizable query does. */
  list(options?: ListWorkOptions): Promise<SetAsideWork[]>;
  /** Runs the items again. One that fails again is set aside again, under the same ID. */
  retry(items: WorkSelection): Promise<number>;
  /** Removes the items for good. Needs `force`. */
  drop(items: WorkSelection, options?: DropWorkOptions): Promise<number>;
}

/** The pending side effects with a failed attempt. */
export interface FailingEffects {
  /** Lists the effects in the order of their IDs. It reads as a linearizable query does. */
  list(options?: ListWorkOptions): Promise<FailingEffect[]>;
  /**
   * Removes the effects for good, and resolves with their number. Needs `force`. It ignores the IDs
   * of other work. An attempt that is running may still succeed.
   */
  drop(items: WorkSelection, options?: DropWorkOptions): Promise<number>;
}

/** A block that `unblock` has lifted. */
export interface LiftedBlock {
  /** Whether it refused calls, or set aside timers or calls of `sessionEnded`. */
  readonly kind: 'call' | 'timer';
  /** The skipped slot that caused it. */
  readonly slot: Slot;
}

/** The part of a replica that is needed to manage the work that has failed. */
export type FailedWorkReplica = ReportTarget & Pick<Replica, 'barrier' | 'confirm'>;

/** The items that an operation may concern. */
interface Scope {
  readonly replica: FailedWorkReplica;
  getWork(): PendingWork;
  includes(item: WorkItem): boolean;
}

const listOptionNames = { after: true, limit: true, signal: true, timeoutMs: true };

export function createSetAside(replica: FailedWorkReplica, getWork: () => PendingWork): SetAside {
  const scope = { replica, getWork, includes: isSetAside };
  const describe = (item: WorkItem): SetAsideWork => {
    const { id, kind, name, status } = item;
    const message = status.message ?? getWork().localMessages.get(id)?.text;
    return { id, kind, name, args: payloadOf(item), error: String(status.error), message };
  };
  return {
    list: async (options) => (await list(scope, options)).map(describe),
    retry: async (items) => update(scope, updateKinds.retried, await select(scope, items)),
    drop: (items, options) => drop(scope, updateKinds.dropped, items, options),
  };
}

export function createFailingEffects(
  replica: FailedWorkReplica,
  work: PendingWork,
): FailingEffects {
  const scope = { replica, getWork: () => work, includes: isFailing };
  const describe = (item: WorkItem): FailingEffect => {
    const { id, name, status, timeMs: recordedAtMs } = item;
    const message = status.message ?? undefined;
    return { id, name, args: payloadOf(item), recordedAtMs, failures: failuresOf(item), message };
  };
  return {
    list: async (options) => (await list(scope, options)).map(describe),
    drop: (items, options) => drop(scope, updateKinds.droppedFailing, items, options),
  };
}

export async function unblock(
  replica: FailedWorkReplica,
  { blocklist }: PendingWork,
  name: string,
): Promise<LiftedBlock[]> {
  await replica.barrier('linearizable');
  const blocks = await readConfirmed(replica, {}, () => {
    const named = blocklist.blocks.filter(
      (block) => block.name === name && block.period === undefined,
    );
    if (named.length > 0) return named;
    const names = [...new Set(blocklist.blocks.map((block) => block.name))].join(', ') || 'none';
    const problem = 'no command or timer of this name is blocked';
    throw new InvalidOptionError('name', `${problem}; the blocked ones are: ${names}`);
  });
  // Name the slots, so that a report that is delayed lifts no block of a later skip.
  await proposeReport(
    replica,
    blocks.map(({ slot }): Update => [updateKinds.unblocked, slot, name]),
  );
  return blocks.map(({ kind, slot }) => ({ kind: kind as LiftedBlock['kind'], slot }));
}

async function list(scope: Scope, options: ListWorkOptions = {}): Promise<WorkItem[]> {
  checkOptionNames(options, listOptionNames);
  const { after = 0, limit = 1_000, ...callOptions } = options;
  checkInteger('after', after, 0, Number.MAX_SAFE_INTEGER);
  checkInteger('limit', limit, 1, 10_000);
  await scope.replica.barrier('linearizable', callOptions);
  const listed: WorkItem[] = [];
  for (const item of scope.getWork().items.values()) {
    if (item.id > after && scope.includes(item)) listed.push(item);
    if (listed.length === limit) break;
  }
  await scope.replica.confirm(callOptions);
  return listed;
}

async function select(scope: Scope, selection: unknown): Promise<WorkItem[]> {
  const hasIds = Array.isArray(selection) && selection.every(Number.isSafeInteger);
  const { name } = Object(selection) as { name?: unknown };
  // An item from `list` also has a name, and must not select all the others of that name.
  const hasOnlyName = typeof name === 'string' && Object.keys(selection as object).length === 1;
  if (!hasIds && !hasOnlyName && selection !== 'all')
    throw new InvalidOptionError(
      'items',
      "expected an array of IDs from list(), { name } or 'all'",
    );
  await scope.replica.barrier('linearizable');
  const { items } = scope.getWork();
  const found = hasIds
    ? [...new Set<number>(selection)].flatMap((id) => items.get(id) ?? [])
    : [...items.values()];
  const isSelected = (item: WorkItem): boolean =>
    scope.includes(item) && (!hasOnlyName || item.name === name);
  return readConfirmed(scope.replica, {}, () => found.filter(isSelected));
}

async function update({ replica }: Scope, kind: number, items: WorkItem[]): Promise<number> {
  let count = 0;
  for (let start = 0; start < items.length;) {
    const next = items.slice(start, start + updatesPerReportMax);
    const updates = next.map(({ id }): Update => [kind, id, 0]);
    const report = firstReportOf(updates, replica);
    count += machineCodec().decodeResult(await proposeReport(replica, report)) as number;
    start += report.length;
  }
  return count;
}

async function drop(
  scope: Scope,
  kind: number,
  selection: WorkSelection,
  options: DropWorkOptions = {},
): Promise<number> {
  checkOptionNames(options, { force: true });
  const items = await select(scope, selection);
  if (options.force === true || items.length === 0) return update(scope, kind, items);
  const counts = new Map<string, number>();
  for (const { name } of items) counts.set(name, (counts.get(name) ?? 0) + 1);
  const lost = Array.from(counts, ([name, count]) => `${count} of ${name}`).join(', ');
  throw new InvalidOptionError(
    'force',
    `nothing was dropped, because work that acknowledged commands have recorded would never run ` +
      `(${lost}). To accept that loss, save the list of the items, and then pass --force, or ` +
      '{ force: true } in code',
  );
}
