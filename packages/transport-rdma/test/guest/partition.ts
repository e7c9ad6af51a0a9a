import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import type { RdmaOptions } from '../../src/index.ts';
import { TestPeer, sharedKey } from '../test-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

/** Two machines know each other by these; the first one cuts itself off, the second answers. */
const addresses = ['10.9.0.1:7001', '10.9.0.2:7001'] as const;
const settings = { sharedKey, pingIntervalMs: 500, deadAfterMs: 3_000 };
/** A speed target. The host enforces it only with --check-speed. */
const noticedWithinMs = 2 * settings.deadAfterMs;
interface Cut {
  /** Words have numbers: one before it is cut, one after it is healed. */
  readonly words: readonly [before: number, after: number];
  readonly name: string;
  readonly options: Partial<RdmaOptions>;
  readonly why: RegExp;
  readonly cut: readonly string[];
  readonly heal: readonly string[];
}

/** First of all, so that nobody hears how the other one gives up. */
const deaf = [
  'tc qdisc add dev eth0 ingress',
  'tc filter add dev eth0 ingress matchall action drop',
];
/** None sets the interface down: Soft-RoCE connects nobody after that; see the README. */
const cuts: readonly Cut[] = [
  {
    words: [1, 2],
    name: 'cut both ways',
    // The device would go on trying for half a minute: only silence tells.
    options: { ackTimeout: 20, retries: 7 },
    why: /^silent for 3000 ms$/,
    cut: [...deaf, 'tc qdisc add dev eth0 root netem loss 100%'],
    heal: ['tc qdisc del dev eth0 root', 'tc qdisc del dev eth0 ingress'],
  },
  {
    words: [3, 4],
    name: 'heard, and hearing nothing',
    options: {},
    why: /^(the connection is broken|silent for)/,
    cut: deaf,
    heal: ['tc qdisc del dev eth0 ingress'],
  },
];

/** Played on two machines at once: each notices that the other is gone, and both find back. */
export async function testPartition({ host }: Device): Promise<string> {
  const isFirst = addresses[0].startsWith(`${host}:`);
  const seen: string[] = [];
  for (const cut of cuts) {
    const [listen, other] = isFirst ? addresses : [addresses[1], addresses[0]];
    const id = isFirst ? 1 : 2;
    const member = await TestPeer.open(id, { listen, ...settings, ...cut.options });
    member.addPeer(3 - id, other);
    const why = await (isFirst ? cutOff(member, cut) : answer(member, cut));
    seen.push(`${cut.name}: ${why}`);
    await member.close();
  }
  return `${seen.join('; ')}; words go there and back again each time`;
}

/** Gives why the other one was down, as both do. */
async function cutOff(member: TestPeer, { cut, heal, why, words }: Cut): Promise<string> {
  await converse(member, words[0]);
  await run(cut);
  const beganMs = performance.now();
  await until('the other machine is down', () => !member.up.has(2));
  const noticedMs = performance.now() - beganMs;
  const seen = member.lastDownReason(2);
  assert.match(seen, why);
  if (noticedMs >= noticedWithinMs) {
    console.log(`slow partition: noticed after ${noticedMs} ms, target ${noticedWithinMs} ms`);
  }
  // The other one has as long to notice.
  await delay(Math.max(0, noticedWithinMs - noticedMs));
  await run(heal);
  await converse(member, words[1]);
  return seen;
}

/** A word goes there and comes back; once more for each time that a connection was lost with it. */
async function converse(member: TestPeer, number: number): Promise<void> {
  let heard = 0;
  let saidAt = 0;
  member.onFrame = ([word = 0]) => void (heard = word);
  await until('a word has come back', () => {
    if (member.up.has(2) && saidAt !== member.upEvents.length) {
      saidAt = member.upEvents.length;
      member.sendFrame(2, wordOf(number));
    }
    return heard === number;
  });
}

/** Says every word back, until the first machine has heard the last one and gone. */
async function answer(member: TestPeer, { words }: Cut): Promise<string> {
  let heard = 0;
  member.onFrame = ([word = 0]) => {
    heard = word;
    member.sendFrame(1, wordOf(word));
  };
  await until('the last word is here', () => heard === words[1]);
  assert.ok(member.upEvents.length > 1, 'it was down meanwhile');
  const seen = member.lastDownReason(1);
  await until('the first machine has gone', () => !member.up.has(1));
  return seen;
}

const wordOf = (number: number): Uint8Array => Uint8Array.of(number);

async function run(commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    const [program = '', ...args] = command.split(' ');
    await promisify(execFile)(program, args);
  }
}
