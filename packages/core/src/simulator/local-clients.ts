import type { Workload } from './client-turn.ts';
import { ReplicaDownError, ClientTurn } from './client-turn.ts';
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

/** Clients that take one turn after the other, each at any replica that runs. */
export class LocalClients {
  readonly #options: LocalClientsOptions;
  readonly #sessions: SimSession[] = [];
  #commands = 0;
  /** Nobody begins a turn. */
  isPaused = false;
  /** Of so many turns only one is taken. */
  turnDivisor = 1;

  constructor(options: LocalClientsOptions) {
    this.#options = options;
  }

  /** The number of the next command. */
  readonly nextCommandId = (): number => (this.#commands += 1);

  /** Commands of sessions that were answered after they had been sent more than once. */
  get retried(): number {
    return this.#sessions.reduce((sum, { retried }) => sum + retried, 0);
  }

  start(client: number, random: SeededRandom): void {
    const { world, processes } = this.#options;
    // Some wait for their results, others do not: then much is open at a time.
    const waits = client % 2 === 0;
    const pauseMs = random.pick(waits ? [50, 200, 400] : [200, 400, 800]);
    const session = new SimSession();
    this.#sessions.push(session);
    const again = (): void => world.schedule(5 + random.nextInt(pauseMs), go);
    const go = (): void => {
      const process = random.pick(processes);
      if (process.replica === undefined || !shouldTakeTurn(this, random)) return again();
      const done = this.#turn(client, random, process, session);
      if (waits) void done.then(again);
      else again();
    };
    again();
  }

  #turn(
    client: number,
    random: SeededRandom,
    process: SimProcess,
    session: SimSession,
  ): Promise<void> {
    const { world, checkers } = this.#options;
    const nextCommandId = this.nextCommandId;
    const turn = new ClientTurn({
      client,
      random,
      world,
      process,
      checkers,
      nextCommandId,
      session,
    });
    return this.#options.workload(turn).catch((error: unknown) => this.#onFailed(error));
  }

  /** To be told no is a client's daily life; anything else is a failure of the seed. */
  #onFailed(error: unknown): void {
    const isTold = error instanceof Error && 'outcome' in error;
    if (!isTold && !(error instanceof ReplicaDownError)) this.#options.onFailure(error);
  }
}
