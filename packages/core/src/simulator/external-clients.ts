import { type ClientServer, connectClient, serveClients } from '../client/index.ts';
import type { Client } from '../client/client.ts';
import { RslError } from '../errors/errors.ts';
import { MemoryClientNetwork } from '../testing/memory-client-network.ts';
import type { SeededRandom } from '../testing/seeded-random.ts';
import { shouldTakeTurn } from './random-config.ts';
import type { SimProcess } from './process.ts';
import { ProcessClock, type SimWorld } from './world.ts';
import type { CheckerSet } from './checkers/checker-set.ts';
import { withCommandId } from './recording-state-machine.ts';

export interface ExternalClientsOptions {
  readonly world: SimWorld;
  readonly processes: readonly SimProcess[];
  /** Those that may take part some day as well: clients know where they would be. */
  readonly allProcesses: readonly SimProcess[];
  readonly checkers: CheckerSet;
  readonly random: SeededRandom;
  /** How soon an idle group sleeps; 0: never. */
  readonly quiesceAfterMs: number;
  /** They are there for hours: they renew their sessions seldom, and look at the time less. */
  readonly isLong: boolean;
  /** The number of the next command. */
  readonly nextCommandId: () => number;
  readonly onFailure: (error: unknown) => void;
}

const ttlsMs = [1_500, 5_000, 60_000] as const;
const longTtlsMs = [30_000, 300_000] as const;

export const clientAddress = (id: number): string => `client:${id}`;

/** Clients in processes of their own, by the production client and its way into a replica. */
export class ExternalClients {
  readonly #options: ExternalClientsOptions;
  readonly #network: MemoryClientNetwork;
  readonly #acknowledged = new Map<number, number>();
  readonly #servers = new Map<number, ClientServer>();
  /** Nobody begins a turn; sessions are kept as ever. */
  isPaused = false;
  /** Of so many turns only one is taken. */
  turnDivisor = 1;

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

  /** The replica has started, and takes clients in until its process is gone. */
  serve(process: SimProcess): void {
    const { clock, replica, incarnation, stateMachine } = process;
    if (replica === undefined || clock === undefined) return;
    const address = clientAddress(process.id);
    const gone = (): void => {
      this.#network.resetConnections(address);
      void this.#servers.get(process.id)?.close();
      this.#servers.delete(process.id);
    };
    process.exitListeners.add(gone);
    const listen = this.#network.listener(address);
    const options = { listen, clock, ...(stateMachine === undefined ? {} : { stateMachine }) };
    serveClients(replica, options).then(
      (server) => {
        if (process.isUp && process.incarnation === incarnation)
          this.#servers.set(process.id, server);
        else void server.close();
      },
      (error: unknown) => this.#options.onFailure(error),
    );
  }

  start(client: number): void {
    const { allProcesses, isLong, random: drawn, quiesceAfterMs, world } = this.#options;
    const random = drawn.fork(`client ${client}`);
    const clock = new ProcessClock(world);
    const made = connectClient({
      group: 'simulated',
      addresses: allProcesses.map(({ id }) => clientAddress(id)),
      connector: this.#network.connector(clock),
      // An open session is used three times in its time-out: that is to leave time for sleep.
      sessionTtlMs: Math.max(10 * quiesceAfterMs, random.pick(isLong ? longTtlsMs : ttlsMs)),
      ...(isLong ? { timings: { tickMs: 100 } } : {}),
      limits: { frameCommandsMax: random.pick([1, 3, 1_024]) },
      clock,
      random,
    });
    const pauseMs = random.pick([100, 600, 1_200]);
    this.#acknowledged.set(client, 0);
    const go = (): void => {
      const failed = (error: unknown): void => this.#options.onFailure(error);
      if (shouldTakeTurn(this, random)) void this.#turn(client, made, random).catch(failed);
      world.schedule(5 + random.nextInt(pauseMs), go);
    };
    go();
  }

  /** The connections of clients with one replica break. */
  resetRandomConnections(random: SeededRandom): number {
    const { id } = random.pick(this.#options.processes);
    this.#network.resetConnections(clientAddress(id));
    return id;
  }

  /** How many commands of each client were answered. */
  get acknowledged(): readonly number[] {
    return [...this.#acknowledged.values()];
  }

  async #turn(id: number, client: Client, random: SeededRandom): Promise<void> {
    const { checkers, world } = this.#options;
    const timeoutMs = random.pick([300, 4_000, 4_000, 4_000]);
    const isQuery = random.chance(15);
    const description = `${isQuery ? 'a question' : 'a command'} of a client elsewhere`;
    const call = checkers.calls.begin({
      description,
      deadlineMs: world.nowMs + 1.5 * timeoutMs + 500,
    });
    try {
      await (isQuery
        ? this.#query(client, timeoutMs)
        : this.#propose(id, client, timeoutMs, random));
    } finally {
      checkers.calls.end(call);
    }
  }

  /** The state machine answers with the last slot of which it has executed a batch. */
  async #query(client: Client, timeoutMs: number): Promise<void> {
    const { reads } = this.#options.checkers;
    const { highestAcknowledgedSlot } = reads;
    const answer = await client.query(new Uint8Array(0), { timeoutMs }).catch(told);
    if (answer === undefined) return;
    const slot = Number(Buffer.from(answer).toString());
    this.#options.checkers.runGuarded(() => reads.onRead(0, highestAcknowledgedSlot, slot, slot));
  }

  async #propose(
    id: number,
    client: Client,
    timeoutMs: number,
    random: SeededRandom,
  ): Promise<void> {
    const { nextCommandId, checkers } = this.#options;
    const { outcomes, reads } = checkers;
    const number = nextCommandId();
    const command = withCommandId(number, Buffer.alloc(random.nextInt(24), number));
    try {
      await client.propose(command, { timeoutMs });
    } catch (error) {
      if (!(error instanceof RslError)) throw error;
      return checkers.runGuarded(() => outcomes.onError(number, error.outcome));
    }
    this.#acknowledged.set(id, (this.#acknowledged.get(id) ?? 0) + 1);
    checkers.runGuarded(() => reads.onAcknowledged(outcomes.onResult(number).slot));
  }
}

/** To be told no is a client's daily life. */
function told(error: unknown): undefined {
  if (!(error instanceof RslError)) throw error;
}
