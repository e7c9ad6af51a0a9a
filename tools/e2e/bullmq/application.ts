/** A BullMQ application with the settings from apps/server/clients.md: producers and workers. */
import { EventEmitter } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { type Job, Queue, Worker } from 'bullmq';
import type { RedisOptions } from 'ioredis';
import type { Endpoint } from '../../cluster/connection.ts';
import { JobHistory } from './job-history.ts';

export const queueName = 'jobs';
const addsPerProducer = 10;
const concurrency = 20;
const jobMs = 5;
const retryDelayMs = 100;

export interface ApplicationOptions {
  /** One producer and one worker start their search for a server at each of these. */
  readonly sentinels: readonly Endpoint[];
  readonly connection: Pick<RedisOptions, 'reconnectOnError'>;
  /** Scales all timeouts. With 10,000, they are those of the guide and BullMQ's defaults. */
  readonly timeoutMs: number;
}

/** Emits `run` each time a worker starts a job. */
export class Application extends EventEmitter {
  readonly history = new JobHistory();
  readonly counts = { stalled: 0, rejectedAdds: 0 };
  /** The errors that BullMQ reported, by the start of their message. */
  readonly errorCounts: Record<string, number> = {};
  /** The longest time from a job's first `add` to its acknowledgement. */
  longestAddMs = 0;
  addsInFlight = 0;
  runningJobs = 0;
  readonly #queues: Queue[] = [];
  readonly #workers: Worker[] = [];
  #nextJob = 0;
  #isClosed = false;

  constructor({ sentinels, connection: extraOptions, timeoutMs }: ApplicationOptions) {
    super();
    const countError = (error: Error): void => this.#countError(error);
    for (const first of sentinels.keys()) {
      const connection = {
        sentinels: [...sentinels.slice(first), ...sentinels.slice(0, first)],
        name: 'rsl',
        socketTimeout: 1.2 * timeoutMs,
        connectTimeout: Math.max(1_000, 0.2 * timeoutMs),
        ...extraOptions,
      };
      this.#queues.push(new Queue(queueName, { connection }).on('error', countError));
      const worker = new Worker(queueName, (job) => this.#run(job), {
        connection,
        concurrency,
        maxStalledCount: 10,
        drainDelay: timeoutMs / 2_000,
        lockDuration: 3 * timeoutMs,
        stalledInterval: 3 * timeoutMs,
        runRetryDelay: 1.5 * timeoutMs,
      });
      worker.on('error', countError).on('stalled', () => this.counts.stalled++);
      worker.on('completed', ({ id }) => this.history.onCompleted(String(id)));
      this.#workers.push(worker);
    }
  }

  async waitUntilReady(): Promise<void> {
    await Promise.all([...this.#queues, ...this.#workers].map((one) => one.waitUntilReady()));
  }

  /** Starts to add jobs through all producers, until the history has `total` jobs. */
  addUpTo(total: number): void {
    const produce = async (queue: Queue): Promise<void> => {
      while (this.#nextJob < total) await this.#add(queue, `job-${this.#nextJob++}`);
    };
    for (let i = 0; i < addsPerProducer; i++) for (const queue of this.#queues) void produce(queue);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.all(this.#workers.map((worker) => worker.close(/* force */ true)));
    await Promise.all(this.#queues.map((queue) => queue.disconnect()));
  }

  /** Repeats a rejected `add`. The job's ID makes that safe. */
  async #add(queue: Queue, jobId: string): Promise<void> {
    const startMs = performance.now();
    this.addsInFlight++;
    while (!this.#isClosed) {
      try {
        await queue.add('work', { jobId }, { jobId });
        this.history.onAcknowledged(jobId);
        break;
      } catch (error) {
        this.counts.rejectedAdds++;
        this.#countError(error as Error);
        await delay(retryDelayMs);
      }
    }
    this.addsInFlight--;
    this.longestAddMs = Math.max(this.longestAddMs, Math.round(performance.now() - startMs));
  }

  async #run({ id }: Job): Promise<void> {
    this.history.onRun(String(id));
    this.runningJobs++;
    this.emit('run');
    await delay(jobMs);
    this.runningJobs--;
  }

  #countError({ message }: Error): void {
    const start = message.split(/[\s.]+/, 2).join(' ');
    this.errorCounts[start] = (this.errorCounts[start] ?? 0) + 1;
  }
}
