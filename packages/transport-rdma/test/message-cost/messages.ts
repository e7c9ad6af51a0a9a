/**
 * `npm run bench -- messages`: counts the system calls, wake-ups, copied bytes and heap allocation
 * per round trip over TCP and RDMA. It does not measure time, because RDMA uses the fake verbs
 * library here. The last line of output is JSON.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** In each round, `burst` frames of `bytes` bytes are sent and the same number come back. */
export interface TrafficOptions {
  readonly kind: 'tcp' | 'rdma';
  readonly bytes: number;
  readonly burst: number;
  readonly rounds: number;
}

/** The output of traffic.ts. */
export interface TrafficResult {
  /** The median over the measured rounds. */
  readonly heapBytesPerRound: number;
  readonly counters: Readonly<Record<string, number>>;
}

const directory = mkdtempSync(join(tmpdir(), 'rsl-messages-'));
const program = fileURLToPath(new URL('traffic.ts', import.meta.url));
/** A young generation large enough that garbage collection rarely runs during the benchmark. */
const semiSpaceMiB = 256;

/** Returns the main thread's system calls between the two markers in an strace log. */
function parseSyscalls(
  trace: string,
): readonly { readonly name: string; readonly result: number }[] {
  const lines = trace.split('\n');
  const [mainThreadId = ''] = /^\d+/.exec(lines[0] ?? '') ?? [];
  const start = lines.findIndex((line) => line.includes('/traffic-begins'));
  const end = lines.findIndex((line) => line.includes('/traffic-ends'));
  return lines.slice(start + 1, end).flatMap((line) => {
    if (!line.startsWith(mainThreadId)) return [];
    const [, name, text] = /^\d+ +(?:<\.\.\. )?(\w+)(?: resumed>|\().* = (-?\d+)/.exec(line) ?? [];
    return name === undefined ? [] : [{ name, result: Number(text) }];
  });
}

function measure(traffic: TrafficOptions): Readonly<Record<string, number | string>> {
  const trace = join(directory, 'trace');
  const straceFlags = [
    '-f',
    '--seccomp-bpf',
    '-qq',
    '-o',
    trace,
    '-e',
    'trace=execve,desc,network,file',
  ];
  const heapFlags = [
    `--min-semi-space-size=${semiSpaceMiB}`,
    `--max-semi-space-size=${semiSpaceMiB}`,
  ];
  const node = [process.execPath, ...process.execArgv, ...heapFlags, program];
  const args = [...straceFlags, ...node, JSON.stringify(traffic)];
  const output = execFileSync('strace', args, { encoding: 'utf8' });
  const { heapBytesPerRound, counters } = JSON.parse(output) as TrafficResult;
  const calls = parseSyscalls(readFileSync(trace, 'utf8'));
  const frames = traffic.rounds * traffic.burst;
  const perFrame = (count: number): number => Number((count / frames).toFixed(2));
  const waits = calls.filter(({ name }) => name.startsWith('epoll_'));
  const transfers = calls.filter(({ name }) => /^(read|write|send|recv)/.test(name));
  const copied = transfers.reduce((sum, { result }) => sum + Math.max(0, result), 0);
  // An RDMA sender copies each byte into a send slot. The receiver reads its slot in place.
  const slotCopies = traffic.kind === 'rdma' ? (counters['bytesOut'] ?? 0) / 2 : 0;
  return {
    transport: traffic.kind,
    bytes: traffic.bytes,
    burst: traffic.burst,
    'system calls': perFrame(waits.length + transfers.length),
    'wake-ups': perFrame(waits.filter(({ result }) => result > 0).length),
    'bytes copied': Math.round((copied + slotCopies) / frames),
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
  rmSync(directory, { recursive: true });
}
