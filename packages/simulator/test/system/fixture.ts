/** Two simulated hosts, for the tests of simulated system calls. */
import { SeededRandom } from '@rsl/testing';
import { Host } from '../../src/system/host.ts';
import { SimNetwork } from '../../src/system/network.ts';
import { withSimulatedSystem } from '../../src/system/system-calls.ts';
import { SimWorld } from '../../src/system/world.ts';

export function createHosts(seed = 1) {
  const random = new SeededRandom(seed);
  const world = new SimWorld();
  const network = new SimNetwork(world, random.fork('network'));
  const host = new Host(network, '10.0.0.1', random.fork('host'));
  const otherHost = new Host(network, '10.0.0.2', random.fork('other host'));

  /** Runs the simulation until `work` has settled, for at most a simulated hour. */
  const finish = <T>(work: Promise<T>): Promise<T> =>
    withSimulatedSystem(async () => {
      let isSettled = false;
      const settle = (): void => {
        isSettled = true;
        world.stop();
      };
      work.then(settle, settle);
      await world.run(world.nowMs + 3_600_000);
      if (!isSettled) throw new Error('the simulated work did not end');
      return work;
    });

  /** Runs `work` in a new process on the first host. */
  const run = <T>(work: () => T | Promise<T>): Promise<T> => finish(host.spawn().call(work));

  return { world, network, host, otherHost, finish, run };
}
