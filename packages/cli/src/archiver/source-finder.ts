/** Finds the best member to copy from, and follows the group's members as they change. */
import { isRslError, type ReplicaStatus, RslError, type Slot } from '@rsl/core';
import type { ConnectAdminOptions } from '@rsl/node/internal';
import { connectOptionsOf, connectTo, type RemoteFlags } from '../common/remote.ts';
import { type LogStatus, Source, SourceError } from './source.ts';

export interface Candidate {
  readonly source: Source;
  readonly status: LogStatus;
}

const connectTimeoutMs = 5_000;
/** After this long without a member, the known ones may all have been replaced. */
const memberIdsExpiryMs = 60_000;
/** The errors that only an operator can resolve, most telling first. */
const lastingCodes = [
  'RSL_WRONG_STORE',
  'RSL_INCOMPATIBLE',
  'RSL_PERMISSION_DENIED',
  'RSL_AUTH_FAILED',
  'RSL_INVALID_OPTION',
] as const;

export class SourceFinder {
  readonly #flags: RemoteFlags & { readonly to: string };
  readonly #groupId: string;
  #known = { configuration: 0, ids: [] as readonly number[], addresses: [] as readonly string[] };
  #knownAtMs = 0;
  #hasFound = false;
  /** For each member, the last slot from which it has failed to read its log. */
  readonly #unreadable = new Map<number, Slot>();

  constructor(flags: RemoteFlags & { readonly to: string }, groupId: string) {
    this.#flags = flags;
    this.#groupId = groupId;
  }

  learn({ configuration, members }: LogStatus | ReplicaStatus): void {
    if (configuration < this.#known.configuration) return;
    const ids = members.map(({ id }) => id);
    const addresses = members.flatMap((member) => member.addresses['client'] ?? []);
    this.#known = { configuration, ids, addresses };
    this.#knownAtMs = performance.now();
  }

  onUnreadable({ id }: Source, slot: Slot): void {
    this.#unreadable.set(id, slot);
  }

  hasSlot({ source, status }: Candidate, slot: Slot): boolean {
    return status.firstSlot <= slot && this.#unreadable.get(source.id) !== slot;
  }

  /**
   * Prefers a member whose log has `slot`, and then one that does not lead. Rejects with a
   * `SourceError` if there is none, or with another error if trying again is of no use.
   */
  async find(slot: Slot): Promise<Candidate> {
    const rankOf = (one: Candidate): number =>
      (this.hasSlot(one, slot) ? 0 : 2) + (one.status.leader === one.source.id ? 1 : 0);
    const errors: Error[] = [];
    const tried = new Set<string>();
    let best: Candidate | undefined;
    let isDecided = false;
    const consider = (one: Candidate): boolean => {
      const isBetter = !isDecided && (best === undefined || rankOf(one) < rankOf(best));
      (isBetter ? best : one)?.source.close();
      if (isBetter) best = one;
      return (isDecided ||= rankOf(one) === 0);
    };
    // The replies may name further members.
    for (let targets = this.#listTargets(tried); targets.length > 0 && !isDecided;) {
      await new Promise<unknown>((resolve) => {
        const probes = targets.map((target) =>
          this.#probe(target).then(
            (one) => consider(one) && resolve(undefined),
            (error: Error) => errors.push(error instanceof SourceError ? error.cause : error),
          ),
        );
        void Promise.all(probes).then(resolve);
      });
      if (!isDecided) targets = this.#listTargets(tried);
    }
    if (best === undefined) throw this.#explain(errors);
    this.#hasFound = true;
    return best;
  }

  /** Returns the targets that are not in `tried`, and adds them. Reads renewed certificates. */
  #listTargets(tried: Set<string>): ConnectAdminOptions[] {
    const given = this.#flags.address.map((address) => connectOptionsOf(address, this.#flags));
    const { addresses, ids } = this.#known;
    // A removed member still has a valid certificate, but must not get the password.
    const checksIds = performance.now() - this.#knownAtMs < memberIdsExpiryMs;
    const first = given[0] as ConnectAdminOptions;
    return [...given.map(({ address }) => address), ...addresses].flatMap((address, i) => {
      if (tried.has(address)) return [];
      tried.add(address);
      const memberIds = first.auth && (checksIds || i >= given.length) ? ids : [];
      return { ...first, address, memberIds, timeoutMs: connectTimeoutMs };
    });
  }

  async #probe(target: ConnectAdminOptions): Promise<Candidate> {
    const node = await connectTo(target);
    try {
      const replica = await node.call('node.status', {}, { timeoutMs: 1_000 });
      this.#checkGroup(replica, target.address);
      this.learn(replica);
      const source = new Source(node, replica.self, target);
      return { source, status: await source.status() };
    } catch (error) {
      node.close();
      throw error;
    }
  }

  #checkGroup({ groupId }: ReplicaStatus, address: string): void {
    if (groupId === this.#groupId) return;
    if (groupId === undefined) throw new RslError('RSL_NOT_LEADER', `${address} has no group yet`);
    throw new RslError(
      'RSL_WRONG_STORE',
      `${this.#flags.to} is the archive of group ${this.#groupId}, but ${address} is in group ` +
        `${groupId}. A restored or recreated group needs a new folder: pass another --to, and ` +
        'keep this one for the time before',
    );
  }

  #explain(errors: readonly Error[]): Error {
    const lasting: Error[] = lastingCodes.flatMap((code) =>
      errors.filter((one) => isRslError(one, code)),
    );
    const isDown = (error: Error): boolean => isRslError(error, 'RSL_UNREACHABLE');
    const others = errors.filter((error) => !lasting.includes(error) && !isDown(error));
    const error = others[0] ?? lasting[0] ?? (errors[0] as Error);
    // Once it has worked, the archiver outlasts a rollback of RSL or a change of its credentials.
    const isFatal = !this.#hasFound || isRslError(error, 'RSL_WRONG_STORE');
    return lasting.includes(error) && isFatal ? error : new SourceError(error);
  }
}
