// Three members of etcd that a test starts as somebody else would, with certificates of their own. They are killed at the end.
import { type ChildProcess, execFileSync, spawn } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePort } from '../../support/free-ports.ts';

export interface EtcdCluster {
  /** `https://127.0.0.1:port` of each. */
  urls: readonly string[];
  /** Paths of files. `strangerCa` has signed none of the certificates. */
  files: { ca: string; certificate: string; key: string; strangerCa: string };
  kill(member: number): void;
  /** What etcd's own client prints. */
  etcdctl(...args: readonly string[]): string;
  close(): Promise<void>;
}

export async function startEtcdCluster(): Promise<EtcdCluster> {
  const folder = await mkdtemp(join(tmpdir(), 'quorumlab-etcd-'));
  const files = await makeCertificates(folder);
  const names = ['infra0', 'infra1', 'infra2'];
  const members: { name: string; client: string; peer: string }[] = [];
  for (const name of names) {
    members.push({
      ...{ name, client: `https://127.0.0.1:${await freePort()}` },
      peer: `http://127.0.0.1:${await freePort()}`,
    });
  }
  const founders = members.map(({ name, peer }) => `${name}=${peer}`).join(',');
  const processes = members.map(({ name, client, peer }): ChildProcess => {
    const args = {
      ...{ name, 'data-dir': join(folder, name), 'log-level': 'panic', logger: 'zap' },
      ...{ 'listen-client-urls': client, 'advertise-client-urls': client },
      ...{ 'listen-peer-urls': peer, 'initial-advertise-peer-urls': peer, 'initial-cluster': founders },
      ...{ 'trusted-ca-file': files.ca, 'cert-file': files.certificate, 'key-file': files.key },
    };
    const flags = Object.entries(args).map(([flag, value]) => `--${flag}=${value}`);
    return spawn('etcd', [...flags, '--client-cert-auth'], { stdio: 'ignore' });
  });
  const urls = members.map(({ client }) => client);
  const access = { ETCDCTL_CACERT: files.ca, ETCDCTL_CERT: files.certificate, ETCDCTL_KEY: files.key };
  return {
    urls,
    files,
    kill: (member) => void processes[member]?.kill('SIGKILL'),
    etcdctl: (...args) =>
      execFileSync('etcdctl', args, {
        env: { ...process.env, ...access, ETCDCTL_API: '3', ETCDCTL_ENDPOINTS: urls.join(',') },
        encoding: 'utf8',
      }),
    async close() {
      for (const each of processes) each.kill('SIGKILL');
      await rm(folder, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

async function makeCertificates(folder: string): Promise<EtcdCluster['files']> {
  const at = (name: string) => join(folder, name);
  const openssl = (...args: readonly string[]) => void execFileSync('openssl', args, { stdio: 'ignore' });
  const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes'];
  for (const name of ['ca', 'stranger']) {
    const files = ['-keyout', at(`${name}-key.pem`), '-out', at(`${name}.pem`)];
    openssl('req', '-x509', ...newKey, ...files, '-days', '2', '-subj', `/CN=${name}`);
  }
  // Without a CommonName: etcd's gateway takes no other certificate from clients when there are users.
  openssl('req', ...newKey, '-keyout', at('key.pem'), '-out', at('request.pem'), '-subj', '/O=etcd');
  await writeFile(at('names'), 'subjectAltName=IP:127.0.0.1');
  openssl(
    ...['x509', '-req', '-in', at('request.pem'), '-CA', at('ca.pem'), '-CAkey', at('ca-key.pem')],
    ...['-CAcreateserial', '-days', '2', '-extfile', at('names'), '-out', at('certificate.pem')],
  );
  return {
    ...{ ca: at('ca.pem'), certificate: at('certificate.pem'), key: at('key.pem') },
    strangerCa: at('stranger.pem'),
  };
}
