/** Tests a network partition between two virtual machines, which both run this code. */
import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { TestPeer, sharedKey, type TestOptions } from '../test-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

/** The first machine partitions itself from the second, which only echoes frames. */
const addresses = ['10.9.0.1:7001', '10.9.0.2:7001'] as const;
const settings = { sharedKey, pingIntervalMs: 500, deadAfterMs: 3_000 };
/** A speed target. The host enforces it only with --check-speed. */
const detectionTargetMs = 2 * settings.deadAfterMs;

interface Partition {
  /** The tokens that are exchanged before the partition and after it heals. */
  readonly tokens: readonly [before: number, after: number];
  readonly name: string;
  readonly options: Partial<TestOptions>;
  readonly expectedReason: RegExp;
  readonly cut: readonly string[];
  readonly heal: readonly string[];
}

/** Applied first, so that this machine never receives the disconnect of the other. */
const dropInbound = [
  'tc qdisc add dev eth0 ingress',
  'tc filter add dev eth0 ingress matchall action drop',
];
/** None brings the interface down, because Soft-RoCE does not recover from that (see README.md). */
const partitions: readonly Partition[] = [
  {
    tokens: [1, 2],
    name: 'two-way partition',
    // The device would retransmit for half a minute, so the liveness timeout must fire first.
    options: { ackTimeout: 20, retries: 7 },
    expectedReason: /^silent for 3000 ms$/,
    cut: [...dropInbound, 'tc qdisc add dev eth0 root netem loss 100%'],
    heal: ['tc qdisc del dev eth0 root', 'tc qdisc del dev eth0 ingress'],
  },
  {
    tokens: [3, 4],
    name: 'inbound-only partition',
    options: {},
    expectedReason: /^(the connection is broken|silent for)/,
    cut: dropInbound,
    heal: ['tc qdisc del dev eth0 ingress'],
  },
];

/** Both machines must detect each partition, and reconnect after it heals. */
export async function testPartition({ host }: Device): Promise<string> {
  const isFirst = addresses[0].startsWith(`${host}:`);
  const results: string[] = [];
  for (const partition of partitions) {
    const [listen, other] = isFirst ? addresses : [addresses[1], addresses[0]];
    const id = isFirst ? 1 : 2;
    const peer = await TestPeer.open(id, { listen, ...settings, ...partition.options });
    peer.addPeer(3 - id, other);
    const reason = await (isFirst ? cutAndHeal(peer, partition) : echoTokens(peer, partition));
    results.push(`${partition.name}: ${reason}`);
    await peer.close();
  }
  return `${results.join('; ')}; a round trip succeeded after each`;
}

/** Runs on the first machine. Returns the reason that the second machine went down. */
async function cutAndHeal(peer: TestPeer, partition: Partition): Promise<string> {
  const { cut, heal, expectedReason, tokens } = partition;
  await roundTrip(peer, tokens[0]);
  await run(cut);
  const startedMs = performance.now();
  await until('the other machine is down', () => !peer.up.has(2));
  const detectedMs = performance.now() - startedMs;
  const reason = peer.lastDownReason(2);
  assert.match(reason, expectedReason);
  if (detectedMs >= detectionTargetMs) {
    console.log(`slow partition: detected after ${detectedMs} ms, target ${detectionTargetMs} ms`);
  }
  // Give the other machine the same time to detect the partition.
  await delay(Math.max(0, detectionTargetMs - detectedMs));
  await run(heal);
  await roundTrip(peer, tokens[1]);
  return reason;
}

/** Sends a token and waits for its echo. Resends it after each reconnect, in case it was lost. */
async function roundTrip(peer: TestPeer, token: number): Promise<void> {
  let lastToken = 0;
  let upCountAtSend = 0;
  peer.onFrame = ([received = 0]) => void (lastToken = received);
  await until('the token is echoed', () => {
    if (peer.up.has(2) && upCountAtSend !== peer.upEvents.length) {
      upCountAtSend = peer.upEvents.length;
      peer.sendFrame(2, encodeToken(token));
    }
    return lastToken === token;
  });
}

/** Runs on the second machine. Returns the reason that the first machine went down. */
async function echoTokens(peer: TestPeer, { tokens }: Partition): Promise<string> {
  let lastToken = 0;
  peer.onFrame = ([token = 0]) => {
    lastToken = token;
    peer.sendFrame(1, encodeToken(token));
  };
  await until('the last token has arrived', () => lastToken === tokens[1]);
  assert.ok(peer.upEvents.length > 1, 'the first machine was down in between');
  const reason = peer.lastDownReason(1);
  await until('the first machine has disconnected', () => !peer.up.has(1));
  return reason;
}

const encodeToken = (token: number): Uint8Array => Uint8Array.of(token);

async function run(commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const [program = '', ...args] = command.split(' ');
    await promisify(execFile)(program, args);
  }
}
