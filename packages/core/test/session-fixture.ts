/** A cluster and helpers for testing sessions. */
import type {
  Batch,
  ResultListener,
  SessionCommandRange,
  Replica,
  BatchResults,
  SlotContext,
} from '@rsl/core';
import { bytesOf, Cluster, type ClusterOptions, textOf } from '@rsl/fixtures/core/cluster.ts';
import { DigestMachine } from '@rsl/testing';

/** Records each executed command, its session, and the slot and time of each session end. */
export class SessionRecorder extends DigestMachine {
  readonly executed: string[];
  readonly sessions: (string | undefined)[] = [];
  readonly ended: string[] = [];

  constructor() {
    const executed: string[] = [];
    super(({ commands }) => executed.push(...commands));
    this.executed = executed;
  }

  override execute(batch: Batch, listener: BatchResults): void {
    for (let i = 0; i < batch.count; i += 1) this.sessions.push(batch.session(i));
    super.execute(batch, listener);
  }

  sessionEnded(session: string, { slot, timeMs }: SlotContext): void {
    this.ended.push(`${session} at ${slot} ${timeMs}`);
  }
}

/** A cluster whose state machines are `SessionRecorder`s. */
export class SessionCluster extends Cluster {
  constructor(options: ClusterOptions = {}) {
    super({ machine: () => new SessionRecorder(), ...options });
  }

  machine(id: number): SessionRecorder {
    return this.machines.get(id) as SessionRecorder;
  }

  async leaderAndFollowers(): Promise<readonly [leader: Replica, a: Replica, b: Replica]> {
    const leader = await this.leader();
    const [a, b] = this.ids.filter((id) => id !== leader.id);
    return [leader, this.replica(a as number), this.replica(b as number)];
  }

  async waitForCatchUp(): Promise<void> {
    for (const replica of this.replicas.values()) await replica.barrier('linearizable');
  }

  /** Returns how often each running replica has executed `command`. */
  timesExecuted(command: string): number[] {
    return [...this.replicas.keys()].map(
      (id) => this.machine(id).executed.filter((executed) => executed === command).length,
    );
  }

  async restartAll(): Promise<void> {
    await Promise.all(this.ids.map((id) => this.stop(id)));
    await Promise.all(this.ids.map((id) => this.start(id)));
    await this.leader();
  }
}

/** Relays session commands through `replica`. Resolves with each result text or error code. */
export function relayAll(
  replica: Replica,
  range: SessionCommandRange,
  commands: readonly string[],
): Promise<string[]> {
  return new Promise((resolve) => {
    const outcomes: string[] = [];
    let remaining = commands.length;
    const settle = (i: number, text: string): void => {
      outcomes[i] = text;
      remaining -= 1;
      if (remaining === 0) resolve(outcomes);
    };
    const listener: ResultListener = {
      result: (i, bytes) => settle(i, textOf(bytes)),
      error: (i, error) => settle(i, error.code),
    };
    replica.relay.propose(range, commands.map(bytesOf), listener);
  });
}
