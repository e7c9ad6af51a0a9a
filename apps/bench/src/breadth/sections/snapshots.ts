/** Saving, loading and transferring a state in memory, and the commands of `rsl` for backups. */
import { join } from 'node:path';
import { restoreBackup } from '@rsl/node';
import { countRowsOf } from '../backups.ts';
import { table } from '../machines/table.ts';
import { fill, findMembers, patient, start, startWithClient } from '../nodes.ts';
import { PlainSnapshot } from '../plain-snapshot.ts';
import { quote, rsl, script } from '../programs.ts';
import { formatCount, type Section } from '../section.ts';
import { type Meter, once, prepared, repeat, repeatSync } from '../timing.ts';

export async function run(section: Section): Promise<void> {
  const size = section.scaled(30_000);
  const rows = `${formatCount(size)} nested rows`;
  const plain = new PlainSnapshot(section.newPath(), size);
  const [dataDir, backups] = [section.newPath(), section.newPath()];
  const { address, close, node } = await startWithClient(section, table, { dataDir });
  await fill(node.commands.fill, size);
  // Without a new slot, a node would keep its last snapshot.
  const save = () => node.commands.add(1, patient).then(() => node.snapshots.saveNow());
  await section.measure(`save ${rows} (floor: v8.serialize)`, {
    rsl: repeat(save, { observe: ({ location }) => countRowsOf(location as string) }),
    floor: repeatSync(() => plain.save()),
    expected: size,
  });
  const { location } = await node.backup(backups, patient);
  await section.measure('rsl status (floor: an empty process)', {
    rsl: rsl(section, ['status', `--address=${address}`], (stdout) => stdout.includes('healthy')),
    floor: script(section, '0'),
    expected: true,
  });
  const to = section.newPath();
  await section.measure(`rsl backup of ${rows}, without the node (floor: an empty process)`, {
    rsl: rsl(section, ['backup', `--address=${address}`, `--to=${to}`], () => countRowsOf(to)),
    floor: script(section, '0'),
    expected: size,
  });
  await close();
  await measureOfflineTools(section, { backups, location, plain, rows, size });

  const restart = async () => {
    const restarted = await start(section, table, { dataDir });
    return { restarted, size: await restarted.queries.size(undefined, patient) };
  };
  await section.measure(`restart from a snapshot of ${rows} (floor: v8.deserialize)`, {
    rsl: once(restart, (result) => result.restarted.close().then(() => result.size)),
    floor: repeatSync(() => plain.load().rows.size),
  });
  await section.measure(`state transfer of ${rows} (floor: v8.serialize and deserialize)`, {
    rsl: prepared(() => prepareTransfer(section, location)),
    floor: repeatSync(() => (plain.save(), plain.load().rows.size)),
  });
}

interface Backup {
  /** The directory, and the one file in it. */
  readonly backups: string;
  readonly location: string;
  readonly plain: PlainSnapshot;
  readonly rows: string;
  readonly size: number;
}

async function measureOfflineTools(section: Section, backup: Backup): Promise<void> {
  const { backups, location, plain, rows, size } = backup;
  const data = section.newPath();
  const countRestored = () => countRowsOf(join(data, 'snapshots'));
  await section.measure(`rsl restore of ${rows} (floor: a process that copies the file)`, {
    rsl: rsl(section, ['restore', backups, `--data=${data}`], countRestored),
    floor: script(section, `fs.copyFileSync(${quote(location)}, ${quote(section.newPath())})`),
    expected: size,
  });
  const load = `v8.deserialize(fs.readFileSync(${quote(plain.file)}))`;
  const verifyArgs = ['inspect', 'snapshots', backups, '--verify', '--json'];
  await section.measure(`rsl inspect --verify of ${rows} (floor: a process with v8.deserialize)`, {
    rsl: rsl(section, verifyArgs, (stdout) => stdout.includes('"verified":true')),
    floor: script(section, load),
    expected: true,
  });
  await section.measure(`rsl export of ${rows} (floor: a process with v8.deserialize and JSON)`, {
    rsl: rsl(section, ['export', backups], (stdout) => stdout.match(/"customer number/g)?.length),
    floor: script(section, `console.log(JSON.stringify([...${load}.rows]))`),
    expected: size,
  });
}

/** Starts a group of one from `backup`. The meter adds a member, until that answers a query. */
async function prepareTransfer(section: Section, backup: string): Promise<Meter> {
  const { 1: firstAddress = '', 2: secondAddress = '' } = await findMembers(2);
  const [members, added] = [{ 1: firstAddress }, { 2: secondAddress }];
  const dataDir = section.newPath();
  await restoreBackup({ backup, dataDir });
  const first = await start(section, table, { id: 1, members, dataDir });
  first.snapshots.resumeSaving(); // A new member needs a snapshot.
  await first.createGroup(patient);
  await first.commands.add(1, patient);
  const second = await start(section, table, { id: 2, members: { ...members, ...added } });
  return once(async () => {
    await first.members.add(added, { role: 'observer', ...patient });
    return second.queries.size(undefined, patient);
  });
}
