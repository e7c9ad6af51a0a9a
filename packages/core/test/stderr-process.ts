/** An application that logs a warning to stderr in the way that its argument names, and exits. */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { stderrLogger } from '../src/ports/stderr-logger.ts';

if (process.argv[2] === 'blocking') {
  // Programs do this so that `process.exit` does not cut their output short.
  const handle = Reflect.get(process.stderr, '_handle') as { setBlocking(value: boolean): void };
  const flags = (): unknown => /flags.*/.exec(readFileSync('/proc/self/fdinfo/2', 'utf8'))?.[0];
  handle.setBlocking(true);
  const before = flags();
  stderrLogger.warn({}, 'first');
  console.log(flags() === before ? 'unchanged' : 'changed');
} else {
  const held: number[] = [];
  try {
    for (;;) held.push(openSync('/dev/null', 'r'));
  } catch {
    stderrLogger.warn({}, 'first');
  }
  for (const descriptor of held) closeSync(descriptor);
  const now = performance.now.bind(performance);
  performance.now = () => now() + 60_000;
  const children = (): string => readFileSync(`/proc/self/task/${process.pid}/children`, 'utf8');
  const before = children();
  stderrLogger.warn({}, 'second');
  console.log(children() === before ? 'no helper' : 'helper');
}
