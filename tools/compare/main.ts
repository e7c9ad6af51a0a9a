/**
 * `npm run bench -- peers`: compares RSL with other replicated systems on this machine, with the
 * same payload, replicas, commands in flight and durability. Each system needs the Debian packages
 * listed in its run.sh. The last line of output is JSON.
 */
import { spawn } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';

interface Peer {
  readonly script: string;
  /** The peer acknowledges writes without fsync, so RSL is measured without fsync too. */
  readonly isUnsynced?: true;
  /** The peer generates its load inside its leader, so RSL does too. */
  readonly isLoadInLeader?: true;
  /** The highest acceptable ratio of RSL's p50 to the peer's, with one command in flight. */
  readonly p50RatioMax: number;
}

const peers: Readonly<Record<string, Peer>> = {
  etcd: { script: 'etcd', p50RatioMax: 1 },
  zookeeper: { script: 'zookeeper', p50RatioMax: 1 },
  nats: { script: 'nats', isUnsynced: true, p50RatioMax: 1 },
  hashicorp: { script: 'hashiraft', p50RatioMax: 1 },
  'c-raft': { script: 'craft', isLoadInLeader: true, p50RatioMax: 1.7 },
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
  console.error(`unknown peer ${unknown.join(', ')}; expected ${Object.keys(peers).join(', ')}`);
  process.exit(2);
}

const throughputInFlight = 1_000;
const bench = fileURLToPath(new URL('../../apps/bench/dist/production/main.js', import.meta.url));

const results: Record<string, unknown>[] = [];
for (const name of names) results.push(await evaluatePeer(name, peers[name] as Peer));
console.table(results);
console.log(JSON.stringify(results));
// As in rsl-bench: 1 if a comparison failed, 3 if all of them ran but a target was missed.
if (results.some(({ isAhead }) => isAhead === undefined)) process.exitCode = 1;
else if (results.some(({ isAhead }) => isAhead === false)) process.exitCode = 3;

async function evaluatePeer(name: string, peer: Peer): Promise<Record<string, unknown>> {
  try {
    const { throughputRatio } = await runComparison(peer, throughputInFlight);
    const { p50Ratio } = await runComparison(peer, 1);
    const isAhead = throughputRatio > 1 && p50Ratio <= peer.p50RatioMax;
    return { name, throughputRatio, p50Ratio, isAhead };
  } catch (error) {
    return { name, isAhead: undefined, error: error instanceof Error ? error.message : error };
  }
}

/** Runs `rsl-bench compare` with the same payload and commands in flight on both sides. */
function runComparison(peer: Peer, inFlight: number): Promise<Ratios> {
  const script = fileURLToPath(new URL(`${peer.script}/run.sh`, import.meta.url));
  const { payload, rounds } = values;
  const ours = ['--in-flight', `${inFlight}`, '--payload', payload, '--seconds', '5'];
  if (peer.isUnsynced === true) ours.push('--store', 'unsynced');
  if (peer.isLoadInLeader === true) ours.push('--load-in-leader');
  const theirs = [script, '--inflight', `${inFlight}`, '--payload', payload];
  return runBench([bench, 'compare', '--json', '--rounds', rounds, ...ours, ...theirs]);
}

function runBench(args: readonly string[]): Promise<Ratios> {
  const child = spawn(process.execPath, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => {
    process.stdout.write(chunk);
    output += chunk.toString();
  });
  return new Promise((resolve, reject) => {
    child.on('close', (code) => {
      if (code !== 0) reject(new Error(`rsl-bench exited with code ${code}; see its output above`));
      else resolve(JSON.parse(output.trim().split('\n').at(-1) ?? '') as Ratios);
    });
  });
}
