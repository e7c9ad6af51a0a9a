/** Checks every code block of the given pages, and every state machine in them. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import pMap from 'p-map';
import { parseAllDocuments } from 'yaml';
import { createPortReplacer } from '../../cluster/ports.ts';
import * as code from './blocks.ts';
import { compile } from './compile.ts';
import { checkMachines } from './machines.ts';
import { runPage } from './run.ts';
import { checkShell } from './shell.ts';

/** Takes the text of Markdown pages and of the examples' source files, by path. */
export async function checkFiles(
  files: ReadonlyMap<string, string>,
): Promise<{ problems: string[]; summary: string }> {
  // The folder is inside this package, so that the blocks can import the package's dependencies.
  const parent = join(import.meta.dirname, '../dist');
  mkdirSync(parent, { recursive: true });
  const folder = mkdtempSync(join(parent, 'blocks-'));
  const locations = new Map<string, string>();
  const problems: string[] = [];
  const save = (path: string, text: string, location: string): void => {
    if (locations.has(path)) problems.push(`${location}: another block has the same file name`);
    locations.set(path, location);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  };
  try {
    const pages = new Map<string, code.Block[]>();
    for (const [path, text] of files) {
      if (path.endsWith('.md')) pages.set(path, code.findBlocks(path, await useFreePorts(text)));
      else save(join(folder, path), text, path);
    }
    for (const page of pages.keys()) mkdirSync(join(folder, page), { recursive: true });
    const blocks = [...pages.values()].flat();
    const scripts = blocks.filter(code.isScript);
    for (const block of scripts) {
      save(join(folder, block.page, block.file), code.sourceOf(block), code.locate(block));
    }
    for (const page of pages.keys()) {
      for (const block of findSharedBlocks(page, files))
        writeFileSync(join(folder, page, block.file), block.code);
    }
    problems.push(...blocks.flatMap(checkText), ...compile(folder, scripts));
    const machines = await checkMachines(locations);
    const runs = await pMap(pages, ([page, own]) => runPage(join(folder, page), own), {
      concurrency: 2,
    });
    const summary =
      `${blocks.length} blocks, ${scripts.length} compiled, ` +
      `${blocks.filter(code.isProgram).length} programs, ${machines.count} state machines`;
    return { problems: [...problems, ...machines.problems, ...runs.flat()], summary };
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Returns the files that `page` takes from the page that its `files` comment names. */
function findSharedBlocks(page: string, files: ReadonlyMap<string, string>): code.Block[] {
  const link = /^<!-- files: (\S+) -->$/m.exec(files.get(page) ?? '')?.[1];
  if (link === undefined) return [];
  const other = join(dirname(page), link);
  const text = files.get(other);
  if (text === undefined) throw new Error(`Check ${other} too, because ${page} uses its files.`);
  return code.findBlocks(other, text).filter(({ file }) => !file.startsWith('line-'));
}

async function useFreePorts(text: string): Promise<string> {
  const replacePorts = await createPortReplacer([text]);
  return replacePorts(text);
}

function checkText(block: code.Block): string[] {
  try {
    checkComments(block);
    checkSyntax(block);
    return [];
  } catch (error) {
    return [`${code.locate(block)}: ${code.messageOf(error)}`];
  }
}

function checkComments({ code: text, context = '', language, run }: code.Block): void {
  if (/\bany\b/.test(context) || /@ts-(ignore|nocheck)/.test(context + text)) {
    throw new Error('the block turns off type checking; declare the real types instead');
  }
  if (run !== undefined && run[0] !== (language === 'sh' ? 'shell' : 'server')) {
    throw new Error('write "run: server" before a program, or "run: shell" before a sh block');
  }
}

function checkSyntax(block: code.Block): void {
  const { code: text, language } = block;
  if (language === 'sh') checkShell(block);
  else if (language === 'json') JSON.parse(text);
  else if (language === 'yaml') {
    const [error] = parseAllDocuments(text).flatMap(({ errors }) => errors);
    if (error !== undefined) throw error;
  } else if (language === 'text') {
    if (/^(import|export|const|await) .*[;{]$/m.test(text)) throw new Error('mark code as ts');
  } else if (language !== 'mermaid' && !code.isScript(block)) {
    // `npm run check -- docs` renders the diagrams.
    throw new Error(`unknown language "${language}"; use ts, js, sh, json, yaml, mermaid or text`);
  }
}
