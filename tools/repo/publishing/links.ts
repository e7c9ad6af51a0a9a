/** Rewrites the relative links of a Markdown file, which would be dead on a registry's website. */
import { existsSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { PublishError } from './workspace.ts';

export interface LinkOptions {
  readonly root: string;
  /** The Markdown file, relative to `root`. */
  readonly file: string;
  /** Without a repository, each link and image is replaced with its text. */
  readonly repositoryUrl: string | undefined;
  /** The commit that the links point to, so that they survive when files move. */
  readonly commit: string;
}

type Node = ReturnType<typeof fromMarkdown>['children'][number];

const isRelative = (url: string): boolean => !/^([a-z][a-z+]*:|#|\/\/)/i.test(url);
const startOf = (node: Node | undefined): number => node?.position?.start.offset ?? 0;
const endOf = (node: Node | undefined): number => node?.position?.end.offset ?? 0;

/** Leaves all other text unchanged. Throws if a link is dead or cannot be rewritten. */
export function rewriteLinks(markdown: string, options: LinkOptions): string {
  function renderRange(nodes: readonly Node[], start: number, end: number): string {
    let text = '';
    let offset = start;
    for (const node of nodes) {
      text += markdown.slice(offset, startOf(node)) + render(node);
      offset = endOf(node);
    }
    return text + markdown.slice(offset, end);
  }

  function render(node: Node): string {
    checkSupported(node, options.file);
    const children = 'children' in node ? node.children : [];
    if ((node.type !== 'link' && node.type !== 'image') || !isRelative(node.url))
      return renderRange(children, startOf(node), endOf(node));
    const url = resolveUrl(node, options);
    const text =
      node.type === 'image'
        ? (node.alt ?? '')
        : renderRange(children, startOf(children[0]), endOf(children.at(-1)));
    return url === undefined ? text : `${node.type === 'image' ? '!' : ''}[${text}](${url})`;
  }

  return renderRange(fromMarkdown(markdown).children, 0, markdown.length);
}

function checkSupported(node: Node, file: string): void {
  const urls = node.type === 'definition' ? [node.url] : [];
  if (node.type === 'html') urls.push(...(node.value.match(/(?<=\b(src|href)=["'])[^"']+/g) ?? []));
  const url = urls.find(isRelative);
  if (url !== undefined) throw new PublishError(`${file}: use an inline Markdown link for ${url}`);
}

function resolveUrl(
  { type, url }: { type: 'image' | 'link'; url: string },
  { root, file, repositoryUrl, commit }: LinkOptions,
): string | undefined {
  const target = posix.join(posix.dirname(file), url);
  const path = join(root, decodeURI(target.replace(/#.*/, '')));
  if (!existsSync(path)) throw new PublishError(`${file} links to ${url}, which does not exist`);
  if (repositoryUrl === undefined) return undefined;
  const page = statSync(path).isDirectory() ? 'tree' : 'blob';
  return `${repositoryUrl}/${type === 'image' ? 'raw' : page}/${commit}/${target}`;
}
