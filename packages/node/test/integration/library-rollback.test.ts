/** Tests a node whose stored copies come from a later version of RSL or of Node. */
import fs from 'node:fs';
import { join } from 'node:path';
import { machineSource, TestApp } from '@rsl/fixtures/node/test-app.ts';
import { CopyFiles } from '@rsl/releases/src/copies/copy-files.ts';
import { type Copy, nodeMajor } from '@rsl/releases/src/copies/copy.ts';
import { expect, test } from 'vitest';

const [first, second] = [machineSource("'first'"), machineSource("'second'")];

/** Runs the first release, and then replaces its stored copy. */
async function storeCopy(app: TestApp, edit: (copy: Copy) => Partial<Copy>, source = first) {
  const { id = '' } = await app.runOnce(source);
  const copy = new CopyFiles(app.dataDir).read(id) as Copy;
  fs.rmSync(join(app.dataDir, 'releases', `${id}.json`));
  new CopyFiles(app.dataDir).save({ ...copy, ...edit(copy) });
  return copy;
}

test('runs a copy that has a check which this version does not insert', async () => {
  const app = new TestApp();
  await storeCopy(app, ({ checks, code }) => {
    const edited = {
      code: code.replace('"first"', '__rslLater()'),
      checks: checks.replace('__rslPoll:', '__rslLater:()=>"first",$&'),
    };
    for (const text of Object.values(edited)) expect(text).toContain('__rslLater');
    return edited;
  });
  expect((await app.runOnce(second)).values).toEqual(['first', 'second']);
});

test('a copy takes only those helpers from the library that its first version has', async () => {
  const head = `let count = 0;
    class Named {}
    const use = (key) => [process.env, Array.fromAsync, (count = 1), Object.assign({}, key)[key]];`;
  const copy = await storeCopy(new TestApp(), () => ({}), machineSource('argument && use()', head));
  const helpers = copy.needs.flatMap((need) => need.split('the helper ').slice(1));
  // An earlier version refuses a copy that needs another helper, so it cannot be rolled back to.
  // Put a new check into inserted-checks.ts instead, which is part of each copy.
  const firstHelpers = `__rslMeta __rslModuleMeta __rslProcess __rslOwnProcess __rslFromAsync
    __commonJS __esm pollTimeLimit refuseIfInCall builtInPrototypes builtInNames hashesSql
    caughtErrors checkCaught isCache isRestoredAfterCall isTopLevel nodeTypes`;
  expect(firstHelpers.split(/\s+/)).toEqual(expect.arrayContaining(helpers));
  const called = [...new Set(copy.code.match(/\b__rsl\w+/g))];
  expect(called).toEqual(expect.arrayContaining(['__rslPoll', '__rslAssign', '__rslFromAsync']));
  expect(called.filter((name) => !helpers.includes(name) && !copy.checks.includes(name))).toEqual(
    [],
  );
  expect(copy.checks).not.toContain('require(');
  expect(copy.needs).toContain("@rsl/node's defineMachine");
});

test.each(['the helper __rslLater', "a context's later", "@rsl/node's later"])(
  'refuses a copy that needs %s, and starts once its advice is followed',
  async (need) => {
    const app = new TestApp();
    const copy = await storeCopy(app, ({ needs }) => ({ needs: [...needs, need] }));
    const file = join(app.dataDir, 'releases', `${copy.id}.json`);
    const later = fs.readFileSync(file);
    await expect(app.start(second)).rejects.toMatchObject({
      code: 'RSL_INCOMPATIBLE',
      message: expect.stringContaining(`uses ${need}, but`),
    });
    // The later version, which has what the copy needs, deploys the other code.
    fs.rmSync(file);
    new CopyFiles(app.dataDir).save(copy);
    const node = await app.start(second);
    await node.commands.run();
    await node.snapshots.saveNow();
    await node.close();
    fs.writeFileSync(file, later);
    expect((await app.runOnce(second)).values).toEqual(['first', 'second', 'second']);
  },
);

test('refuses its own release, if a later version has found that it needs more', async () => {
  const app = new TestApp();
  await storeCopy(app, ({ needs }) => ({ needs: [...needs, "a context's later"] }));
  await expect(app.start(first)).rejects.toMatchObject({ code: 'RSL_INCOMPATIBLE' });
});

test('a copy needs the exports that it imports, and not those whose names it has', async () => {
  const needsOf = async (head: string) => {
    const source = machineSource('[argument?.connect, typeof own]', head);
    return (await storeCopy(new TestApp(), () => ({}), source)).needs;
  };
  const need = "@rsl/node's connect";
  expect(await needsOf('')).not.toContain(need);
  expect(await needsOf("import { connect as own } from '@rsl/node';")).toContain(need);
  expect(await needsOf("import * as own from '@rsl/node';")).toContain(need);
});

test.each([
  { name: 'its own release', source: first, storedUnder: nodeMajor + 2, count: 1 },
  { name: 'an earlier release', source: second, storedUnder: nodeMajor + 2, count: 1 },
  { name: 'an earlier release', source: second, storedUnder: nodeMajor - 2, count: 0 },
])('warns $count times if $name was stored under Node $storedUnder', async (row) => {
  const app = new TestApp();
  await storeCopy(app, () => ({ nodeMajor: row.storedUnder }));
  await app.runOnce(row.source);
  const warnings = app.warnings.filter((text) => text.includes('first ran under Node'));
  expect(warnings).toHaveLength(row.count);
});
