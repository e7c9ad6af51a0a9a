/**
 * Moves members to other addresses. A node's *listed* address is its own entry in its `members`
 * option, and its *stored* address is the one in the group's configuration.
 */
import type { SeededRandom } from '@rsl/testing';
import type { SimProcess } from '../nodes/process.ts';
import type { SimNetwork } from '../system/network.ts';
import type { MembershipChanges } from './membership-changes.ts';
import type { OperatorContext } from './operator-context.ts';

export const nameOf = (id: number): string => `node${id}.test`;

/** Returns the lowest IP address that no host has. It may be one that a host had earlier. */
export function unusedIpOf({ hosts }: SimNetwork): string {
  for (let last = 1; ; last += 1)
    if (!hosts.some(({ ip }) => ip === `10.0.0.${last}`)) return `10.0.0.${last}`;
}

const portOf = ({ address }: SimProcess): number => Number(address.split(':')[1]);

/** Gives the host of a stopped node another IP address, and updates the host's name. */
export function setIp(process: SimProcess, ip: string): void {
  const { address, host, id } = process;
  if (address.startsWith(nameOf(id))) host.network.ipsByName.set(nameOf(id), ip);
  else process.address = `${ip}:${portOf(process)}`;
  host.ip = ip;
}

export class AddressChanges {
  readonly #context: OperatorContext;
  readonly #random: SeededRandom;
  /** The nodes whose stored address the operator has taken in hand, with `members.move`. */
  readonly #movedByHand = new Set<SimProcess>();
  #isMoving = false;

  constructor(context: OperatorContext) {
    this.#context = context;
    this.#random = context.faults.random.fork('addresses');
  }

  tick(): void {
    const context = this.#context;
    const random = this.#random;
    if (this.#isMoving || !context.faults.shouldInject('addressChange', random)) return;
    const members = context.runningMembers.filter(({ isDisabled }) => !isDisabled);
    if (members.length === 0) return;
    const percent = random.pick([0, 0, 50, 100]);
    const first = random.pick(members);
    const movers = members.filter((process) => process === first || random.chance(percent));
    const isByHand = movers.length === 1 && random.chance(50);
    this.#isMoving = true;
    const procedure = isByHand ? this.#moveByHand(first) : this.#moveByRestart(movers);
    context.spawn(procedure.then(() => (this.#isMoving = false)));
  }

  /** Restarts nodes at new addresses with a corrected list, all at once or one after the other. */
  async #moveByRestart(movers: readonly SimProcess[]): Promise<void> {
    const context = this.#context;
    const random = this.#random;
    for (const batch of random.chance(60) ? [movers] : movers.map((process) => [process])) {
      if (!context.faults.isFaultPhase) return;
      const isGraceful = random.chance(50);
      await Promise.all(batch.map((process) => context.stop(process, { isGraceful })));
      this.#assignAddresses(batch);
      for (const process of batch) {
        context.faults.recordFault('addressChange', process.id);
        process.outdatedAddress = undefined;
        process.peers = context.currentPeersOf(process);
      }
      context.count(batch.length > 1 ? 'movesOfSeveral' : 'movesByRestart');
      for (const process of batch) {
        await context.sleep(random.nextInt(random.pick([10, 300])));
        context.start(process);
      }
      await context.sleep(random.nextInt(1_000));
    }
  }

  /** Gives the nodes new ports, new IP addresses, or each other's IP addresses. */
  #assignAddresses(batch: readonly SimProcess[]): void {
    const method = this.#random.pick(['port', 'ip', 'rotate']);
    const ips = batch.map(({ host }) => host.ip);
    for (const [i, process] of batch.entries()) {
      if (method === 'port') changePort(process);
      else if (method === 'ip' || batch.length === 1)
        setIp(process, unusedIpOf(process.host.network));
      else setIp(process, ips[(i + 1) % ips.length] as string);
    }
  }

  /** Restarts a node with only a new `listen` option, and calls `members.move` on any member. */
  async #moveByHand(process: SimProcess): Promise<void> {
    const context = this.#context;
    await context.stop(process);
    context.faults.recordFault('addressChange', process.id);
    this.#movedByHand.add(process);
    process.outdatedAddress ??= process.address;
    changePort(process);
    process.peers = context.currentPeersOf(process);
    context.start(process);
    for (let calls = this.#random.pick([1, 1, 2]); calls > 0; calls -= 1)
      await this.#move(process, this.#random.pick([5, 300, 3_000]));
  }

  async #move({ address, id }: SimProcess, timeoutMs: number): Promise<void> {
    const context = this.#context;
    const caller = this.#random.pick(context.processes);
    const { value } = await context.call(caller, timeoutMs, ({ members }) =>
      members.move({ [id]: address }, { timeoutMs }),
    );
    if (value !== undefined) context.count('movesByHand');
  }

  /** Repeats unfinished calls of `members.move`. All other nodes must store their own address. */
  async recover(membership: MembershipChanges): Promise<void> {
    const context = this.#context;
    const isMisplaced = ({ address, id }: SimProcess): boolean =>
      context.membership?.members.find((member) => member.id === id)?.addresses.tcp !== address;
    await context.timeline.runUntil('the stored addresses to be the listed ones', () => {
      const misplaced = context.runningMembers.filter(isMisplaced);
      const unfinished = misplaced.find((process) => this.#movedByHand.has(process));
      if (unfinished !== undefined && context.isIdle) context.spawn(this.#move(unfinished, 3_000));
      for (const process of misplaced) membership.removeLostMembersAwaitedBy(process);
      return misplaced.length === 0;
    });
  }
}

function changePort(process: SimProcess): void {
  process.address = process.address.replace(/\d+$/, `${portOf(process) + 1}`);
}
