/** Finds the code blocks of a Markdown page. CONTRIBUTING.md describes the comments before them. */
import MarkdownIt from 'markdown-it';

export interface Block {
  readonly page: string;
  /** The line of the opening fence, counted from 1. */
  readonly line: number;
  readonly language: string;
  readonly code: string;
  /** The name under which the block is saved in its page's folder. */
  readonly file: string;
  /** The declarations that an excerpt needs. A whole program has none. */
  readonly context: string | undefined;
  /** The words of the `run` comment. */
  readonly run: readonly string[] | undefined;
  readonly isOutput: boolean;
}

const markdown = new MarkdownIt({ html: true });

export function findBlocks(page: string, text: string): Block[] {
  const blocks: Block[] = [];
  let comments = '';
  for (const { content: code, info, map, type } of markdown.parse(text, {})) {
    // `npm run check -- recipes` runs the blocks that need other tools.
    if ((type === 'fence' || type === 'code_block') && !comments.includes('<!-- recipe: ')) {
      const [line, language] = [(map?.[0] ?? 0) + 1, info.trim()];
      const name = /^\/\/ ([\w.-]+\.(?:ts|mjs))(?::|\n)/.exec(code)?.[1];
      const context = /<!-- context:([\s\S]*?)-->/.exec(comments)?.[1];
      // A context is TypeScript, even before a JavaScript block.
      const extension = language === 'js' && context === undefined ? 'mjs' : 'ts';
      const file = name ?? `line-${line}.${extension}`;
      const run = /<!-- run: (.*?) -->/.exec(comments)?.[1]?.split(' ');
      const isOutput = comments.includes('<!-- output -->');
      blocks.push({ page, line, language, code, file, context, run, isOutput });
    }
    comments = type === 'html_block' ? comments + code : '';
  }
  return blocks;
}

export const isScript = ({ language }: Block): boolean => language === 'js' || language === 'ts';

export const isProgram = (block: Block): boolean =>
  isScript(block) ? block.context === undefined : block.run?.[0] === 'shell';

export const sourceOf = ({ code, context }: Block): string =>
  context === undefined ? code : `${context}\n${code}`;

export const locate = ({ line, page }: Block): string => `${page}:${line}`;

export const messageOf = (error: unknown): string =>
  error instanceof Error ? error.message : String(error);
