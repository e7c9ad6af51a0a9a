/** Runs the swaps in a virtual machine with an NVDIMM and Soft-RoCE, for the entries in argv. */
import { mountNvdimm } from '../nvm/mount.ts';
import { checkSwaps, entries, portCount } from './scenario.ts';

const pmemFolder = '/mnt/nvm';
mountNvdimm('ext4', pmemFolder, /* isNew */ true);
for (const [index, entry] of entries.entries()) {
  if (!process.argv.includes(entry)) continue;
  await checkSwaps({ entry, pmemFolder, firstPort: 20_000 + index * portCount });
}
