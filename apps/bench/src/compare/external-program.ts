import { spawn } from 'node:child_process';

/** What both sides of a comparison are measured by. */
export interface ComparisonStats {
  readonly commandsPerSecond: number;
  readonly p50Us: number;
  readonly p99Us: number;
}

/** Its own measurement, as it says itself at its end. */
export async function measureExternalProgram([
  file = '',
  ...args
]: readonly string[]): Promise<ComparisonStats> {
  const output = await outputOf(file, args);
  const found = output
    .split('\n')
    .map(figuresIn)
    .findLast((figures) => figures !== undefined);
  if (found !== undefined) return found;
  const what = 'commandsPerSecond, p50Us and p99Us, or ops_per_s, p50_us and p99_us';
  throw new Error(`${file} printed no line of JSON with ${what}`);
}

/** Under the names of this program, or those that other load generators use. */
function figuresIn(line: string): ComparisonStats | undefined {
  if (!line.startsWith('{')) return undefined;
  let said: Record<string, unknown>;
  try {
    said = JSON.parse(line) as Record<string, unknown>;
  } catch {
    return undefined;
  }
  const [commandsPerSecond, p50Us, p99Us] = [
    said['commandsPerSecond'] ?? said['ops_per_s'],
    said['p50Us'] ?? said['p50_us'],
    said['p99Us'] ?? said['p99_us'],
  ].map(Number);
  const isWhole = [commandsPerSecond, p50Us, p99Us].every(Number.isFinite);
  return isWhole ? ({ commandsPerSecond, p50Us, p99Us } as ComparisonStats) : undefined;
}

/** What it says beside that is for whoever watches. */
function outputOf(file: string, args: readonly string[]): Promise<string> {
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'inherit'] });
  const parts: Buffer[] = [];
  child.stdout.on('data', (part: Buffer) => parts.push(part));
  return new Promise((resolve, reject) => {
    child.on('error', (cause) => reject(new Error(`${file} cannot be started`, { cause })));
    child.on('close', (code, signal) => {
      if (code === 0) resolve(Buffer.concat(parts).toString());
      else reject(new Error(`${file} ended with ${signal ?? `code ${code}`}`));
    });
  });
}
