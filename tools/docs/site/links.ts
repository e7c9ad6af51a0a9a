/** Checks the links, anchors and resources of built HTML pages. External links are not fetched. */
import { Parser } from 'htmlparser2';

const origin = 'http://site.invalid';

function parse(html: string): { ids: Set<string>; links: { tag: string; link: string }[] } {
  const result: ReturnType<typeof parse> = { ids: new Set(), links: [] };
  new Parser({
    onopentag(tag, { href, id, src }) {
      const link = href ?? src;
      if (id !== undefined) result.ids.add(id);
      if (link !== undefined && !link.startsWith('data:')) result.links.push({ tag, link });
    },
  }).end(html);
  return result;
}

/** `files` maps the URL path of every file to its HTML, which is empty for other kinds of file. */
export function findDeadLinks(files: ReadonlyMap<string, string>): string[] {
  const parsed = new Map([...files].map(([path, html]) => [path, parse(html)]));
  const problems = [...parsed].flatMap(([path, { links }]) =>
    links.flatMap(({ link, tag }) => {
      const url = new URL(link, origin + path);
      if (url.origin !== origin) return tag === 'a' ? [] : [`${path}: external resource ${link}`];
      const target = parsed.get(decodeURIComponent(url.pathname).replace(/\/$/, '/index.html'));
      if (target === undefined) return [`${path}: dead link ${link}`];
      const anchor = decodeURIComponent(url.hash.slice(1));
      return anchor === '' || target.ids.has(anchor) ? [] : [`${path}: dead anchor ${link}`];
    }),
  );
  return [...new Set(problems)];
}
