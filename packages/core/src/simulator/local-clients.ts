/** Simulated clients that call replicas in process, choosing a random replica for each turn. */
import { ReplicaDownError, ClientTurn, type Workload } from './client-turn.ts';
import type { SeededRandom } from '../testing/seeded-random.ts';
import type { SimProcess } from './process.ts';
import { shouldTakeTurn } from './random-config.ts';
import { SimSession } from './session.ts';
import type { SimWorld } from './world.ts';
import type { CheckerSet } from './checkers/checker-set.ts';

export interface LocalClientsOptions {
  readonly world: SimWorld;
  readonly processes: readonly SimProcess[];
  readonly checkers: CheckerSet;
  readonly workload: Workload;
  readonly onFailure: (error: unknown) => void;
}

export class LocalClients {
  readonly #options: LocalClientsOptions;
  readonly #sessions: SimSession[] = [];
  #lastCommandId = 0;
  /** Stops new turns. */
  isPaused = false;
  /** Clients take only one in this many turns. */
  turnDivisor = 1;

  constructor(options: LocalClientsOptions) {
    this.#options = options;
  }

  readonly nextCommandId = (): number => (this.#lastCommandId += 1);

  /** See `SimulationReport.retried`. */
  get retried(): number {
    return this.#sessions.reduce((sum, { retried }) => sum + retried, 0);
  }

  start(client: number, random: SeededRandom): void {
    const { world, processes } = this.#options;
    // Even clients are closed-loop. Odd ones are open-loop, so that many calls are in flight.
    const isClosedLoop = client % 2 === 0;
    const pauseMs = random.pick(isClosedLoop ? [50, 200, 400] : [200, 400, 800]);
    const session = new SimSession();
    this.#sessions.push(session);
    const scheduleNext = (): void => world.schedule(5 + random.nextInt(pauseMs), loop);
    const loop = (): void => {
      const process = random.pick(processes);
      if (process.replica === undefined || !shouldTakeTurn(this, random)) return scheduleNext();
      const done = this.#takeTurn(client, random, process, session);
      if (isClosedLoop) void done.then(scheduleNext);
      else scheduleNext();
    };
    scheduleNext();
  }

  #takeTurn(
    client: number,
    random: SeededRandom,
    process: SimProcess,
    session: SimSession,
  ): Promise<void> {
    const { world, checkers } = this.#options;
    const shared = { world, checkers, nextCommandId: this.nextCommandId };
    const turn = new ClientTurn({ ...shared, client, random, process, session });
    return this.#options.workload(turn).catch((error: unknown) => this.#onTurnError(error));
  }

  /** Errors with an outcome are expected under faults. Any other error fails the simulation. */
  #onTurnError(error: unknown): void {
    const hasOutcome = error instanceof Error && 'outcome' in error;
    if (!hasOutcome && !(error instanceof ReplicaDownError)) this.#options.onFailure(error);
  }
}
