/** Tests the alarm about members whose time zones or locales differ. */
import { Cluster } from '@rsl/fixtures/core/cluster.ts';
import { expect, test, vi } from 'vitest';

const inZone = (zone: string) => (): void => void vi.stubEnv('TZ', zone);
const inLocale = (locale: string) => (): void => {
  const options = { ...new Intl.DateTimeFormat().resolvedOptions(), locale };
  vi.spyOn(Intl.DateTimeFormat.prototype, 'resolvedOptions').mockReturnValue(options);
};

test.each([
  ['time zone Europe/Berlin', inZone('Europe/Berlin')],
  ['time zone GMT-0300', inZone('XYZ+3')],
  ['locale tr-TR', inLocale('tr-TR')],
])('an alarm names a member with the %s, until it is corrected', async (setting, change) => {
  vi.stubEnv('TZ', 'UTC');
  const cluster = await new Cluster().createGroup();
  const alarmsOf = (id: number) => cluster.replica(id).status().alarms;
  await cluster.stop(3);
  change();
  await cluster.start(3);
  const message = expect.stringMatching(
    `member 3 has .*${setting}.*but .* has (time zone UTC|locale en).* wait`,
  );
  await expect.poll(() => alarmsOf(1)).toEqual([{ kind: 'locales-differ', member: 3, message }]);
  await expect.poll(() => alarmsOf(3).map(({ member }) => member)).toEqual([1, 2]);

  await cluster.stop(3);
  vi.restoreAllMocks();
  vi.stubEnv('TZ', 'Etc/GMT');
  await cluster.start(3);
  await expect.poll(() => cluster.ids.flatMap(alarmsOf)).toEqual([]);
});
