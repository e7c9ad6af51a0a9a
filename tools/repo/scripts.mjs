/**
 * The steps of each npm script. A step with a `setup` title is preparation and prints only its
 * progress. Any other step writes directly to the terminal.
 */

export class UsageError extends Error {}

const loader = ['--import', './tools/repo/build/run-sources.mjs'];
const exec = (...command) => ({ command });
const node = (...args) => exec('node', ...args);
/** Runs a TypeScript file in which package names resolve to sources, with contracts. */
const onSources = (...args) => node('--conditions=@rsl/source', ...loader, ...args);
/** Runs a TypeScript file in which package names resolve to the production build. */
const onBuild = (...args) => node(...loader, ...args);

const turbo = (...args) => ['turbo', 'run', ...args, '--output-logs=errors-only'];
const buildAll = { setup: 'Building all packages', command: turbo('build') };
/** Builds everything needed to run the packages. */
export const buildCode = {
  setup: 'Building all packages, without type declarations',
  command: turbo('build:production', 'build:development', 'build:native'),
};
const buildServer = {
  setup: 'Building rsl-server',
  command: turbo('build:production', '--filter=@rsl/server...'),
  env: { RSL_KEEP_DEAD_CODE: '1' },
};

const stripTypesForGuests = node('tools/repo/build/warm-cache.mjs', 'tools/e2e', 'tools/cluster');

/** `npm run check -- <name>`: each check's description and steps. */
const checks = {
  packages: {
    description: 'the tarballs are complete, and production builds contain no contracts',
    steps: () => [
      buildAll,
      node('tools/repo/packages/no-contracts.mjs'),
      onBuild('tools/repo/publishing/check-packages.ts'),
    ],
  },
  publishing: {
    description: 'packages published to a local registry can be installed, run and upgraded',
    steps: () => [buildAll, onBuild('tools/repo/publishing/rehearsal/main.ts')],
  },
  install: {
    description: "the README's example runs after an install from git or tarballs; takes names",
    steps: (args) => [onBuild('tools/repo/git-install/check.ts', ...args)],
  },
  runtimes: {
    description: 'the quick start runs on Node, Bun and Deno',
    steps: (args) => [buildCode, onBuild('tools/repo/runtimes/main.ts', ...args)],
  },
  examples: {
    description: 'the examples compile and run against packed tarballs',
    steps: (args) => [buildAll, onBuild('tools/repo/packages/examples.ts', ...args)],
  },
  'old-programs': {
    description: 'the README, tutorial and examples of released commits still run; takes paths',
    steps: (args) => [buildAll, onSources('tools/repo/old-programs/main.ts', ...args)],
  },
  recipes: {
    description:
      'the packages work with Jest, NestJS, bundlers and other tools; takes recipe names',
    steps: (args) => [buildAll, onBuild('tools/repo/recipes/main.ts', ...args)],
  },
  'code-blocks': {
    description: 'the code in the documents compiles and runs; takes the pages to check',
    steps: (args) => [
      {
        setup: 'Building all packages for production',
        command: turbo('build:production', 'build:native'),
      },
      onSources('tools/docs/code-blocks/main.ts', ...args),
    ],
  },
  docs: {
    description: 'the site builds, every export is documented, and links, search and diagrams work',
    steps: (args) => [onSources('tools/docs/site/main.ts', '--check', ...args)],
  },
  contracts: {
    description: 'the tests reach every contract',
    steps: (args) => [onSources('tools/repo/contracts/main.ts', ...args)],
  },
  api: {
    description: 'the API of each library matches its api-report.txt; --write updates the reports',
    steps: (args) => [buildAll, onBuild('tools/repo/api-reports/main.ts', ...args)],
  },
  coverage: {
    description: 'its own tests cover 95% of core/src/paxos; --simulation reports on the simulator',
    steps: (args) => [buildCode, node('tools/repo/coverage/main.mjs', ...args)],
  },
  'nvm-model': {
    description: 'the NVM log survives a crash at every point of a model of persistent memory',
    steps: (args) => [onSources('packages/log-nvm/test/crash-model/main.ts', ...args)],
  },
  'nvm-device': {
    description: 'the conformance suite and the benchmark run on persistent memory; takes a folder',
    steps: checkNvmDevice,
  },
};

function checkNvmDevice([folder, ...benchArgs]) {
  if (folder === undefined || folder.startsWith('-'))
    throw new UsageError('usage: npm run check -- nvm-device FOLDER [options of rsl-bench]');
  const suite = exec('vitest', 'run', 'packages/log-nvm/test/integration/conformance.test.ts');
  const env = { RSL_TIER: 'integration', RSL_REQUIRE_ALL: '1', RSL_NVM_DIRECTORY: folder };
  return [buildCode, { ...suite, env }, bench(['--log', `nvm:${folder}`, ...benchArgs]).at(-1)];
}

function check([name = '', ...args]) {
  if (Object.hasOwn(checks, name)) return checks[name].steps(args);
  const list = Object.entries(checks).map(
    ([checkName, { description }]) => `  ${checkName.padEnd(12)} ${description}`,
  );
  const unknown = name === '' || name === '--help' ? [] : [`There is no check named "${name}".`];
  throw new UsageError([...unknown, 'usage: npm run check -- <name>', ...list].join('\n'));
}

function test(args) {
  const vitest = exec('vitest', 'run', ...args.filter((arg) => arg !== '--integration'));
  if (args.includes('--integration')) {
    return [buildCode, { ...vitest, env: { RSL_TIER: 'integration' } }];
  }
  return (process.env.RSL_BUILD ?? 'source') === 'source' ? [vitest] : [buildCode, vitest];
}

/**
 * Checks the packages as one program, because each would check the sources of its dependencies
 * again. Most other projects see the DOM's types, which the packages must not. Arguments name the
 * projects to check instead, such as `packages/core`.
 */
function typecheck(args) {
  const others = ['apps/bench', 'packages/admin/dashboard', 'tools', 'tools/docs'];
  const projects = args.length > 0 ? args : ['tsconfig.packages.json', ...others];
  return projects.map((project) => node('node_modules/typescript7/bin/tsc', '-p', project));
}

function bench(args) {
  // The message benchmark needs the test fakes of transport-rdma, which are not published.
  if (args[0] === 'messages') {
    const program = 'packages/transport-rdma/test/message-cost/messages.ts';
    return [buildCode, onBuild(program, ...args.slice(1))];
  }
  const scenario = node('apps/bench/dist/production/scenarios/main.js', ...args);
  if (args[0] !== 'compare' && !args.includes('--postgresql')) return [buildCode, scenario];
  const folder = 'dist/databases';
  const { command } = onSources('tools/repo/runtimes/link-databases.ts', folder);
  const PATH = `${folder}/postgresql/bin:${folder}/etcd/bin:${process.env.PATH}`;
  const install = { setup: 'Installing PostgreSQL and etcd', command };
  return [buildCode, install, { ...scenario, env: { PATH } }];
}

function stryker(args) {
  const config = `tools/stryker/${args.includes('--sample') ? 'sample' : 'stryker'}.config.mjs`;
  const otherArgs = args.filter((arg) => arg !== '--sample');
  return [exec('tools/stryker/node_modules/.bin/stryker', 'run', config, ...otherArgs)];
}

function publishPackages(args) {
  // In `npm run publish-packages --dry-run`, which lacks the `--`, npm takes the flag for itself.
  const dryRun = process.env.npm_config_dry_run === 'true' ? ['--dry-run'] : [];
  return [onSources('tools/repo/publishing/main.ts', ...dryRun, ...args)];
}

const libraries = './packages/*';
/** An install from a git URL. It builds no addons, because users may have no compiler. */
const gitInstall = () => [
  {
    setup: 'Building the libraries of RSL',
    command: turbo('build:production', 'build:development', 'build:types', `--filter=${libraries}`),
  },
  onBuild('tools/repo/git-install/main.ts'),
];

const scripts = {
  start: (args) => [buildServer, node('tools/cluster/main.mjs', ...args)],
  build: (args) => [exec(...turbo('build', ...args))],
  test,
  'test:nightly': (args) => [exec('bash', '.ci/nightly', ...args)],
  'test:publishing': (args) => [exec('bash', '.ci/publishing', ...args)],
  typecheck,
  lint: (args) => [exec('oxlint', '--type-aware', '--deny-warnings', ...args)],
  format: (args) => [exec('biome', 'format', '--write', ...args)],
  check,
  docs: (args) => [onSources('tools/docs/site/main.ts', ...args)],
  e2e: (args) => [buildCode, stripTypesForGuests, onBuild('tools/e2e/main.ts', ...args)],
  simulate: (args) => [
    ...(args.some((arg) => arg.startsWith('--build')) ? [buildCode] : []),
    onSources(`tools/simulate/${args.includes('--past-bugs') ? 'past-bugs/' : ''}main.ts`, ...args),
  ],
  explore: (args) => [onSources('tools/explorer/main.ts', ...args)],
  mutants: (args) => [onSources('tools/mutants/main.ts', ...args)],
  stryker,
  fuzz: (args) =>
    args[0] === 'conversations'
      ? [buildCode, onBuild('tools/fuzz/conversations/main.ts', ...args.slice(1))]
      : [onSources('tools/fuzz/main.ts', ...args)],
  bench,
  fixtures: (args) => [onSources('tools/formats/main.ts', ...args)],
  tarballs: () => [buildAll, onBuild('tools/repo/publishing/write-tarballs.ts')],
  changeset: (args) => [exec('changeset', ...args)],
  // npm would run a script named `publish` as a hook of `npm publish`.
  'publish-packages': publishPackages,
  // To build a git dependency, npm runs the first of these, and pnpm the second.
  prepare: gitInstall,
  prepack: gitInstall,
};

/** The other scripts rely on signals, shell scripts or Unix programs. */
const scriptsForWindows = [
  'start',
  'build',
  'tarballs',
  'typecheck',
  'lint',
  'format',
  'simulate',
  'explore',
  'changeset',
  'prepare',
  'prepack',
];

/** Returns pnpm's selectors for the workspace packages whose dependencies a script needs. */
export function installFilterFor(script) {
  if (script === 'start') return ['@rsl/demo...'];
  if (scripts[script] === gitInstall) return [libraries, '@rsl/git-install'];
  return ['stryker', 'fuzz'].filter((tool) => tool !== script).map((tool) => `!@rsl/${tool}`);
}

/**
 * Returns the steps of a script. Throws a UsageError if the script or check does not exist, or
 * cannot run on `platform`.
 */
export function stepsFor(script, args, platform = process.platform) {
  if (!Object.hasOwn(scripts, script)) {
    throw new UsageError(`usage: npm run ${Object.keys(scripts).join(' | ')}`);
  }
  if (platform === 'win32' && !scriptsForWindows.includes(script)) {
    throw new UsageError(
      `On Windows, "npm run ${script}" needs WSL. Install it with "wsl --install",\n` +
        'clone the repository inside WSL, and run the command there.\n' +
        `These scripts work without WSL: ${scriptsForWindows.join(', ')}.`,
    );
  }
  return scripts[script](args);
}
