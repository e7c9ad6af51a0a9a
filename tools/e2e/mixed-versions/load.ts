/** Keeps writers running, in this process or in a client process, and counts their rounds. */
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import pWaitFor from 'p-wait-for';
import { waitOptions } from '../../cluster/deadline.ts';
import type { Child, Launcher } from './launcher.ts';
import type { Member } from './member.ts';
import type { Revision } from './revision.ts';
import type { Subject, Writer, WriterOptions } from './subject.ts';

export interface Progress {
  readonly name: string;
  /** The number of rounds that the writer has completed. */
  readonly rounds: number;
  readonly member: number;
}

type ClientOptions = Pick<WriterOptions, 'addresses' | 'tls'>;

const roundsPerStep = 3;
/** Leaves CPU time for a member that is starting. */
const pauseMs = 100;

/**
 * Runs rounds until the returned function is called. A failed round is an unhandled rejection,
 * which ends the process.
 */
export function runWriter(
  writer: Writer,
  { name, rounds }: Pick<Progress, 'name' | 'rounds'>,
  onProgress: (progress: Progress) => void,
): () => Promise<void> {
  let isRunning = true;
  const run = async (): Promise<void> => {
    for (let round = rounds + 1; isRunning; round += 1) {
      await writer.runRound(round).catch((cause: unknown) => {
        throw new Error(`Round ${round} of the writer ${name} failed.`, { cause });
      });
      onProgress({ name, rounds: round, member: await writer.connectedMember() });
      await setTimeout(pauseMs);
    }
    await writer.close();
  };
  const done = run();
  return () => {
    isRunning = false;
    return done;
  };
}

export class Load {
  /** The last report of each writer that has ever run. */
  readonly progress = new Map<string, Progress>();
  readonly #subject: Subject;
  readonly #clients: Child[] = [];
  readonly #clientWriters: WriterOptions[] = [];
  /** The function that stops each running pinned writer, by the writer's name. */
  readonly #pinned = new Map<string, () => Promise<void>>();
  readonly #onProgress = (progress: Progress): void =>
    void this.progress.set(progress.name, progress);

  constructor(subject: Subject) {
    this.#subject = subject;
  }

  /** Starts a process with two library clients, which stay connected until `stop`. */
  startClients(launcher: Launcher, revision: Revision, options: ClientOptions): void {
    const writers = (['leader', 'any'] as const).map((connectTo) => {
      const name = `client-${this.#clients.length}-${connectTo}`;
      return { ...options, name, connectTo };
    });
    const program = fileURLToPath(new URL('client-process.ts', import.meta.url));
    const client = launcher.start(revision, program, [this.#subject.name, JSON.stringify(writers)]);
    client.process.on('message', this.#onProgress);
    this.#clients.push(client);
    this.#clientWriters.push(...writers);
  }

  /** Sends load to a member that is ready, as a load balancer would. */
  async attach(member: Member): Promise<void> {
    const name = pinnedNameOf(member);
    const writer = await this.#subject.createPinnedWriter?.(name, member);
    if (writer === undefined) return;
    const rounds = this.#roundsOf(name);
    this.#pinned.set(name, runWriter(writer, { name, rounds }, this.#onProgress));
  }

  /** Drains the member's pinned writer, which could not learn the outcome of a cut-off call. */
  async detach(member: Member): Promise<void> {
    await this.#pinned.get(pinnedNameOf(member))?.();
    this.#pinned.delete(pinnedNameOf(member));
  }

  async waitForRounds(): Promise<void> {
    const names = [...this.#clientWriters.map(({ name }) => name), ...this.#pinned.keys()];
    const targets = names.map((name) => [name, this.#roundsOf(name) + roundsPerStep] as const);
    const isDone = (): boolean => targets.every(([name, rounds]) => this.#roundsOf(name) >= rounds);
    await pWaitFor(isDone, waitOptions(`${roundsPerStep} rounds of every writer`));
  }

  /** True if a client of each revision is connected to `leader`. */
  areClientsAt(leader: Member): boolean {
    const writers = this.#clientWriters.filter(({ connectTo }) => connectTo === 'leader');
    return writers.every(({ name }) => this.progress.get(name)?.member === leader.id);
  }

  /** Lets every writer finish its round. */
  async stop(): Promise<void> {
    for (const client of this.#clients) client.process.send('stop');
    await Promise.all([...this.#pinned.values()].map((stop) => stop()));
    await Promise.all(this.#clients.map(({ exit }) => exit));
  }

  #roundsOf(name: string): number {
    return this.progress.get(name)?.rounds ?? 0;
  }
}

const pinnedNameOf = ({ id }: Member): string => `pinned-${id}`;
