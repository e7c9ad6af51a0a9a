/** Adapts Markdown that is written for a repository browser to VitePress. */
import type { MarkdownEnv, MarkdownRenderer } from 'vitepress';
import { pages, resolveLink, sitePathOf } from './pages.ts';

type Token = ReturnType<MarkdownRenderer['parse']>[number];

const sources = new Map(pages.map((page) => [sitePathOf(page), page]));

export function adaptMarkdown(markdown: MarkdownRenderer): void {
  markdown.core.ruler.after('inline', 'repository-links', ({ env, tokens }) => {
    const page = sources.get((env as MarkdownEnv).relativePath);
    if (page === undefined) return;
    for (const token of tokens) token.children &&= rewriteLinks(page, token.children);
  });

  // The API reference names its anchors, as in `### Heading {#anchor}`.
  markdown.core.ruler.before('inline', 'named-anchors', ({ tokens }) => {
    for (const [i, token] of tokens.entries()) {
      const [, text = '', anchor] = /^(.*) \{#(.+)\}$/.exec(token.content) ?? [];
      if (anchor === undefined || tokens[i - 1]?.type !== 'heading_open') continue;
      tokens[i - 1]?.attrSet('id', anchor);
      token.content = text;
    }
  });

  const { rules } = markdown.renderer;
  // Vue would evaluate the text between double braces.
  for (const type of ['text', 'code_inline']) {
    const render = rules[type];
    rules[type] = (...args) => render?.(...args).replaceAll('{{', '&#123;&#123;') ?? '';
  }
  const { fence } = rules;
  rules.fence = (tokens, index, ...rest) => {
    const token = tokens[index];
    if (token?.info !== 'mermaid') return fence?.(tokens, index, ...rest) ?? '';
    return `<MermaidDiagram source="${encodeURIComponent(token.content)}" />`;
  };
}

/** A link to a file that is not on the site becomes its text. */
function rewriteLinks(page: string, tokens: readonly Token[]): Token[] {
  let isLinkKept = true;
  return tokens.filter((token) => {
    if (token.type === 'link_close') return isLinkKept;
    const attribute = token.type === 'image' ? 'src' : 'href';
    const link = token.attrGet(attribute);
    if (link === null) return true;
    const target = resolveLink(page, link);
    token.attrSet(attribute, target ?? link);
    if (token.type === 'image') return true;
    isLinkKept = target !== undefined;
    return isLinkKept;
  });
}
