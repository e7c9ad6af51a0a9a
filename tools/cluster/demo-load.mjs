/** The load that the dashboard of `npm start` can switch on: a steady rate of small writes. */
import { Redis } from 'ioredis';

const tickMs = 10;
const writesPerTick = 20;
const pendingWritesMax = 1_000;
const keyCount = 10_000;
const minutesMax = 10;
const value = 'x'.repeat(100);

export const loadDescription =
  `up to ${((writesPerTick * 1_000) / tickMs).toLocaleString('en')} writes per second ` +
  `for ${minutesMax} minutes`;

export class DemoLoad {
  #ports;
  #connections = [];
  #timer;
  #ticks = 0;

  /** `ports` are the Redis ports of the replicas. */
  constructor(ports) {
    this.#ports = ports;
  }

  get isRunning() {
    return this.#connections.length > 0;
  }

  start() {
    if (this.isRunning) return;
    const options = { host: '127.0.0.1', maxRetriesPerRequest: 0, retryStrategy: () => 500 };
    this.#connections = this.#ports.map((port) => ({
      // Errors are expected, because the visitor kills replicas.
      redis: new Redis({ ...options, port }).on('error', () => {}),
      pendingWrites: 0,
    }));
    const endMs = performance.now() + minutesMax * 60_000;
    this.#timer = setInterval(
      () => (performance.now() < endMs ? this.#write() : this.stop()),
      tickMs,
    );
  }

  stop() {
    clearInterval(this.#timer);
    for (const { redis } of this.#connections.splice(0)) redis.disconnect();
  }

  #write() {
    const usable = this.#connections.filter(
      ({ redis, pendingWrites }) => redis.status === 'ready' && pendingWrites < pendingWritesMax,
    );
    if (usable.length === 0) return;
    this.#ticks += 1;
    const connection = usable[this.#ticks % usable.length];
    const pipeline = connection.redis.pipeline();
    for (let i = 0; i < writesPerTick; i += 1) {
      const key = `demo-load:${(this.#ticks * writesPerTick + i) % keyCount}`;
      pipeline.set(key, value, 'EX', minutesMax * 60);
    }
    connection.pendingWrites += writesPerTick;
    const onSettled = () => (connection.pendingWrites -= writesPerTick);
    pipeline.exec().then(onSettled, onSettled);
  }
}
