/** Loads the files of the dashboard. */

export interface Asset {
  readonly contentType: string;
  readonly body: Uint8Array;
}

const mediaTypes = new Map([
  ['/', 'text/html'],
  ['/dashboard.js', 'text/javascript'],
  ['/dashboard.css', 'text/css'],
  ['/icon.svg', 'image/svg+xml'],
]);

/** The paths of the dashboard's files, relative to the handler's mount point. */
export const assetPaths: readonly string[] = [...mediaTypes.keys()];

/** Returns the dashboard file at `path`, which must be one of `assetPaths`. */
export async function loadAsset(path: string): Promise<Asset> {
  // Most processes never serve the dashboard, so it is loaded on first use.
  const { files } = await import('./dashboard-bundle.ts');
  const [mediaType, text] = [mediaTypes.get(path), files[path]];
  if (mediaType === undefined || text === undefined) {
    throw new Error(`the dashboard has no file ${path}`);
  }
  return { contentType: `${mediaType}; charset=utf-8`, body: Buffer.from(text) };
}
