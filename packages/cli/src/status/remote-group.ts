/** The source of `rsl dashboard`. It asks one member, and moves on if that one is of no use. */
import type { AdminUser, DashboardSource } from '@rsl/admin';
import { InvalidOptionError, isRslError, RslError, stderrLogger } from '@rsl/core';
import { type AdminConnection, connectAdmin, type MemberAddresses } from '@rsl/node';
import type { ConnectAdminOptions, GroupOverview } from '@rsl/node/internal';
import type { OperationArgs, OperationName } from '@rsl/node/internal';
import { chooseTarget, connectOptionsOf, type RemoteFlags, withMember } from '../common/remote.ts';
import { toFlagError } from '../common/tls-files.ts';
import { parseMember } from '../members/member-list.ts';

/** A connection to a node, and the node's latest answer on it. */
interface View {
  readonly node: AdminConnection;
  readonly user: AdminUser;
  readonly overview: GroupOverview;
}

/** A node that takes longer for an overview counts as hung. Slow links add to this time. */
const answerMsMin = 4_000;
/** How often to look for a better member, which costs each member a login. */
const searchIntervalMs = 5_000;
const actionOptions = { timeoutMs: 60_000 };

/** False for a node that was removed or has stopped. Its verdict says nothing about the group. */
const isRunningMember = ({ members, self, state }: GroupOverview): boolean =>
  state !== 'stopped' && members.some(({ id, role }) => id === self && role !== 'non-member');

/** Also false for a node that is cut off. Another may then know more. */
const isInWorkingGroup = (overview: GroupOverview): boolean =>
  overview.health.kind !== 'unavailable' && isRunningMember(overview);

export class RemoteGroup implements DashboardSource {
  readonly hosts: readonly string[];
  readonly logger = stderrLogger;
  readonly #given: readonly ConnectAdminOptions[];
  /** The members' IDs and addresses, as of `configuration`. */
  #known = { configuration: 0, ids: [] as readonly number[], addresses: [] as string[] };
  #view: View | undefined;
  /** A better view that a search has found. The next overview adopts it. */
  #found: View | undefined;
  #searchedAtMs = -Infinity;
  #answerMsMax = answerMsMin;
  #loading: Promise<GroupOverview> | undefined;

  constructor(flags: RemoteFlags, hosts: readonly string[]) {
    this.#given = flags.address.map((address) => connectOptionsOf(address, flags));
    this.hosts = hosts;
  }

  /** The ID of the member that provides the overviews. */
  get id(): number {
    return this.#view?.overview.self ?? 0;
  }

  async transferLeadership(to?: number): Promise<number> {
    return (await this.#act('leader.transfer', { to })).leader;
  }

  readonly replica: DashboardSource['replica'] = this;
  readonly snapshots = { saveNow: () => this.#act('snapshot.save', {}) };

  readonly members: DashboardSource['members'] = {
    add: (added, { role = 'voter' } = {}) =>
      this.#act('members.change', { add: parseMemberAddresses(added), role }),
    remove: (id) => this.#act('members.change', { remove: [id] }),
  };

  user(): AdminUser {
    return this.#view?.user ?? { name: 'unknown', role: 'read-only' };
  }

  overview(): Promise<GroupOverview> {
    return (this.#loading ??= this.#load().finally(() => (this.#loading = undefined)));
  }

  close(): void {
    for (const view of [this.#view, this.#found]) view?.node.close();
  }

  async #load(): Promise<GroupOverview> {
    // A search sends the password to all addresses at once, so first learn who may get it.
    if (this.#view === undefined && this.#given[0]?.auth && this.#given[0].tls)
      this.#known.ids = (await chooseTarget(this.#given)).memberIds ?? [];
    if (this.#found !== undefined) this.#adopt(this.#found);
    const overview = await this.#askOrMove();
    this.#answerMsMax = answerMsMin + 3 * overview.timeouts.voteMs;
    const [isWorking, known] = [isInWorkingGroup(overview), this.#known.configuration];
    // A group that was restored from a backup may have a lower number.
    if (overview.configuration > known || (isWorking && overview.configuration < known))
      await this.#learnMembers(overview);
    if (!isWorking && performance.now() - this.#searchedAtMs > searchIntervalMs) {
      this.#searchedAtMs = Infinity;
      void this.#search(isInWorkingGroup)
        .then((view) => (this.#found = view))
        .catch(() => {}) // No member knows more, so the page keeps showing this one's view.
        .finally(() => (this.#searchedAtMs = performance.now()));
    }
    return overview;
  }

  /** Moves to another node if the current one fails, or has just left the group. */
  async #askOrMove(): Promise<GroupOverview> {
    const view = this.#view;
    const overview = view && (await this.#ask(view.node).catch(() => undefined));
    if (view === undefined || overview === undefined)
      return this.#adopt(await this.#search(() => true));
    const hasLeft = isRunningMember(view.overview) && !isRunningMember(overview);
    const other = hasLeft ? await this.#search(isRunningMember).catch(() => undefined) : undefined;
    if (other !== undefined) return this.#adopt(other);
    this.#view = { ...view, overview };
    return overview;
  }

  #adopt(view: View): GroupOverview {
    for (const old of [this.#view, this.#found]) if (old !== view) old?.node.close();
    [this.#view, this.#found] = [view, undefined];
    return view.overview;
  }

  async #learnMembers({ configuration }: GroupOverview): Promise<void> {
    // After a failure, the next overview tries again.
    const { members } = (await this.#view?.node.call('node.identity').catch(() => {})) ?? {};
    if (members === undefined) return;
    const addresses = members.flatMap((member) => member.addresses['client'] ?? []);
    this.#known = { configuration, ids: members.map(({ id }) => id), addresses };
  }

  /** Asks all nodes at once, and resolves with the first acceptable answer. */
  async #search(isAcceptable: (overview: GroupOverview) => boolean): Promise<View> {
    const given = this.#given.map(({ address }) => address);
    let isFound = false;
    const attempts = [...new Set([...given, ...this.#known.addresses])].map(async (address) => {
      const node = await connectAdmin({
        ...this.#optionsFor(address),
        timeoutMs: this.#answerMsMax,
      });
      try {
        const [overview, user] = await Promise.all([this.#ask(node), node.call('client.identity')]);
        if (isFound || !isAcceptable(overview)) throw new Error(`${address} is not needed`);
        isFound = true;
        return { node, user, overview };
      } catch (error) {
        node.close();
        throw error;
      }
    });
    return Promise.any(attempts).catch(({ errors }: { errors: Error[] }) => {
      const transient = ['RSL_UNREACHABLE', 'RSL_OUTCOME_UNKNOWN', 'RSL_CLOSED'];
      const refusal = errors.find((error) => isRslError(error) && !transient.includes(error.code));
      const reasons = errors.map(({ message }) => message).join('; ');
      throw toFlagError(refusal ?? new RslError('RSL_UNREACHABLE', `no node answers: ${reasons}`));
    });
  }

  #ask(node: AdminConnection): Promise<GroupOverview> {
    const timer = setTimeout(() => node.close(), this.#answerMsMax);
    const overview = node.call('group.overview', { evidence: 'recent' }, actionOptions);
    return overview.finally(() => clearTimeout(timer));
  }

  /** Uses a connection of its own, so that a move to another member does not interrupt it. */
  #act<Name extends OperationName>(name: Name, args: OperationArgs<Name>) {
    const options = this.#optionsFor(this.#view?.node.address ?? '');
    return withMember(this.id, [options], (node) => node.call(name, args, actionOptions));
  }

  /** The certificate of a removed member stays valid, but that member must not get the password. */
  #optionsFor(address: string): ConnectAdminOptions {
    const { auth, ...options } = this.#given[0] ?? {};
    return { ...options, address, ...(auth && { auth, memberIds: this.#known.ids }) };
  }
}

/** Converts addresses in the syntax of `rsl members add`, as the dashboard sends them. */
export function parseMemberAddresses(members: MemberAddresses): MemberAddresses {
  try {
    const parse = ([id, text]: [string, unknown]) => [
      id,
      parseMember(`${id}=${String(text)}`).addresses,
    ];
    return Object.fromEntries(Object.entries(members).map(parse));
  } catch (error) {
    throw new InvalidOptionError('address', (error as Error).message);
  }
}
