// `npm run bench -- messages`: counts the system calls, wake-ups, copied bytes and garbage of one
// round trip over TCP and over RDMA. It measures no time, because RDMA runs over fake libraries
// here. The last line is JSON.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** What goes to and fro: `burst` frames, answered by as many. */
export interface TrafficOptions {
  readonly kind: 'tcp' | 'rdma';
  readonly bytes: number;
  readonly burst: number;
  readonly rounds: number;
}

/** What a program counted of itself. */
export interface TrafficResult {
  /** Of the second half; the one in the middle. */
  readonly heapBytesPerRound: number;
  readonly counters: Readonly<Record<string, number>>;
}

const folder = mkdtempSync(join(tmpdir(), 'rsl-messages-'));
const program = fileURLToPath(new URL('traffic.ts', import.meta.url));
/** So large that no garbage is collected meanwhile. */
const youngMiB = 256;

/** What the system was called for by the main thread, between the marks. */
function callsIn(trace: string): readonly { readonly name: string; readonly gave: number }[] {
  const lines = trace.split('\n');
  const [main = ''] = /^\d+/.exec(lines[0] ?? '') ?? [];
  const begins = lines.findIndex((line) => line.includes('/traffic-begins'));
  const ends = lines.findIndex((line) => line.includes('/traffic-ends'));
  return lines.slice(begins + 1, ends).flatMap((line) => {
    if (!line.startsWith(main)) return [];
    const [, name, gave] = /^\d+ +(?:<\.\.\. )?(\w+)(?: resumed>|\().* = (-?\d+)/.exec(line) ?? [];
    return name === undefined ? [] : [{ name, gave: Number(gave) }];
  });
}

function measure(traffic: TrafficOptions): Readonly<Record<string, number | string>> {
  const trace = join(folder, 'trace');
  const watched = [
    '-f',
    '--seccomp-bpf',
    '-qq',
    '-o',
    trace,
    '-e',
    'trace=execve,desc,network,file',
  ];
  const heap = [`--min-semi-space-size=${youngMiB}`, `--max-semi-space-size=${youngMiB}`];
  const node = [process.execPath, ...process.execArgv, ...heap, program];
  const args = [...watched, ...node, JSON.stringify(traffic)];
  const printed = execFileSync('strace', args, { encoding: 'utf8' });
  const { heapBytesPerRound, counters } = JSON.parse(printed) as TrafficResult;
  const calls = callsIn(readFileSync(trace, 'utf8'));
  const frames = traffic.rounds * traffic.burst;
  const each = (count: number): number => Number((count / frames).toFixed(2));
  const waits = calls.filter(({ name }) => name.startsWith('epoll_'));
  const moves = calls.filter(({ name }) => /^(read|write|send|recv)/.test(name));
  const copied = moves.reduce((sum, { gave }) => sum + Math.max(0, gave), 0);
  // Over RDMA a sender copies into a slot what the device takes; a receiver reads it in its slot.
  const intoSlots = traffic.kind === 'rdma' ? (counters['bytesOut'] ?? 0) / 2 : 0;
  return {
    transport: traffic.kind,
    bytes: traffic.bytes,
    burst: traffic.burst,
    'system calls': each(waits.length + moves.length),
    'wake-ups': each(waits.filter(({ gave }) => gave > 0).length),
    'bytes copied': Math.round((copied + intoSlots) / frames),
    'heap bytes': Math.round(heapBytesPerRound / traffic.burst),
  };
}

try {
  const rows = [64, 1_024, 4_096].flatMap((bytes) =>
    [1, 64].flatMap((burst) => {
      const traffic = { bytes, burst, rounds: burst === 1 ? 500 : 200 };
      return (['tcp', 'rdma'] as const).map((kind) => measure({ ...traffic, kind }));
    }),
  );
  console.table(rows);
  console.log(JSON.stringify(rows));
} finally {
  rmSync(folder, { recursive: true });
}
