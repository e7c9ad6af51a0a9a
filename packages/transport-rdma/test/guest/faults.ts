import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import type { RdmaOptions } from '../../src/index.ts';
import { TestPeer, sharedKey } from '../test-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';
import { PeerProcess } from './peer-process.ts';

const MiB = 1024 * 1024;

/** Nothing but what a test sends: no ping comes in between. */
const quiet = { pingIntervalMs: 300_000, deadAfterMs: 300_000 };

/** Replica 1 here and replica 2 in a process of its own, connected. */
class Pair {
  readonly here: TestPeer;
  there: PeerProcess;
  readonly #options: RdmaOptions;

  private constructor(here: TestPeer, there: PeerProcess, options: RdmaOptions) {
    this.here = here;
    this.there = there;
    this.#options = options;
  }

  static async start({ host }: Device, more: Partial<RdmaOptions>): Promise<Pair> {
    const options = { listen: `${host}:0`, sharedKey, ...more };
    const pair = new Pair(
      await TestPeer.open(1, options),
      await PeerProcess.start(options),
      options,
    );
    await pair.connect();
    return pair;
  }

  async connect(): Promise<void> {
    this.here.addPeer(2, this.there.address);
    await until('replica 2 is up', () => this.here.up.has(2));
  }

  /** Another process takes the place of the one that was killed. */
  async replace(): Promise<void> {
    this.there = await PeerProcess.start(this.#options);
    await this.connect();
  }

  async down(): Promise<string> {
    await until('replica 2 is down', () => !this.here.up.has(2));
    return this.here.lastDownReason(2);
  }

  async arrived(frames: number): Promise<void> {
    while ((await this.there.report()).frames < frames);
  }

  async end(): Promise<void> {
    await this.here.close();
    await this.there.kill();
  }
}

/** A receiver that does nothing stops its sender at exactly its credits, and loses nothing. */
export async function testStalledReceiver(device: Device): Promise<string> {
  const credits = 16;
  const frames = 200;
  const standstillMs = 300;
  const pair = await Pair.start(device, { credits, ...quiet });
  const { here, there } = pair;
  // What it says takes back all credits that it still owes.
  await there.request({ kind: 'flood', frames: 1, bytes: 1 });
  await until('its word is here', () => here.frames === 1);
  await there.stop();
  const before = here.counter('messagesOut');
  for (let i = 0; i < frames; i++) assert.ok(here.send(2, 4_000), 'a queue has room for them');
  await until('the sender waits', () => here.counter('stalls') > 0);
  await delay(standstillMs);
  const sent = here.counter('messagesOut') - before;
  assert.equal(sent, credits, 'it sends as many messages as it has credits');
  there.resume();
  await pair.arrived(frames);
  await pair.end();
  return `${sent} messages for ${credits} credits in ${standstillMs} ms; then all ${frames} frames`;
}

/** The system closes the connections of a process that was killed. */
export async function testKilledPeer(device: Device): Promise<string> {
  const pair = await Pair.start(device, quiet);
  await pair.there.kill();
  const why = await pair.down();
  await pair.replace();
  await pair.end();
  return `down: ${why}; up again with the next process`;
}

/** The device of a process that is stopped acknowledges on; only its silence tells. */
export async function testStoppedPeer(device: Device): Promise<string> {
  // Long enough that a peer which is merely slow under emulation does not count as silent.
  const deadAfterMs = 10_000;
  const pingIntervalMs = 250;
  const pair = await Pair.start(device, { deadAfterMs, pingIntervalMs });
  const beganMs = performance.now();
  await pair.there.stop();
  const why = await pair.down();
  const silentMs = performance.now() - beganMs;
  assert.equal(why, `silent for ${deadAfterMs} ms`);
  assert.ok(silentMs >= deadAfterMs / 2, `after ${silentMs} ms`);
  pair.there.resume();
  await until('it is up again', () => pair.here.up.has(2));
  let report = await pair.there.report();
  while (report.upCount < 2 || !report.isUp) report = await pair.there.report();
  await pair.end();
  const noticed = `${why}, noticed after ${Math.round(silentMs)} ms`;
  return `down: ${noticed}; up again once it went on, which saw: ${report.lastDownReason}`;
}

/** Root may lock what it wants; without that power the limit holds. */
export const memlockLimitPrefix = (bytes: number): readonly string[] => [
  'prlimit',
  `--memlock=${bytes}`,
  'setpriv',
  '--bounding-set=-ipc_lock',
];

/** The limit that many systems have is enough unless told otherwise; a lower one is named. */
export async function testLockedMemory({ host }: Device): Promise<string> {
  const options = { listen: `${host}:0`, sharedKey };
  const common = await PeerProcess.start(options, memlockLimitPrefix(8 * MiB));
  await common.kill();
  const refusal = /RSL_DEVICE_UNAVAILABLE: .*the limit is 1048576; raise the limit \(ulimit -l/;
  await assert.rejects(PeerProcess.start(options, memlockLimitPrefix(MiB)), refusal);
  return 'opens with 8 MiB; with 1 MiB the error names the limit and how to raise it';
}
