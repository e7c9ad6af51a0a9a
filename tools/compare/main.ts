// Other replicated systems and this one, in turn, on this machine: the same payload, replicas,
// commands in flight and durability. Each needs the Debian packages that its run.sh names.
// The last line is JSON.
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

interface Peer {
  readonly script: string;
  /** It does not sync what it acknowledges: nor does this one then. */
  readonly isUnsynced?: true;
  /** Its p50 with one command in flight, against which this one's may be so much. */
  readonly p50RatioMax: number;
}

const peers: Readonly<Record<string, Peer>> = {
  etcd: { script: 'etcd', p50RatioMax: 1 },
  zookeeper: { script: 'zookeeper', p50RatioMax: 1 },
  nats: { script: 'nats', isUnsynced: true, p50RatioMax: 1 },
  hashicorp: { script: 'hashiraft', p50RatioMax: 1 },
  // Its load is made by the process that leads: there is no client, and no way to it.
  'c-raft': { script: 'craft', p50RatioMax: 1.3 },
};

interface Ratios {
  readonly throughputRatio: number;
  readonly p50Ratio: number;
}

const options = {
  rounds: { type: 'string', default: '3' },
  payload: { type: 'string', default: '64' },
} as const;
const { positionals, values } = parseArgs({ options, allowPositionals: true });
const names = positionals.length > 0 ? positionals : Object.keys(peers);
const unknown = names.filter((name) => !Object.hasOwn(peers, name));
if (unknown.length > 0) {
  console.error(`${unknown.join(', ')}: no such peer; there are ${Object.keys(peers).join(', ')}`);
  process.exit(2);
}

const inFlightMost = 1_000;
const bench = fileURLToPath(new URL('../../apps/bench/dist/production/main.js', import.meta.url));

const found: Record<string, unknown>[] = [];
for (const name of names) found.push(await against(name, peers[name] as Peer));
console.table(found);
console.log(JSON.stringify(found));
// As in rsl-bench: 1 if a comparison failed, 3 if all of them ran but a target was missed.
if (found.some(({ isAhead }) => isAhead === undefined)) process.exitCode = 1;
else if (found.some(({ isAhead }) => isAhead === false)) process.exitCode = 3;

async function against(name: string, peer: Peer): Promise<Record<string, unknown>> {
  try {
    const { throughputRatio } = await compared(peer, inFlightMost);
    const { p50Ratio } = await compared(peer, 1);
    const isAhead = throughputRatio > 1 && p50Ratio <= peer.p50RatioMax;
    return { name, throughputRatio, p50Ratio, isAhead };
  } catch (error) {
    return { name, isAhead: undefined, why: error instanceof Error ? error.message : error };
  }
}

/** The same payload, and the same number of commands in flight, on both sides. */
function compared(peer: Peer, inFlight: number): Promise<Ratios> {
  const script = fileURLToPath(new URL(`${peer.script}/run.sh`, import.meta.url));
  const { payload, rounds } = values;
  const ours = ['--in-flight', `${inFlight}`, '--payload', payload, '--seconds', '5'];
  if (peer.isUnsynced === true) ours.push('--store', 'unsynced');
  const theirs = [script, '--inflight', `${inFlight}`, '--payload', payload];
  return lastLine([bench, 'compare', '--json', '--rounds', rounds, ...ours, ...theirs]);
}

function lastLine(args: readonly string[]): Promise<Ratios> {
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.on('data', (part: Buffer) => {
    process.stdout.write(part);
    output += part.toString();
  });
  return new Promise((resolve, reject) => {
    child.on('close', (code) => {
      if (code !== 0) reject(new Error(`rsl-bench ended with code ${code}: see above`));
      else resolve(JSON.parse(output.trim().split('\n').at(-1) ?? '') as Ratios);
    });
  });
}
