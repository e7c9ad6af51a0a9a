/** The table of what a client may ask a node to do, apart from calling its machine. */
import { describeValue } from '@rsl/client/internal';
import type { LaggingMember } from '@rsl/config-change';
import {
  InvalidOptionError,
  type PeerAddress,
  type ReplicaId,
  type Role,
  RslError,
} from '@rsl/core';
import { checkInteger, type OptionNames } from '@rsl/core/protocol';
import type { DropWorkOptions, Invocation, WorkSelection } from '@rsl/machine';
import { descriptorBudget } from '@rsl/transport-tcp';
import { checkId } from '../addresses.ts';
import type { RslNode } from '../api.ts';
import { openCurrentSnapshot } from '../storage/backup.ts';
import type { AddOptions, MembersChange } from '../membership/members.ts';
import { groupMonitorOf } from '../monitor/group-monitor.ts';
import type { MonitorTarget } from '../monitor/member-report.ts';
import type { LogServer } from './log-server.ts';
import { membersStateOf } from './members-state.ts';
import type { RemoteReaders } from './remote-readers.ts';
import { toTaggedJson } from './tagged-json.ts';

export type AdministeredNode = Pick<
  RslNode,
  'createGroup' | 'failingEffects' | 'members' | 'setAside' | 'snapshots' | 'tlsStatus' | 'unblock'
>;

export interface OperationContext {
  readonly node: AdministeredNode & MonitorTarget;
  readonly client: { readonly name: string; readonly role: Role };
  readonly replica: Omit<RslNode['replica'], 'executed' | 'openSession' | 'propose'>;
  /** The node's `members` option. */
  readonly listedMembers: readonly PeerAddress[];
  readonly readers: RemoteReaders;
  readonly log: LogServer;
  /** What the latest membership change through this node is waiting for. */
  readonly progress: { lagging: readonly LaggingMember[] };
  /** The client's timeout, and a signal that aborts when its connection closes. */
  readonly call: { readonly timeoutMs: number; readonly signal: AbortSignal };
}

export interface Operation<Args, Result> {
  /**
   * A current member's certificate counts as `read-only`. With `any`, even the certificate of a
   * replica that is about to join, or was removed, is enough.
   */
  readonly role: 'any' | 'read-only' | 'admin';
  readonly argNames: OptionNames<Args>;
  /** Only the names of `args` are checked. `run`, or what it calls, must check the values. */
  run(context: OperationContext, args: Args): Result | Promise<Result>;
}

type NoArgs = Record<never, never>;

const withArgs =
  <Args>(role: Operation<Args, unknown>['role'], argNames: OptionNames<Args>) =>
  <Result>(run: Operation<Args, Result>['run']): Operation<Args, Result> => ({
    role,
    argNames,
    run,
  });
const reading = withArgs<NoArgs>('read-only', {});
const changing = withArgs<NoArgs>('admin', {});
/** The items hold the application's data, which no query may expose, so this needs `admin`. */
const listingWork = withArgs<{ after: number }>('admin', { after: true });
const droppingWork = withArgs<DropWorkOptions & { items: WorkSelection }>('admin', {
  items: true,
  force: true,
});

type ChangeArgs = MembersChange & Pick<AddOptions, 'force' | 'role'>;
const changeNames: OptionNames<ChangeArgs> = {
  remove: true,
  add: true,
  promote: true,
  demote: true,
  move: true,
  renew: true,
  cookie: true,
  force: true,
  role: true,
};

interface ElectionArgs {
  readonly priority?: number;
  readonly canLead?: boolean;
  readonly withholdFrom?: readonly ReplicaId[] | 'all';
  readonly electionTimeoutMs?: number;
}

/** Keeps a page well within a frame, unless one item is larger. */
const pageCharactersMax = 512 * 1024;

export const operations = {
  'client.identity': reading(({ client }) => client),
  'node.identity': withArgs<NoArgs>(
    'any',
    {},
  )(({ replica }) => {
    const { group, members, self } = replica.status();
    const addresses = members.map((member) => ({ id: member.id, addresses: member.addresses }));
    return { group, self, members: addresses, clockMs: Date.now() };
  }),
  'node.status': reading(({ replica }) => replica.status()),
  'node.metrics': reading(({ replica }) => replica.metrics()),
  /** `limit` is null if unlimited. `reserve` is the number of files that clients may not use. */
  'node.open-files': reading(() => {
    const { limit, reserve } = descriptorBudget;
    return { limit: Number.isFinite(limit) ? limit : null, reserve };
  }),

  'group.overview': withArgs<{ evidence: 'new' | 'recent' }>('read-only', { evidence: true })(
    ({ node }, { evidence }) => {
      if (evidence === 'new' || evidence === 'recent')
        return groupMonitorOf(node).overview(evidence);
      const reason = `expected 'new' or 'recent', got ${describeValue(evidence)}`;
      throw new InvalidOptionError('evidence', reason);
    },
  ),
  'group.can-stop': withArgs<{ id?: ReplicaId | undefined }>('read-only', { id: true })(
    ({ replica }, { id }) => replica.canStop(id),
  ),
  'group.barrier': reading(({ call, replica }) => replica.barrier('linearizable', call)),
  'group.create': changing(createGroup),
  'group.reset-time': changing(async ({ call, replica }) => {
    const previousTimeMs = replica.status().timeMs;
    await replica.resetTime(call);
    return { previousTimeMs, timeMs: replica.status().timeMs };
  }),

  'slot.skip': withArgs<{ slot: number; without: readonly ReplicaId[] }>('admin', {
    slot: true,
    without: true,
  })(({ replica }, { slot, without }) => replica.skipSlot(slot, { without })),
  /** Counts the slot's calls by command, and names the timers that are due in it. */
  'slot.read': withArgs<{ slot: number }>('read-only', { slot: true })(
    async ({ replica }, { slot }) => {
      const content = await replica.readSlot(slot);
      if (content === undefined) return null;
      const counts = new Map<string, number>();
      for (const command of content.commands) {
        const name = (command as Partial<Invocation> | undefined)?.name ?? 'any command';
        counts.set(name, (counts.get(name) ?? 0) + 1);
      }
      const due = replica
        .status()
        .timers.filter(({ dueAtMs = Infinity }) => dueAtMs <= content.timeMs);
      return { calls: [...counts], timers: due.map(({ name }) => name) };
    },
  ),

  'members.list': reading(({ node, progress, replica }) => {
    const state = membersStateOf(node.members.configChange);
    if (state === undefined) return null;
    const { alarms, members: statuses, settings } = replica.status();
    const members = state.members.map((member) => {
      const status = statuses.find(({ id }) => id === member.id);
      const { applicationVersion, needsRenewal = false } = status ?? {};
      return { ...member, applicationVersion, needsRenewal };
    });
    const changeBlockers = state.change?.lagging ?? progress.lagging;
    return { ...state, members, changeBlockers, settings, alarms };
  }),
  'members.change': withArgs<ChangeArgs>('admin', changeNames)(changeMembers),

  'leader.transfer': withArgs<{ to?: ReplicaId | undefined }>('admin', { to: true })(
    async ({ call, replica }, { to }) => {
      if (to !== undefined) checkId('to', to);
      return { leader: await replica.transferLeadership(to, call) };
    },
  ),
  'leader.campaign': changing(async ({ call, replica }) => {
    await replica.campaign(call);
    return { leader: replica.id };
  }),
  'leader.configure': withArgs<ElectionArgs>('admin', {
    priority: true,
    canLead: true,
    withholdFrom: true,
    electionTimeoutMs: true,
  })(async ({ replica }, { canLead, electionTimeoutMs, priority, withholdFrom }) => {
    if (priority !== undefined) await replica.setPriority(priority);
    if (canLead !== undefined) await replica.setCanLead(canLead);
    if (withholdFrom !== undefined) await replica.withholdVotes(withholdFrom);
    if (electionTimeoutMs !== undefined) await replica.setElectionTimeout(electionTimeoutMs);
    return { self: replica.id, ...replica.status().election };
  }),

  'snapshot.list': reading(({ node: { snapshots }, replica }) => ({
    stored: snapshots.list,
    inProgress: snapshots.operations,
    isSavingPaused: snapshots.isSavingPaused,
    failure: replica.status().alarms.find(({ kind }) => kind === 'snapshot-failed')?.message,
  })),
  'snapshot.save': changing(({ node }) => node.snapshots.saveNow()),
  'snapshot.fetch': changing(async ({ node }) => (await node.snapshots.fetchNow()) ?? null),
  'snapshot.pause': changing(({ node }) => node.snapshots.pauseSaving()),
  'snapshot.resume': changing(({ node }) => node.snapshots.resumeSaving()),
  /** Opens a new snapshot with every acknowledged command. `waitMs` is the time for the group. */
  'snapshot.open-current': withArgs<{ waitMs: number }>('admin', { waitMs: true })(
    ({ call: { signal }, node, readers, replica }, { waitMs: timeoutMs }) =>
      readers.open(signal, () =>
        openCurrentSnapshot(replica, node.snapshots, { signal, timeoutMs }),
      ),
  ),
  /** Opens the newest stored snapshot, which needs no majority. */
  'snapshot.open-stored': changing(({ call, node, readers }) => {
    const [meta] = node.snapshots.list;
    if (meta !== undefined) return readers.open(call.signal, () => node.snapshots.open(meta));
    throw new InvalidOptionError('snapshot', 'the node has none yet; run `rsl snapshot save`');
  }),
  'snapshot.read': withArgs<{ offset: number }>('admin', { offset: true })(
    ({ call, readers }, { offset }) => {
      checkInteger('offset', offset, 0, Number.MAX_SAFE_INTEGER);
      return readers.read(call.signal, offset);
    },
  ),

  'log.status': withArgs<{ retainFrom?: number }>('admin', { retainFrom: true })(
    (context, { retainFrom }) => context.log.status(context, retainFrom),
  ),
  'log.read': withArgs<{ from: number; offset: number }>('admin', { from: true, offset: true })(
    (context, { from, offset }): Promise<Uint8Array> => context.log.readLog(context, from, offset),
  ),
  'release.read': withArgs<{ id: string; offset: number }>('admin', { id: true, offset: true })(
    ({ log }, { id, offset }): Promise<Uint8Array> => log.readRelease(id, offset),
  ),

  'handler.unblock': withArgs<{ name: string }>('admin', { name: true })(({ node }, { name }) =>
    node.unblock(name),
  ),
  'set-aside.list': listingWork(async ({ call, node }, { after }) =>
    toPage(await node.setAside.list({ after, ...call })),
  ),
  'set-aside.retry': withArgs<{ items: WorkSelection }>('admin', { items: true })(
    ({ node }, { items }) => node.setAside.retry(items),
  ),
  'set-aside.drop': droppingWork(({ node }, { items, ...options }) =>
    node.setAside.drop(items, options),
  ),
  'effects.list': listingWork(async ({ call, node }, { after }) =>
    toPage(await node.failingEffects.list({ after, ...call })),
  ),
  'effects.drop': droppingWork(({ node }, { items, ...options }) =>
    node.failingEffects.drop(items, options),
  ),
};

function toPage<Item extends { readonly args: unknown }>(items: readonly Item[]) {
  const page = [];
  let characters = 0;
  for (const { args, ...item } of items) {
    const argsJson = JSON.stringify(toTaggedJson(args));
    characters += argsJson.length;
    if (characters > pageCharactersMax && page.length > 0) break;
    page.push({ ...item, argsJson });
  }
  return page;
}

/** Unlike `RslNode.createGroup`, this may be repeated after the node has restarted. */
async function createGroup({ call, listedMembers, node, replica }: OperationContext) {
  const idsOf = (members: readonly PeerAddress[]) => members.map(({ id }) => id);
  const listed = idsOf(listedMembers);
  const { configuration, members } = replica.status();
  if (configuration === 0) return { outcome: await node.createGroup(call), members: listed };
  const actual = idsOf(members);
  if (configuration > 1 || actual.join() === listed.join())
    return { outcome: 'already-exists' as const, members: actual };
  const problem = `the group exists with members ${actual.join(', ')}, not ${listed.join(', ')}`;
  throw new RslError('RSL_GROUP_EXISTS', `${problem}; nothing was changed`);
}

async function changeMembers(
  { call: { timeoutMs }, node, progress }: OperationContext,
  { force = false, role = 'voter', ...change }: ChangeArgs,
) {
  if (typeof force !== 'boolean')
    throw new InvalidOptionError('force', `expected true or false, got ${describeValue(force)}`);
  const onProgress = (lagging: readonly LaggingMember[]): void => {
    progress.lagging = lagging;
  };
  try {
    const result = await node.members.change(change, { force, role, timeoutMs, onProgress });
    return { ...result, members: node.members.list().map(({ id }) => id) };
  } finally {
    progress.lagging = [];
  }
}
