import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { sharedKey } from '../test-peer.ts';
import { SequencedPeer } from '../sequenced-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

const rounds = 2;
const framesEach = 200;
const run = promisify(execFile);

/** In the middle of traffic the device is removed, and another one gets its address. */
export async function testDeviceRemoval(device: Device): Promise<string> {
  const options = { listen: `${device.host}:0`, sharedKey };
  const one = await SequencedPeer.open(1, options);
  const two = await SequencedPeer.open(2, options);
  const areUp = (): boolean => one.isConnectedTo(2) && two.isConnectedTo(1);
  one.peer.addPeer(2, two.peer.transport.address);
  await until('both are up', areUp);
  for (let round = 1; round <= rounds; round += 1) {
    one.send(2, framesEach);
    two.send(1, framesEach);
    // This driver cannot take a device from a process: the command ends once librdmacm has closed
    // it, which it does when it sees another one.
    const removed = run('rdma', ['link', 'delete', device.name]);
    await until('both are down', () => !one.isConnectedTo(2) && !two.isConnectedTo(1));
    await addDevice(device.host, round);
    await until('both are up again', areUp);
    await removed;
    one.send(2, 1);
    two.send(1, 1);
    await until('frames go on', () => one.hasReceivedLastFrom(two) && two.hasReceivedLastFrom(one));
  }
  one.assertReceivedInOrder();
  two.assertReceivedInOrder();
  const why = one.peer.lastDownReason(2);
  await Promise.all([one.peer.close(), two.peer.close()]);
  const arrived = `${one.received.length + two.received.length} of ${one.sentCount + two.sentCount}`;
  return `${rounds} times: ${why}; up again on the next; ${arrived} frames, each once and in order`;
}

/** On an interface of its own, as soft-roce.sh has made the first one. */
async function addDevice(host: string, number: number): Promise<void> {
  const name = `rd${number}`;
  await run('ip', ['address', 'delete', `${host}/24`, 'dev', `rd${number - 1}`]);
  await run('ip', ['link', 'add', name, 'type', 'dummy']);
  await run('ip', ['link', 'set', name, 'mtu', '4200', 'up']);
  await run('ip', ['address', 'add', `${host}/24`, 'dev', name]);
  await run('rdma', ['link', 'add', `rxe${number}`, 'type', 'rxe', 'netdev', name]);
}
