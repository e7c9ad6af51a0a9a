import { beforeEach, expect, test } from 'vitest';
import type { RdmaOptions } from '../src/index.ts';
import { type FakeDevice, fakeDevice, fakeVerbs } from './fake-verbs.ts';
import { Member, sharedKey } from './member.ts';
import { Talker } from './talker.ts';
import { until } from './until.ts';

let device: FakeDevice;
let options: RdmaOptions;
const opened: Member[] = [];

// Not beforeAll: that would compile even on a machine where these tests are skipped.
beforeEach(() => {
  device ??= fakeDevice();
  const libraryFolder = fakeVerbs();
  options = { listen: '127.0.0.1:0', sharedKey, libraryFolder, reconnectDelayMsMin: 5 };
  return async () => {
    await Promise.all(opened.splice(0).map((member) => member.close()));
    device.giveBack();
  };
});

async function talkers(): Promise<readonly [Talker, Talker]> {
  const one = await Talker.open(1, options);
  const two = await Talker.open(2, options);
  opened.push(one.member, two.member);
  one.member.knows(2, two.member.transport.address);
  two.member.knows(1, one.member.transport.address);
  await until('both are up', () => one.isUpWith(2) && two.isUpWith(1));
  return [one, two];
}

test('peers of a device that was removed go down once, and are back with it', async () => {
  const [one, two] = await talkers();
  for (const round of [1, 2, 3]) {
    one.say(2, 200);
    two.say(1, 200);
    device.remove();
    await until('both are down', () => !one.isUpWith(2) && !two.isUpWith(1));
    expect(one.member.whyDown(2)).toMatch(/the device was removed/);
    await until('it is looked for', () => one.member.says('there is no RDMA device yet'));
    device.giveBack();
    await until('both are up again', () => one.isUpWith(2) && two.isUpWith(1));
    one.say(2, 200);
    two.say(1, 200);
    await until('frames go on', () => one.hasHeardLastOf(two) && two.hasHeardLastOf(one));
    for (const talker of [one, two]) {
      const { member } = talker;
      expect(member.cameUp.length, 'up once for each time').toBe(round + 1);
      expect(member.wentDown.length, 'down once for each time').toBe(round);
      talker.heardInOrder();
      expect(member.count('deviceRemovals')).toBe(round);
      expect(member.count('deviceReturns')).toBe(round);
    }
  }
});

test('what was counted stays counted when the device has changed', async () => {
  const [one, two] = await talkers();
  const before = one.member.count('messagesOut');
  device.remove();
  await until('both are down', () => !one.isUpWith(2) && !two.isUpWith(1));
  expect(one.member.count('messagesOut')).toBeGreaterThanOrEqual(before);
  device.giveBack();
  await until('both are up again', () => one.isUpWith(2) && two.isUpWith(1));
  expect(one.member.count('messagesOut')).toBeGreaterThan(before);
});

test('whoever dials while there is none comes up when there is one', async () => {
  const one = await Member.open(1, options);
  const two = await Member.open(2, options);
  opened.push(one, two);
  device.remove();
  await until('it is known', () => one.count('deviceRemovals') === 1);
  one.knows(2, two.transport.address);
  await until('a dial has failed', () => one.says('could not connect'));
  expect(one.lines.map(({ fields }) => fields['why'])).toContain('there is no RDMA device');
  device.giveBack();
  await until('both are up', () => one.up.has(2) && two.up.has(1));
});

test('it may be removed while a transport closes, or closed while there is none', async () => {
  const [one, two] = await talkers();
  one.say(2, 200);
  const closing = one.member.close();
  device.remove();
  await closing;
  await until('the other one is down', () => !two.isUpWith(1));
  await two.member.close();
});
