/** Loads the files of the dashboard. */

export interface Asset {
  readonly contentType: string;
  readonly body: Uint8Array;
}

/** The paths of the dashboard's files, relative to the handler's mount point. */
export const assetPaths: readonly string[] = [];

/** `path` must be one of `assetPaths`. */
export async function loadAsset(path: string): Promise<Asset> {
  throw new Error(`the dashboard has no file ${path}`);
}
