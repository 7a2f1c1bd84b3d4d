// Describes etcd to the core. The rest of the add-on loads at its first use.
import { ETCD_PROFILE } from '../../../engine/protocol/control/engine-profile.ts';
import type { Engine } from '../../cluster/engine.ts';

export const ETCD: Engine = {
  name: 'etcd',
  profile: ETCD_PROFILE,
  adapter: 'engine-etcd.js',
  checkInstalled: async () => (await import('./find-etcd.ts')).findEtcd(),
  hasFixedPorts: true,
  acceptsSecrets: false,
  pausesOnRequest: false,
  firstPort: 7011,
  appDir: 'etcd',
  cliDir: 'quorumlab-etcd-data',
  nodeData: {
    directory: 'member',
    logDirectory: 'wal',
    recoveryAdvice: "Recover it with etcd's --force-new-cluster option",
  },
  variables: {
    ca: 'ETCDCTL_CACERT',
    cert: 'ETCDCTL_CERT',
    key: 'ETCDCTL_KEY',
    password: 'ETCDCTL_PASSWORD',
    user: 'ETCDCTL_USER',
  },
  async loadMemberSource() {
    const { AddedMembers } = await import('./attach/added-members.ts');
    return (cluster) => new AddedMembers(cluster);
  },
  urls: {
    attach: async (...args) => (await import('./attach/open-etcd.ts')).openEtcd(...args),
    diagnose: async (...args) => (await import('./attach/diagnose-address.ts')).diagnoseNodeAddress(...args),
    ignoredSetting,
  },
};

/** Returns a warning if etcdctl would skip the verification of a server certificate that Quorumlab verifies. */
function ignoredSetting(addresses: readonly string[]): string | null {
  const isSet = /^(1|t|true)$/i.test(process.env.ETCDCTL_INSECURE_SKIP_TLS_VERIFY ?? '');
  if (!isSet || !addresses.some((address) => address.startsWith('https://'))) return null;
  return 'ETCDCTL_INSECURE_SKIP_TLS_VERIFY is ignored. Set ETCDCTL_CACERT to the CA certificate, or to the server certificate if it is self-signed.';
}
