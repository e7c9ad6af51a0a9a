/** Runs the failover scenario with three replicas on the device. */
import { runFailoverScenario, ThreeReplicas } from '../three-replicas.ts';
import type { Device } from './device.ts';

export async function testReplicas({ host }: Device): Promise<string> {
  const steps: string[] = [];
  const replicas = new ThreeReplicas(host, 7_100, { sharedKey: 'known to all members' });
  await runFailoverScenario(replicas, (step) => void steps.push(step));
  return steps.join('; ');
}
