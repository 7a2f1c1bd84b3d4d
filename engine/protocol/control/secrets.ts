// The environment variables of a node's secrets. Secrets are never arguments, which every user of a machine can read.

export const SECRET_VARIABLES = {
  password: 'QUORUMLAB_PASSWORD',
  peerSecret: 'QUORUMLAB_PEER_SECRET',
  alternatePassword: 'QUORUMLAB_ALTERNATE_PASSWORD',
  alternatePeerSecret: 'QUORUMLAB_ALTERNATE_PEER_SECRET',
} as const;

type Secret = keyof typeof SECRET_VARIABLES;
export type Secrets = Partial<Record<Secret, string>>;

export const SECRETS = Object.keys(SECRET_VARIABLES) as readonly Secret[];

/** Returns the secrets in an environment. An empty variable counts as unset. */
export function secretsOf(env: Readonly<Record<string, string | undefined>>): Secrets {
  const values = SECRETS.map((secret) => [secret, env[SECRET_VARIABLES[secret]]]);
  return Object.fromEntries(values.filter(([, value]) => value));
}
