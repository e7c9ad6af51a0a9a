/**
 * `npm run check -- install [names…]`: installs RSL in empty projects outside the checkout, with
 * the commands of the README and of docs/guide/installing.md, and runs the README's example.
 */
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { withoutSlowWarnings } from '../packages/quick-start-programs.ts';
import { npmNameOf, smallPackages, root, run, withTempDir } from '../packages/tarballs.ts';
import { killServers } from '../publishing/rehearsal/processes.ts';
import { TutorialApp } from '../publishing/rehearsal/tutorial-app.ts';

/** Only ends an install that hangs. */
const timeout = 1_800_000;
const guide = 'docs/guide/installing.md';

const checks: Readonly<Record<string, (parent: string) => Promise<void> | void>> = {
  async npm(parent) {
    const clone = commitCheckout(parent, 'a clone');
    install(findBlock('README.md', 'sh', 'npm install'), clone);
    const project = join(parent, 'bank');
    checkExample(project);
    await checkTutorial(new TutorialApp('npm', parent, 'bank'));
    install('npm ci --allow-git=all', project);
    checkExample(project);
  },
  pnpm: (parent) => checkGuide('pnpm add', parent, commitCheckout(parent, 'clone')),
  tarballs: (parent) => checkGuide('npm run tarballs', parent, root),
};

const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(checks);
for (const name of names) {
  const check = checks[name];
  assert.ok(check !== undefined, `the names are ${Object.keys(checks).join(', ')}`);
  if (name === 'pnpm' && !isPnpmSigned()) {
    console.log('--- SKIPPED the install with pnpm, because the registry serves no signatures');
    continue;
  }
  await withTempDir('install', check);
  console.log(`--- ${Math.round(process.uptime())} s: the install with ${name} works`);
}

/** To build a git dependency, pnpm fetches the version that it pins, and demands its signature. */
function isPnpmSigned(): boolean {
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    packageManager: string;
  };
  return run('npm', ['view', packageManager, 'dist.signatures'], root).trim() !== '';
}

function listBlocks(page: string, language: string): string[] {
  const pattern = new RegExp(`^\`\`\`${language}\\n([^]*?)^\`\`\`$`, 'gm');
  return [...readFileSync(join(root, page), 'utf8').matchAll(pattern)].map(([, code = '']) => code);
}

function findBlock(page: string, language: string, text: string): string {
  const block = listBlocks(page, language).find((code) => code.includes(text));
  assert.ok(block !== undefined, `${page} has no block with "${text}"`);
  return block;
}

/** Returns a new repository, whose one commit has the checkout's files, even uncommitted ones. */
function commitCheckout(parent: string, name: string): string {
  const clone = join(parent, name);
  run('git', ['init', '--quiet', clone], parent);
  const author = ['-c', 'user.name=Check', '-c', 'user.email=check@example.com'];
  const options = [`--git-dir=${clone}/.git`, `--work-tree=${root}`, ...author];
  run('git', [...options, 'add', '--all'], root);
  run('git', [...options, 'commit', '--quiet', '--no-gpg-sign', '--message=Check'], root);
  return clone;
}

/** Runs shell commands without this checkout's tools, which a user lacks. */
function install(commands: string, cwd: string, clone = ''): void {
  const folders = (process.env['PATH'] ?? '').split(':');
  const PATH = folders.filter((folder) => !folder.startsWith(root)).join(':');
  const env = { ...process.env, PATH, CLONE: clone };
  execFileSync('sh', ['-ec', commands], { cwd, env, stdio: 'inherit', timeout });
}

function checkGuide(command: string, parent: string, clone: string): void {
  const project = join(parent, 'project');
  mkdirSync(project);
  writeFileSync(join(project, 'package.json'), '{}');
  install(findBlock(guide, 'sh', command), project, clone);
  checkExample(project);
}

function checkExample(project: string): void {
  for (const name of ['bank.mjs', 'main.mjs'])
    writeFileSync(join(project, name), findBlock('README.md', 'js', `// ${name}:`));
  const [expected] = listBlocks('README.md', 'text');
  assert.equal(outputOf('node main.mjs', project), expected);
  assert.equal(outputOf('node -C development main.mjs', project), expected);
  // Without `--no`, npx would look for a missing command in the registry.
  outputOf('npx --no --loglevel=error -- rsl certs --members 1=127.0.0.1:7001', project);
  assert.ok(existsSync(join(project, 'certs/ca.crt')));
  rmSync(join(project, 'certs'), { recursive: true });
}

async function checkTutorial(app: TutorialApp): Promise<void> {
  try {
    await app.create([]);
    await app.checkFailover();
  } finally {
    await killServers();
  }
  const imports = smallPackages.map((name) => `import '${npmNameOf(name)}';\n`);
  writeFileSync(join(app.folder, 'imports.ts'), imports.join(''));
  await app.sh('npx tsc && npx tsx imports.ts && npx tsx stock.test.ts');
}

/** The command must succeed without a warning, except those that a busy machine causes. */
function outputOf(command: string, cwd: string): string {
  const options = { cwd, shell: true, encoding: 'utf8', timeout } as const;
  const { status, stderr, stdout } = spawnSync(command, options);
  const warnings = withoutSlowWarnings(stderr);
  assert.deepEqual({ command, status, warnings }, { command, status: 0, warnings: '' });
  return stdout;
}
