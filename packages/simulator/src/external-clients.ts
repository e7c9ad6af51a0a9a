/** Simulates clients on hosts of their own, which reach the group through `connect`. */
import { ApplicationError, RslError, silentLogger, type StateMachine } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { connect, type RslClient } from '@rsl/node';
import type { SeededRandom } from '@rsl/testing';
import { type BurstCommands, BurstSender } from './application/burst-sender.ts';
import { slotQuery } from './application/topic-machine.ts';
import { WatchConsumer } from './application/watch-consumer.ts';
import { check } from './checkers/check.ts';
import type { CheckerSet } from './checkers/checker-set.ts';
import { expectClose } from './checkers/vanished-clients.ts';
import { callDeadlineMs } from './client-turn.ts';
import { type FaultContext, faultIntervalMs } from './faults/fault-context.ts';
import { groupName } from './nodes/data-directory.ts';
import type { SimProcess } from './nodes/process.ts';
import { randomActionCount } from './random-config.ts';
import { remoteCallOf, withCommandId } from './recording-state-machine.ts';
import { Host, type HostProcess } from './system/host.ts';
import type { SimNetwork } from './system/network.ts';

/** The commands of remote clients, for a machine that encodes results as `defineMachine` does. */
export interface RemoteWorkload {
  /**
   * Returns the next command, as `machineCodec` encodes it, or undefined to send none this time.
   * `stateMachine` is that of a random running replica, and must not be modified.
   */
  command(random: SeededRandom, stateMachine: StateMachine): Uint8Array | undefined;
}

export interface ExternalClientsOptions {
  /** By default, clients send queries and commands to the simulator's own state machine. */
  readonly workload: RemoteWorkload | undefined;
  readonly network: SimNetwork;
  /** The members plus the spare nodes that may join later. Clients know all their addresses. */
  readonly allProcesses: () => readonly SimProcess[];
  /** Returns the checkers of the group that is in service. */
  readonly checkers: () => CheckerSet;
  readonly faultContext: () => FaultContext;
  readonly random: SeededRandom;
  /** How long the group must be idle before it suspends its heartbeats. 0 if it never does. */
  readonly quiesceAfterMs: number;
  /** True for runs with a soak phase, which use longer session TTLs and a coarser timer tick. */
  readonly isSoak: boolean;
  readonly hasWatches: boolean;
  readonly hasMulticalls: boolean;
  /** Returns how many calls a client makes in place of one. Above 1 during an overload. */
  readonly loadFactor: () => number;
  readonly nextCommandId: () => number;
  readonly onFailure: (error: unknown) => void;
}

type Client = RslClient['client'];

const ttlsMs = [1_500, 5_000, 60_000] as const;
const longTtlsMs = [30_000, 300_000] as const;
const queryPercent = 15;
/** The chance that a client with watches closes after a call in a fault phase. */
const closePercent = 2;
/** A client does not know which replica answered its query. */
const unknownReplica = 0;

export class ExternalClients {
  readonly #options: ExternalClientsOptions;
  readonly #acknowledgedCounts = new Map<number, number>();
  /** For each client, the functions that tell the checkers that a pending call has ended. */
  readonly #pendingCalls = new Map<number, Set<() => void>>();
  readonly #watchConsumers = new Map<number, WatchConsumer>();
  /** The addresses that the clients were given. */
  #addresses: readonly string[] = [];
  /** While true, clients make no new calls, but still keep their sessions alive. */
  isPaused = false;
  /** Reduces the load: a client makes each scheduled call with probability 1 / `loadDivisor`. */
  loadDivisor = 1;

  constructor(options: ExternalClientsOptions) {
    this.#options = options;
  }

  get loadFactor(): number {
    return this.#options.loadFactor();
  }

  start(index: number): void {
    const { allProcesses, faultContext, network } = this.#options;
    const random = this.#options.random.fork(`client ${index}`);
    const host = new Host(network, `10.1.0.${index + 1}`, random.fork('host'));
    const faultRandom = random.fork('faults');
    const injectFaults = (): void => {
      if (host.isPoweredOn && faultContext().shouldInject('vanishedClient', faultRandom)) {
        this.#vanish(index, host);
        network.world.schedule(faultRandom.nextInt(2_000), () => this.#run(index, host, random));
      }
      network.world.schedule(faultIntervalMs, injectFaults);
    };
    this.#addresses = allProcesses().map(({ address }) => address);
    this.#acknowledgedCounts.set(index, 0);
    this.#run(index, host, random);
    if (faultContext().faultProfile.vanishedClient > 0) injectFaults();
  }

  /** Cuts the power of a client's host. Its connections stay silent even after it has restarted. */
  #vanish(index: number, host: Host): void {
    const { faultContext, network, onFailure } = this.#options;
    faultContext().recordFault('vanishedClient', index);
    for (const connection of network.connections) {
      if (connection.dialer.host !== host) continue;
      connection.isSevered = true;
      expectClose(connection.listener, onFailure);
    }
    host.losePower();
    for (const endCall of this.#pendingCalls.get(index) ?? []) endCall();
  }

  #run(index: number, host: Host, random: SeededRandom): void {
    const { faultContext, hasWatches, isSoak, onFailure, quiesceAfterMs } = this.#options;
    const process = host.spawn();
    const pauseMsMax = random.pick([100, 600, 1_200]);
    const connectTo = (addresses: readonly string[]): RslClient =>
      connect({
        group: groupName,
        logger: silentLogger,
        addresses,
        // Keep-alives must be rare enough for the group to go idle between them.
        sessionTtlMs: Math.max(10 * quiesceAfterMs, random.pick(isSoak ? longTtlsMs : ttlsMs)),
        ...(isSoak ? withInternalOptions<object>({ timings: { tickMs: 100 } }) : {}),
        limits: withInternalOptions({ frameCommandsMax: random.pick([1, 3, 1_024]) }),
        clock: process,
        random,
      });
    let connected: (RslClient & { readonly addresses: readonly string[] }) | undefined;
    const loop = (): void => {
      const addresses = this.#addresses;
      if (connected === undefined) {
        connected = { ...connectTo(addresses), addresses };
        if (hasWatches) this.#watch(index, connected.client, process, random);
      }
      const { client } = connected;
      const closesEarly = hasWatches && faultContext().isFaultPhase && random.chance(closePercent);
      if (connected.addresses !== addresses || closesEarly) {
        connected = undefined;
        this.#close(index, client, process).then(loop).catch(onFailure);
        return;
      }
      for (let count = randomActionCount(this, random); count > 0; count -= 1)
        this.#makeRandomCall(index, client, random).catch(onFailure);
      process.schedule(5 + random.nextInt(pauseMsMax), loop);
    };
    this.#pendingCalls.set(index, new Set());
    process.defer(loop);
    if (this.#options.hasMulticalls)
      this.#sendBursts(process, () => connected?.commands as BurstCommands | undefined, random);
  }

  #sendBursts(
    process: HostProcess,
    commands: () => BurstCommands | undefined,
    clientRandom: SeededRandom,
  ): void {
    const { checkers, nextCommandId } = this.#options;
    const random = clientRandom.fork('bursts');
    new BurstSender({ process, commands, checkers, load: this, nextCommandId, random }).start();
  }

  #watch(index: number, client: Client, process: HostProcess, random: SeededRandom): void {
    const consumer = new WatchConsumer({
      place: `in external client ${index}`,
      process,
      open: (query, options) => client.watch(query, options),
      mayFailWith: (code) => code === 'RSL_UNREACHABLE',
      // One may be running, one waiting to be sent and one in transit. The result follows the next.
      lateConfirmationsMax: 4,
      checkers: this.#options.checkers,
      isPaused: () => this.isPaused || this.loadDivisor > 1,
      random,
    });
    this.#watchConsumers.set(index, consumer);
  }

  async #close(index: number, client: Client, process: HostProcess): Promise<void> {
    await Promise.all([this.#watchConsumers.get(index)?.expectClose(), client.close()]);
    // The transport's timers do not count, because a socket may still be closing.
    check(process.timerCount === 0, () => `external client ${index} left timers after its close`);
  }

  get watchConsumers(): readonly WatchConsumer[] {
    return [...this.#watchConsumers.values()];
  }

  /** Restarts the clients with the current addresses, but only if they know no member's address. */
  correctAddresses(members: readonly SimProcess[]): void {
    if (members.some(({ address }) => this.#addresses.includes(address))) return;
    this.#addresses = this.#options.allProcesses().map(({ address }) => address);
  }

  get acknowledgedCounts(): readonly number[] {
    return [...this.#acknowledgedCounts.values()];
  }

  async #makeRandomCall(index: number, client: Client, random: SeededRandom): Promise<void> {
    const { network, workload } = this.#options;
    const checkers = this.#options.checkers();
    const timeoutMs = random.pick([300, 1_000, 4_000, 4_000]);
    const isQuery = workload === undefined && random.chance(queryPercent);
    const description = `an external client's ${isQuery ? 'query' : 'command'}`;
    const deadlineMs = network.world.nowMs + callDeadlineMs(timeoutMs);
    const call = checkers.calls.begin({ description, deadlineMs });
    const endCall = (): void => checkers.calls.end(call);
    const pendingCalls = this.#pendingCalls.get(index)?.add(endCall);
    try {
      if (isQuery) await this.#query(client, timeoutMs);
      else await this.#propose(index, client, timeoutMs, random);
    } finally {
      pendingCalls?.delete(endCall);
      endCall();
    }
  }

  /**
   * Sends a query and checks that the answer is not stale. The simulator's state machine answers
   * with the slot of its last executed batch.
   */
  async #query(client: Client, timeoutMs: number): Promise<void> {
    const checkers = this.#options.checkers();
    const { reads } = checkers;
    const { highestAcknowledgedSlot } = reads;
    const slot = await client.query(slotQuery, { timeoutMs }).catch(ignoreRslError);
    // A restored group may lack what its predecessor had acknowledged.
    if (slot === undefined || checkers !== this.#options.checkers()) return;
    const executedThrough = Number(slot); // The replica has executed at least this slot.
    checkers.runGuarded(() =>
      reads.onRead(unknownReplica, highestAcknowledgedSlot, Number(slot), executedThrough),
    );
  }

  #nextCommand(random: SeededRandom): Uint8Array | undefined {
    const { allProcesses, workload } = this.#options;
    if (workload === undefined) return Buffer.alloc(random.nextInt(24), random.nextInt(128));
    const machines = allProcesses().flatMap(
      ({ node, stateMachine }) => (node && stateMachine) ?? [],
    );
    return machines.length === 0 ? undefined : workload.command(random, random.pick(machines));
  }

  async #propose(
    index: number,
    client: Client,
    timeoutMs: number,
    random: SeededRandom,
  ): Promise<void> {
    const { nextCommandId, checkers } = this.#options;
    const command = this.#nextCommand(random);
    if (command === undefined) return;
    const commandId = nextCommandId();
    try {
      await client.propose(remoteCallOf(withCommandId(commandId, command)), { timeoutMs });
    } catch (error) {
      if (error instanceof RslError)
        return checkers().runGuarded(() => checkers().outcomes.onError(commandId, error));
      if (!(error instanceof ApplicationError)) throw error;
    }
    this.#acknowledgedCounts.set(index, (this.#acknowledgedCounts.get(index) ?? 0) + 1);
    const { outcomes, reads } = checkers();
    checkers().runGuarded(() => reads.onAcknowledged(outcomes.onResult(commandId).slot));
  }
}

/** Ignores an RslError, which injected faults can cause. Rethrows any other error. */
function ignoreRslError(error: unknown): undefined {
  if (!(error instanceof RslError)) throw error;
}
