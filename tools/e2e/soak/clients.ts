/**
 * The process that runs all clients of the soak test. Its argument is the JSON of `LoadOptions`.
 * The parent sends it the members' ports, which it answers with the counts of its activities. On
 * `stop`, it runs its final checks and exits. It exits with code 1 as soon as a check fails.
 */
import { Load, type LoadOptions, type Ports } from './load.ts';
import { startMachineLoad } from './machine-load.ts';
import { startRedisLoad } from './redis-load.ts';

const load = new Load(JSON.parse(process.argv[2] as string) as LoadOptions);
const finalChecks = [startMachineLoad(load), startRedisLoad(load)];

async function stop(): Promise<void> {
  await load.stop();
  await Promise.all(finalChecks.map((check) => check()));
  process.exit(0);
}

process.on('message', (message: Ports | 'stop') => {
  if (message === 'stop') {
    void stop();
    return;
  }
  load.ports = message;
  process.send?.(load.counts);
});
process.send?.(load.counts);
