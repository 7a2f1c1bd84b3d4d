import { expect, onTestFinished, test, vi } from 'vitest';
import { checkClusterTls } from '../../../../src/cluster/local/cluster-tls.ts';
import { setUpCertificates } from '../../../engine/node/tls/tls-fixture.ts';

const { files } = setUpCertificates();

test('a broken certificate path is a warning for a single node and an error for several', async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  const settings = {
    tlsCert: files.chain,
    tlsKey: files.key,
    tlsCa: files.intermediate,
    tlsClientAuth: 'none',
  } as const;
  await expect(checkClusterTls(settings, false)).rejects.toThrow('the path breaks');
  await checkClusterTls(settings, true);
  expect(warn).toHaveBeenCalledWith(expect.stringContaining('the path breaks'));
});
