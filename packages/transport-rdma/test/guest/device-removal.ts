/** Tests replacing the device under running transports. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { sharedKey } from '../test-peer.ts';
import { SequencedPeer } from '../sequenced-peer.ts';
import { until } from '../until.ts';
import type { Device } from './device.ts';

const rounds = 2;
const framesPerRound = 200;
const run = promisify(execFile);

/** Removes the device during traffic, and adds a new one with the same IP address. */
export async function testDeviceRemoval(device: Device): Promise<string> {
  const options = { listen: `${device.host}:0`, sharedKey };
  const peer1 = await SequencedPeer.open(1, options);
  const peer2 = await SequencedPeer.open(2, options);
  const areUp = (): boolean => peer1.isConnectedTo(2) && peer2.isConnectedTo(1);
  peer1.peer.addPeer(2, peer2.peer.transport.address);
  await until('both peers are up', areUp);
  for (let round = 1; round <= rounds; round += 1) {
    peer1.send(2, framesPerRound);
    peer2.send(1, framesPerRound);
    // This driver cannot revoke a device from a process. The command blocks until librdmacm closes
    // the device, which it does only when it discovers a new one.
    const removed = run('rdma', ['link', 'delete', device.name]);
    await until('both peers are down', () => !peer1.isConnectedTo(2) && !peer2.isConnectedTo(1));
    await addDevice(device.host, round);
    await until('both peers are up again', areUp);
    await removed;
    peer1.send(2, 1);
    peer2.send(1, 1);
    await until(
      'the last frames have arrived',
      () => peer1.hasReceivedLastFrom(peer2) && peer2.hasReceivedLastFrom(peer1),
    );
  }
  peer1.assertReceivedInOrder();
  peer2.assertReceivedInOrder();
  const reason = peer1.peer.lastDownReason(2);
  await Promise.all([peer1.peer.close(), peer2.peer.close()]);
  const arrived = peer1.received.length + peer2.received.length;
  const total = peer1.sentCount + peer2.sentCount;
  const frames = `${arrived} of ${total} frames arrived, in order and without duplicates`;
  return `reconnected on a new device ${rounds} times after: ${reason}; ${frames}`;
}

/** Moves the address to a new dummy interface and adds a device on it, as soft-roce.sh does. */
async function addDevice(host: string, number: number): Promise<void> {
  const name = `rd${number}`;
  await run('ip', ['address', 'delete', `${host}/24`, 'dev', `rd${number - 1}`]);
  await run('ip', ['link', 'add', name, 'type', 'dummy']);
  await run('ip', ['link', 'set', name, 'mtu', '4200', 'up']);
  await run('ip', ['address', 'add', `${host}/24`, 'dev', name]);
  await run('rdma', ['link', 'add', `rxe${number}`, 'type', 'rxe', 'netdev', name]);
}
