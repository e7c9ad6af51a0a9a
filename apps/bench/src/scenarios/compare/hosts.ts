/**
 * The three hosts of `bench compare`, and the programs on them. The hosts either share the loopback
 * interface, or are network namespaces with a delay between each pair.
 */
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { findFreePorts } from '../../free-ports.ts';
import { median } from '../../math.ts';
import type { Testbed } from '../../testbed.ts';
import { waitFor } from '../../wait-for.ts';

export interface Host {
  readonly ip: string;
  /** Free ports for a replica. A system with only one port uses the first. */
  readonly port: number;
  readonly peerPort: number;
  /** The words to put before a command so that it runs on this host. */
  readonly launcher: readonly string[];
}

export const addressOf = ({ ip, port }: Host): string => `${ip}:${port}`;

/** Runs a program to its end, and returns its output. */
export async function runProgram([file = '', ...args]: readonly string[]): Promise<string> {
  return (await promisify(execFile)(file, args)).stdout;
}

/** Starts a program that runs until the testbed closes, or until this process dies. */
export function startProgram(
  testbed: Testbed,
  launcher: readonly string[],
  command: readonly string[],
  signal: NodeJS.Signals = 'SIGKILL',
) {
  const [file = '', ...args] = [...launcher, 'setpriv', '--pdeathsig', signal.slice(3), ...command];
  // Standard input stays open, because the programs of VDE exit when it ends.
  const child = spawn(file, args, { stdio: ['pipe', 'pipe', 'pipe'] });
  let lastOutput = '';
  child.stdout.resume();
  child.stderr.on('data', (data) => (lastOutput = `${lastOutput}${data}`.slice(-1_000)));
  const closed = once(child, 'close').then(() => {
    if (!child.killed) console.error(`${command[0]} exited early:\n${lastOutput}`);
  });
  testbed.adopt({
    kill() {
      child.kill(signal);
      return closed;
    },
  });
  return child;
}

/** With a round trip of 0, the hosts share the loopback interface. */
export async function createHosts(testbed: Testbed, roundTripMs: number): Promise<Host[]> {
  const hosts: Host[] = [];
  for (const n of [1, 2, 3]) {
    const [port, peerPort] = (await findFreePorts(2)) as [number, number];
    if (roundTripMs === 0) {
      hosts.push({ ip: '127.0.0.1', port, peerPort, launcher: [] });
      continue;
    }
    const host = { ip: `10.0.0.${n}`, port, peerPort, launcher: await createNamespace(testbed) };
    for (const other of hosts) await link(testbed, other, host, roundTripMs);
    hosts.push(host);
  }
  return hosts;
}

/** The namespace has no name, so it disappears with its last process. Returns its launcher. */
async function createNamespace(testbed: Testbed): Promise<string[]> {
  const script = 'ip link set dev lo up && echo ready && exec cat';
  const holder = startProgram(testbed, ['unshare', '--net'], ['sh', '-c', script]);
  await once(holder.stdout, 'data', { signal: AbortSignal.timeout(30_000) });
  return ['nsenter', `--net=/proc/${holder.pid}/ns/net`];
}

/** Joins two hosts through `wirefilter`, which delays packets even on a kernel without netem. */
async function link(testbed: Testbed, a: Host, b: Host, roundTripMs: number): Promise<void> {
  const tap = `tap${a.port}${b.port}`;
  const addTap = ({ ip, launcher }: Host, peer: Host) => {
    const script = `ip tuntap add dev ${tap} mode tap &&
      ip address add ${ip} peer ${peer.ip} dev ${tap} && ip link set dev ${tap} up`;
    return runProgram([...launcher, 'sh', '-c', script]);
  };
  await Promise.all([addTap(a, b), addTap(b, a)]);
  const sockets = join(testbed.directory, tap);
  startProgram(testbed, a.launcher, ['vde_switch', '--hub', '--tap', tap, '--sock', sockets]);
  await waitFor('vde_switch to listen', () => existsSync(join(sockets, 'ctl')));
  // The delay of each direction is a whole number of milliseconds.
  const delays = [
    '-d',
    `LR${Math.ceil(roundTripMs / 2)}`,
    '-d',
    `RL${Math.floor(roundTripMs / 2)}`,
  ];
  startProgram(testbed, b.launcher, ['wirefilter', '-v', `${sockets}:tap://${tap}`, ...delays]);
  await runProgram([...a.launcher, 'ping', '-c', '1', '-i', '0.1', '-w', '30', b.ip]);
}

/** Returns the median round trip between two hosts during the next `ms`. */
export async function measureRoundTripMs(from: Host, to: Host, ms: number): Promise<number> {
  const count = `${Math.ceil(ms / 100)}`;
  const output = await runProgram([...from.launcher, 'ping', '-c', count, '-i', '0.1', to.ip]);
  return median([...output.matchAll(/time=([\d.]+) ms/g)].map(([, time]) => Number(time)));
}
