/** Checks a shell block's syntax, and the names of this project's commands and options in it. */
import { spawnSync } from 'node:child_process';
import { dirname } from 'node:path';
import { createProgram as createBench } from '@rsl/bench/src/program.ts';
import { addScenarios } from '@rsl/bench/src/scenarios/subcommands.ts';
import { createProgram as createServer } from '@rsl/server/src/cli/program.ts';
import type { Command } from 'commander';
import { addOperatorCommands, createBaseProgram } from 'rsl/src/index.ts';
import { parse } from 'shell-quote';
import { allFiles, read } from '../../repo/conventions/source-files.ts';
import { stepsFor } from '../../repo/scripts.mjs';
import type { Block } from './blocks.ts';

// The programs are only inspected, so they need no actions.
const [server, bench] = [createServer({} as never), createBench({} as never)];
const benchWithScenarios = createBench({} as never);
addScenarios(benchWithScenarios, async () => {});
const programs = new Map([
  ['rsl', addOperatorCommands(createBaseProgram('rsl'))],
  ['rsl-server', server],
  ['@rsl/server', server],
  ['rsl-bench', bench],
  ['@rsl/bench', bench],
]);

/** Throws at the first problem. */
export function checkShell({ code, page }: Block): void {
  const { status, stderr } = spawnSync('bash', ['-n'], { input: code, encoding: 'utf8' });
  if (status !== 0) throw new Error(stderr);
  for (const words of splitCommands(code)) {
    const start = words.findIndex((word) => !/^(npx$|time$|sudo$|exec$|do$|-|\w+=)/.test(word));
    const [name = '', ...args] = words.slice(start);
    const program = programs.get(name);
    if (program !== undefined) checkArguments(program, args);
    else if (name === 'npm' && args[0] === 'run') checkScript(page, args.slice(1));
    else if (name === 'npm' && args[0] === 'start') checkScript(page, args);
  }
}

function splitCommands(code: string): string[][] {
  const lines = code.replaceAll('\\\n', ' ').split('\n');
  return lines.flatMap((line) => {
    const commands: string[][] = [[]];
    for (const token of parse(line, (name) => `$${name}`)) {
      if (typeof token === 'string') commands.at(-1)?.push(token);
      else if ('pattern' in token) commands.at(-1)?.push(token.pattern);
      else commands.push([]);
    }
    return commands;
  });
}

function checkArguments(command: Command, [word, ...rest]: readonly string[]): void {
  if (word === undefined || word === '--help') return;
  const subcommand = command.commands.find((candidate) => candidate.name() === word);
  if (subcommand !== undefined) return checkArguments(subcommand, rest);
  // Commander has no public accessor for the default subcommand.
  const defaultName = Reflect.get(command, '_defaultCommandName') as string | null;
  if (defaultName !== null) return checkArguments(command, [defaultName, word, ...rest]);
  if (word.startsWith('-')) {
    const [flag, value] = word.split('=');
    const option = [command, command.parent, command.parent?.parent]
      .flatMap((owner) => owner?.options ?? [])
      .find(({ long, short }) => flag === long || flag === short);
    if (option === undefined) throw new Error(`"${command.name()}" has no option ${flag}`);
    if (option.variadic) {
      const end = rest.findIndex((next) => next.startsWith('-'));
      return checkArguments(command, end < 0 ? [] : rest.slice(end));
    }
    const hasValue = option.required || (option.optional && !rest[0]?.startsWith('-'));
    return checkArguments(command, hasValue && value === undefined ? rest.slice(1) : rest);
  }
  if (word !== '…' && command.registeredArguments.length === 0) {
    throw new Error(`"${command.name()}" has no command or argument "${word}"`);
  }
  checkArguments(command, rest);
}

function checkScript(page: string, [script = '', ...words]: readonly string[]): void {
  const manifest = `${/^examples\/[^/]+\//.exec(page)?.[0] ?? ''}package.json`;
  const { scripts } = JSON.parse(read(manifest)) as { scripts: object };
  if (!Object.hasOwn(scripts, script)) throw new Error(`${manifest} has no script "${script}"`);
  if (manifest !== 'package.json') return;

  const args = words.filter((word) => word !== '--');
  const { command = [] } = stepsFor(script, args).at(-1) ?? {};
  const entry = command.find((word) => /^(apps|packages|tools)\/.*\.(ts|m?js)$/.test(word));
  if (entry === undefined) return;
  if (entry.startsWith('apps/bench/')) return checkArguments(benchWithScenarios, args);
  // A tool parses its arguments as it loads, so the names are looked up in its source instead.
  const source = allFiles(dirname(entry)).map(read).join('\n');
  const names = args
    .filter((arg, i) => arg.startsWith('--') || (script === 'e2e' && i === 0))
    .filter((arg) => command.includes(arg)); // The script itself has understood the others.
  for (const name of names) {
    const key = name.replace(/^--|=.*/g, '');
    if (new RegExp(`[ ']${key}'?:|'--${key}'`).test(source)) continue;
    if (script !== 'start') throw new Error(`"npm run ${script}" does not accept ${name}`);
    checkArguments(server, ['start', name]);
  }
}
