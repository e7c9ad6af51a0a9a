/**
 * A phase of lasting faults that crash nothing: long round trips, slow or hung disks, and links
 * that work only in part. It checks that the health verdict tells the truth. Whenever a node has
 * said for long enough that a member can be stopped, the phase stops that member, and the group
 * must still accept a command while all the faults go on.
 */
import { RslError } from '@rsl/core';
import type { SeededRandom } from '@rsl/testing';
import { check, CheckFailedError } from '../checkers/check.ts';
import type { SimProcess } from '../nodes/process.ts';
import type { SimGroup } from '../sim-group.ts';
import type { FaultKind } from './fault-profile.ts';

/** The slowest link that the library's timeouts allow for, about 0.5 Mbit/s. */
const linkBytesPerMsMin = 64;
const pollMs = 250;
/** More than one packet, so that a link which loses large packets cannot carry the command. */
const commandBytes = 2_000;
/** The chance that a kind takes part in the phase, for each intensity. */
const percentByLevel = [0, 40, 70, 100] as const;

export class GrayFailures {
  readonly #group: SimGroup;
  readonly #random: SeededRandom;
  readonly #hung = new Set<SimProcess>();
  /** The time that the injected delays add to a vote. */
  #voteMs = 0;

  constructor(group: SimGroup, random: SeededRandom) {
    this.#group = group;
    this.#random = random;
  }

  /** Runs the phase, or returns false if it is disabled. The caller must run a recovery phase. */
  async run(clients: readonly { isPaused: boolean; loadDivisor: number }[]): Promise<boolean> {
    const random = this.#random;
    const { faults, operator } = this.#group;
    const kinds = ['longRoundTrips', 'slowWrites', 'hungDisk', 'brokenLink'] as const;
    const { faultProfile } = faults.context;
    const chosen = kinds.filter((kind) => random.chance(percentByLevel[faultProfile[kind]]));
    if (chosen.length === 0) return false;
    // Only probes can reveal a fault in an idle group.
    const isIdle = random.chance(40);
    for (const client of clients) Object.assign(client, { isPaused: isIdle, loadDivisor: 4 });
    const victim = (): SimProcess => random.pick(operator.context.runningMembers);
    if (faultProfile.wipe > 0 && random.chance(30)) faults.dataLoss.wipe(victim());
    for (const kind of chosen) this.#inject(kind, victim);
    const asked = random.chance(50) ? victim() : undefined;
    const stoppable = await (asked ? this.#ask(asked) : this.#watchStatuses());
    if (stoppable !== undefined) {
      // With slow writes and tiny batches, the clients alone can make every command time out.
      for (const client of clients) client.isPaused = true;
      await this.#checkStop(stoppable);
    }
    if (this.#hung.size > 0 && random.chance(15)) await this.#checkHungNodesExit();
    // A disk's latency is fixed when an access starts, so only a restart ends a hang.
    faults.disk.heal();
    for (const process of this.#hung) process.kill();
    if (stoppable !== undefined) stoppable.isDisabled = false;
    for (const client of clients) Object.assign(client, { isPaused: false, loadDivisor: 1 });
    return true;
  }

  #inject(kind: FaultKind, pickVictim: () => SimProcess): void {
    const random = this.#random;
    const { allProcesses, faults } = this.#group;
    const { network } = faults.context;
    const victim = pickVictim();
    faults.context.recordFault(kind, victim.id);
    const others = allProcesses.filter((other) => other !== victim);
    const affected = random.chance(70) ? allProcesses : [victim];
    if (kind === 'longRoundTrips') {
      const roundTripMs = 100 + random.nextInt(random.pick([500, 1_900]));
      this.#voteMs += roundTripMs;
      // Linux grows a socket's buffer with the round trip. A buffer of 2 KiB would otherwise carry
      // less than the members' status replies need.
      const bufferBytesMin = linkBytesPerMsMin * Math.ceil(roundTripMs / 2);
      network.socketBufferBytes = Math.max(network.socketBufferBytes, bufferBytesMin);
      const delay = { slowUntilMs: Infinity, extraLatencyMs: roundTripMs / 2 };
      for (const a of affected)
        for (const b of allProcesses.filter((other) => other !== a))
          for (const link of [network.link(a.host, b.host), network.link(b.host, a.host)])
            Object.assign(link, delay);
    } else if (kind === 'slowWrites') {
      const writeMs = 100 + random.nextInt(random.pick([500, 2_900]));
      this.#voteMs += writeMs;
      for (const process of affected) faults.disk.setWriteMs(process, writeMs);
    } else if (kind === 'hungDisk') {
      for (const process of random.chance(80) ? [victim] : [victim, pickVictim()]) {
        this.#hung.add(process);
        process.expectedErrorCodes.add('RSL_STORAGE_STALLED');
        faults.disk.hang(process);
      }
    } else {
      const field = random.pick(['dropsLargePacketsUntilMs', 'cutUntilMs'] as const);
      const direction = random.pick(['in', 'out', 'both']);
      for (const { host } of random.chance(50) ? others : others.filter(() => random.chance(50))) {
        if (direction !== 'in') network.link(victim.host, host)[field] = Infinity;
        if (direction !== 'out') network.link(host, victim.host)[field] = Infinity;
      }
    }
  }

  /** Asks one node for a verdict on new evidence, which must be right at once. */
  async #ask(asked: SimProcess): Promise<SimProcess | undefined> {
    const { environment, operator } = this.#group;
    // Let the packets and the writes that began before the faults arrive.
    await environment.timeline.advance(10 + this.#random.nextInt(3) * this.#voteMs);
    const call = operator.context.call(asked, 20_000, ({ replica }) => replica.checkHealth());
    let hasEnded = false;
    call.then(() => (hasEnded = true), environment.timeline.fail);
    await environment.timeline.runUntil('checkHealth to resolve', () => hasEnded);
    const { members = [] } = (await call).value ?? {};
    return this.#pickMember(members.filter(({ canStop }) => canStop).map(({ id }) => id));
  }

  /** Looks for a member that some node's status has called stoppable for the documented time. */
  async #watchStatuses(): Promise<SimProcess | undefined> {
    const { environment, processes } = this.#group;
    const { electionTimeoutMsMin, probeIntervalMs, statusIntervalMs } = environment.plan.timings;
    const overdueMs = Math.max(2_000, electionTimeoutMsMin, 4 * this.#voteMs);
    const boundMs = probeIntervalMs + 2 * statusIntervalMs + 2 * overdueMs;
    let saidMs = new Map<string, number>();
    for (let waitedMs = 0; waitedMs < 2 * boundMs; waitedMs += pollMs) {
      await environment.timeline.advance(pollMs);
      const before = saidMs;
      const stoppable: number[] = [];
      saidMs = new Map();
      for (const { id: judge, replica } of processes) {
        for (const { canStop, id } of replica?.status().health.members ?? []) {
          if (!canStop) continue;
          const forMs = (before.get(`${judge} ${id}`) ?? -pollMs) + pollMs;
          saidMs.set(`${judge} ${id}`, forMs);
          if (forMs >= boundMs) stoppable.push(id);
        }
      }
      if (stoppable.length > 0) return this.#pickMember(stoppable);
    }
    return undefined;
  }

  /** Prefers a member that works, because the group will miss it. */
  #pickMember(ids: readonly number[]): SimProcess | undefined {
    const members = this.#group.processes.filter(({ id }) => ids.includes(id));
    const working = members.filter((process) => !this.#hung.has(process));
    if (members.length === 0) return undefined;
    return this.#random.pick(working.length > 0 && this.#random.chance(80) ? working : members);
  }

  async #checkStop(stopped: SimProcess): Promise<void> {
    const { checkers, clients, environment, operator, processes } = this.#group;
    const { timeline } = environment;
    operator.context.count('checkedStops');
    stopped.isDisabled = true;
    if (this.#random.chance(50)) stopped.losePower();
    else operator.context.spawn(operator.context.stop(stopped));
    let timeoutMs = 5_000 + 8 * this.#voteMs;
    const calling = new Set<SimProcess>();
    let isAcknowledged = false;
    const propose = (process: SimProcess): void => {
      calling.add(process);
      const bytes = Math.min(commandBytes, ...processes.map((p) => p.limits.commandBytesMax));
      clients.takeExtraTurn(process, this.#random, async (turn) => {
        await turn.proposeOfSize(bytes, timeoutMs).finally(() => {
          calling.delete(process);
          // Follow the advice of RSL_OVERLOADED, since commands without an ID may be queued too.
          timeoutMs += 8 * this.#voteMs;
        });
        isAcknowledged = true;
      });
    };
    await timeline.runUntil('a member to stop', () => !stopped.isUp);
    const isWritable = (): boolean => {
      for (const process of processes) if (process.node && !calling.has(process)) propose(process);
      return isAcknowledged;
    };
    // A leader with slow writes and small batches may first have to work off a long queue of older
    // commands. Wait again only if some of those were decided, which also shows a working quorum.
    const newCommandId = environment.nextCommandId();
    const countOlder = (): number => checkers.outcomes.countExecutedBefore(newCommandId);
    for (let before = -1; !isAcknowledged && before < countOlder();) {
      before = countOlder();
      await timeline.runUntil('a command', isWritable, 20_000 + 40 * this.#voteMs);
    }
    const problem = `member ${stopped.id} was called safe to stop, but the group is not writable`;
    if (!isAcknowledged)
      throw new CheckFailedError('liveness', [problem, ...timeline.describeNodes()].join('\n  '));
    await timeline.runUntil('a stop to end', () => operator.context.isIdle);
  }

  /** A quiescent node does not touch its disk, so first wake each node with a health check. */
  async #checkHungNodesExit(): Promise<void> {
    const { environment } = this.#group;
    const { diskStallMsMax, probeIntervalMs } = environment.plan.timings;
    const replicas = [...this.#hung].flatMap(({ replica }) => replica ?? []);
    if (replicas.length === 0) return;
    for (const process of this.#hung)
      void process.call((n) => n.replica.checkHealth()).catch(rethrowUnlessRslError);
    const haveStopped = (): boolean => replicas.every(({ ended }) => ended.aborted);
    // A clock may run 20% slow.
    const boundMs = 1.25 * (diskStallMsMax + 2 * probeIntervalMs);
    await environment.timeline.runUntil('hung nodes to stop', haveStopped, boundMs);
    check(haveStopped(), () => `a node still runs ${boundMs} ms after its disk began to hang`);
    this.#group.operator.context.count('exitsOnHungDisks');
  }
}

function rethrowUnlessRslError(error: unknown): void {
  if (!(error instanceof RslError)) throw error;
}
