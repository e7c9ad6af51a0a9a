/** Simulates clients outside the replicas' processes, using the real client and `serveClients`. */
import { type Client, type ClientServer, connectClient, serveClients } from '@rsl/client';
import { RslError, silentLogger } from '@rsl/core';
import { withInternalOptions } from '@rsl/core/internal';
import { MemoryClientNetwork, type SeededRandom } from '@rsl/testing';
import { callDeadlineMs } from './client-turn.ts';
import { shouldClientAct } from './random-config.ts';
import type { SimProcess } from './process.ts';
import { ProcessClock, type SimWorld } from './system/world.ts';
import type { CheckerSet } from './checkers/checker-set.ts';
import { withCommandId } from './recording-state-machine.ts';

export interface ExternalClientsOptions {
  readonly world: SimWorld;
  readonly processes: readonly SimProcess[];
  /** `processes` plus the spare replicas that may join later. Clients know all their addresses. */
  readonly allProcesses: readonly SimProcess[];
  readonly checkers: CheckerSet;
  readonly random: SeededRandom;
  /** How long the group must be idle before it suspends its heartbeats. 0 if it never does. */
  readonly quiesceAfterMs: number;
  /** True for soak (very long) runs, which use longer session TTLs and a coarser timer tick. */
  readonly isSoak: boolean;
  readonly nextCommandId: () => number;
  readonly onFailure: (error: unknown) => void;
}

const ttlsMs = [1_500, 5_000, 60_000] as const;
const longTtlsMs = [30_000, 300_000] as const;
const queryPercent = 15;
/** A client does not know which replica answered its query. */
const unknownReplica = 0;

export const clientAddress = (id: number): string => `client:${id}`;

export class ExternalClients {
  readonly #options: ExternalClientsOptions;
  readonly #network: MemoryClientNetwork;
  readonly #acknowledgedCounts = new Map<number, number>();
  readonly #servers = new Map<number, ClientServer>();
  /** While true, clients make no new calls, but still keep their sessions alive. */
  isPaused = false;
  /** Reduces the load: a client makes each scheduled call with probability 1 / `loadDivisor`. */
  loadDivisor = 1;

  constructor(options: ExternalClientsOptions) {
    this.#options = options;
    const { allProcesses, random, checkers, world } = options;
    const delays = random.fork('delays');
    this.#network = new MemoryClientNetwork({
      schedule: (delayMs, run) => world.schedule(delayMs, () => checkers.runGuarded(run)),
      delayMs: ({ address }) => {
        const process = allProcesses.find(({ id }) => clientAddress(id) === address);
        return (process?.blockedMs ?? 0) + 0.1 + delays.nextInt(20) / 10;
      },
    });
  }

  /** Serves clients on a replica that has just started, until its process exits. */
  serve(process: SimProcess): void {
    const { clock, replica, startCount, stateMachine } = process;
    if (replica === undefined || clock === undefined) return;
    const address = clientAddress(process.id);
    const onExit = (): void => {
      this.#network.resetConnections(address);
      void this.#servers.get(process.id)?.close();
      this.#servers.delete(process.id);
    };
    process.exitListeners.add(onExit);
    const listen = this.#network.listener(address);
    const options = { listen, clock, ...(stateMachine === undefined ? {} : { stateMachine }) };
    serveClients(replica, { ...options, logger: silentLogger }).then(
      (server) => {
        if (process.isUp && process.startCount === startCount)
          this.#servers.set(process.id, server);
        else void server.close();
      },
      (error: unknown) => this.#options.onFailure(error),
    );
  }

  start(index: number): void {
    const { allProcesses, isSoak, random: parentRandom, quiesceAfterMs, world } = this.#options;
    const random = parentRandom.fork(`client ${index}`);
    const clock = new ProcessClock(world);
    const client = connectClient({
      group: 'simulated',
      logger: silentLogger,
      addresses: allProcesses.map(({ id }) => clientAddress(id)),
      connector: this.#network.connector(clock),
      // Keep-alives must be rare enough for the group to go idle between them.
      sessionTtlMs: Math.max(10 * quiesceAfterMs, random.pick(isSoak ? longTtlsMs : ttlsMs)),
      ...(isSoak ? { timings: withInternalOptions({ tickMs: 100 }) } : {}),
      limits: withInternalOptions({ frameCommandsMax: random.pick([1, 3, 1_024]) }),
      clock,
      random,
    });
    const pauseMsMax = random.pick([100, 600, 1_200]);
    this.#acknowledgedCounts.set(index, 0);
    const loop = (): void => {
      const onFailure = (error: unknown): void => this.#options.onFailure(error);
      if (shouldClientAct(this, random))
        void this.#makeRandomCall(index, client, random).catch(onFailure);
      world.schedule(5 + random.nextInt(pauseMsMax), loop);
    };
    loop();
  }

  /** Resets the client connections of a random replica and returns its ID. */
  resetRandomConnections(random: SeededRandom): number {
    const { id } = random.pick(this.#options.processes);
    this.#network.resetConnections(clientAddress(id));
    return id;
  }

  get acknowledgedCounts(): readonly number[] {
    return [...this.#acknowledgedCounts.values()];
  }

  async #makeRandomCall(index: number, client: Client, random: SeededRandom): Promise<void> {
    const { checkers, world } = this.#options;
    const timeoutMs = random.pick([300, 4_000, 4_000, 4_000]);
    const isQuery = random.chance(queryPercent);
    const description = `an external client's ${isQuery ? 'query' : 'command'}`;
    const deadlineMs = world.nowMs + callDeadlineMs(timeoutMs);
    const call = checkers.calls.begin({ description, deadlineMs });
    try {
      if (isQuery) await this.#query(client, timeoutMs);
      else await this.#propose(index, client, timeoutMs, random);
    } finally {
      checkers.calls.end(call);
    }
  }

  /**
   * Sends a query and checks that the answer is not stale. The simulator's state machine answers
   * with the slot of its last executed batch.
   */
  async #query(client: Client, timeoutMs: number): Promise<void> {
    const { reads } = this.#options.checkers;
    const { highestAcknowledgedSlot } = reads;
    const response = await client.query(new Uint8Array(0), { timeoutMs }).catch(ignoreRslError);
    if (response === undefined) return;
    const slot = Number(Buffer.from(response).toString());
    const executedThrough = slot; // The replica has executed at least the slot that it returned.
    this.#options.checkers.runGuarded(() =>
      reads.onRead(unknownReplica, highestAcknowledgedSlot, slot, executedThrough),
    );
  }

  async #propose(
    index: number,
    client: Client,
    timeoutMs: number,
    random: SeededRandom,
  ): Promise<void> {
    const { nextCommandId, checkers } = this.#options;
    const { outcomes, reads } = checkers;
    const commandId = nextCommandId();
    const command = withCommandId(commandId, Buffer.alloc(random.nextInt(24), commandId));
    try {
      await client.propose(command, { timeoutMs });
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
      return checkers.runGuarded(() => outcomes.onError(commandId, error));
    }
    this.#acknowledgedCounts.set(index, (this.#acknowledgedCounts.get(index) ?? 0) + 1);
    checkers.runGuarded(() => reads.onAcknowledged(outcomes.onResult(commandId).slot));
  }
}

/** Ignores an RslError, which injected faults can cause. Rethrows any other error. */
function ignoreRslError(error: unknown): undefined {
  if (!(error instanceof RslError)) throw error;
}
