/** Tests with a peer process that is stopped, killed or short of locked memory. */
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { TestPeer, sharedKey, type TestOptions } from '../test-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';
import { PeerProcess } from './peer-process.ts';

const MiB = 1024 * 1024;

/** Effectively disables pings, so that the only traffic is what the test sends. */
const withoutPings = { pingIntervalMs: 300_000, deadAfterMs: 300_000 };

/** Replica 1 in this process, connected to replica 2 in a child process. */
class Pair {
  readonly local: TestPeer;
  remote: PeerProcess;
  readonly #options: TestOptions;

  private constructor(local: TestPeer, remote: PeerProcess, options: TestOptions) {
    this.local = local;
    this.remote = remote;
    this.#options = options;
  }

  static async start({ host }: Device, overrides: Partial<TestOptions>): Promise<Pair> {
    const options = { listen: `${host}:0`, sharedKey, ...overrides };
    const pair = new Pair(
      await TestPeer.open(1, options),
      await PeerProcess.start(options),
      options,
    );
    await pair.connect();
    return pair;
  }

  async connect(): Promise<void> {
    this.local.addPeer(2, this.remote.address);
    await until('replica 2 is up', () => this.local.up.has(2));
  }

  /** Starts a new process in place of one that was killed. */
  async restartRemote(): Promise<void> {
    this.remote = await PeerProcess.start(this.#options);
    await this.connect();
  }

  /** Returns the reason that replica 2 went down. */
  async waitForDown(): Promise<string> {
    await until('replica 2 is down', () => !this.local.up.has(2));
    return this.local.lastDownReason(2);
  }

  async waitForDelivery(frames: number): Promise<void> {
    while ((await this.remote.report()).frames < frames);
  }

  async close(): Promise<void> {
    await this.local.close();
    await this.remote.kill();
  }
}

/** A sender stops after using exactly its credits if the receiver stalls, and loses no frames. */
export async function testStalledReceiver(device: Device): Promise<string> {
  const credits = 16;
  const frames = 200;
  const stallMs = 300;
  const pair = await Pair.start(device, { credits, ...withoutPings });
  const { local, remote } = pair;
  // A message from the receiver returns all outstanding credits of its lane to the sender.
  await remote.request({ kind: 'send-vote' });
  await until('the frame has arrived', () => local.frames === 1);
  await remote.stop();
  const before = local.counter('messagesOut');
  // The bulk lane is paced, so it would stop before the credits run out.
  for (let i = 0; i < frames; i++)
    assert.ok(local.sendFrame(2, new Uint8Array(4_000), 'votes'), 'the send queue has space');
  await until('the sender is out of credits', () => local.counter('stalls') > 0);
  await delay(stallMs);
  const sent = local.counter('messagesOut') - before;
  assert.equal(sent, credits, 'the sender sends one message per credit');
  remote.resume();
  await pair.waitForDelivery(frames);
  await pair.close();
  const whileStalled = `${sent} messages with ${credits} credits in ${stallMs} ms`;
  return `sent ${whileStalled}, then delivered all ${frames} frames`;
}

/** The kernel closes the connections of a killed process, so no timeout is needed. */
export async function testKilledPeer(device: Device): Promise<string> {
  const pair = await Pair.start(device, withoutPings);
  await pair.remote.kill();
  const reason = await pair.waitForDown();
  await pair.restartRemote();
  await pair.close();
  return `down: ${reason}; up again after a restart`;
}

/** The device still acknowledges messages for a stopped process, so only a timeout detects it. */
export async function testStoppedPeer(device: Device): Promise<string> {
  // Long enough that a peer which is merely slow under emulation does not count as silent.
  const deadAfterMs = 10_000;
  const pingIntervalMs = 250;
  const pair = await Pair.start(device, { deadAfterMs, pingIntervalMs });
  const startedMs = performance.now();
  await pair.remote.stop();
  const reason = await pair.waitForDown();
  const silentMs = performance.now() - startedMs;
  assert.equal(reason, `silent for ${deadAfterMs} ms`);
  assert.ok(silentMs >= deadAfterMs / 2, `after ${silentMs} ms`);
  pair.remote.resume();
  await until('replica 2 is up again', () => pair.local.up.has(2));
  let report = await pair.remote.report();
  while (report.upCount < 2 || !report.isUp) report = await pair.remote.report();
  await pair.close();
  const detection = `${reason}, detected after ${Math.round(silentMs)} ms`;
  return `down: ${detection}; up again after resuming; on the other side: ${report.lastDownReason}`;
}

/** A command prefix that limits locked memory. It drops CAP_IPC_LOCK, which exempts root. */
export const memlockLimitPrefix = (bytes: number): readonly string[] => [
  'prlimit',
  `--memlock=${bytes}`,
  'setpriv',
  '--bounding-set=-ipc_lock',
];

/** The common limit of 8 MiB suffices for the defaults, and a lower one gives a helpful error. */
export async function testLockedMemory({ host }: Device): Promise<string> {
  const options = { listen: `${host}:0`, sharedKey };
  const peer = await PeerProcess.start(options, memlockLimitPrefix(8 * MiB));
  await peer.kill();
  const expectedError =
    /RSL_DEVICE_UNAVAILABLE: .*the limit is 1048576; raise the locked memory limit \(ulimit -l/;
  await assert.rejects(PeerProcess.start(options, memlockLimitPrefix(MiB)), expectedError);
  return 'opens with a limit of 8 MiB; with 1 MiB, the error states the limit and how to raise it';
}
