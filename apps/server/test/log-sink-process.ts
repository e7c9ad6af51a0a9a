/** A program that logs a line to stderr in the way that its argument names, and exits. */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { LogSink } from '../src/cli/log-sink.ts';

const sink = new LogSink({ destination: 2, formatNotice: String });

if (process.argv[2] === 'blocking') {
  // Programs do this so that `process.exit` does not cut their output short.
  const handle = Reflect.get(process.stderr, '_handle') as { setBlocking(value: boolean): void };
  const flags = (): unknown => /flags.*/.exec(readFileSync('/proc/self/fdinfo/2', 'utf8'))?.[0];
  handle.setBlocking(true);
  const before = flags();
  sink.write('first');
  console.log(flags() === before ? 'unchanged' : 'changed');
} else {
  const held: number[] = [];
  try {
    for (;;) held.push(openSync('/dev/null', 'r'));
  } catch {
    sink.write('first');
  }
  for (const descriptor of held) closeSync(descriptor);
  const now = performance.now.bind(performance);
  performance.now = () => now() + 60_000;
  const children = (): string => readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8');
  const before = children();
  sink.write('second');
  console.log(children() === before ? 'no helper' : 'helper');
}
