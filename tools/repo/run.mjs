/**
 * The entry point of every npm script. It needs only Node and npm: it fetches the pinned pnpm,
 * installs the locked dependencies, builds what the script needs, and runs the script.
 */
import { spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { delimiter, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { spawnArguments } from './command-line.mjs';
import { installFilterFor, stepsFor, UsageError } from './scripts.mjs';

const root = fileURLToPath(new URL('../..', import.meta.url));
const progressIntervalMs = 5_000;
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'];

// `prepare` also runs after each install in a clone, including the one below. npm sets this
// variable only when it prepares this repository as a dependency of another project.
if (process.argv[2] === 'prepare' && process.env.npm_package_resolved === undefined) process.exit();

const steps = parseCommandLine();
// This is not a copy, because only the original treats `Path` and `PATH` as one name on Windows.
const { env } = process;
const binFolders = ['.', 'tools'].map((folder) => join(root, folder, 'node_modules', '.bin'));
env.PATH = [...binFolders, await pathWithPnpm()].join(delimiter);
env.TURBO_TELEMETRY_DISABLED = '1';
// npm describes its own run in these variables, and they would mislead pnpm.
const setByNpm = /^npm_(config_(?!registry$)|package_|lifecycle_)/;
for (const name of Object.keys(env)) if (setByNpm.test(name)) delete env[name];
// CI sets this while two scripts run at once, after it has installed and built everything.
const skipsSetUp = env.RSL_SKIP_SETUP === '1';
// A script may run npm in another checkout, which needs its own set-up.
delete env.RSL_SKIP_SETUP;

const filter = installFilterFor(process.argv[2]).map((selector) => `--filter=${selector}`);
const install = ['pnpm', 'install', '--frozen-lockfile'];
// Only a full install can replace a node_modules folder that was laid out with other settings.
const isLayoutOutdated = ({ stderr, stdout }) => /ERR_PNPM_\w+_DIFF/.test(stdout + stderr);
if (!skipsSetUp) {
  await setUp('Installing dependencies', [...install, ...filter], {
    fallbackFor: (failure) => (isLayoutOutdated(failure) ? install : undefined),
  });
}
for (const { setup, command, env: extraEnv } of steps) {
  if (setup === undefined) exitOnFailure(await run(command, 'inherit', extraEnv));
  else if (!skipsSetUp) await setUp(setup, command, { extraEnv });
}

function parseCommandLine() {
  const [script = '', ...args] = process.argv.slice(2);
  try {
    return stepsFor(script, args);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    console.error(error.message);
    return process.exit(2);
  }
}

async function pathWithPnpm() {
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { stdout: version } = await run(['pnpm', '--version'], 'pipe');
  if (`pnpm@${version.trim()}` === packageManager) return env.PATH;
  const npmExec = ['npm', 'exec', '--yes', '--no-audit', `--package=${packageManager}`, '--'];
  const printPath = [...npmExec, 'node', '-p', 'process.env.PATH'];
  const output = await setUp(`Fetching ${packageManager}`, printPath);
  // A shell or a wrapper of npm may have printed other lines first.
  return output.split('\n').at(-1);
}

/**
 * Runs a setup step and returns its stdout. Progress goes to stderr, so that stdout contains only
 * the script's output. The step's own output is shown only if it fails. `fallbackFor` may return
 * another command to run after a failure.
 */
async function setUp(title, command, { extraEnv, fallbackFor = () => undefined } = {}) {
  console.error(`${title}...`);
  const startedMs = performance.now();
  const progress = setInterval(() => {
    console.error(`${title}... (${Math.round((performance.now() - startedMs) / 1_000)} s)`);
  }, progressIntervalMs);
  const result = await run(command, 'pipe', extraEnv);
  clearInterval(progress);
  const fallback = result.code === 0 ? undefined : fallbackFor(result);
  if (fallback !== undefined) return setUp(title, fallback);
  if (result.code !== 0 && !result.wasInterrupted) {
    console.error(`${result.stdout}${result.stderr}`);
    console.error(`${title} failed: "${command.join(' ')}" exited with code ${result.code}.`);
  }
  exitOnFailure(result);
  return result.stdout.trim();
}

function exitOnFailure({ code, wasInterrupted }) {
  if (code !== 0 || wasInterrupted) process.exit(code);
}

/** Waits for the command to exit, even after Ctrl-C, so that it can shut down cleanly. */
function run(command, output, extraEnv = {}) {
  const stdio = output === 'pipe' ? ['ignore', 'pipe', 'pipe'] : 'inherit';
  const options = { cwd: root, env: { ...env, ...extraEnv }, stdio };
  const child = spawn(...spawnArguments(command, options));
  const result = { stdout: '', stderr: '', wasInterrupted: false };
  child.stdout?.on('data', (bytes) => (result.stdout += bytes));
  child.stderr?.on('data', (bytes) => (result.stderr += bytes));
  const onSignal = (signal) => {
    result.wasInterrupted = true;
    // On Windows, the console has notified the child too, and `kill` would end it abruptly.
    if (process.platform === 'win32') return;
    // A terminal sends Ctrl-C to the whole process group; forwarding it would deliver it twice.
    if (signal !== 'SIGINT' || !process.stdin.isTTY) child.kill(signal);
  };
  for (const signal of signals) process.on(signal, onSignal);
  return new Promise((resolve) => {
    const finish = (code) => {
      for (const signal of signals) process.off(signal, onSignal);
      resolve({ ...result, code });
    };
    child.on('error', (error) => {
      result.stderr += `Cannot run ${command[0]}: ${error.message}`;
      if (output === 'inherit') console.error(result.stderr);
      finish(127);
    });
    child.on('close', (code, signal) => finish(code ?? 128 + constants.signals[signal]));
  });
}
