/** One round: starts a group with small heaps, runs clients against it, and checks it. */
import { setMaxListeners } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { hashPassword } from '@rsl/node';
import { SeededRandom } from '@rsl/testing';
import { localHosts } from '../../cluster/hosts.ts';
import { freePortRange } from '../../cluster/ports.ts';
import { createServers, portsPerServer, type ServerProcess } from '../../cluster/servers.ts';
import { measureProcess, probeEnvironment } from '../../e2e/soak/measure.ts';
import { Extremes, keyFamilies } from './extremes.ts';
import { times } from './requests.ts';
import { type Bystander, password, type Subject, subjects } from './subjects.ts';

const MiB = 2 ** 20;
const heapMiB = 128;
/** Covers the caches of V8 and of the libraries, which a node fills as it warms up. */
const heapGrowthBytesMax = 8 * MiB;
const clientBytesMax = (heapMiB / 8) * MiB;
/** Buffers are outside the heap, so only the peak of the resident memory shows their growth. */
const residentMiBMax = 5 * heapMiB;
const stallMsMax = 1_000;
const conversationsPerRound = 16;
/** How long the clients send, and how long a node may take to recover from anything. */
const [soloMs, crowdedMs, recoveryMs] = [1_000, 3_000, 30_000];
/** One refusal for lack of memory may have raced with the deletion of data. */
const refusalsMax = 3;
const roles = ['read-only', 'read-write', 'admin'];
const hash = await hashPassword(password, { cost: 10 });

function peakResidentMiBOf({ pid }: ServerProcess): number {
  const status = readFileSync(`/proc/${pid}/status`, 'utf8');
  return Math.round(Number(/^VmHWM:\s*(\d+)/m.exec(status)?.[1]) / 1_024);
}

export class Round {
  readonly #random: SeededRandom;
  readonly #subject: Subject;
  readonly #directory: string;
  readonly #memberCount: number;
  readonly #ended = new AbortController();
  #nodes: ServerProcess[] = [];
  #bystander: Bystander | undefined;
  #sentBytes = 0;
  readonly title: string;

  constructor(seed: number, directory: string) {
    this.#random = new SeededRandom(seed);
    this.#subject = subjects[seed % subjects.length] as Subject;
    this.#directory = directory;
    this.#memberCount = this.#random.pick([1, 1, 1, 3]);
    this.title = `seed ${seed}, ${this.#memberCount} of ${this.#subject.name}`;
    setMaxListeners(0, this.#ended.signal);
  }

  /** Resolves with the measurements, or rejects with the first finding. */
  async run(): Promise<string> {
    try {
      await this.#startNodes();
      return await Promise.race([this.#check(), this.#watchForDeaths()]);
    } finally {
      this.#ended.abort();
      await Promise.all([this.#bystander?.close(), ...this.#nodes.map((node) => node.kill())]);
    }
  }

  async #startNodes(): Promise<void> {
    const directory = this.#directory;
    const usersFile = join(directory, 'users');
    const users = roles.flatMap((role) => [0, 1, 2].map((i) => `${role}-${i} ${role} ${hash}\n`));
    writeFileSync(usersFile, [...users, `bystander admin ${hash}\n`].join(''), { mode: 0o600 });
    const probe = new URL('stall-probe.mjs', import.meta.url).href;
    this.#nodes = createServers({
      hosts: localHosts(this.#memberCount),
      directory,
      firstPort: await freePortRange(this.#memberCount * portsPerServer),
      extraArgs: ['--users-file', usersFile],
      environment: probeEnvironment(directory, `--max-old-space-size=${heapMiB} --import=${probe}`),
      program: this.#subject.program,
    });
    for (const node of this.#nodes) {
      mkdirSync(node.options.directory);
      writeFileSync(node.options.logFile, '');
      node.start();
    }
  }

  async #watchForDeaths(): Promise<never> {
    for (; ; await this.#sleep(50)) {
      const [exit] = this.#nodes.flatMap((node) => node.unexpectedExits);
      if (exit !== undefined) throw new Error(`a node died (${exit})`);
    }
  }

  async #check(): Promise<string> {
    const [first, ...others] = this.#nodes as [ServerProcess, ...ServerProcess[]];
    for (const node of others) await (await this.#subject.connect(node)).close();
    const bystander = (this.#bystander = await this.#subject.connect(first));
    const heapsBefore = await this.#measureHeaps();
    const stallsFile = join(this.#directory, 'stalls');
    writeFileSync(stallsFile, '0\n');

    const write = (): Promise<void> => this.#retry('a write', () => bystander.write());
    const areClientsEarly = this.#random.chance(25);
    const created = this.#sleep(areClientsEarly ? soloMs : 0)
      .then(() => bystander.createGroup())
      .then(write);
    if (!areClientsEarly) await created;
    const awaitHeaps = async (subject: string, heldBytesMax: () => Promise<number>) => {
      let growth = 0;
      await this.#retry(subject, async () => {
        await bystander.clear(); // Each time, because commands of the clients may still be queued.
        const heaps = await this.#measureHeaps();
        growth = Math.max(...heaps.map((heap, i) => heap - (heapsBefore[i] as number)));
        const bytesMax = heapGrowthBytesMax + (await heldBytesMax());
        if (growth > bytesMax) throw new Error(`a heap grew by ${growth} bytes, over ${bytesMax}`);
      });
      return growth;
    };
    let held = 0;
    for (let i = 0; i < conversationsPerRound; i += 1) {
      const leave = new AbortController();
      const clients = { areQuiet: false };
      await Promise.all([
        this.#converse(bystander, leave.signal).then(() => (clients.areQuiet = true)),
        created.then(async () => {
          while (!clients.areQuiet) await this.#sleep(20).then(write);
        }),
      ]);
      const heldBytesMax = async () => clientBytesMax + (await bystander.replicatedBytes());
      held = Math.max(held, await awaitHeaps('the limit on connected clients', heldBytesMax));
      leave.abort();
    }
    const growth = await awaitHeaps('the return of the heap', async () => 0);
    const stallMs = Math.max(...readFileSync(stallsFile, 'utf8').split('\n').map(Number));
    if (stallMs > stallMsMax) throw new Error(`a node was blocked for ${stallMs} ms of CPU time`);
    const peakMiB = Math.max(...this.#nodes.map(peakResidentMiBOf));
    if (peakMiB > residentMiBMax) throw new Error(`a node had ${peakMiB} MiB of resident memory`);

    await Promise.all(this.#nodes.map((node) => node.kill()));
    for (const node of this.#nodes) node.start();
    await this.#retry('a write after a restart', () => bystander.write());
    const [sent, kept, left] = [this.#sentBytes, held, growth].map((n) => (n / MiB).toFixed(1));
    const memory = `heap +${kept} with clients and +${left} without, peak resident ${peakMiB}`;
    return `longest stall ${stallMs} ms; in MiB: ${sent} sent, ${memory}`;
  }

  /**
   * Runs crowds of clients. Those of one crowd send the same requests, but for their keys. Resolves
   * when they have stopped sending. Some stay connected until `leave` aborts.
   */
  async #converse({ clients }: Bystander, leave: AbortSignal): Promise<void> {
    const random = this.#random;
    // Crowds slow each other down, so most conversations give all the time to a single client.
    const isSolo = random.chance(80);
    const conversationMs = isSolo ? soloMs : crowdedMs;
    const crowds = times(isSolo ? 1 : random.pick([2, 3, 6]), async () => {
      const [client, portName] = random.pick(clients);
      const port = random.pick(this.#nodes).options[portName];
      const role = isSolo ? 'read-write' : random.pick(roles);
      const size = isSolo ? 1 : random.pick([1, 1, 3, 16, 64, 200]);
      const [seed, family] = [random.nextInt(2 ** 32), random.pick(keyFamilies)];
      const [reads, keysApart] = [random.chance(70), random.pick([0, 16_384])];
      const startMs = isSolo ? 0 : random.nextInt(conversationMs / 4);
      const stayMs = isSolo ? Infinity : random.pick([50, 500, Infinity, Infinity]);
      await this.#sleep(startMs);
      const quiet = new AbortController();
      const stop = quiet.signal;
      const signal = stayMs === Infinity ? AbortSignal.any([leave, this.#ended.signal]) : stop;
      setMaxListeners(0, stop, signal);
      const stay = this.#sleep(Math.min(stayMs, conversationMs - startMs));
      const conversations = Array.from({ length: size }, (_, i) => {
        // A large crowd gets smaller counts, or this process would be slower than the node.
        const extremes = new Extremes(new SeededRandom(seed), family, i * keysApart, 3e5 / size);
        const auth = { username: `${role}-${i % 3}`, password };
        const runBytesMax = (64 * MiB) / size;
        const onSent = (bytes: number): void => {
          this.#sentBytes += bytes;
        };
        return client({ extremes, port, auth, reads, runBytesMax, stop, signal, onSent });
      });
      // A client whose node has stopped reading ends only when it disconnects.
      await Promise.race([stay.finally(() => quiet.abort()), Promise.all(conversations)]);
      await stay;
    });
    await Promise.all(crowds);
  }

  /** Repeats `attempt` until it succeeds, because a machine that is short of CPU has elections. */
  async #retry(subject: string, attempt: () => Promise<unknown>): Promise<void> {
    const deadline = AbortSignal.timeout(recoveryMs);
    const timedOut = new Promise((resolve) => deadline.addEventListener('abort', resolve));
    let [problem, refusals] = ['no reply', 0];
    while (!deadline.aborted && refusals < refusalsMax) {
      try {
        await Promise.race([attempt(), timedOut]);
        if (!deadline.aborted) return;
      } catch (error) {
        problem = `${(error as { code?: string }).code ?? ''} ${(error as Error).message}`.trim();
        if (/OOM|RSL_HEAP_FULL/.test(problem)) refusals += 1;
        await this.#sleep(100);
      }
    }
    throw new Error(`${subject} failed: ${problem}`);
  }

  #measureHeaps(): Promise<number[]> {
    const measure = async ({ pid }: ServerProcess) =>
      (await measureProcess(this.#directory, pid)).heap;
    return Promise.all(this.#nodes.map(measure));
  }

  #sleep(ms: number): Promise<void> {
    return sleep(ms, undefined, { signal: this.#ended.signal });
  }
}
