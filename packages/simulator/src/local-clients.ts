/** Simulated in-process clients. Each repeatedly takes a turn: a few calls to a random replica. */
import type { SeededRandom } from '@rsl/testing';
import { ReplicaDownError, ClientTurn, type Workload } from './client-turn.ts';
import type { SimProcess } from './nodes/process.ts';
import { randomActionCount } from './random-config.ts';
import { SimSession } from './session.ts';
import type { SimWorld } from './system/world.ts';
import type { CheckerSet } from './checkers/checker-set.ts';

export interface LocalClientsOptions {
  readonly world: SimWorld;
  readonly processes: readonly SimProcess[];
  readonly checkers: CheckerSet;
  readonly workload: Workload;
  /** Returns how many turns a client takes in place of one. Above 1 during an overload. */
  readonly loadFactor: () => number;
  readonly nextCommandId: () => number;
  readonly onFailure: (error: unknown) => void;
}

export class LocalClients {
  readonly #options: LocalClientsOptions;
  readonly #sessions: SimSession[] = [];
  /** While true, no client starts a new turn. */
  isPaused = false;
  /** Reduces the load: a client takes each scheduled turn with probability 1 / `loadDivisor`. */
  loadDivisor = 1;

  constructor(options: LocalClientsOptions) {
    this.#options = options;
  }

  get loadFactor(): number {
    return this.#options.loadFactor();
  }

  /** The number of session commands that succeeded after more than one attempt. */
  get retriedCount(): number {
    return this.#sessions.reduce((sum, { retried }) => sum + retried, 0);
  }

  start(client: number, random: SeededRandom): void {
    const { world, processes } = this.#options;
    // Even-numbered clients finish one turn before the next. The other clients' turns may overlap.
    const isClosedLoop = client % 2 === 0;
    const pauseMsMax = random.pick(isClosedLoop ? [50, 200, 400] : [200, 400, 800]);
    const session = new SimSession();
    this.#sessions.push(session);
    const scheduleNext = (): void => world.schedule(5 + random.nextInt(pauseMsMax), loop);
    const loop = (): void => {
      const process = random.pick(processes);
      const length = process.replica === undefined ? 0 : randomActionCount(this, random);
      const turns = Array.from({ length }, () => this.#takeTurn(client, random, process, session));
      if (isClosedLoop && length > 0) void Promise.all(turns).then(scheduleNext);
      else scheduleNext();
    };
    scheduleNext();
  }

  /** Runs one turn of `workload` as an additional client with a new session. */
  takeExtraTurn(process: SimProcess, random: SeededRandom, workload: Workload): void {
    const extraClient = this.#sessions.length;
    void this.#takeTurn(extraClient, random, process, new SimSession(), workload);
  }

  #takeTurn(
    client: number,
    random: SeededRandom,
    process: SimProcess,
    session: SimSession,
    workload = this.#options.workload,
  ): Promise<void> {
    const { world, checkers, nextCommandId } = this.#options;
    const shared = { world, checkers, nextCommandId };
    const turn = new ClientTurn({ ...shared, client, random, process, session });
    return workload(turn).catch((error: unknown) => this.#onTurnError(error));
  }

  /** Fails the run, unless an injected fault could have caused the error. */
  #onTurnError(error: unknown): void {
    const isLibraryError = error instanceof Error && 'outcome' in error;
    if (!isLibraryError && !(error instanceof ReplicaDownError)) this.#options.onFailure(error);
  }
}
